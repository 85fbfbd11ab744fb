package ballots

import (
	"context"
	"encoding/hex"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Blind votes. A ballot with a paper goes into the same box as any other, under the paper's serial instead of a name.
//
//	TakeBallotPaper ──► ledger: commit with the hash of the blinded paper ──► sign it
//	ballots.paper ──► verify the signature ──► check the rules ──► encrypt ──► stream BOX

const (
	// paperBytes is the room that a paper and its name in the box add to a ballot.
	paperBytes = 512
	// shortestBallotID and longestBallotID limit the id that a device gives its ballot, in bytes.
	shortestBallotID, longestBallotID = 16, 64
)

var (
	errBlindOff     = decider.Refuse("ballots/blind-off")
	errPaperInvalid = decider.Refuse("ballots/paper-invalid")
)

// issuePaper records that a voter's paper is taken, and then signs it. After a crash between the two steps the device
// repeats its request.
func (s *Service) issuePaper(ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	if _, _, err := s.vote(ctx, ws, of); err != nil { // annuls a vote whose key is lost
		return nil, err
	}

	receipt, err := s.record(ctx, ws, cmd)
	if err != nil {
		return nil, err
	}

	crashPoint("paper taken")
	d, b, err := s.vote(ctx, ws, of)
	if err != nil || b == nil {
		return nil, firstError(err, errOver)
	}

	// The receipt is no proof: the ledger returns it for any command with a known id, whatever paper it contains.
	c := cmd.GetTakeBallotPaper()
	if !d.MaySign(c.Blinded) {
		return nil, decider.Refuse("decision/paper-taken")
	}

	receipt.BlindSignature, err = b.vote.secret.signPaper(d.Box.PaperKey, c.Blinded)
	return receipt, err
}

// castPaper stores a ballot that carries a paper. A ballot that is already stored gets the same receipt again, even
// after the close. The sender is unknown, so without a valid paper it learns nothing about the vote.
func (s *Service) castPaper(ctx context.Context, q *apiv1.CastBallotPaperRequest) (*commandv1.Receipt, error) {
	ws, of, err := aggregate.Of(&commandv1.Command{Of: &commandv1.Command_CastSecretBallot{
		CastSecretBallot: &commandv1.CastSecretBallot{Workspace: q.Workspace, Decision: q.Decision},
	}})
	if err != nil {
		return nil, err
	}

	if len(q.Id) < shortestBallotID || len(q.Id) > longestBallotID {
		return nil, decider.Refuse("command/without-id")
	}
	if d, err := s.folds.decision(ctx, ws, of); err != nil || !isSigned(q.Paper, d.Box) {
		return nil, firstError(err, errPaperInvalid)
	}

	d, b, err := s.vote(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	name := "paper " + hex.EncodeToString(q.Paper.Serial) // no participant id contains a space
	receipt := ballotReceipt(d.Box.GetId(), name+" "+q.Id)
	answer := &commandv1.Receipt{Ballot: proto.String(hex.EncodeToString(receipt))}
	switch {
	case wasCounted(d, receipt):
		return answer, nil
	case d.Phase == decision.Cancelled:
		return nil, decider.Refuse("decision/cancelled")
	case b == nil:
		return nil, errOver
	}

	if there, err := b.has(ctx, name, receipt); err != nil || there {
		return answer, err
	}

	selection, err := d.CheckPaperBallot(q.Choice, q.Selection, s.clock())
	if err != nil {
		return nil, err
	}

	paper := &eventv1.BallotPaper{Serial: q.Paper.Serial, Signature: q.Paper.Signature} // without unknown fields
	ballot := &ballotsv1.Paper{Participant: name, Choice: q.Choice, Selection: selection, Receipt: receipt, BallotPaper: paper}
	if err := b.put(ctx, ballot); err != nil {
		return nil, err
	}

	s.announceBallot(ws, of)
	return answer, nil
}
