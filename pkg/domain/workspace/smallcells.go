package workspace

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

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
// initiativeSeq is the sequence of the initiative's first commit, 0 if the current batch begins it.
func (s *State) ThresholdsSince(initiativeSeq uint64) disclosure.Thresholds {
	thresholds := disclosure.Thresholds{disclosure.People}
	for _, setting := range s.SmallCells {
		if initiativeSeq == 0 || setting.Seq < initiativeSeq {
			thresholds[0] = setting.Threshold
		} else {
			thresholds = thresholds.AtLeast(setting.Threshold)
		}
	}

	return thresholds
}

// setSmallCells sets the threshold from now on, even if the command is backdated.
func (s *State) setSmallCells(c *commandv1.SetSmallCells) (proto.Message, error) {
	threshold := int(c.Threshold)
	err := cmp.Or(s.requireFounded(c.Workspace), disclosure.CheckThreshold(threshold))
	if err != nil || threshold == s.Threshold() {
		return nil, err
	}
	return &eventv1.SmallCellsSet{Threshold: c.Threshold}, nil
}

func (s *State) evolveSmallCells(e *eventv1.SmallCellsSet, f decider.Fact) {
	setting := SmallCells{Threshold: int(e.Threshold), Since: f.Event.OccurredAt.AsTime(), Seq: f.Seq}
	s.SmallCells = append(slices.Clip(s.SmallCells), setting) // copies of the state share the slice
}
