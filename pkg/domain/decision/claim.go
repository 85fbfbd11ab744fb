package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/options"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles claims: a voter says, after the close, that their ballot was recorded wrongly. The ballot is
// corrected once enough other people agree. docs/rules/ownership.md defines who has to agree.
//
//	ContestMinutes with a ballot ──► disputed ──AnswerBallotClaim──► enough agree: BallotCorrected, DisputeSettled

// Claim is a voter's request to correct their ballot after the close. Choice and Selection hold the claimed vote.
type Claim struct {
	Choice    eventv1.Choice
	Selection *eventv1.Selection
	// WrittenBy is the participant who entered the claim on the voter's behalf. It is empty if the voter entered it.
	WrittenBy string
	// Agreed and Disagreed list the participants who confirmed and rejected the claim, in the order of their answers.
	Agreed, Disagreed []string
}

// CorrectedBallot records the correction of a ballot after the close, with the ballot and the result before and after.
type CorrectedBallot struct {
	Participant   string
	Before, After Ballot
	// CountedBefore and CountedAfter are the results of the vote before and after the correction.
	CountedBefore, CountedAfter *eventv1.VotingClosed
	// Agreed lists the participants who confirmed the voter's claim.
	Agreed []string
	// At is when the ballot was corrected.
	At time.Time
	// Seq is the log sequence of the commit that corrected the ballot.
	Seq uint64
}

// Recount is the result that a closed vote would have if one voter's ballot were corrected at their request. It also
// says who must confirm the correction.
type Recount struct {
	Result Result
	// Changes is true if the outcome or the winning options would differ from the recorded ones.
	Changes bool
	// Asked lists the participants who may confirm or reject the claim.
	Asked []string
	// Needed is the number of participants who must confirm the claim.
	Needed int
}

// checkClaim validates a voter's claim that their ballot was recorded wrongly, and returns the claimed ballot in
// normalized form. It returns nil if the dispute c contains no such claim.
func (s *State) checkClaim(c *commandv1.ContestMinutes, actor *eventv1.Actor) (*eventv1.BallotClaim, error) {
	if c.Ballot == nil {
		return nil, nil
	}

	claim := proto.CloneOf(c.Ballot)
	countedBallot, voted := s.Ballots[c.By]
	switch {
	case s.Charter.GetSecret():
		return nil, decider.Refuse("decision/ballots-are-secret")
	case !voted:
		return nil, decider.Refuse("decision/claim-without-ballot", "participant", c.By)
	// Only the voter may dispute a ballot cast while signed in.
	case countedBallot.Signed && actor.GetParticipant() != c.By:
		return nil, decider.Refuse("decision/own-ballot", "participant", c.By)
	}

	if err := s.checkChoice(c.By, claim.Choice, &claim.Selection); err != nil {
		return nil, err
	}
	if countedBallot.Same(Ballot{Choice: claim.Choice, Selection: claim.Selection}) {
		return nil, decider.Refuse("decision/claim-says-the-same", "participant", c.By)
	}

	recount := s.Recount(c.By, &Claim{Choice: claim.Choice, Selection: claim.Selection})
	return claim, s.checkOutcomeMayChange(recount)
}

// checkOutcomeMayChange returns an error if correcting a ballot would change an outcome that is final. An outcome is
// final once people have acted on it. A correction must also not undo a random draw, or cause a tie that needs one.
func (s *State) checkOutcomeMayChange(recount Recount) error {
	if !recount.Changes { // the outcome stays the same
		return nil
	}

	if slices.ContainsFunc(s.Acts, reliesOnOutcome) {
		return decider.Refuse("decision/outcome-acted-on")
	}

	needsDraw := s.Charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT &&
		recount.Result.Reason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
	if needsDraw || s.wasDecidedByDraw() {
		return decider.Refuse("decision/outcome-by-lot")
	}

	return nil
}

// reliesOnOutcome reports whether the act builds on the outcome of a closed vote, as an implementation does.
func reliesOnOutcome(a Act) bool {
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_FINAL_ACT, eventv1.ActKind_ACT_KIND_REVERSED,
		eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
		return a.Late // recorded after the close
	}
	return false
}

// Recount counts a closed vote again, using the ballot that the voter claims to have cast. It also determines who must
// confirm the claim. A claim that changes the outcome needs a majority of the other voters. Any other claim needs only
// one person who voted or was present.
func (s *State) Recount(voter string, claim *Claim) Recount {
	result := s.resultWith(voter, claim)
	changesOutcome := result.Outcome != s.Outcome
	if optionResult := result.Among; optionResult != nil {
		sameOptions := slices.Equal(optionResult.Winners, s.Winners) && slices.Equal(optionResult.Tied, s.Tied)
		changesOutcome = changesOutcome || !sameOptions
	}

	var otherVoters, witnesses []string
	for _, elector := range s.Electors {
		if elector.Participant == voter || elector.Participant == claim.WrittenBy {
			continue // whoever made or entered the claim cannot confirm it
		}
		_, hasBallot := s.Ballots[elector.Participant]
		if hasBallot {
			otherVoters = append(otherVoters, elector.Participant)
		}
		if hasBallot || elector.Present {
			witnesses = append(witnesses, elector.Participant)
		}
	}

	if changesOutcome && len(otherVoters) > 0 {
		return Recount{Result: result, Changes: true, Asked: otherVoters, Needed: len(otherVoters)/2 + 1}
	}
	return Recount{Result: result, Changes: changesOutcome, Asked: witnesses, Needed: 1}
}

// resultWith returns the result that the closed vote would have had with the ballot that the voter claims to have cast.
func (s *State) resultWith(voter string, claim *Claim) Result {
	withClaim := s.Clone()
	// Ignore the acts that were recorded after the close.
	withClaim.Acts = slices.DeleteFunc(withClaim.Acts, func(a Act) bool { return a.Late })
	ballot := withClaim.Ballots[voter]
	ballot.Choice, ballot.Selection = claim.Choice, claim.Selection
	withClaim.Ballots[voter] = ballot

	result := withClaim.outcome(s.StatedOutcome)
	if !s.wasDecidedByDraw() {
		return result
	}

	// A random draw broke the original tie. Its result stands if the recount gives the same tie.
	isYesNoVote := result.Among == nil
	switch {
	case isYesNoVote && result.Reason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED:
		result.Outcome, result.Reason = s.Outcome, s.OutcomeReason
	case !isYesNoVote && sameWinnersAndTies(s.OptionResult(), withClaim.OptionResult()):
		result.Outcome, result.Reason, result.Among = s.Outcome, s.OutcomeReason, &Among{Winners: s.Winners}
	}

	return result
}

// sameWinnersAndTies reports whether two counts have the same winners and the same tied options.
func sameWinnersAndTies(a, b *options.Result) bool {
	return slices.Equal(a.Winners, b.Winners) && slices.Equal(a.Tied, b.Tied)
}

// Answerable reports whether other participants can confirm or reject the ballot correction that dispute d asks for.
// The vote must be closed and still contain that ballot, which a correction of the whole decision may have removed.
func (s *State) Answerable(d Dispute) bool {
	_, hasBallot := s.Ballots[d.By]
	return d.Claim != nil && hasBallot && s.Phase == Closed
}

// openClaimIndex returns the index in s.Disputes of the voter's open request to correct their ballot, or -1.
func (s *State) openClaimIndex(voter string) int {
	if i := s.disputeIndex(voter); voter != "" && i >= 0 && s.Answerable(s.Disputes[i]) {
		return i
	}
	return -1
}

// answerBallotClaim handles the AnswerBallotClaim command: a participant confirms or rejects a voter's claim that their
// ballot was recorded wrongly. Once enough people have confirmed, the ballot is corrected and the dispute ends.
func answerBallotClaim(
	s *State, c *commandv1.AnswerBallotClaim, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	actorID := actor.GetParticipant()
	i := s.openClaimIndex(c.ClaimedBy)
	if i < 0 {
		return nil, decider.Refuse("decision/no-claim")
	}

	claim := s.Disputes[i].Claim
	recount := s.Recount(c.ClaimedBy, claim)
	isFacilitator := actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
	madeOrEnteredClaim := actorID == c.ClaimedBy || actorID == claim.WrittenBy
	mayAnswerAsFacilitator := isFacilitator && !madeOrEnteredClaim && !recount.Changes // only if the outcome stays
	mayAnswer := slices.Contains(recount.Asked, actorID) || mayAnswerAsFacilitator
	answersInOwnName := actorID != "" && actorID == c.By
	if !answersInOwnName || !mayAnswer {
		return nil, decider.Refuse("decision/claim-not-yours-to-answer")
	}
	if err := s.checkOutcomeMayChange(recount); err != nil {
		return nil, err
	}

	answer := &eventv1.BallotClaimAnswered{By: actorID, ClaimedBy: c.ClaimedBy, Agreed: c.Agreed}
	events := decider.Events(at, answer)

	// An earlier confirmation counts only if its author is still entitled to answer.
	confirmedBy := slices.DeleteFunc(claim.withAnswer(answer).Agreed, func(id string) bool {
		return id != actorID && !slices.Contains(recount.Asked, id)
	})

	proxyHolder := "" // if the ballot was cast by proxy, the proxy holder must also agree
	if s.Ballots[c.ClaimedBy].Origin == originProxy {
		proxyHolder = s.proxyHolderOf(c.ClaimedBy)
	}
	awaitsProxyHolder := proxyHolder != "" && !slices.Contains(confirmedBy, proxyHolder)
	if len(confirmedBy) < recount.Needed || awaitsProxyHolder {
		return events, nil
	}

	newCount := recount.Result.closedEvent(s.StatedOutcome)
	ballotCorrected := eventv1.NewEvent(timestamppb.New(s.ClosedAt), &eventv1.BallotCorrected{ // dated at the close
		Participant: c.ClaimedBy, Choice: claim.Choice, Selection: claim.Selection,
		Count: newCount, Agreed: confirmedBy, CorrectedAt: at,
	})
	disputeSettled := eventv1.NewEvent(at, &eventv1.DisputeSettled{
		By: c.ClaimedBy, ContestedBy: c.ClaimedBy, End: eventv1.DisputeEnd_DISPUTE_END_AGREED,
	})
	events = append(events, ballotCorrected, disputeSettled)

	if newCount.Outcome == eventv1.Outcome_OUTCOME_ADOPTED && s.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		events = append(events, s.implementationDueEvents(at)...)
	}

	return events, nil
}

// withAnswer returns a copy of the claim with e's confirmation or rejection in place of that person's earlier answer.
func (c *Claim) withAnswer(e *eventv1.BallotClaimAnswered) *Claim {
	isAnswerer := func(id string) bool { return id == e.By }
	claim := *c
	claim.Agreed = slices.DeleteFunc(slices.Clone(c.Agreed), isAnswerer)
	claim.Disagreed = slices.DeleteFunc(slices.Clone(c.Disagreed), isAnswerer)

	if e.Agreed {
		claim.Agreed = append(claim.Agreed, e.By)
	} else {
		claim.Disagreed = append(claim.Disagreed, e.By)
	}

	return &claim
}

// foldBallotCorrection replaces a voter's ballot and the result of the vote, and keeps the old values in
// s.CorrectedBallots. The voter's dispute stays open here; the DisputeSettled event that follows ends it.
func (s *State) foldBallotCorrection(e *eventv1.BallotCorrected, f decider.Fact) {
	oldBallot := s.Ballots[e.Participant]
	newBallot := oldBallot
	newBallot.Choice, newBallot.Selection, newBallot.Seq = e.Choice, e.Selection, f.Seq
	newBallot.Signed, newBallot.EnteredBy = true, "" // it now counts as cast by the signed-in voter
	if oldBallot.Origin == originEntered {
		newBallot.Origin = originConfirmed
	}
	s.setBallot(e.Participant, newBallot)

	countBefore := &eventv1.VotingClosed{
		Outcome: s.Outcome, Reason: s.OutcomeReason, Tally: s.Tally, Winners: s.Winners, Tied: s.Tied,
	}
	s.CorrectedBallots = append(slices.Clone(s.CorrectedBallots), CorrectedBallot{
		Participant: e.Participant, Before: oldBallot, After: newBallot, CountedBefore: countBefore, CountedAfter: e.Count,
		Agreed: e.Agreed, At: e.CorrectedAt.AsTime(), Seq: f.Seq,
	})

	s.Outcome, s.OutcomeReason, s.Tally = e.Count.GetOutcome(), e.Count.GetReason(), e.Count.GetTally()
	s.Winners, s.Tied = e.Count.GetWinners(), e.Count.GetTied()

	// Record the first person who confirmed the claim as the proposer of the dispute's settlement.
	if i := s.openClaimIndex(e.Participant); i >= 0 && len(e.Agreed) > 0 {
		disputes := slices.Clone(s.Disputes)
		disputes[i].propose(e.Agreed[0], decider.Words{}, e.CorrectedAt.AsTime(), f.Seq)
		s.setDisputes(disputes)
	}
}

// CorrectionSeqs returns the log sequences of the commits that corrected a ballot after the close. They are part of the
// evidence for the outcome.
func (s *State) CorrectionSeqs() (seqs []uint64) {
	for _, c := range s.CorrectedBallots {
		seqs = append(seqs, c.Seq)
	}
	return seqs
}
