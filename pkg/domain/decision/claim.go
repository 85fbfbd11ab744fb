package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles claims: a voter says, after the close, that their ballot was recorded wrongly. The ballot is
// corrected once enough other people agree. docs/rules/ownership.md defines who has to agree. A person who has
// two ballots asks in the same way, and keeps only the one that she claims.
//
//	ContestMinutes with a ballot ──► disputed ──AnswerBallotClaim──► enough agree: BallotCorrected, DisputeSettled

// Claim is a ballot correction request: a voter says after the close that their ballot was recorded wrongly. Choice and
// Selection hold the vote that they say they cast.
type Claim struct {
	Choice    eventv1.Choice
	Selection *eventv1.Selection
	// WrittenBy is who entered this ballot correction request for the voter. It is empty if the voter entered it.
	WrittenBy string
	// Agreed and Disagreed list who confirmed and who rejected this request to correct a ballot, oldest answer first.
	Agreed, Disagreed []string
}

// CorrectedBallot records the correction of a ballot after the close, with the ballot and the result before and after.
type CorrectedBallot struct {
	Participant   string
	Before, After Ballot
	// CountedBefore and CountedAfter are the results of the vote before and after the correction.
	CountedBefore, CountedAfter *eventv1.VotingClosed
	// WasCountedTwice is true if After has replaced two ballots.
	WasCountedTwice bool
	// Agreed lists the participants who confirmed that the ballot had been recorded wrongly.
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
	// Changes is a flag: correcting the ballot would change the outcome or the winning options.
	Changes bool
	// Asked lists the participants who may confirm or reject the voter's request to correct their ballot.
	Asked []string
	// Needed is how many participants must agree before the voter's ballot is corrected.
	Needed int
}

func (s *State) checkClaim(c *commandv1.ContestMinutes, actor *eventv1.Actor, room Room) (*eventv1.BallotClaim, error) {
	if c.Ballot == nil {
		return nil, nil
	}

	requested := proto.CloneOf(c.Ballot)
	countedBallot, voted := s.Ballots[c.By]
	duplicates := s.secondBallotsOf(c.By)
	hasOwnBallot := slices.ContainsFunc(append(duplicates, c.By), func(seat string) bool { return s.Ballots[seat].SignedIn() })
	switch {
	case s.Charter.GetSecret():
		return nil, decider.Refuse("decision/ballots-are-secret")
	case !voted:
		return nil, decider.Refuse("decision/claim-without-ballot", "participant", c.By)
	// Only the voter may dispute a ballot that was cast while signed in.
	case hasOwnBallot && actor.GetParticipant() != c.By:
		return nil, decider.Refuse("decision/own-ballot", "participant", c.By)
	}

	if err := s.checkChoice(c.By, requested.Choice, &requested.Selection); err != nil {
		return nil, err
	}
	if len(duplicates) == 0 && countedBallot.Same(Ballot{Choice: requested.Choice, Selection: requested.Selection}) {
		return nil, decider.Refuse("decision/claim-says-the-same", "participant", c.By)
	}

	resultIfCorrected := s.Recount(c.By, &Claim{Choice: requested.Choice, Selection: requested.Selection})
	return requested, cmp.Or(s.checkStillOnePerson(c.By, room), s.checkOutcomeMayChange(resultIfCorrected))
}

// checkOutcomeMayChange returns an error if correcting a ballot would change an outcome that is final. An outcome is
// final once people have acted on it. A correction must also not undo a random draw, or cause a tie that needs one.
func (s *State) checkOutcomeMayChange(recount Recount) error {
	if !recount.Changes {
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

func reliesOnOutcome(a Act) bool {
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_FINAL_ACT, eventv1.ActKind_ACT_KIND_REVERSED,
		eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED,
		eventv1.ActKind_ACT_KIND_PASSED_ON, eventv1.ActKind_ACT_KIND_CALLED_OFF:
		return a.Late // an earlier action cannot rely on the outcome
	}
	return false
}

// Recount counts a closed vote again, using the ballot that the voter claims to have cast. It also returns who may
// confirm the claim (Asked) and how many must (Needed). If the outcome changes, a majority of the other voters must
// confirm. Otherwise one confirmation is enough, from anyone who voted or was present.
func (s *State) Recount(voter string, claim *Claim) Recount {
	correctedResult := s.resultWithCorrectedBallot(voter, claim)
	changesOutcome := s.isChangedBy(correctedResult)

	claimants := append(s.secondBallotsOf(voter), voter, claim.WrittenBy)
	var otherVoters, votedOrPresent []string
	for _, elector := range s.Electors {
		if slices.Contains(claimants, elector.Participant) {
			continue // whoever made or entered the claim cannot confirm it
		}
		_, hasBallot := s.Ballots[elector.Participant]
		if hasBallot {
			otherVoters = append(otherVoters, elector.Participant)
		}
		if hasBallot || elector.Present {
			votedOrPresent = append(votedOrPresent, elector.Participant)
		}
	}

	if changesOutcome && len(otherVoters) > 0 {
		return Recount{Result: correctedResult, Changes: true, Asked: otherVoters, Needed: len(otherVoters)/2 + 1}
	}
	return Recount{Result: correctedResult, Changes: changesOutcome, Asked: votedOrPresent, Needed: 1}
}

// isChangedBy reports whether a result has another outcome or other winners than the vote.
func (s *State) isChangedBy(result Result) bool {
	among := result.Among
	return result.Outcome != s.Outcome ||
		among != nil && !(slices.Equal(among.Winners, s.Winners) && slices.Equal(among.Tied, s.Tied))
}

func (s *State) resultWithCorrectedBallot(voter string, claim *Claim) Result {
	hypothetical := s.Clone()
	hypothetical.countOnce(voter)
	ballot := hypothetical.Ballots[voter]
	ballot.Choice, ballot.Selection = claim.Choice, claim.Selection
	hypothetical.Ballots[voter] = ballot
	return s.resultOf(hypothetical)
}

// resultOf counts a changed clone of the vote as at its close. It modifies the clone.
func (s *State) resultOf(hypothetical *State) Result {
	hypothetical.Acts = slices.DeleteFunc(hypothetical.Acts, func(a Act) bool { return a.Late })
	recounted := hypothetical.outcome(s.StatedOutcome)
	if !s.wasDecidedByDraw() {
		return recounted
	}

	isYesNoVote := recounted.Among == nil
	// A random draw broke the original tie. Its result stands if the recount gives the same tie.
	switch {
	case isYesNoVote && recounted.Reason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED:
		recounted.Outcome, recounted.Reason = s.Outcome, s.OutcomeReason
	case !isYesNoVote && sameWinnersAndTies(s.OptionResult(), hypothetical.OptionResult()):
		recounted.Outcome, recounted.Reason, recounted.Among = s.Outcome, s.OutcomeReason, &Among{Winners: s.Winners}
	}

	return recounted
}

func sameWinnersAndTies(a, b *multichoice.Result) bool {
	return slices.Equal(a.Winners, b.Winners) && slices.Equal(a.Tied, b.Tied)
}

// Answerable reports whether dispute d asks to correct a ballot (d.Claim), and others can still confirm or reject that.
// The vote must be closed, and the ballot must still exist. Correcting the whole decision can remove the ballot.
func (s *State) Answerable(d Dispute) bool {
	_, hasBallot := s.Ballots[d.By]
	return d.Claim != nil && hasBallot && s.Phase == Closed
}

func (s *State) openClaimIndex(voter string) int {
	if i := s.disputeIndex(voter); voter != "" && i >= 0 && s.Answerable(s.Disputes[i]) {
		return i
	}
	return -1
}

func answerBallotClaim(
	s *State, c *commandv1.AnswerBallotClaim, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	actorID := actor.GetParticipant()
	i := s.openClaimIndex(c.ClaimedBy)
	if i < 0 {
		return nil, decider.Refuse("decision/no-claim")
	}

	claim := s.Disputes[i].Claim
	recount := s.Recount(c.ClaimedBy, claim)
	isFacilitator := actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
	isRequester := actorID == c.ClaimedBy || actorID == claim.WrittenBy
	isNeutralFacilitator := isFacilitator && !isRequester && !recount.Changes
	mayConfirm := slices.Contains(recount.Asked, actorID) || isNeutralFacilitator
	answersInOwnName := actorID != "" && actorID == c.By
	if !answersInOwnName || !mayConfirm {
		return nil, decider.Refuse("decision/claim-not-yours-to-answer")
	}
	if err := cmp.Or(s.checkStillOnePerson(c.ClaimedBy, room), s.checkOutcomeMayChange(recount)); err != nil {
		return nil, err
	}

	answer := &eventv1.BallotClaimAnswered{By: actorID, ClaimedBy: c.ClaimedBy, Agreed: c.Agreed}
	events := decider.Events(at, answer)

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

	correctedResult := recount.Result.closedEvent(s.StatedOutcome)
	ballotCorrected := eventv1.NewEvent(timestamppb.New(s.ClosedAt), &eventv1.BallotCorrected{ // dated at the close
		Participant: c.ClaimedBy, Choice: claim.Choice, Selection: claim.Selection,
		Count: correctedResult, Agreed: confirmedBy, CorrectedAt: at,
	})
	disputeSettled := eventv1.NewEvent(at, &eventv1.DisputeSettled{
		By: c.ClaimedBy, ContestedBy: c.ClaimedBy, End: eventv1.DisputeEnd_DISPUTE_END_AGREED,
	})
	events = append(events, ballotCorrected, disputeSettled)

	if correctedResult.Outcome == eventv1.Outcome_OUTCOME_ADOPTED && s.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		events = append(events, s.implementationDueEvents(at)...)
	}

	return events, nil
}

func (c *Claim) withAnswer(e *eventv1.BallotClaimAnswered) *Claim {
	isSameParticipant := func(id string) bool { return id == e.By }
	updatedRequest := *c
	updatedRequest.Agreed = slices.DeleteFunc(slices.Clone(c.Agreed), isSameParticipant)
	updatedRequest.Disagreed = slices.DeleteFunc(slices.Clone(c.Disagreed), isSameParticipant)

	if e.Agreed {
		updatedRequest.Agreed = append(updatedRequest.Agreed, e.By)
	} else {
		updatedRequest.Disagreed = append(updatedRequest.Disagreed, e.By)
	}

	return &updatedRequest
}

// foldBallotCorrection leaves the voter's dispute open; the DisputeSettled event that follows ends it.
func (s *State) foldBallotCorrection(e *eventv1.BallotCorrected, f decider.Fact) {
	oldBallot := s.Ballots[e.Participant]
	wasCountedTwice := len(s.secondBallotsOf(e.Participant)) > 0
	s.countOnce(e.Participant)
	newBallot := oldBallot
	newBallot.Choice, newBallot.Selection, newBallot.Seq = e.Choice, e.Selection, f.Seq
	newBallot.Signed, newBallot.EnteredBy = true, ""
	if oldBallot.Origin == originEntered {
		newBallot.Origin = originConfirmed
	}
	s.setBallot(e.Participant, newBallot)

	resultBefore := &eventv1.VotingClosed{
		Outcome: s.Outcome, Reason: s.OutcomeReason, Tally: s.Tally, Winners: s.Winners, Tied: s.Tied,
	}
	s.CorrectedBallots = append(slices.Clone(s.CorrectedBallots), CorrectedBallot{
		Participant: e.Participant, Before: oldBallot, After: newBallot, CountedBefore: resultBefore, CountedAfter: e.Count,
		Agreed: e.Agreed, At: e.CorrectedAt.AsTime(), Seq: f.Seq, WasCountedTwice: wasCountedTwice,
	})

	s.Outcome, s.OutcomeReason, s.Tally = e.Count.GetOutcome(), e.Count.GetReason(), e.Count.GetTally()
	s.Winners, s.Tied = e.Count.GetWinners(), e.Count.GetTied()
	s.CorrectedTotals = eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD // two totals would differ by this ballot

	// A settled dispute names who proposed its settlement. Use the first person who confirmed the correction.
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
