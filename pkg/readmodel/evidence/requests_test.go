package evidence_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRequestsAreCountedByWhatFollowed(t *testing.T) {
	t.Parallel()

	type counts = evidence.RequestCounts
	after := func(steps ...eventv1.FollowUpStep) func(liveItem) {
		return func(i liveItem) {
			i.send()
			for n, step := range steps {
				i.report(fmt.Sprint("2026-01-1", n), step, "")
			}
		}
	}
	ask := func(i liveItem) {
		i.agree(&commandv1.RecordAgreement{OpenQuestion: true, LastWord: eventv1.LastWord_LAST_WORD_ADVICE})
		i.report("2026-01-06", handedOver, "")
	}

	for name, test := range map[string]struct {
		settle func(liveItem)
		want   counts
	}{
		"the group's own decision": {liveItem.decide, counts{}},
		"another body is asked":    {func(i liveItem) { i.agree(&commandv1.RecordAgreement{OtherBody: someWords}) }, counts{}},
		"unsent":                   {liveItem.advise, counts{Unsent: 6}},
		"sent":                     {after(), counts{Waiting: 6}},
		"granted":                  {after(yes), counts{Yes: 6}},
		"granted and done":         {after(yes, done), counts{Yes: 6, Done: 6}},
		"granted in part and done": {after(inPart, done), counts{InPart: 6, Done: 6}},
		"done, and then refused":   {after(yes, done, no), counts{No: 6}},
		"the group stops waiting":  {after(stopped), counts{Unanswered: 6}},
		"called off":               {func(i liveItem) { i.send(); i.callOff("2026-01-10", "") }, counts{CalledOff: 6}},
		"an open question":         {ask, counts{Waiting: 6}},
		"an answered question":     {func(i liveItem) { ask(i); i.report("2026-01-10", answered, "") }, counts{QuestionsAnswered: 6}},
	} {
		got := liveMeeting(t, test.settle).reading().PeriodData(evidence.Strict, anyTime, anyTime, endOfYear).Requests
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestTimelyEndOfARequestIsNoFinding(t *testing.T) {
	t.Parallel()

	for name, settle := range map[string]func(liveItem){
		"called off before it had to be sent": func(i liveItem) { i.advise(); i.callOff("2026-01-10", "") },
		"the management answers once": func(i liveItem) {
			i.agree(&commandv1.RecordAgreement{LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT, Confirmer: "p1"})
			i.w.actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT, Participant: "p1"}
			i.on("2026-01-10", &commandv1.AnswerConfirmation{Workspace: "dsm", Decision: i.decision, Step: yes})
			i.w.actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
		},
	} {
		if got := liveMeeting(t, settle).followUpFigures(endOfYear).Findings; got != "" {
			t.Errorf("%s: findings %q, want none", name, got)
		}
	}
}
