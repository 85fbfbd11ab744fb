package clerk_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestLongWaitCountsFromTheSending(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.startClerk(nil)
	env.foundWorkspace("dsm")
	env.mustSend("dsm", &commandv1.SetAgenda{Workspace: "dsm", Session: "a:1", Items: []string{"a:i"}},
		&commandv1.OpenSession{Workspace: "dsm", Session: "a:1"})

	sealed := &eventv1.Sealed{KeyId: []byte("key-of-16-bytes!"), Version: 1, Ciphertext: []byte("words")}
	for _, id := range []string{"a:1:unsent", "a:1:old", "a:1:sent"} {
		env.mustSend("dsm", &commandv1.RecordMemberRequest{
			Workspace: "dsm", Decision: id, Item: "a:i", Wording: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}},
		})
	}
	report := func(id string, step eventv1.FollowUpStep, undo bool, ago time.Duration) {
		report := command(&commandv1.RecordFollowUp{Workspace: "dsm", Decision: id, Step: step, Undo: undo})
		report.OccurredAt = timestamppb.New(time.Now().Add(-ago))
		env.mustSend("dsm", report)
	}

	report("a:1:old", eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT, false, decision.LongWait+time.Hour)
	report("a:1:sent", eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT, false, 0)
	env.waitUntil("the sent request has a timer", func() bool { return env.timerSequence("timer.at.dsm.a:1:sent.wait") > 0 })
	if env.timerSequence("timer.at.dsm.a:1:unsent.wait") > 0 || env.waitedLong("a:1:old") {
		t.Error("an unsent request has a timer, or a wait from the past is news")
	}

	report("a:1:old", eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, false, 0)
	report("a:1:old", eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, true, 0)
	env.waitUntil("the wait is recorded after its answer was taken back", func() bool { return env.waitedLong("a:1:old") })
}

func (env *testEnv) waitedLong(decision string) bool {
	commits, err := env.log.Load(env.Context(), "dsm", "decision", decision, 0)
	if err != nil {
		env.Fatal(err)
	}
	return slices.ContainsFunc(commits, func(recorded eventlog.Recorded) bool {
		return recorded.Commit.Events[0].GetDeadlineMissed().GetLongWait()
	})
}
