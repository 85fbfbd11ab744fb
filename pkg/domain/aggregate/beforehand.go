package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// checkAdvanceContributions validates contributions that were written in advance of the discussion
// (docs/rules/ownership.md). It refuses them if their item is not on the meeting's agenda, if the meeting has already
// reached the item, or if the meeting is over.
func (r referenceChecker) checkAdvanceContributions(c *commandv1.RecordContributions) error {
	if !slices.ContainsFunc(c.Contributions, (*commandv1.Contribution).GetBeforehand) {
		return nil
	}

	meeting, err := r.loadExisting(Session, c.Session)
	if err != nil {
		return err
	}

	_, itemReached := meeting.Session.ReachedAt(c.Item)
	isPendingOrOpen := meeting.Session.Phase == session.Prepared || meeting.Session.Phase == session.Open
	switch {
	case !slices.Contains(meeting.Session.Items, c.Item):
		return decider.Refuse("session/not-on-the-agenda", "item", c.Item)
	case itemReached || !isPendingOrOpen:
		return decider.Refuse("item/too-late-beforehand")
	}

	return nil
}

// addAbsentAuthors returns events that add people to the attendance list of a vote's meeting, marked as absent. It adds
// everyone who is not yet listed but wrote an advance contribution on the vote's agenda item, even for another meeting.
//
// These authors must be listed, so that their influence on the vote is computed and their stakeholder group is
// recorded.
func addAbsentAuthors(vote *Aggregate, itemID string, load Load) (events []proto.Message, err error) {
	if itemID == "" {
		return nil, nil
	}

	group, err := load(vote.groupKey())
	if err != nil {
		return nil, err
	}
	meeting, err := load(vote.sessionKey())
	if err != nil {
		return nil, err
	}
	agendaItem, err := load(Key{Item, itemID})
	if err != nil {
		return nil, err
	}

	members := group.Initiative
	isListed := map[string]bool{}
	for _, seat := range meeting.Session.Seats {
		isListed[members.CanonicalID(seat.Participant)] = true
	}

	for _, contribution := range agendaItem.Item.Contributions {
		author := members.CanonicalID(contribution.By)
		profile, enrolled := members.LookUpMember(author)
		if enrolled && contribution.Beforehand && !isListed[author] {
			isListed[author] = true
			events = append(events, &eventv1.ParticipantSeated{
				Participant: author, Absent: true,
				Constituency: profile.Constituency, EmployedByDepartment: profile.EmployedByDepartment,
				SpeaksFor: profile.Sides(),
			})
		}
	}

	return events, nil
}
