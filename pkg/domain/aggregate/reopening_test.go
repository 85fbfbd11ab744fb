package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyOutcomesAfterReopeningAreMarked(t *testing.T) {
	t.Parallel()

	type steps = []proto.Message
	agreed, corrected, replaced := agreement(groupDecides), correcting(agreement(groupAdvises)), changedTo(groupAdvises)
	asked := &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason}
	vote := steps{
		&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
	}
	counted := steps{&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, &commandv1.CloseVoting{Workspace: "dsm", Decision: d1}}
	startedAnew := steps{&commandv1.TakeBackOpening{Workspace: "dsm", Session: first}, opening(first), sit("u1"), agreed}

	for name, c := range map[string]struct {
		before, after steps
		want          bool
	}{
		"an agreement":               {nil, steps{agreed}, true},
		"one member's request":       {nil, steps{asked}, true},
		"a vote prepared earlier":    {vote, counted, true},
		"corrected":                  {nil, steps{agreed, corrected}, true},
		"replaced":                   {nil, steps{agreed, replaced}, true},
		"taken back, and anew":       {steps{agreed}, steps{takeBackFirst, agreed}, true},
		"an earlier one, reworded":   {steps{agreed}, steps{correcting(agreement(groupDecides))}, false},
		"the opening was taken back": {nil, startedAnew, false},
	} {
		t.Run(name, func(t *testing.T) {
			e := closedEvening(t, c.before...)
			e.must(reopenEvening)
			e.must(c.after...)

			outcome := e.decision(d1)
			if got := !outcome.AfterReopeningAt.IsZero(); got != c.want || outcome.WrittenLater {
				t.Errorf("marked: %t, written later: %t; want %t and false", got, outcome.WrittenLater, c.want)
			}
		})
	}
}

func TestAnotherKindAfterReopeningIsWrittenLater(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises))
	e.must(reopenEvening, correcting(agreement(groupDecides)))
	if !e.decision(d1).WrittenLater {
		t.Error("the outcome counts as taken in the meeting, want it written down later")
	}
}

func (e evening) offerFor(id string) *commandv1.Correctable {
	vote, meeting := aggregate.Key{Kind: aggregate.Decision, ID: id}, aggregate.Key{Kind: aggregate.Session, ID: first}
	return aggregate.Correctable(e.aggregates[vote], e.aggregates[meeting], decidertest.Now)
}

func TestOutcomeRecordedAnewAfterReopeningHidesNoRemoval(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises))
	e.must(reopenEvening, takeBackFirst, agreement(groupDecides))
	if !e.hasFinding(d1, evidence.VoteCancelled) {
		t.Error("evaluators get no finding for the removed request")
	}

	e = closedEvening(t, &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason})
	e.must(reopenEvening, takeBackFirst, agreement(groupDecides))
	if !e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("evaluators get no finding for the removed request of one person")
	}
}

func TestReopeningRemovesNoAnsweredRequest(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises), report(first, no))
	e.must(reopenEvening)
	e.try(t, takeBackFirst).Refused("decision/outcome-fixed")

	offer := e.offerFor(d1)
	if !offer.BeforeReopening || offer.AfterClose.Removal || offer.AfterClose.Replacement {
		t.Errorf("the notebook offers %v, want the parts after the close, without a removal or a replacement", offer)
	}

	mistakenAnswer := report(first, no)
	mistakenAnswer.Undo = true
	e.must(mistakenAnswer)
	evening{e.clone(), t}.try(t, correcting(agreement(groupAdvises))).Accepted()
	e.try(t, takeBackFirst).Accepted()
}

func TestEntryFromBeforeTheCloseCountsAsThenInAReopenedMeeting(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises), report(first, no))
	e.must(reopenEvening)
	evening{e.clone(), t}.try(t, writtenIn(first, 2, correcting(agreement(groupAdvises)))).Accepted()

	if e.must(writtenIn(first, 2, takeBackFirst)); !e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("evaluators get no finding for the removal")
	}
}

func TestOfflineCorrectionInAReopenedMeetingPostponesNoCount(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupDecides))
	e.must(reopenEvening, writtenIn(first, 0, correcting(agreement(groupDecides))))
	if outcome := e.decision(d1); len(outcome.LateChanges) != 1 || !outcome.AnswersUntil.IsZero() {
		t.Errorf("late changes = %v, answers until %v; want one, and no later count", outcome.LateChanges, outcome.AnswersUntil)
	}
}

func TestOnlyEarlierOutcomesKeepTheRulesOfTheClose(t *testing.T) {
	t.Parallel()

	type steps = []proto.Message
	agreed := agreement(groupDecides)
	closeNow := &commandv1.CloseSession{Workspace: "dsm", Session: first}
	for name, c := range map[string]struct {
		before, after steps
		want          bool
	}{
		"before the close":      {steps{agreed}, steps{reopenEvening}, true},
		"added after the close": {nil, steps{agreed, reopenEvening}, true},
		"in the reopened part":  {nil, steps{reopenEvening, agreed}, false},
		"between two closes":    {nil, steps{reopenEvening, agreed, closeNow, reopenEvening}, true},
		"under an earlier id":   {steps{agreed, takeBackFirst}, steps{reopenEvening, agreed}, false},
	} {
		e := closedEvening(t, c.before...)
		if e.must(c.after...); e.offerFor(d1).BeforeReopening != c.want {
			t.Errorf("%s: it has the rules of the close: %t, want %t", name, !c.want, c.want)
		}
	}
}

func TestReopenedMeetingReplacesOnlyItsNewOutcomes(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises))
	e.must(reopenEvening)
	e.try(t, replacing(agreement(groupDecides))).Refused("decision/replace-after-close")

	e = closedEvening(t, secondItem)
	e.must(reopenEvening, agreement(groupAdvises), replacing(agreement(groupDecides)))
	if changes := e.decision(d1).LateChanges; len(changes) > 0 {
		t.Errorf("late changes = %v, want none", changes)
	}
}

func TestUnconfirmedEndIsNoClose(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(endIfIdle())
	e.wantEnd(firstHours, unconfirmed)

	e.must(reopenEvening, agreement(groupDecides))
	if at := e.decision(d1).AfterReopeningAt; !at.IsZero() {
		t.Errorf("the outcome is marked at %v, want no mark", at)
	}
}

func TestStartIsUndoneAfterAgreementsTakenBack(t *testing.T) {
	t.Parallel()

	const voted = "session/voted-already"
	agreed, undoStart := agreement(groupDecides), &commandv1.TakeBackOpening{Workspace: "dsm", Session: first}
	asked := &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason, By: "u1"}
	for name, c := range map[string]struct {
		story []proto.Message
		want  string
	}{
		"taken back":           {[]proto.Message{agreed, takeBackFirst}, ""},
		"closed without one":   {[]proto.Message{closeEvening}, ""},
		"it stands":            {[]proto.Message{agreed}, voted},
		"a show of hands":      {[]proto.Message{hands(nil), takeBackFirst}, voted},
		"an outside decision":  {[]proto.Message{outside(commandv1.Hearing_HEARING_ONLY_TOLD), takeBackFirst}, voted},
		"one person's request": {[]proto.Message{asked, takeBackFirst}, voted},
		"struck": {
			[]proto.Message{agreed, &commandv1.StrikeDecision{Workspace: "dsm", Decision: d1, Reason: reason}}, voted,
		},
		"closed":   {[]proto.Message{agreed, takeBackFirst, closeEvening}, voted},
		"reopened": {[]proto.Message{agreed, closeEvening, reopenEvening, takeBackFirst}, voted},
	} {
		e := newEvening(t, members("p1", "u1"), "p1", "u1")
		e.must(c.story...)
		if got := decider.CodeOf(e.send(undoStart)); got != c.want {
			t.Errorf("%s: refused with %q, want %q", name, got, c.want)
		}
	}

	old := begunEvening(t)
	old.must(hoursAgo(firstHours, agreed), takeBackFirst)
	old.try(t, undoStart).Refused("session/opened-long-ago")
}

func TestUndoneStartUndoesTheAttendance(t *testing.T) {
	t.Parallel()

	const second = "csm:s2"
	seating := func(seat *eventv1.ParticipantSeated) proto.Message {
		return &commandv1.SeatParticipants{Workspace: "dsm", Session: second, Seats: []*eventv1.ParticipantSeated{seat}}
	}
	e := newEvening(t, append(members("p1", "u1"), &commandv1.Enrolment{Participant: "g1", Guest: true}), "p1")
	e.must(&commandv1.PrepareSession{Workspace: "dsm", Session: second},
		seating(&eventv1.ParticipantSeated{Participant: "u1", Absent: true, Excused: true}), opening(second))
	for _, who := range []string{"p1", "u1", "g1"} {
		e.must(seating(&eventv1.ParticipantSeated{Participant: who}))
	}

	e.must(&commandv1.TakeBackOpening{Workspace: "dsm", Session: second})
	meeting := e.aggregates[aggregate.Key{Kind: aggregate.Session, ID: second}].Session
	if len(meeting.Seats) != 1 || !meeting.Seats[0].Excused || len(meeting.Guests) > 0 {
		t.Errorf("seats = %+v, guests = %+v; want only the apology", meeting.Seats, meeting.Guests)
	}
}

func TestStartAfterATrialHasNoOutcomeYet(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1"), "p1", "u1")
	e.must(agreement(groupDecides), takeBackFirst, &commandv1.TakeBackOpening{Workspace: "dsm", Session: first})

	inEarnest := agreement(groupDecides)
	inEarnest.Decision = first + ":d2"
	unreached := statesSide("u1", "family")
	unreached.UnapprovedSessions = nil
	e.must(opening(first), sit("u1"), unreached, inEarnest)
	if got := e.seat("u1").Constituency; got != "family" {
		t.Errorf("side in the attendance = %q, want the one that was corrected before the first outcome", got)
	}
}
