package decision_test

import (
	"maps"
	"slices"
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyClosedVotesThatCountSidesReleaseFigures(t *testing.T) {
	t.Parallel()

	ofUsers := &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}}
	bySide := map[string]uint32{"user": 4, "professional": 2}
	for name, c := range map[string]struct {
		rule           *eventv1.Rule
		isClosed, want bool
	}{
		"a quorum of a side":       {&eventv1.Rule{Method: majority, Quorum: ofUsers}, true, true},
		"the same, while open":     {&eventv1.Rule{Method: majority, Quorum: ofUsers}, false, false},
		"the same in an agreement": {&eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: ofUsers}, true, false},
		"a simple majority":        {simple, true, false},
	} {
		vote := given(t, charter(c.rule)).Given(decidertest.By(importer, &eventv1.VotingOpened{Unnamed: bySide}))
		if c.isClosed {
			vote = vote.Given(closedWith(adopted, 0, 6))
		}

		state := vote.State()
		if got := state.ReleasesFiguresBySide(); got != c.want {
			t.Errorf("%s: ReleasesFiguresBySide = %t, want %t", name, got, c.want)
		}

		want := map[string]uint32{"": 6}
		if c.want {
			want = bySide
		}
		if got := state.WithoutSides(func(string) bool { return false }).Unnamed(); !maps.Equal(got, want) {
			t.Errorf("%s: a member reads the unnamed voters %v, want %v", name, got, want)
		}
	}
}

// A stand-in must get the same rules whichever sides the members have.
func TestPresetsTellAStandInNoSide(t *testing.T) {
	t.Parallel()

	presets := func(sideOfP1 string) []decision.PresetRule {
		room := newRoom(1, "u1", "u2", "p1")
		room.Roll = func(id string) (decision.Capacity, bool) {
			if id == "p1" {
				return decision.Capacity{Constituency: sideOfP1, EmployedByDepartment: sideOfP1 == "psw"}, true
			}
			return roll(id)
		}
		return decision.PresetRulesWithoutSides(room, decidertest.Now)
	}

	withRelative := presets("family")
	if d := decidertest.Differ(withRelative, presets("psw")); d != "" {
		t.Errorf("presets (-with a relative +with a peer worker):\n%s", d)
	}

	var codes []string
	for _, preset := range withRelative {
		codes = append(codes, preset.Code)
	}
	if want := []string{"simple", "double", "consent"}; !slices.Equal(codes, want) {
		t.Errorf("presets = %v, want %v", codes, want)
	}
}
