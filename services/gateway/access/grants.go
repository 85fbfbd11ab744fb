package access

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Authorization. Every method in the API declares the lowest grant that it needs; startup fails if
// one declares none. A grant covers an initiative or a whole workspace. A request needs the grant
// in every initiative that it names, or in the whole workspace if it names only that. The rules for
// acting in another person's name are in speakers.go.

// InitiativeRef identifies an initiative, or a workspace if initiative is empty.
type InitiativeRef struct{ Workspace, Initiative string }

// Caller is the authenticated sender of a request. The zero value is an anonymous one.
type Caller struct {
	// Operator is a program with the operator's token. It has every grant, but no seat.
	Operator bool
	// Program is the id of the token with which a program sends the request; "" for all others (programs.go).
	Program string
	// Device and Account are ids; Account is "" if the device is signed out.
	Device, Account string
	// Administers is set for an administrator of all workspaces.
	Administers bool
	Memberships []*apiv1.Membership
	// RecentlyConfirmed reports that a leader recently confirmed the person at this device.
	RecentlyConfirmed bool
}

// Audience determines what a caller may see of a document. Callers with the same audience share the frames of a
// topic. The language is not part of it, because documents contain no translated text.
type Audience struct {
	// Facilitates gives access to what people stated about themselves:
	// consents, the side they sit for, and a hidden name.
	Facilitates bool
	// Evaluates shows roles, reasons and figures, with participants as numbers:
	// no names, no words, no single votes (evaluators.go).
	Evaluates bool
}

// Authenticated reports whether the caller is authenticated.
func (c Caller) Authenticated() bool { return c.Operator || c.Account != "" || c.Program != "" }

// GrantIn returns the caller's grant in an initiative, or in the whole workspace if h names no initiative.
func (c Caller) GrantIn(h InitiativeRef) (most apiv1.Grant) {
	if c.Operator || c.Administers {
		return apiv1.Grant_GRANT_ADMINISTER
	}

	for _, m := range c.Memberships {
		if m.Workspace == h.Workspace && (m.Initiative == "" || m.Initiative == h.Initiative) {
			most = max(most, m.Grant)
		}
	}

	return most
}

// highestGrant returns the caller's highest grant anywhere.
func (c Caller) highestGrant() (most apiv1.Grant) {
	for _, m := range c.Memberships {
		most = max(most, m.Grant)
	}
	return max(most, c.GrantIn(InitiativeRef{}))
}

// ParticipantIn returns the caller's participant id in an initiative, or "" without a seat.
func (c Caller) ParticipantIn(h InitiativeRef) string {
	for _, m := range c.Memberships {
		if m.Workspace == h.Workspace && m.Initiative == h.Initiative && h.Initiative != "" {
			return m.Participant
		}
	}
	return ""
}

// Equal reports whether two callers have the same account, device and rights.
func (c Caller) Equal(o Caller) bool {
	return c.Operator == o.Operator && c.Program == o.Program && c.Device == o.Device && c.Account == o.Account && c.Administers == o.Administers &&
		slices.EqualFunc(c.Memberships, o.Memberships, func(a, b *apiv1.Membership) bool { return proto.Equal(a, b) })
}

// Facilitates reports whether the caller facilitates an initiative.
func (c Caller) Facilitates(h InitiativeRef) bool {
	return c.GrantIn(h) >= apiv1.Grant_GRANT_FACILITATE
}

// Audience returns what the caller may see of an initiative.
func (c Caller) Audience(h InitiativeRef) Audience { return Audience{c.Facilitates(h), c.Evaluates(h)} }

// CommonAudience returns the audience for a response about several
// initiatives or departments: the most restricted of all.
func (c Caller) CommonAudience(req proto.Message) Audience {
	homes := Targets(req.ProtoReflect())
	if len(homes) == 0 {
		homes = []InitiativeRef{{}}
	}

	a := Audience{Facilitates: true}
	for _, h := range homes {
		of := c.Audience(h)
		a.Facilitates, a.Evaluates = a.Facilitates && of.Facilitates, a.Evaluates || of.Evaluates
	}

	return a
}

// Actor returns the caller as the ledger records it.
func (c Caller) Actor(h InitiativeRef) *eventv1.Actor {
	switch {
	case c.Operator:
		return &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}
	case c.Program != "":
		return &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT, Token: c.Program}
	case c.Facilitates(h):
		return &eventv1.Actor{Participant: c.ParticipantIn(h), Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	}

	return &eventv1.Actor{Participant: c.ParticipantIn(h), Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

// Permit refuses a request if the caller lacks the method's grant in any initiative or workspace that it names.
// Grants are ordered; each includes the lower ones. A request without a workspace (ListWorkspaces, Power,
// ImportMinutes) needs the grant anywhere, and its response or its commands are checked again. Refusals:
// account/signed-out, gateway/not-permitted.
func Permit(c Caller, m *Method, req proto.Message) error {
	refused := decider.Refuse("gateway/not-permitted", "method", string(m.Descriptor.Name()))
	switch {
	case m.anyone:
		return nil
	case m.Grant == apiv1.Grant_GRANT_UNSPECIFIED:
		return refused
	case !c.Authenticated():
		return decider.Refuse("account/signed-out")
	}

	homes := Targets(req.ProtoReflect())
	for _, h := range homes {
		if c.GrantIn(h) < m.Grant {
			return refused
		}
	}

	if len(homes) == 0 && c.highestGrant() < m.Grant {
		return refused
	}

	return nil
}

// idFields are the fields whose value starts with the id of an initiative and a colon.
var idFields = []protoreflect.Name{"session", "item", "decision", "items", "questionnaire", "jointdocument"}

// Targets returns all initiatives that a request names, directly or in the id of a session, item, decision or
// questionnaire, including those in nested messages such as a filter or the steps of a correction. If it names none,
// Targets returns the selected departments or the workspace. An id without a colon names no initiative.
func Targets(m protoreflect.Message) (homes []InitiativeRef) {
	fields := m.Descriptor().Fields()
	if ws := fields.ByName("workspace"); ws != nil && ws.Kind() == protoreflect.StringKind {
		h := InitiativeRef{Workspace: m.Get(ws).String()}
		if f := fields.ByName("initiative"); f != nil && m.Get(f).String() != "" {
			homes = append(homes, InitiativeRef{h.Workspace, m.Get(f).String()})
		}

		for _, name := range idFields {
			for _, id := range stringValues(m, fields.ByName(name)) {
				if initiative, _, full := strings.Cut(id, ":"); full {
					homes = append(homes, InitiativeRef{h.Workspace, initiative})
				}
			}
		}

		if len(homes) == 0 && h.Workspace == "" {
			homes = selectedWorkspaces(m)
		}
		if len(homes) == 0 {
			homes = append(homes, h)
		}
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				homes = append(homes, Targets(v.List().Get(i).Message())...)
			}
		default:
			homes = append(homes, Targets(v.Message())...)
		}
		return true
	})

	return homes
}

// selectedWorkspaces returns the workspaces that the period of a query selects. The response covers only these.
func selectedWorkspaces(m protoreflect.Message) (homes []InitiativeRef) {
	q, ok := m.Interface().(interface{ GetPeriod() *apiv1.EvidencePeriod })
	if !ok {
		return nil
	}

	for _, workspace := range q.GetPeriod().GetDepartments() {
		homes = append(homes, InitiativeRef{Workspace: workspace})
	}

	return homes
}

// stringValues returns the values of a string field, single or repeated; nil if the field does not exist.
func stringValues(m protoreflect.Message, f protoreflect.FieldDescriptor) (all []string) {
	switch {
	case f == nil || f.Kind() != protoreflect.StringKind:
	case f.IsList():
		for i := range m.Get(f).List().Len() {
			all = append(all, m.Get(f).List().Get(i).String())
		}
	default:
		all = []string{m.Get(f).String()}
	}

	return all
}

// Target returns the first initiative or workspace that a request names.
func Target(req proto.Message) InitiativeRef {
	if homes := Targets(req.ProtoReflect()); len(homes) > 0 {
		return homes[0]
	}
	return InitiativeRef{}
}

// declaredAccess returns the declared access of a method: either a grant or
// anyone. It fails if both or neither are declared.
func declaredAccess(m protoreflect.MethodDescriptor) (grant apiv1.Grant, anyone bool, err error) {
	row, _ := proto.GetExtension(m.Options(), apiv1.E_Access).(*apiv1.Access)
	if row.GetAnyone() == (row.GetGrant() != apiv1.Grant_GRANT_UNSPECIFIED) {
		return 0, false, fmt.Errorf(
			"gateway: %s carries no authorisation row; add option (tavolo.api.v1.access)", m.FullName(),
		)
	}
	return row.GetGrant(), row.GetAnyone(), nil
}

// ManagesScope reports whether the caller facilitates every initiative of a scope. A scope without initiatives covers
// everything and needs an administrator or the operator.
func (c Caller) ManagesScope(s *feedv1.FeedScope) bool {
	if len(s.GetPlaces()) == 0 {
		return c.Operator || c.Administers
	}
	return !slices.ContainsFunc(s.Places, func(p *feedv1.FeedPlace) bool {
		return !c.Facilitates(InitiativeRef{p.Workspace, p.Initiative})
	})
}

// SecondIn returns the pseudonym with which this sign-in joined, if it was merged into another participant, or "".
func (c Caller) SecondIn(h InitiativeRef) string {
	if m := c.MembershipIn(h); m != nil {
		return m.Second
	}
	return ""
}

// MembershipIn returns the caller's membership in an initiative, or nil.
func (c Caller) MembershipIn(h InitiativeRef) *apiv1.Membership {
	for _, m := range c.Memberships {
		if m.Workspace == h.Workspace && m.Initiative == h.Initiative && h.Initiative != "" {
			return m
		}
	}
	return nil
}

// Evaluates reports whether the caller reads an initiative as an evaluator. For a query about the whole department
// that is every caller with read access only.
func (c Caller) Evaluates(h InitiativeRef) bool {
	if c.GrantIn(h) != apiv1.Grant_GRANT_READ {
		return false
	}

	for _, m := range c.Memberships {
		if m.Workspace == h.Workspace && m.Initiative != "" && m.Initiative == h.Initiative {
			return false
		}
	}

	return true
}
