package decision

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A show of hands is a whole vote in one command (docs/rules/agreements.md). The functions of a formal vote enter and
// count its ballots, so that both give the same record. A vote without totals is a show of hands without ballots.

// IsRecordedWhole reports whether one command recorded the decision, so that another can replace it or take it back.
func (s *State) IsRecordedWhole() bool { return WithoutVote(s.Charter.GetRule()) || s.ShowOfHands }

func (s *State) recordShowOfHands(
	c *commandv1.RecordAgreement, charter *eventv1.Charter, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	usual := room.defaultRuleAt(at.AsTime())
	talksUntilAgreed := usual == nil || usual.Rule.Method == eventv1.Method_METHOD_AGREEMENT
	switch {
	case c.VoteWithoutTotals && c.Hands != nil:
		return nil, decider.Refuse("command/malformed")
	case !c.VoteWithoutTotals && talksUntilAgreed && !c.Hands.ByMajority:
		return nil, decider.Refuse("decision/hands-need-majority")
	}

	charter.Rule = cmp.Or(usual.forVotes(), &StandingRule{Rule: simpleMajority()}).Rule

	electors, err := electorsPresent(charter, c, room, at.AsTime())
	if err != nil {
		return nil, err
	}
	if err := checkAgreementQuorum(NewPoll(charter.Rule, electors)); err != nil {
		return nil, err
	}

	if usual != nil {
		charter.Rule = nil // the standing rule applies at the opening, as in a formal vote
	}
	facts, opened, err := s.openOutcome(c, charter, c.OtherBody, electors, actor, room, at)
	if err != nil {
		return nil, err
	}
	applied, err := (&State{Stated: charter}).newDefaultRuleEvent(usual.forVotes(), electors, room.Chair)
	if err != nil {
		return nil, err
	}
	if applied != nil {
		facts = append(facts, applied)
	}
	opened.ShowOfHands, opened.AnswersUntil = true, nil // members answer only about agreements

	opening := decider.Events(at, append(facts, proto.Message(opened))...)
	switch {
	case !c.VoteWithoutTotals:
		return s.countHands(opening, c.Hands, actor, room, at)
	case c.Totals != nil:
		return s.countTotals(opening, c.Totals, actor, at)
	}

	const adopted = eventv1.Outcome_OUTCOME_ADOPTED
	closed := &eventv1.VotingClosed{Outcome: adopted, Stated: adopted, Reason: eventv1.OutcomeReason_OUTCOME_REASON_STATED}
	return slices.Concat(opening, decider.Events(at, closed), (&State{Charter: charter}).implementationDueEvents(at)), nil
}

// countHands returns the events of the opening, followed by the ballots and the close.
func (s *State) countHands(
	opening []*eventv1.Event, hands *commandv1.ShowOfHands, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	vote := s.Clone()
	vote.foldUnstored(opening, actor)

	ballots, err := vote.ballotsOfHands(hands, room)
	if err != nil {
		return nil, err
	}
	cast, err := castBallots(vote, &commandv1.CastBallots{Ballots: ballots}, actor, room.Roll, at)
	if err != nil {
		return nil, err
	}
	vote.foldUnstored(cast, actor)

	closing, err := closeVoting(vote, &commandv1.CloseVoting{}, nil, actor, at)
	return slices.Concat(opening, cast, closing), err
}

// countTotals is countHands for totals without names, which give the events that past minutes have for them.
func (s *State) countTotals(
	opening []*eventv1.Event, totals *eventv1.Tally, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	vote := s.Clone()
	vote.foldUnstored(opening, actor)

	present, _ := vote.Poll().presentWeight()
	switch rule := vote.Charter.GetRule(); {
	case CountsSides(rule), needsIndividualVotes(rule):
		return nil, decider.Refuse("decision/totals-need-no-names")
	case !fitsWeight(totals, present):
		return nil, decider.Refuse("decision/more-ballots-than-voters")
	case tallyWeight(totals) == 0, totals.AbstainUnknown && totals.Abstain > 0:
		return nil, decider.Refuse("command/malformed")
	}

	reported := decider.Events(at, &eventv1.TallyReported{Total: totals})
	vote.foldUnstored(reported, actor)

	closing, err := closeVoting(vote, &commandv1.CloseVoting{}, nil, actor, at)
	return slices.Concat(opening, reported, closing), err
}

func (s *State) foldUnstored(events []*eventv1.Event, actor *eventv1.Actor) {
	for _, event := range events {
		Evolve(s, decider.Fact{Event: event, Actor: actor})
	}
}

func (s *State) ballotsOfHands(hands *commandv1.ShowOfHands, room Room) (ballots []*eventv1.BallotCast, err error) {
	choices := map[string]eventv1.Choice{}
	for i, named := range slices.Concat(hands.Against, hands.Abstaining) {
		participant, choice := room.canonicalID(named), eventv1.Choice_CHOICE_AGAINST
		if i >= len(hands.Against) {
			choice = eventv1.Choice_CHOICE_ABSTAIN
		}
		if cmp.Or(choices[participant], choice) != choice {
			return nil, decider.Refuse("decision/hands-twice", "participant", named)
		}

		const inPerson = false
		if err := s.checkMayVote(participant, inPerson); err != nil {
			return nil, err
		}
		choices[participant] = choice
	}

	for _, elector := range s.Electors {
		if elector.Present && isEligibleVoter(elector) {
			choice := cmp.Or(choices[elector.Participant], eventv1.Choice_CHOICE_FOR)
			ballots = append(ballots, &eventv1.BallotCast{Participant: elector.Participant, Choice: choice})
		}
	}
	return ballots, nil
}

// mayLoseHandsLate reports whether a show of hands can still be taken back after the close.
func (s *State) mayLoseHandsLate() bool {
	return s.ShowOfHands && !s.isAnsweredOrImported() && len(s.CorrectedBallots) == 0
}

// isLedBy reports whether the actor leads the meeting in place of a facilitator.
func (r *Room) isLedBy(actor *eventv1.Actor) bool {
	return r.StandIn != "" && r.StandIn == actor.GetParticipant()
}
