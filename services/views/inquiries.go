package views

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// inquiryViews returns the questions about the record of a decision with their answers.
func inquiryViews(d *decision.State, open opener) (all []*apiv1.InquiryView) {
	for n, q := range d.Inquiries {
		all = append(all, &apiv1.InquiryView{
			Number: uint32(n + 1), Text: open(q.Text), AskedAt: timestamp(q.AskedAt), Answer: open(q.Answer),
			AnsweredAt: timestamp(q.AnsweredAt),
		})
	}
	return all
}

// correctionViews returns the corrections after the vote, each with the values that it changed.
func correctionViews(d *decision.State, open opener) (all []*apiv1.CorrectionView) {
	for n, r := range d.Corrected {
		was, now := r.Was, d
		if n+1 < len(d.Corrected) {
			now = d.Corrected[n+1].Was
		}

		c := &apiv1.CorrectionView{
			RecordedAt: timestamppb.New(r.At), By: r.Actor.GetParticipant(), Capacity: r.Actor.GetCapacity(),
			Reason: open(r.Because), WithoutReason: r.Because.Sealed == nil,
		}

		if before, after := open(was.Question), open(now.Question); before != after {
			c.QuestionBefore, c.QuestionAfter = before, after
		}
		if was.Outcome != now.Outcome {
			c.OutcomeBefore, c.OutcomeAfter = was.Outcome, now.Outcome
		}
		if !proto.Equal(was.Tally, now.Tally) {
			c.TallyBefore, c.TallyAfter = was.Tally, now.Tally
		}
		if before, after := was.Charter.GetRule(), now.Charter.GetRule(); !proto.Equal(before, after) {
			c.RuleChanged, c.RuleBefore, c.RuleAfter = true, before, after
		}

		if before, after := ratification(was.Charter), ratification(now.Charter); before != after {
			c.RatificationBefore, c.RatificationAfter = before, after
		}
		if before, after := was.Charter.GetPrecommittedBy(), now.Charter.GetPrecommittedBy(); before != after {
			c.PrecommittedBefore, c.PrecommittedAfter = before, after
		}

		all = append(all, c)
	}

	return all
}

func ratification(c *eventv1.Charter) eventv1.Ratification {
	return max(c.GetRatification(), eventv1.Ratification_RATIFICATION_NONE)
}
