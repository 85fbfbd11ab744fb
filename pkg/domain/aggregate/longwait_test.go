package aggregate_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (e evening) recordsLongWait(after time.Duration) bool {
	e.t.Helper()
	command := decidertest.Command(&commandv1.NoteMissedDeadline{Workspace: "dsm", Decision: d1, LongWait: true})
	command.OccurredAt = timestamppb.New(decidertest.Now.Add(after))

	events, err := decision.DecideIn(e.decision(d1), command, decision.Room{}, decidertest.Now.Add(after))
	if err != nil {
		e.t.Fatal(err)
	}
	if len(events) > 0 {
		e.must(command)
	}
	return len(events) > 0
}

func TestLongWaitIsRecordedOnceWhileARequestWaits(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		steps []eventv1.FollowUpStep
		want  bool
	}{
		"unsent":   {nil, false},
		"not yet":  {[]eventv1.FollowUpStep{handedOver, notYet}, true},
		"answered": {[]eventv1.FollowUpStep{handedOver, no}, false},
		"stopped":  {[]eventv1.FollowUpStep{handedOver, stopped}, false},
	} {
		t.Run(name, func(t *testing.T) {
			e := eveningWith(t, agreement(groupAdvises))
			for _, step := range test.steps {
				e.must(report("", step))
			}

			if e.recordsLongWait(decision.LongWait - time.Hour) {
				t.Error("the long wait was recorded early")
			}
			if got := e.recordsLongWait(decision.LongWait); got != test.want {
				t.Errorf("recorded = %t, want %t", got, test.want)
			}
			if e.recordsLongWait(2 * decision.LongWait) {
				t.Error("the long wait was recorded later, want at most once")
			}
		})
	}
}
