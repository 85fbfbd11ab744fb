package workspace

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the department's privacy threshold, below which counts of people are not published
// (docs/rules/figures.md, "Small cells"). A vote keeps the thresholds that applied at its opening, so that a later
// setting does not change what is published about it.

// SmallCells is one setting of the privacy threshold. Counts of people below it ("small cells") are not published.
type SmallCells struct {
	// Threshold is the smallest count of people that may be published.
	Threshold int
	// Since is when the threshold was set.
	Since time.Time
	// Seq is the log sequence of the commit that set this privacy threshold for small counts of people.
	Seq uint64
}

// Threshold returns the department's current privacy threshold, below which counts of people are not published. It is
// the latest setting, or the default if there is none.
func (s *State) Threshold() int {
	if len(s.SmallCells) == 0 {
		return disclosure.People
	}
	return s.SmallCells[len(s.SmallCells)-1].Threshold
}

// ThresholdsSince returns the privacy thresholds of an initiative (a working group); counts of people below a threshold
// are not published. The list has the department's threshold at the initiative's creation, and each later increase.
// Decreases are ignored, because new votes of the same people would then reveal counts that were hidden.
//
// createdSeq is the log sequence of the initiative's first commit, or 0 if it is being created now.
func (s *State) ThresholdsSince(createdSeq uint64) disclosure.Thresholds {
	thresholds := disclosure.Thresholds{disclosure.People}
	for _, setting := range s.SmallCells {
		predatesInitiative := createdSeq == 0 || setting.Seq < createdSeq
		if predatesInitiative {
			thresholds[0] = setting.Threshold
		} else {
			thresholds = thresholds.AtLeast(setting.Threshold) // appends only an increase
		}
	}

	return thresholds
}

// setSmallCells takes effect now, even if the command is backdated.
func (s *State) setSmallCells(c *commandv1.SetSmallCells) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}
	if err := disclosure.CheckThreshold(int(c.Threshold)); err != nil {
		return nil, err
	}
	if int(c.Threshold) == s.Threshold() {
		return nil, nil
	}
	return &eventv1.SmallCellsSet{Threshold: c.Threshold}, nil
}

func (s *State) evolveSmallCells(e *eventv1.SmallCellsSet, f decider.Fact) {
	thresholdSetting := SmallCells{Threshold: int(e.Threshold), Since: f.Event.OccurredAt.AsTime(), Seq: f.Seq}
	s.SmallCells = append(slices.Clip(s.SmallCells), thresholdSetting) // copies of the state share the slice
}
