package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A ballot belongs to the person who has the vote. Its origin is one of:
//
//	own        cast by that person while signed in
//	by proxy   cast by the holder of their proxy
//	confirmed  entered by another participant, then cast by the person with the same choice
//	entered    entered by another participant: a show of hands, a phone call, a paper
//
// A voter's own ballot replaces one that was entered for them, but never the reverse. Voting in person ends a proxy.
// These rules are enforced on commands only. Events from earlier versions may break them, so the fold keeps the last
// ballot whatever its origin.

// Ballot is one person's vote or advice.
type Ballot struct {
	Choice eventv1.Choice
	// Selection holds the marked options in a choice among several options. Choice is then unspecified.
	Selection *eventv1.Selection
	// EnteredBy is the participant who entered the ballot on the voter's behalf, if any.
	EnteredBy string
	// ByProgram is true if a program entered the ballot with a facilitator's token. EnteredBy is then empty.
	ByProgram bool
	// Seq is the log sequence of the commit that recorded the ballot.
	Seq uint64
	// Acts is the number of acts (such as objections) that the decision had when the ballot was cast. It is used to
	// tell whether the ballot came before or after a given act.
	Acts int
	// Origin says how the ballot was entered, for example by the voter or by another person.
	Origin eventv1.BallotOrigin
	// Signed means "signed in": the voter or proxy holder cast the ballot from their account. Others cannot replace it.
	Signed bool
	// ByCard is true if the voter was signed in with a card whose words a facilitator has seen.
	ByCard bool
	// As is the voter's former id. It is set if they voted under a duplicate id that was later merged into another.
	As string
	// Refuted is true if the voter personally contradicted a ballot that another person had entered for them.
	Refuted bool
	// chosenAt is earlier than the ballot's arrival if it waited on a device.
	chosenAt time.Time
}

// SignedIn reports whether the voter or the proxy holder cast the ballot from their own account.
func (b Ballot) SignedIn() bool { return b.Signed }

const (
	// originOwn marks a ballot that the voter cast while signed in.
	originOwn = eventv1.BallotOrigin_BALLOT_ORIGIN_OWN
	// originProxy marks a ballot that the voter's proxy holder cast.
	originProxy = eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY
	// originConfirmed marks a ballot that another person entered and the voter then confirmed.
	originConfirmed = eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED
	// originEntered marks a ballot that another person entered for the voter, for example after a show of hands.
	originEntered = eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED
)

func isInPerson(o eventv1.BallotOrigin) bool { return o == originOwn || o == originConfirmed }

// ballotOrigin classifies a ballot by who sent it: the voter, their proxy holder, or someone who entered it for them.
// signedIn is true if the voter or the proxy holder sent it from their own account.
func (s *State) ballotOrigin(b *eventv1.BallotCast, actor *eventv1.Actor) (origin eventv1.BallotOrigin, signedIn bool) {
	if !isParticipantOrFacilitator(actor) {
		switch {
		case b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return b.Origin, false // trust the origin that the minutes give
		case b.EnteredBy == "" || b.EnteredBy == b.Participant:
			return eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED, false
		}
		return originEntered, false
	}

	switch actorID := actor.GetParticipant(); actorID {
	case "":
		return originEntered, false
	case b.Participant:
		// If someone else entered the previous ballot and the voter now makes the same choice, it is a confirmation.
		previousBallot, hasPrevious := s.Ballots[actorID]
		enteredForVoter := !previousBallot.SignedIn() || previousBallot.Origin == originConfirmed
		if hasPrevious && enteredForVoter && previousBallot.Same(ballotContent(b)) {
			return originConfirmed, true
		}
		return originOwn, true
	case s.proxyHolderOf(b.Participant):
		return originProxy, true
	}

	return originEntered, false
}

func castBallots(
	s *State, c *commandv1.CastBallots, actor *eventv1.Actor, roster Roll, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	staleBallotErr := s.checkRound(c.ConsentRound) // voters can be asked repeatedly; only the latest round is valid
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.Reworded:
		return nil, decider.Refuse("decision/amended-since-asked")
	case staleBallotErr != nil:
		return nil, staleBallotErr
	case s.Charter.GetSecret():
		return nil, decider.Refuse("decision/ballots-are-secret")
	case s.isPastDeadline(at.AsTime()):
		return nil, decider.Refuse("decision/too-late")
	case len(c.Ballots) == 0:
		return nil, decider.Refuse("decision/no-ballot")
	}

	for _, ballot := range c.Ballots {
		if _, isCounted := s.Ballots[ballot.Participant]; isCounted && c.OnlyUncounted {
			continue
		}

		ballot := proto.CloneOf(ballot)
		if err := s.checkChoice(ballot.Participant, ballot.Choice, &ballot.Selection); err != nil {
			return nil, err
		}

		origin, _ := s.ballotOrigin(ballot, actor)
		if err := s.checkMayCast(ballot.Participant, origin, actor); err != nil {
			return nil, err
		}
		if err := checkEnrolled(roster, ballot.EnteredBy); err != nil {
			return nil, err
		}

		if isParticipantOrFacilitator(actor) { // do not store the origin: foldBallot derives it from the actor
			ballot.Origin = eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED
			if origin == originEntered {
				ballot.EnteredBy = cmp.Or(ballot.EnteredBy, actor.Participant)
			} else {
				ballot.EnteredBy = ""
			}
		}

		if isInPerson(origin) {
			events = append(events, s.inPersonEvents(ballot.Participant, at)...)
		}
		events = append(events, eventv1.NewEvent(at, ballot))
	}

	return events, nil
}

func (s *State) checkMayCast(voter string, origin eventv1.BallotOrigin, actor *eventv1.Actor) error {
	if err := s.checkMayVote(voter, isInPerson(origin)); err != nil {
		return err
	}

	previousBallot := s.Ballots[voter]
	// Only the voter can replace a ballot cast while signed in. But a proxy holder can replace a proxy ballot.
	bothByProxy := origin == originProxy && previousBallot.Origin == originProxy
	mayReplace := !previousBallot.SignedIn() || isInPerson(origin) || bothByProxy
	switch {
	case !mayReplace:
		return decider.Refuse("decision/own-ballot", "participant", voter)
	case isOrdinaryParticipant(actor) && !s.mayCastFor(actor.Participant, voter):
		return decider.Refuse("decision/not-your-ballot")
	}

	return nil
}

func ballotContent(b *eventv1.BallotCast) Ballot {
	return Ballot{Choice: b.Choice, Selection: b.Selection}
}

func (s *State) checkChoice(participant string, choice eventv1.Choice, selection **eventv1.Selection) (err error) {
	switch {
	case *selection != nil && choice != eventv1.Choice_CHOICE_UNSPECIFIED:
		return decider.Refuse("decision/choice-and-selection", "participant", participant)
	case *selection != nil:
		*selection, err = s.checkSelection(*selection)
		return err
	case choice == eventv1.Choice_CHOICE_UNSPECIFIED:
		return decider.Refuse("decision/ballot-without-choice", "participant", participant)
	case len(s.Options) > 0:
		return decider.Refuse("decision/choose-an-option", "participant", participant)
	}

	return nil
}

func (s *State) inPersonEvents(participant string, at *timestamppb.Timestamp) []*eventv1.Event {
	elector := s.electorByID(participant)
	switch {
	case elector.Proxy != nil:
		return decider.Events(at, &eventv1.ProxyTakenBack{Participant: participant})
	case !elector.Present:
		return decider.Events(at, &eventv1.PresenceNoted{Participant: participant, Present: true})
	}
	return nil
}

// maxPreallocatedBallots caps the number of entries that are preallocated in State.Ballots.
const maxPreallocatedBallots = 32

func (s *State) foldBallot(b *eventv1.BallotCast, f decider.Fact) {
	origin, signedIn := s.ballotOrigin(b, f.Actor)
	byCard := f.Actor.GetByCard()

	// Correcting a decision re-enters all ballots. An unchanged ballot still counts as cast by a signed-in user.
	originalBallot, senderWasSignedIn := s.ballotsBeforeCorrection[b.Participant]
	if senderWasSignedIn && !signedIn && originalBallot.Same(ballotContent(b)) {
		origin, signedIn, byCard = originalBallot.Origin, true, originalBallot.ByCard
	}

	s.clearUncountedBallot(b.Participant)
	replacedBallot, isReplacement := s.Ballots[b.Participant]
	if isReplacement {
		s.ReplacedBallots++
	}

	// The voter's own ballot contradicts the ballot that another person had entered for them.
	contradictsEntered := replacedBallot.Origin == originEntered && origin == originOwn
	s.setBallot(b.Participant, Ballot{
		Choice: b.Choice, Selection: b.Selection, EnteredBy: b.EnteredBy, Seq: f.Seq, Acts: len(s.Acts),
		Origin: origin, Signed: signedIn, ByCard: byCard, Refuted: replacedBallot.Refuted || contradictsEntered,
		ByProgram: origin == originEntered && f.Actor.IsFacilitatingProgram(), chosenAt: chosenAt(f.Event),
	})
}

// VotedInPerson reports whether a voter cast a ballot in Tavolo that no one else can have cast for them.
func (s *State) VotedInPerson(participant string) bool {
	if ballot, voted := s.Ballots[participant]; voted {
		return ballot.SignedIn() && !ballot.ByCard && (ballot.Origin == originOwn || ballot.Origin == originConfirmed)
	}

	hasProxy := findElector(s.Electors, participant).GetProxy() != nil
	return s.heldInTavolo && s.Charter.GetBoxed() && !hasProxy &&
		slices.Contains(s.ReportedTotals().GetTookPart(), participant)
}

func (s *State) setBallot(participant string, b Ballot) {
	if s.Ballots == nil {
		s.Ballots = make(map[string]Ballot, min(len(s.Electors), maxPreallocatedBallots))
	}
	s.Ballots[participant] = b
}

func (s *State) signedInBallots() map[string]Ballot {
	authenticatedBallots := maps.Clone(s.Ballots)
	maps.DeleteFunc(authenticatedBallots, func(_ string, b Ballot) bool { return !b.SignedIn() })
	if len(authenticatedBallots) == 0 {
		return nil
	}
	return authenticatedBallots
}

// checkProtectedBallots returns an error if a correction of the decision changes or removes a protected ballot.
// corrected is the state after the correction.
//
// Ballots and advice that people gave while signed in are always protected. Once Tavolo itself has held and
// closed a vote, all its ballots are protected. They can then change only at the voter's request (see claim.go).
func (s *State) checkProtectedBallots(corrected *State) error {
	wasCountedInTavolo := s.Phase == Closed && s.heldInTavolo
	for _, elector := range s.Electors { // in the order of the electorate, so that the error does not depend on map order
		ballot, hasBallot := s.Ballots[elector.Participant]
		advice := s.Advice[elector.Participant]
		isChanged := !ballot.Same(corrected.Ballots[elector.Participant])
		isChangedOrReopened := isChanged || corrected.Phase != Closed // reopening would let the ballot change later
		switch {
		case ballot.SignedIn() && isChanged:
			return decider.Refuse("decision/own-ballot", "participant", elector.Participant)
		case wasCountedInTavolo && hasBallot && isChangedOrReopened:
			return decider.Refuse("decision/counted-ballot", "participant", elector.Participant)
		case advice.SignedIn() && !advice.Same(corrected.Advice[elector.Participant]):
			return decider.Refuse("decision/own-advice", "participant", elector.Participant)
		}
	}

	return nil
}
