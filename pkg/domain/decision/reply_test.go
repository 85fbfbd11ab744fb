package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var management = participantActor("d1")

func askedOfManagement(t *testing.T, later ...proto.Message) decidertest.Scenario[decision.State] {
	return outcomeOf(t, &eventv1.Charter{Rule: byAgreement, OnlyAdvises: true, Confirmer: "d1"}, later...)
}

func TestAnswerWithoutAStepIsRefused(t *testing.T) {
	t.Parallel()

	answer := decidertest.Asked(management, &commandv1.AnswerConfirmation{Reason: words})
	askedOfManagement(t).When(answer).Refused("decision/step-missing")
}

func TestActCannotReplaceTheManagementsOwnAnswer(t *testing.T) {
	t.Parallel()

	granted := &eventv1.ActRecorded{Kind: finalAct, SameAsOutcome: true, By: "d1"}
	refusal := asFacilitator(record(&eventv1.ActRecorded{Kind: finalAct}))
	askedOfManagement(t, decidertest.By(management, granted)).When(refusal).Refused("decision/already-answered")
}

func TestAddresseeRepliesButReportsNoProgress(t *testing.T) {
	t.Parallel()

	reply := func(step eventv1.FollowUpStep) *commandv1.Command {
		return decidertest.Asked(management, &commandv1.AnswerConfirmation{Step: step, Reason: words})
	}
	askedOfManagement(t).When(reply(eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE)).Refused("decision/answer-does-not-fit")
	askedOfManagement(t).When(reply(eventv1.FollowUpStep_FOLLOW_UP_STEP_PASSED_ON)).Refused("decision/step-without-body")
}

func TestOnlyTheAddresseeTakesAnothersAnswerBack(t *testing.T) {
	t.Parallel()

	answered, takeBack := askedOfManagement(t, wasGranted), &commandv1.TakeBackStep{Sequence: 2}
	answered.When(asParticipant("u1", takeBack)).Refused("decision/step-of-another")
	answered.When(decidertest.Asked(management, takeBack)).
		Then(&eventv1.ActTakenBack{Sequence: 2, Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, Corrected: true, Mistaken: true})
}

func TestGroupCannotUndoTheManagementsOwnAnswer(t *testing.T) {
	t.Parallel()

	granted := &eventv1.ActRecorded{Kind: finalAct, SameAsOutcome: true, By: "d1", WrittenAt: timestamppb.New(decidertest.Now)}
	undo := asFacilitator(&commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, Undo: true})
	if events, _ := rules.Decide(askedOfManagement(t, decidertest.By(management, granted)).State(), undo); len(events) > 0 {
		t.Errorf("got %v, want the answer to stand", events)
	}
}

func TestCarriedOverAnswerMustBeReadToo(t *testing.T) {
	t.Parallel()

	granted := &eventv1.ActRecorded{Kind: finalAct, SameAsOutcome: true, By: "d1"}
	corrected := askedOfManagement(t, &eventv1.ActCarriedOver{Act: granted, Actor: management}).State()
	corrected.InPlaceOf = "csm:s1:earlier"

	refusal := asFacilitator(&commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO})
	if _, err := rules.Decide(corrected, refusal); decider.CodeOf(err) != "decision/already-answered" {
		t.Errorf("got %v, want decision/already-answered", err)
	}
}
