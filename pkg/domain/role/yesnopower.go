package role

import (
	"encoding/binary"
	"errors"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
)

// This file computes voting power in a yes/no vote. The indices of a large weighted electorate can take many seconds,
// so a Hurried case postpones them. A role never depends on the indices, only on whether a party has any power at all,
// which power.Memo.Verdicts almost always finds far more cheaply.

// Limits of work for one case, in the unit of power.MaxWork. 1<<24 takes about a tenth of a second.
const (
	// hurriedPeopleWork is the total work allowed for computing the voting power of individuals, if the caller cannot
	// wait (Case.Hurried).
	hurriedPeopleWork = 1 << 24
	// hurriedGroupsWork is the total work allowed for computing the voting power of groups, if the caller cannot wait
	// (Case.Hurried). Each group gets an equal share.
	hurriedGroupsWork = 1 << 26
	// verdictWork is the work allowed for one search for powerless voters. Most searches need far less. The limit is
	// the same for a Hurried case, so that the roles never depend on that setting.
	//
	// A case can spend this work three times: on the whole electorate, on the people who voted yes or no, and on all
	// abstainers together.
	verdictWork = 1 << 26
)

// yesNoGame is a yes/no vote in the form that package power analyses. Each voter is a player, except that a bloc of
// voters who vote alike is a single player.
type yesNoGame struct {
	power.Game
	playerOf []int // maps a voter's index in the poll to the index of their player
	maxWork  int   // limits the computation of verdicts

	verdicts *powerResult[[]power.Verdict] // by player; nil until first use
}

// powerResult is the cached result of a call to package power.
type powerResult[T any] struct {
	value T
	err   error
}

// memo returns the cache of voting power (c.Games). It creates the cache if the caller has set none.
func (c *Case) memo() *power.Memo {
	if c.Games == nil {
		c.Games = &power.Memo{}
	}
	return c.Games
}

// electorateGame returns the vote as a game of package power in which the whole electorate takes part. The result is
// cached.
func (c *Case) electorateGame() *yesNoGame {
	if c.gameCache == nil {
		c.gameCache = &yesNoGame{maxWork: verdictWork}
		c.gameCache.Game, c.gameCache.playerOf = c.poll().Game(c.blocs()...)
	}
	return c.gameCache
}

// personPower returns the voting power of one voter, or of the bloc that the voter belongs to. The first call computes
// and caches the power of all voters. It returns power/too-large if that exceeds the work limit, which is lower if
// c.Hurried is set.
func (c *Case) personPower(voter int) (power.Index, error) {
	game := c.electorateGame()
	if c.playerIndices == nil {
		maxWork := power.MaxWork
		if c.Hurried {
			maxWork = hurriedPeopleWork
		}

		indices, err := c.memo().AllWithin(game.Game, maxWork)
		c.playerIndices = &powerResult[[]power.Index]{indices, err}
	}

	if c.playerIndices.err != nil {
		return power.Index{}, c.playerIndices.err
	}
	return c.playerIndices.value[game.playerOf[voter]], nil
}

// jointPower returns the voting power of the given voters if they all vote alike. It omits the Shapley-Shubik index. It
// returns power/too-large if the computation exceeds the work limit, which is lower if c.Hurried is set.
func (c *Case) jointPower(voters []int) (power.Index, error) {
	var key []byte
	for _, i := range voters {
		key = binary.AppendUvarint(key, uint64(i))
	}
	if cached, ok := c.jointIndices[string(key)]; ok {
		return cached.value, cached.err
	}

	maxWork := power.MaxWork
	if c.Hurried {
		maxWork = hurriedGroupsWork / c.groupCount()
	}

	// As an additional bloc, the voters become a single player of the game.
	blocs := append(slices.Clone(c.blocs()), voters)
	game, playerOf := c.poll().Game(blocs...)
	index, err := c.memo().BanzhafWithin(game, playerOf[voters[0]], maxWork)
	putLazily(&c.jointIndices, string(key), powerResult[power.Index]{index, err})

	return index, err
}

// groupCount returns the number of parties that are groups. It is at least 2, because service users always form a
// strict and a broad group.
func (c *Case) groupCount() (groups int) {
	for _, party := range c.Parties() {
		if party.Group {
			groups++
		}
	}
	return groups
}

// verdict returns whether the given voters together can ever change the result of g. They can if and only if at least
// one of them can. If no coalition can win g, it returns Unknown and an error that matches decision.OutOfReach.
func (c *Case) verdict(g *yesNoGame, voters []int) (power.Verdict, error) {
	if g.verdicts == nil {
		verdicts, err := c.memo().Verdicts(g.Game, g.maxWork)
		g.verdicts = &powerResult[[]power.Verdict]{verdicts, err}
	}
	if g.verdicts.err != nil {
		return power.Unknown, g.verdicts.err
	}

	var undecidedPlayers []int // players for whom the quick search above found no answer
	for _, i := range voters {
		player := g.playerOf[i]
		switch g.verdicts.value[player] {
		case power.HasPower:
			return power.HasPower, nil
		case power.Unknown:
			undecidedPlayers = append(undecidedPlayers, player)
		}
	}

	for _, player := range undecidedPlayers {
		if verdict := c.verdictByFullCount(g, player); verdict != power.Powerless {
			return verdict, nil
		}
	}

	return power.Powerless, nil
}

// verdictByFullCount returns whether a player of g can ever change the result, by computing the player's exact power.
// It is the slow fallback for the quick search, and ensures that a role never contradicts a displayed power of 0.
func (c *Case) verdictByFullCount(g *yesNoGame, player int) power.Verdict {
	electorate := c.electorateGame()
	indices, err := c.memo().All(electorate.Game)
	if err != nil { // the electorate is too large for any power to be displayed; finding that out takes about a second
		return power.Unknown
	}
	if g == electorate {
		return indices[player].Verdict()
	}

	index, err := c.memo().BanzhafWithin(g.Game, player, power.MaxWork)
	if err != nil {
		return power.Unknown
	}
	return index.Verdict()
}

// electorateVerdict returns whether some voters together can ever change the result if the whole electorate votes. It
// returns Unknown if the rule cannot be fulfilled at all.
func (c *Case) electorateVerdict(voters []int) power.Verdict {
	verdict, _ := c.verdict(c.electorateGame(), voters) // the verdict is Unknown after an error
	return verdict
}

// isPowerlessAtActualTurnout reports whether the given voters certainly cannot change the result at the actual turnout.
// It ignores all other voters who abstained or did not vote.
func (c *Case) isPowerlessAtActualTurnout(voters []int) bool {
	abstainers := slices.DeleteFunc(slices.Clone(voters), c.votedYesOrNo)

	if len(abstainers) == 0 { // one cached game serves everyone who voted yes or no
		if c.turnoutGameCache == nil {
			c.turnoutGameCache = c.newTurnoutGame(nil, verdictWork)
		}
		return c.isProvenPowerless(c.turnoutGameCache, voters)
	}

	compute := func() bool {
		gameWithAbstainers := c.newTurnoutGame(abstainers, c.abstainerWork())
		return c.isProvenPowerless(gameWithAbstainers, voters)
	}
	if len(voters) > 1 {
		return compute()
	}

	// Single abstainers of the same kind (weight, constituency, …) have the same answer.
	kind := c.voterKinds()[voters[0]]
	if _, cached := c.powerlessAbstainers[kind]; !cached {
		putLazily(&c.powerlessAbstainers, kind, compute())
	}
	return c.powerlessAbstainers[kind]
}

// isProvenPowerless reports whether the given voters together certainly cannot change the result of g. It is also true
// if the proposal cannot pass even when everyone votes yes (decision.OutOfReach).
func (c *Case) isProvenPowerless(g *yesNoGame, voters []int) bool {
	verdict, err := c.verdict(g, voters)
	return verdict == power.Powerless || decision.OutOfReach(err)
}

// abstainerWork returns the work limit for testing whether one party that abstained is powerless. It divides
// verdictWork equally among all possible tests: one for each kind of abstainer, and one for each group. The order in
// which parties are judged then does not matter.
func (c *Case) abstainerWork() int {
	abstainerKinds := map[voterKind]bool{}
	for i, kind := range c.voterKinds() {
		if !c.votedYesOrNo(i) {
			abstainerKinds[kind] = true
		}
	}

	return verdictWork / (len(abstainerKinds) + c.groupCount())
}

// newTurnoutGame returns the voting game restricted to the people who voted yes or no, plus the given abstainers.
func (c *Case) newTurnoutGame(abstainers []int, maxWork int) *yesNoGame {
	isIncluded := make([]bool, len(c.poll().Voters))
	for i := range isIncluded {
		isIncluded[i] = c.votedYesOrNo(i)
	}
	for _, i := range abstainers {
		isIncluded[i] = true
	}

	turnoutPoll := c.poll().RestrictedTo(func(i int) bool { return isIncluded[i] })
	turnoutIndex := func(i int) int { return turnoutPoll.Index(c.poll().Voters[i].Participant) }

	turnoutBlocs := make([][]int, len(c.blocs()))
	for n, bloc := range c.blocs() {
		for _, i := range bloc {
			if isIncluded[i] {
				turnoutBlocs[n] = append(turnoutBlocs[n], turnoutIndex(i))
			}
		}
	}

	game, playerByTurnoutIndex := turnoutPoll.Game(turnoutBlocs...)
	playerOf := make([]int, len(isIncluded)) // indexed like the full poll; valid only for included voters
	for i, included := range isIncluded {
		if included {
			playerOf[i] = playerByTurnoutIndex[turnoutIndex(i)]
		}
	}

	return &yesNoGame{Game: game, playerOf: playerOf, maxWork: maxWork}
}

// isDictator reports whether a voter, together with their bloc, decides the result alone.
func (c *Case) isDictator(voter int) bool {
	g := c.electorateGame()
	return g.IsDictator(g.playerOf[voter])
}

// isTooLarge reports whether err says that a computation of power exceeded its limit of work or memory.
func isTooLarge(err error) bool {
	refusal, ok := errors.AsType[*power.Error](err)
	return ok && refusal.Code == power.CodeTooLarge
}
