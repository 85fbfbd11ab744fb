package role_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Power before the vote.

func seatsAt(standing eventv1.Standing, users, professionals int) []*eventv1.Elector {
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
	more     = &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	moreThan = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: more, Base: eventv1.Base_BASE_CAST}
)

func groupOf(t *testing.T, p *role.Prospect, who string) role.Seat {
	t.Helper()
	at := slices.IndexFunc(p.Groups, func(s role.Seat) bool { return s.Who == who })
	if at < 0 {
		t.Fatalf("no power of %s is told", who)
	}
	return p.Groups[at]
}

// Three of fifteen voters are users. Under a simple majority they can change 61 of 100 possible votes together, but
// none if the others vote as one.
func TestLookAhead_ThreeUsersAmongFifteenVoters(t *testing.T) {
	t.Parallel()

	p, err := role.LookAhead(moreThan, seatsAt(eventv1.Standing_STANDING_BINDING_VOTE, 3, 12))
	if err != nil {
		t.Fatal(err)
	}

	users := groupOf(t, p, "users:strict")
	if users.Voters != 3 || users.Index.Banzhaf.RatString() != "627/1024" || users.AmongBlocs.Banzhaf.RatString() != "0" {
		t.Errorf("%d voters, power %v, among blocs %v", users.Voters, users.Index.Banzhaf, users.AmongBlocs.Banzhaf)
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

	if _, there := power["simple_majority"]; there {
		t.Error("the rule at hand is proposed")
	}
	if p.Alternatives[0].Kind != "users_decide" {
		t.Errorf("the most powerful comes first: %v", p.Alternatives[0].Kind)
	}
}

func TestLookAhead_UsersDecidingAloneHaveFullPower(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{role.User}, Threshold: more, Base: eventv1.Base_BASE_CAST}}}
	p, err := role.LookAhead(rule, seatsAt(eventv1.Standing_STANDING_DELEGATED, 3, 12))
	if err != nil {
		t.Fatal(err)
	}

	users, others := groupOf(t, p, "users:strict"), groupOf(t, p, "constituency:professional")
	if users.Index.Banzhaf.RatString() != "1" || others.Index.Banzhaf.Sign() != 0 || len(p.Alternatives) != 0 {
		t.Errorf("users %v, others %v, %d alternatives", users.Index.Banzhaf, others.Index.Banzhaf, len(p.Alternatives))
	}
}

// Advisers have no power, and the alternatives give them a vote.
func TestLookAhead_AdvisersHaveNoPower(t *testing.T) {
	t.Parallel()

	for name, electors := range map[string][]*eventv1.Elector{
		"the others vote": seatsAt(eventv1.Standing_STANDING_CONSULTED, 3, 12),
		"nobody votes":    seatsAt(eventv1.Standing_STANDING_CONSULTED, 3, 0),
	} {
		p, err := role.LookAhead(moreThan, electors)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		users := groupOf(t, p, "users:strict")
		if users.Voters != 0 || !users.Index.Null() || users.Index.Prevent().Sign() != 0 || users.Index.Initiate().Sign() != 0 || users.AmongBlocs.Banzhaf.Sign() != 0 {
			t.Errorf("%s: the users have %+v", name, users)
		}
		if !slices.ContainsFunc(p.Seats, func(s role.Seat) bool { return s.Who == "u0" && s.Voters == 0 && s.Index.Null() }) {
			t.Errorf("%s: the seat of u0 is not told", name)
		}
		if len(p.Alternatives) == 0 || p.Alternatives[0].Users.Voters != 3 {
			t.Errorf("%s: with a vote they would have %+v", name, p.Alternatives)
		}
	}

	for _, e := range [][]*eventv1.Elector{nil, seatsAt(eventv1.Standing_STANDING_INFORMED, 3, 0)} {
		if _, err := role.LookAhead(moreThan, e); decider.CodeOf(err) != "decision/nobody-votes" {
			t.Errorf("nobody votes and nobody is asked: %v", err)
		}
	}
}

// If one person decides and all others advise, the alternatives give everyone a vote. The proposed power must equal
// the power under the new rule.
func TestLookAhead_AlternativesLetAdvisersVote(t *testing.T) {
	t.Parallel()

	electors := seatsAt(eventv1.Standing_STANDING_BINDING_VOTE, 3, 5)
	sole := seatsAt(eventv1.Standing_STANDING_CONSULTED, 3, 5)
	for _, e := range sole {
		e.Standing = eventv1.Standing_STANDING_CONSULTED
	}

	sole[7].Standing = eventv1.Standing_STANDING_BINDING_VOTE
	p, err := role.LookAhead(&eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: sole[7].Participant}, sole)
	if err != nil {
		t.Fatal(err)
	}

	if len(p.Alternatives) < 2 {
		t.Fatalf("%d alternatives", len(p.Alternatives))
	}

	for _, a := range p.Alternatives {
		then, err := role.LookAhead(a.Rule, electors)
		if err != nil {
			t.Fatal(err)
		}
		if got := groupOf(t, then, "users:strict"); got.Index.Banzhaf.Cmp(a.Users.Index.Banzhaf) != 0 || got.AmongBlocs.Banzhaf.Cmp(a.Users.AmongBlocs.Banzhaf) != 0 {
			t.Errorf("%s promises %v and %v, and gives %v and %v", a.Kind, a.Users.Index.Banzhaf, a.Users.AmongBlocs.Banzhaf, got.Index.Banzhaf, got.AmongBlocs.Banzhaf)
		}
	}
}

// The power must be available immediately while people choose a rule, even for a large conference.
func TestLookAhead_IsFastForLargeElectorates(t *testing.T) {
	for _, people := range []int{120, 2000} {
		electors := seatsAt(eventv1.Standing_STANDING_BINDING_VOTE, people/4, people-people/4)
		best := time.Hour
		for range 3 { // the best of three, because the machine may be busy
			began := time.Now()
			if _, err := role.LookAhead(moreThan, electors); err != nil {
				t.Fatal(err)
			}
			best = min(best, time.Since(began))
		}

		t.Logf("%d people: %v", people, best)
		if best > 20*time.Second { // a generous limit; trying every vote of 120 people would never end
			t.Errorf("the power of %d people takes %v", people, best)
		}
	}
}

// The power of each voter, read from one count of all, equals a separate count.
func TestLookAhead_MatchesSeparatePowerCounts(t *testing.T) {
	t.Parallel()

	electors := seatsAt(eventv1.Standing_STANDING_BINDING_VOTE, 4, 7)
	for i, e := range electors {
		e.Weight = uint64(1 + i%3)
	}

	p, err := role.LookAhead(moreThan, electors)
	if err != nil {
		t.Fatal(err)
	}

	poll := decision.NewPoll(moreThan, electors)
	for _, s := range p.Seats {
		alone, err := poll.Power([]int{poll.Index(s.Who)}, nil)
		if err != nil || s.Index.Banzhaf.Cmp(alone.Banzhaf) != 0 || s.Index.Shapley.Cmp(alone.Shapley) != 0 {
			t.Errorf("%s: %v and %v among all, %v and %v alone (%v)", s.Who, s.Index.Banzhaf, s.Index.Shapley, alone.Banzhaf, alone.Shapley, err)
		}
	}

	if len(p.Seats) != len(electors) {
		t.Errorf("%d of %d people have a power", len(p.Seats), len(electors))
	}
}
