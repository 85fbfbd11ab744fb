package decision_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRequest_WaitsFromItsSending(t *testing.T) {
	t.Parallel()

	type progress struct {
		SentAt, StoppedAt time.Time
		Due               string
		Unsent            bool
	}
	const twoDays = 48 * time.Hour
	atClose, afterTwoDays := decidertest.Now, decidertest.Now.Add(twoDays)
	tenDaysAfter := func(start time.Time) string { return start.AddDate(0, 0, 10).Format(time.DateOnly) }
	terms := func(confirmer string, fromSending bool) proto.Message {
		return &eventv1.CharterWritten{Charter: &eventv1.Charter{
			Rule: simple, Ratification: eventv1.Ratification_RATIFICATION_MERIT,
			Confirmer: confirmer, ConfirmWithinDays: 10, ConfirmFromSending: fromSending,
		}}
	}
	handedOver, givenUp := later(twoDays, act(sent)), later(twoDays, act(stoppedWaiting))

	for name, test := range map[string]struct {
		terms proto.Message
		steps []proto.Message
		want  progress
	}{
		"not handed over": {terms("", true), nil, progress{Unsent: true}},
		"handed over": {terms("", true), []proto.Message{handedOver},
			progress{SentAt: afterTwoDays, Due: tenDaysAfter(afterTwoDays)}},
		"a member has it from the close": {terms("dir", true), []proto.Message{handedOver},
			progress{SentAt: atClose, Due: tenDaysAfter(atClose)}},
		"older terms count from the close": {terms("", false), []proto.Message{handedOver},
			progress{SentAt: afterTwoDays, Due: tenDaysAfter(atClose)}},
		"given up":           {terms("", true), []proto.Message{givenUp}, progress{StoppedAt: afterTwoDays, Unsent: true}},
		"answered after all": {terms("", true), []proto.Message{givenUp, later(twoDays, act(finalAct))}, progress{}},
	} {
		request := given(t, test.terms, open(), closed).Given(test.steps...).State().Request()
		got := progress{request.SentAt, request.StoppedAt, request.Due, request.Unsent}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}

	if request := given(t, terms("dir", true), open(), closedWith(rejected, 0, 0, 1)).State().Request(); request != nil {
		t.Errorf("a rejected proposal has the request %+v, want none", request)
	}
}

func TestGroupCannotMoveTheTimeForAnAnswer(t *testing.T) {
	t.Parallel()

	for _, days := range []uint32{1, 365} {
		unsent := outcomeOf(t, &eventv1.Charter{Rule: byAgreement, OnlyAdvises: true, ConfirmFromSending: true, ConfirmWithinDays: days})
		unsent.When(asFacilitator(&commandv1.RequestConfirmation{Due: "2030-01-01"})).Refused("decision/answer-day-fixed")
	}
}
