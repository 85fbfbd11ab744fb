package ballots_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/domain/decider/decidertest"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func secretBallot(voter string, choice eventv1.Choice) *commandv1.Command {
	cmd := decidertest.Asked(asParticipant(voter),
		&commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: voter, Choice: choice})
	cmd.Id = newID()
	return cmd
}

func (s *testServer) castSeveral(t *testing.T, cmds ...*commandv1.Command) ([]*commandv1.BallotResult, error) {
	resp, err := bus.Call(t.Context(), s.gateway, ballotcall.CastSeveral, &ballotsv1.SecretBallots{Ballots: cmds})
	return resp.Results, err
}

func TestCastSeveral_GivesTheResultsOfSingleRequests(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	cmds := []*commandv1.Command{secretBallot("u7", yes)} // u7 is absent
	for _, voter := range participants {
		cmds = append(cmds, secretBallot(voter, yes))
	}

	results := must(s.castSeveral(t, cmds...))(t)
	wantEqual(t, "messages in the box", len(s.sealedBallots(t)), 1)
	wantEqual(t, "turnout", s.turnout(t).Ballots, uint32(len(participants)))

	for i, cmd := range cmds {
		receipt, err := bus.Call(t.Context(), s.gateway, ballotcall.Execute, cmd)
		if i == 0 {
			wantRefusal(t, err, results[i].Code)
			wantEqual(t, "receipt of a refused ballot", results[i].Receipt, nil)
			continue
		}
		noError(t, err)
		wantEqual(t, "result", results[i], &commandv1.BallotResult{Receipt: receipt})
	}
}

func TestCastSeveral_RetryChangesNothing(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	cmds := []*commandv1.Command{secretBallot("u1", yes)}
	for i, voter := range participants { // u1 changes her ballot within the request
		cmds = append(cmds, secretBallot(voter, []eventv1.Choice{no, yes}[i%2]))
	}

	first := must(s.castSeveral(t, cmds...))(t)
	must(s.cast(newID(), "u2", no))(t)
	wantEqual(t, "results of the retry", must(s.castSeveral(t, cmds...))(t), first)

	noError(t, s.closeVote(vote, newID()))
	s.wantResult(t, 4, 7)
	wantEqual(t, "results after the close", must(s.castSeveral(t, cmds[3:]...))(t), first[3:])
}

func TestCastSeveral_RefusesAnythingButOneVote(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	valid, otherVote, otherWorkspace := secretBallot("u1", yes), secretBallot("u2", yes), secretBallot("u3", yes)
	otherVote.GetCastSecretBallot().Decision = "csm:s1:d2"
	otherWorkspace.GetCastSecretBallot().Workspace = "other"
	closing := decidertest.Asked(facilitator, &commandv1.CloseVoting{Workspace: "dsm", Decision: vote})

	for _, cmds := range [][]*commandv1.Command{
		{valid, otherVote}, {valid, otherWorkspace}, {valid, closing}, {closing, valid},
		slices.Repeat([]*commandv1.Command{valid}, 257),
	} {
		wantRefusal(t, errorOf(s.castSeveral(t, cmds...)), "command/unreadable")
	}
	wantEqual(t, "turnout", s.turnout(t).Ballots, 0)
}

func TestCastSeveral_PanicFailsOneBallotAnonymously(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	faulty := secretBallot("u2", no)
	log := s.services[0].PanicOn(faulty.Id)

	ctx := bus.WithCorrelation(t.Context(), "request-of-u1")
	req := &ballotsv1.SecretBallots{Ballots: []*commandv1.Command{secretBallot("u1", yes), faulty, secretBallot("u3", yes)}}
	var codes []string
	for _, result := range must(bus.Call(ctx, s.gateway, ballotcall.CastSeveral, req))(t).Results {
		codes = append(codes, result.Code)
	}

	wantEqual(t, "codes", codes, []string{"", bus.CodeInternal, ""})
	wantEqual(t, "turnout", s.turnout(t).Ballots, 2)
	s.close()
	wantEqual(t, "panics in the log", strings.Count(log.String(), "panic while handling"), 1)
	for _, secret := range []string{faulty.Id, no.String(), "request-of-u1"} {
		if strings.Contains(log.String(), secret) {
			t.Errorf("the log contains %q:\n%s", secret, log)
		}
	}
}

func TestCommandSharesNoFieldWithSecretBallots(t *testing.T) {
	t.Parallel()
	data := must(proto.Marshal(&ballotsv1.SecretBallots{Ballots: []*commandv1.Command{secretBallot("u1", yes)}}))(t)

	cmd := &commandv1.Command{}
	noError(t, proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, cmd))
	wantEqual(t, "command", cmd, &commandv1.Command{})
}
