package evidence_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A group asks its members for a week. It owes them a reply, and after 30 days its absence is a finding.
func TestFindings_ReportMissingReplies(t *testing.T) {
	t.Parallel()

	closes := decidertest.Now.AddDate(0, 0, 7)
	opened := func(a eventv1.Anonymity) *eventv1.QuestionnaireOpened {
		return &eventv1.QuestionnaireOpened{Anonymity: a, ClosesAt: timestamppb.New(closes)}
	}

	named, totals := opened(eventv1.Anonymity_ANONYMITY_NAMED), opened(eventv1.Anonymity_ANONYMITY_TOTALS)
	answer, closed := &eventv1.AnswersSubmitted{Respondent: "u1"}, &eventv1.QuestionnaireClosed{Answered: 6}
	for name, c := range map[string]struct {
		facts []proto.Message
		days  int
		want  int
	}{
		"with names, 30 days after the close": {[]proto.Message{named, answer}, 30, 0},
		"with names, 31 days after the close": {[]proto.Message{named, answer}, 31, 1},
		"with totals":                         {[]proto.Message{totals, closed}, 40, 1},
		"after a reply":                       {[]proto.Message{totals, closed, &eventv1.ReplyPublished{}}, 40, 0},
		"without any answer":                  {[]proto.Message{totals, &eventv1.QuestionnaireClosed{}}, 40, 0},
		"after a cancellation":                {[]proto.Message{named, answer, &eventv1.QuestionnaireCancelled{}}, 40, 0},
	} {
		q := aggregate.New(aggregate.Key{Kind: aggregate.Questionnaire, ID: "csm:q1"})
		for i, fact := range c.facts {
			at := decidertest.Now
			if i > 0 && fact != answer {
				at = closes
			}
			q.Evolve(decider.Fact{Seq: uint64(i + 1), Event: decidertest.At(at, fact)})
		}

		r := evidencetest.NewRecord("dsm", closes.AddDate(0, 0, c.days), []*aggregate.Aggregate{q})
		found := r.Findings(nil, time.Time{}, time.Time{})
		if len(found) != c.want || c.want > 0 && (found[0].Code != evidence.ReplyMissing || found[0].Initiative != "csm") {
			t.Errorf("%s: findings = %v, want %d of a missing reply in csm", name, found, c.want)
		}
	}
}
