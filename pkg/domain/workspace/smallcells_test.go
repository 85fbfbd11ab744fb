package workspace_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestSetSmallCells(t *testing.T) {
	t.Parallel()

	set := func(n uint32) *commandv1.SetSmallCells {
		return &commandv1.SetSmallCells{Workspace: "dsm", Threshold: n}
	}

	scenario(t).When(set(7)).Refused("workspace/unknown")
	given := scenario(t).Given(founded)
	for _, n := range []uint32{0, 2, 11, 1 << 31} {
		given.When(set(n)).Refused("disclosure/threshold")
	}

	given.When(set(disclosure.People)).Then() // it was so already
	seven := &eventv1.SmallCellsSet{Threshold: 7}
	backdated := decidertest.Command(set(7))
	backdated.OccurredAt = timestamppb.New(decidertest.Now.AddDate(-1, 0, 0))
	given.When(backdated).Then(seven)

	s := given.Given(seven).State()
	if s.Threshold() != 7 || !s.SmallCells[0].Since.Equal(decidertest.Now) {
		t.Errorf("SmallCells = %+v, want 7 since now", s.SmallCells)
	}

	given.Given(seven).When(set(7)).Then()
	given.Given(seven).When(set(5)).Then(&eventv1.SmallCellsSet{Threshold: 5})
}

func TestThresholdsSince_OnlyRiseForAnInitiative(t *testing.T) {
	t.Parallel()
	s := &workspace.State{SmallCells: []workspace.SmallCells{
		{Threshold: 3, Seq: 10}, {Threshold: 8, Seq: 20}, {Threshold: 4, Seq: 30}, {Threshold: 10, Seq: 40},
		{Threshold: 6, Seq: 50},
	}}

	for begun, want := range map[uint64]disclosure.Thresholds{
		2: {5, 8, 10}, 15: {3, 8, 10}, 25: {8, 10}, 35: {4, 10}, 45: {10}, 55: {6}, 0: {6},
	} {
		if got := s.ThresholdsSince(begun); !slices.Equal(got, want) {
			t.Errorf("ThresholdsSince(%d) = %v, want %v", begun, got, want)
		}
	}
}

// Whatever an administrator sets, the thresholds of a later vote continue those of an earlier one in the same group.
func TestThresholdsSince_ContinueThoseOfEarlierVotes(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		s, begun := &workspace.State{}, rapid.Uint64Range(1, 8).Draw(t, "begun")
		earlier := disclosure.Thresholds(nil)
		for i, n := range rapid.SliceOfN(
			rapid.IntRange(disclosure.ThresholdLeast, disclosure.ThresholdMost), 1, 8,
		).Draw(t, "set") {
			seq := uint64(i + 1)
			s.SmallCells = append(s.SmallCells, workspace.SmallCells{Threshold: n, Since: time.Time{}, Seq: seq})

			if seq < begun {
				continue
			}

			current := s.ThresholdsSince(begun)
			if len(current) < len(earlier) || !slices.Equal(current[:len(earlier)], earlier) || !slices.IsSorted(current) ||
				current.Current() < n {
				t.Fatalf("thresholds = %v, want them to continue %v and to reach %d", current, earlier, n)
			}

			earlier = current
		}
	})
}
