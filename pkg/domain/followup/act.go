package followup

import (
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Act is something that was recorded about a decision: a step of its history, an objection or a deferral.
type Act struct {
	*eventv1.ActRecorded
	// At is when it happened, which can be before it was written.
	At time.Time
	// Words is its reason.
	Words decider.Words
	// Body names those to whom a request was passed on, or who blocked or reversed the outcome.
	Body decider.Words
	// Seq is the log sequence of the commit that first recorded it.
	Seq uint64
	// Number is its index among the decision's acts, which are in the order of the log.
	Number int
	// Round is how many times the voters had been asked for their consent when it was recorded.
	Round int
	// Late is true if it was recorded after voting closed.
	Late bool
	// Mistaken is true once it was taken back as a mistake.
	Mistaken bool
	// SetAsideFrom is the kind that its outcome had when a correction set it aside, and otherwise 0.
	SetAsideFrom eventv1.FormerKind
	// Actor is the person or program that recorded it.
	Actor *eventv1.Actor
}

// ByLink reports whether the act was sent through a secret link by a person without an account. The log records such a
// sender as a participant with an empty id.
func (a Act) ByLink() bool {
	return a.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT && a.Actor.Participant == ""
}

// InPerson reports whether the person who acted also entered the act.
func (a Act) InPerson() bool { return a.By != "" && a.By == a.Actor.GetParticipant() }

// IsWrittenDown reports whether the group recorded the act, and not those who were asked.
func (a Act) IsWrittenDown() bool { return !a.InPerson() && !a.ByLink() }

// IsLive reports whether the act was recorded in Tavolo after the close, and does not come from a minutes file.
func (a Act) IsLive() bool { return a.Late && (!a.isFromFile() || a.FromTasks) }

func (a Act) isFromFile() bool {
	capacity := a.Actor.GetCapacity()
	return capacity == eventv1.Capacity_CAPACITY_UNSPECIFIED || capacity == eventv1.Capacity_CAPACITY_IMPORT
}

// Written returns when the act was written.
func (a Act) Written() time.Time {
	if a.WrittenAt == nil {
		return a.At
	}
	return a.WrittenAt.AsTime()
}

// HasStatedDay reports whether someone said on which day it happened. Otherwise At is only when it was entered.
func (a Act) HasStatedDay() bool { return a.WholeDay || italy.Day(a.At) != italy.Day(a.Written()) }

// recorded is an act's event, or a type that embeds it, such as Act and decision.Act.
type recorded interface {
	GetKind() eventv1.ActKind
	GetByElectorate() bool
	GetInSession() string
}

// IsReply reports whether an act answers a request or passes it on.
func IsReply[A recorded](a A) bool {
	return a.GetKind() == eventv1.ActKind_ACT_KIND_FINAL_ACT || a.GetKind() == eventv1.ActKind_ACT_KIND_PASSED_ON
}

// IsDoubt reports whether an act is a member's doubt. Even its time could point at her, so no reader gets the act.
func IsDoubt[A recorded](a A) bool { return a.GetKind() == eventv1.ActKind_ACT_KIND_DOUBTED }

// HasSuccessor reports whether an act says that another outcome of a meeting has taken this one's place.
func HasSuccessor[A recorded](a A) bool {
	return a.GetKind() == eventv1.ActKind_ACT_KIND_REVERSED && a.GetByElectorate() && a.GetInSession() != ""
}

// AsksAgain reports whether a later meeting agreed anew, in place of an agreement of the given session that a member denied.
func AsksAgain[A recorded](a A, session string) bool {
	return HasSuccessor(a) && a.GetInSession() != session
}

// AccountsForDue reports whether an act keeps a due date from passing without a word.
func AccountsForDue(a Act) bool {
	step := stepOfKind[a.Kind]
	return step == StepDone || step == StepDelayed || step == StepBlocked || step == StepCalledOff
}

// AnswerOf returns the answer with which a due date came, or nil.
func AnswerOf(acts []Act, due Act) *Act {
	if due.Kind != eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE || due.FromTasks {
		return nil
	}
	return first(acts, func(a Act) bool {
		return isGrant(a) && a.Number == due.Number-1 && a.At.Equal(due.At) && (a.Seq == due.Seq || due.isFromFile())
	})
}

func isAnswer(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT }
func isGrant(a Act) bool  { return isAnswer(a) && a.SameAsOutcome }
func isDone(a Act) bool   { return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED }

func first(acts []Act, matches func(Act) bool) *Act {
	for i := range acts {
		if matches(acts[i]) {
			return &acts[i]
		}
	}
	return nil
}
