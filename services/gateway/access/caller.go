package access

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// InitiativeRef identifies an initiative, or a workspace if Initiative is empty.
type InitiativeRef struct{ Workspace, Initiative string }

// Caller is the authenticated sender of a request. The zero value is an anonymous caller.
type Caller struct {
	// Operator is true if the request carries the operator token. The operator has every grant, but is not a
	// participant of any group.
	Operator bool
	// APITokenID is the id of the limited API token that authenticated the request, or "" (see programs.go).
	APITokenID string
	TokenRight apiv1.TokenRight
	// Subscription is the id of the subscription whose token authenticated the request, or "". It carries no grant.
	Subscription string
	// Device and Account are ids; Account is "" if the device is signed out.
	Device, Account string
	// Administers is true if the caller is an administrator of all workspaces.
	Administers bool
	Memberships []*apiv1.Membership
	// OnlyVouchedFor is true if the user did not prove their identity on this device. Instead, a facilitator
	// vouched for them within the last 24 hours. Such a device has limited rights.
	OnlyVouchedFor bool
	// OnFirstDay is true for a day after a facilitator or a card let in a further device, unless the user approves it.
	OnFirstDay bool
	// HoldsCard is true if the device was signed in with a personal card whose words the member has not replaced.
	// OnlyVouchedFor is then true too.
	HoldsCard bool
	// NotesSecrets is true if some device of the caller's seats reads only the secrets that it entered (secrets.go).
	NotesSecrets bool
	// ReadsAsEvaluator gives the caller an evaluator's responses, also where she may read more. See AsEvaluator.
	ReadsAsEvaluator bool
}

// Audience determines how a document is redacted for a caller. Callers with the same Audience receive identical live
// updates, which are therefore computed once. The language is not part of the Audience, because documents contain no
// translated text.
type Audience struct {
	// Facilitates is true for facilitators. They may read participants' private data: consents, stakeholder groups, and
	// names that are hidden from other members.
	Facilitates bool
	// IsEvaluator is true for read-only reviewers from outside the group. They see roles, reasons and statistics, with
	// pseudonyms such as "persona 4821". They see no names, contributions or individual votes (see evaluators.go).
	IsEvaluator bool
	// IsReadOnly is true if the caller has read-only access. Such a caller sees no per-person results (roles in
	// decisions) of people who refused consent to research.
	IsReadOnly bool
}

// Authenticated reports whether the caller is authenticated.
func (c Caller) Authenticated() bool { return c.Operator || c.Account != "" || c.APITokenID != "" }

func (c Caller) readsWholeDepartment() bool {
	return c.Operator || c.Administers || slices.ContainsFunc(c.Memberships, func(m *apiv1.Membership) bool {
		return m.Initiative == "" && m.Grant >= apiv1.Grant_GRANT_READ
	})
}

// ManagesReceivedFiles reports whether the caller may add and remove the departments of other servers: a person who
// evaluates or administers a whole department.
func (c Caller) ManagesReceivedFiles() bool {
	return c.Operator || c.Administers || c.Account != "" && slices.ContainsFunc(c.Memberships, func(m *apiv1.Membership) bool {
		return m.Initiative == "" && (m.Grant == apiv1.Grant_GRANT_READ || m.Grant == apiv1.Grant_GRANT_ADMINISTER)
	})
}

// GrantIn returns the caller's highest grant (permission level) in the target, which is an initiative or a whole
// workspace.
func (c Caller) GrantIn(target InitiativeRef) (highest apiv1.Grant) {
	if c.Operator || c.Administers {
		return apiv1.Grant_GRANT_ADMINISTER
	}

	for _, m := range c.Memberships {
		if covers(m, target) {
			highest = max(highest, m.Grant)
		}
	}

	return highest
}

func covers(m *apiv1.Membership, target InitiativeRef) bool {
	return m.Workspace == target.Workspace && (m.Initiative == "" || m.Initiative == target.Initiative)
}

// HighestGrant returns the highest grant that the caller has anywhere.
func (c Caller) HighestGrant() (highest apiv1.Grant) {
	for _, m := range c.Memberships {
		highest = max(highest, m.Grant)
	}
	return max(highest, c.GrantIn(InitiativeRef{}))
}

// ParticipantIn returns the caller's participant id in an initiative, or "" if the caller is not a participant there.
func (c Caller) ParticipantIn(target InitiativeRef) string {
	return c.MembershipIn(target).GetParticipant()
}

// Equal reports whether two callers have the same account, device and rights.
func (c Caller) Equal(other Caller) bool {
	sameIdentity := c.Operator == other.Operator && c.APITokenID == other.APITokenID &&
		c.Device == other.Device && c.Account == other.Account
	return sameIdentity && c.Administers == other.Administers &&
		slices.EqualFunc(c.Memberships, other.Memberships, func(a, b *apiv1.Membership) bool { return proto.Equal(a, b) })
}

// Facilitates reports whether the caller facilitates an initiative.
func (c Caller) Facilitates(target InitiativeRef) bool {
	return c.GrantIn(target) >= apiv1.Grant_GRANT_FACILITATE
}

// AdministersWorkspace reports whether the caller administers a whole workspace.
func (c Caller) AdministersWorkspace(workspace string) bool {
	return c.GrantIn(InitiativeRef{Workspace: workspace}) >= apiv1.Grant_GRANT_ADMINISTER
}

// Audience returns the caller's access level in an initiative (a group): facilitator, evaluator or read-only. The level
// determines how responses are redacted.
func (c Caller) Audience(target InitiativeRef) Audience {
	return Audience{
		Facilitates: c.Facilitates(target), IsEvaluator: c.Evaluates(target),
		IsReadOnly: c.GrantIn(target) < apiv1.Grant_GRANT_TAKE_PART,
	}
}

// Actor returns the author that the ledger stores with the caller's commands: the caller's participant id, if any, and
// the capacity in which they act.
func (c Caller) Actor(target InitiativeRef) *eventv1.Actor {
	if c.Operator {
		return &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}
	}

	capacity := eventv1.Capacity_CAPACITY_PARTICIPANT
	if c.Facilitates(target) {
		capacity = eventv1.Capacity_CAPACITY_FACILITATOR
	}

	return &eventv1.Actor{Participant: c.ParticipantIn(target), Capacity: capacity, Token: c.APITokenID, ByCard: c.HoldsCard}
}

// ManagesScope reports whether the caller facilitates every workspace or initiative (Places) that a feed's scope lists.
// An empty scope covers everything, so only a global administrator or the operator manages it.
func (c Caller) ManagesScope(scope *feedv1.FeedScope) bool {
	if len(scope.GetPlaces()) == 0 {
		return c.Operator || c.Administers
	}
	for _, place := range scope.Places {
		if !c.Facilitates(InitiativeRef{Workspace: place.Workspace, Initiative: place.Initiative}) {
			return false
		}
	}
	return true
}

// FormerParticipantIn returns a participant id that the caller no longer uses in an initiative, or "". If a person
// joins twice and the two participants are merged, the first id stays and the second id is retired.
func (c Caller) FormerParticipantIn(target InitiativeRef) string {
	return c.MembershipIn(target).GetSecond()
}

// SeatIn returns the participant id with which the caller joined an initiative, whatever was merged since.
func (c Caller) SeatIn(target InitiativeRef) string {
	return cmp.Or(c.FormerParticipantIn(target), c.ParticipantIn(target))
}

// MembershipIn returns the caller's membership in an initiative, or nil.
func (c Caller) MembershipIn(target InitiativeRef) *apiv1.Membership {
	if target.Initiative == "" {
		return nil
	}
	for _, m := range c.Memberships {
		if m.Workspace == target.Workspace && m.Initiative == target.Initiative {
			return m
		}
	}
	return nil
}

// Evaluates reports whether the caller is an evaluator of the target. An evaluator has read-only access and is not a
// member of the target's group. For a whole workspace, read-only access alone makes the caller an evaluator.
func (c Caller) Evaluates(target InitiativeRef) bool {
	return c.GrantIn(target) == apiv1.Grant_GRANT_READ && c.MembershipIn(target) == nil
}

func (c Caller) readsAsMember(target InitiativeRef) bool {
	return !c.Evaluates(target) && !c.Facilitates(target)
}

// ReadsInTerritory reports whether a department counts in the caller's territories. For an evaluator, one in which she
// may only take part does not.
func (c Caller) ReadsInTerritory(workspace string) bool {
	return !c.readsAsMember(InitiativeRef{Workspace: workspace}) || !slices.ContainsFunc(c.Memberships, func(m *apiv1.Membership) bool {
		return c.Evaluates(InitiativeRef{Workspace: m.Workspace})
	})
}

// WithholdsSecrets reports whether the caller holds their seat in a group on another person's word.
func (c Caller) WithholdsSecrets(target InitiativeRef) bool {
	return c.MembershipIn(target).GetSecretsWithheld()
}

// MissesSecrets reports whether there is any secret of the caller's seat in a group that their device does not read.
func (c Caller) MissesSecrets(target InitiativeRef) bool {
	return c.WithholdsSecrets(target) || c.MembershipIn(target).GetSecondWithheld()
}
