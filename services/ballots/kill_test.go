package ballots_test

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"syscall"
	"testing"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// These tests run a whole vote or questionnaire in a child process, which is killed after each step in turn. The parent
// then repeats all commands, as clients do: no ballot or answer may be lost or counted twice.

const (
	childFolder = "BALLOTS_TEST_FOLDER"
	childDiesAt = "BALLOTS_TEST_DIES_AT"
	// childAsks runs a questionnaire instead of a vote. With the value wholeAnswers, its answers are also in files.
	childAsks, wholeAnswers = "BALLOTS_TEST_ASKS", "whole"
	// childInfluence runs a period of perceived influence, and counts only the steps of its close.
	childInfluence = "BALLOTS_TEST_INFLUENCE"
	// childBlind runs a blind vote, and counts only the first occurrence of each of blindSteps.
	childBlind = "BALLOTS_TEST_BLIND"
)

// blindSteps are few, because each child generates an RSA key.
var blindSteps = []string{"paper taken", "ballot"}

// closingSteps are the points where a crash can interrupt a close.
var closingSteps = []string{"marker", "next key", "recorded", "key destroyed", "purged"}

func TestMain(m *testing.M) {
	if dir := os.Getenv(childFolder); dir != "" {
		at, _ := strconv.Atoi(os.Getenv(childDiesAt))
		closed := 0

		ballots.Steps(func(step string) {
			if os.Getenv(childInfluence) != "" {
				if !slices.Contains(closingSteps, step) {
					return
				}
				if closed++; closed > len(closingSteps) { // the next period closes
					os.Exit(0)
				}
			}

			if os.Getenv(childBlind) != "" {
				if len(blindSteps) == 0 || step != blindSteps[0] {
					return
				}
				blindSteps = blindSteps[1:]
			}

			if at--; at == 0 {
				_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
				select {}
			}
		})

		w, err := openWorld(dir, 1)
		if run := (*world).runVote; err == nil {
			switch {
			case os.Getenv(childAsks) == wholeAnswers:
				run = (*world).runWholeAnswers
			case os.Getenv(childAsks) != "":
				run = (*world).runQuestionnaire
			case os.Getenv(childBlind) != "":
				run = (*world).runBlindVote
			case os.Getenv(childInfluence) != "":
				run = (*world).runInfluence
			}

			err = run(w)
		}

		if err != nil {
			fmt.Println(err)
			os.Exit(1)
		}

		os.Exit(0)
	}

	os.Exit(m.Run())
}

// runVote runs the vote, with the same command ids every time.
func (w *world) runVote() error {
	if err := w.openMeetingAndVote(majority); err != nil {
		return err
	}

	for i, b := range []struct {
		who string
		c   eventv1.Choice
	}{{"u1", yes}, {"u2", no}, {"u3", yes}, {"u4", yes}, {"p1", no}, {"u1", no}} { // u1 changes the ballot
		if _, err := w.cast(fmt.Sprintf("ballot-%012d", i), b.who, b.c); err != nil {
			if i == 0 && decider.CodeOf(err) == "decision/not-open" { // replaced earlier, and the vote is already closed
				continue
			}
			return fmt.Errorf("ballot %d: %w", i, err)
		}
	}

	return w.closeVote("the-close-of-the-vote")
}

// killAtEveryStep runs a child that is killed after one step more each time, and then calls check on its folder. It ends
// when the child does before the step.
func killAtEveryStep(t *testing.T, fewest int, check func(step int, w *world), environment ...string) {
	t.Helper()

	for step := 1; ; step++ {
		dir := t.TempDir()
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), childFolder+"="+dir, childDiesAt+"="+strconv.Itoa(step))
		cmd.Env = append(cmd.Env, environment...)

		said, err := cmd.CombinedOutput()
		if err == nil {
			if step < fewest {
				t.Errorf("only %d steps", step-1)
			}
			return
		}

		if cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
			t.Fatalf("step %d: %v\n%s", step, err, said)
		}

		w, err := openWorld(dir, 1)
		ok(t, err)
		check(step, w)
		w.close()
	}
}

func TestVoteSurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()

	killAtEveryStep(t, 12, func(step int, w *world) {
		// checked before any request: the start alone must destroy the key
		if d, err := w.state(); err != nil || d.Phase == decision.Closed && !noKeyLeft(w) {
			t.Errorf("after step %d a start serves with the key of a vote that is over: %v", step, err)
		}
		if err := w.runVote(); err != nil {
			t.Errorf("after step %d: %v", step, err)
		}

		d, err := w.state()
		ok(t, err)

		if d.Phase != decision.Closed || d.Outcome != eventv1.Outcome_OUTCOME_REJECTED || d.Tally.GetFor() != 2 || d.Tally.GetAgainst() != 3 || len(d.Opened.Receipts) != 5 {
			t.Errorf("after step %d: %v %v %v", step, d.Phase, d.Tally, d.Opened)
		}

		eventually(t, func() bool { return boxesEmpty(w) && noKeyLeft(w) })
	})
}
