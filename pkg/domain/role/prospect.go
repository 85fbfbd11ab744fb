package role

import (
	"cmp"
	"errors"
	"maps"
	"math/big"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file previews voting power before a vote, so that a group can see what a rule would give each voter and each
// constituency while it can still choose another rule.

// Seat is one row of a preview of voting power: the power that a voter, or a group that votes as one, would have under
// a voting rule. People who only advise have no power.
type Seat struct {
	Who    string // id of the person or group, such as "constituency:family"
	Voters int    // number of group members with a vote; at most 1 for a person
	// Index holds the voting power indices, assuming that all other people vote independently.
	Index power.Index
	// AmongBlocs is a group's voting power if the members of every other stakeholder group also vote together. It is
	// nil for a single person.
	AmongBlocs *power.Index
	// AmongOptions is true if the vote is a choice among several options, not yes or no. Only Index.Banzhaf is then
	// meaningful, because the other fields of Index are about passing or stopping a proposal.
	AmongOptions bool
	// Estimated is true if any voting power in this struct was estimated from random samples; see PowerEstimated.
	Estimated bool
}

// Alternative is a different voting rule, with the power that it would give service users.
type Alternative struct {
	// Kind is a stable identifier of the suggested voting rule, such as "users_veto" or "two_thirds".
	Kind string
	Rule *eventv1.Rule
	// Users is a preview of the voting power that the group of service users would have under the suggested rule.
	Users Seat
}

// Prospect is the result of PreviewPower: a preview, before a vote, of the voting power that a rule would give to each
// person and each group.
type Prospect struct {
	// Seats has one entry for each person, with the voting power that the person would have.
	Seats []Seat
	// Groups has one entry for each group of voters, with the voting power that the group would have.
	Groups []Seat
	// Alternatives are voting rules that would give service users more voting power, the best first. If service users
	// only advise, the alternatives give them a vote.
	Alternatives []Alternative
}

// CodePreviewTooLarge refuses a preview that exceeds its budget.
const CodePreviewTooLarge = "role/preview-too-large"

// Rows selects the parts of a Prospect. The rows of single people cost far more than those of groups.
type Rows int

// Each value includes the rows of the values before it.
const (
	GroupRows Rows = iota
	GroupRowsAndAlternatives
	AllRows
)

// QueryBudget returns the budget of a preview for which a person waits: about a second, and 50 MiB of memory.
func QueryBudget(stop <-chan struct{}) power.Budget {
	return power.Budget{Work: 1 << 27, TableBytes: 8 << 20, MayOmitShapley: true, Stop: stop}
}

// PreviewPower previews the voting power that a rule would give to each person (Prospect.Seats) and each group
// (Prospect.Groups). It returns an error if these electors could never fulfil the rule. An electorate without voters is
// valid if it has advisers.
func PreviewPower(rule *eventv1.Rule, electors []*eventv1.Elector) (*Prospect, error) {
	return PreviewPowerWithin(rule, electors, AllRows, power.Budget{Work: power.MaxWork})
}

// PreviewPowerWithin is like PreviewPower, but returns CodePreviewTooLarge if the selected rows together exceed budget.
// A choice among options heeds only budget.Stop, and omits the rows that exceed maxPowerSteps.
func PreviewPowerWithin(
	rule *eventv1.Rule, electors []*eventv1.Elector, rows Rows, budget power.Budget,
) (*Prospect, error) {
	err := decision.CheckRule(rule, electors)
	hasAdvisersButNoVoters := decider.CodeOf(err) == "decision/nobody-votes" && slices.ContainsFunc(electors, isAdviser)
	if err != nil && !hasAdvisersButNoVoters {
		return nil, err
	}

	preview, err := caseBeforeVote(rule, electors, &budget).preview(rows)
	if refusal, ok := errors.AsType[*power.Error](err); ok &&
		(refusal.Code == power.CodeTooLarge || refusal.Code == power.CodeTooManyConditions) {
		return nil, decider.Refuse("role/preview-too-large")
	}
	return preview, err
}

// plannedVote is a vote that has not begun, with the budget for its preview.
type plannedVote struct {
	*Case
	budget *power.Budget

	// These caches are filled on first use.
	indexByPlayer []power.Index
	seatByKind    map[voterKind]Seat // in a choice among options
}

func (c *plannedVote) preview(rows Rows) (*Prospect, error) {
	preview := &Prospect{}
	peopleAndGroups := c.Parties()
	if c.isMultiOption() { // groups come first, because the work limit may not be enough for everyone
		peopleAndGroups = slices.Clone(peopleAndGroups)
		slices.SortStableFunc(peopleAndGroups, groupsFirst)
	}

	for _, personOrGroup := range peopleAndGroups {
		if !personOrGroup.Group && rows < AllRows {
			continue
		}

		votingPower, ok, err := c.previewPower(personOrGroup)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}

		if personOrGroup.Group {
			preview.Groups = append(preview.Groups, votingPower)
		} else {
			preview.Seats = append(preview.Seats, votingPower)
		}
		if personOrGroup.Who == StrictUsers && !c.isMultiOption() && rows >= GroupRowsAndAlternatives {
			if preview.Alternatives, err = c.betterRulesForUsers(personOrGroup, votingPower); err != nil {
				return nil, err
			}
		}
	}

	return preview, nil
}

func caseBeforeVote(rule *eventv1.Rule, electors []*eventv1.Elector, budget *power.Budget) *plannedVote {
	d := &decision.State{Charter: &eventv1.Charter{Rule: rule}, Electors: electors}
	if decision.AmongOptions(rule.GetMethod()) {
		d.Options = make([]decision.Option, rule.Options)
	}

	c := NewCase(d, nil, nil, time.Time{})
	c.Stop = budget.Stop
	return &plannedVote{Case: c, budget: budget}
}

func isAdviser(e *eventv1.Elector) bool {
	return e.GetStanding() == eventv1.Standing_STANDING_CONSULTED
}

// banzhafOnlyIndex wraps a Banzhaf value in a power.Index. The other fields get placeholders, so that the methods of
// Index do not divide by zero.
func banzhafOnlyIndex(banzhaf *big.Rat) power.Index {
	return power.Index{Swings: new(big.Int), Voters: 1, Winning: big.NewInt(1), Banzhaf: banzhaf}
}

func adviserPower(party Party) Seat {
	zeroPower := banzhafOnlyIndex(new(big.Rat))
	zeroPower.Shapley = new(big.Rat)
	previewRow := Seat{Who: party.Who, Index: zeroPower}
	if party.Group {
		previewRow.AmongBlocs = &zeroPower
	}
	return previewRow
}

// previewPower returns a preview row (a Seat) with the voting power that a person or a group would have. ok is false if
// no member votes or advises, or if the power is too expensive to compute. A bloc is a set of people who vote together.
func (c *plannedVote) previewPower(party Party) (previewRow Seat, ok bool, err error) {
	poll := c.poll()
	var voters []int
	for _, id := range party.Members {
		if i := poll.Index(id); i >= 0 {
			voters = append(voters, i)
		}
	}

	if len(voters) == 0 {
		hasAdviser := slices.ContainsFunc(party.Members, func(id string) bool {
			e := c.findElector(id)
			return isAdviser(e) && !e.Recused
		})
		return adviserPower(party), hasAdviser, nil
	}

	if c.isMultiOption() {
		previewRow = c.previewMultiOptionPower(party, voters)
		return previewRow, previewRow.Index.Banzhaf != nil, nil // nil if even an estimate would take too long
	}

	previewRow = Seat{Who: party.Who, Voters: len(voters)}
	if !party.Group {
		previewRow.Index, err = c.previewPersonPower(voters[0])
		return previewRow, true, err
	}

	previewRow.Index, err = poll.Power(voters, c.blocs(), c.budget)
	if err != nil {
		return previewRow, true, err
	}

	// Compute the group's power again, assuming that each other constituency votes as a bloc.
	othersByConstituency := map[string][]int{}
	for i, v := range poll.Voters {
		if !slices.Contains(voters, i) {
			othersByConstituency[v.Constituency] = append(othersByConstituency[v.Constituency], i)
		}
	}

	// Add each other constituency to the sets of voters who vote together. The map's random order has no effect.
	blocs := slices.AppendSeq(slices.Clone(c.blocs()), maps.Values(othersByConstituency))
	powerAmongBlocs, err := poll.Power(voters, blocs, c.budget)
	previewRow.AmongBlocs = &powerAmongBlocs
	return previewRow, true, err
}

func (c *plannedVote) previewPersonPower(voter int) (_ power.Index, err error) {
	game := c.electorateGame()
	if c.indexByPlayer == nil {
		if c.indexByPlayer, err = c.budget.All(game.Game); err != nil {
			return power.Index{}, err
		}
	}
	return c.indexByPlayer[game.playerOf[voter]], nil
}

// previewMultiOptionPower returns a preview row (a Seat) with the voting power of party, a person or a group, in a vote
// among several options. voters are the party's members with a vote. Index assumes that the other voters vote
// independently. AmongBlocs, set only for a group, assumes that each other stakeholder group votes as a bloc.
func (c *plannedVote) previewMultiOptionPower(party Party, voters []int) Seat {
	kind := c.voterKinds()[voters[0]]
	if previewRow, isCached := c.seatByKind[kind]; isCached && !party.Group {
		previewRow.Who = party.Who
		return previewRow
	}
	if c.powerSteps > maxPowerSteps {
		return Seat{}
	}

	c.powerSteps += preparationStepsPerVoter * len(c.poll().Voters)
	powerAmongIndividuals := c.powerAmongOptions(voters)
	previewRow := Seat{
		Who: party.Who, Voters: len(voters), AmongOptions: true,
		Index: banzhafOnlyIndex(powerAmongIndividuals.share), Estimated: powerAmongIndividuals.estimated,
	}
	if !party.Group {
		putLazily(&c.seatByKind, kind, previewRow)
		return previewRow
	}

	if powerAmongBlocs := c.powerAmongConstituencies(voters); powerAmongBlocs.share != nil {
		powerIndex := banzhafOnlyIndex(powerAmongBlocs.share)
		previewRow.AmongBlocs = &powerIndex
		previewRow.Estimated = previewRow.Estimated || powerAmongBlocs.estimated
	}

	return previewRow
}

// betterRulesForUsers returns the common voting rules that would give service users more voting power than the current
// rule, the best first. It compares their power when every other stakeholder group votes together (AmongBlocs). Their
// power among independent voters (Index) breaks ties in the order.
func (c *plannedVote) betterRulesForUsers(users Party, usersPowerNow Seat) ([]Alternative, error) {
	rule, electors := c.Decision.Charter.Rule, c.Decision.Electors
	if usersPowerNow.Voters == 0 { // service users only advise, so any better rule must give them a vote
		electors = withVotesForAdvisers(rule, electors)
	}

	var rulesWithMorePower []Alternative
	for _, candidate := range commonRules() {
		if proto.Equal(candidate.Rule, rule) || decision.CheckRule(candidate.Rule, electors) != nil {
			continue
		}
		newPower, ok, err := caseBeforeVote(candidate.Rule, electors, c.budget).previewPower(users)
		if isTooLarge(err) { // a shorter list would say that no such rule is better
			return nil, err
		}
		if !ok || err != nil {
			continue
		}
		if newPower.AmongBlocs.Banzhaf.Cmp(usersPowerNow.AmongBlocs.Banzhaf) > 0 {
			candidate.Users = newPower
			rulesWithMorePower = append(rulesWithMorePower, candidate)
		}
	}

	slices.SortStableFunc(rulesWithMorePower, func(a, b Alternative) int {
		return cmp.Or(b.Users.AmongBlocs.Banzhaf.Cmp(a.Users.AmongBlocs.Banzhaf),
			b.Users.Index.Banzhaf.Cmp(a.Users.Index.Banzhaf))
	})

	return rulesWithMorePower, nil
}

func commonRules() []Alternative {
	const ofVotesCast, byMajority = eventv1.Base_BASE_CAST, eventv1.Method_METHOD_MAJORITY
	majority := &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	twoThirds := &eventv1.Threshold{
		Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}},
	}
	usersMajority := &eventv1.ConstituencyRule{Of: []string{User}, Threshold: majority, Base: ofVotesCast}
	othersMajority := &eventv1.ConstituencyRule{Of: []string{decision.AllOthers}, Threshold: majority, Base: ofVotesCast}

	ruleRequiring := func(requirements ...*eventv1.ConstituencyRule) *eventv1.Rule {
		return &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: requirements}
	}
	usersVetoRule := ruleRequiring(usersMajority)
	usersVetoRule.Threshold, usersVetoRule.Base = majority, ofVotesCast

	return []Alternative{
		{Kind: "users_decide", Rule: ruleRequiring(usersMajority)},
		{Kind: "users_veto", Rule: usersVetoRule},
		{Kind: "consent", Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}},
		{Kind: "two_thirds", Rule: &eventv1.Rule{Method: byMajority, Threshold: twoThirds, Base: ofVotesCast}},
		{Kind: "simple_majority", Rule: &eventv1.Rule{Method: byMajority, Threshold: majority, Base: ofVotesCast}},
		{Kind: "double_majority", Rule: ruleRequiring(usersMajority, othersMajority)},
	}
}

// withVotesForAdvisers gives advising service users a binding vote. If the current rule lets one person decide alone,
// all advisers get a vote, because they only advise as a result of that rule.
func withVotesForAdvisers(rule *eventv1.Rule, electors []*eventv1.Elector) []*eventv1.Elector {
	onePersonDecides := rule.GetMethod() == eventv1.Method_METHOD_SOLE
	updated := slices.Clone(electors)
	for i, e := range updated {
		if isAdviser(e) && (e.Constituency == User || onePersonDecides) {
			updated[i] = proto.CloneOf(e)
			updated[i].Standing = eventv1.Standing_STANDING_BINDING_VOTE
		}
	}

	return updated
}
