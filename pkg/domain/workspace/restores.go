package workspace

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restore is an entry which says that the log continues from a backup with Kept commits.
type Restore struct {
	Seq, Kept   uint64
	Explanation eventv1.RestoreExplanation
}

// decideExplanation decides ExplainRestore. The same explanation again changes nothing.
func decideExplanation(s *State, c *commandv1.ExplainRestore, now time.Time) ([]*eventv1.Event, error) {
	at := len(s.Restores) - 1
	if c.Entry > 0 {
		at = slices.IndexFunc(s.Restores, func(r Restore) bool { return r.Seq == c.Entry })
	}

	switch {
	case !s.Founded:
		return nil, decider.Refuse("workspace/unknown", "workspace", c.Workspace)
	case at < 0 && c.Entry > 0:
		return nil, decider.Refuse("workspace/not-a-restore", "entry", strconv.FormatUint(c.Entry, 10))
	case at < 0:
		return nil, decider.Refuse("workspace/no-restore")
	case eventv1.RestoreExplanation_name[int32(c.Explanation)] == "" || c.Explanation == 0:
		return nil, decider.Refuse("command/malformed")
	case s.Restores[at].Explanation == c.Explanation:
		return nil, nil
	}

	return []*eventv1.Event{eventv1.NewEvent(timestamppb.New(now), &eventv1.RestoreReported{
		Kept: s.Restores[at].Kept, Explains: s.Restores[at].Seq, Explanation: c.Explanation,
	})}, nil
}

func (s *State) foldRestore(e *eventv1.RestoreReported, seq uint64) {
	if e.Explains == 0 {
		s.Restores = append(slices.Clip(s.Restores), Restore{Seq: seq, Kept: e.Kept}) // copies of the state share it
		return
	}

	s.Restores = slices.Clone(s.Restores)
	for i := range s.Restores {
		if s.Restores[i].Seq == e.Explains {
			s.Restores[i].Explanation = e.Explanation
		}
	}
}
