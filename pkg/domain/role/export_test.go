package role

// Effort is the counted work that a case has done. No part of it depends on time.
type Effort struct {
	YesNoWork         int // in the unit of power.MaxWork
	OptionSteps       int // in the unit of multichoice.Power.Steps
	PowerlessSearches int // calls of multichoice.PowerlessAmong
}

// Effort returns the work that judging c has taken so far. c.Games must not be shared with other cases.
func (c *Case) Effort() Effort {
	return Effort{YesNoWork: c.Games.Work(), OptionSteps: c.powerSteps, PowerlessSearches: c.powerlessSearches}
}

// LimitSearch replaces powerlessSearchLimit for the electorate and for the people who voted yes or no.
func (c *Case) LimitSearch(maxWork int) {
	c.electorateGame().maxWork = maxWork
	c.actualVotersGame = c.gameOfActualVoters(c.poll(), nil, maxWork)
}
