package role_test

import (
	"fmt"
	"slices"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Power before the vote.

func electorsWith(standing eventv1.Standing, users, professionals int) []*eventv1.Elector {
	var electors []*eventv1.Elector
	for i := range users + professionals {
		e := &eventv1.Elector{Participant: fmt.Sprint("p", i), Constituency: "professional", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}
		if i < users {
			e.Participant, e.Constituency, e.Standing = fmt.Sprint("u", i), role.User, standing
		}
		electors = append(electors, e)
	}

	return electors
}

var (
	overHalf       = &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	simpleMajority = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: overHalf, Base: eventv1.Base_BASE_CAST}
)

func findGroup(t *testing.T, p *role.Prospect, who string) role.Seat {
	t.Helper()
	i := slices.IndexFunc(p.Groups, func(s role.Seat) bool { return s.Who == who })
	if i < 0 {
		t.Fatalf("Groups = %+v, want one for %s", p.Groups, who)
	}
	return p.Groups[i]
}

// Three of fifteen voters are users. Under a simple majority they can change 61 of 100 possible votes together, but
// none if the others vote as one.
func TestLookAhead_ThreeUsersAmongFifteenVoters(t *testing.T) {
	t.Parallel()

	p, err := role.PreviewPower(simpleMajority, electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, 3, 12))
	if err != nil {
		t.Fatal(err)
	}

	users := findGroup(t, p, "users:strict")
	if users.Voters != 3 || users.Index.Banzhaf.RatString() != "627/1024" || users.AmongBlocs.Banzhaf.RatString() != "0" {
		t.Errorf("got %d voters, the power %v and %v among blocs, want 3, 627/1024 and 0", users.Voters, users.Index.Banzhaf, users.AmongBlocs.Banzhaf)
	}

	power := map[string]string{}
	for _, a := range p.Alternatives {
		power[a.Kind] = a.Users.AmongBlocs.Banzhaf.RatString()
	}

	for kind, want := range map[string]string{"users_decide": "1", "double_majority": "1/2", "users_veto": "1/2", "consent": "1/2"} {
		if power[kind] != want {
			t.Errorf("%s gives them %q once the others vote as one, want %s; all: %v", kind, power[kind], want, power)
		}
	}

	if _, proposed := power["simple_majority"]; proposed {
		t.Error("the alternatives include the current rule, want only others")
	}
	if p.Alternatives[0].Kind != "users_decide" {
		t.Errorf("first alternative = %v, want users_decide", p.Alternatives[0].Kind)
	}
}

func TestLookAhead_UsersDecidingAloneHaveFullPower(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{role.User}, Threshold: overHalf, Base: eventv1.Base_BASE_CAST}}}
	p, err := role.PreviewPower(rule, electorsWith(eventv1.Standing_STANDING_DELEGATED, 3, 12))
	if err != nil {
		t.Fatal(err)
	}

	users, others := findGroup(t, p, "users:strict"), findGroup(t, p, "constituency:professional")
	if users.Index.Banzhaf.RatString() != "1" || others.Index.Banzhaf.Sign() != 0 || len(p.Alternatives) != 0 {
		t.Errorf("got users %v, others %v and %d alternatives, want 1, 0 and none", users.Index.Banzhaf, others.Index.Banzhaf, len(p.Alternatives))
	}
}

// Advisers have no power, and the alternatives give them a vote.
func TestLookAhead_AdvisersHaveNoPower(t *testing.T) {
	t.Parallel()

	for name, electors := range map[string][]*eventv1.Elector{
		"the others vote": electorsWith(eventv1.Standing_STANDING_CONSULTED, 3, 12),
		"no voters":       electorsWith(eventv1.Standing_STANDING_CONSULTED, 3, 0),
	} {
		p, err := role.PreviewPower(simpleMajority, electors)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		users := findGroup(t, p, "users:strict")
		if users.Voters != 0 || !users.Index.Null() || users.Index.Prevent().Sign() != 0 || users.Index.Initiate().Sign() != 0 || users.AmongBlocs.Banzhaf.Sign() != 0 {
			t.Errorf("%s: seat of the users = %+v, want no voters and no power", name, users)
		}
		if !slices.ContainsFunc(p.Seats, func(s role.Seat) bool { return s.Who == "u0" && s.Voters == 0 && s.Index.Null() }) {
			t.Errorf("%s: Seats = %+v, want u0 without a vote or power", name, p.Seats)
		}
		if len(p.Alternatives) == 0 || p.Alternatives[0].Users.Voters != 3 {
			t.Errorf("%s: Alternatives = %+v, want one with 3 voting users first", name, p.Alternatives)
		}
	}

	for _, e := range [][]*eventv1.Elector{nil, electorsWith(eventv1.Standing_STANDING_INFORMED, 3, 0)} {
		if _, err := role.PreviewPower(simpleMajority, e); decider.CodeOf(err) != "decision/nobody-votes" {
			t.Errorf("LookAhead without voters or advisers = %v, want decision/nobody-votes", err)
		}
	}
}

// If one person decides and all others advise, the alternatives give everyone a vote. The proposed power must equal
// the power under the new rule.
func TestLookAhead_AlternativesLetAdvisersVote(t *testing.T) {
	t.Parallel()

	electors := electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, 3, 5)
	sole := electorsWith(eventv1.Standing_STANDING_CONSULTED, 3, 5)
	for _, e := range sole {
		e.Standing = eventv1.Standing_STANDING_CONSULTED
	}

	sole[7].Standing = eventv1.Standing_STANDING_BINDING_VOTE
	p, err := role.PreviewPower(&eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: sole[7].Participant}, sole)
	if err != nil {
		t.Fatal(err)
	}

	if len(p.Alternatives) < 2 {
		t.Fatalf("got %d alternatives, want at least 2", len(p.Alternatives))
	}

	for _, a := range p.Alternatives {
		underRule, err := role.PreviewPower(a.Rule, electors)
		if err != nil {
			t.Fatal(err)
		}
		if got := findGroup(t, underRule, "users:strict"); got.Index.Banzhaf.Cmp(a.Users.Index.Banzhaf) != 0 || got.AmongBlocs.Banzhaf.Cmp(a.Users.AmongBlocs.Banzhaf) != 0 {
			t.Errorf("power under %s = %v and %v, want %v and %v as proposed",
				a.Kind, got.Index.Banzhaf, got.AmongBlocs.Banzhaf, a.Users.Index.Banzhaf, a.Users.AmongBlocs.Banzhaf)
		}
	}
}

// Trying every combination of ballots would never end for a large conference.
func TestLookAhead_CountsLargeElectorates(t *testing.T) {
	t.Parallel()

	for _, people := range []int{120, 2000} {
		electors := electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, people/4, people-people/4)
		prospect, err := role.PreviewPower(simpleMajority, electors)
		if err != nil {
			t.Fatal(err)
		}

		if got := findGroup(t, prospect, "users:strict").Index.Banzhaf; got.Sign() <= 0 {
			t.Errorf("power of the users among %d people = %v, want more than 0", people, got)
		}
	}
}

// The power of each voter, read from one count of all, equals a separate count.
func TestLookAhead_MatchesSeparatePowerCounts(t *testing.T) {
	t.Parallel()

	electors := electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, 4, 7)
	for i, e := range electors {
		e.Weight = uint64(1 + i%3)
	}

	p, err := role.PreviewPower(simpleMajority, electors)
	if err != nil {
		t.Fatal(err)
	}

	poll := decision.NewPoll(simpleMajority, electors)
	game, playerOf := poll.Game()
	indices, err := power.All(game)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range p.Seats {
		alone := indices[playerOf[poll.Index(s.Who)]]
		if s.Index.Banzhaf.Cmp(alone.Banzhaf) != 0 || s.Index.Shapley.Cmp(alone.Shapley) != 0 {
			t.Errorf("%s: power %v and %v, want %v and %v", s.Who, s.Index.Banzhaf, s.Index.Shapley, alone.Banzhaf, alone.Shapley)
		}
	}

	if len(p.Seats) != len(electors) {
		t.Errorf("got %d seats, want %d", len(p.Seats), len(electors))
	}
}

func TestLookAhead_ListsThoseWhoVoteOrAdvise(t *testing.T) {
	t.Parallel()

	electors := electorsWith(eventv1.Standing_STANDING_CONSULTED, 3, 2)
	electors[1].Recused, electors[2].Standing = true, eventv1.Standing_STANDING_INFORMED
	for _, rule := range []*eventv1.Rule{simpleMajority, {Method: eventv1.Method_METHOD_ONE, Options: 2}} {
		p, err := role.PreviewPower(rule, electors)
		if err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, seat := range slices.Concat(p.Seats, p.Groups) {
			got = append(got, fmt.Sprint(seat.Who, " ", seat.Voters, " ", seat.AmongBlocs != nil))
		}
		want := []string{
			"u0 0 false", "p3 1 false", "p4 1 false",
			"users:strict 0 true", "users:broad 0 true", "constituency:professional 2 true", "constituency:user 0 true",
		}
		if !slices.Equal(got, want) {
			t.Errorf("%v: who, voters, and power among blocs = %q, want %q", rule.Method, got, want)
		}
	}
}

func TestLookAhead_AlternativesGiveOnlyAdvisingUsersAVote(t *testing.T) {
	t.Parallel()

	electors := electorsWith(eventv1.Standing_STANDING_CONSULTED, 2, 3)
	electors[1].Standing = eventv1.Standing_STANDING_INFORMED
	electors[4].Constituency, electors[4].Standing = role.Family, eventv1.Standing_STANDING_CONSULTED
	p, err := role.PreviewPower(simpleMajority, electors)
	if err != nil {
		t.Fatal(err)
	}

	i := slices.IndexFunc(p.Alternatives, func(a role.Alternative) bool { return a.Kind == "double_majority" })
	if i < 0 {
		t.Fatalf("alternatives = %+v, want a double majority", p.Alternatives)
	}
	if a := p.Alternatives[i]; a.Users.Voters != 1 || !slices.Equal(a.Rule.Constituencies[1].Of, []string{decision.AllOthers}) {
		t.Errorf("%d users vote beside %v, want one beside all others", a.Users.Voters, a.Rule.Constituencies[1].Of)
	}
}

func TestLookAhead_AdvisersExcuseNoWrongRule(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 9}}
	if p, err := role.PreviewPower(rule, electorsWith(eventv1.Standing_STANDING_CONSULTED, 1, 2)); err == nil {
		t.Errorf("got %+v for a quorum that no one can meet, want a refusal", p)
	}
}

func TestLookAhead_ProposesOnlyRulesThatCanOpen(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*eventv1.Elector){
		"a voter has no side":          func(e *eventv1.Elector) { e.Constituency = "" },
		"the only relative is recused": func(e *eventv1.Elector) { e.Constituency, e.Recused = role.Family, true },
	} {
		electors := electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, 1, 4)
		change(electors[4])
		p, err := role.PreviewPower(simpleMajority, electors)
		if err != nil || len(p.Alternatives) == 0 {
			t.Fatalf("%s: got %+v and %v, want alternatives", name, p, err)
		}

		for _, a := range p.Alternatives {
			if err := decision.CheckRule(a.Rule, electors); err != nil {
				t.Errorf("%s: %s is proposed, but its vote would not open: %v", name, a.Kind, err)
			}
		}
	}
}

func TestPreviewBeyondItsBudgetIsRefused(t *testing.T) {
	t.Parallel()

	electors := electorsWith(eventv1.Standing_STANDING_BINDING_VOTE, 75, 75)
	for i, elector := range electors {
		elector.Weight = 1<<30 + uint64(i*i)
	}

	majority := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	_, err := role.PreviewPowerWithin(majority, electors, role.GroupRows, power.Budget{Work: 1000})
	decidertest.Answer{T: t, Err: err}.Refused("role/preview-too-large")
}
