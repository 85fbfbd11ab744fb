package decision_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
)

func TestDoubleMajorityNamesNoSideButUsers(t *testing.T) {
	t.Parallel()

	room := newRoom(1, "u1", "p1")
	room.Members = []string{"p1", "u1", "x9", "f1", "p2"}
	presets := decision.PresetRules(room, decidertest.Now)
	double := presets[slices.IndexFunc(presets, func(p decision.PresetRule) bool { return p.Code == decision.PresetDoubleMajority })]

	got := [][]string{double.Rule.Constituencies[0].Of, double.Rule.Constituencies[1].Of}
	if d := cmp.Diff([][]string{{"user"}, {decision.AllOthers}}, got); d != "" {
		t.Errorf("sides (-want +got):\n%s", d)
	}
}
