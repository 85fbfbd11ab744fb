package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A bloc counts as one player when voting power is computed (rule 8). A member who cast no ballot while other members
// did is not part of the bloc, because under a majority of all members, not voting has the effect of a no.

// blocs returns the sets of voters who voted as one, as indexes into the poll's voters. There are two kinds of bloc:
//   - a proxy holder, together with the voters who gave that holder a proxy without instructions;
//   - voters who share a mandate (a voting instruction from their organisation).
func (c *Case) blocs() [][]int {
	if c.brokenMandates != nil { // already computed
		return c.blocCache
	}

	c.brokenMandates = map[string]bool{}
	uninstructedProxyHolder := func(e *eventv1.Elector) string {
		if e.Proxy.GetInstructed() {
			return ""
		}
		return e.Proxy.GetTo()
	}

	for _, bloc := range c.groupVoters(uninstructedProxyHolder) {
		holder := c.poll().Index(bloc.name) // negative if the holder has no vote
		if holder >= 0 && !slices.Contains(bloc.members, holder) {
			bloc.members = append(bloc.members, holder)
		}
		bloc.members = c.membersWithBallots(bloc.members)
		if c.votedAlike(bloc.members) {
			c.blocCache = append(c.blocCache, bloc.members)
		}
	}

	for _, bloc := range c.groupVoters((*eventv1.Elector).GetMandate) {
		bloc.members = c.membersWithBallots(bloc.members)
		if c.votedAlike(bloc.members) {
			c.blocCache = append(c.blocCache, bloc.members)
		} else {
			c.brokenMandates[bloc.name] = true
		}
	}

	return c.blocCache
}

// votingBloc is a set of voters with the same proxy holder or the same mandate. name is the holder's participant id or
// the name of the mandate, and members are indexes into the poll's voters.
type votingBloc struct {
	name    string
	members []int
}

// groupVoters puts voters for whom nameOf returns the same string into one votingBloc. It skips voters for whom nameOf
// returns "".
func (c *Case) groupVoters(nameOf func(e *eventv1.Elector) string) (blocs []votingBloc) {
	for i, v := range c.poll().Voters {
		name := nameOf(c.findElector(v.Participant))
		if name == "" {
			continue
		}
		index := slices.IndexFunc(blocs, func(b votingBloc) bool { return b.name == name })
		if index < 0 {
			index = len(blocs)
			blocs = append(blocs, votingBloc{name: name})
		}
		blocs[index].members = append(blocs[index].members, i)
	}

	return blocs
}

// ballot returns the open ballot of the poll's voter i, and whether that voter cast one.
func (c *Case) ballot(i int) (b decision.Ballot, cast bool) {
	b, cast = c.Decision.Ballots[c.poll().Voters[i].Participant]
	return b, cast
}

// membersWithBallots returns the members who cast an open ballot. If none of them did, as in a secret vote, it returns
// all members.
func (c *Case) membersWithBallots(members []int) []int {
	voted := slices.DeleteFunc(slices.Clone(members), func(i int) bool {
		_, cast := c.ballot(i)
		return !cast
	})
	if len(voted) == 0 {
		return members
	}
	return voted
}

// votedAlike reports whether all members cast the same ballot.
func (c *Case) votedAlike(members []int) bool {
	firstBallot, _ := c.ballot(members[0])
	return !slices.ContainsFunc(members, func(i int) bool {
		ballot, _ := c.ballot(i)
		return !ballot.Same(firstBallot)
	})
}

// mandateBroken reports whether the voters under the named mandate (a shared instruction on how to vote) cast different
// ballots.
func (c *Case) mandateBroken(name string) bool {
	c.blocs() // fills brokenMandates
	return c.brokenMandates[name]
}

// voterKind has the properties that the power of an ordinary voter depends on. Voters of the same kind are
// interchangeable, unless the rule gives one of them a veto or requires their vote.
type voterKind struct {
	constituency    string
	weight          uint64
	isHere, isChair bool
	bloc            int // identifies the voter's bloc; 0 for a voter who is in none
}

// voterKinds returns, for each voter of the poll, the properties that determine the voter's power. The result is
// cached.
func (c *Case) voterKinds() []voterKind {
	if c.voterKindCache != nil {
		return c.voterKindCache
	}

	// Contract merges each bloc of voters into one "player". Every other voter is a player alone.
	playerCount, playerOf := c.poll().Contract(c.blocs()...)
	voterCountByPlayer := make([]int, playerCount)
	for _, player := range playerOf {
		voterCountByPlayer[player]++
	}

	chair := c.Decision.Charter.GetRule().GetChair()
	for i, v := range c.poll().Voters {
		kind := voterKind{constituency: v.Constituency, weight: v.Weight, isHere: v.Here, isChair: v.Participant == chair}
		if voterCountByPlayer[playerOf[i]] > 1 {
			kind.bloc = playerOf[i] + 1 // 0 is reserved for "no bloc"
		}
		c.voterKindCache = append(c.voterKindCache, kind)
	}

	return c.voterKindCache
}
