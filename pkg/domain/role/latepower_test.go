package role_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/testkit/longrun"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// rankedVote returns a closed ranked vote among four options, in which each person has another weight.
func rankedVote(voters, options int) *role.Case {
	s, d := &session.State{}, &decision.State{
		Phase: decision.Closed, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Ballots: map[string]decision.Ballot{},
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_RANKED, Options: uint32(options)}},
	}

	for i := range options {
		d.Options = append(d.Options, decision.Option{ID: fmt.Sprint("o", i)})
	}

	d.Winners = []string{"o0"}
	for i := range voters {
		who, side := fmt.Sprintf("p-%08x", i), []string{role.User, role.Family, "professional"}[i%3]
		s.Seats = append(s.Seats, session.Seat{Participant: who, Constituency: side})
		d.Electors = append(d.Electors, &eventv1.Elector{
			Participant: who, Constituency: side, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
			Weight: uint64(i + 10), Present: true,
		})
		order := &eventv1.Selection{Marks: []*eventv1.Mark{{Option: d.Options[i%2].ID, Number: 1}}}
		d.Ballots[who] = decision.Ballot{Selection: order, Seq: uint64(i + 1)}
	}

	return role.NewCase(d, nil, s, time.Time{})
}

// Of a vote that needs too many steps, groups have their power at once. The other figures are the same later, and a
// party that is judged alone gets the same answer.
func TestExpensivePowerFollowsLater(t *testing.T) {
	t.Parallel()

	limited, unlimited := role.Judge(rankedVote(41, 4)), rankedVote(41, 4)
	unlimited.AllPower = true
	late := 0
	for i, complete := range role.Judge(unlimited) {
		j := limited[i]
		if complete.Power == nil || slices.Contains(complete.Flags, role.PowerLater) {
			t.Fatalf("%s with AllPower: got the power %v and the flags %v, want a figure", complete.Who, complete.Power, complete.Flags)
		}
		if j.Role != complete.Role || j.Rule != complete.Rule || j.Pivotal != complete.Pivotal {
			t.Errorf("%s: role %s, want %s as with all figures", j.Who, j.Role, complete.Role)
		}

		if !slices.Contains(j.Flags, role.PowerLater) {
			if j.Power == nil || j.Power.Cmp(complete.Power) != 0 {
				t.Errorf("%s: power %v, want %v as with all figures", j.Who, j.Power, complete.Power)
			}
			continue
		}

		late++
		if role.IsGroup(j.Who) || j.Power != nil {
			t.Errorf("%s has the flag power_later and the power %v, want that only for people without a figure", j.Who, j.Power)
		}
	}

	if late < 20 || late == 41 {
		t.Errorf("%d of 41 people get their figure later, want 20 to 40", late)
	}

	// The cache has all figures now, which must not change what a replay stores.
	for i, j := range role.Judge(rankedVote(41, 4)) {
		if !slices.Equal(j.Flags, limited[i].Flags) {
			t.Errorf("%s: flags %v after the figures were cached, want %v", j.Who, j.Flags, limited[i].Flags)
		}
		if !role.IsGroup(j.Who) && i%longrun.Choose(5, 1) != 0 {
			continue
		}

		alone, _ := role.JudgeOf(rankedVote(41, 4), j.Who)
		if !slices.Equal(j.Flags, alone.Flags) {
			t.Errorf("%s: flags %v when judged alone, want %v", j.Who, alone.Flags, j.Flags)
		}
	}
}

// Voters with equal weights share a few figures, which are computed at once.
func TestEqualVotersHavePowerAtOnce(t *testing.T) {
	t.Parallel()
	c := rankedVote(41, 4)
	for _, e := range c.Decision.Electors {
		e.Weight = 1
	}

	for _, j := range role.Judge(c) {
		if j.Power == nil || slices.Contains(j.Flags, role.PowerLater) {
			t.Errorf("%s: got the power %v and the flags %v, want a figure at once", j.Who, j.Power, j.Flags)
		}
	}
}

// This test is not parallel, so that TestExpensivePowerFollowsLater finds its figures in the cache.
func TestGroupsGetTheirPowerBeforeSinglePeople(t *testing.T) {
	// Each estimate takes 5.2 million steps, so the second person exceeds the 10 million that single people get.
	c := rankedVote(41, 4)
	c.Hurried = true

	people := 0
	for _, j := range role.Judge(c) {
		switch isLater := slices.Contains(j.Flags, role.PowerLater); {
		case isLater == (j.Power != nil), isLater && role.IsGroup(j.Who):
			t.Errorf("%s has the power %v and the flags %v, want a figure, or power_later for a person", j.Who, j.Power, j.Flags)
		case !isLater && !role.IsGroup(j.Who):
			people++
		}
	}
	if people < 1 || people > 2 {
		t.Errorf("%d people have their figure at once, want one or two", people)
	}

	preview, err := role.PreviewPower(c.Decision.Charter.Rule, c.Decision.Electors)
	if err != nil {
		t.Fatal(err)
	}
	if users := findGroup(t, preview, role.StrictUsers); users.Index.Banzhaf == nil {
		t.Error("the preview has no power of the users, want it before that of single people")
	}
}

func TestLongRankingPostponesPeopleAndWeakensNoSide(t *testing.T) {
	t.Parallel()

	c := rankedVote(30, 20)
	c.Hurried = true

	if j, _ := role.JudgeOf(c, "p-00000000"); !slices.Contains(j.Flags, role.PowerLater) {
		t.Errorf("a person has the flags %v, want power_later", j.Flags)
	}
	if j, _ := role.JudgeOf(c, role.StrictUsers); slices.Contains(j.Flags, role.Weak) {
		t.Errorf("a third of the votes has the power %v, want it not called weak", j.Power)
	}
}
