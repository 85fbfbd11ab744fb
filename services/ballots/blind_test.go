package ballots_test

import (
	"bytes"
	"context"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cloudflare/circl/blindsign/blindrsa"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// openBlindVote opens a meeting of the eleven and a blind vote among them.
func (w *world) openBlindVote() error {
	if err := w.openMeeting(); err != nil {
		return err
	}

	return w.doAll(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: vote, Item: "csm:i1", Question: words},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: vote, Charter: &eventv1.Charter{
			Boxed: true, Rule: majority, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: vote, Blind: true},
	)
}

var unlock = &commandv1.UnlockBox{Workspace: "dsm", Decision: vote}

func publicKey(b *eventv1.Box) *rsa.PublicKey {
	return &rsa.PublicKey{N: new(big.Int).SetBytes(b.PaperKey.Modulus), E: 65537}
}

// takePaper does what a device does. The same device makes the same paper again, also in another process.
func (w *world) takePaper(id, who, device string) (*eventv1.BallotPaper, error) {
	d, err := w.state()
	if err != nil {
		return nil, err
	}

	random := rand.NewChaCha8(sha256.Sum256([]byte(who + device)))
	client, err := blindrsa.NewClient(blindrsa.SHA384PSSRandomized, publicKey(d.Box))
	if err != nil {
		return nil, err
	}

	message, err := client.Prepare(random, []byte(d.Box.Id))
	if err != nil {
		return nil, err
	}

	blinded, state, err := client.Blind(random, message)
	if err != nil {
		return nil, err
	}

	receipt, err := w.do(id, &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT},
		&commandv1.TakeBallotPaper{Workspace: "dsm", Decision: vote, Participant: who, Blinded: blinded})
	if err != nil {
		return nil, err
	}

	signature, err := client.Finalize(state, receipt.BlindSignature)
	return &eventv1.BallotPaper{Serial: message[:32], Signature: signature}, err
}

// takePapers has the first people take their papers, with the same command ids every time.
func (w *world) takePapers(n int) (papers []*eventv1.BallotPaper, err error) {
	for _, who := range people()[:n] {
		p, err := w.takePaper("the-paper-of-voter-"+who, who, "phone")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", who, err)
		}
		papers = append(papers, p)
	}

	return papers, nil
}

func (w *world) castPaper(id string, p *eventv1.BallotPaper, c eventv1.Choice) (string, error) {
	receipt := &commandv1.Receipt{}
	err := bus.Request(context.Background(), w.gateway, "ballots.paper",
		&apiv1.CastBallotPaperRequest{Workspace: "dsm", Decision: vote, Id: id, Paper: p, Choice: c}, receipt)
	return receipt.GetBallot(), err
}

func TestPeopleVoteWithAndWithoutPapers(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openBlindVote())
	papers, err := w.takePapers(7)
	ok(t, err)
	_, err = w.castPaper(newID(), papers[0], yes)
	wantRefusal(t, err, "decision/box-locked")
	wantRefusal(t, w.closeVote(newID()), "decision/close-locked")
	ok(t, w.doAll(unlock))

	first := newID()
	receipt, err := w.castPaper(first, papers[0], yes)
	ok(t, err)

	for i, p := range papers[:6] { // the first changes the choice, the seventh never votes
		_, err := w.castPaper("one-id-for-all-ballots", p, []eventv1.Choice{no, yes}[i%2])
		ok(t, err)
	}

	if late, err := w.castPaper(first, papers[0], yes); err != nil || late != receipt {
		t.Errorf("a delayed copy of a replaced ballot: %s, %v", late, err)
	}

	_, err = w.cast(newID(), "u1", yes)
	wantRefusal(t, err, "decision/paper-taken")
	_, err = w.cast(newID(), "p5", no)
	ok(t, err)

	turnout, err := w.turnout("u1", "p5")
	if err != nil || turnout.Ballots != 7 || turnout.Receipts[0] != "" || turnout.Receipts[1] == "" {
		t.Errorf("the box must know p5 and not u1: %v, %v", turnout, err)
	}

	ok(t, w.closeVote(newID()))
	d, err := w.state()
	ok(t, err)

	if d.Tally.GetFor() != 3 || d.Tally.GetAgainst() != 4 || len(d.Opened.TookPart) != 8 || len(d.Opened.Papers) != 6 {
		t.Errorf("%v %v", d.Tally, d.Opened)
	}

	for _, p := range d.Opened.Papers { // as an outsider would, without the library
		hash := sha512.Sum384(slices.Concat(p.Serial, []byte(d.Box.Id)))
		ok(t, rsa.VerifyPSS(publicKey(d.Box), crypto.SHA384, hash[:], p.Signature, &rsa.PSSOptions{SaltLength: 48}))
	}

	_, err = w.castPaper("one-id-for-all-ballots", papers[1], yes) // its response was lost
	ok(t, err)
	_, err = w.castPaper(newID(), papers[6], yes)
	wantRefusal(t, err, "decision/not-open")
	checkNothingLeft(t, w)
}

func TestOneVoterGetsOneSignature(t *testing.T) {
	t.Parallel()

	w := open(t, 2)
	ok(t, w.openBlindVote())
	id := newID()
	paper, err := w.takePaper(id, "u1", "phone")
	ok(t, err)

	for _, id := range []string{id, newID()} {
		if again, err := w.takePaper(id, "u1", "phone"); err != nil || !proto.Equal(again, paper) {
			t.Errorf("the same request gave another paper: %v", err)
		}
		_, err = w.takePaper(id, "u1", "laptop")
		wantRefusal(t, err, "decision/paper-taken")
	}

	var devices sync.WaitGroup
	var signed atomic.Int32
	for i := range 6 {
		devices.Go(func() {
			if _, err := w.takePaper(newID(), "u2", fmt.Sprint(i)); err == nil {
				signed.Add(1)
			}
		})
	}

	if devices.Wait(); signed.Load() != 1 {
		t.Errorf("six devices at once got %d papers", signed.Load())
	}

	for name, p := range map[string]*eventv1.BallotPaper{
		"none":           nil,
		"another serial": {Serial: bytes.Repeat([]byte{1}, 32), Signature: paper.Signature},
		"a short serial": {Serial: paper.Serial[:31], Signature: paper.Signature},
		"no signature":   {Serial: paper.Serial},
	} {
		if _, err := w.castPaper(newID(), p, yes); decider.CodeOf(err) != "ballots/paper-invalid" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestBlindVoteOutlastsItsFlag(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openBlindVote())
	w.close()
	again, err := openWorldOn(w.dir, 1, kek, false)
	ok(t, err)
	*w = *again
	ok(t, w.runBlindVote())
	const next = "csm:s1:d2"
	ok(t, w.doAll(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: next, Item: "csm:i1", Question: words},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: next, Charter: &eventv1.Charter{
			Boxed: true, Rule: majority, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
	))

	wantRefusal(t, w.doAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: next, Blind: true}), "ballots/blind-off")
	ok(t, w.doAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: next}))
}

// runBlindVote runs a blind vote of five people, with the same requests every time.
func (w *world) runBlindVote() error {
	if err := w.openBlindVote(); err != nil {
		return err
	}

	papers, err := w.takePapers(5)
	if err != nil {
		return err
	}

	if err := w.doAll(unlock); err != nil {
		return err
	}

	for i, p := range papers {
		if _, err := w.castPaper("the-first-ballot", p, []eventv1.Choice{yes, no}[i%2]); err != nil {
			return err
		}
	}

	return w.closeVote("the-close-of-the-vote")
}

func TestBlindVoteSurvivesAKill(t *testing.T) {
	t.Parallel()
	killAtEveryStep(t, len(blindSteps)+1, func(step int, w *world) {
		if err := w.runBlindVote(); err != nil {
			t.Errorf("after step %d: %v", step, err)
		}
		d, err := w.state()
		ok(t, err)
		if d.Phase != decision.Closed || d.Tally.GetFor() != 3 || d.Tally.GetAgainst() != 2 || len(d.Papers) != 5 {
			t.Errorf("after step %d: %v %v, %d papers", step, d.Phase, d.Tally, len(d.Papers))
		}
	}, childBlind+"=1")
}
