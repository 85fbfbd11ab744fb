package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var management = participantActor("d1")

func askedOfManagement(t *testing.T, later ...proto.Message) decidertest.Scenario[decision.State] {
	return outcomeOf(t, &eventv1.Charter{Rule: byAgreement, OnlyAdvises: true, Confirmer: "d1"}, later...)
}

func TestOlderProgramsReasonStaysInTheGroup(t *testing.T) {
	t.Parallel()

	for step, want := range map[eventv1.FollowUpStep]bool{0: false, eventv1.FollowUpStep_FOLLOW_UP_STEP_NO: true} {
		answer := decidertest.Asked(management, &commandv1.AnswerConfirmation{Step: step, Reason: words})
		events, err := rules.Decide(askedOfManagement(t).State(), answer)
		if err != nil || events[0].GetActRecorded().ReasonMayLeave != want {
			t.Errorf("with the step %v: %v, %v; want outsiders to read the reason: %t", step, events, err, want)
		}
	}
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
