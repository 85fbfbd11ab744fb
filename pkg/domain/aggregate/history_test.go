package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (e evening) history(id string) followup.History { return decision.HistoryOf(e.decision(id)) }

// blockAsEarlierVersion stores an act without WrittenAt, as RecordAct did up to version 2.0.0.
func (e evening) blockAsEarlierVersion() {
	events := decider.Events(timestamppb.New(decidertest.Now), actOf(followup.StepBlocked).Act)
	if err := e.append(aggregate.Key{Kind: aggregate.Decision, ID: d1}, events); err != nil {
		e.t.Fatalf("append the block: %v", err)
	}
}

func TestOnlyOthersLowerARoleByStopping(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	blocked := report("", followup.StepBlocked)
	e.try(t, blocked).Refused("decision/step-without-body")
	blocked.By = "d1"
	e.must(blocked)
	e.wantRole("u1", role.Consultative, role.ImplementationRefused)

	e.try(t, report("", followup.StepCalledOff)).Refused("decision/nothing-to-follow")

	e = eveningWith(t, agreement(groupDecides))
	e.blockAsEarlierVersion()
	e.must(report("", followup.StepCalledOff))
	e.wantRole("u1", role.Decisive, role.Agreed)

	e.try(t, byMember("u1", takeBackLast)).Refused("decision/step-of-another")
	e.must(takeBackLast)
	e.wantLabel(decision.LabelNotDone)
}

func TestGroupsWorkDoesNotUndoAReversal(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	reversed, blocked := report("", followup.StepReversed), report("", followup.StepBlocked)
	reversed.By, blocked.By = "d1", "d1"
	e.must(reversed)
	for _, step := range []proto.Message{report("", followup.StepBegun), report("", carriedOut), blocked} {
		e.try(t, step).Refused("decision/nothing-to-follow")
	}

	// Version 1.8.0 accepted the step.
	vote := e.decision(d1)
	begun := vote.Acts[0]
	begun.ActRecorded = &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_BEGUN, WrittenAt: begun.WrittenAt}
	vote.Acts = append(vote.Acts, begun)
	e.wantLabel(decision.LabelReversed)
	e.wantRole("u1", role.Consultative, role.Overridden)
}

func TestDoubtAsksTheNextMeeting(t *testing.T) {
	t.Parallel()
	doubt := byMember("", &commandv1.DoubtOutcome{Workspace: "dsm", Decision: d1, Participant: "u1"})
	for step, want := range map[followup.Step]followup.Stage{carriedOut: followup.Done, notYet: followup.Decided} {
		e := eveningWith(t, agreement(groupDecides))
		e.try(t, doubt).Refused("decision/seen-before-done")
		e.must(report("", carriedOut), doubt, doubt)
		if vote := e.decision(d1); len(vote.Acts) != 2 || vote.Pending() != decision.ImplementationPending {
			t.Errorf("got %d acts and pending %d, want one doubt that the meeting is asked about", len(vote.Acts), vote.Pending())
		}

		e.beginSecondMeeting()
		e.must(report("csm:s2", step))
		if h := e.history(d1); h.Stage != want || h.IsDoubted {
			t.Errorf("after %v: stage %s, doubted %t; want %s without a doubt", step, h.Stage, h.IsDoubted, want)
		}
	}
}

func TestLinkCorrectsOnlyAnswersWithoutAnAccount(t *testing.T) {
	t.Parallel()
	management := groupLink("secret")
	management.Participant = new("d1")
	e := eveningWith(t, management)
	later := func(sender, link string) *commandv1.Command {
		reply := answer(true, nil, link)
		reply.AfterAnswer = e.history(d1).Answer.Seq
		return byMember(sender, reply)
	}

	e.must(agreement(managementDecides), byLink(no, "secret"))
	e.must(later("", "secret"))
	e.wantLabel(decision.LabelAccepted)

	e.must(later("d1", ""))
	e.try(t, later("", "secret")).Refused("decision/answered-signed-in")
	e.try(t, later("p1", "secret")).Refused("decision/answered-signed-in")
}

func TestStepNeedsAPossibleDayAndItsDetails(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	answerOn := func(day int) *commandv1.Command {
		step := report("", yes)
		step.Day = italy.Day(decidertest.Now.AddDate(0, 0, day))
		return hoursAgo(-70*24, step)
	}

	e.try(t, answerOn(-1)).Refused("decision/step-day")
	e.try(t, answerOn(72)).Refused("decision/step-day")
	e.try(t, report("", followup.StepBegun)).Refused("decision/step-does-not-fit")
	e.try(t, report("", followup.StepDelayed)).Refused("decision/delay-without-reason")
	e.must(answerOn(6), &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("p1")})
	e.try(t, answerOn(5)).Refused("decision/day-of-addressee")
}

func TestCorrectedWordingTakesOverAndGivesBack(t *testing.T) {
	t.Parallel()
	carriedOutWithWords := report("", carriedOut)
	carriedOutWithWords.Reason = reason
	e := closedEvening(t, hands(nil), taskOfDecision(""), carriedOutWithWords)
	successor := agreement(groupDecides)
	successor.Decision, successor.InPlaceOf = d2, d1
	e.must(successor)

	if was, is := e.history(d1).Done.Words, e.history(d2).Done.Words; was.Commit != is.Commit || !proto.Equal(was.Sealed, is.Sealed) {
		t.Errorf("words of the step = %v, want %v", is, was)
	}

	e.must(&commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d2})
	e.wantLabel(decision.LabelDone)
	if task := e.task(1); task.Decision != d1 || !task.Open() || !decision.Counts(e.decision(d1)) {
		t.Errorf("task = %+v, want it open and with the first wording, which counts again", task)
	}
}

func TestUndoLeavesAStoppedOutcomeAlone(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(report("", yes))
	e.blockAsEarlierVersion()
	undoing := report("", yes)
	undoing.Undo = true
	e.try(t, undoing).Refused("decision/nothing-to-follow")
}

func TestSecretTakesBackOnlyItsOwnDoubt(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))
	e.must(report("", carriedOut))

	for i, tap := range []struct {
		secret string
		undoes bool
		stored int
	}{
		{"a", false, 1}, {"a", false, 1}, {"b", true, 1}, {"a", true, 0},
		{"a", false, 1}, {"b", false, 2}, {"c", false, 2}, {"a", true, 1}, {"b", true, 1}, {"", true, 1},
	} {
		e.must(byMember("", &commandv1.DoubtOutcome{Workspace: "dsm", Decision: d1, Secret: tap.secret, Undo: tap.undoes}))
		if got := len(e.history(d1).Doubts); got != tap.stored {
			t.Fatalf("doubts after tap %d = %d, want %d", i, got, tap.stored)
		}
	}
}

func TestCallingOffDropsTasksUntilTakenBack(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, agreement(groupDecides), taskOfDecision(""), taskOfDecision(""))
	e.must(&commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: 2, End: eventv1.TaskEnd_TASK_END_DROPPED})
	before := e.task(1)

	e.must(hoursAgo(-48, report("", followup.StepCalledOff)))
	if task := e.task(1); task.Open() || task.AsAgreed().End != 0 {
		t.Errorf("task = %+v, want it dropped, except in the minutes", task)
	}

	e.must(hoursAgo(-49, &commandv1.TakeBackStep{Workspace: "dsm", Decision: d1, Sequence: e.history(d1).Ending.Seq}))
	if first, second := e.task(1), e.task(2); !first.Open() || first.Participant != before.Participant || second.Open() {
		t.Errorf("tasks = %+v and %+v, want only the first back", first, second)
	}
}

func TestCallingOffARequestNeedsAReason(t *testing.T) {
	t.Parallel()
	e, callOff := eveningWith(t, agreement(groupAdvises)), report("", followup.StepCalledOff)
	e.try(t, callOff).Refused("decision/called-off-without-reason")

	callOff.Reason = reason
	e.must(report("", handedOver), callOff)
	e.wantLabel(decision.LabelCalledOff)
	e.must(takeBackLast)
	e.wantLabel(decision.LabelWaiting)
}

func TestIgnoredRequestCannotBeCalledOff(t *testing.T) {
	t.Parallel()
	e, callOff := eveningWith(t, agreement(groupAdvises)), report("", followup.StepCalledOff)
	callOff.Reason = reason

	e.must(report("", handedOver), report("", stopped))
	e.try(t, callOff).Refused("decision/step-does-not-fit")
}

func TestImplementerStatesTheDay(t *testing.T) {
	t.Parallel()
	terms := agreement(groupDecides)
	terms.Implementer = "u1"
	e, day := eveningWith(t, terms), italy.Day(decidertest.Now.AddDate(0, 0, 2))
	done := func(member string) *commandv1.Command {
		act := &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: followup.Event(carriedOut), Day: day}
		cmd := hoursAgo(-9*24, act)
		cmd.Actor = byMember(member, act).Actor
		return cmd
	}

	e.try(t, done("u2")).Refused("decision/not-yours-to-record")
	e.must(done("u1"))
	if step := e.history(d1).Done; italy.Day(step.At) != day || italy.Day(step.Written()) == day {
		t.Errorf("done at %v and written at %v, want %s and a later day", step.At, step.Written(), day)
	}
	e.try(t, done("u1")).Refused("decision/step-does-not-fit")
}

func TestLatestStepOfAProgramStands(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupDecides))

	e.must(actOf(followup.StepBlocked), actOf(carriedOut))
	e.wantLabel(decision.LabelDone)

	e.must(actOf(followup.StepReversed))
	e.try(t, actOf(carriedOut)).Refused("decision/step-does-not-fit")
}

func TestImplementerCannotEndABlock(t *testing.T) {
	t.Parallel()
	terms := agreement(groupDecides)
	terms.Implementer = "u1"
	e := eveningWith(t, terms)

	e.must(actOf(followup.StepBlocked))
	e.try(t, byMember("u1", actOf(carriedOut))).Refused("decision/step-does-not-fit")
}

func actOf(step followup.Step) *commandv1.RecordAct {
	act := followup.Event(step)
	act.By = "d1"
	return &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: act}
}
