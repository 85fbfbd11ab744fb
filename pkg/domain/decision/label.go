package decision

import (
	"slices"
	"time"
)

// Label is the one word that screens show for an outcome (docs/rules/requests.md). Unlike Status, it tells what the
// group decided from what it asked for or was told.
type Label string

// The values of Label that are not also a Status.
const (
	LabelQuestioned      Label = "questioned"
	LabelUnsent          Label = "unsent"
	LabelWaiting         Label = "waiting"
	LabelUnanswered      Label = "unanswered" // the group stopped waiting
	LabelAnswered        Label = "answered"   // only an open question
	LabelAccepted        Label = "accepted"
	LabelAcceptedInPart  Label = "accepted_in_part"
	LabelDecidedByOthers Label = "decided_by_others"
	LabelDecided         Label = "decided"
)

// The values of Label that are also a Status.
const (
	LabelStruck     = Label(StatusStruck)
	LabelPreparing  = Label(StatusPreparing)
	LabelVoting     = Label(StatusVoting)
	LabelNoDecision = Label(StatusNoDecision)
	LabelRejected   = Label(StatusRejected)
	LabelReplaced   = Label(StatusReplaced)
	LabelRefused    = Label(StatusRefused)
	LabelReversed   = Label(StatusReversed)
	LabelNotDone    = Label(StatusNotDone)
	LabelDone       = Label(StatusDone)
	LabelOverdue    = Label(StatusOverdue)
	LabelInProgress = Label(StatusInProgress)
)

// Labels returns all values of Label, the everyday ones first.
func Labels() []Label {
	return []Label{
		LabelDecided, LabelUnsent, LabelWaiting, LabelAccepted, LabelAcceptedInPart, LabelAnswered, LabelRefused,
		LabelUnanswered, LabelDecidedByOthers, LabelInProgress, LabelOverdue, LabelDone, LabelNotDone, LabelQuestioned,
		LabelReplaced, LabelReversed, LabelRejected, LabelNoDecision, LabelVoting, LabelPreparing, LabelStruck,
	}
}

// IsAdopted reports whether the label is that of something decided, asked or told. See State.IsAdopted.
func (l Label) IsAdopted() bool {
	return !slices.Contains([]Label{"", LabelStruck, LabelPreparing, LabelVoting, LabelNoDecision, LabelRejected}, l)
}

// CanBeOverdue reports whether the label becomes LabelOverdue once a due date has passed.
func (l Label) CanBeOverdue() bool {
	return slices.Contains([]Label{
		LabelInProgress, LabelAcceptedInPart, LabelAccepted, LabelDecidedByOthers, LabelDecided,
	}, l)
}

// At returns the label at the time now, given the due date of the implementation.
func (l Label) At(now time.Time, due string) Label {
	if deadline, err := DueEnd(due); err == nil && !now.Before(deadline) && l.CanBeOverdue() {
		return LabelOverdue
	}
	return l
}

// label never returns LabelOverdue, which depends on the current time.
func (s *State) label() Label {
	if !s.IsAdopted() {
		return Label(s.status())
	}
	if s.AnswersCounted.GetAnswers().GetAnyDenied() && s.adoptedStatus() != StatusReplaced {
		return LabelQuestioned
	}
	return s.Progress()
}

// Progress returns the label of an adopted decision as if no member had questioned it, and no due date had passed.
func (s *State) Progress() Label {
	status, request := s.adoptedStatus(), s.Request()
	switch {
	case s.awaitsAnswer() && !request.StoppedAt.IsZero():
		return LabelUnanswered
	case s.awaitsAnswer() && request.Unsent:
		return LabelUnsent
	case s.awaitsAnswer():
		return LabelWaiting
	case status != StatusAdopted:
		return Label(status)
	case s.Kind() == KindDecision:
		return LabelDecided
	case s.Kind() == KindOutside:
		return LabelDecidedByOthers
	case s.Charter.OpenQuestion:
		return LabelAnswered
	case request.Answer.InPart:
		return LabelAcceptedInPart
	}
	return LabelAccepted
}

// Pending is what an outcome still needs, which the group's next meeting asks about.
type Pending int

// The values of Pending.
const (
	NothingPending Pending = iota
	SendingPending
	AnswerPending
	ImplementationPending
)

// Pending returns what an outcome still needs. A decision without a person or a day needs nothing, and nor does a
// request that was granted in minutes from the past, or the meeting would begin with years of them.
func (s *State) Pending() Pending {
	if !s.IsAdopted() || s.Kind() == KindOutside {
		return NothingPending
	}

	request := s.Request()
	owner, due := s.Implementation()
	isAssigned := owner != "" || due != ""
	switch s.Progress() {
	case LabelUnsent:
		if !request.Dormant {
			return SendingPending
		}
	case LabelWaiting:
		return AnswerPending
	case LabelInProgress:
		return ImplementationPending
	case LabelDecided:
		if isAssigned {
			return ImplementationPending
		}
	case LabelAccepted, LabelAcceptedInPart:
		if isAssigned || isLive(request.Answer.Actor) && (s.Charter.ConfirmFromSending || !request.SentAt.IsZero()) {
			return ImplementationPending
		}
	}
	return NothingPending
}
