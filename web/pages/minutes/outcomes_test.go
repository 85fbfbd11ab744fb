package minutes

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A group can discuss an item without using the client, and then no words are recorded.
func TestMinutes_DescribeItemsWithoutRecords(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	reached := timestamppb.New(time.Date(2026, 3, 5, 9, 5, 0, 0, time.UTC))
	input.Session.Items = []*apiv1.ItemView{{Title: "Sala", ReachedAt: reached}, {Title: "Orto"}}
	text := doctest.Markdown(t, buildMinutes("en", input))

	doctest.WantTexts(t, "page", text,
		"Sala\n\nThe meeting reached it at 10:05. No words were written down.", "Orto\n\nThe meeting did not get to it.",
	)

	input.Session.Session.WrittenLater = true
	input.Session.MinutesFrame = &apiv1.MinutesFrame{Edition: edition.Current}
	text = doctest.Markdown(t, buildMinutes("en", input))
	doctest.WantTexts(t, "minutes that were written up later", text, "Sala\n\nWhat was said is not reported.")

	input.Session.Items[0].ReachedAt = nil // the session did not record its current item
	text = doctest.Markdown(t, buildMinutes("en", input))
	doctest.WantTexts(t, "minutes without progress", text, "Orto\n\nNothing was written down.")
	doctest.WantNoTexts(t, "minutes without progress", text, "did not get to it")
}

func TestMinutes_KeepAnApprovalThatIsContestedLater(t *testing.T) {
	t.Parallel()

	input, day := demoInput(t), timestamppb.New(time.Date(2026, 3, 5, 9, 5, 0, 0, time.UTC))
	input.Session.PreviousMinutes = &apiv1.SessionSummary{OpenedAt: day, Approval: &apiv1.MinutesView{
		State: apiv1.MinutesState_MINUTES_STATE_CONTESTED, ApprovedAt: day, ApprovedIn: input.Session.Session.Id,
	}}

	doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutes("en", input)), "– Approved on 5 March 2026")
}

func TestMinutes_SayWhyFiveHaveSevenVotes(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	vote := &apiv1.DecisionView{
		Id: input.Session.Session.Id + ":a", Question: "Al lago", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
		Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Tally: &eventv1.Tally{For: 4, Against: 3},
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}},
	}
	for i, id := range strings.Fields("a b c d e f g unused") {
		elector := &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: i < 5}
		if !elector.Present {
			elector.Proxy = &eventv1.Proxy{To: "a"}
		}
		if vote.Electors = append(vote.Electors, elector); id != "unused" {
			vote.Ballots = append(vote.Ballots, &eventv1.BallotCast{Participant: id})
		}
	}
	input.Session.Items = []*apiv1.ItemView{{Title: "Gita", Decisions: []*apiv1.DecisionView{vote}}}

	const why = "2 members were represented by a proxy."
	input.Session.MinutesFrame = &apiv1.MinutesFrame{Edition: edition.Current}
	doctest.WantTexts(t, "a draft", doctest.Markdown(t, buildMinutes("en", input)), why)
	input.Session.MinutesFrame.Edition = edition.WithOwnDeadlines
	doctest.WantNoTexts(t, "minutes that were approved earlier", doctest.Markdown(t, buildMinutes("en", input)), why)
}

func TestMinutes_NameTheTaskOwner(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	input.Session.Tasks = []*apiv1.TaskView{
		{Text: "Telefonare", Participant: "pseudonym-of-u1"}, {Text: "Scrivere", Participant: "pseudonym-of-u2"},
		{Text: "Aprire"}, {Text: "Pulire", Participant: "pseudonym-of-u2", Others: []string{"pseudonym-of-u1"}},
	}
	text := doctest.Markdown(t, buildMinutes("en", input))

	doctest.WantTexts(t, "page", text,
		"Telefonare. Ada.", "Scrivere. Someone.", "Aprire. Needs a volunteer.", "Pulire. Ada and one other person.",
	)
}

func TestMinutes_SayHowTheyDecidedWithoutAVote(t *testing.T) {
	t.Parallel()

	agreement := &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}
	elsewhere := &eventv1.Rule{Method: eventv1.Method_METHOD_ELSEWHERE, ByManagement: true}
	for want, view := range map[string]*apiv1.DecisionView{
		"No one was against.": {Charter: &eventv1.Charter{Rule: agreement}},
		"The management decided. The group was heard first.": {
			Charter: &eventv1.Charter{Rule: elsewhere},
			Summary: &feedv1.Summary{
				Kind: "outside", Label: "decided_by_others", Outside: &feedv1.OutsideSummary{ByManagement: true, Heard: true},
			},
		},
		"Someone says that this is not how it went.": {
			Charter: &eventv1.Charter{Rule: agreement}, Answers: &eventv1.AgreementAnswers{AnyDenied: true},
		},
		"Yes: 4. No: 1.": {
			Charter: &eventv1.Charter{Rule: agreement},
			Answers: &eventv1.AgreementAnswers{AnyDenied: true, Confirmed: proto.Uint32(4), Denied: proto.Uint32(1)},
		},
	} {
		input := demoInput(t)
		view.Id, view.Question = input.Session.Session.Id+":a", "Al lago"
		view.Phase, view.Outcome = apiv1.DecisionPhase_DECISION_PHASE_CLOSED, eventv1.Outcome_OUTCOME_ADOPTED
		input.Session.Items = []*apiv1.ItemView{{Title: "Gita", Decisions: []*apiv1.DecisionView{view}}}

		text := doctest.Markdown(t, buildMinutes("en", input))
		doctest.WantTexts(t, "minutes", text, want)
		doctest.WantNoTexts(t, "minutes", text, "Voted")
	}
}

func TestAnnex_AssumesNoMatterInEarlierApprovedMinutes(t *testing.T) {
	t.Parallel()

	const assumed = "It is about a service. No one wrote that down"
	input := demoInput(t)
	for _, roles := range input.Roles {
		roles.Matter = eventv1.Matter_MATTER_SERVICE
	}
	input.Session.Session.Approval = nil
	doctest.WantTexts(t, "draft", doctest.Markdown(t, buildAnnex("en", input)), assumed)

	input.Session.Session.Approval = &apiv1.MinutesView{ApprovedAt: timestamppb.New(testclock.Now())}
	doctest.WantNoTexts(t, "earlier minutes", doctest.Markdown(t, buildAnnex("en", input)), "It is about")

	input.Roles = append(input.Roles, &apiv1.DecisionRoles{Summary: &feedv1.Summary{Matter: eventv1.Matter_MATTER_GROUP}})
	doctest.WantTexts(t, "minutes that state a matter", doctest.Markdown(t, buildAnnex("en", input)), assumed)
}
