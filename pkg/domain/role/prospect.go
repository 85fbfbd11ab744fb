package role

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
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

// PreviewPower previews the voting power that a rule would give to each person (Prospect.Seats) and each group
// (Prospect.Groups). It returns an error if these electors could never fulfil the rule. An electorate without voters is
// valid if it has advisers.
func PreviewPower(rule *eventv1.Rule, electors []*eventv1.Elector) (*Prospect, error) {
	err := decision.CheckRule(rule, electors)
	hasAdvisersButNoVoters := decider.CodeOf(err) == "decision/nobody-votes" && slices.ContainsFunc(electors, isAdviser)
	if err != nil && !hasAdvisersButNoVoters {
		return nil, err
	}

	plannedVote := caseBeforeVote(rule, electors)
	preview := &Prospect{}
	peopleAndGroups := plannedVote.Parties()
	if plannedVote.isMultiOption() { // groups come first, because the work limit may not be enough for everyone
		peopleAndGroups = slices.Clone(peopleAndGroups)
		slices.SortStableFunc(peopleAndGroups, groupsFirst)
	}

	for _, personOrGroup := range peopleAndGroups {
		votingPower, ok, err := plannedVote.previewPower(personOrGroup)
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
		if personOrGroup.Who == StrictUsers && !plannedVote.isMultiOption() {
			preview.Alternatives = betterRulesForUsers(rule, electors, personOrGroup)
		}
	}

	return preview, nil
}

func caseBeforeVote(rule *eventv1.Rule, electors []*eventv1.Elector) *Case {
	d := &decision.State{Charter: &eventv1.Charter{Rule: rule}, Electors: electors}
	if decision.AmongOptions(rule.GetMethod()) {
		d.Options = make([]decision.Option, rule.Options)
	}
	return NewCase(d, nil, nil, time.Time{})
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
func (c *Case) previewPower(party Party) (previewRow Seat, ok bool, err error) {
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
		previewRow.Index, err = c.personPower(voters[0])
		return previewRow, true, err
	}

	previewRow.Index, err = poll.Power(voters, c.blocs())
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
	powerAmongBlocs, err := poll.Power(voters, blocs)
	previewRow.AmongBlocs = &powerAmongBlocs
	return previewRow, true, err
}

// previewMultiOptionPower returns a preview row (a Seat) with the voting power of party, a person or a group, in a vote
// among several options. voters are the party's members with a vote. Index assumes that the other voters vote
// independently. AmongBlocs, set only for a group, assumes that each other stakeholder group votes as a bloc.
func (c *Case) previewMultiOptionPower(party Party, voters []int) Seat {
	powerAmongIndividuals := c.powerAmongOptions(voters)
	previewRow := Seat{
		Who: party.Who, Voters: len(voters), AmongOptions: true,
		Index: banzhafOnlyIndex(powerAmongIndividuals.share), Estimated: powerAmongIndividuals.estimated,
	}
	if !party.Group {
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
func betterRulesForUsers(rule *eventv1.Rule, electors []*eventv1.Elector, users Party) []Alternative {
	usersPowerNow, ok, err := caseBeforeVote(rule, electors).previewPower(users)
	if !ok || err != nil {
		return nil
	}

	if usersPowerNow.Voters == 0 { // service users only advise, so any better rule must give them a vote
		electors = withVotesForAdvisers(rule, electors)
	}

	var rulesWithMorePower []Alternative
	for _, candidate := range commonRules() {
		if proto.Equal(candidate.Rule, rule) || decision.CheckRule(candidate.Rule, electors) != nil {
			continue
		}
		newPower, ok, err := caseBeforeVote(candidate.Rule, electors).previewPower(users)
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

	return rulesWithMorePower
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
