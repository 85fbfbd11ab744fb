package decisions

import (
	"testing"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestMembersRequest_ShowsWhoAskedAndWhoWroteTheAnswer(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	asker, writer := input.Initiative.Participants[0], input.Initiative.Participants[1]
	asker.Name, writer.Name, asker.Consents, writer.Consents = "Ada", "Marta", nil, nil
	at := input.Decision.ClosedAt
	answer := func(sequence uint64, step eventv1.FollowUpStep) []*apiv1.ActView {
		return []*apiv1.ActView{{
			Act:    &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: followup.Grants(step), ReasonMayLeave: true},
			Reason: "No money", At: at, Sequence: sequence, Step: step,
			RecordedBy: writer.Participant,
		}}
	}
	input.Roles, input.Leads, input.Decision = nil, true, &apiv1.DecisionView{
		Id: input.Decision.Id, Question: "A bench", Phase: apiv1.DecisionPhase_DECISION_PHASE_ASKED, ClosedAt: at,
		AskedBy: asker.Participant, Tasks: []*apiv1.TaskView{{Number: 3, Text: "Write the letter"}},
		CorrectedActs: answer(8, eventv1.FollowUpStep_FOLLOW_UP_STEP_YES), Acts: answer(9, eventv1.FollowUpStep_FOLLOW_UP_STEP_NO),
		Request: &apiv1.ConfirmationView{
			AnsweredAt: at, Origin: apiv1.AnswerOrigin_ANSWER_ORIGIN_RECORDED, AnswerRecordedBy: writer.Participant,
		},
		Summary: &feedv1.Summary{
			Kind: "member_request", Label: "refused",
			Request: &feedv1.RequestSummary{Answer: "no", AnsweredAt: at, WrittenDown: true, Reason: "No money"},
		},
	}

	page := doctest.HTML(t, "en", Decision("en", input))
	doctest.WantTexts(t, "page", page, "Request of Ada", "Reported by Marta", "No money", "<s>The management says yes.</s>",
		"This was corrected later.", "The management says no.", "Write the letter")
	doctest.WantNoTexts(t, "page", page, "No decision", "Put forward for a vote", "The group said", "Lead the vote")

	input.Public = true
	page = doctest.HTML(t, "en", Decision("en", input))
	doctest.WantTexts(t, "public page", page, "Request of one member", "Reported by the group", "No money")
	doctest.WantNoTexts(t, "public page", page, "Ada", "Marta", "Write the letter")
}

func TestAdoptedDecision_LinksToFormOfNewTask(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Leads, input.Decision.Id, input.Decision.Summary = true, "g:s:d", &feedv1.Summary{Label: "decided"}

	doctest.WantTexts(t, "page", doctest.HTML(t, "en", Decision("en", input)),
		`href="/w/dsm-esempio/i/g/tasks/new?decision=g%3As%3Ad"`)
}
