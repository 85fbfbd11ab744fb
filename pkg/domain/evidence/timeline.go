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

// Changes shortly before a vote. The deciders' folds only have the current state, but an auditor needs to know what
// applied the day before.

// Before has the changes within Shortly before a vote opened.
type Before struct {
	// Rule lists the commits that show a change of the rule.
	Rule []uint64
	// Came maps people who joined the roll or changed constituency to the commit that shows it. It covers only
	// groups that had voted before: people who come to a first meeting together were not added to the group.
	Came map[string]uint64
}

// Charters is the history of one decision's charters.
type Charters struct{ versions []charterVersion }

type charterVersion struct {
	at   time.Time
	rule *eventv1.Rule
	seq  uint64
}

// Note folds one event of the decision.
func (c *Charters) Note(seq uint64, event *eventv1.Event) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_CharterWritten:
		c.versions = append(c.versions, charterVersion{
			at: event.OccurredAt.AsTime(), rule: e.CharterWritten.Charter.GetRule(), seq: seq,
		})
	case *eventv1.Event_DecisionCorrected: // a correction fixes the record and is not a change of the rule
		c.versions = nil
	}
}

// Changed returns the commits that show a change of the rule within Shortly before a vote opened.
func (c *Charters) Changed(openedAt time.Time) []uint64 {
	var proof []uint64
	for i := 1; i < len(c.versions); i++ {
		before, after := c.versions[i-1], c.versions[i]
		if before.rule != nil && !proto.Equal(before.rule, after.rule) && isShortlyBefore(after.at, openedAt) {
			proof = append(proof, before.seq, after.seq)
		}
	}

	return proof
}

// Entered is an enrolment, or a change of constituency, with the commit that proves it.
type Entered struct {
	Participant string
	At          time.Time
	Seq         uint64
	// For identifies whom the person represents. Equal values mean no change; "" means unknown.
	For string
}

// capacityEvent is an event that says whom a person represents.
type capacityEvent interface {
	GetParticipant() string
	GetConstituency() string
	GetEmployedByDepartment() bool
	GetSpeaksFor() []string
}

func newEntered(seq uint64, event *eventv1.Event, c capacityEvent) Entered {
	capacity := []string{cmp.Or(c.GetConstituency(), "undeclared"), strconv.FormatBool(c.GetEmployedByDepartment())}
	represents := strings.Join(append(capacity, c.GetSpeaksFor()...), " ")
	return Entered{Participant: c.GetParticipant(), At: event.OccurredAt.AsTime(), Seq: seq, For: represents}
}

// Sits returns the enrolment that a taken seat proves, because newer minutes may have enrolled the person later.
func Sits(seq uint64, event *eventv1.Event) (Entered, bool) {
	s := event.GetParticipantSeated()
	if s == nil {
		return Entered{}, false
	}
	return newEntered(seq, event, s), true
}

// Enters returns the enrolment or change of constituency that an event of an initiative records.
func Enters(seq uint64, event *eventv1.Event) (Entered, bool) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_ParticipantEnrolled:
		return newEntered(seq, event, e.ParticipantEnrolled), true
	case *eventv1.Event_CapacityDeclared:
		return newEntered(seq, event, e.CapacityDeclared), true
	}

	return Entered{}, false
}

// Came selects the entries of a roll within Shortly before a vote opened. For each person, the last entry counts,
// and entries without a change are ignored. Entries are ordered by event time, not by recording. firstVote is when
// the initiative first voted, zero if it has not.
func Came(roll []Entered, openedAt, firstVote time.Time) map[string]uint64 {
	newcomers, represents := map[string]uint64{}, map[string]string{}
	roll = slices.Clone(roll)
	slices.SortStableFunc(roll, compareEntries)

	for _, e := range roll {
		if e.For != "" && represents[e.Participant] == e.For {
			continue
		}

		represents[e.Participant] = e.For
		if !isShortlyBefore(e.At, openedAt) {
			continue
		}

		delete(newcomers, e.Participant)
		if !firstVote.IsZero() && firstVote.Before(e.At) {
			newcomers[e.Participant] = e.Seq
		}
	}

	return newcomers
}

func compareEntries(a, b Entered) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Seq, b.Seq)) }

// Timeline folds the events of one workspace, in addition to the deciders' folds.
type Timeline struct {
	charters        map[string]*Charters
	roll            map[string][]Entered
	entriesByPerson map[[2]string][]Entered // the entries of roll by initiative and participant
	firstVotes      map[string]time.Time    // the opening of the first vote by initiative
}

// Note folds one event of an aggregate. Events of the same aggregate must come in order.
func (t *Timeline) Note(key aggregate.Key, fact decider.Fact) {
	if t.charters == nil {
		t.charters, t.firstVotes = map[string]*Charters{}, map[string]time.Time{}
		t.roll, t.entriesByPerson = map[string][]Entered{}, map[[2]string][]Entered{}
	}

	initiativeKey, _ := key.InitiativeKey()
	entry, isEntry := Enters(fact.Seq, fact.Event)
	if !isEntry {
		// Most seats repeat the known constituency, and there are many.
		entry, isEntry = Sits(fact.Seq, fact.Event)
		isEntry = isEntry && t.lastRepresentation(initiativeKey.ID, entry) != entry.For
	}

	if isEntry {
		person := [2]string{initiativeKey.ID, entry.Participant}
		t.roll[initiativeKey.ID] = append(t.roll[initiativeKey.ID], entry)
		t.entriesByPerson[person] = append(t.entriesByPerson[person], entry)
	}

	if key.Kind != aggregate.Decision {
		return
	}
	if t.charters[key.ID] == nil {
		t.charters[key.ID] = &Charters{}
	}

	t.charters[key.ID].Note(fact.Seq, fact.Event)

	at := fact.Event.OccurredAt.AsTime()
	firstVote := t.firstVotes[initiativeKey.ID]
	if fact.Event.GetVotingOpened() != nil && (firstVote.IsZero() || at.Before(firstVote)) {
		t.firstVotes[initiativeKey.ID] = at
	}
}

// lastRepresentation returns whom a person represented just before an entry, or "" if they had no earlier one.
func (t *Timeline) lastRepresentation(initiative string, e Entered) string {
	var last Entered
	for _, entry := range t.entriesByPerson[[2]string{initiative, e.Participant}] {
		if !entry.At.After(e.At) && compareEntries(last, entry) <= 0 {
			last = entry
		}
	}
	return last.For
}

// changesBefore returns the changes shortly before the vote of a decision. A nil timeline has none.
func (t *Timeline) changesBefore(d *aggregate.Aggregate) (changes Before) {
	if t == nil {
		return changes
	}

	initiativeKey, _ := d.InitiativeKey()
	if c := t.charters[d.ID]; c != nil {
		changes.Rule = c.Changed(d.Decision.OpenedAt)
	}

	changes.Came = Came(t.roll[initiativeKey.ID], d.Decision.OpenedAt, t.firstVotes[initiativeKey.ID])
	return changes
}

// Shortly is how long before a vote a change counts as a finding.
const Shortly = 48 * time.Hour

func isShortlyBefore(at, openedAt time.Time) bool {
	return !at.After(openedAt) && openedAt.Sub(at) <= Shortly
}
