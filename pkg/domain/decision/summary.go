package decision

import (
	"strings"
	"time"

	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Status is the overall state of a decision as shown to people, from its preparation to its implementation
// (docs/rules/decision-rules.md).
type Status string

// The values of Status. A status that corresponds to an outcome of a vote has the same code as that outcome.
const (
	StatusPreparing          Status = "preparing" // voting has not opened yet
	StatusVoting             Status = "voting"
	StatusNoDecision         Status = "no_decision"
	StatusRejected           Status = "rejected"
	StatusAdopted            Status = "adopted"
	StatusAwaitingManagement Status = "awaiting_management"
	StatusRefused            Status = "refused"  // the management refused to confirm the decision
	StatusReplaced           Status = "replaced" // the same electorate reversed the decision
	StatusReversed           Status = "reversed" // an outside authority reversed the decision
	StatusInProgress         Status = "in_progress"
	StatusOverdue            Status = "overdue" // the deadline for the implementation has passed
	StatusDone               Status = "done"
	StatusNotDone            Status = "not_done" // the implementation was refused, or the group called it off
	StatusStruck             Status = "struck"
)

// Statuses returns all values of Status.
func Statuses() []Status {
	return []Status{
		StatusPreparing, StatusVoting, StatusNoDecision, StatusRejected, StatusAdopted, StatusAwaitingManagement,
		StatusRefused, StatusReplaced, StatusReversed, StatusInProgress, StatusOverdue, StatusDone, StatusNotDone,
		StatusStruck,
	}
}

// The values of Summary.WaitsFor: the next step that a decision is waiting for.
const (
	// NextStepVoting means that voting is open, so the decision is waiting for "votes".
	NextStepVoting = "votes"
	// NextStepCounting means that the decision is waiting for its ballots to be counted.
	NextStepCounting = "count"
	// NextStepConfirmation means that the decision is waiting for the management to confirm it.
	NextStepConfirmation = "management"
	// NextStepImplementation means that the decision is waiting to be carried out.
	NextStepImplementation = "implementation"
)

// Summary is the short description of a decision's state that all lists, pages and feeds show.
type Summary struct {
	Status Status
	Kind   Kind
	Label  Label
	// Due is the last day for carrying it out, or empty.
	Due string
	// Way is WayAgreement, WayElsewhere, or empty for a vote.
	Way string
	// DecidedAt is when the vote closed.
	DecidedAt time.Time
	// WaitsFor is the next step that the decision is waiting for, such as NextStepVoting. Until is the deadline for
	// that step, as a date or a timestamp (see DueEnd). Either may be empty.
	WaitsFor, Until string
	// Late is true if the deadline Until has passed. It is set by Summary.At, not by State.Summary.
	Late bool
	// Unsent is true if the decision waits for the management, who have not been asked yet.
	Unsent bool
}

// Summary returns the decision's status and the next step that it is waiting for. The result does not depend on the
// current time, so it can be stored. Call Summary.At to find out whether the decision is overdue.
func (s *State) Summary() Summary {
	summary := Summary{Status: s.status(), Kind: s.Kind(), Label: s.label(), Way: s.way(), DecidedAt: s.ClosedAt}
	if s.IsAdopted() {
		_, summary.Due = s.Implementation()
	}

	switch summary.Status {
	case StatusVoting:
		summary.WaitsFor = NextStepVoting
		if s.Stopped {
			summary.WaitsFor = NextStepCounting
		} else if !s.ClosesAt.IsZero() {
			summary.Until = s.ClosesAt.UTC().Format(time.RFC3339)
		}
	case StatusAwaitingManagement:
		request := s.Confirmation()
		summary.WaitsFor, summary.Until, summary.Unsent = NextStepConfirmation, request.Due, request.Unsent
	case StatusAdopted, StatusInProgress:
		owner, due := s.Implementation()
		if isAssigned := owner != "" || due != ""; isAssigned || summary.Status == StatusInProgress {
			summary.WaitsFor, summary.Until = NextStepImplementation, due
		}
	}

	return summary
}

// At returns the summary as of the time now. It sets Late if the deadline s.Until has passed, unless that is the
// deadline for voting. If the implementation is late, it also sets the status to StatusOverdue.
func (s Summary) At(now time.Time) Summary {
	deadline, err := DueEnd(s.Until)
	s.Late = err == nil && !now.Before(deadline) && s.WaitsFor != NextStepVoting
	if s.Late && s.WaitsFor == NextStepImplementation {
		s.Status = StatusOverdue
	}
	s.Label = s.Label.At(now, s.Due)
	return s
}

// status never returns StatusOverdue, which depends on the current time.
func (s *State) status() Status {
	switch {
	case !s.exists():
		return StatusStruck
	case s.Phase == Open:
		return StatusVoting
	case s.isBeforeVoting() && !s.isPostponed():
		return StatusPreparing
	case s.Final() == eventv1.Outcome_OUTCOME_REJECTED:
		return StatusRejected
	case s.Final() == eventv1.Outcome_OUTCOME_ADOPTED:
		return adoptedStatus(s)
	}

	return StatusNoDecision
}

// adoptedStatus translates a stage. Status has no word for advice that waits, nor for who stopped an outcome.
func adoptedStatus(s *State) Status {
	switch h := HistoryOf(s); {
	case h.Stage == followup.CalledOff:
		return StatusNotDone
	case h.Stage.HasEnded(), h.Stage == followup.Refused, h.Stage == followup.Done:
		return Status(h.Stage)
	case h.Stage.LacksAnswer() && NeedsConfirmation(s.Charter):
		return StatusAwaitingManagement
	case h.HasBegun:
		return StatusInProgress
	}
	return StatusAdopted
}

// maxShortLineLength is the maximum length of the result of ShortLine, in characters.
const maxShortLineLength = 160

// ShortLine cuts a text to a single line of at most maxShortLineLength characters.
func ShortLine(text string) string {
	line := []rune(strings.Join(strings.Fields(text), " "))
	if len(line) <= maxShortLineLength {
		return string(line)
	}
	return string(line[:maxShortLineLength-1]) + "…"
}
