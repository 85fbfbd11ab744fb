package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the ways of being heard that leave no contribution, and the decisions without ballots.

const director = "director"

func (c *Case) addWaysOfBeingHeard(agendaItem *item.State, meeting *session.State) {
	vote := c.Decision
	if agendaItem != nil {
		for _, turn := range agendaItem.Turns {
			if !turn.At.After(vote.ClosedAt) {
				c.Turns = append(c.Turns, turn)
			}
		}
	}

	if meeting != nil {
		for _, activity := range meeting.Forms {
			if activity.Item == vote.Item && anonymousVoices(activity) > 0 && !activity.At.After(vote.ClosedAt) {
				c.Activities = append(c.Activities, activity)
			}
		}
	}
}

func anonymousVoices(a session.Activity) int { return int(a.Notes + a.Up + a.Between + a.Down) }

func (f *roleFacts) spokeInRound() (spoke bool) {
	for _, turn := range f.input.Turns {
		if slices.Contains(f.personOrGroup.Members, turn.By) {
			f.addEvidence(turn.Seq)
			spoke = true
		}
	}
	return spoke
}

// joinedActivity says whether a group took part in a show of thumbs or in silent writing. Both record only a number,
// which proves it if the others in the room were fewer.
func (f *roleFacts) joinedActivity() answerStatus {
	if len(f.input.Activities) == 0 || !f.personOrGroup.Group {
		return answeredNo
	}

	members, others := f.countAttendees()
	switch {
	case members == 0:
		return answeredNo
	case slices.ContainsFunc(f.input.Activities, func(a session.Activity) bool { return anonymousVoices(a) > others }):
		return answeredYes
	}
	return mayHaveAnswered
}

// countAttendees counts who came to the meeting, of the party and of everyone else.
func (f *roleFacts) countAttendees() (members, others int) {
	for _, p := range f.input.Participants {
		switch {
		case p.Away || p.onlyInElectorate && !f.input.findElector(p.ID).GetPresent():
		case slices.Contains(f.personOrGroup.Members, p.ID):
			members++
		default:
			others++
		}
	}
	return members, others
}

// reasonWithUnusedVote is the end of R5: the party took no part in the decision, but may have been heard before.
func (f *roleFacts) reasonWithUnusedVote() Reason {
	switch {
	case f.contributed():
		return VoiceOnly
	case f.answeredAnySurvey() == answeredYes:
		return AdviceGiven
	case f.spokeInRound(), f.joinedActivity() == answeredYes:
		return VoiceOnly
	}
	return Absent
}

// reasonInOutsideDecision is R4 if someone else decided. What a group says after it was only told came too late.
func (f *roleFacts) reasonInOutsideDecision() Reason {
	members := f.personOrGroup.Members
	presentAs := func(standing eventv1.Standing) func(string) bool {
		return func(id string) bool {
			elector := f.input.findElector(id)
			return elector.GetPresent() && elector.GetStanding() == standing
		}
	}
	isOutsideManagement := func(id string) bool { return f.input.constituency(id) != director }
	wasHeard := func(e *eventv1.Elector) bool { return e.Standing == eventv1.Standing_STANDING_CONSULTED }
	onlyDirectors := len(members) > 0 && !slices.ContainsFunc(members, isOutsideManagement)

	switch {
	case f.decision.Charter.Rule.ByManagement && onlyDirectors && !f.personOrGroup.ByStanding:
		return ParticipationUnknown
	case slices.ContainsFunc(members, presentAs(eventv1.Standing_STANDING_CONSULTED)):
		return AdviceGiven
	case slices.ContainsFunc(f.decision.Electors, wasHeard):
		return ""
	case slices.ContainsFunc(members, presentAs(eventv1.Standing_STANDING_INFORMED)):
		return InformedOnly
	}
	return NotInvited
}

// decidedAlone reports whether the party is a side that had the room and the last word to itself.
func (f *roleFacts) decidedAlone() bool {
	charter := f.decision.Charter
	if !f.personOrGroup.Group || charter.GetOnlyAdvises() ||
		charter.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT {
		return false
	}

	isOtherVoter := func(v decision.Voter) bool {
		return v.Here && !slices.Contains(f.personOrGroup.Members, v.Participant)
	}
	_, others := f.countAttendees()
	return others == 0 && !slices.ContainsFunc(f.poll.Voters, isOtherVoter)
}
