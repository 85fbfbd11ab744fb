package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records that a day has passed with nothing done, which is news for those who follow the group.

// LongWait is how long a request waits for its answer before the wait is news.
const LongWait = 90 * 24 * time.Hour

// LongWaitEnd returns when the request will have waited for LongWait. It returns false if the request does not wait, if
// the record does not say since when, or if its long wait is recorded already.
func (s *State) LongWaitEnd() (end time.Time, applies bool) {
	request := s.Request()
	if request == nil || request.SentAt.IsZero() || !s.Progress().Waits() || s.waitedLong {
		return time.Time{}, false
	}
	return request.SentAt.Add(LongWait), true
}

// OpenDue returns the due date of an outcome that is still to be carried out, or "".
func (s *State) OpenDue() string {
	summary := s.Summary()
	if summary.WaitsFor == NextStepImplementation || s.Phase == Asked && summary.Label.CanBeOverdue() {
		return summary.Due
	}
	return ""
}

// OverdueFrom returns when the day for carrying the outcome out ends. It returns false if there is no such day, if nothing
// remains to be done, or if someone has said why it is late.
func (s *State) OverdueFrom() (end time.Time, applies bool) {
	if s.Phase != Closed || !s.IsAdopted() || len(s.Acts) == 0 {
		return time.Time{}, false
	}
	h := HistoryOf(s)
	if !h.Stage.IsToBeDone() || h.DueAct == nil {
		return time.Time{}, false
	}

	since := slices.IndexFunc(h.Standing, func(a Act) bool { return a.Number == h.DueAct.Number })
	end, err := DueEnd(h.Due)
	return end, err == nil && !slices.ContainsFunc(h.Standing[since:], followup.AccountsForDue)
}

// IsOverdue reports whether OverdueFrom has come.
func (s *State) IsOverdue(now time.Time) bool {
	end, applies := s.OverdueFrom()
	return applies && !now.Before(end)
}

func noteMissedDeadline(s *State, c *commandv1.NoteMissedDeadline, at time.Time) proto.Message {
	if c.LongWait {
		end, applies := s.LongWaitEnd()
		if !applies || at.Before(end) {
			return nil
		}
		return &eventv1.DeadlineMissed{Due: italy.Day(end), LongWait: true}
	}

	due := s.OpenDue()
	if end, err := DueEnd(due); err != nil || at.Before(end) || due == s.missedDeadline {
		return nil
	}
	return &eventv1.DeadlineMissed{Due: due}
}

func (s *State) foldMissedDeadline(e *eventv1.DeadlineMissed) {
	if e.LongWait {
		s.waitedLong = true
		return
	}
	s.missedDeadline = e.Due
}
