package decision_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	noteTaker   = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR, Participant: "p1"}
	byAgreement = &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}
)

func sameID(id string) string { return id }

// outcomeOf is an adopted outcome that the note-taker recorded in a meeting. u6 was away, and u7 only listened.
func outcomeOf(t *testing.T, terms *eventv1.Charter, later ...proto.Message) decidertest.Scenario[decision.State] {
	t.Helper()
	people := append(voters("u1", "u2", "u3", "u4", "u5", "f1", "p1", "p2"), voter("u6", away), voter("u7", withStanding(informed)))
	return decidertest.For(t, rules).Given(
		decidertest.By(noteTaker, posed, &eventv1.CharterWritten{Charter: terms}, open(people...), &eventv1.VotingClosed{Outcome: adopted}),
	).Given(later...)
}

func TestCountOfAnswersTellsOnlyLargeTotals(t *testing.T) {
	t.Parallel()

	const few, many = eventv1.UsersConfirmation_USERS_CONFIRMATION_FEW, eventv1.UsersConfirmation_USERS_CONFIRMATION_MANY
	type counted = eventv1.AgreementAnswersCounted
	totals := func(confirmed, denied uint32) *eventv1.AgreementAnswers {
		return &eventv1.AgreementAnswers{Confirmed: &confirmed, Denied: &denied, AnyDenied: denied > 0}
	}
	noTotals, onlyDenied := &eventv1.AgreementAnswers{}, &eventv1.AgreementAnswers{AnyDenied: true}

	// A minus marks a denial.
	for answers, want := range map[string]*counted{
		"p2":              {Answers: noTotals},
		"u1":              {Answers: noTotals, StrictUsers: few, BroadUsers: few},
		"u1 u1 u6 u7 p1":  {Answers: noTotals, StrictUsers: few, BroadUsers: few},
		"u1 f1":           {Answers: noTotals, StrictUsers: few, BroadUsers: few, TwoBroadUsers: true},
		"-u1 u1 u2":       {Answers: noTotals, StrictUsers: few, BroadUsers: few, TwoStrictUsers: true, TwoBroadUsers: true},
		"u1 u2 u3 u4 f1":  {Answers: totals(5, 0), StrictUsers: few, BroadUsers: many, TwoStrictUsers: true, TwoBroadUsers: true},
		"u1 u2 u3 -u4":    {Answers: onlyDenied},
		"u1 u2 u3 u4 -p2": {Answers: totals(4, 1)},
	} {
		t.Run(answers, func(t *testing.T) {
			agreement, count := outcomeOf(t, &eventv1.Charter{Rule: byAgreement}), &commandv1.CountAgreementAnswers{}
			for word := range strings.FieldsSeq(answers) {
				person, denies := strings.CutPrefix(word, "-")
				answer := &eventv1.Sealed{KeyId: fmt.Append(nil, "key", len(count.Answers))}
				agreement = agreement.Given(&eventv1.AgreementAnswered{Answer: answer})
				count.Answers, want.DestroyedKeys = append(count.Answers, decision.AnswerText(person, !denies)), append(want.DestroyedKeys, answer.KeyId)
			}

			agreement.When(count).Then(want)
			agreement.Given(want).When(count).Then()
			agreement.When(&commandv1.CountAgreementAnswers{}).Refused("decision/answers-changed")
		})
	}
}

func TestOnlyThoseWhoAgreedCanAnswer(t *testing.T) {
	t.Parallel()

	answer := func(person string) *commandv1.AnswerAgreement {
		return &commandv1.AnswerAgreement{Participant: person, Answer: words}
	}
	agreement := outcomeOf(t, &eventv1.Charter{Rule: byAgreement})
	agreement.When(answer("u1")).Then(&eventv1.AgreementAnswered{Answer: sealed})
	for _, person := range []string{"p1", "u6", "u7", "f2"} {
		agreement.When(answer(person)).Refused("decision/not-yours-to-answer")
	}

	agreement.When(&commandv1.AnswerAgreement{Participant: "u1"}).Refused("command/malformed")
	agreement.When(&commandv1.AnswerAgreement{Participant: "u1", Answer: words, Version: 99}).Refused("decision/agreement-changed")
	agreement.When(&commandv1.AnswerAgreement{Participant: "u1", Answer: words, Version: 1}).Then(&eventv1.AgreementAnswered{Answer: sealed})
	decidertest.For(t, rules).Given(decidertest.By(importer, posed, charter(byAgreement), open(voter("u1")), closed)).
		When(answer("u1")).Refused("decision/takes-no-answers")
	agreement.Given(&eventv1.AgreementAnswersCounted{}).When(answer("u1")).Refused("decision/takes-no-answers")
	outcomeOf(t, &eventv1.Charter{Rule: simple}).When(answer("u1")).Refused("decision/takes-no-answers")
}

func TestDoubtAmongFewIsWarnedOf(t *testing.T) {
	t.Parallel()

	const done, seen = eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
	for name, test := range map[string]struct {
		step proto.Message
		want bool
	}{
		"another person called it done": {&eventv1.ActRecorded{Kind: done, By: "p2"}, false},
		"one of them called it done":    {&eventv1.ActRecorded{Kind: done, By: "u1"}, true},
		"one of them has seen it":       {&eventv1.ActRecorded{Kind: seen, By: "u1"}, true},
		"one of them wrote it down":     {decidertest.By(participantActor("u1"), act(done)), true},
		"one of them only began it":     {&eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_BEGUN, By: "u1"}, false},
	} {
		s := outcomeOf(t, &eventv1.Charter{Rule: byAgreement}, test.step).State()
		if got := decision.FewCanDoubt(s, []string{"u1", "u2", "u3", "u4", "u5"}, sameID); got != test.want {
			t.Errorf("five are signed in, and %s: warned: %t, want %t", name, got, test.want)
		}
	}
}

func TestWhoRewordsAnAgreementCannotConfirmIt(t *testing.T) {
	t.Parallel()

	s := outcomeOf(t, ownDecision).State()
	s.LateChanges = make([]decision.LateChange, 1)
	s.LateChanges[0].By = "p2"
	if writer, other := s.MayAnswer("p2", sameID), s.MayAnswer("u1", sameID); writer || !other {
		t.Errorf("its writer may answer: %t, and another member: %t; want false and true", writer, other)
	}
}
