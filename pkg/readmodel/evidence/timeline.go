package evidence

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// RecentChanges lists the changes to the voting rule and the membership in the 48 hours before a vote opened.
type RecentChanges struct {
	// Rule lists when the voting rule changed, as log sequences in pairs: [old rule, new rule, old rule, new rule,
	// ...].
	Rule []uint64
	// Came maps the id of each newcomer to the log sequence at which they joined or changed constituency. Founding
	// members, who joined before the group's first vote, are not newcomers.
	Came map[string]uint64
	// Sides maps each person whose stated side was replaced to the log sequence of that change.
	Sides map[string]uint64
}

// Charters is the history of one decision's voting rule. A charter is the document that sets this rule.
type Charters struct{ versions []charterVersion }

// charterVersion is one version of a decision's voting rule.
type charterVersion struct {
	at   time.Time
	rule *eventv1.Rule
	seq  uint64
}

// Note folds one event of a decision into the history of its voting rule. A charter is the document that sets the rule.
// seq is the event's log sequence.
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

// Changed finds the changes to the voting rule in the 48 hours before openedAt. It returns the log sequences at which
// the rules were written, in pairs: [old rule, new rule, old rule, new rule, ...].
func (c *Charters) Changed(openedAt time.Time) []uint64 {
	var oldAndNewRuleSeqs []uint64
	for i := 1; i < len(c.versions); i++ {
		before, after := c.versions[i-1], c.versions[i]
		wasReplaced := before.rule != nil && !proto.Equal(before.rule, after.rule)
		if wasReplaced && isShortlyBeforeVote(after.at, openedAt) {
			oldAndNewRuleSeqs = append(oldAndNewRuleSeqs, before.seq, after.seq)
		}
	}

	return oldAndNewRuleSeqs
}

// MembershipChange records that a person joined a group, or changed their constituency (stakeholder group).
type MembershipChange struct {
	Participant string
	At          time.Time
	Seq         uint64
	// For is a fingerprint of whom the person speaks for: their constituency and employment, joined into one string.
	// Comparing two fingerprints detects a change. It is empty if these are unknown.
	For string
}

func (c MembershipChange) statesSide() bool {
	return c.For != "" && !strings.HasPrefix(c.For, "undeclared ")
}

// constituencyEvent is implemented by the events that state a participant's constituency and employment.
type constituencyEvent interface {
	GetParticipant() string
	GetConstituency() string
	GetEmployedByDepartment() bool
	GetSpeaksFor() []string
}

// newMembershipChange builds a membership change from an event that states a participant's constituency and employment.
// It joins these into a fingerprint (the field For), so that a later change can be detected by comparing strings.
func newMembershipChange(seq uint64, event *eventv1.Event, e constituencyEvent) MembershipChange {
	constituency := cmp.Or(e.GetConstituency(), "undeclared")
	attributes := append([]string{constituency, strconv.FormatBool(e.GetEmployedByDepartment())}, e.GetSpeaksFor()...)
	fingerprint := strings.Join(attributes, " ")
	return MembershipChange{Participant: e.GetParticipant(), At: event.OccurredAt.AsTime(), Seq: seq, For: fingerprint}
}

// MembershipChangeOfSeating converts a ParticipantSeated event, which puts a person on a meeting's attendance list,
// into a membership change. It returns false for any other event.
//
// Minutes can be imported out of order, so a person can attend before their recorded enrolment. Their attendance is
// then the first sign that they joined.
func MembershipChangeOfSeating(seq uint64, event *eventv1.Event) (MembershipChange, bool) {
	attendanceEvent := event.GetParticipantSeated()
	if attendanceEvent == nil || attendanceEvent.Guest {
		return MembershipChange{}, false
	}
	return newMembershipChange(seq, event, attendanceEvent), true
}

// MembershipChangeOf returns the enrolment or change of constituency in an event, or false for any other event.
func MembershipChangeOf(seq uint64, event *eventv1.Event) (MembershipChange, bool) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_ParticipantEnrolled:
		return newMembershipChange(seq, event, e.ParticipantEnrolled), !e.ParticipantEnrolled.Guest
	case *eventv1.Event_CapacityDeclared:
		return newMembershipChange(seq, event, e.CapacityDeclared), true
	}

	return MembershipChange{}, false
}

// Newcomers returns the newcomers before a vote: the people who joined the group or changed constituency in the 48
// hours before openedAt. It maps each of them to the log sequence of their last change. history lists the group's
// membership changes in any order.
//
// firstVote is the time of the group's first vote, or zero if it has not voted. People who joined by then are founding
// members, not newcomers.
func Newcomers(history []MembershipChange, openedAt, firstVote time.Time) map[string]uint64 {
	joinSeqByNewcomer, fingerprintByPerson := map[string]uint64{}, map[string]string{}
	history = slices.Clone(history)
	slices.SortStableFunc(history, compareMembershipChanges)

	for _, change := range history {
		fingerprint := change.For
		if fingerprint != "" && fingerprintByPerson[change.Participant] == fingerprint {
			continue
		}

		fingerprintByPerson[change.Participant] = fingerprint
		if !isShortlyBeforeVote(change.At, openedAt) {
			continue
		}

		if isFoundingMember := firstVote.IsZero() || !firstVote.Before(change.At); isFoundingMember {
			delete(joinSeqByNewcomer, change.Participant)
		} else {
			joinSeqByNewcomer[change.Participant] = change.Seq
		}
	}

	return joinSeqByNewcomer
}

func compareMembershipChanges(a, b MembershipChange) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Seq, b.Seq))
}

// Shortly defines "shortly before a vote" as the 48 hours before it opens. Changes to the voting rule or to the group's
// membership in that time are reported to auditors.
const Shortly = 48 * time.Hour

func isShortlyBeforeVote(at, openedAt time.Time) bool {
	return !at.After(openedAt) && openedAt.Sub(at) <= Shortly
}
