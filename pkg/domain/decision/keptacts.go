package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file carries a decision's acts through a correction (docs/rules/requests.md). The steps of a correction cannot
// say who recorded an act, which meeting reported it, or that it follows from tasks.

// IsFixed reports whether an act stays as it is through every correction, because others than the corrector rely on it
// or wrote it. An answer and its due date are fixed together.
func (s *State) IsFixed(a Act) bool { return isFixedAmong(s.Acts, a) }

func isFixedAmong(acts []Act, a Act) bool {
	if a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && !a.FromTasks {
		isItsAnswer := func(other Act) bool { return other.Seq == a.Seq && other.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT }
		if i := slices.IndexFunc(acts, isItsAnswer); i >= 0 {
			a = acts[i]
		}
	}

	isOfAddressee := a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT || a.Kind == eventv1.ActKind_ACT_KIND_SENT ||
		a.Kind == eventv1.ActKind_ACT_KIND_NOT_YET
	isBeyondFiles := a.Body.Sealed != nil || a.InSession != "" || a.ReasonMayLeave || followup.IsDoubt(a)
	return a.IsLive() && (isBeyondFiles || a.FromTasks || isOfAddressee && !a.IsWrittenDown())
}

// earlierActs are the live acts of a decision that the steps of a correction have not repeated yet.
type earlierActs struct {
	before *State
	left   []Act
}

func (s *State) earlierActs() *earlierActs {
	return &earlierActs{before: s, left: slices.DeleteFunc(slices.Clone(s.Acts), func(a Act) bool { return !a.IsLive() })}
}

// decideStep returns the events of one step. If the step repeats an earlier act, its event refers to that act.
func (e *earlierActs) decideStep(
	corrected *State, step *commandv1.Command, room Room, now time.Time,
) ([]*eventv1.Event, error) {
	i := slices.IndexFunc(e.left, func(a Act) bool { return isRepeatedBy(a, step) })
	if i < 0 || !corrected.hasOutcome() {
		return DecideIn(corrected, step, room, now)
	}

	act := e.left[i]
	e.left = slices.Delete(e.left, i, i+1)
	if e.before.IsFixed(act) {
		return corrected.keepAct(act), nil
	}

	events, err := DecideIn(corrected, step, room, now)
	if err != nil {
		return nil, err
	}
	repeated := events[0].GetActRecorded()
	repeated.FirstRecorded, repeated.WrittenAt, repeated.Due = act.Seq, act.WrittenAt, act.Due
	return events, nil
}

// keepOmitted returns the events that keep the fixed acts which no step has repeated.
func (e *earlierActs) keepOmitted(corrected *State) (events []*eventv1.Event) {
	for _, act := range e.left {
		if e.before.IsFixed(act) && corrected.hasOutcome() {
			events = append(events, corrected.keepAct(act)...)
		}
	}
	return events
}

func (s *State) hasOutcome() bool { return s.Phase == Closed || s.Phase == Asked }

// isRepeatedBy ignores the reason, which is encrypted, and what a file may lack: fractions of a second, and the day for
// the answer that a letter gave.
func isRepeatedBy(a Act, step *commandv1.Command) bool {
	stated := step.GetRecordAct().GetAct()
	return stated != nil && step.OccurredAt.GetSeconds() == a.At.Unix() &&
		stated.Kind == a.Kind && stated.By == a.By && stated.ByElectorate == a.ByElectorate &&
		stated.SameAsOutcome == a.SameAsOutcome && stated.InPart == a.InPart &&
		stated.Owner == a.Owner && stated.Objector == a.Objector &&
		(stated.Due == a.Due || a.Kind == eventv1.ActKind_ACT_KIND_SENT)
}

// keepAct drops what tasks say about an outcome that is no longer the group's own decision. The event has no reason,
// because a text can only be decrypted in the commit that first recorded it.
func (s *State) keepAct(act Act) []*eventv1.Event {
	if act.FromTasks && !s.followsTasks() {
		return nil
	}

	kept := proto.CloneOf(act.ActRecorded)
	kept.Reason, kept.Ratifier, kept.FirstRecorded = nil, nil, act.Seq
	return decider.Events(timestamppb.New(act.At), kept)
}

func (s *State) restoreOrigin(act *Act) {
	for _, earlier := range s.actsBeforeCorrection {
		if earlier.Seq != act.FirstRecorded || earlier.Kind != act.Kind {
			continue
		}

		act.Seq, act.Actor = earlier.Seq, earlier.Actor
		if isFixedAmong(s.actsBeforeCorrection, earlier) {
			act.Words, act.Body = earlier.Words, earlier.Body
		}
		return
	}
}

// checkAnswerUnchanged refuses a correction that puts another reply before a fixed one, or in its place.
func (s *State) checkAnswerUnchanged(corrected *State) error {
	isLost := func(was, is *followup.Act) bool {
		return was != nil && s.IsFixed(*was) && (is == nil || is.FirstRecorded != was.Seq)
	}

	before, after := HistoryOf(s), HistoryOf(corrected)
	if isLost(before.FirstReply, after.FirstReply) || isLost(before.Reply(), after.Reply()) {
		return decider.Refuse("decision/answer-fixed")
	}
	return nil
}
