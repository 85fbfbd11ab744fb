package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says what a letter does to one request (docs/rules/letters.md).

// AnswerDueIfSent returns the last day for the answer to a request that a letter of this moment has, or "".
func AnswerDueIfSent(s *State, at time.Time) string {
	if request := s.Request(); !request.Unsent || request.Due != "" {
		return request.Due
	}
	return italy.DayAfter(at, int(cmp.Or(s.Charter.ConfirmWithinDays, DefaultConfirmDays)))
}

// NeedsLetter reports whether a request has not left the group in its present words.
func NeedsLetter(s *State) bool {
	return s.Request() != nil && (s.Progress() == LabelUnsent || s.Progress() == LabelWaiting && s.MustBeSentAgain())
}

// SendByLetter returns the step that sends a request. If its terms fix no day for the answer, the step has one, which
// so ends with the letter.
func SendByLetter(s *State, at time.Time) proto.Message {
	sending := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_SENT, WrittenAt: timestamppb.New(at)}
	if s.Charter.ConfirmWithinDays == 0 {
		sending.Due = AnswerDueIfSent(s, at)
	}
	return sending
}

// TakeBackSending returns the facts that undo SendByLetter. A sending of another time stays.
func TakeBackSending(s *State, sentAt time.Time) []proto.Message {
	for _, act := range slices.Backward(s.Acts) {
		if act.Kind == eventv1.ActKind_ACT_KIND_SENT && act.At.Equal(sentAt) {
			return []proto.Message{&eventv1.ActTakenBack{Sequence: act.Seq, Kind: act.Kind}}
		}
	}
	return nil
}

// HasReplySince reports whether a request was answered or passed on, or its addressee has said anything since a time.
func HasReplySince(s *State, since time.Time) bool {
	history := HistoryOf(s)
	return history.Answer != nil || history.PassedOn != nil ||
		slices.ContainsFunc(s.Acts, func(a Act) bool { return !a.IsWrittenDown() && !a.At.Before(since) })
}
