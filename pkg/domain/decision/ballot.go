package decision

import (
	"maps"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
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
// An own ballot replaces an entered one, never the reverse. Voting in person ends a proxy. Older records may break
// these rules, so the fold accepts the last ballot of any origin.

// Ballot is a vote or advice, with its origin and the commit that proves it.
type Ballot struct {
	Choice eventv1.Choice
	// Selection holds the marked options; Choice is then unspecified.
	Selection *eventv1.Selection
	EnteredBy string
	Seq       uint64
	// Acts is the number of acts recorded before the ballot. Only later acts can settle its objection.
	Acts   int
	Origin eventv1.BallotOrigin
	// Signed is true if the voter or the holder of their proxy cast it while signed in. Only they can replace it.
	Signed bool
	// As is the participant who cast it, if that participant was merged into another one later.
	As string
	// Refuted is true if the voter's own ballot replaced a different one that was entered for them.
	Refuted bool
}

const (
	own       = eventv1.BallotOrigin_BALLOT_ORIGIN_OWN
	byProxy   = eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY
	confirmed = eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED
	entered   = eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED
)

// inPerson reports whether the voter cast or confirmed the ballot themselves.
func inPerson(o eventv1.BallotOrigin) bool { return o == own || o == confirmed }

// ballotOrigin derives the origin of a ballot from the actor. Imported minutes may state it.
func (s *State) ballotOrigin(b *eventv1.BallotCast, actor *eventv1.Actor) (o eventv1.BallotOrigin, signed bool) {
	who := actor.GetParticipant()
	switch {
	case !inLiveMeeting(actor) && b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
		return b.Origin, false
	case !inLiveMeeting(actor) && (b.EnteredBy == "" || b.EnteredBy == b.Participant):
		return eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED, false
	case !inLiveMeeting(actor) || who == "":
		return entered, false
	case who == b.Participant:
		if was, cast := s.Ballots[who]; cast && was.Same(ballotContent(b)) && (!was.Signed || was.Origin == confirmed) {
			return confirmed, true
		}
		return own, true
	case s.Standing(b.Participant).GetProxy().GetTo() == who:
		return byProxy, true
	}

	return entered, false
}

func castBallots(s *State, c *commandv1.CastBallots, actor *eventv1.Actor, roll Roll, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if s.Phase != Open {
		return nil, decider.Refuse("decision/not-open")
	}
	if s.Reworded {
		return nil, decider.Refuse("decision/amended-since-asked")
	}
	if err := s.checkRound(c.ConsentRound); err != nil {
		return nil, err
	}
	if s.Charter.GetSecret() {
		return nil, decider.Refuse("decision/ballots-are-secret")
	}

	if !s.ClosesAt.IsZero() && at.AsTime().After(s.ClosesAt) {
		return nil, decider.Refuse("decision/too-late")
	}
	if len(c.Ballots) == 0 {
		return nil, decider.Refuse("decision/no-ballot")
	}

	var events []*eventv1.Event
	for _, b := range c.Ballots {
		b := proto.CloneOf(b)
		if err := s.checkChoice(b.Participant, b.Choice, &b.Selection); err != nil {
			return nil, err
		}

		origin, _ := s.ballotOrigin(b, actor)
		if err := s.checkMayVote(b.Participant, inPerson(origin)); err != nil {
			return nil, err
		}
		if was := s.Ballots[b.Participant]; was.Signed && !inPerson(origin) && (origin != byProxy || was.Origin != byProxy) {
			return nil, decider.Refuse("decision/own-ballot", "participant", b.Participant)
		}
		if who, seated := actorParticipant(actor); seated && !s.mayCastFor(who, b.Participant) {
			return nil, decider.Refuse("decision/not-your-ballot")
		}
		if err := enrolled(roll, b.EnteredBy); err != nil {
			return nil, err
		}

		cast := b
		if inLiveMeeting(actor) { // the commit names the actor; only entered ballots repeat the name in the event
			cast.Origin = eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED
			switch {
			case origin != entered:
				cast.EnteredBy = ""
			case cast.EnteredBy == "":
				cast.EnteredBy = actor.Participant
			}
		}

		if inPerson(origin) {
			events = append(events, s.inPersonEvents(b.Participant, at)...)
		}

		events = append(events, eventv1.NewEvent(at, cast))
	}

	return events, nil
}

// ballotContent returns the content of a ballot without its voter.
func ballotContent(b *eventv1.BallotCast) Ballot {
	return Ballot{Choice: b.Choice, Selection: b.Selection}
}

// checkChoice refuses a ballot or advice that does not fit the question, and normalizes the selection in place.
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

// inPersonEvents returns the events caused by voting in person: the voter takes back their proxy or, if absent, is
// marked present.
func (s *State) inPersonEvents(participant string, at *timestamppb.Timestamp) []*eventv1.Event {
	switch e := s.Standing(participant); {
	case e.Proxy != nil:
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.ProxyTakenBack{Participant: participant})}
	case !e.Present:
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.PresenceNoted{Participant: participant, Present: true})}
	}
	return nil
}

// maxBallotCapacity limits the initial capacity of the ballot map, which saves regrowing it ballot by ballot.
const maxBallotCapacity = 32

// foldBallot folds a ballot.
func (s *State) foldBallot(b *eventv1.BallotCast, f decider.Fact) {
	origin, signed := s.ballotOrigin(b, f.Actor)
	if was, kept := s.signedBefore[b.Participant]; kept && was.Same(ballotContent(b)) && !signed {
		origin, signed = was.Origin, true // the correction did not change this ballot, so its origin stays
	}
	if s.Ballots == nil {
		s.Ballots = make(map[string]Ballot, min(len(s.Electors), maxBallotCapacity))
	}

	s.clearOtherBallot(b.Participant)
	was := s.Ballots[b.Participant]
	refuted := was.Refuted || was.Origin == entered && origin == own
	s.Ballots[b.Participant] = Ballot{Choice: b.Choice, Selection: b.Selection, EnteredBy: b.EnteredBy, Seq: f.Seq, Acts: len(s.Acts), Origin: origin, Signed: signed, Refuted: refuted}
}

// signedBallots returns the ballots that only their voters or proxy holders can replace, or nil.
func (s *State) signedBallots() map[string]Ballot {
	kept := maps.Clone(s.Ballots)
	maps.DeleteFunc(kept, func(_ string, b Ballot) bool { return !b.Signed })
	if len(kept) == 0 {
		return nil
	}
	return kept
}

// checkSignedBallots refuses a correction that would change or remove a ballot or advice cast by a signed-in person.
// After the close of a vote held here it protects every ballot; claim.go defines how those are corrected.
func (s *State) checkSignedBallots(corrected *State) error {
	counted := s.Phase == Closed && s.heldHere
	for _, e := range s.Electors { // in the order of the electorate, so that the error does not depend on map order
		if was := s.Ballots[e.Participant]; was.Signed && !was.Same(corrected.Ballots[e.Participant]) {
			return decider.Refuse("decision/own-ballot", "participant", e.Participant)
		}
		if was, cast := s.Ballots[e.Participant]; counted && cast && (corrected.Phase != Closed ||
			!was.Same(corrected.Ballots[e.Participant])) {
			return decider.Refuse("decision/counted-ballot", "participant", e.Participant)
		}
		if was := s.Advice[e.Participant]; was.Signed && !was.Same(corrected.Advice[e.Participant]) {
			return decider.Refuse("decision/own-advice", "participant", e.Participant)
		}
	}

	return nil
}
