package sideroles

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const staff = "constituency:professional"

// seats lists people of one side as "u0", "u1" and so on, after its first letter. came says of each whether she came.
func seats(side string, came ...bool) (list []session.Seat) {
	for n, isPresent := range came {
		list = append(list, session.Seat{Participant: fmt.Sprint(side[:1], n), Capacity: decision.Capacity{Constituency: side}, Absent: !isPresent})
	}
	return list
}

func meetingOf(sides ...[]session.Seat) *session.State {
	return &session.State{Seats: slices.Concat(sides...)}
}

func publicIn(vote *decision.State, meeting *session.State) Public {
	return NewPublic(role.NewCase(vote, nil, meeting, time.Time{}), meeting)
}

// publicOf returns what the public reads of a meeting with five of the staff. users says of each service user whether she came.
func publicOf(charter *eventv1.Charter, users ...bool) Public {
	meeting := meetingOf(seats("professional", true, true, true, true, true), seats("user", users...))
	return publicIn(&decision.State{Phase: decision.Closed, Charter: charter}, meeting)
}

func sidesRead(public Public) []string {
	return slices.DeleteFunc([]string{role.StrictUsers, "users:broad", "constituency:user", staff, "p0"},
		func(who string) bool { return !public.Reads(who) })
}

func TestPublic_ReadsNoRoleOfOnePerson(t *testing.T) {
	t.Parallel()

	onlyStaff, withUsers := []string{staff}, []string{role.StrictUsers, "users:broad", staff}
	for name, test := range map[string]struct {
		users []bool
		want  []string
	}{
		"none is listed":        {nil, withUsers},
		"none of two came":      {[]bool{false, false}, withUsers},
		"two came":              {[]bool{true, true}, withUsers},
		"the only one came":     {[]bool{true}, onlyStaff},
		"the only one was away": {[]bool{false}, onlyStaff},
		"one of five came":      {[]bool{true, false, false, false, false}, onlyStaff},
	} {
		if got := sidesRead(publicOf(nil, test.users...)); !slices.Equal(got, test.want) {
			t.Errorf("%s: the public reads %v, want %v", name, got, test.want)
		}
	}
}

func TestPublic_CountsWhomOrganisationsSpeakFor(t *testing.T) {
	t.Parallel()

	for speaksFor, want := range map[string]bool{"user": true, "family": false} {
		vote := &decision.State{Electors: []*eventv1.Elector{
			{Participant: "u1", Constituency: "user", Present: true},
			{Participant: "a1", Constituency: "association", SpeaksFor: []string{speaksFor}, Present: true},
		}}
		if got := publicIn(vote, nil).Reads(role.StrictUsers); got != want {
			t.Errorf("beside a user, an association speaks for %s: role is public = %v, want %v", speaksFor, got, want)
		}
	}
}

func TestPublic_ReadsNoSideOfASoleDecider(t *testing.T) {
	t.Parallel()

	for holder, want := range map[string][]string{"p0": {role.StrictUsers}, "u0": nil} {
		charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: holder}}
		if got := sidesRead(publicOf(charter, true, true)); !slices.Equal(got, want) {
			t.Errorf("%s decides: the public reads %v, want %v", holder, got, want)
		}
	}
}

func TestPublic_ReadsAnotherSideFromTheThreshold(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		thresholds disclosure.Thresholds
		came       []bool
		want       bool
	}{
		"four are listed":               {nil, []bool{true, true, true, true}, false},
		"two of five came":              {nil, []bool{true, true, false, false, false}, true},
		"one of five came":              {nil, []bool{true, false, false, false, false}, false},
		"none of five came":             {nil, make([]bool, 5), true},
		"three, under a threshold of 3": {disclosure.Thresholds{3}, []bool{true, true, true}, true},
		"five, after a rise to 6":       {disclosure.Thresholds{5, 6}, []bool{true, true, true, true, true}, false},
	} {
		public := publicIn(&decision.State{SmallCells: test.thresholds}, meetingOf(seats("professional", test.came...)))
		if got := public.Reads(staff); got != test.want {
			t.Errorf("%s: role is public = %v, want %v", name, got, test.want)
		}
	}
}

func TestPublic_GivesAbsentPeopleWithoutSideNoRole(t *testing.T) {
	t.Parallel()

	for came, want := range map[int]bool{0: false, 1: false, 2: true} {
		meeting := &session.State{}
		for n := range 5 {
			meeting.Seats = append(meeting.Seats, session.Seat{Participant: fmt.Sprint("x", n), Absent: n >= came})
		}
		if got := publicIn(&decision.State{}, meeting).Reads("constituency:undeclared"); got != want {
			t.Errorf("%d of five came: role is public = %v, want %v", came, got, want)
		}
	}
}

func TestPublic_CountsEachUserWhoCameOnce(t *testing.T) {
	t.Parallel()

	user := func(id string, isPresent bool) *eventv1.Elector {
		return &eventv1.Elector{Participant: id, Constituency: "user", Present: isPresent}
	}
	u2IsU1 := []decision.Merged{{Participant: "u2", Into: "u1"}}

	for name, test := range map[string]struct {
		vote    *decision.State
		meeting *session.State
		want    bool
	}{
		"one came, by the decision's list": {&decision.State{Electors: []*eventv1.Elector{user("u0", true), user("u1", false)}}, nil, false},
		"the attendance overrides that list": {
			&decision.State{Electors: []*eventv1.Elector{user("u0", true), user("u1", true)}}, meetingOf(seats("user", true, false)), false,
		},
		"that list adds whom the attendance lacks": {
			&decision.State{Electors: []*eventv1.Elector{user("u1", true)}}, meetingOf(seats("user", true)), true,
		},
		"one came who is only counted": {
			&decision.State{}, &session.State{Seats: seats("user", false), Unnamed: map[string]uint32{"user": 1}}, false,
		},
		"one came, under both of her ids": {&decision.State{Merged: u2IsU1}, meetingOf(seats("user", false, true, true)), false},
		"one came, under her first id":    {&decision.State{Merged: u2IsU1}, meetingOf(seats("user", false, true, false)), false},
		"one came, under her second id":   {&decision.State{Merged: u2IsU1}, meetingOf(seats("user", false, false, true)), false},
	} {
		if got := publicIn(test.vote, test.meeting).Reads(role.StrictUsers); got != test.want {
			t.Errorf("%s: role is public = %v, want %v", name, got, test.want)
		}
	}
}

func TestPublic_KnowsASoleDeciderWhoJoinedTwice(t *testing.T) {
	t.Parallel()

	vote := &decision.State{
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: "u2"}},
		Merged:  []decision.Merged{{Participant: "u2", Into: "u1"}},
	}
	if got := sidesRead(publicIn(vote, meetingOf(seats("user", true, true, true)))); len(got) > 0 {
		t.Errorf("the public reads %v, want no side", got)
	}
}

func TestPublic_GivesNoReasonThatFewHave(t *testing.T) {
	t.Parallel()

	voter := &eventv1.Elector{Standing: eventv1.Standing_STANDING_BINDING_VOTE}
	recused := &eventv1.Elector{Standing: eventv1.Standing_STANDING_BINDING_VOTE, Recused: true}
	adviser := &eventv1.Elector{Standing: eventv1.Standing_STANDING_CONSULTED}
	vetoes := &eventv1.Elector{Standing: eventv1.Standing_STANDING_VETO}
	consents := &eventv1.Elector{Standing: eventv1.Standing_STANDING_CONSENT}
	delegated := &eventv1.Elector{Standing: eventv1.Standing_STANDING_DELEGATED}
	byConsent := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}

	type electors = []*eventv1.Elector
	for name, test := range map[string]struct {
		charter      *eventv1.Charter
		electors     electors
		reason, want role.Reason
	}{
		"one has a veto":                  {nil, electors{vetoes, voter}, "veto", "binding_vote"},
		"one must consent":                {nil, electors{consents, voter}, "consent", "binding_vote"},
		"one has a delegated power":       {nil, electors{delegated, voter}, "delegated_power", "binding_vote"},
		"a veto where all must consent":   {byConsent, electors{vetoes, consents}, "veto", "consent"},
		"a veto after a promise":          {&eventv1.Charter{PrecommittedBy: "d0"}, electors{vetoes, voter}, "veto", "precommitted"},
		"all have a veto":                 {nil, electors{vetoes, vetoes}, "veto", "veto"},
		"all must consent":                {nil, electors{consents, consents}, "consent", "consent"},
		"all have a delegated power":      {nil, electors{delegated, delegated}, "delegated_power", "delegated_power"},
		"only an adviser lacks the right": {nil, electors{vetoes, adviser}, "veto", "veto"},
		"only a recused voter lacks it":   {nil, electors{vetoes, recused}, "veto", "veto"},
		"a reason that is no right":       {nil, electors{vetoes, voter}, "absent", "absent"},
	} {
		public := publicIn(&decision.State{Charter: test.charter, Electors: test.electors}, nil)
		if got := public.Reason(test.reason); got != test.want {
			t.Errorf("%s: Reason(%s) = %s, want %s", name, test.reason, got, test.want)
		}
	}
}

func TestPublic_ReadsNoPowerOfNamedPeople(t *testing.T) {
	t.Parallel()

	users, person := []string{"user"}, []string{"p0"}
	const vote, veto = eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_VETO
	for name, test := range map[string]struct {
		rule     *eventv1.Rule
		standing eventv1.Standing
		phase    decision.Phase
		want     bool
	}{
		"the rule counts sides":      {&eventv1.Rule{Requires: users}, vote, decision.Closed, true},
		"it counts none":             {&eventv1.Rule{}, vote, decision.Closed, false},
		"the vote is still open":     {&eventv1.Rule{Requires: users}, vote, decision.Open, false},
		"the rule names a veto":      {&eventv1.Rule{Requires: users, Veto: person}, vote, decision.Closed, false},
		"it needs one person's yes":  {&eventv1.Rule{Requires: users, RequiresFor: person}, vote, decision.Closed, false},
		"it names a chair":           {&eventv1.Rule{Requires: users, Chair: "p0"}, vote, decision.Closed, false},
		"it names a sole decider":    {&eventv1.Rule{Requires: users, Holder: "p0"}, vote, decision.Closed, false},
		"a voter's standing is veto": {&eventv1.Rule{Requires: users}, veto, decision.Closed, false},
	} {
		public := publicIn(&decision.State{
			Phase: test.phase, Charter: &eventv1.Charter{Rule: test.rule},
			Electors: []*eventv1.Elector{{Participant: "u0", Standing: vote}, {Participant: "p0", Standing: test.standing}},
		}, nil)
		if got := public.ReadsPower(); got != test.want {
			t.Errorf("%s: ReadsPower = %v, want %v", name, got, test.want)
		}
	}
}
