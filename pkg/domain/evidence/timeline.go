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
type Charters struct{ written []charterVersion }

// charterVersion is one charter of a decision.
type charterVersion struct {
	at   time.Time
	rule *eventv1.Rule
	seq  uint64
}

// Note folds one event of the decision.
func (c *Charters) Note(seq uint64, event *eventv1.Event) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_CharterWritten:
		c.written = append(c.written, charterVersion{event.OccurredAt.AsTime(), e.CharterWritten.Charter.GetRule(), seq})
	case *eventv1.Event_DecisionCorrected: // a correction fixes the record and is not a change of the rule
		c.written = nil
	}
}

// Changed returns the commits that show a change of the rule within Shortly before a vote opened.
func (c *Charters) Changed(opened time.Time) []uint64 {
	var proof []uint64
	for i := 1; i < len(c.written); i++ {
		before, now := c.written[i-1], c.written[i]
		if before.rule != nil && !proto.Equal(before.rule, now.rule) && isShortlyBefore(now.at, opened) {
			proof = append(proof, before.seq, now.seq)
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

// representationKey encodes whom a person represents.
func representationKey(constituency string, employed bool, speaksFor []string) string {
	return strings.Join(append([]string{cmp.Or(constituency, "undeclared"), strconv.FormatBool(employed)}, speaksFor...), " ")
}

// Sits returns the enrolment that a taken seat proves. Old minutes may be recorded after newer ones that enrolled
// the person at a later date.
func Sits(seq uint64, event *eventv1.Event) (Entered, bool) {
	s := event.GetParticipantSeated()
	if s == nil {
		return Entered{}, false
	}
	return Entered{
		s.Participant, event.OccurredAt.AsTime(), seq, representationKey(s.Constituency, s.EmployedByDepartment, s.SpeaksFor),
	}, true
}

// Enters returns the enrolment or change of constituency that an event of an initiative records.
func Enters(seq uint64, event *eventv1.Event) (Entered, bool) {
	switch e := event.Fact.(type) {
	case *eventv1.Event_ParticipantEnrolled:
		p := e.ParticipantEnrolled
		return Entered{
			p.Participant, event.OccurredAt.AsTime(), seq,
			representationKey(p.Constituency, p.EmployedByDepartment, p.SpeaksFor),
		}, true
	case *eventv1.Event_CapacityDeclared:
		p := e.CapacityDeclared
		return Entered{
			p.Participant, event.OccurredAt.AsTime(), seq,
			representationKey(p.Constituency, p.EmployedByDepartment, p.SpeaksFor),
		}, true
	}

	return Entered{}, false
}

// Came selects the entries of a roll within Shortly before a vote opened. For each person, the last entry counts,
// and entries without a change are ignored. Entries are ordered by event time, not by recording. firstVote is when
// the initiative first voted, zero if it has not.
func Came(roll []Entered, opened, firstVote time.Time) map[string]uint64 {
	came, sits := map[string]uint64{}, map[string]string{}
	roll = slices.Clone(roll)
	slices.SortStableFunc(roll, compareEntries)

	for _, e := range roll {
		if e.For != "" && sits[e.Participant] == e.For {
			continue
		}

		sits[e.Participant] = e.For
		if !isShortlyBefore(e.At, opened) {
			continue
		}

		delete(came, e.Participant)
		if !firstVote.IsZero() && firstVote.Before(e.At) {
			came[e.Participant] = e.Seq
		}
	}

	return came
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
func (t *Timeline) Note(key aggregate.Key, f decider.Fact) {
	if t.charters == nil {
		t.charters, t.roll, t.firstVotes, t.entriesByPerson = map[string]*Charters{}, map[string][]Entered{}, map[string]time.Time{}, map[[2]string][]Entered{}
	}

	home, _ := key.InitiativeKey()
	e, enters := Enters(f.Seq, f.Event)
	if !enters {
		if e, enters = Sits(f.Seq, f.Event); enters {
			enters = t.lastRepresentation(home.ID, e) != e.For // most seats repeat the known constituency, and there are many
		}
	}

	if enters {
		who := [2]string{home.ID, e.Participant}
		t.roll[home.ID], t.entriesByPerson[who] = append(t.roll[home.ID], e), append(t.entriesByPerson[who], e)
	}

	if key.Kind != aggregate.Decision {
		return
	}
	if t.charters[key.ID] == nil {
		t.charters[key.ID] = &Charters{}
	}

	t.charters[key.ID].Note(f.Seq, f.Event)
	if at := f.Event.OccurredAt.AsTime(); f.Event.GetVotingOpened() != nil && (t.firstVotes[home.ID].IsZero() ||
		at.Before(t.firstVotes[home.ID])) {
		t.firstVotes[home.ID] = at
	}
}

// lastRepresentation returns whom a person represented just before an entry, or "" if they had no earlier one.
func (t *Timeline) lastRepresentation(initiative string, e Entered) string {
	var last Entered
	for _, x := range t.entriesByPerson[[2]string{initiative, e.Participant}] {
		if !x.At.After(e.At) && compareEntries(last, x) <= 0 {
			last = x
		}
	}
	return last.For
}

// changesBefore returns the changes shortly before the vote of a decision. It returns the zero value for a nil
// timeline.
func (t *Timeline) changesBefore(d *aggregate.Aggregate) (b Before) {
	if t == nil {
		return b
	}

	home, _ := d.InitiativeKey()
	if c := t.charters[d.ID]; c != nil {
		b.Rule = c.Changed(d.Decision.OpenedAt)
	}

	b.Came = Came(t.roll[home.ID], d.Decision.OpenedAt, t.firstVotes[home.ID])
	return b
}

// Shortly is how long before a vote a change counts as a finding.
const Shortly = 48 * time.Hour

func isShortlyBefore(at, opened time.Time) bool {
	return !at.After(opened) && opened.Sub(at) <= Shortly
}
