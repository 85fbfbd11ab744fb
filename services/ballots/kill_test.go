package ballots_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/testkit/longrun"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// These tests run a whole vote or questionnaire in a child process, which is killed after each step in turn. The parent
// then repeats all commands, as clients do: no ballot or answer may be lost or counted twice.

// The environment variables with the child's folder, and the step after which it is killed: a name or a number.
const childFolder, childLastStep = "BALLOTS_TEST_FOLDER", "BALLOTS_TEST_DIES_AT"

// killPlan describes a test in which a child is killed.
type killPlan struct {
	// run is the work of the child. check runs in the parent, on a server in the folder of the killed child.
	run, check func(*testServer, *testing.T)
	// steps lists the steps at whose first occurrence a child is killed. Without them, one child is killed after each
	// step of the run, which must have at least minSteps.
	steps    []string
	minSteps int
	// repeats numbers the steps that repeat an earlier one for a further person. They are tried only with EVERY_CHECK.
	repeats []int
}

// killAtSteps runs the calling test in child processes, and checks the folder after each kill.
func killAtSteps(t *testing.T, plan killPlan) {
	if dir := os.Getenv(childFolder); dir != "" {
		runChild(t, dir, plan)
		return
	}

	for i := 0; plan.steps == nil || i < len(plan.steps); i++ {
		if slices.Contains(plan.repeats, i+1) && !longrun.Enabled() {
			continue
		}

		dir, step := t.TempDir(), strconv.Itoa(i+1)
		if plan.steps != nil {
			step = plan.steps[i]
		}

		child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		child.Env = append(os.Environ(), childFolder+"="+dir, childLastStep+"="+step)
		output, err := child.CombinedOutput()
		if err == nil && plan.steps == nil && i >= plan.minSteps { // the run has no further step
			return
		}
		if err == nil || child.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
			t.Fatalf("the child ended with %v, want it killed at step %s:\n%s", err, step, output)
		}

		t.Run("step "+step, func(t *testing.T) {
			s := must(newServer(dir, serverOptions{}))(t)
			defer s.close()
			plan.check(s, t)
		})
	}
}

func runChild(t *testing.T, dir string, plan killPlan) {
	var count atomic.Int32
	ballots.SetCrashPoint(func(step string) {
		if last := os.Getenv(childLastStep); step == last || fmt.Sprint(count.Add(1)) == last {
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			select {}
		}
	})

	plan.run(must(newServer(dir, serverOptions{}))(t), t)
}

// runVote runs the vote, with the same command ids every time.
func (s *testServer) runVote(t *testing.T) {
	noError(t, errors.Join(s.openMeeting(), s.openVote(vote)))

	for i, ballot := range []struct {
		voter  string
		choice eventv1.Choice
	}{{"u1", yes}, {"u2", no}, {"u3", yes}, {"u4", yes}, {"p1", no}, {"u1", no}} { // u1 changes the ballot
		_, err := s.cast(fmt.Sprintf("ballot-%012d", i), ballot.voter, ballot.choice)
		if replacedAndClosed := i == 0 && decider.CodeOf(err) == "decision/not-open"; !replacedAndClosed {
			noError(t, err)
		}
	}

	noError(t, s.closeVote(vote, "the-close-of-the-vote"))
}

func TestVoteSurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()
	repeats := []int{4, 5, 6}
	killAtSteps(t, killPlan{run: (*testServer).runVote, minSteps: 11, repeats: repeats, check: func(s *testServer, t *testing.T) {
		if s.replayVote(t).Phase == decision.Closed { // before any request: the start alone must destroy the key
			wantEqual(t, "the key of the closed vote is gone after the start", s.keyIsGone(vote), true)
		}

		s.runVote(t)
		result := s.wantResult(t, 2, 3)
		wantEqual(t, "outcome", result.Outcome, eventv1.Outcome_OUTCOME_REJECTED)
		wantEqual(t, "receipts", len(result.Opened.GetReceipts()), 5)
		waitUntil(t, "ballots and key are gone", func() bool { return len(s.sealedBallots(t)) == 0 && s.keyIsGone(vote) })
	}})
}
