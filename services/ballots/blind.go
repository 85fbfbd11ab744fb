package ballots

import (
	"cmp"
	"context"
	"encoding/hex"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// In a blind vote, not even this service learns who cast which ballot. A signed-in voter first gets a voting token (a
// "ballot paper" in the API): a random serial number that the service signs without seeing it (a blind signature). The
// voter later casts the ballot anonymously, with the token as proof of the right to vote. The box stores it under the
// token's serial number instead of a participant id.
//
//	TakeBallotPaper ──► ledger: commit with the hash of the blinded token ──► sign it
//	CastPaper ──► verify the signature ──► check the rules ──► encrypt ──► stream BOX

const (
	// votingTokenBytes is the space in a stored ballot for the serial number and signature of an anonymous voting
	// token. Such a token proves the right to vote without identifying the voter.
	votingTokenBytes = 512
	// minBallotIDBytes and maxBallotIDBytes limit the length of the id that a device gives its ballot to make retries
	// idempotent.
	minBallotIDBytes, maxBallotIDBytes = 16, 64
)

// issueToken gives a voter an anonymous voting token (a "ballot paper" in the API). It records in the log that the
// voter took a token, and then signs the token without seeing it (a blind signature). If the process crashes between
// the two steps, the client's retry gets the signature.
func (s *Service) issueToken(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	if _, _, err := s.loadVote(ctx, ref); err != nil { // as a side effect, annuls the vote if its key is lost
		return nil, err
	}

	receipt, err := s.sendToLedger(ctx, ref.workspace, cmd)
	if err != nil {
		return nil, err
	}
	crashPoint("paper taken")

	vote, box, err := s.loadVote(ctx, ref)
	if err != nil || box == nil {
		return nil, cmp.Or(err, errVoteOver)
	}

	// Sign the token only if the event log records it. A successful sendToLedger is not enough, because a client could
	// repeat an old command id with a different token and still get the old receipt.
	blindedToken := cmd.GetTakeBallotPaper().Blinded
	if !vote.MaySign(blindedToken) {
		return nil, decider.Refuse("decision/paper-taken")
	}

	receipt.BlindSignature, err = box.key.secrets.signToken(vote.Box.PaperKey, blindedToken)
	return receipt, err
}

// castBlindBallot stores a ballot whose sender is anonymous. Instead of signing in, the sender presents a signed voting
// token (req.Paper). A retry of a stored ballot gets the same receipt again, even after the close.
func (s *Service) castBlindBallot(ctx context.Context, req *apiv1.CastBallotPaperRequest) (*commandv1.Receipt, error) {
	// Check the token's signature first, so that a sender without a valid token learns nothing about the vote.
	decisionRef, err := s.checkToken(ctx, req)
	if err != nil {
		return nil, err
	}
	vote, box, err := s.loadVote(ctx, decisionRef)
	if err != nil {
		return nil, err
	}

	// The token's serial number stands in for the participant id. No real id contains a space.
	anonymousID := "paper " + hex.EncodeToString(req.Paper.Serial)
	receipt := ballotReceipt(vote.Box.GetId(), anonymousID+" "+req.Id)
	switch {
	case wasCounted(vote, receipt):
		return withBallotReceipt(receipt), nil
	case vote.Phase == decision.Cancelled:
		return nil, decider.Refuse("decision/cancelled")
	case box == nil:
		return nil, errVoteOver
	}
	if isRetry, err := box.hasReceipt(ctx, anonymousID, receipt); err != nil || isRetry {
		return withBallotReceipt(receipt), err
	}

	markedOptions, err := vote.CheckPaperBallot(req.Choice, req.Selection, s.clock())
	if err != nil {
		return nil, err
	}

	token := &eventv1.BallotPaper{Serial: req.Paper.Serial, Signature: req.Paper.Signature} // without unknown fields

	ballot := &storedBallot{
		Participant: anonymousID, Choice: req.Choice, Selection: markedOptions, Receipt: receipt, BallotPaper: token,
	}
	incoming := incomingBallot{storedBallot: ballot}
	ownBallotErr, wholeBatchErr := s.anonymousBatcher.do(ctx, decisionAndBox{decisionRef, box}, incoming)
	return withBallotReceipt(receipt), cmp.Or(wholeBatchErr, ownBallotErr)
}

// The second result is always nil; batcher.run requires it.
func (s *Service) putBlindBallots(
	ctx context.Context, vote decisionAndBox, ballots []incomingBallot,
) ([]error, error) {
	return s.storeBallots(ctx, vote, ballots), nil
}

func (s *Service) checkToken(ctx context.Context, req *apiv1.CastBallotPaperRequest) (ref aggregateRef, err error) {
	// Build a dummy command, to validate the ids in the same way as for other ballots.
	dummyCmd := &commandv1.Command{Of: &commandv1.Command_CastSecretBallot{
		CastSecretBallot: &commandv1.CastSecretBallot{Workspace: req.Workspace, Decision: req.Decision},
	}}
	if ref.workspace, ref.Key, err = aggregate.TargetOf(dummyCmd); err != nil {
		return ref, err
	}
	if len(req.Id) < minBallotIDBytes || len(req.Id) > maxBallotIDBytes {
		return ref, decider.Refuse("command/without-id")
	}

	vote, err := s.aggregates.decision(ctx, ref)
	if err == nil && !isTokenSigned(req.Paper, vote.Box) {
		err = decider.Refuse("ballots/paper-invalid")
	}

	return ref, err
}
