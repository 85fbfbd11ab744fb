package ballots

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The box is nil if the vote is not secret or not open. If the key of an open vote is lost, loadVote cancels the vote
// and returns errKeyLost.
func (s *Service) loadVote(ctx context.Context, ref aggregateRef) (*decision.State, *ballotBox, error) {
	state, err := s.aggregates.latest(ctx, ref)
	if err != nil {
		return nil, nil, err
	}
	return s.loadVoteFromState(ctx, ref, state)
}

func (s *Service) loadVoteFromState(
	ctx context.Context, ref aggregateRef, state loadedAggregate,
) (*decision.State, *ballotBox, error) {
	vote, err := state.decision()
	if err != nil || vote.Box == nil || vote.Phase != decision.Open {
		return vote, nil, err
	}

	if box, err := s.findVoteBox(ctx, vote); err != nil || box != nil {
		return vote, box, err
	}

	// The key is missing, perhaps because the vote has closed since it was read. A key is destroyed only after the
	// close is in the log, so if a fresh read still shows the vote as open, the key is really lost.
	if vote, err = s.aggregates.decision(ctx, ref); err != nil || vote.Phase != decision.Open {
		return vote, nil, err
	}

	s.logger.Error("ballots: the key of a secret vote is lost; the vote is annulled and has to be held again",
		"decision", ref.ID)
	cancelCmd := &commandv1.Command{Of: &commandv1.Command_CancelVoting{
		CancelVoting: &commandv1.CancelVoting{Workspace: ref.workspace, Decision: ref.ID},
	}}
	return nil, nil, s.recordKeyLost(ctx, ref, cancelCmd)
}

// recordKeyLost never returns nil: after cancelling, it returns errKeyLost, so that the client learns why its request
// failed.
func (s *Service) recordKeyLost(ctx context.Context, ref aggregateRef, cancelCmd *commandv1.Command) error {
	cancelCmd.Correlation = bus.Correlation(ctx)
	cancelCmd.Box = &commandv1.BoxWork{KeyLost: true}
	_, err := s.sendToLedger(ctx, ref.workspace, asSystemCommand(cancelCmd))
	return cmp.Or(err, errKeyLost)
}

func (s *Service) findVoteBox(ctx context.Context, vote *decision.State) (*ballotBox, error) {
	size := paddedSize(vote.OptionIDs())
	if vote.Blind() { // each ballot also holds an anonymous voting token
		size += votingTokenBytes
	}
	return s.findBox(ctx, vote.Box.Id, size)
}

// ballotReceipt returns the receipt of a ballot: a hash of the box id and the command id. It does not depend on the
// choice, so it reveals nothing, and it can be computed again after the ballots are deleted.
func ballotReceipt(boxID, commandID string) []byte {
	sum := sha256.Sum256([]byte("tavolo/receipt/1\x00" + boxID + "\x00" + commandID))
	return sum[:receiptBytes]
}

func withBallotReceipt(receipt []byte) *commandv1.Receipt {
	return &commandv1.Receipt{Ballot: new(hex.EncodeToString(receipt))}
}

func wasCounted(vote *decision.State, receipt []byte) bool {
	countedReceipts := vote.SecretResult().GetReceipts() // nil before the close
	return containsBytes(countedReceipts, receipt)
}

func containsBytes(list [][]byte, wanted []byte) bool {
	return slices.ContainsFunc(list, func(b []byte) bool { return bytes.Equal(b, wanted) })
}

// Ballots of one vote that arrive at the same time are handled as a batch. A retry of a stored ballot gets the same
// receipt again, even after the vote has closed.
func (s *Service) cast(ctx context.Context, ref aggregateRef, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	result, err := s.identifiedBatcher.do(ctx, ref, cmd)
	if err := cmp.Or(err, result.err); err != nil {
		return nil, err
	}
	return withBallotReceipt(result.receipt), nil
}

// castResult is the result of one ballot of a batch. The receipt is valid only if err is nil.
type castResult struct {
	receipt []byte
	err     error
}

// The ballots share one read of the event log, one encryption and one disk sync.
func (s *Service) castBatch(ctx context.Context, ref aggregateRef, cmds []*commandv1.Command) ([]castResult, error) {
	state, err := s.aggregates.latestAtOnce(ctx, ref)
	if err != nil {
		return nil, err
	}
	vote, box, err := s.loadVoteFromState(ctx, ref, state)
	if err != nil {
		return nil, err
	}

	results := make([]castResult, len(cmds))
	var validBallots []incomingBallot
	var acceptedResults []*castResult
	for i, cmd := range cmds {
		result := &results[i]
		result.receipt = ballotReceipt(vote.Box.GetId(), cmd.Id)
		// The vote has no open ballot box, so only the retry of a counted ballot succeeds.
		if box == nil {
			result.err = s.closedVoteError(ctx, ref, vote, cmd, result.receipt)
			continue
		}

		ballot, refusal := s.checkBallot(state, cmd)
		if refusal != nil {
			result.err = refusalUnlessRetry(ctx, box, cmd, result.receipt, refusal)
			continue
		}

		ballot.Receipt = result.receipt
		validBallots = append(validBallots, incomingBallot{ballot, cmd.Waited()})
		acceptedResults = append(acceptedResults, result)
	}

	if len(validBallots) > 0 {
		putErrs := s.storeBallots(ctx, decisionAndBox{ref, box}, validBallots)
		for i, err := range putErrs {
			acceptedResults[i].err = err
		}
	}

	return results, nil
}

// closedVoteError returns nil if the ballot is a retry, and was already counted when the vote closed.
func (s *Service) closedVoteError(
	ctx context.Context, ref aggregateRef, vote *decision.State, cmd *commandv1.Command, receipt []byte,
) error {
	if wasCounted(vote, receipt) {
		return nil
	}

	_, refusal := s.aggregates.decide(ctx, ref, cmd, s.clock()) // the domain rules may give a more specific reason
	return cmp.Or(refusal, errVoteOver)
}

// The rules can refuse a retry although they accepted the first attempt, for example after the deadline.
func refusalUnlessRetry(
	ctx context.Context, box *ballotBox, cmd *commandv1.Command, receipt []byte, refusal error,
) error {
	isStored, err := box.hasReceipt(ctx, cmd.GetCastSecretBallot().Participant, receipt)
	if err != nil || isStored {
		return err
	}
	return refusal
}

func (s *Service) checkBallot(state loadedAggregate, cmd *commandv1.Command) (_ *storedBallot, err error) {
	if _, err := aggregate.Decide(state.Aggregate, cmd, state.load, s.clock()); err != nil {
		return nil, err
	}

	request := cmd.GetCastSecretBallot()
	ballot := &storedBallot{
		Participant: request.Participant, Choice: request.Choice,
		InPerson: cmd.Actor.GetParticipant() == request.Participant,
	}

	ballot.Selection, err = state.Decision.NormalizeSelection(request.Selection)
	return ballot, err
}

// decisionAndBox pairs a decision with the ballot box of its secret vote.
type decisionAndBox struct {
	aggregateRef
	*ballotBox
}

// If any ballot succeeds, it notifies clients that the turnout has changed.
func (s *Service) storeBallots(ctx context.Context, vote decisionAndBox, ballots []incomingBallot) []error {
	errs := vote.putAll(ctx, ballots)
	if slices.Contains(errs, nil) {
		s.announceTurnout(vote.aggregateRef)
	}

	return errs
}

func (s *Service) announceTurnout(ref aggregateRef) {
	initiativeKey, _ := ref.InitiativeKey()
	notification := nats.NewMsg(announce.Changed(ref.workspace, initiativeKey.ID))
	notification.Header.Set(bus.HeaderCalm, "1") // "calm" means not urgent: the gateway may delay the refresh
	_ = s.conn.PublishMsg(notification)          // best effort, because it only refreshes the turnout
}

// closeVote first writes a marker to the ballot box, after which the box accepts no ballots. It then counts the ballots
// and records the result. If that fails, reconcileVote retries until the log has the result.
func (s *Service) closeVote(ctx context.Context, ref aggregateRef, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	_, box, err := s.loadVote(ctx, ref)
	if err != nil {
		return nil, err
	}
	if box == nil { // the vote is over; the ledger returns the receipt or the refusal
		return s.sendToLedger(ctx, ref.workspace, cmd)
	}

	if err := box.writeMarker(ctx, cmd); err != nil {
		return nil, err
	}

	receipt, err := s.finishVote(ctx, ref, box)
	if errors.Is(err, errVoteOver) { // another request has just closed the vote
		return s.sendToLedger(ctx, ref.workspace, cmd)
	}

	return receipt, err
}

// finishVote completes a secret vote whose ballot box is closed. It decrypts the ballots, and sends them to the ledger
// service, separated from their voters, to be counted. It then destroys the key and the ballots.
func (s *Service) finishVote(ctx context.Context, ref aggregateRef, box *ballotBox) (*commandv1.Receipt, error) {
	box.closeMu.Lock()
	defer box.closeMu.Unlock()

	storedBallots, closeCmd, err := box.readClosed(ctx)
	if err != nil {
		return nil, err
	}
	vote, err := s.aggregates.decision(ctx, ref)
	if err != nil {
		return nil, err
	}

	// Unless the result is already recorded, attach the anonymized ballots, which the ledger counts.
	if vote.Phase == decision.Open && vote.Box.GetId() == box.key.boxID {
		ballots := make([]decision.SecretBallot, len(storedBallots))
		for i, stored := range storedBallots {
			ballots[i] = decision.SecretBallot{
				Participant: stored.Participant, Choice: stored.Choice, Selection: stored.Selection,
				InPerson: stored.InPerson, WithCode: len(stored.Code) > 0, Receipt: stored.Receipt, Paper: stored.BallotPaper,
			}
		}
		closeCmd.Box = &commandv1.BoxWork{Drawn: vote.AnonymizeBallots(ballots)}
	}

	receipt, err := s.sendToLedger(ctx, ref.workspace, closeCmd) // idempotent, because its id was stored in the box
	if err != nil {
		return nil, err
	}
	crashPoint("recorded")

	if err := s.destroyBox(ctx, box.key.boxID); err != nil {
		s.logger.Error("ballots: failed to destroy the key of a closed vote; will retry", "error", err)
	}

	return receipt, nil
}

// reconcileVote checks the key of a ballot box against the state of its secret vote. It destroys the key if the vote is
// over or was never opened. It finishes closing a vote whose box is closed but not yet counted.
func (s *Service) reconcileVote(ctx context.Context, key *ballotBoxKey) error {
	decisionRef := aggregateRefByID(key.workspace, key.ownerID)
	vote, err := s.aggregates.decision(ctx, decisionRef)
	if err != nil {
		return err
	}

	openCommandMayBePending := vote.Box == nil && !key.isPendingTooLong(s.clock()) // Box is set when voting opens
	if openCommandMayBePending {
		return nil
	}
	if vote.Box.GetId() != key.boxID || vote.Phase != decision.Open {
		return s.destroyBox(ctx, key.boxID)
	}

	box, err := s.findVoteBox(ctx, vote)
	if err != nil || box == nil {
		return err
	}
	if closed, err := box.isClosed(ctx); err != nil || !closed {
		return err
	}

	_, err = s.finishVote(ctx, decisionRef, box)
	return err
}
