package aggregate_test

import (
	"crypto/sha256"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	handedOver = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	yes        = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	inPart     = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	no         = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	notYet     = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	stopped    = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	carriedOut = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
)

func eveningWith(t *testing.T, outcome proto.Message) evening {
	e := newEvening(t, members("u1", "u2", "p1", "d1"), "u1", "u2", "p1")
	e.must(outcome)
	return e
}

func (e evening) beginSecondMeeting() {
	e.must(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	e.open("csm:s2", eventv1.SessionKind_SESSION_KIND_UNSPECIFIED, "u1", "u2", "p1")
}

func (e evening) wantLabel(want decision.Label) {
	e.t.Helper()
	if got := e.decision(d1).Summary().At(decidertest.Now).Label; got != want {
		e.t.Fatalf("label = %s, want %s", got, want)
	}
}

func (e evening) task(number int) *initiative.Task {
	return &e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative.Tasks[number-1]
}

func report(session string, step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{Workspace: "dsm", Decision: d1, InSession: session, Step: step}
}

func byLink(step eventv1.FollowUpStep, link string) *commandv1.Command {
	return byMember("", &commandv1.AnswerConfirmation{
		Workspace: "dsm", Decision: d1, Step: step, Link: link, Reason: reason,
	})
}

func groupLink(secret string) *commandv1.NameManagement {
	hash := sha256.Sum256([]byte(secret))
	return &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", LinkHash: hash[:]}
}

func taskOfDecision(due string, others ...string) *commandv1.TakeTask {
	return &commandv1.TakeTask{
		Workspace: "dsm", Initiative: "csm", Decision: d1, Text: reason, Participant: "u1", Others: others, Due: due,
	}
}

func TestRequestAndOpinionHaveOneLife(t *testing.T) {
	t.Parallel()
	for name, request := range map[string]proto.Message{
		"request": agreement(managementDecides),
		"opinion": agreement(groupAdvises),
		"member":  &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason},
	} {
		t.Run(name, func(t *testing.T) {
			e := eveningWith(t, request)
			e.wantLabel(decision.LabelUnsent)
			e.must(report("", handedOver))
			due := e.decision(d1).Request().Due

			e.beginSecondMeeting()
			e.try(t, report("csm:s2", carriedOut)).Refused("decision/done-without-yes")
			for _, tap := range []struct {
				step eventv1.FollowUpStep
				want decision.Label
			}{
				{stopped, decision.LabelUnanswered}, {no, decision.LabelRefused}, {notYet, decision.LabelWaiting},
				{inPart, decision.LabelAcceptedInPart}, {yes, decision.LabelAccepted}, {carriedOut, decision.LabelDone},
			} {
				e.must(report("csm:s2", tap.step))
				e.wantLabel(tap.want)
			}

			undo := report("csm:s2", yes)
			undo.Undo = true
			e.must(undo)
			e.wantLabel(decision.LabelWaiting)
			if state := e.decision(d1); len(state.Acts) != 1 || len(state.CorrectedActs) != 0 || state.Request().Due != due {
				t.Errorf("after the undo: acts %v, corrected %v, due %q; want only the sending, due %q",
					state.Acts, state.CorrectedActs, state.Request().Due, due)
			}
		})
	}
}

func TestAnswerRaisesNoRole(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(report("csm:s1", yes), report("csm:s1", carriedOut))
	e.wantRole("u1", role.Consultative, role.AdviceGiven)
}

func TestManagementCorrectsWhatWasWrittenForIt(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(groupLink("secret"))
	e.try(t, byLink(no, "secret")).Refused("decision/not-yours-to-confirm") // the request has not left the group

	granted := report("", yes)
	granted.Due = "2099-01-01"
	e.must(granted, byLink(no, "secret"))
	e.wantLabel(decision.LabelRefused)
	if due := e.decision(d1).Summary().Due; due != "" {
		t.Errorf("due date of the corrected answer = %q, want none", due)
	}

	e.try(t, report("", yes)).Refused("decision/already-answered")
	e.beginSecondMeeting()
	e.must(report("csm:s2", inPart))
	e.wantLabel(decision.LabelRefused)
	if got := len(e.decision(d1).CorrectedActs); got != 2 {
		t.Errorf("history has %d corrected answers, want 2", got)
	}
}

func TestManagementCorrectsAnOpinionThatIsDone(t *testing.T) {
	t.Parallel()
	for step, want := range map[eventv1.FollowUpStep]decision.Label{
		inPart: decision.LabelDone, no: decision.LabelRefused, notYet: decision.LabelWaiting,
	} {
		e := eveningWith(t, agreement(groupAdvises))
		e.must(groupLink("secret"), report("", handedOver), report("", yes), report("", carriedOut), byLink(step, "secret"))
		e.wantLabel(want)
	}
}

func TestAtCloseKeepsDoneThatALaterNoRemoved(t *testing.T) {
	t.Parallel()
	for _, steps := range [][]eventv1.FollowUpStep{{yes, carriedOut}, {yes, carriedOut, inPart}} {
		e := eveningWith(t, agreement(groupAdvises))
		e.must(groupLink("secret"))
		for _, step := range steps {
			e.must(report("csm:s1", step))
		}
		e.beginSecondMeeting()
		e.must(byLink(no, "secret"))
		e.wantLabel(decision.LabelRefused)

		atClose := e.decision(d1).AtClose("csm:s1", decidertest.Now.Add(-time.Second))
		if got := atClose.Summary().At(decidertest.Now).Label; got != decision.LabelDone {
			t.Errorf("label at the close after %v = %s, want %s", steps, got, decision.LabelDone)
		}
	}
}

func TestSignedInHolderOfTheLinkAnswersInPerson(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(groupLink("secret"), report("", handedOver), byMember("d1", answer(true, nil, "secret")))

	if given := e.decision(d1).Request().Answer; given.IsWrittenDown() || given.By != "d1" {
		t.Errorf("answer = %v, want d1's own", given.ActRecorded)
	}
}

func TestUndoKeepsEarlierLinesOfNews(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(report("", notYet))
	first := e.decision(d1).Acts[0].Seq
	undo := report("", notYet)
	undo.Undo = true
	e.must(report("", notYet), undo)

	if acts := e.decision(d1).Acts; len(acts) != 1 || acts[0].Seq != first {
		t.Errorf("acts = %v, want only the first", acts)
	}
}

func TestNamedManagementGetsRequestsAtOnce(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("d1")})
	e.must(agreement(groupAdvises))
	e.wantLabel(decision.LabelWaiting)

	toTown := agreement(managementDecides)
	toTown.Replace, toTown.OtherBody = true, reason
	e.must(toTown, report("", handedOver))
	e.try(t, byMember("d1", answer(true, nil, ""))).Refused("decision/not-yours-to-confirm")
}

func TestDecisionIsDoneWhenItsTasksAre(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.must(taskOfDecision("2099-01-01"), taskOfDecision(""))
	reworded := agreement(groupDecides)
	reworded.Replace = true
	e.must(reworded)

	e.beginSecondMeeting()
	review := &commandv1.ReviewTask{Workspace: "dsm", Initiative: "csm", Number: 1, InSession: "csm:s2", Step: carriedOut}
	e.must(review)
	e.wantLabel(decision.LabelDecided)
	e.must(&commandv1.EndTask{
		Workspace: "dsm", Initiative: "csm", Number: 2, End: eventv1.TaskEnd_TASK_END_DONE, DecisionDone: true,
	})
	e.wantLabel(decision.LabelDone)

	review.Step = 0
	e.must(review)
	e.wantLabel(decision.LabelDecided)
}

func TestTasksDueDateIsNotTheDecisions(t *testing.T) {
	t.Parallel()

	for _, ownDeadline := range []string{"", "2099-01-01"} {
		choir := agreement(groupDecides)
		choir.Due = ownDeadline
		e := eveningWith(t, choir)
		steps := len(e.decision(d1).Acts)

		e.must(taskOfDecision("2020-01-01"))
		e.wantLabel(decision.LabelDecided)
		if due := e.history(d1).Due; due != ownDeadline {
			t.Errorf("deadline = %q, want %q", due, ownDeadline)
		}

		e.must(&commandv1.EndTask{
			Workspace: "dsm", Initiative: "csm", Number: 1, End: eventv1.TaskEnd_TASK_END_DONE,
		})
		if acts := e.decision(d1).Acts; len(acts) != steps {
			t.Errorf("acts = %v, want only the %d of the agreement", acts, steps)
		}
	}
}

// takeTaskAsEarlierVersion also gives the decision the task's day, as version 1.7.0 did.
func (e evening) takeTaskAsEarlierVersion(due string) {
	e.must(taskOfDecision(due))

	act := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: due, FromTasks: true}
	events := decider.Events(timestamppb.New(decidertest.Now), act)
	if err := e.append(aggregate.Key{Kind: aggregate.Decision, ID: d1}, events); err != nil {
		e.t.Fatalf("append the task's day: %v", err)
	}
}

func TestOnlyAYesLetsATickFinishTheDecision(t *testing.T) {
	t.Parallel()
	tick := func(number uint32, decisionDone bool) *commandv1.EndTask {
		return &commandv1.EndTask{
			Workspace: "dsm", Initiative: "csm", Number: number, End: eventv1.TaskEnd_TASK_END_DONE, DecisionDone: decisionDone,
		}
	}
	review := func(number uint32, step followup.Step, decisionDone bool) *commandv1.ReviewTask {
		return &commandv1.ReviewTask{
			Workspace: "dsm", Initiative: "csm", Number: number, InSession: "csm:s2", Step: step, DecisionDone: decisionDone,
		}
	}
	drop := &commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: 2, End: eventv1.TaskEnd_TASK_END_DROPPED}
	onlyTask, both := review(2, carriedOut, false), review(2, carriedOut, true)

	for name, c := range map[string]struct {
		commands []proto.Message
		isDone   bool
	}{
		"a first step":                  {[]proto.Message{onlyTask}, false},
		"a yes after the tick":          {[]proto.Message{onlyTask, both}, true},
		"a yes in the other row":        {[]proto.Message{onlyTask, review(1, carriedOut, true)}, true},
		"the yes is taken back":         {[]proto.Message{onlyTask, both, onlyTask}, false},
		"the tick is taken back":        {[]proto.Message{onlyTask, both, review(2, 0, false)}, false},
		"the last task is dropped":      {[]proto.Message{both, review(2, 0, false), drop}, false},
		"a program says nothing":        {[]proto.Message{endTask(2, eventv1.TaskEnd_TASK_END_DONE)}, false},
		"a member says yes":             {[]proto.Message{byMember("u1", tick(2, true))}, true},
		"a yes from an older screen":    {[]proto.Message{onlyTask, tick(2, true)}, true},
		"late ticks leave an older yes": {[]proto.Message{tick(2, true), onlyTask, tick(2, false)}, true},
	} {
		e := eveningWith(t, agreement(groupDecides))
		e.must(taskOfDecision("2099-01-01"), taskOfDecision(""), tick(1, false))
		e.beginSecondMeeting()
		for _, command := range c.commands {
			e.must(command)
		}

		if stage := e.history(d1).Stage; (stage == followup.Done) != c.isDone {
			t.Errorf("%s: stage %s, want done %t", name, stage, c.isDone)
		}
	}
}

func TestStoredDayOfATaskFollowsItsTasks(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.takeTaskAsEarlierVersion("2099-01-01")
	e.beginSecondMeeting()
	e.must(&commandv1.ChangeTask{Workspace: "dsm", Initiative: "csm", Number: 1, Due: new("2020-01-01")})
	e.wantLabel(decision.LabelOverdue)

	tick := &commandv1.ReviewTask{
		Workspace: "dsm", Initiative: "csm", Number: 1, InSession: "csm:s2", Step: carriedOut,
	}
	e.must(tick)
	e.wantLabel(decision.LabelDecided)

	tick.Step = 0 // a day that has ended does not return
	e.must(tick)
	e.wantLabel(decision.LabelDecided)
}

func TestErasedMembersTaskNoLongerBindsItsDecision(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.takeTaskAsEarlierVersion("2020-01-01")
	e.wantLabel(decision.LabelOverdue)

	e.must(&commandv1.ForgetParticipant{Workspace: "dsm", Initiative: "csm", Participant: "u1"})
	e.wantLabel(decision.LabelDecided)
}

func TestTakingBackAnOutcomeDropsItsTasks(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(taskOfDecision(""), report("csm:s1", yes), &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1})

	if end := e.task(1).End; end != eventv1.TaskEnd_TASK_END_DROPPED {
		t.Errorf("end of the task = %v, want dropped", end)
	}
	e.try(t, taskOfDecision("")).Refused("decision/nothing-to-follow")
}

func TestSharedTaskStaysWithTheOthers(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.must(taskOfDecision("2099-01-01", "u2"))

	takeOver := &commandv1.ChangeTask{
		Workspace: "dsm", Initiative: "csm", Number: 1, People: &commandv1.TaskPeople{Participants: []string{"u2"}},
	}
	e.try(t, byMember("u2", takeOver)).Refused("initiative/task-of-another")

	e.must(byMember("u1", takeOver))
	if task := e.task(1); task.Participant != "u2" || len(task.Others()) > 0 || task.Due != "2099-01-01" {
		t.Errorf("task = %+v, want only u2, and the same day", task)
	}
}

func TestStepsMustFitTheOutcome(t *testing.T) {
	t.Parallel()
	question := agreement(groupAdvises)
	question.OpenQuestion = true
	e := eveningWith(t, question)
	e.try(t, report("", 0)).Refused("decision/step-missing")
	e.try(t, report("", yes)).Refused("decision/answer-does-not-fit")
	e.try(t, &commandv1.AnswerConfirmation{Workspace: "dsm", Decision: d1, Step: notYet}).
		Refused("decision/answer-without-reason")
	e.must(report("csm:s1", eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED))
	e.wantLabel(decision.LabelAnswered)

	question.Replace, question.LastWord = true, groupDecides
	e.try(t, question).Refused("decision/request-terms")

	told := outside(commandv1.Hearing_HEARING_ONLY_TOLD)
	told.Replace, told.Followed = true, eventv1.Followed_FOLLOWED_YES
	e.try(t, told).Refused("decision/followed-without-hearing")
	told.Hearing = commandv1.Hearing_HEARING_HEARD_FIRST
	e.must(told)
	e.wantLabel(decision.LabelDecidedByOthers)
}
