package aggregate_test

import (
	"crypto/sha256"
	"strconv"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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

func answerAfterReading(e evening, id, link string) *commandv1.Command {
	reply := byLink(yes, link)
	reply.GetAnswerConfirmation().Decision, reply.GetAnswerConfirmation().WordingSequence = id, e.decision(id).Worded.Seq
	return reply
}

func TestLinkFollowsACorrectedWording(t *testing.T) {
	t.Parallel()
	vote := hands(nil)
	vote.LastWord = groupAdvises
	e := closedEvening(t, vote)
	corrected := secondRequest()
	corrected.InPlaceOf = d1

	e.must(letterWith("a", "secret", d1), corrected)
	if !decision.NeedsLetter(e.decision(d2)) {
		t.Error("the corrected wording needs no letter, want it sent again")
	}
	e.must(answerAfterReading(e, d2, "secret"))
	if got := e.decision(d2).Progress(); got != decision.LabelAccepted {
		t.Errorf("label of the corrected request = %s, want accepted", got)
	}
}

func TestAnswerToEarlierWordsIsRefused(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(letterWith("a", "first", d1))
	fromOpenPage := answerAfterReading(e, d1, "first")

	e.must(changedTo(groupAdvises))
	e.try(t, fromOpenPage).Refused("decision/reworded-since")
	e.try(t, byLink(yes, "first")).Refused("decision/reworded-since")
	e.try(t, report("", yes)).Refused("decision/send-again")
	e.try(t, report("csm:s1", yes)).Refused("decision/send-again")
	finalAct := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}
	e.try(t, &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: finalAct}).Refused("decision/send-again")

	e.must(letterWith("b", "second", d1))
	e.try(t, byLink(yes, "first")).Refused("decision/reworded-since")
	e.must(byLink(yes, "second"))
	e.wantLabel(decision.LabelAccepted)
}

func TestRewordedRequestKeepsItsFirstSending(t *testing.T) {
	t.Parallel()
	const later = -10 * 24
	e := closedEvening(t, agreement(groupAdvises))
	e.must(letterWith("a", "first", d1), changedTo(groupAdvises))
	was, reminder := *e.decision(d1).Request(), letterWith("b", "second")
	reminder.Reminders = []string{d1}
	e.try(t, reminder).Refused("initiative/letter-outdated")

	e.must(hoursAgo(later, letterWith("b", "second", d1)))
	if is := e.decision(d1).Request(); !is.SentAt.Equal(was.SentAt) || is.Due != was.Due || decision.NeedsLetter(e.decision(d1)) {
		t.Errorf("request after the second letter = %+v, want it sent, with the days of %+v", is, was)
	}

	e.must(takeBackLetter("b"))
	if !e.decision(d1).MustBeSentAgain() {
		t.Error("the request counts as sent after its second letter was taken back")
	}
}

func TestMeetingCorrectsWhatItHasOnlyHandedOver(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.must(report("csm:s1", handedOver), changedTo(groupAdvises), report("csm:s1", yes), changedTo(groupAdvises))
	e.wantLabel(decision.LabelAccepted)

	e = eveningWith(t, agreement(groupAdvises))
	e.must(letterWith("a", "first", d1), report("csm:s1", yes))
	e.try(t, changedTo(groupAdvises)).Refused("decision/wording-fixed")
}

func TestReopenedMeetingCannotRewordWhatAnotherHeardAnswered(t *testing.T) {
	t.Parallel()
	e := eveningWith(t, agreement(groupAdvises))
	e.beginSecondMeeting()
	e.must(report("csm:s2", yes), reopenEvening)
	e.try(t, changedTo(groupAdvises)).Refused("decision/wording-fixed")
}

func TestAnswerStaysWithTheWordsThatWereAnswered(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, agreement(groupAdvises))
	corrected := secondRequest()
	corrected.InPlaceOf = d1
	e.must(letterWith("a", "secret", d1), byLink(yes, "secret"), corrected)

	if e.history(d1).Answer == nil || !decision.Counts(e.decision(d1)) {
		t.Error("the answered words have lost their answer, or left the figures")
	}
	if got := e.decision(d2).Progress(); got != decision.LabelUnsent {
		t.Errorf("label of the new words = %s, want unsent", got)
	}
	e.try(t, takeBackLetter("a")).Refused("initiative/letter-answered")
}

func TestAnswerWithoutALetterStaysWithItsWords(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, agreement(groupAdvises))
	corrected := secondRequest()
	corrected.InPlaceOf = d1
	e.must(report("", yes), corrected)

	if e.history(d1).Answer == nil || e.history(d2).Answer != nil {
		t.Error("the yes has moved to words that no one answered")
	}
}

func TestTypingErrorIsMendedOnceTheAnswerIsTakenBack(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, agreement(groupAdvises))
	e.must(report("", yes))
	e.try(t, changedTo(groupAdvises)).Refused("decision/wording-fixed")

	e.must(&commandv1.TakeBackStep{Workspace: "dsm", Decision: d1, Sequence: e.history(d1).Answer.Seq})
	e.must(changedTo(groupAdvises), report("", yes))
	e.wantLabel(decision.LabelAccepted)
}
