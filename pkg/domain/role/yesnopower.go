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
	// quickIndividualWorkLimit is the budget for the voting power of all individuals if the caller cannot wait. It is
	// in machine words computed, and takes about 0.1 s.
	quickIndividualWorkLimit = 1 << 24
	// quickGroupWorkLimit is the budget for the voting power of all groups if the caller cannot wait. It is in machine
	// words computed. Each group gets an equal share.
	quickGroupWorkLimit = 1 << 26
	// powerlessSearchLimit is the budget, in machine words computed, for one search for voters who can never change the
	// result. Most searches need far less. Roles depend on the search, so the limit is not lowered for callers in a
	// hurry.
	//
	// A decision can spend this budget three times: on the whole electorate, on the people who voted yes or no, and on
	// all abstainers together.
	powerlessSearchLimit = 1 << 26
)

// patientBudget limits a count of power if the caller can wait, or if a role depends on it.
var patientBudget = power.Budget{Work: power.MaxWork, TableBytes: power.RoleTableBytes}

// yesNoGame is a yes/no vote in the form that package power analyses. Each voter is a player, except that a bloc of
// voters who vote alike is a single player.
type yesNoGame struct {
	power.Game
	playerOf []int // by voter index: the voter's entry in Game.Players, which voters in a bloc share
	maxWork  int   // budget for finding the voters without power, in machine words computed

	hasPowerByPlayer *powerResult[[]power.Verdict] // can each player ever change the result? nil until first use
}

// powerResult is a cached result of computing voting power, or the error of that computation.
type powerResult[T any] struct {
	value T
	err   error
}

func (c *Case) votingPowerCache() *power.Memo {
	if c.Games == nil {
		c.Games = &power.Memo{}
	}
	return c.Games
}

// electorateGame counts each bloc as a single voter. The result is cached.
func (c *Case) electorateGame() *yesNoGame {
	if c.allVotersGame == nil {
		c.allVotersGame = &yesNoGame{maxWork: powerlessSearchLimit}
		c.allVotersGame.Game, c.allVotersGame.playerOf = c.poll().Game(c.blocs()...)
	}
	return c.allVotersGame
}

// personPower returns the voting power of one voter, or of the bloc that the voter belongs to. The first call computes
// and caches the power of all voters. It returns power/too-large if that exceeds the work limit. The limit is lower if
// the caller cannot wait (c.Hurried).
func (c *Case) personPower(voter int) (power.Index, error) {
	ruleAndVoters := c.electorateGame()
	if c.powerByPlayer == nil {
		budget := patientBudget
		if c.Hurried {
			budget.Work = quickIndividualWorkLimit
		}

		powerIndices, err := c.votingPowerCache().AllWithin(ruleAndVoters.Game, budget)
		c.powerByPlayer = &powerResult[[]power.Index]{powerIndices, err}
	}

	if c.powerByPlayer.err != nil {
		return power.Index{}, c.powerByPlayer.err
	}
	return c.powerByPlayer.value[ruleAndVoters.playerOf[voter]], nil
}

// jointPower returns the voting power of the given voters if they all vote alike. It omits the Shapley-Shubik index. It
// returns power/too-large if the computation exceeds the work limit. If the caller cannot wait (c.Hurried), all groups
// share a lower limit equally.
func (c *Case) jointPower(voters []int) (power.Index, error) {
	var key []byte
	for _, i := range voters {
		key = binary.AppendUvarint(key, uint64(i))
	}
	if cached, ok := c.powerByGroup[string(key)]; ok {
		return cached.value, cached.err
	}

	budget := patientBudget
	if c.Hurried {
		budget.Work = quickGroupWorkLimit / c.groupCount()
	}

	game, playerOf := c.poll().Game(append(slices.Clone(c.blocs()), voters)...)
	powerIndex, err := c.votingPowerCache().BanzhafWithin(game, playerOf[voters[0]], budget)
	putLazily(&c.powerByGroup, string(key), powerResult[power.Index]{powerIndex, err})

	return powerIndex, err
}

// groupCount returns the number of groups whose role is determined. It is at least 2, because there are always two
// groups for service users: with and without their families and peer support workers.
func (c *Case) groupCount() (groups int) {
	for _, party := range c.Parties() {
		if party.Group {
			groups++
		}
	}
	return groups
}

// canChangeResult returns HasPower, Powerless or Unknown: can the given voters together ever change the result of g?
// They can if and only if at least one of them can. It tries a quick search first, and then an exact computation. If
// the proposal cannot pass even when everyone votes yes, it returns Unknown and an error; see decision.OutOfReach.
func (c *Case) canChangeResult(g *yesNoGame, voters []int) (power.Verdict, error) {
	if g.hasPowerByPlayer == nil {
		hasPowerByPlayer, err := c.votingPowerCache().Verdicts(g.Game, g.maxWork)
		g.hasPowerByPlayer = &powerResult[[]power.Verdict]{hasPowerByPlayer, err}
	}
	if g.hasPowerByPlayer.err != nil {
		return power.Unknown, g.hasPowerByPlayer.err
	}

	var undecidedPlayers []int
	for _, i := range voters {
		player := g.playerOf[i]
		switch g.hasPowerByPlayer.value[player] {
		case power.HasPower:
			return power.HasPower, nil
		case power.Unknown:
			undecidedPlayers = append(undecidedPlayers, player)
		}
	}

	for _, player := range undecidedPlayers {
		if verdict := c.canChangeResultExact(g, player); verdict != power.Powerless {
			return verdict, nil
		}
	}

	return power.Powerless, nil
}

// canChangeResultExact returns whether a voter or bloc can ever change the result of g, by computing its exact power.
// It is the slow fallback for the quick search. Without it, someone could be shown as decisive with a voting power of
// 0.
func (c *Case) canChangeResultExact(g *yesNoGame, player int) power.Verdict {
	allVoters := c.electorateGame()
	powerIndices, err := c.votingPowerCache().AllWithin(allVoters.Game, patientBudget)
	if err != nil { // the electorate is too large for any power to be displayed; finding that out takes about a second
		return power.Unknown
	}
	if g == allVoters {
		return powerIndices[player].Verdict()
	}

	powerIndex, err := c.votingPowerCache().BanzhafWithin(g.Game, player, patientBudget)
	if err != nil {
		return power.Unknown
	}
	return powerIndex.Verdict()
}

// powerAtFullTurnout returns whether the given voters, acting together, can ever change the result if every eligible
// voter votes. It returns Unknown if the proposal cannot pass even when everyone votes yes.
func (c *Case) powerAtFullTurnout(voters []int) power.Verdict {
	hasPower, _ := c.canChangeResult(c.electorateGame(), voters) // with an error, the verdict is Unknown
	return hasPower
}

// isPowerlessAtActualTurnout reports whether the given voters certainly cannot change the result at the actual turnout.
// It ignores all other voters who abstained or did not vote. A "game" is the voting rule with a set of voters.
func (c *Case) isPowerlessAtActualTurnout(voters []int) bool {
	abstainers := slices.DeleteFunc(slices.Clone(voters), c.votedYesOrNo)

	if len(abstainers) == 0 { // one cached game serves everyone who voted yes or no
		if c.actualVotersGame == nil {
			c.actualVotersGame = c.gameOfActualVoters(c.poll(), nil, powerlessSearchLimit)
		}
		return c.isProvenPowerless(c.actualVotersGame, voters)
	}

	testIfAbstainersVoted := func() bool {
		withAbstainers := c.gameOfActualVoters(c.poll(), abstainers, c.abstainerWorkLimit()) // as if they had voted too
		return c.isProvenPowerless(withAbstainers, voters)
	}
	if len(voters) > 1 {
		return testIfAbstainersVoted()
	}

	// Abstainers with the same weight, stakeholder group and so on have the same power, so they share a cache entry.
	cacheKey := c.voterKinds()[voters[0]]
	if _, cached := c.isAbstainerPowerless[cacheKey]; !cached {
		putLazily(&c.isAbstainerPowerless, cacheKey, testIfAbstainersVoted())
	}
	return c.isAbstainerPowerless[cacheKey]
}

// mayMatterThroughATie reports whether the given voters might change the result at the actual turnout, in one of the ways
// of decision.Poll.TieVariants.
func (c *Case) mayMatterThroughATie(voters []int) bool {
	return slices.ContainsFunc(c.poll().TieVariants(voters), func(variant *decision.Poll) bool {
		abstainers, maxWork := slices.DeleteFunc(slices.Clone(voters), c.votedYesOrNo), powerlessSearchLimit
		if len(abstainers) > 0 {
			maxWork = c.abstainerWorkLimit()
		}
		return !c.isProvenPowerless(c.gameOfActualVoters(variant, abstainers, maxWork), voters)
	})
}

// isProvenPowerless reports whether the given voters together certainly cannot change the result of g. One error also
// proves this: decision.OutOfReach means that the proposal fails even if everyone votes yes, so nobody has power.
func (c *Case) isProvenPowerless(g *yesNoGame, voters []int) bool {
	hasPower, err := c.canChangeResult(g, voters)
	return hasPower == power.Powerless || decision.OutOfReach(err)
}

// abstainerWorkLimit returns the budget for testing whether a person or a group that abstained could have changed the
// result. It divides the total budget equally among all possible tests: one per group, and one per set of
// interchangeable abstainers. So the order of the tests does not matter.
func (c *Case) abstainerWorkLimit() int {
	abstainerKinds := map[voterKind]bool{}
	for i, kind := range c.voterKinds() {
		if !c.votedYesOrNo(i) {
			abstainerKinds[kind] = true
		}
	}

	return powerlessSearchLimit / (len(abstainerKinds) + c.groupCount())
}

// gameOfActualVoters returns the input for computing voting power among the people who voted yes or no, plus the given
// abstainers. poll has all the case's voters, and the result's playerOf takes their indexes. maxWork limits later
// searches in the result.
func (c *Case) gameOfActualVoters(poll *decision.Poll, abstainers []int, maxWork int) *yesNoGame {
	isIncluded := make([]bool, len(c.poll().Voters))
	for i := range isIncluded {
		isIncluded[i] = c.votedYesOrNo(i)
	}
	for _, i := range abstainers {
		isIncluded[i] = true
	}

	restrictedPoll := poll.RestrictedTo(func(i int) bool { return isIncluded[i] })
	toRestrictedIndex := func(i int) int { return restrictedPoll.Index(c.poll().Voters[i].Participant) }

	restrictedBlocs := make([][]int, len(c.blocs())) // sets of people who vote together, as indexes of restrictedPoll
	for n, bloc := range c.blocs() {
		for _, i := range bloc {
			if isIncluded[i] {
				restrictedBlocs[n] = append(restrictedBlocs[n], toRestrictedIndex(i))
			}
		}
	}

	game, playerByRestrictedIndex := restrictedPoll.Game(restrictedBlocs...)
	playerOf := make([]int, len(isIncluded)) // indexed like the full poll; valid only for included voters
	for i, included := range isIncluded {
		if included {
			playerOf[i] = playerByRestrictedIndex[toRestrictedIndex(i)]
		}
	}

	return &yesNoGame{Game: game, playerOf: playerOf, maxWork: maxWork}
}

// isDictator reports whether a voter decides the result whatever the others do. People who vote together with that
// voter, such as those who gave them a proxy, count as part of the voter.
func (c *Case) isDictator(voter int) bool {
	ruleAndVoters := c.electorateGame()
	return ruleAndVoters.IsDictator(ruleAndVoters.playerOf[voter])
}

func isTooLarge(err error) bool {
	refusal, ok := errors.AsType[*power.Error](err)
	return ok && refusal.Code == power.CodeTooLarge
}
