package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the rounds of a decision by consent, and amendments to the proposal:
//
//	before the vote   present, clarify, react and amend, in any order and repeatedly
//	OpenVoting        the first consent round: everyone is asked
//	after objections  amend, then consent: everyone is asked again, and their earlier ballots no longer count
//
// Before the vote, the text may change under any rule. Afterwards it may change only under consent or consensus and
// after an objection, and the vote can close only after everyone was asked about the new text.

// Amendment is one change of the proposal.
type Amendment struct {
	Text decider.Words
	// TakesUp identifies the discussion comment that this amendment incorporates, by its number. It is 0 for none.
	TakesUp uint32
	// Objector is the participant whose objection the amendment addresses, if any.
	Objector string
	At       time.Time
	// Seq is the log sequence of the commit that amended the proposal.
	Seq uint64
	// Round is the consent round in which the text changed. It is 0 for an amendment before voting opened.
	Round int
}

// beginRound starts a step of a decision by consent. Before the vote, any step except asking for consent is allowed.
// During the vote, the group can ask for consent again, or amend the text after an objection.
func beginRound(s *State, c *commandv1.BeginRound, at time.Time) (proto.Message, error) {
	if !s.usesConsentRule() {
		return nil, decider.Refuse("decision/rounds-only-by-consent")
	}
	if c.Round == eventv1.Round_ROUND_UNSPECIFIED {
		return nil, decider.Refuse("decision/round-without-name")
	}

	asksForConsent := c.Round == eventv1.Round_ROUND_CONSENT
	switch {
	case s.Phase == Closed:
		return nil, decider.Refuse("decision/not-open")
	case s.isBeforeVoting() && asksForConsent:
		return nil, decider.Refuse("decision/open-voting-first")
	case s.Phase == Open && asksForConsent:
		if err := s.checkNewRound(at); err != nil {
			return nil, err
		}
	case s.Phase == Open && c.Round != eventv1.Round_ROUND_AMEND:
		return nil, decider.Refuse("decision/everyone-is-asked")
	case s.Phase == Open && !s.hasObjectionInRound():
		return nil, decider.Refuse("decision/nobody-objects")
	}

	return &eventv1.RoundBegun{Round: c.Round}, nil
}

// checkNewRound returns an error if the voters cannot be asked for consent again, because an objection is still open or
// the deadline has passed. After an amendment (Reworded), a new round is always allowed.
func (s *State) checkNewRound(at time.Time) error {
	if s.Reworded { // the text was amended, and the vote cannot close without a new round
		return nil
	}
	if len(s.Objectors()) > 0 || s.hasReportedVotesAgainst() {
		return decider.Refuse("decision/objections-unanswered")
	}
	if s.isPastDeadline(at) {
		return decider.Refuse("decision/too-late")
	}

	return nil
}

// During a vote, the text can be amended only if the rule lets any objection block the proposal, and only after
// someone has objected.
func amendProposal(
	s *State, c *commandv1.AmendProposal, roster Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Closed, s.Phase == Open && !s.usesConsentRule():
		return nil, decider.Refuse("decision/text-frozen")
	case s.Phase == Open && !s.hasObjectionInRound():
		return nil, decider.Refuse("decision/nobody-objects")
	case !hasText(c.Text):
		return nil, decider.Refuse("decision/text-missing")
	}

	if err := checkEnrolled(roster, c.Objector); err != nil {
		return nil, err
	}

	amended := &eventv1.ProposalAmended{Text: c.Text.GetSealed(), TakesUp: c.TakesUp, Objector: c.Objector}
	if slices.Contains(s.Objectors(), c.Objector) {
		objectionAddressed := &eventv1.ActRecorded{Kind: objectionIntegrated, Objector: c.Objector}
		return decider.Events(at, amended, objectionAddressed), nil
	}

	return decider.Events(at, amended), nil
}

// Objectors returns the voters who currently object to the proposal, in the order of the electorate. It returns nil
// unless a vote by consent or consensus is running.
func (s *State) Objectors() []string {
	if s.Phase != Open || !s.usesConsentRule() {
		return nil
	}

	var objectors []string
	for _, v := range s.Poll().Voters {
		if s.Choice(v.Participant) == eventv1.Choice_CHOICE_AGAINST || s.objectsWithoutBallot(v.Participant) {
			objectors = append(objectors, v.Participant)
		}
	}

	return objectors
}

func (s *State) objectsWithoutBallot(objector string) bool {
	for _, act := range slices.Backward(s.Acts) {
		if IsObjection(act.Kind) && act.Objector == objector && act.Round == s.ConsentRound {
			ballot, hasBallot := s.Ballots[objector]
			votedSince := hasBallot && !ballot.precedes(act) // a later ballot replaces the objection
			return act.Kind == objectionRaised && !votedSince
		}
	}
	return false
}

func (s *State) hasObjectionInRound() bool {
	for _, v := range s.Poll().Voters {
		if s.Ballots[v.Participant].Choice == eventv1.Choice_CHOICE_AGAINST {
			return true
		}
	}

	// An objection can also be recorded separately, as an act, rather than cast as a ballot.
	isObjectionInThisRound := func(a Act) bool { return IsObjection(a.Kind) && a.Round == s.ConsentRound }
	return s.hasReportedVotesAgainst() || slices.ContainsFunc(s.Acts, isObjectionInThisRound)
}

func (s *State) hasReportedVotesAgainst() bool { return s.ReportedTotals().GetTotal().GetAgainst() > 0 }

// checkRound returns an error if a response was meant for another consent round than the current one. This happens when
// a phone was offline and sends the response after the text has changed. Round 0 means unspecified and is accepted.
func (s *State) checkRound(round uint32) error {
	if round != 0 && int(round) != s.ConsentRound {
		return decider.Refuse("decision/another-round")
	}
	return nil
}

// foldRound discards the earlier ballots if everyone is asked again, and then also removes a deadline that has passed.
func (s *State) foldRound(r eventv1.Round, at time.Time) {
	s.Round = r
	if s.Phase != Open || r != eventv1.Round_ROUND_CONSENT {
		return
	}

	s.ConsentRound++
	s.Reworded = false
	s.Ballots = nil
	s.Secret, s.SecretSeq = nil, 0
	s.Claimed, s.ClaimedSeq = eventv1.Outcome_OUTCOME_UNSPECIFIED, 0
	s.clearMergedBallots()

	if s.isPastDeadline(at) {
		s.ClosesAt = time.Time{}
	}
}

func (s *State) foldAmendment(e *eventv1.ProposalAmended, f decider.Fact) {
	s.Proposal = f.SealedText("text", e.Text)
	s.Amendments = append(s.Amendments, Amendment{
		Text: s.Proposal, TakesUp: e.TakesUp, Objector: e.Objector,
		At: f.Event.OccurredAt.AsTime(), Seq: f.Seq, Round: s.ConsentRound,
	})
	s.Reworded = s.Phase == Open // the text changed during the vote, so earlier consent no longer holds
	if s.Phase == Open || s.Round != eventv1.Round_ROUND_UNSPECIFIED {
		s.amendedInRound = true
	}

	if s.pendingCorrection == nil { // a file that corrects anything about the vote records its text again
		s.proposalIsInternal = f.PredatesWordings && !s.amendedInRound && !isImport(f.Actor)
	}
}

// AmendedInRound reports whether the group changed the text while it was deciding, and not only before.
func (s *State) AmendedInRound() bool { return s.amendedInRound }

// Again summarizes the previous round of voting, for voters who are asked again for their consent.
type Again struct {
	// Before is the proposal's text in the previous round of voting.
	Before decider.Words
	// Changed is true if the proposal was amended since voters were last asked, which is why they are asked again.
	Changed bool
	// Objections holds the action (Act) that recorded each voter's last objection in that round, unless withdrawn.
	Objections []Act
}

// AskedAgain returns a recap of why voters were asked for their consent again: the proposal's previous text (Before)
// and the objections to it, taken from the recorded actions (s.Acts). It returns nil before the second round.
func (s *State) AskedAgain() *Again {
	previousRound := s.ConsentRound - 1
	if previousRound < 1 {
		return nil
	}

	recap := &Again{Before: s.Question}
	for _, amendment := range s.Amendments {
		if amendment.Round < previousRound {
			recap.Before = amendment.Text
		}
		recap.Changed = recap.Changed || amendment.Round == previousRound
	}

	for _, act := range s.Acts {
		raisesOrWithdraws := act.Kind == objectionRaised || act.Kind == objectionWithdrawn
		if act.Round != previousRound || !raisesOrWithdraws {
			continue
		}
		// Each act replaces the same person's earlier objection.
		recap.Objections = slices.DeleteFunc(recap.Objections, func(a Act) bool { return a.Objector == act.Objector })
		if act.Kind == objectionRaised {
			recap.Objections = append(recap.Objections, act)
		}
	}

	return recap
}
