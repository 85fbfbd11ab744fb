package influence_test

import (
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	none         = eventv1.PerceivedRole_PERCEIVED_ROLE_NONE
	consultative = eventv1.PerceivedRole_PERCEIVED_ROLE_CONSULTATIVE
	decisive     = eventv1.PerceivedRole_PERCEIVED_ROLE_DECISIVE
	doNotKnow    = eventv1.PerceivedRole_PERCEIVED_ROLE_DO_NOT_KNOW
)

func answers(constituency string, people map[eventv1.PerceivedRole]int) (given []influence.Answer) {
	for perceived, n := range people {
		for range n {
			given = append(given, influence.Answer{
				Person: constituency + strconv.Itoa(len(given)), Constituency: constituency, Evidenced: role.Consultative, Role: perceived,
				Extent: uint32(len(given)%5 + 1), Same: eventv1.SameWithout(len(given)%3 + 1),
			})
		}
	}

	return given
}

// The record proves a consultative role. Users see less influence than that, and professionals more.
func TestCount_GapBetweenAnswersAndRecord(t *testing.T) {
	t.Parallel()

	given := slices.Concat(
		answers("user", map[eventv1.PerceivedRole]int{none: 5, consultative: 7, decisive: 1, doNotKnow: 1}),
		answers("professional", map[eventv1.PerceivedRole]int{none: 1, consultative: 8, decisive: 13}),
		answers("family", map[eventv1.PerceivedRole]int{none: 2, decisive: 2}),
	)

	closed := influence.Count(given, 0)
	if closed.People != 40 || len(closed.Results) != 2 {
		t.Fatalf("released %v; want professionals and users of 40 people", closed)
	}

	for i, want := range []float64{12.0 / 22, -4.0 / 13} {
		if gap, ok := influence.Gap(closed.Results[i].Roles); !ok || math.Abs(gap-want) > 1e-9 {
			t.Errorf("%s: gap %v, want %v", closed.Results[i].Constituency, gap, want)
		}
	}

	exchanged := slices.Clone(given) // two users exchange their answers
	exchanged[0].Person, exchanged[5].Person = given[5].Person, given[0].Person
	slices.Reverse(exchanged)

	if !proto.Equal(closed, influence.Count(exchanged, 0)) {
		t.Error("an exchange of answers changes the result")
	}
}

func TestCount_HidesWhatAlmostAllSay(t *testing.T) {
	t.Parallel()
	if r := influence.Count(answers("user", map[eventv1.PerceivedRole]int{
		none: 5, decisive: 1,
	}), 0).Results[0]; r.Roles != nil || r.Same == nil {
		t.Errorf("five of six people say the same: got %v, want the roles hidden and the third question shown", r)
	}

	given := answers("user", map[eventv1.PerceivedRole]int{none: 3, decisive: 3})
	for i := range given {
		given[i].Person = strconv.Itoa(i % 4) // four people in several meetings
	}

	if r := influence.Count(given, 0); len(r.Results) > 0 {
		t.Errorf("Count of four people = %v, want no results", r)
	}
}

// A department can require more people than five, and never fewer.
func TestCount_FollowsTheThresholdOfTheDepartment(t *testing.T) {
	t.Parallel()
	nine := answers("user", map[eventv1.PerceivedRole]int{none: 3, consultative: 3, decisive: 3})
	four := answers("user", map[eventv1.PerceivedRole]int{none: 2, decisive: 2})
	for _, c := range []struct {
		answers   []influence.Answer
		threshold int
		released  bool
	}{{nine, 5, true}, {nine, 9, true}, {nine, 10, false}, {four, 3, false}} {
		if r := influence.Count(c.answers, c.threshold); len(r.Results) > 0 != c.released {
			t.Errorf("%d people, threshold %d: got %v, want released: %v", len(c.answers), c.threshold, r, c.released)
		}
	}
}

func TestMeetingRole(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		decisions []role.Role
		want      role.Role
	}{
		{nil, ""},
		{[]role.Role{role.Other}, role.Other},
		{[]role.Role{role.Decisive, role.Other, role.None}, role.None},
		{[]role.Role{role.Decisive, role.Consultative, role.None}, role.Consultative},
	} {
		if got := influence.MeetingRole(c.decisions); got != c.want {
			t.Errorf("MeetingRole(%v) = %q, want %q", c.decisions, got, c.want)
		}
	}
}

func TestCheck_OnlyParticipantsOfARecentMeetingAnswer(t *testing.T) {
	t.Parallel()

	end := time.Date(2026, 3, 5, 18, 0, 0, 0, time.UTC)
	meeting := &session.State{Phase: session.Closed, ClosedAt: end, Seats: []session.Seat{
		{Participant: "u1"}, {Participant: "u2", Absent: true},
	}}

	submit := func(participant string) *commandv1.SubmitInfluence {
		return &commandv1.SubmitInfluence{Participant: participant, Role: none, Extent: 1}
	}

	for name, c := range map[string]struct {
		cmd     *commandv1.SubmitInfluence
		decided bool
		after   time.Duration
		code    string
	}{
		"a participant":      {submit("u1"), true, time.Hour, ""},
		"a week later":       {submit("u1"), true, influence.AnswerFor, "influence/not-asked-now"},
		"without a decision": {submit("u1"), false, time.Hour, "influence/not-asked-now"},
		"an absent person":   {submit("u2"), true, time.Hour, "influence/not-at-the-meeting"},
		"a sixth degree": {
			&commandv1.SubmitInfluence{Participant: "u1", Extent: 6}, true, time.Hour, "command/malformed",
		},
		"nothing": {&commandv1.SubmitInfluence{Participant: "u1"}, true, time.Hour, "command/malformed"},
	} {
		if got := decider.CodeOf(influence.Check(c.cmd, meeting, c.decided, end.Add(c.after))); got != c.code {
			t.Errorf("%s: refusal = %q, want %q", name, got, c.code)
		}
	}
}
