package decision

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lets a corrected wording take over the history of the outcome whose place it takes, and count instead of it.

// CorrectsWording reports whether an outcome in place of another is the same outcome in other words. An answer
// stays with the words that were answered, so others in their place are a new request.
func CorrectsWording(old, successor *State) bool {
	const anyMeeting, isLate = "", true // until the close, an outcome is corrected in place
	return successor.IsAdopted() && old.hasKindOf(successor) && !old.hasAnswerToItsWords(anyMeeting, isLate)
}

func (s *State) hasKindOf(other *State) bool {
	return s.asksTheSamePeople(other) && s.Charter.GetOpenQuestion() == other.Charter.GetOpenQuestion()
}

// IsTakenOver reports whether a corrected wording has the outcome's history. Earlier versions handed none over.
func IsTakenOver(s *State) bool {
	return slices.ContainsFunc(s.Acts, func(a Act) bool { return followup.HasSuccessor(a) && a.WrittenAt != nil })
}

// Counts reports whether a decision gives roles and enters figures. A new wording must hide no denial or dispute.
func Counts(s *State) bool {
	return s.Phase == Closed && (!IsTakenOver(s) || s.isQuestioned())
}

// IsCarriedOver reports whether an act was written about an earlier wording.
func IsCarriedOver(s *State, a Act) bool { return s.InPlaceOf != "" && a.Seq < s.FirstSeq }

// CarryOver returns the events that give a corrected wording the sending and the steps of the old one.
func CarryOver(old *State) (events []*eventv1.Event, err error) {
	if request := old.Request(); request != nil {
		edits := old.confirmationEdits
		events = decider.Events(timestamppb.New(cmp.Or(request.SentAt, old.ClosedAt)), &eventv1.ConfirmationRequested{
			Confirmer: request.Confirmer, Due: edits.Due, LinkHash: edits.LinkHash, Sent: !edits.SentAt.IsZero(),
		})
	}

	for i, act := range slices.Concat(old.CorrectedActs, old.Acts) {
		isOfTerms := act.Seq == old.ClosedSeq && act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE
		if !act.Late || IsObjection(act.Kind) || isOfTerms {
			continue
		}

		carried, err := carriedOver(act)
		if err != nil {
			return nil, err
		}

		events = append(events, carried)
		if i < len(old.CorrectedActs) {
			corrected := &eventv1.ActTakenBack{Sequence: act.Seq, Kind: act.Kind, Corrected: true, Mistaken: act.Mistaken}
			events = append(events, eventv1.NewEvent(carried.OccurredAt, corrected))
		}
	}
	return events, nil
}

func carriedOver(act Act) (*eventv1.Event, error) {
	texts, err := proto.Marshal(&eventv1.ActRecorded{Reason: act.Words.Sealed, Ratifier: act.Body.Sealed})
	if err != nil {
		return nil, fmt.Errorf("encode the texts of a step: %w", err)
	}

	carried := &eventv1.ActCarriedOver{
		Act: proto.CloneOf(act.ActRecorded), Sequence: act.Seq, Actor: act.Actor,
		TextsIn: cmp.Or(act.Words.Commit, act.Body.Commit), SealedTexts: texts,
	}
	carried.Act.Reason, carried.Act.Ratifier, carried.Act.FirstRecorded = nil, nil, 0
	return eventv1.NewEvent(timestamppb.New(act.At), carried), nil
}

func foldCarriedOver(s *State, e *eventv1.ActCarriedOver, f decider.Fact) {
	act := &eventv1.ActRecorded{}
	if proto.Unmarshal(e.SealedTexts, act) != nil {
		act.Reset() // the step counts without its texts, as after an erasure
	}
	proto.Merge(act, e.Act)
	s.endSettingAside(e)
	s.foldAct(act, f.Event.OccurredAt.AsTime(), decider.Fact{Seq: e.Sequence, Commit: e.TextsIn, Actor: e.Actor})
}
