package decision

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles blind votes (docs/rules/secret.md): secret votes in which not even the server learns who cast a
// ballot. Each voter first obtains a "paper", an anonymous voting token with a blind signature (RFC 9474), and later
// sends the ballot with the token instead of a name. The event log records who obtained a token. The ballots service
// signs and verifies the tokens.
//
//	OpenVoting (blind) ──► TakeBallotPaper ──► UnlockBox ──► ballots with papers (no event) ──► CloseVoting

// MostBallotPapers is the upper limit on the anonymous voting tokens ("ballot papers") issued in one secret vote. The
// commit that closes the vote needs 420 bytes for each token and must fit in 1 MiB.
const MostBallotPapers = 1000

// TakenPaper is the record of one issued voting token. The token lets a voter cast a secret ballot anonymously.
type TakenPaper struct {
	// Participant is the voter. By is who requested the anonymous voting token: the voter or their proxy holder.
	Participant, By string
	// RequestHash identifies the voter's request for a voting token. It is the SHA-256 hash of the bytes to be signed.
	RequestHash []byte
}

// Blind reports whether this secret vote uses blind signatures: its ballots carry anonymous tokens instead of voter
// ids. Only such a vote has an RSA key for signing the tokens, which is stored in PaperKey.
func (s *State) Blind() bool { return s.Box.GetPaperKey() != nil }

// checkBlind returns an error if a vote cannot use anonymous, blindly signed voting tokens. It must be a secret vote in
// Tavolo. Its rule must not count stakeholder groups separately, because a token does not show the voter's group.
func checkBlind(c *eventv1.Charter, r *eventv1.Rule) error {
	switch {
	case !requiresSecretBallotBox(c):
		return decider.Refuse("decision/no-box")
	case len(r.GetConstituencies()) > 0, len(r.GetRequires()) > 0:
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
	isRequestLogged, hasToken := s.MaySign(c.Blinded), s.HasPaper(c.Participant)
	switch {
	case isRequestLogged && hasToken: // a retry
		return nil, nil
	case isRequestLogged: // a copy of another voter's request
		return nil, decider.Refuse("decision/paper-malformed")
	case hasToken:
		return nil, decider.Refuse("decision/paper-taken")
	case s.Unlocked, len(s.Papers) >= MostBallotPapers: // ballots are being accepted, or no tokens are left
		return nil, decider.Refuse("decision/papers-over")
	case len(c.Blinded) != len(modulus) || bytes.Compare(c.Blinded, modulus) >= 0: // not a number that RSA can sign
		return nil, decider.Refuse("decision/paper-malformed")
	}

	requestsOwnToken := actorID == c.Participant
	if err := s.checkMayVote(c.Participant, requestsOwnToken); err != nil {
		return nil, err
	}

	var events []*eventv1.Event
	if requestsOwnToken {
		events = s.inPersonEvents(actorID, at)
	}

	requestHash := sha256.Sum256(c.Blinded)
	tokenIssued := &eventv1.BallotPaperTaken{Participant: c.Participant, RequestHash: requestHash[:]}
	return append(events, eventv1.NewEvent(at, tokenIssued)), nil
}

// checkBlindOpen returns an error unless a blind vote (a secret vote with anonymous tokens) is running. The vote must
// be open, not suspended, and not past its deadline.
func (s *State) checkBlindOpen(now time.Time) error {
	switch {
	case s.Phase != Open:
		return decider.Refuse("decision/not-open")
	case !s.Blind():
		return decider.Refuse("decision/not-blind")
	case s.Stopped:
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

// HasPaper reports whether the participant was issued a token for voting anonymously (the digital equivalent of a
// ballot paper). A token issued under a merged duplicate id of the same person counts too.
func (s *State) HasPaper(participant string) bool {
	person := s.CanonicalID(participant)
	return slices.ContainsFunc(s.Papers, func(p TakenPaper) bool { return s.CanonicalID(p.Participant) == person })
}

// WithoutPaper returns the voters who have no anonymous voting token ("ballot paper") yet and are allowed to request
// one for themselves. They are in the order of the electorate.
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

// unlockBox handles the UnlockBox command, which moves a secret vote from issuing anonymous voting tokens (s.Papers) to
// accepting ballots. To keep the ballots anonymous, enough different people must hold a token. A proxy holder with
// several tokens counts as one person.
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

// CheckPaperBallot validates a secret ballot that carries an anonymous token (a digital "ballot paper") instead of a
// voter id. The caller must already have verified the token's signature. It returns the normalized selection.
func (s *State) CheckPaperBallot(
	choice eventv1.Choice, selection *eventv1.Selection, now time.Time,
) (*eventv1.Selection, error) {
	if err := s.checkBlindOpen(now); err != nil {
		return nil, err
	}
	if !s.Unlocked {
		return nil, decider.Refuse("decision/box-locked")
	}

	const anonymousVoter = ""
	err := s.checkChoice(anonymousVoter, choice, &selection)
	return selection, err
}

// checkIdentifiedBallot returns an error if the participant must vote with an anonymous token rather than with their
// participant id. That is the case if they have a token, or if tokens are still being issued.
func (s *State) checkIdentifiedBallot(participant string) error {
	switch {
	case s.HasPaper(participant):
		return decider.Refuse("decision/paper-taken")
	case s.Blind() && !s.Unlocked:
		return decider.Refuse("decision/box-locked")
	}
	return nil
}

func (s *State) checkBlindClose(actor *eventv1.Actor) error {
	if s.Unlocked {
		return s.checkOneTokenPerPerson()
	}

	// Closing before anyone could vote is allowed only if the meeting has ended (Stopped) or the deadline has passed.
	isOutOfTime := s.Stopped || isTimerService(actor)
	if s.Blind() && !isOutOfTime {
		return decider.Refuse("decision/close-locked")
	}
	return nil
}

// separateBlindBallots splits the ballots of a secret vote. Ballots with an anonymous token (Paper) are added to
// toCount, the input of the count. Ballots with a voter id are returned, or dropped if that voter also has a token.
func (s *State) separateBlindBallots(toCount *commandv1.Drawn, ballots []SecretBallot) (identified []SecretBallot) {
	for _, ballot := range ballots {
		switch {
		case ballot.Paper != nil:
			anonymousBallot := &commandv1.DrawnBallot{Choice: ballot.Choice, Selection: ballot.Selection}
			toCount.Ballots = append(toCount.Ballots, anonymousBallot)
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

func (s *State) foldTokenIssued(e *eventv1.BallotPaperTaken, f decider.Fact) {
	issueRecord := TakenPaper{Participant: e.Participant, By: f.Actor.GetParticipant(), RequestHash: e.RequestHash}
	s.Papers = append(slices.Clip(s.Papers), issueRecord) // Clip forces a copy, because cloned states share the slice
}
