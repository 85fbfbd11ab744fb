package aggregate_test

import (
	"testing"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const plans = eventv1.Matter_MATTER_PLANS

func TestUnknownMatterIsRefused(t *testing.T) {
	t.Parallel()

	agreed := agreement(groupDecides)
	agreed.Matter = 4
	newEvening(t, members("u1", "p1"), "u1", "p1").try(t, agreed).Refused("command/malformed")
}

func TestRequestToAnotherBodyStoresNoMatter(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "p1"), "u1", "p1")
	asked := agreement(groupAdvises)
	asked.OtherBody, asked.Matter = reason, plans
	const vote = "csm:s1:vote"
	e.must(asked, &commandv1.PoseDecision{Workspace: "dsm", Decision: vote, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{
			Workspace: "dsm", Decision: vote, Ratifier: reason,
			Charter: &eventv1.Charter{OnlyAdvises: true, ToOtherBody: true, Matter: plans},
		})

	for _, id := range []string{d1, vote} {
		if got := e.decision(id).Charter.Matter; got != 0 {
			t.Errorf("matter of %s = %v, want none", id, got)
		}
	}
}

func TestAnotherMatterNeedsNewAnswers(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "p1"), "u1", "p1")
	e.must(agreement(groupDecides))
	answer := &commandv1.AnswerAgreement{
		Workspace: "dsm", Decision: d1, Participant: "u1", Answer: reason, Version: e.decision(d1).PosedSeq,
	}
	e.must(answer)

	onPlans := agreement(groupDecides)
	onPlans.Matter = plans
	e.try(t, onPlans).Refused("decision/outcome-exists")
	onPlans.Replace = true
	e.must(onPlans)

	e.try(t, answer).Refused("decision/agreement-changed")
	if state := e.decision(d1); state.MatterClaim() != decision.MatterClaim(plans) || len(state.Answers) > 0 {
		t.Errorf("matter %v with %d answers, want plans with none", state.MatterClaim(), len(state.Answers))
	}
}
