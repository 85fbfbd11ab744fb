package peopletable

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	answers "tavolo/pkg/domain/person"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var noon = time.Date(2026, time.March, 12, 12, 0, 0, 0, time.UTC)

// scene is one decision, at which the service user Ada was present without being asked.
type scene struct {
	*Decision
	record  Record
	ada     *initiative.Member
	seat    *session.Seat
	numbers map[string]uint32
}

func newScene() *scene {
	group := &initiative.State{Members: []initiative.Member{{Participant: "luca"}, {Participant: "ada"}}}
	for id, side := range map[string]string{"luca": "professional", "ada": "user"} {
		group.AddSeat(id)
		group.RecordSide(id, answers.Side{Constituency: side})
	}
	meeting := &session.State{OpenedAt: noon.Add(-time.Hour), Seats: []session.Seat{{Participant: "luca"}, {Participant: "ada"}}}
	decisions := []Decision{{
		Meeting: meeting, Vote: &decision.State{OpenedAt: noon, ClosedAt: noon, Item: "garden"},
		Judgements: []*apiv1.Judgement{{Who: "luca", Role: "decisive", Reason: "agreed"}},
	}}
	return &scene{
		Decision: &decisions[0], record: Record{Group: group, Meetings: []*session.State{meeting}, Decisions: decisions},
		ada: &group.Members[1], seat: &meeting.Seats[1], numbers: map[string]uint32{"luca": 1, "ada": 2},
	}
}

func (s *scene) judge(role, reason string) {
	s.Judgements = append(s.Judgements, &apiv1.Judgement{Who: "ada", Role: role, Reason: reason})
}

func (s *scene) excuse() {
	s.seat.Absent, s.seat.Excused = true, true
	s.judge("none", "absent")
}

func (s *scene) unlist() { s.Meeting.Seats = s.Meeting.Seats[:1] }

func (s *scene) decideOutside(heard bool) {
	s.Summary = &feedv1.Summary{Outside: &feedv1.OutsideSummary{Heard: heard}}
	s.Vote.Electors = []*eventv1.Elector{{Participant: "luca", Present: true}}
}

func describe(table *apiv1.MarkTable, isIncomplete bool) string {
	var words []string
	add := func(applies bool, word string) {
		if applies {
			words = append(words, word)
		}
	}

	for _, person := range table.People {
		add(true, fmt.Sprint(person.Attended, "/", person.Meetings))
		for _, cell := range person.Cells {
			for _, mark := range cell.Marks {
				add(true, mark.Kind+":"+mark.Role+":"+mark.Reason)
				add(mark.Proposed, "proposed")
				add(mark.Excused, "excused")
			}
		}
	}
	add(table.Unmarked > 0, "unmarked")
	add(isIncomplete, "incomplete")
	return strings.Join(words, " ")
}

func TestOf(t *testing.T) {
	t.Parallel()

	objection := []decision.Act{{ActRecorded: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "ada"}}}
	for name, c := range map[string]struct {
		change func(*scene)
		want   string
	}{
		"not asked":      {func(*scene) {}, "1/1 left_out:none:not_invited"},
		"agreed":         {func(s *scene) { s.judge("decisive", "agreed") }, "1/1 decisive:decisive:agreed"},
		"advice adopted": {func(s *scene) { s.judge("consultative", "advice_adopted") }, "1/1 consultative:consultative:advice_given"},
		"vote unused":    {func(s *scene) { s.judge("none", "absent") }, "1/1 did_not_vote:none:absent"},
		"apologies":      {(*scene).excuse, "0/1 absent:none:not_at_meeting"},
		"on no list":     {(*scene).unlist, "0/1 absent:none:not_at_meeting"},
		"came late":      {func(s *scene) { s.seat.CameAt = noon.Add(time.Minute) }, "1/1 absent:none:not_in_room"},
		"left early":     {func(s *scene) { s.seat.LeftAt = noon.Add(-time.Minute) }, "1/1 absent:none:not_in_room"},
		"no list at all": {func(s *scene) { s.Meeting.Seats = nil }, "0/0 other:other:participation_unknown"},
		"perhaps unnamed": {
			func(s *scene) { s.unlist(); s.Meeting.Unnamed = map[string]uint32{"user": 2} },
			"0/0 other:other:participation_unknown incomplete",
		},
		"away when told":    {func(s *scene) { s.unlist(); s.decideOutside(false) }, "0/1 left_out:none:informed_only"},
		"excused when told": {func(s *scene) { s.excuse(); s.decideOutside(false) }, "0/1 left_out:none:informed_only"},
		"away when heard":   {func(s *scene) { s.unlist(); s.decideOutside(true) }, "0/1 absent:none:not_at_meeting"},
		"lot while on no list": {
			func(s *scene) { s.unlist(); s.Judgements[0] = &apiv1.Judgement{Role: "other", Reason: "drawn_by_lot"} },
			"0/1 other:other:drawn_by_lot",
		},
		"questioned while absent": {func(s *scene) { s.excuse(); s.IsQuestioned = true }, "0/1 questioned::questioned"},
		"nothing decided":         {func(s *scene) { s.Summary = &feedv1.Summary{Label: "no_decision"} }, "1/1 unmarked"},
		"objection set aside":     {func(s *scene) { s.Judgements[0].Reason = "objection_dismissed" }, "1/1 unmarked"},
		"only objector took part": {func(s *scene) { s.Vote.Acts = objection }, "1/1 unmarked"},
		"objector among voters": {func(s *scene) {
			s.Vote.Acts, s.Vote.Ballots = objection, map[string]decision.Ballot{"luca": {}}
			s.judge("decisive", "consent")
		}, "1/1 decisive:decisive:consent"},
		"joined later":      {func(s *scene) { s.unlist(); s.ada.Since = noon.Add(time.Hour) }, ""},
		"imported later":    {func(s *scene) { s.excuse(); s.ada.Since = noon.Add(time.Hour) }, "0/1 absent:none:not_at_meeting"},
		"another side then": {func(s *scene) { s.seat.Constituency = "family" }, ""},
		"employed":          {func(s *scene) { s.declare("user", true) }, ""},
		"no consent":        {func(s *scene) { delete(s.numbers, "ada") }, "incomplete"},
		"side unknown":      {func(s *scene) { s.declare("", false) }, "incomplete"},
		"left between two decisions": {func(s *scene) {
			s.ada.Ending.At = noon.Add(time.Hour)
			later := Decision{Meeting: s.Meeting, Vote: &decision.State{ClosedAt: noon.AddDate(0, 0, 1)}, IsQuestioned: true}
			s.record.Decisions = append(s.record.Decisions, later)
		}, "1/1 left_out:none:not_invited ::"},
	} {
		s := newScene()
		c.change(s)
		if got := describe(Of(s.record, decision.StrictUsers, s.numbers)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func (s *scene) declare(side string, isEmployed bool) {
	s.record.Group.RecordSide("ada", answers.Side{Constituency: side, EmployedByDepartment: isEmployed})
}

func TestOwn_AddsProposalAndApologies(t *testing.T) {
	t.Parallel()

	s := newScene()
	s.excuse()
	s.IsQuestioned = true
	s.declare("family", false)
	got := describe(Own(s.record, "ada", []string{"garden"}), false)
	if want := "0/1 absent:none:not_at_meeting proposed excused"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
