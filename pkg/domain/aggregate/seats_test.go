package aggregate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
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
	if got := evidence.UsersAttended(e.session(), evidence.Strict); got != "" || !evidence.UserAttendanceUnknown(e.session()) {
		t.Errorf("Table 3 reads %q, want it unknown, as in its citations", got)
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

	voice := e.reading().Voice(evidence.Strict, time.Time{}, time.Time{})
	inMeeting, _ := voice.Ratio()
	inDecision := e.roleCase(d1).Strength(role.Party{Who: "u1", Members: []string{"u1"}}).Voice
	if d := cmp.Diff([]float64{1, 1, 0}, []float64{inMeeting, inDecision, voice.Gini}); d != "" {
		t.Errorf("two equal speakers: the ratios in the meeting and the decision, and Gini (-want +got):\n%s", d)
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
