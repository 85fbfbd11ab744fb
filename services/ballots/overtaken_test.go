package ballots_test

import (
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *testServer) castAfterWaiting(t *testing.T, waited time.Duration, id, voter string, choice eventv1.Choice) error {
	ballot := &commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: voter, Choice: choice}
	cmd := decidertest.Asked(asParticipant(voter), ballot)
	cmd.Id, cmd.WaitedMs = id, uint64(waited.Milliseconds())
	return errorOf(bus.Record(t.Context(), s.gateway, "dsm", cmd))
}

func TestLaterSecretChoiceCounts(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	for _, voter := range []string{"u3", "u4", "u5"} {
		must(s.cast(newID(), voter, yes))(t)
	}

	must(s.cast(newID(), "u1", no))(t)
	wantRefusal(t, s.castAfterWaiting(t, time.Hour, newID(), "u1", yes), "decision/overtaken")

	first := newID()
	noError(t, s.castAfterWaiting(t, 2*time.Hour, first, "u2", yes))
	noError(t, s.castAfterWaiting(t, time.Hour, newID(), "u2", no))
	noError(t, s.castAfterWaiting(t, 2*time.Hour, first, "u2", yes)) // a retry changes nothing
	wantRefusal(t, s.castAfterWaiting(t, 3*time.Hour, newID(), "u2", yes), "decision/overtaken")

	noError(t, s.closeVote(vote, newID()))
	s.wantResult(t, 3, 2)
}

// The box stores no time of a choice, so after a restart it knows only when a ballot arrived.
func TestRestartedBoxRefusesWhatMayBeOlder(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	noError(t, s.castAfterWaiting(t, 2*time.Hour, newID(), "u1", yes))

	s.close()
	noError(t, s.start(serverOptions{}))
	wantRefusal(t, s.castAfterWaiting(t, time.Hour, newID(), "u1", no), "decision/overtaken")
	must(s.cast(newID(), "u1", no))(t)
}
