package ballots_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/storage/failedwrites"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestElevenPeopleVoteInSecret(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	receipts, ids := map[string]string{}, map[string]string{}
	for i, voter := range participants {
		ids[voter] = newID()
		receipts[voter] = must(s.cast(ids[voter], voter, []eventv1.Choice{yes, no}[i%2]))(t) // six for, five against
	}

	wantEqual(t, "receipt of a repeated ballot", must(s.cast(ids["u1"], "u1", yes))(t), receipts["u1"])
	changed := must(s.cast(newID(), "u1", no))(t)
	wantEqual(t, "receipt of a delayed copy of the replaced one", must(s.cast(ids["u1"], "u1", yes))(t), receipts["u1"])

	noError(t, s.sendAll(seatCommand("u7")))
	must(s.cast(newID(), "u7", no))(t)
	wantEqual(t, "turnout", s.turnout(t, "u1", "u9"),
		&ballotsv1.TurnoutResponse{Ballots: 12, Receipts: []string{changed, ""}})
	if open := s.replayVote(t); len(open.Ballots) > 0 || open.Secret != nil {
		t.Errorf("the log has %v and %v before the close, want nothing of the ballots", open.Ballots, open.Secret)
	}

	for range 2 { // closing again changes nothing
		noError(t, s.closeVote(vote, newID()))
	}
	result := s.wantResult(t, 5, 7)
	wantEqual(t, "outcome", result.Outcome, eventv1.Outcome_OUTCOME_REJECTED)
	wantEqual(t, "people who took part", len(result.Opened.TookPart), 12)
	if !slices.ContainsFunc(result.Opened.Receipts, func(r []byte) bool { return hex.EncodeToString(r) == changed }) {
		t.Errorf("receipts = %x, want %s among them", result.Opened.Receipts, changed)
	}

	wantEqual(t, "receipt of a ballot repeated after the close", must(s.cast(ids["u2"], "u2", no))(t), receipts["u2"])
	wantRefusal(t, errorOf(s.cast(newID(), "u2", yes)), "decision/not-open")
	s.wantNothingLeft(t)
}

func TestOnlyElectorsCanCastABallot(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	wantRefusal(t, errorOf(s.cast(newID(), "u7", yes)), "decision/not-in-electorate") // enrolled, but not present

	ballot := &commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: "u1", Choice: yes}
	wantRefusal(t, errorOf(s.send(newID(), facilitator, ballot)), "decision/not-your-ballot")

	toLedger := decidertest.Asked(asParticipant("u1"), ballot)
	toLedger.Id = newID()
	batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{toLedger}}
	wantRefusal(t, errorOf(bus.Call(t.Context(), s.gateway, ledgercall.Commands("dsm"), batch)), "command/not-for-the-log")
}

func TestCancellingAVoteDestroysItsKey(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	must(s.cast(newID(), "u1", yes))(t)

	noError(t, s.sendAll(&commandv1.CancelVoting{Workspace: "dsm", Decision: vote, Reason: sealedText}))
	wantRefusal(t, errorOf(s.cast(newID(), "u2", yes)), "decision/cancelled")
	waitUntil(t, "the ballots are purged", func() bool { return len(s.sealedBallots(t)) == 0 })
	s.wantNothingLeft(t)
}

func TestVoteWithLostKeyIsAnnulled(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	must(s.cast(newID(), "u1", yes))(t)

	s.loseKeys(t)
	wantRefusal(t, errorOf(s.cast(newID(), "u2", yes)), "ballots/key-lost")
	wantEqual(t, "phase", s.replayVote(t).Phase, decision.Cancelled)
	wantEqual(t, "the log says that the key is lost", s.replayVote(t).KeyLost, true)
	s.wantNothingLeft(t)
}

// An outside NATS server can lose messages while the service runs. A later ballot must not hide that.
func TestVoteThatLostABallotIsNotCounted(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	t.Cleanup(failedwrites.Watch(s.serviceConn, bus.Ballots))
	for _, voter := range []string{"u1", "u2", "u2"} {
		must(s.cast(newID(), voter, yes))(t)
	}

	conn := must(s.bus.Connect(bus.Box))(t)
	defer conn.Close()
	stream := must(must(jetstream.New(conn))(t).Stream(t.Context(), "BOX"))(t)
	noError(t, stream.Purge(t.Context(), jetstream.WithPurgeKeep(1)))

	must(s.cast(newID(), "u3", yes))(t)
	wantRefusal(t, s.closeVote(vote, newID()), "ballots/missing")
	wantEqual(t, "phase", s.replayVote(t).Phase, decision.Open)
	wantRefusal(t, failedwrites.Check(t.Context(), s.serviceConn), "folder/ballots-missing")

	noError(t, s.sendAll(&commandv1.CancelVoting{Workspace: "dsm", Decision: vote, Reason: sealedText}))
	waitUntil(t, "the check passes", func() bool { return failedwrites.Check(t.Context(), s.serviceConn) == nil })
}
