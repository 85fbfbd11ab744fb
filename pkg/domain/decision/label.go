package decision

import (
	"slices"
	"time"

	"tavolo/pkg/domain/followup"
)

// Label is the one word that screens show for an outcome (docs/rules/requests.md). Unlike Status, it tells what the
// group decided from what it asked for or was told.
type Label string

// The values of Label that are not also a Status.
const (
	LabelQuestioned      = Label("questioned")
	LabelUnsent          = Label(followup.Unsent)
	LabelWaiting         = Label(followup.Waiting)
	LabelUnanswered      = Label(followup.Unanswered) // the group stopped waiting
	LabelAnswered        = Label(followup.Answered)   // only an open question
	LabelAccepted        = Label(followup.Accepted)
	LabelAcceptedInPart  = Label(followup.AcceptedInPart)
	LabelDecidedByOthers = Label(followup.DecidedByOthers)
	LabelDecided         = Label(followup.Decided)
	LabelPassedOn        = Label(followup.PassedOn)
	LabelCalledOff       = Label(followup.CalledOff)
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
		LabelPassedOn, LabelCalledOff,
	}
}

// IsAdopted reports whether the label is that of something decided, asked or told. See State.IsAdopted.
func (l Label) IsAdopted() bool {
	return !slices.Contains([]Label{"", LabelStruck, LabelPreparing, LabelVoting, LabelNoDecision, LabelRejected}, l)
}

// CanBeOverdue reports whether the label becomes LabelOverdue once a due date has passed.
func (l Label) CanBeOverdue() bool { return followup.Stage(l).IsToBeDone() }

// Waits reports whether the label is that of a request whose answer the group waits for.
func (l Label) Waits() bool { return followup.Stage(l).Waits() }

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
	if s.AnswersCounted.GetAnswers().GetAnyDenied() && s.Progress() != LabelReplaced {
		return LabelQuestioned
	}
	return s.Progress()
}

// Progress returns the label of an adopted decision as if no member had questioned it, and no due date had passed.
func (s *State) Progress() Label { return Label(HistoryOf(s).Stage) }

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
	switch h := HistoryOf(s); {
	case !s.IsAdopted():
	case h.IsDoubted, h.IsReopened:
		return ImplementationPending
	case s.Kind() == KindOutside:
	case h.Stage == followup.Unsent && !s.Request().Dormant:
		return SendingPending
	case h.Stage.Waits():
		return AnswerPending
	case !h.Stage.IsToBeDone():
	case h.Stage == followup.InProgress, h.Owner != "", h.Due != "":
		return ImplementationPending
	case h.Stage != followup.Decided && isLive(h.Answer.Actor) &&
		(s.Charter.ConfirmFromSending || !s.Request().SentAt.IsZero()):
		return ImplementationPending
	}
	return NothingPending
}
