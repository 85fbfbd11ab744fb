package aggregate_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// correctionFromFile restates d1 as an agreement with these acts, as an import does.
func correctionFromFile(onlyAdvises bool, acts ...decision.Act) *commandv1.Command {
	correction := &commandv1.CorrectDecision{Workspace: "dsm", Decision: d1}
	for _, step := range []proto.Message{
		&commandv1.PoseDecision{Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}, OnlyAdvises: onlyAdvises,
		}},
		&commandv1.OpenVoting{Electors: []*eventv1.Elector{
			{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1},
		}},
		&commandv1.CloseVoting{},
	} {
		correction.Steps = append(correction.Steps, decidertest.Command(step))
	}

	for _, act := range acts {
		stated := &eventv1.ActRecorded{Kind: act.Kind, By: act.By, SameAsOutcome: act.SameAsOutcome, Due: act.Due}
		step := decidertest.Command(&commandv1.RecordAct{Act: stated, Reason: reason})
		step.OccurredAt = timestamppb.New(act.At)
		correction.Steps = append(correction.Steps, step)
	}

	return sentBy(eventv1.Capacity_CAPACITY_IMPORT, "", correction)
}

type actOrigin struct {
	Kind                             eventv1.ActKind
	Seq                              uint64
	Writer, InSession, ReasonsCommit string
	IsWrittenDown, ReasonMayLeave    bool
}

func (e evening) actOrigins() (origins []actOrigin) {
	for _, a := range e.decision(d1).Acts {
		origins = append(origins, actOrigin{
			a.Kind, a.Seq, a.Actor.GetParticipant(), a.InSession, a.Words.Commit, a.IsWrittenDown(), a.ReasonMayLeave,
		})
	}
	return origins
}

func TestCorrectionKeepsStepsAndTheirAuthors(t *testing.T) {
	t.Parallel()

	ownAnswer := byLink(yes, "secret")
	ownAnswer.GetAnswerConfirmation().Due = "2099-01-01"
	for name, answer := range map[string]proto.Message{"own": ownAnswer, "written down": report("csm:s2", yes)} {
		t.Run(name, func(t *testing.T) {
			e := eveningWith(t, agreement(groupAdvises))
			e.must(groupLink("secret"), report("csm:s1", handedOver))
			e.beginSecondMeeting()
			e.must(answer)
			acts, want := e.decision(d1).Acts, e.actOrigins()

			for known := range len(acts) + 1 {
				e.must(correctionFromFile(true, acts[:known]...))
				if diff := cmp.Diff(want, e.actOrigins()); diff != "" {
					t.Errorf("acts after a file that knows %d of them (-want +got):\n%s", known, diff)
				}
			}
		})
	}
}

func TestMeetingUndoesItsStepAfterACorrection(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(report("csm:s1", handedOver))
	e.beginSecondMeeting()
	e.must(report("csm:s2", no), correctionFromFile(true))

	undo := report("csm:s2", no)
	undo.Undo = true
	e.must(undo)
	e.wantLabel(decision.LabelWaiting)
}

func TestCorrectionCannotReplaceTheManagementsAnswer(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(groupLink("secret"), report("", handedOver), byLink(no, "secret"))

	granted := decision.Act{
		ActRecorded: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true},
		At:          decidertest.Now,
	}
	e.try(t, correctionFromFile(true, granted)).Refused("decision/answer-fixed")
}

func TestCorrectedDecisionStillFollowsItsTasks(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.takeTaskAsEarlierVersion("2099-01-01")
	e.beginSecondMeeting()
	review := &commandv1.ReviewTask{
		Workspace: "dsm", Initiative: "csm", Number: 1, InSession: "csm:s2", Step: carriedOut, DecisionDone: true,
	}
	e.must(review)

	e.must(correctionFromFile(false, e.decision(d1).Acts...))
	e.wantLabel(decision.LabelDone)
	review.Step = 0
	e.must(review)
	e.wantLabel(decision.LabelDecided)

	e.must(correctionFromFile(true, e.decision(d1).Acts...))
	if due := e.decision(d1).Summary().Due; due != "" {
		t.Errorf("due date as a request = %q, want none", due)
	}
	review.Step = carriedOut
	e.must(review, correctionFromFile(false))
	e.wantLabel(decision.LabelDone)
}
