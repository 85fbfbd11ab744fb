package aggregate_test

import (
	"crypto/sha256"
	"strconv"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func letterWith(id, secret string, requests ...string) *commandv1.SendLetter {
	hash := sha256.Sum256([]byte(secret))
	return &commandv1.SendLetter{Workspace: "dsm", Initiative: "csm", Letter: id, Requests: requests, LinkHash: hash[:]}
}

func takeBackLetter(id string) proto.Message {
	return &commandv1.TakeBackLetter{Workspace: "dsm", Initiative: "csm", Letter: id}
}

func secondRequest() *commandv1.RecordAgreement {
	request := agreement(groupAdvises)
	request.Decision = d2
	return request
}

func TestLetterSendsAllOrNothing(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.try(t, letterWith("a", "secret")).Refused("command/malformed")
	e.try(t, letterWith("a", "secret", d1, d1)).Refused("command/malformed")
	e.try(t, letterWith("a", "secret", d1, d2)).Refused("initiative/letter-outdated")
	e.wantLabel(decision.LabelUnsent)

	e.must(secondRequest(), letterWith("a", "secret", d2, d1))
	e.wantLabel(decision.LabelWaiting)
	e.try(t, letterWith("b", "other", d1)).Refused("initiative/letter-outdated")
}

func TestLetterHasALimit(t *testing.T) {
	t.Parallel()
	letter := letterWith("a", "secret")
	for i := range aggregate.MaxLetterRequests + 1 {
		letter.Requests = append(letter.Requests, d1+strconv.Itoa(i))
	}
	eveningWith(t, agreement(groupAdvises)).try(t, letter).Refused("command/too-many")
}

func TestOtherBodiesGetNoLink(t *testing.T) {
	t.Parallel()
	toTown := agreement(groupAdvises)
	toTown.OtherBody = reason
	e := eveningWith(t, toTown)
	e.must(secondRequest())

	letter := letterWith("a", "secret", d1)
	e.try(t, letter).Refused("initiative/letter-addressee")
	e.try(t, letterWith("a", "secret", d1, d2)).Refused("initiative/letter-addressee")
	letter.LinkHash = nil
	e.must(letter)
}

func TestLinkAnswersOnlyItsOwnLetter(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(secondRequest(), letterWith("a", "first", d1), letterWith("b", "other", d2), letterWith("a", "reprint"))
	e.try(t, byLink(no, "other")).Refused("decision/not-yours-to-confirm")
	e.must(byLink(notYet, "first"), byLink(notYet, "reprint"))

	e.must(&commandv1.RevokeLetterLink{Workspace: "dsm", Initiative: "csm", Letter: "a"})
	e.try(t, byLink(no, "first")).Refused("decision/not-yours-to-confirm")
	e.try(t, byLink(no, "reprint")).Refused("decision/not-yours-to-confirm")
	e.wantLabel(decision.LabelWaiting)
}

func TestRemindingAndReprintingRestartNoClock(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	reminder := letterWith("b", "second")
	reminder.Reminders = []string{d1}
	e.must(letterWith("a", "first", d1))
	firstSeq := e.decision(d1).Acts[0].Seq

	e.must(letterWith("a", "reprint", d1), reminder, takeBackLetter("b"))
	if acts := e.decision(d1).Acts; len(acts) != 1 || acts[0].Seq != firstSeq {
		t.Errorf("acts = %v, want only the first sending", acts)
	}
	e.must(reminder, byLink(yes, "second"))
}

func TestLetterIsUndoneUntilAnAnswer(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(letterWith("a", "first", d1), takeBackLetter("a"))
	e.wantLabel(decision.LabelUnsent)
	e.try(t, takeBackLetter("a")).Refused("initiative/letter-unknown")

	e.must(letterWith("b", "second", d1))
	e.try(t, byLink(yes, "first")).Refused("decision/not-yours-to-confirm")
	e.must(report("", yes))
	e.try(t, takeBackLetter("b")).Refused("initiative/letter-answered")
	e.try(t, &commandv1.TakeBackStep{Workspace: "dsm", Decision: d1, Sequence: e.history(d1).Sending.Seq}).
		Refused("decision/step-of-another")
}

func TestLetterGivesADormantOpinionItsDay(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	terms := e.decision(d1).Charter
	terms.ConfirmFromSending, terms.ConfirmWithinDays = false, 0
	want := decision.AnswerDueIfSent(e.decision(d1), decidertest.Now)

	e.must(letterWith("a", "first", d1))
	if got := e.decision(d1).Request().Due; got != want || got == "" {
		t.Errorf("day for the answer = %q, want %q", got, want)
	}
	e.must(takeBackLetter("a"))
	if request := e.decision(d1).Request(); !request.Dormant || request.Due != "" {
		t.Errorf("request after the undo = %+v, want a dormant one without a day", request)
	}
}

func TestLinkFollowsACorrectedWording(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, agreement(groupAdvises))
	corrected, answer := secondRequest(), byLink(yes, "secret")
	corrected.InPlaceOf, answer.GetAnswerConfirmation().Decision = d1, d2

	e.must(letterWith("a", "secret", d1), byLink(no, "secret"), corrected)
	e.must(&commandv1.RequestConfirmation{Workspace: "dsm", Decision: d2, Sent: true}, answer) // as a released program does
	if got := e.decision(d2).Progress(); got != decision.LabelAccepted {
		t.Errorf("label of the corrected request = %s, want accepted", got)
	}
}
