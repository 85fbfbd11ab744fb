package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	finalAct              = eventv1.ActKind_ACT_KIND_FINAL_ACT
	putOff                = eventv1.ActKind_ACT_KIND_DEFERRED
	raised                = eventv1.ActKind_ACT_KIND_OBJECTION_RAISED
	integrated            = eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED
	takenBack             = eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN
	dismissed             = eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
	reversed              = eventv1.ActKind_ACT_KIND_REVERSED
	due                   = eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE
	implemented           = eventv1.ActKind_ACT_KIND_IMPLEMENTED
	implementationRefused = eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED
	explained             = eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED
	seen                  = eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
	sent                  = eventv1.ActKind_ACT_KIND_SENT
	notYet                = eventv1.ActKind_ACT_KIND_NOT_YET
	stoppedWaiting        = eventv1.ActKind_ACT_KIND_STOPPED_WAITING
)

func TestRecordAct_RequiresItsDetails(t *testing.T) {
	t.Parallel()
	afterClose := given(t, open(), closed)
	afterClose.When(&commandv1.RecordAct{}).Refused("decision/act-without-kind")
	afterClose.When(record(act(0))).Refused("decision/act-without-kind")

	for _, kind := range []eventv1.ActKind{raised, integrated, takenBack, dismissed} {
		afterClose.When(record(act(kind))).Refused("decision/act-without-objector")
	}

	afterClose.When(record(act(reversed))).Refused("decision/act-without-author")
	afterClose.When(record(act(due))).Refused("decision/due-date-missing")
	afterClose.When(record(&eventv1.ActRecorded{Kind: due, Due: "1 aprile"})).Refused("decision/due-date-missing")
}

func TestRecordAct_RequiresEnrolledPeople(t *testing.T) {
	t.Parallel()
	afterClose := given(t, open(), closed)
	for _, a := range []*eventv1.ActRecorded{{Kind: finalAct, By: "x9"}, {Kind: implemented, Owner: "x9"}, {Kind: raised, Objector: "x9"}} {
		afterClose.When(record(a)).Refused("decision/not-enrolled")
	}
}

func TestAnActIsRecordedWithItsReason(t *testing.T) {
	t.Parallel()
	afterClose := given(t, open(), closed)
	want := &eventv1.ActRecorded{Kind: reversed, By: "dir", Reason: sealed}
	afterClose.When(&commandv1.RecordAct{Act: &eventv1.ActRecorded{Kind: reversed, By: "dir"}, Reason: words}).Then(want)
	afterClose.When(record(&eventv1.ActRecorded{Kind: reversed, ByElectorate: true})).Then(&eventv1.ActRecorded{Kind: reversed, ByElectorate: true})
	afterClose.When(record(&eventv1.ActRecorded{Kind: due, Due: "2026-04-01"})).Then(&eventv1.ActRecorded{Kind: due, Due: "2026-04-01"})

	if s := afterClose.Given(want).State(); len(s.Acts) != 1 || s.Acts[0].Seq != 4 || s.Acts[0].Words.Field != "reason" {
		t.Errorf("Acts = %+v, want one from commit 4, with its reason", s.Acts)
	}
}

func TestRecordAct_RequiresTheRightPhase(t *testing.T) {
	t.Parallel()

	actByKind := map[eventv1.ActKind]*eventv1.ActRecorded{
		finalAct: {Kind: finalAct}, putOff: {Kind: putOff}, reversed: {Kind: reversed, ByElectorate: true}, due: {Kind: due, Due: "2026-04-01"},
		raised: {Kind: raised, Objector: "u1"}, integrated: {Kind: integrated, Objector: "u1"}, takenBack: {Kind: takenBack, Objector: "u1"},
		dismissed: {Kind: dismissed, Objector: "u1"}, implemented: {Kind: implemented}, implementationRefused: {Kind: implementationRefused}, explained: {Kind: explained},
		seen: {Kind: seen, By: "u1"}, sent: {Kind: sent}, notYet: {Kind: notYet}, stoppedWaiting: {Kind: stoppedWaiting},
	}
	for number := range eventv1.ActKind_name {
		switch kind := eventv1.ActKind(number); {
		case actByKind[kind] != nil:
		case kind == 0, kind == eventv1.ActKind_ACT_KIND_DOUBTED:
			given(t, open(), closed).When(record(&eventv1.ActRecorded{Kind: kind})).Refused("decision/act-without-kind")
		default:
			given(t, open(), closed).When(record(&eventv1.ActRecorded{Kind: kind})).Refused("decision/step-does-not-fit")
		}
	}

	for kind, a := range actByKind {
		given(t, open(), closed).When(record(a)).Then(a)
		beforehand, inVoting := given(t).When(record(a)), given(t, open()).When(record(a))
		switch kind {
		case putOff:
			beforehand.Then(a)
			inVoting.Then(a)
		case raised, integrated, takenBack, dismissed:
			beforehand.Refused("decision/not-open")
			inVoting.Then(a)
		default:
			beforehand.Refused("decision/not-closed")
			inVoting.Refused("decision/not-closed")
		}
	}
}

func TestDeferredQuestionHasNoDecision(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), act(putOff), open(voter("u1")), ballot("u1", yes)).When(closeVoting).Then(closedWith(undecided, 0, 1))
	s := given(t, charter(simple), open(voter("u1")), ballot("u1", yes), closed, act(putOff)).State()
	if s.Outcome != adopted || s.Final() != undecided {
		t.Errorf("deferred after the close: got outcome %v and final %v, want adopted and no decision", s.Outcome, s.Final())
	}
}

func TestChoice_ObjectionStaysUntilSettledBeforeClose(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2", "u3")...), ballot("u1", yes), ballot("u2", yes), ballot("u3", no))
	voting.When(closeVoting).Then(closedWith(rejected, 0, 2, 1))
	voting.Given(&eventv1.ActRecorded{Kind: raised, Objector: "u3"}).When(closeVoting).Then(closedWith(rejected, 0, 2, 1))

	for _, kind := range []eventv1.ActKind{integrated, takenBack, dismissed} {
		voting.Given(&eventv1.ActRecorded{Kind: kind, Objector: "u3"}).When(closeVoting).Then(closedWith(adopted, 0, 2, 0, 1))
		voting.Given(&eventv1.ActRecorded{Kind: kind, Objector: "u2"}).When(closeVoting).Then(closedWith(rejected, 0, 2, 1))
		late := voting.Given(closedWith(rejected, 0, 2, 1), later(time.Hour, &eventv1.ActRecorded{Kind: kind, Objector: "u3"})).State()
		if late.Choice("u3") != no {
			t.Errorf("Choice after a late %v = %v, want the counted ballot against", kind, late.Choice("u3"))
		}
	}

	counted := given(t, charter(simple), open(voters("u1", "u2", "u3")...), ballot("u3", no), &eventv1.ActRecorded{Kind: takenBack, Objector: "u3"})
	counted.When(closeVoting).Then(closedWith(rejected, 0, 0, 1))
}

func TestDueEnd_OfDaysAndMoments(t *testing.T) {
	t.Parallel()
	for due, want := range map[string]string{"2026-04-01": "2026-04-01T22:00:00Z", "2026-12-31": "2026-12-31T23:00:00Z", "2026-04-01T10:00:00+02:00": "2026-04-01T08:00:00Z"} {
		at, err := decision.DueEnd(due)
		if err != nil || at.UTC().Format(time.RFC3339) != want {
			t.Errorf("DueEnd(%s) = %v, %v, want %s", due, at, err, want)
		}
	}

	for _, due := range []string{"", "2026-02-30", "tomorrow"} {
		if at, err := decision.DueEnd(due); err == nil {
			t.Errorf("DueEnd(%q) = %v, want an error", due, at)
		}
	}
}

func TestAMemberHasSeenADecisionCarriedOut(t *testing.T) {
	t.Parallel()
	seenBy := func(member string) *eventv1.ActRecorded {
		return &eventv1.ActRecorded{Kind: seen, By: member}
	}
	asMember := func(act *eventv1.ActRecorded) *commandv1.Command {
		cmd := commandv1.NewCommand(record(act))
		cmd.Actor = &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
		return cmd
	}

	adopted := &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED}
	given(t, open(), adopted).When(asMember(seenBy("u1"))).Refused("decision/seen-before-done")

	done := given(t, open(), adopted, act(implemented))
	done.When(asMember(seenBy("u1"))).Then(seenBy("u1"))
	done.When(asMember(seenBy(""))).Refused("decision/seen-without-witness")
	done.When(asMember(seenBy("u2"))).Refused("decision/not-yours-to-record")
	done.Given(seenBy("u1")).When(asMember(seenBy("u1"))).Refused("decision/seen-already")
}

func TestFileRepeatsAReversalThatNamesNoOne(t *testing.T) {
	t.Parallel()

	reversal := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, WrittenAt: timestamppb.New(decidertest.Now)}
	outcomeOf(t, ownDecision).When(decidertest.Asked(importer, record(reversal))).Then(reversal)
}

func TestOnlyThoseWhoHeardTheGroupFollowIt(t *testing.T) {
	t.Parallel()

	followed := asFacilitator(&commandv1.RecordFollowUp{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_FOLLOWED})
	outcomeOf(t, ownDecision).When(followed).Refused("decision/step-does-not-fit")
}

func TestReopeningATaskUndoesNoMeetingsStep(t *testing.T) {
	t.Parallel()

	const done = eventv1.ActKind_ACT_KIND_IMPLEMENTED
	for fromTasks, want := range map[bool]bool{false: true, true: false} {
		s := outcomeOf(t, ownDecision, &eventv1.ActRecorded{Kind: done, InSession: "a:april", FromTasks: fromTasks}).State()
		if got := s.TakesBackSlip(later(0, &eventv1.ActTakenBack{Sequence: 2, Kind: done})); got != want {
			t.Errorf("done by its tasks: %t: the step leaves the minutes: %t, want %t", fromTasks, got, want)
		}
	}
}
