package role

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
)

// This file gives a person who joined twice one role in a decision.

// personIDs maps the ids of people who joined twice to the one under which they are judged.
type personIDs map[string]string

func (p personIDs) of(participant string) string { return cmp.Or(p[participant], participant) }

// newPersonIDs leaves each elector her id, because a closed vote keeps its count. Her other id stands for her, and that
// of anyone else for the first seat. meeting may be nil.
func newPersonIDs(vote *decision.State, meeting *session.State) personIDs {
	mergedInto := map[string]string{}
	for _, merge := range vote.Merged {
		mergedInto[merge.Participant] = merge.Into
	}
	if meeting != nil {
		for i := range meeting.Seats {
			if seat := &meeting.Seats[i]; seat.MergedInto != "" {
				mergedInto[seat.Participant] = seat.MergedInto
			}
		}
	}
	if len(mergedInto) == 0 {
		return nil
	}

	firstSeat := func(id string) string {
		for mergedInto[id] != "" { // it ends, because an id is only merged into an older one
			id = mergedInto[id]
		}
		return id
	}
	electorByFirstSeat := personIDs{}
	for _, elector := range vote.Electors {
		if first := firstSeat(elector.Participant); electorByFirstSeat[first] != first {
			electorByFirstSeat[first] = elector.Participant
		}
	}

	ids := personIDs{}
	for duplicate, into := range mergedInto {
		for _, id := range []string{duplicate, into} {
			if vote.ElectorOf(id) == nil {
				ids[id] = electorByFirstSeat.of(firstSeat(id))
			}
		}
	}
	return ids
}

// resolveMergedIDs rewrites the proposer and those who spoke, without changing the item's state.
func (c *Case) resolveMergedIDs(person personIDs) {
	if len(person) == 0 {
		return
	}

	c.ProposedBy = person.of(c.ProposedBy)
	for i := range c.Turns {
		c.Turns[i].By = person.of(c.Turns[i].By)
	}

	c.Contributions = slices.Clone(c.Contributions)
	for i, contribution := range c.Contributions {
		if id := person.of(contribution.By); id != contribution.By {
			c.Contributions[i].ContributionRecorded = proto.CloneOf(contribution.ContributionRecorded)
			c.Contributions[i].By = id
		}
	}
}
