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
//
// If the voters under a mandate cast different ballots, blocs records the mandate in c.splitMandates instead.
func (c *Case) blocs() [][]int {
	if c.splitMandates != nil { // already computed; blocCache itself can be nil
		return c.blocCache
	}

	c.splitMandates = map[string]bool{}
	proxyHolderID := func(e *eventv1.Elector) string { // "" without a proxy, or if the holder has instructions
		if e.Proxy.GetInstructed() {
			return ""
		}
		return e.Proxy.GetTo()
	}

	for _, bloc := range c.groupVoters(proxyHolderID) {
		holderIndex := c.poll().Index(bloc.name) // name is the proxy holder's id; negative if they have no vote
		if holderIndex >= 0 && !slices.Contains(bloc.members, holderIndex) {
			bloc.members = append(bloc.members, holderIndex)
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
			c.splitMandates[bloc.name] = true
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

// ballot never returns a secret ballot.
func (c *Case) ballot(i int) (b decision.Ballot, cast bool) {
	b, cast = c.Decision.Ballots[c.poll().Voters[i].Participant]
	return b, cast
}

// membersWithBallots returns the whole bloc if no member has a recorded ballot, as in a secret vote: the bloc is then
// assumed to have voted together.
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

func (c *Case) votedAlike(members []int) bool {
	firstBallot, _ := c.ballot(members[0])
	return !slices.ContainsFunc(members, func(i int) bool {
		ballot, _ := c.ballot(i)
		return !ballot.Same(firstBallot)
	})
}

func (c *Case) isMandateSplit(name string) bool {
	c.blocs() // computing the blocs also fills c.splitMandates
	return c.splitMandates[name]
}

// voterKind has the properties that the power of an ordinary voter depends on. Voters of the same kind are
// interchangeable, unless the rule gives one of them a veto or requires their vote.
type voterKind struct {
	constituency    string
	weight          uint64
	isHere, isChair bool
	bloc            int // identifies the voter's bloc; 0 for a voter who is in none
}

func (c *Case) voterKinds() []voterKind {
	if c.voterKindCache != nil {
		return c.voterKindCache
	}

	blocCount, blocByVoter := c.poll().Contract(c.blocs()...)
	blocSizes := make([]int, blocCount)
	for _, bloc := range blocByVoter {
		blocSizes[bloc]++
	}

	chair := c.Decision.Charter.GetRule().GetChair()
	for i, v := range c.poll().Voters {
		kind := voterKind{constituency: v.CountsFor, weight: v.Weight, isHere: v.Here, isChair: v.Participant == chair}
		if blocSizes[blocByVoter[i]] > 1 {
			kind.bloc = blocByVoter[i] + 1 // 0 is reserved for "no bloc"
		}
		c.voterKindCache = append(c.voterKindCache, kind)
	}

	return c.voterKindCache
}
