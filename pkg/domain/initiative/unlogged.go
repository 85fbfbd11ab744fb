package initiative

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Unlogged describes a decision that was taken outside Tavolo, so that no vote on it is in the event log. A member
// reported the decision afterwards.
type Unlogged struct {
	// By is the participant who reported that a decision was taken outside Tavolo.
	By      string
	Text    decider.Words
	TakenOn string // the date on which the outside decision was taken, as yyyy-mm-dd, or empty if unknown
	// At is when the member reported the decision that was taken outside Tavolo.
	At time.Time
	// Seq is the log sequence of the commit in which a member reported the decision that was taken outside Tavolo.
	Seq uint64
}

// reportUnlogged does not recognize two reports of the same decision as duplicates.
func (s *State) reportUnlogged(c *commandv1.ReportUnloggedDecision, reportedAt time.Time) (proto.Message, error) {
	if err := s.checkMember(c.By); err != nil {
		return nil, err
	}
	if c.Text.GetSealed() == nil {
		return nil, decider.Refuse("initiative/report-without-words")
	}

	if c.TakenOn != "" {
		decisionDate, err := italy.ParseDay(c.TakenOn)
		if err != nil {
			return nil, decider.Refuse("initiative/report-day")
		}
		if decisionDate.After(reportedAt) {
			return nil, decider.Refuse("initiative/report-ahead")
		}
	}

	return &eventv1.UnloggedDecisionReported{By: c.By, Text: c.Text.GetSealed(), TakenOn: c.TakenOn}, nil
}
