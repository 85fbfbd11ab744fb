package workspace

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restore is an entry which says that the log continues from a backup with Kept commits.
type Restore struct {
	Seq, Kept   uint64
	Explanation eventv1.RestoreExplanation
}

// explainRestore explains one restore, by default the last. The same explanation again changes nothing.
func (s *State) explainRestore(c *commandv1.ExplainRestore) (proto.Message, error) {
	i := len(s.Restores) - 1
	if c.Entry > 0 {
		i = slices.IndexFunc(s.Restores, func(r Restore) bool { return r.Seq == c.Entry })
	}

	switch {
	case !s.Founded:
		return nil, s.requireFounded(c.Workspace)
	case i < 0 && c.Entry > 0:
		return nil, decider.Refuse("workspace/not-a-restore", "entry", strconv.FormatUint(c.Entry, 10))
	case i < 0:
		return nil, decider.Refuse("workspace/no-restore")
	case eventv1.RestoreExplanation_name[int32(c.Explanation)] == "" || c.Explanation == 0:
		return nil, decider.Refuse("command/malformed")
	case s.Restores[i].Explanation == c.Explanation:
		return nil, nil
	}

	restore := s.Restores[i]
	return &eventv1.RestoreReported{Kept: restore.Kept, Explains: restore.Seq, Explanation: c.Explanation}, nil
}

func (s *State) evolveRestore(e *eventv1.RestoreReported, seq uint64) {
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
