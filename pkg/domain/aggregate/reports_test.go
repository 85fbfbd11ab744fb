package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (e evening) meeting(id string) *session.State {
	return e.aggregates[aggregate.Key{Kind: aggregate.Session, ID: id}].Session
}

func TestLateReportOutdatesMembersApprovals(t *testing.T) {
	t.Parallel()
	review := func(step eventv1.FollowUpStep) proto.Message {
		return &commandv1.ReviewTask{Workspace: "dsm", Initiative: "csm", Number: 1, InSession: "csm:s2", Step: step}
	}
	for name, reports := range map[string][2]proto.Message{
		"step": {report("csm:s2", yes), report("csm:s2", no)},
		"task": {review(carriedOut), review(notYet)},
	} {
		t.Run(name, func(t *testing.T) {
			e := eveningWith(t, agreement(groupAdvises))
			approve := func(who string) {
				e.must(byMember(who, &commandv1.ApproveMinutes{Workspace: "dsm", Session: "csm:s2", Participant: who}))
			}
			e.must(taskOfDecision(""))
			e.beginSecondMeeting()
			e.must(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s2"})

			approve("u1")
			e.must(hoursAgo(1, reports[0]))
			approve("u2")
			if e.meeting("csm:s2").MinutesApproved() {
				t.Fatal("the minutes are approved, want the approval from before the new line not to count")
			}

			approve("u1")
			e.try(t, hoursAgo(1, reports[1])).Refused("decision/meeting-over")
		})
	}
}

func TestApprovalOfMinutesCanBeTakenBack(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.must(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s2"})
	adopt := &commandv1.AdoptMinutes{
		Workspace: "dsm", Session: "csm:s1", InSession: "csm:s2", Read: decidertest.LatestMinutes(),
	}
	undo := &commandv1.AdoptMinutes{Workspace: "dsm", Session: "csm:s1", InSession: "csm:s2", Undo: true}

	e.must(adopt, undo, undo)
	if e.meeting("csm:s1").MinutesApproved() {
		t.Error("the minutes are approved, want a draft")
	}

	e.must(adopt, &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s2"})
	e.try(t, undo).Refused("decision/meeting-over")
}

func TestOnlyDeniedAgreementIsAskedAgain(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.must(&commandv1.AnswerAgreement{Workspace: "dsm", Decision: d1, Participant: "u1", Answer: reason})
	e.beginSecondMeeting()
	again := report("csm:s2", eventv1.FollowUpStep_FOLLOW_UP_STEP_ASKED_AGAIN)
	e.try(t, again).Refused("decision/nothing-to-follow")

	e.must(&commandv1.CountAgreementAnswers{
		Workspace: "dsm", Decision: d1, Answers: []string{decision.AnswerText("u1", false)},
	})
	e.try(t, report("", again.Step)).Refused("decision/nothing-to-follow")
	e.must(again, again)
	e.wantLabel(decision.LabelReplaced)

	again.Undo = true
	e.must(again)
	e.wantLabel(decision.LabelQuestioned)
}
