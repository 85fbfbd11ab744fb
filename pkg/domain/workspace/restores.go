package workspace

import (
	"regexp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restore records that the event log was restored from a backup.
type Restore struct {
	Seq         uint64
	Kept        uint64 // how many commits were kept, because the backup contained them
	Explanation eventv1.RestoreExplanation
	At          time.Time
	// Line names the line of history that begins here. It is empty if an earlier version recorded the restore.
	Line string
}

// linePattern keeps dots and colons out of a line's name, which becomes part of the ids of feed entries.
var linePattern = regexp.MustCompile(`^[a-z0-9]{0,16}$`)

// LineAt returns the name of the line of history to which a commit belongs, or "" for the first line.
func (s *State) LineAt(seq uint64) (line string) {
	for _, restore := range s.Restores {
		if restore.Seq <= seq && restore.Line != "" {
			line = restore.Line
		}
	}
	return line
}

func (s *State) reportRestore(c *commandv1.ReportRestore) (proto.Message, error) {
	if !linePattern.MatchString(c.Line) {
		return nil, decider.Refuse("command/malformed")
	}
	return &eventv1.RestoreReported{Kept: c.Kept, Checkpoint: c.Checkpoint, Line: c.Line}, s.requireFounded(c.Workspace)
}

func (s *State) explainRestore(c *commandv1.ExplainRestore) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	index := len(s.Restores) - 1
	if c.Entry > 0 {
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

func (s *State) evolveRestore(e *eventv1.RestoreReported, seq uint64, at time.Time) {
	if e.Explains == 0 {
		restore := Restore{Seq: seq, Kept: e.Kept, At: at, Line: e.Line}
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
