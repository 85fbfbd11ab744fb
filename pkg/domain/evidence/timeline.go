package evidence

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// RecentChanges lists the changes to the voting rule and the membership in the 48 hours before a vote opened.
type RecentChanges struct {
	// Rule holds two log sequences for each change of the voting rule: those of the old and of the new rule.
	Rule []uint64
	// Came lists the newcomers: it maps a participant id to the log sequence at which the person joined or changed
	// constituency. Founding members, who joined before the group's first vote, are not newcomers.
	Came map[string]uint64
}

// Charters is the history of one decision's voting rule. A charter is the document that sets this rule.
type Charters struct{ versions []charterVersion }

// charterVersion is one version of a decision's voting rule.
type charterVersion struct {
	at   time.Time // when this version was written
	rule *eventv1.Rule
	seq  uint64 // log sequence of the commit that wrote this version
}

// Note updates the history of the voting rule with one event of the decision. seq is the event's log sequence.
func (c *Charters) Note(seq uint64, event *eventv1.Event) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_CharterWritten:
		c.versions = append(c.versions, charterVersion{
			at: event.OccurredAt.AsTime(), rule: e.CharterWritten.Charter.GetRule(), seq: seq,
		})
	case *eventv1.Event_DecisionCorrected:
		// Forget the history, so that correcting a mistake in the minutes does not look like a change of the rule.
		c.versions = nil
	}
}

// Changed finds the changes to the voting rule in the 48 hours (Shortly) before openedAt. For each change, it returns
// the log sequences at which the old and the new rule were written.
func (c *Charters) Changed(openedAt time.Time) []uint64 {
	var seqs []uint64
	for i := 1; i < len(c.versions); i++ {
		before, after := c.versions[i-1], c.versions[i]
		wasReplaced := before.rule != nil && !proto.Equal(before.rule, after.rule)
		if wasReplaced && isShortlyBeforeVote(after.at, openedAt) {
			seqs = append(seqs, before.seq, after.seq)
		}
	}

	return seqs
}

// MembershipChange records that a person joined a group, or changed their constituency (stakeholder group).
type MembershipChange struct {
	Participant string
	At          time.Time
	Seq         uint64 // log sequence of the commit
	// For encodes the person's constituency and employment as one string, so that changes can be detected by
	// comparison. It is empty if these are unknown.
	For string
}

// constituencyEvent is implemented by the events that state a participant's constituency and employment.
type constituencyEvent interface {
	GetParticipant() string
	GetConstituency() string
	GetEmployedByDepartment() bool
	GetSpeaksFor() []string
}

// newMembershipChange builds a membership change from an event that states a participant's constituency and employment.
func newMembershipChange(seq uint64, event *eventv1.Event, e constituencyEvent) MembershipChange {
	constituency := cmp.Or(e.GetConstituency(), "undeclared")
	isEmployed := strconv.FormatBool(e.GetEmployedByDepartment())
	attributes := append([]string{constituency, isEmployed}, e.GetSpeaksFor()...) // SpeaksFor: groups represented
	fingerprint := strings.Join(attributes, " ")
	return MembershipChange{Participant: e.GetParticipant(), At: event.OccurredAt.AsTime(), Seq: seq, For: fingerprint}
}

// MembershipChangeOfSeating treats a person's entry on a meeting's attendance list (a ParticipantSeated event) as a
// membership change. It returns false for any other event.
//
// Attendance is needed because minutes can be imported out of order, so a person can attend before their recorded
// enrolment.
func MembershipChangeOfSeating(seq uint64, event *eventv1.Event) (MembershipChange, bool) {
	seated := event.GetParticipantSeated()
	if seated == nil {
		return MembershipChange{}, false
	}
	return newMembershipChange(seq, event, seated), true
}

// MembershipChangeOf returns the enrolment or change of constituency in an event, or false for any other event.
func MembershipChangeOf(seq uint64, event *eventv1.Event) (MembershipChange, bool) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_ParticipantEnrolled:
		return newMembershipChange(seq, event, e.ParticipantEnrolled), true
	case *eventv1.Event_CapacityDeclared:
		return newMembershipChange(seq, event, e.CapacityDeclared), true
	}

	return MembershipChange{}, false
}

// Newcomers returns the newcomers before a vote: the people who joined the group or changed constituency in the 48
// hours (Shortly) before openedAt. It maps each of them to the log sequence of their last change. history lists the
// group's membership changes in any order.
//
// firstVote is the time of the group's first vote, or zero if it has not voted. People who joined by then are founding
// members, not newcomers.
func Newcomers(history []MembershipChange, openedAt, firstVote time.Time) map[string]uint64 {
	newcomers, constituencyByPerson := map[string]uint64{}, map[string]string{}
	history = slices.Clone(history)
	slices.SortStableFunc(history, compareMembershipChanges)

	for _, change := range history {
		constituency := change.For // includes the person's employment
		if constituency != "" && constituencyByPerson[change.Participant] == constituency {
			continue // nothing changed
		}

		constituencyByPerson[change.Participant] = constituency
		if !isShortlyBeforeVote(change.At, openedAt) {
			continue
		}

		if isFoundingMember := firstVote.IsZero() || !firstVote.Before(change.At); isFoundingMember {
			delete(newcomers, change.Participant)
		} else {
			newcomers[change.Participant] = change.Seq
		}
	}

	return newcomers
}

// compareMembershipChanges orders membership changes by the time at which they happened, and then by log sequence.
func compareMembershipChanges(a, b MembershipChange) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Seq, b.Seq))
}

// Timeline keeps the history of a workspace's voting rules and memberships. Aggregates hold only the current state.
type Timeline struct {
	ruleHistories       map[string]*Charters             // by decision id
	changesByInitiative map[string][]MembershipChange    // membership changes, by initiative id
	changesByPerson     map[[2]string][]MembershipChange // the same changes, by initiative id and participant id
	firstVoteTimes      map[string]time.Time             // when the first vote opened, by initiative id
}

// Note updates the timeline with one event of the aggregate key. The events of each aggregate must be passed in order.
func (t *Timeline) Note(key aggregate.Key, fact decider.Fact) {
	if t.ruleHistories == nil {
		t.ruleHistories, t.firstVoteTimes = map[string]*Charters{}, map[string]time.Time{}
		t.changesByInitiative, t.changesByPerson = map[string][]MembershipChange{}, map[[2]string][]MembershipChange{}
	}

	initiativeKey, _ := key.InitiativeKey()
	t.noteMembership(initiativeKey.ID, fact)
	if key.Kind != aggregate.Decision {
		return
	}

	if t.ruleHistories[key.ID] == nil {
		t.ruleHistories[key.ID] = &Charters{}
	}
	t.ruleHistories[key.ID].Note(fact.Seq, fact.Event)

	occurredAt, firstVoteAt := fact.Event.OccurredAt.AsTime(), t.firstVoteTimes[initiativeKey.ID]
	isEarliest := firstVoteAt.IsZero() || occurredAt.Before(firstVoteAt)
	if fact.Event.GetVotingOpened() != nil && isEarliest {
		t.firstVoteTimes[initiativeKey.ID] = occurredAt
	}
}

// noteMembership records the event if it shows that a person joined the initiative or changed constituency.
func (t *Timeline) noteMembership(initiativeID string, fact decider.Fact) {
	change, isChange := MembershipChangeOf(fact.Seq, fact.Event)
	if !isChange {
		// An entry on an attendance list counts only if it shows a new constituency (change.For).
		var isAttendance bool
		change, isAttendance = MembershipChangeOfSeating(fact.Seq, fact.Event)
		if !isAttendance || t.knownConstituency(initiativeID, change) == change.For {
			return
		}
	}

	person := [2]string{initiativeID, change.Participant}
	t.changesByInitiative[initiativeID] = append(t.changesByInitiative[initiativeID], change)
	t.changesByPerson[person] = append(t.changesByPerson[person], change)
}

// knownConstituency returns the constituency that a participant already had when change happened, or "" if none is
// known. The result is encoded like MembershipChange.For.
func (t *Timeline) knownConstituency(initiativeID string, change MembershipChange) string {
	var latest MembershipChange
	person := [2]string{initiativeID, change.Participant}
	for _, entry := range t.changesByPerson[person] {
		isLatestSoFar := compareMembershipChanges(latest, entry) <= 0
		if isLatestSoFar && !entry.At.After(change.At) {
			latest = entry
		}
	}
	return latest.For
}

// changesBefore returns the changes to the voting rule and to the group's membership that were made shortly before the
// vote on d opened. It returns no changes if t is nil.
func (t *Timeline) changesBefore(d *aggregate.Aggregate) (changes RecentChanges) {
	if t == nil {
		return changes
	}

	initiativeKey, _ := d.InitiativeKey()
	if ruleHistory := t.ruleHistories[d.ID]; ruleHistory != nil {
		changes.Rule = ruleHistory.Changed(d.Decision.OpenedAt)
	}

	membershipHistory, firstVoteAt := t.changesByInitiative[initiativeKey.ID], t.firstVoteTimes[initiativeKey.ID]
	changes.Came = Newcomers(membershipHistory, d.Decision.OpenedAt, firstVoteAt)
	return changes
}

// Shortly is the length of a time window before a vote opens. Changes to the voting rule or to the group's membership
// within this window are reported to auditors.
const Shortly = 48 * time.Hour

// isShortlyBeforeVote reports whether at falls in the 48 hours (Shortly) up to openedAt, the opening of a vote.
func isShortlyBeforeVote(at, openedAt time.Time) bool {
	return !at.After(openedAt) && openedAt.Sub(at) <= Shortly
}
