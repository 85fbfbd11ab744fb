package aggregate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A seat that is absent or merged is not another person in the room.

func markedAbsent(people ...string) *commandv1.CorrectAttendance {
	return &commandv1.CorrectAttendance{Workspace: "dsm", Session: first, Absent: people}
}

func speaksAMinute(speaker string) *commandv1.RecordContributions {
	return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: first, Contributions: []*commandv1.Contribution{
		{By: speaker, Seconds: 60, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT},
	}}
}

func (e evening) reading() *evidence.Reading {
	topic := e.aggregates[aggregate.Key{Kind: aggregate.Item, ID: "csm:i1"}]
	return evidence.Assemble([]evidence.Part{evidence.OfSession(e.meetingAt(first)), evidence.OfTalk(topic, first)})
}

func (e evening) whoCame() map[string]evidence.Attendance {
	return e.reading().PeriodData(evidence.Strict, time.Time{}, time.Time{}, decidertest.Now).AttendanceBySession
}

func TestOnlyAttendeesMakeAttendanceUnknown(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "p2", "zeno"), "p1", "p2", "zeno")
	if !e.whoCame()[first].Incomplete {
		t.Error("the attendance is known, although a person without a side is there")
	}

	e.must(markedAbsent("zeno"))
	if e.whoCame()[first].Incomplete {
		t.Error("the attendance is unknown, although the person without a side did not come")
	}
	if got := evidence.UsersAttended(e.session(), evidence.Strict); got != "no" {
		t.Errorf("Table 3 reads %q, want that no service user came", got)
	}

	e.must(markedAbsent("p1", "p2"))
	if got := e.whoCame(); len(got) > 0 {
		t.Errorf("attendance = %v, want none for a list that has only absent people", got)
	}
}

func TestAbsentPeopleHaveNoShareOfSpeakingTime(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "p2"), "p1", "u1", "p2")
	e.must(markedAbsent("p2"))
	e.must(speaksAMinute("p1"), speaksAMinute("u1"), agreement(groupDecides))

	if got := e.roleCase(d1).Strength(role.Party{Who: "u1", Members: []string{"u1"}}).Voice; got != 1 {
		t.Errorf("the voice of one of two equal speakers = %v, want 1", got)
	}
}

func TestOnlyExpertSignalCountsPeopleWhoCame(t *testing.T) {
	t.Parallel()

	isOnlyExpert := func(e evening) bool {
		record := &evidence.Record{Sessions: []*aggregate.Aggregate{e.meetingAt(first)}}
		return slices.ContainsFunc(record.Signals("u1"), func(s evidence.Signal) bool { return s.Code == evidence.OnlyExpert })
	}

	e := newEvening(t, members("p1", "u1", "u1-again"), "p1", "u1", "u1-again")
	e.must(merging("u1-again", "u1"))
	if !isOnlyExpert(e) {
		t.Error("her own duplicate counts as a second service user")
	}
	e.must(markedAbsent("p1"))
	if isOnlyExpert(e) {
		t.Error("an absent professional counts as her company")
	}
}

func merging(duplicate, original string) *commandv1.MergeSeats {
	return &commandv1.MergeSeats{
		Workspace: "dsm", Initiative: "csm", Participant: duplicate, With: original, Sessions: []string{first},
	}
}

func TestMergedDuplicateCountsInNoOutcome(t *testing.T) {
	t.Parallel()

	here := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	ballot := &eventv1.BallotCast{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}
	missedIt := &commandv1.CorrectAttendance{Workspace: "dsm", Session: first, ByOutcome: &commandv1.PresenceByOutcome{
		Participant: "p4", Outcomes: []*commandv1.PresenceInOutcome{{Decision: d1}},
	}}
	for name, outcome := range map[string][]proto.Message{
		"an agreement":           {agreement(groupDecides)},
		"a show of hands":        {hands([]string{"p2"})},
		"with a quorum":          {talkUntilAgreed(half, groupDecides), agreement(groupDecides)},
		"an outside decision":    {outside(commandv1.Hearing_HEARING_HEARD_FIRST)},
		"a corrected wording":    {agreement(groupDecides), closeEvening, correcting(agreement(groupDecides))},
		"a corrected attendance": {agreement(groupDecides), missedIt},
		"a vote": {
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
				Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Electorate: here,
			}},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d1},
			&commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{ballot}},
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d1},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seats := []string{"p1", "p2", "p3", "p4", "again"}
			e := newEvening(t, members(seats...), seats...)
			e.must(merging("again", "p2"))
			e.must(outcome...)

			if got, _ := role.JudgeOf(e.roleCase(d1), role.StrictUsers); got.Role != role.None {
				t.Errorf("role of service users = %s (%s), want none", got.Role, got.Reason)
			}
			if people := e.roleCase(d1).Participants; len(people) != 4 {
				t.Errorf("people = %v, want four", people)
			}
		})
	}
}

func TestDuplicateLeavesMeetingThatOpensAfterMerge(t *testing.T) {
	t.Parallel()

	merge := merging("u2", "u1")
	for name, story := range map[string][]proto.Message{
		"seated before the start": {hoursAgo(firstHours, arrival("p1", "u2")), merge, hoursAgo(firstHours, opening(first))},
		"seated offline":          {hoursAgo(firstHours, opening(first)), merge, writtenIn(first, firstHours, arrival("p1", "u2"))},
	} {
		e := plannedEvenings(t)
		e.must(story...)
		if d := cmp.Diff([]string{"u1"}, e.whoCame()[first].Users); d != "" {
			t.Errorf("%s: service users (-want +got):\n%s", name, d)
		}
	}
}

func TestDuplicatesProposalCountsForHerSide(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "again"), "p1")
	e.must(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2", ProposedBy: "again"}, merging("again", "u1"))

	facts := evidence.Assemble([]evidence.Part{
		evidence.OfInitiative(e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}]),
		evidence.OfItem(e.aggregates[aggregate.Key{Kind: aggregate.Item, ID: "csm:i2"}]),
	})
	proposals := facts.PeriodData(evidence.Strict, time.Time{}, time.Time{}, decidertest.Now).Proposals
	if len(proposals) != 1 || !proposals[0].ByUser {
		t.Errorf("proposals = %+v, want one of a service user", proposals)
	}
}
