package durability

import (
	"os"
	"path/filepath"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The ballots before the damage are all against, so counting only those would reverse the result.
func TestDamagedSecretVoteIsNeverCountedInPart(t *testing.T) {
	t.Parallel()

	lab := openLaboratory(t)
	data := filepath.Join(t.TempDir(), "data")
	first, disk, err := lab.serve(data, true, "--demo")
	if err != nil {
		t.Fatal(err)
	}
	defer first.kill()

	const voters, against = 12, 5
	meeting := beginLife(disk, first.base, MustReadToken(t, data), 1)
	meeting.arrive(voters)
	decision := meeting.session + ":segreto"
	meeting.openVote(decision, meeting.people, true)
	for i, voter := range meeting.people {
		choice := eventv1.Choice_CHOICE_FOR
		if i < against {
			choice = eventv1.Choice_CHOICE_AGAINST
		}
		meeting.castBallot(voter, decision, choice, true)
	}
	first.kill()
	if err := meeting.unexpectedRefusals(); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(data, "log/jetstream/BOX/streams/BOX/msgs/1.blk")
	ballots, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	ballots[len(ballots)/2] ^= 1
	if err := os.WriteFile(path, ballots, 0o600); err != nil {
		t.Fatal(err)
	}

	NewLauncher(t).ExpectRefusal(data, "folder/ballots-damaged", "1.blk", "accept-loss")
	second, _, err := lab.serve(data, false, "--accept-lost-log")
	if err != nil {
		t.Fatal(err)
	}
	defer second.kill()

	// The close is refused if the start has annulled the vote already.
	Call(meeting.operator, second.base, &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, &commandv1.Receipt{})
	view := &apiv1.DecisionView{}
	Until(t, "the vote has ended", func() bool {
		MustCall(t, meeting.operator, second.base, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: decision}, view)
		return view.Phase != apiv1.DecisionPhase_DECISION_PHASE_OPEN
	})
	if !view.KeyLost || view.Tally.GetAgainst() > 0 {
		t.Errorf("key lost: %v, outcome %v, totals %v; want an annulled vote", view.KeyLost, view.Outcome, view.Tally)
	}
}
