package durability

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	ballotsFile  = "log/jetstream/BOX/streams/BOX/msgs/1.blk"
	killedVote   = LifeSession + ":segreto"
	votesAgainst = 5
	votesFor     = 7
)

func TestDamagedSecretBallots(t *testing.T) {
	t.Parallel()

	killed, meeting := killDuringSecretVote(t)
	copyOfFolder := func(t *testing.T) (*Launcher, string) {
		launch, data := NewLauncher(t), filepath.Join(t.TempDir(), "data")
		launch.MustRun("cp", "-a", killed, data)
		return launch, data
	}
	expectAnnulled := func(t *testing.T, launch *Launcher, data string, args ...string) {
		t.Helper()
		view := closeKilledVote(t, meeting, launch.Start(data, args...))
		if !view.KeyLost || view.Tally.GetAgainst() > 0 {
			t.Errorf("key lost: %v, outcome %v, totals %v; want an annulled vote", view.KeyLost, view.Outcome, view.Tally)
		}
	}

	t.Run("a vote is never counted in part", func(t *testing.T) {
		launch, data := copyOfFolder(t)
		rewriteBallots(t, data, flipMiddleBit)
		ofFileSystem := filepath.Join(data, datadir.BallotsFolder, "lost+found")
		launch.MustRun("mkdir", "-m", "700", ofFileSystem)

		launch.ExpectRefusal(data, "folder/ballots-damaged", "1.blk", "accept-loss")
		expectAnnulled(t, launch, data, "--accept-lost-ballots")
		if _, err := os.Stat(ofFileSystem); err != nil {
			t.Errorf("the folder of the keys was removed, though it may be a mount point: %v", err)
		}
	})

	for name, lose := range map[string]func(ballots []byte) []byte{
		"a flipped bit in the last ballot": func(ballots []byte) []byte {
			ballots[len(ballots)-20] ^= 1
			return ballots
		},
		"a cut between two ballots": func(ballots []byte) []byte { return ballots[:len(ballots)/3*2] },
		"no first ballots":          func(ballots []byte) []byte { return ballots[len(ballots)/3:] },
		"an empty file":             func([]byte) []byte { return nil },
		"zeros in place of the second half": func(ballots []byte) []byte {
			clear(ballots[len(ballots)/2:])
			return ballots
		},
	} {
		for _, isAfterStop := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, after a clean stop: %t", name, isAfterStop), func(t *testing.T) {
				launch, data := copyOfFolder(t)
				if isAfterStop {
					launch.Start(data).Stop()
				}
				rewriteBallots(t, data, lose)

				for range 2 { // the first attempt must not make the loss invisible
					ExpectTexts(t, "the start", launch.FailedStart(data), "(folder/ballots-missing)", "accept-loss")
				}
				expectAnnulled(t, launch, data, "--accept-lost-ballots")
			})
		}
	}

	t.Run("each loss needs its own acceptance", func(t *testing.T) {
		launch, data := copyOfFolder(t)
		launch.Start(data).Stop() // signs the checkpoint that shows the loss of the log
		rewriteBallots(t, data, flipMiddleBit)
		launch.MustRun("rm", "-r", filepath.Join(data, "log/jetstream/LOG/streams/LOG_"+DSM))

		for flag, code := range map[string]string{
			"--accept-lost-log": "folder/ballots-damaged", "--accept-lost-ballots": "folder/log-shorter",
		} {
			launch.ExpectRefusalDespite(flag, data, code)
		}
		launch.Start(data, "--accept-lost-log", "--accept-lost-ballots").Stop()
	})

	for name, tail := range map[string]func(ballots []byte) []byte{
		"a few bytes":     func(ballots []byte) []byte { return ballots[:7] },
		"half a message":  func(ballots []byte) []byte { return ballots[:60] },
		"a page of zeros": func([]byte) []byte { return make([]byte, 4096) },
	} {
		t.Run("a crash that leaves "+name+" costs nothing, also at the second start", func(t *testing.T) {
			launch, data := copyOfFolder(t)
			rewriteBallots(t, data, func(ballots []byte) []byte { return slices.Concat(ballots, tail(ballots)) })
			launch.Start(data).Stop()

			tally := closeKilledVote(t, meeting, launch.Start(data)).Tally
			if tally.GetFor() != votesFor || tally.GetAgainst() != votesAgainst {
				t.Errorf("totals = %v, want %d to %d", tally, votesFor, votesAgainst)
			}
		})
	}
}

// The first ballots are all against, so counting only those before some damage would reverse the result.
func killDuringSecretVote(t *testing.T) (data string, meeting *life) {
	t.Helper()

	data = filepath.Join(t.TempDir(), "data")
	server, disk, err := openLaboratory(t).serve(data, true, "--demo")
	if err != nil {
		t.Fatal(err)
	}
	defer server.kill()

	meeting = beginLife(disk, server.base, MustReadToken(t, data), 1)
	meeting.arrive(votesAgainst + votesFor)
	meeting.openVote(killedVote, meeting.people, true)
	for i, voter := range meeting.people {
		choice := eventv1.Choice_CHOICE_FOR
		if i < votesAgainst {
			choice = eventv1.Choice_CHOICE_AGAINST
		}
		meeting.castBallot(voter, killedVote, choice, true)
	}
	if err := meeting.unexpectedRefusals(); err != nil {
		t.Fatal(err)
	}
	return data, meeting
}

func flipMiddleBit(ballots []byte) []byte {
	ballots[len(ballots)/2] ^= 1
	return ballots
}

func rewriteBallots(t *testing.T, data string, change func(ballots []byte) []byte) {
	t.Helper()

	path := filepath.Join(data, ballotsFile)
	ballots, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, change(ballots), 0o600); err != nil {
		t.Fatal(err)
	}
}

func closeKilledVote(t *testing.T, meeting *life, server *ServerProcess) *apiv1.DecisionView {
	t.Helper()

	// The close is refused if the start has annulled the vote already.
	Call(meeting.operator, server.URL, &commandv1.CloseVoting{Workspace: DSM, Decision: killedVote}, &commandv1.Receipt{})
	view := &apiv1.DecisionView{}
	Until(t, "the vote has ended", func() bool {
		MustCall(t, meeting.operator, server.URL, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: killedVote}, view)
		return view.Phase != apiv1.DecisionPhase_DECISION_PHASE_OPEN
	})
	return view
}
