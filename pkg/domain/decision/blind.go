package decision

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles blind votes (docs/rules/secret.md): secret votes in which not even the server learns who cast a
// ballot. Each voter first obtains a "paper", an anonymous voting token with a blind signature (RFC 9474), and later
// sends the ballot with the token instead of a name. The event log records who obtained a token. The ballots service
// signs and verifies the tokens.
//
//	OpenVoting (blind) ──► TakeBallotPaper ──► UnlockBox ──► ballots with papers (no event) ──► CloseVoting

// MostBallotPapers is the maximum number of ballot papers (anonymous voting tokens) in one blind vote. The commit that
// closes the vote needs 420 bytes for each paper and must fit in 1 MiB.
const MostBallotPapers = 1000

// TakenPaper records that a voter obtained a ballot paper, the anonymous voting token of a blind vote.
type TakenPaper struct {
	// Participant is the voter. By is the person who requested the paper: the voter or their proxy holder.
	Participant, By string
	// RequestHash is the SHA-256 hash of the blinded token that was submitted for signing.
	RequestHash []byte
}

// Blind reports whether this is a blind vote: a secret vote whose ballots carry anonymous tokens instead of voter ids.
// Only such a vote has a key for signing tokens (PaperKey).
func (s *State) Blind() bool { return s.Box.GetPaperKey() != nil }

// checkBlind returns an error if a vote cannot use anonymous tokens ("blind" voting). It must be a secret vote in
// Tavolo. Its rule must not count constituencies separately, because a token does not show the voter's constituency.
func checkBlind(c *eventv1.Charter, r *eventv1.Rule) error {
	switch {
	case !requiresSecretBallotBox(c):
		return decider.Refuse("decision/no-box")
	case len(r.GetConstituencies()) > 0, len(r.GetRequires()) > 0: // both need a count per constituency
		return decider.Refuse("decision/blind-counts-sides")
	}
	return nil
}

// takeBallotPaper handles the TakeBallotPaper command: a voter asks for an anonymous voting token (a "paper") in a
// secret vote. c.Blinded is the token, blinded for an RSA signature. Each voter gets only one token. Repeating the same
// request succeeds without an event.
func takeBallotPaper(
	s *State, c *commandv1.TakeBallotPaper, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.checkBlindOpen(at.AsTime()); err != nil {
		return nil, err
	}

	actorID := actor.GetParticipant()
	if !isParticipantOrFacilitator(actor) || !s.mayCastFor(actorID, c.Participant) {
		return nil, decider.Refuse("decision/not-your-ballot")
	}

	modulus := s.Box.PaperKey.Modulus
	isKnownRequest, hasToken := s.MaySign(c.Blinded), s.HasPaper(c.Participant)
	switch {
	case isKnownRequest && hasToken: // a retry
		return nil, nil
	case isKnownRequest: // a copy of another voter's request
		return nil, decider.Refuse("decision/paper-malformed")
	case hasToken:
		return nil, decider.Refuse("decision/paper-taken")
	case s.Unlocked, len(s.Papers) >= MostBallotPapers: // voting has begun, or no tokens are left
		return nil, decider.Refuse("decision/papers-over")
	case len(c.Blinded) != len(modulus) || bytes.Compare(c.Blinded, modulus) >= 0: // not a number that RSA can sign
		return nil, decider.Refuse("decision/paper-malformed")
	}

	inPerson := actorID == c.Participant
	if err := s.checkMayVote(c.Participant, inPerson); err != nil {
		return nil, err
	}

	var events []*eventv1.Event
	if inPerson {
		events = s.inPersonEvents(actorID, at)
	}

	hash := sha256.Sum256(c.Blinded)
	paperTaken := &eventv1.BallotPaperTaken{Participant: c.Participant, RequestHash: hash[:]}
	return append(events, eventv1.NewEvent(at, paperTaken)), nil
}

// checkBlindOpen returns an error unless a blind vote (a secret vote with anonymous tokens) is running. The vote must
// be open, not suspended, and not past its deadline.
func (s *State) checkBlindOpen(now time.Time) error {
	switch {
	case s.Phase != Open:
		return decider.Refuse("decision/not-open")
	case !s.Blind():
		return decider.Refuse("decision/not-blind")
	case s.Stopped: // suspended because the meeting ended
		return decider.Refuse("decision/meeting-over")
	case s.isPastDeadline(now):
		return decider.Refuse("decision/too-late")
	}

	return nil
}

// MaySign reports whether a request for this blinded voting token is recorded in the event log. The ballots service
// must not sign any other token.
func (s *State) MaySign(blinded []byte) bool {
	hash := sha256.Sum256(blinded)
	return slices.ContainsFunc(s.Papers, func(p TakenPaper) bool { return bytes.Equal(p.RequestHash, hash[:]) })
}

// HasPaper reports whether an anonymous voting token (a "paper") was issued for the participant. A token issued under a
// merged duplicate id of the same person counts too.
func (s *State) HasPaper(participant string) bool {
	person := s.CanonicalID(participant)
	return slices.ContainsFunc(s.Papers, func(p TakenPaper) bool { return s.CanonicalID(p.Participant) == person })
}

// WithoutPaper returns the voters who can still request their anonymous voting token ("paper") in a blind vote, in the
// order of the electorate.
func (s *State) WithoutPaper() (people []string) {
	if !s.acceptsBallots() {
		return nil
	}

	for _, e := range s.Electors {
		if s.canVoteInPerson(e) && !s.HasPaper(e.Participant) {
			people = append(people, e.Participant)
		}
	}

	return people
}

// unlockBox handles the UnlockBox command, which stops issuing anonymous voting tokens ("papers") and starts accepting
// ballots. To keep the ballots anonymous, at least FewestInSecret different people must hold a token. A proxy holder
// with several tokens counts as one person.
func unlockBox(s *State, at time.Time) (proto.Message, error) {
	if err := s.checkBlindOpen(at); err != nil {
		return nil, err
	}
	if s.Unlocked {
		return nil, nil
	}
	if err := s.checkOneTokenPerPerson(); err != nil {
		return nil, err
	}

	tokenHolders := map[string]bool{}
	for _, token := range s.Papers {
		tokenHolders[s.CanonicalID(token.By)] = true
	}

	if len(tokenHolders) < FewestInSecret {
		return nil, decider.Refuse("decision/papers-too-few",
			"there_are", strconv.Itoa(len(tokenHolders)), "needs", strconv.Itoa(FewestInSecret))
	}

	return &eventv1.BoxUnlocked{}, nil
}

// checkOneTokenPerPerson returns an error if a person obtained anonymous voting tokens under two ids that were later
// merged. That person could vote twice, and the second ballot could not be identified and discarded.
func (s *State) checkOneTokenPerPerson() error {
	hasToken := map[string]bool{}
	for _, token := range s.Papers {
		person := s.CanonicalID(token.Participant)
		if hasToken[person] {
			return decider.Refuse("decision/two-papers", "participant", person)
		}
		hasToken[person] = true
	}

	return nil
}

// CheckPaperBallot validates an anonymous ballot in a blind vote. The caller must already have verified the signature
// of the ballot's token. It returns the normalized selection.
func (s *State) CheckPaperBallot(
	choice eventv1.Choice, selection *eventv1.Selection, now time.Time,
) (*eventv1.Selection, error) {
	if err := s.checkBlindOpen(now); err != nil {
		return nil, err
	}
	if !s.Unlocked { // tokens are still being issued
		return nil, decider.Refuse("decision/box-locked")
	}

	const anonymousVoter = ""
	err := s.checkChoice(anonymousVoter, choice, &selection)
	return selection, err
}

// checkIdentifiedBallot returns an error if the participant may not cast a secret ballot under their own id. This is
// the case while they hold an anonymous voting token ("paper") or can still obtain one.
func (s *State) checkIdentifiedBallot(participant string) error {
	switch {
	case s.HasPaper(participant):
		return decider.Refuse("decision/paper-taken")
	case s.Blind() && !s.Unlocked: // tokens are still being issued
		return decider.Refuse("decision/box-locked")
	}
	return nil
}

// checkBlindClose returns an error if a blind vote (a secret vote with anonymous tokens) cannot be closed yet. Such a
// vote first issues its tokens, and is then "unlocked" to accept ballots.
func (s *State) checkBlindClose(actor *eventv1.Actor) error {
	if s.Unlocked {
		return s.checkOneTokenPerPerson()
	}

	// No one could vote yet, so only the end of the meeting (Stopped) or the deadline may close the vote.
	mayCloseEarly := s.Stopped || isTimerService(actor)
	if s.Blind() && !mayCloseEarly {
		return decider.Refuse("decision/close-locked")
	}
	return nil
}

// separateBlindBallots splits the ballots of a secret vote. Ballots that were cast with an anonymous token ("paper")
// are added to toCount. Ballots that carry a voter id are returned.
func (s *State) separateBlindBallots(toCount *commandv1.Drawn, ballots []SecretBallot) (identified []SecretBallot) {
	for _, ballot := range ballots {
		switch {
		case ballot.Paper != nil:
			content := &commandv1.DrawnBallot{Choice: ballot.Choice, Selection: ballot.Selection}
			toCount.Ballots = append(toCount.Ballots, content)
			toCount.Receipts = append(toCount.Receipts, ballot.Receipt)
			toCount.Papers = append(toCount.Papers, ballot.Paper)
		case !s.HasPaper(ballot.Participant): // a person who also has a token under a merged id must not vote twice
			identified = append(identified, ballot)
		}
	}

	// No one knows which tokens were used, so everyone who obtained a token is listed as having taken part.
	for _, token := range s.Papers {
		if person := s.CanonicalID(token.Participant); !slices.Contains(toCount.TookPart, person) {
			toCount.TookPart = append(toCount.TookPart, person)
		}
	}

	slices.SortFunc(toCount.Papers, func(a, b *eventv1.BallotPaper) int { return bytes.Compare(a.Serial, b.Serial) })
	return identified
}

// foldPaperTaken records that an anonymous voting token was issued for a voter in a blind vote.
func (s *State) foldPaperTaken(e *eventv1.BallotPaperTaken, f decider.Fact) {
	token := TakenPaper{Participant: e.Participant, By: f.Actor.GetParticipant(), RequestHash: e.RequestHash}
	s.Papers = append(slices.Clip(s.Papers), token) // Clip forces a copy, because cloned states share the slice
}
