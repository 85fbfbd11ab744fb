package rpc

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestReceiptWaitsForEveryEventThatErases(t *testing.T) {
	t.Parallel()

	choice := &commandv1.GivenAnswer{Options: []string{"1"}}
	causes := map[protoreflect.Name]proto.Message{
		"AnswerTextDeleted":     &commandv1.DeleteAnswerText{},
		"AnswersForgotten":      &commandv1.ForgetAnswers{},
		"AnswersSubmitted":      &commandv1.SubmitAnswers{Answers: []*commandv1.GivenAnswer{choice}},
		"AnswersWithdrawn":      &commandv1.SubmitAnswers{},
		"ContributionForgotten": &commandv1.ForgetContribution{},
		"ContributionWithdrawn": &commandv1.WithdrawContribution{},
		"DatesAnswerTakenBack":  &commandv1.TakeBackDatesAnswer{},
		"DatesEnded":            &commandv1.EndDates{},
		"DecisionStruck":        &commandv1.StrikeDecision{},
		"DocumentForgotten":     &commandv1.ForgetDocument{},
		"DocumentWithdrawn":     &commandv1.WithdrawDocument{},
		"NotesForgotten":        &commandv1.ForgetNotes{},
		"ParagraphRemoved":      &commandv1.TakeNotes{Edits: []*commandv1.ParagraphEdit{{}}},
		"ParticipantForgotten":  &commandv1.ForgetParticipant{},
		"WordingForgotten":      &commandv1.ForgetWording{},

		// These only correct a text.
		"ContributionWorded": nil, "ContributionsCorrected": nil, "ParagraphWritten": nil, "ParticipantNamed": nil,
		// No person asks for these erasures.
		"AgreementAnswersCounted": nil, "RetentionReported": nil,
	}

	facts := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range facts.Len() {
		event := facts.Get(i).Message()
		switch command, isNamed := causes[event.Name()]; {
		case isNamed != (event.Fields().ByName("destroyed_keys") != nil):
			t.Errorf("this test names %s: %t; want it to name exactly the events that destroy keys", event.Name(), isNamed)
		case command != nil && !mayErase(command):
			t.Errorf("the receipt of %T does not wait, although it causes %s", command, event.Name())
		}
	}

	// Their events name no keys; see aggregate.KeysTakenBack.
	for _, undoing := range []proto.Message{
		&commandv1.TakeBackOutcome{}, &commandv1.RecordAgreement{Replace: true}, &commandv1.RecordFollowUp{},
	} {
		if !mayErase(undoing) {
			t.Errorf("the receipt of %T does not wait, although it can take a text back", undoing)
		}
	}

	text := &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "Il sabato"}}
	for _, correction := range []proto.Message{
		&commandv1.SubmitAnswers{Answers: []*commandv1.GivenAnswer{choice, {Text: text}}},
		&commandv1.TakeNotes{Edits: []*commandv1.ParagraphEdit{{Text: text}}},
	} {
		if mayErase(correction) {
			t.Errorf("the receipt of %T waits, although it has a new text", correction)
		}
	}
}
