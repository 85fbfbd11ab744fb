// Package outcomesummary builds the summary of a decision that pages, feeds and files put into words.
package outcomesummary

import (
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Of returns a summary that can be stored: it has no decrypted text, and does not depend on the current time.
func Of(vote *decision.State) *feedv1.Summary {
	summary, h := vote.Summary(), decision.HistoryOf(vote)
	stored := &feedv1.Summary{
		Amended: vote.TextInPlaceOfQuestion().Sealed != nil, DecidedAt: timestamp(summary.DecidedAt),
		WaitsFor: summary.WaitsFor, Until: summary.Until, Unsent: summary.Unsent, Way: summary.Way,
		Kind: string(summary.Kind), Label: string(summary.Label), Due: summary.Due,
		Request: requestSummary(vote), Outside: outsideSummary(vote), Matter: vote.Charter.GetMatter(),
		Doubted: h.IsDoubted, Circumstances: circumstances(vote, h),
	}
	stored.DueOfTask = summary.Due != "" && h.DueAct != nil && h.DueAct.FromTasks
	if h.Done != nil {
		stored.DoneAt, stored.DoneReported = timestamp(h.Done.At), !h.Done.HasStatedDay()
	}
	if summary.Label == decision.LabelQuestioned {
		stored.Stage = string(h.Stage)
	}
	return stored
}

func requestSummary(vote *decision.State) *feedv1.RequestSummary {
	request := vote.Request()
	if request == nil {
		return nil
	}

	summary := &feedv1.RequestSummary{
		ToOtherBody: vote.Charter.ToOtherBody, OpenQuestion: vote.Charter.OpenQuestion, Dormant: request.Dormant,
		SentAt: timestamp(request.SentAt), AnswerDue: request.Due, StoppedAt: timestamp(request.StoppedAt),
		HandedOver: vote.Charter.Confirmer == "" && request.Sending != nil && request.Sending.IsWrittenDown(),
		SendAgain:  vote.MustBeSentAgain(),
	}
	if answer := request.Answer; answer != nil {
		summary.Answer = strings.ToLower(strings.TrimPrefix(vote.Step(*answer).String(), "FOLLOW_UP_STEP_"))
		summary.AnsweredAt, summary.WrittenDown = timestamp(answer.At), answer.IsWrittenDown()
		if italy.Day(answer.Written()) != italy.Day(answer.At) {
			summary.AnswerWrittenAt = answer.WrittenAt
		}
	}
	if passed := decision.HistoryOf(vote).PassedOn; passed != nil {
		summary.PassedOnAt = timestamp(passed.At)
	}
	return summary
}

func outsideSummary(vote *decision.State) *feedv1.OutsideSummary {
	if vote.Kind() != decision.KindOutside {
		return nil
	}
	return &feedv1.OutsideSummary{
		ByManagement: vote.Charter.GetRule().GetByManagement(), Heard: vote.WasHeard(), Followed: vote.Followed(),
	}
}

func timestamp(at time.Time) *timestamppb.Timestamp {
	if at.IsZero() {
		return nil
	}
	return timestamppb.New(at)
}
