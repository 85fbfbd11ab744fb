package ballots_test

import (
	"bytes"
	"context"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	//lint:ignore SA1019 RFC 9474 has no standard successor, and a key signs for only one vote
	"github.com/cloudflare/circl/blindsign/blindrsa"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var unlockBox = &commandv1.UnlockBox{Workspace: "dsm", Decision: vote}

func (s *testServer) openBlindVote() error {
	open := &commandv1.OpenVoting{Workspace: "dsm", Decision: vote, Blind: true}
	return errors.Join(s.openMeeting(), s.pose(vote, true), s.sendAll(open))
}

func publicKey(box *eventv1.Box) *rsa.PublicKey {
	return &rsa.PublicKey{N: new(big.Int).SetBytes(box.PaperKey.Modulus), E: 65537}
}

// takePaper does what a device does. The same device makes the same paper again, also in another process.
func (s *testServer) takePaper(t testing.TB, id, voter, device string) (*eventv1.BallotPaper, error) {
	box := s.replayVote(t).Box
	random := rand.NewChaCha8(sha256.Sum256([]byte(voter + device)))
	client := must(blindrsa.NewClient(blindrsa.SHA384PSSRandomized, publicKey(box)))(t)
	message := must(client.Prepare(random, []byte(box.Id)))(t)
	blinded, state, err := client.Blind(random, message)
	noError(t, err)

	receipt, err := s.send(id, asParticipant(voter),
		&commandv1.TakeBallotPaper{Workspace: "dsm", Decision: vote, Participant: voter, Blinded: blinded})
	if err != nil {
		return nil, err
	}

	signature, err := client.Finalize(state, receipt.BlindSignature)
	return &eventv1.BallotPaper{Serial: message[:32], Signature: signature}, err
}

func (s *testServer) takePapers(t testing.TB, count int) (papers []*eventv1.BallotPaper) {
	for _, voter := range participants[:count] {
		papers = append(papers, must(s.takePaper(t, "the-paper-of-voter-"+voter, voter, "phone"))(t))
	}
	return papers
}

func (s *testServer) castPaper(id string, paper *eventv1.BallotPaper, choice eventv1.Choice) (string, error) {
	receipt, err := bus.Call(context.Background(), s.gateway, ballotcall.CastPaper,
		&apiv1.CastBallotPaperRequest{Workspace: "dsm", Decision: vote, Id: id, Paper: paper, Choice: choice})
	return receipt.GetBallot(), err
}

func TestPeopleVoteWithAndWithoutPapers(t *testing.T) {
	t.Parallel()
	s := startServer(t, serverOptions{})
	noError(t, s.openBlindVote())
	papers := s.takePapers(t, 7)
	wantRefusal(t, errorOf(s.castPaper(newID(), papers[0], yes)), "decision/box-locked")
	wantRefusal(t, s.closeVote(vote, newID()), "decision/close-locked")
	noError(t, s.sendAll(unlockBox))

	firstID := newID()
	receipt := must(s.castPaper(firstID, papers[0], yes))(t)
	for i, paper := range papers[:6] { // the first changes the choice, the seventh never votes
		must(s.castPaper("one-id-for-all-ballots", paper, []eventv1.Choice{no, yes}[i%2]))(t)
	}
	wantEqual(t, "receipt of a delayed copy of a replaced ballot", must(s.castPaper(firstID, papers[0], yes))(t), receipt)

	wantRefusal(t, errorOf(s.cast(newID(), "u1", yes)), "decision/paper-taken")
	withoutPaper := must(s.cast(newID(), "p5", no))(t)
	wantEqual(t, "turnout", s.turnout(t, "u1", "p5"),
		&ballotsv1.TurnoutResponse{Ballots: 7, Receipts: []string{"", withoutPaper}})

	noError(t, s.closeVote(vote, newID()))
	result := s.wantResult(t, 3, 4)
	wantEqual(t, "people who took part", len(result.Opened.TookPart), 8)
	wantEqual(t, "papers that were cast", len(result.Opened.Papers), 6)
	for _, paper := range result.Opened.Papers { // as an outsider would, without the library
		hash := sha512.Sum384(slices.Concat(paper.Serial, []byte(result.Box.Id)))
		options := &rsa.PSSOptions{SaltLength: 48}
		noError(t, rsa.VerifyPSS(publicKey(result.Box), crypto.SHA384, hash[:], paper.Signature, options))
	}

	must(s.castPaper("one-id-for-all-ballots", papers[1], yes))(t) // its response was lost
	wantRefusal(t, errorOf(s.castPaper(newID(), papers[6], yes)), "decision/not-open")
	s.wantNothingLeft(t)
}

func TestOneVoterGetsOneSignature(t *testing.T) {
	t.Parallel()
	s := startServer(t, serverOptions{secondService: true})
	noError(t, s.openBlindVote())
	firstID := newID()
	paper := must(s.takePaper(t, firstID, "u1", "phone"))(t)

	for _, id := range []string{firstID, newID()} {
		wantEqual(t, "paper of a repeated request", must(s.takePaper(t, id, "u1", "phone"))(t), paper)
		wantRefusal(t, errorOf(s.takePaper(t, id, "u1", "laptop")), "decision/paper-taken")
	}

	var devices sync.WaitGroup
	var signed atomic.Int32
	for i := range 6 {
		devices.Go(func() {
			if _, err := s.takePaper(t, newID(), "u2", fmt.Sprint(i)); err == nil {
				signed.Add(1)
			}
		})
	}
	devices.Wait()
	wantEqual(t, "papers of six devices at once", signed.Load(), 1)

	for name, invalid := range map[string]*eventv1.BallotPaper{
		"none":           nil,
		"another serial": {Serial: bytes.Repeat([]byte{1}, 32), Signature: paper.Signature},
		"a short serial": {Serial: paper.Serial[:31], Signature: paper.Signature},
		"no signature":   {Serial: paper.Serial},
	} {
		wantEqual(t, "refusal of "+name, decider.CodeOf(errorOf(s.castPaper(newID(), invalid, yes))), "ballots/paper-invalid")
	}
}

func TestBlindVoteOutlastsItsFlag(t *testing.T) {
	t.Parallel()
	s := startServer(t, serverOptions{})
	noError(t, s.openBlindVote())

	s.close()
	s.commandsSent = 0 // the run repeats the opening
	noError(t, s.start(serverOptions{blindOff: true}))
	s.runBlindVote(t)

	const next = "csm:s1:d2"
	noError(t, s.pose(next, true))
	wantRefusal(t, s.sendAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: next, Blind: true}), "ballots/blind-off")
	noError(t, s.sendAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: next}))
}

// runBlindVote runs a blind vote of five people, with the same requests every time.
func (s *testServer) runBlindVote(t *testing.T) {
	noError(t, s.openBlindVote())
	papers := s.takePapers(t, 5)
	noError(t, s.sendAll(unlockBox))

	for i, paper := range papers {
		must(s.castPaper("the-first-ballot", paper, []eventv1.Choice{yes, no}[i%2]))(t)
	}
	noError(t, s.closeVote(vote, "the-close-of-the-vote"))
}

func TestBlindVoteSurvivesAKill(t *testing.T) {
	t.Parallel()
	killAtSteps(t, killPlan{
		run:   (*testServer).runBlindVote,
		steps: []string{"paper taken", "ballot"}, // few, because each child generates an RSA key
		check: func(s *testServer, t *testing.T) {
			s.runBlindVote(t)
			wantEqual(t, "papers that were taken", len(s.wantResult(t, 3, 2).Papers), 5)
		},
	})
}
