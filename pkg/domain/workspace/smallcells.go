package workspace

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A department sets the threshold for small counts (figures.md, "Small cells"). A vote keeps the thresholds of its
// opening, so that no later setting changes what is published about it.

// SmallCells is a threshold for small counts that an administrator set.
type SmallCells struct {
	Threshold int
	Since     time.Time
	Seq       uint64
}

// Threshold returns the current threshold for small counts of people.
func (s *State) Threshold() int {
	if len(s.SmallCells) == 0 {
		return disclosure.People
	}
	return s.SmallCells[len(s.SmallCells)-1].Threshold
}

// ThresholdsSince returns the thresholds that applied to an initiative until now: the one at its beginning, and each
// higher one since. A lower one does not apply to it, because votes of the same people would reveal what was hidden.
// begun is the sequence of the initiative's first commit, 0 if the current batch begins it.
func (s *State) ThresholdsSince(begun uint64) disclosure.Thresholds {
	all := disclosure.Thresholds{disclosure.People}
	for _, x := range s.SmallCells {
		if begun == 0 || x.Seq < begun {
			all[0] = x.Threshold
		} else {
			all = all.AtLeast(x.Threshold)
		}
	}

	return all
}

// decideSmallCells decides SetSmallCells. The threshold applies from now on, even if the command is backdated.
func decideSmallCells(s *State, c *commandv1.SetSmallCells, now time.Time) ([]*eventv1.Event, error) {
	if !s.Founded {
		return nil, decider.Refuse("workspace/unknown", "workspace", c.Workspace)
	}

	threshold := int(c.Threshold)
	if err := disclosure.CheckThreshold(threshold); err != nil || threshold == s.Threshold() {
		return nil, err
	}

	return []*eventv1.Event{eventv1.NewEvent(timestamppb.New(now), &eventv1.SmallCellsSet{Threshold: c.Threshold})}, nil
}

func (s *State) foldSmallCells(e *eventv1.SmallCellsSet, f decider.Fact) {
	set := SmallCells{int(e.Threshold), f.Event.OccurredAt.AsTime(), f.Seq}
	s.SmallCells = append(slices.Clip(s.SmallCells), set) // copies of the state share the slice
}
