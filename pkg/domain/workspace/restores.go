package workspace

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restore records that the event log was restored from a backup.
type Restore struct {
	Seq         uint64                     // log sequence of the commit that reports the restore
	Kept        uint64                     // how many commits were kept, because the backup contained them
	Explanation eventv1.RestoreExplanation // the reason that was given for the restore
}

// explainRestore handles the ExplainRestore command, which records why the event log was restored from a backup.
// Repeating the same explanation causes no event.
func (s *State) explainRestore(c *commandv1.ExplainRestore) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	index := len(s.Restores) - 1 // by default, the latest restore
	if c.Entry > 0 {             // the command selects a restore by its log sequence
		index = slices.IndexFunc(s.Restores, func(r Restore) bool { return r.Seq == c.Entry })
	}

	_, isKnownExplanation := eventv1.RestoreExplanation_name[int32(c.Explanation)]
	switch {
	case index < 0 && c.Entry > 0:
		return nil, decider.Refuse("workspace/not-a-restore", "entry", strconv.FormatUint(c.Entry, 10))
	case index < 0:
		return nil, decider.Refuse("workspace/no-restore")
	case !isKnownExplanation || c.Explanation == eventv1.RestoreExplanation_RESTORE_EXPLANATION_UNSPECIFIED:
		return nil, decider.Refuse("command/malformed")
	case s.Restores[index].Explanation == c.Explanation:
		return nil, nil
	}

	restore := s.Restores[index]
	return &eventv1.RestoreReported{Kept: restore.Kept, Explains: restore.Seq, Explanation: c.Explanation}, nil
}

// evolveRestore folds a RestoreReported event. If e.Explains is 0, the event reports a new restore from a backup.
// Otherwise it gives the reason for an earlier restore, and e.Explains is that restore's log sequence.
func (s *State) evolveRestore(e *eventv1.RestoreReported, seq uint64) {
	if e.Explains == 0 {
		restore := Restore{Seq: seq, Kept: e.Kept}            // Kept is the number of commits in the backup
		s.Restores = append(slices.Clip(s.Restores), restore) // Clip forces a copy, because cloned states share the slice
		return
	}

	s.Restores = slices.Clone(s.Restores)
	for i := range s.Restores {
		if s.Restores[i].Seq == e.Explains {
			s.Restores[i].Explanation = e.Explanation
		}
	}
}
