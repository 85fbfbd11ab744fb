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

// Seat is the voting power that one voter, or a group that votes as one, would have under a rule. A party that only
// advises has no power.
type Seat struct {
	Who    string // see Party.Who
	Voters int    // number of members with a vote
	// Index is the power if all others vote independently.
	Index power.Index
	// AmongBlocs is the party's power if each other constituency (stakeholder group) votes as a single bloc. It is nil
	// if the party is one person.
	AmongBlocs *power.Index
	// AmongOptions is true for a choice among several options. Only Index.Banzhaf is then meaningful, because the other
	// indices are about passing or stopping a proposal.
	AmongOptions bool
	// Estimated is true if Index or AmongBlocs is an estimate; see PowerEstimated.
	Estimated bool
}

// Alternative is a different voting rule, with the power that it would give service users.
type Alternative struct {
	// Kind is a stable code for the rule, such as "users_veto".
	Kind string
	Rule *eventv1.Rule
	// Users is the voting power that service users (StrictUsers) would have under the rule.
	Users Seat
}

// Prospect is a preview of the voting power that a rule would give to each individual and each group. LookAhead
// computes it before a vote.
type Prospect struct {
	// Seats holds the voting power of each individual.
	Seats []Seat
	// Groups holds the voting power of each group of voters.
	Groups []Seat
	// Alternatives are rules that would give users more power, the best first. If users only advise, the
	// alternatives give them a vote.
	Alternatives []Alternative
}

// LookAhead previews the voting power that a rule would give to each person and group of an electorate. It returns an
// error if this electorate could never fulfil the rule. An electorate without voters is valid if it has advisers.
func LookAhead(rule *eventv1.Rule, electors []*eventv1.Elector) (*Prospect, error) {
	err := decision.CheckRule(rule, electors)
	onlyAdvisers := decider.CodeOf(err) == "decision/nobody-votes" && slices.ContainsFunc(electors, isAdviser)
	if err != nil && !onlyAdvisers {
		return nil, err
	}

	c := caseBeforeVote(rule, electors)
	prospect := &Prospect{}
	parties := c.Parties()
	if c.isMultiOption() { // compute the groups first, because the work limit may not be enough for all parties
		parties = slices.Clone(parties)
		slices.SortStableFunc(parties, groupsFirst)
	}

	for _, party := range parties {
		partyPower, ok, err := c.prospectivePower(party)
		if err != nil {
			return nil, err
		}
		if !ok { // the party neither votes nor advises, or its power is too expensive to compute
			continue
		}

		if party.Group {
			prospect.Groups = append(prospect.Groups, partyPower)
		} else {
			prospect.Seats = append(prospect.Seats, partyPower)
		}
		if party.Who == StrictUsers && !c.isMultiOption() { // suggest yes/no rules that favour service users
			prospect.Alternatives = betterRulesForUsers(rule, electors, party)
		}
	}

	return prospect, nil
}

// caseBeforeVote returns a case that has only a rule and an electorate, and no ballots.
func caseBeforeVote(rule *eventv1.Rule, electors []*eventv1.Elector) *Case {
	d := &decision.State{Charter: &eventv1.Charter{Rule: rule}, Electors: electors}
	if decision.AmongOptions(rule.GetMethod()) {
		d.Options = make([]decision.Option, rule.Options)
	}
	return NewCase(d, nil, nil, time.Time{})
}

// isAdviser reports whether an elector is only consulted, and has no binding vote. e may be nil.
func isAdviser(e *eventv1.Elector) bool {
	return e.GetStanding() == eventv1.Standing_STANDING_CONSULTED
}

// banzhafOnlyIndex wraps a Banzhaf value in a power.Index. The other fields get placeholders, so that the methods of
// Index do not divide by zero.
func banzhafOnlyIndex(banzhaf *big.Rat) power.Index {
	return power.Index{Swings: new(big.Int), Voters: 1, Winning: big.NewInt(1), Banzhaf: banzhaf}
}

// adviserPower returns the voting power of a party that only advises, which is zero.
func adviserPower(party Party) Seat {
	zeroPower := banzhafOnlyIndex(new(big.Rat))
	zeroPower.Shapley = new(big.Rat)
	result := Seat{Who: party.Who, Index: zeroPower}
	if party.Group {
		result.AmongBlocs = &zeroPower
	}
	return result
}

// prospectivePower returns the voting power that a party (a person or a group) would have in the vote. ok is false if
// no member votes or advises, or if the power is too expensive to compute.
func (c *Case) prospectivePower(party Party) (result Seat, ok bool, err error) {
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
		result = c.prospectiveOptionPower(party, voters)
		return result, result.Index.Banzhaf != nil, nil // omit the party if an estimate would take too long
	}

	result = Seat{Who: party.Who, Voters: len(voters)}
	if !party.Group {
		result.Index, err = c.personPower(voters[0])
		return result, true, err
	}

	result.Index, err = poll.Power(voters, c.blocs())
	if err != nil {
		return result, true, err
	}

	// Compute the group's power again, assuming that each other constituency votes as a bloc.
	othersByConstituency := map[string][]int{}
	for i, v := range poll.Voters {
		if !slices.Contains(voters, i) {
			othersByConstituency[v.Constituency] = append(othersByConstituency[v.Constituency], i)
		}
	}

	// The order of the blocs does not matter, because players are numbered in the order of the electorate.
	blocs := slices.AppendSeq(slices.Clone(c.blocs()), maps.Values(othersByConstituency))
	amongBlocs, err := poll.Power(voters, blocs)
	result.AmongBlocs = &amongBlocs
	return result, true, err
}

// prospectiveOptionPower returns the power that a party would have in a vote among several options. voters are the
// party's members with a vote. For a group, it also computes the power if each other constituency votes as a bloc.
func (c *Case) prospectiveOptionPower(party Party, voters []int) Seat {
	amongIndividuals := c.powerAmongOptions(voters)
	result := Seat{
		Who: party.Who, Voters: len(voters), AmongOptions: true,
		Index: banzhafOnlyIndex(amongIndividuals.share), Estimated: amongIndividuals.estimated,
	}
	if !party.Group {
		return result
	}

	if amongBlocs := c.powerAmongConstituencies(voters); amongBlocs.share != nil {
		index := banzhafOnlyIndex(amongBlocs.share)
		result.AmongBlocs = &index
		result.Estimated = result.Estimated || amongBlocs.estimated
	}

	return result
}

// betterRulesForUsers returns the common voting rules that would give service users more power than the current rule,
// the best first. The comparison assumes that each other constituency votes as a bloc (Seat.AmongBlocs).
func betterRulesForUsers(rule *eventv1.Rule, electors []*eventv1.Elector, users Party) []Alternative {
	currentPower, ok, err := caseBeforeVote(rule, electors).prospectivePower(users)
	if !ok || err != nil {
		return nil
	}

	if currentPower.Voters == 0 { // service users only advise, so any better rule must give them a vote
		electors = withVotesForAdvisers(rule, electors)
	}

	var better []Alternative
	for _, candidate := range commonRules(electors) {
		if proto.Equal(candidate.Rule, rule) || decision.CheckRule(candidate.Rule, electors) != nil {
			continue
		}
		newPower, ok, err := caseBeforeVote(candidate.Rule, electors).prospectivePower(users)
		if !ok || err != nil {
			continue
		}
		if newPower.AmongBlocs.Banzhaf.Cmp(currentPower.AmongBlocs.Banzhaf) > 0 {
			candidate.Users = newPower
			better = append(better, candidate)
		}
	}

	slices.SortStableFunc(better, func(a, b Alternative) int {
		return cmp.Or(b.Users.AmongBlocs.Banzhaf.Cmp(a.Users.AmongBlocs.Banzhaf),
			b.Users.Index.Banzhaf.Cmp(a.Users.Index.Banzhaf))
	})

	return better
}

// commonRules returns the usual voting rules that can be suggested as alternatives for this electorate. It leaves
// Alternative.Users unset.
func commonRules(electors []*eventv1.Elector) []Alternative {
	const ofVotesCast, byMajority = eventv1.Base_BASE_CAST, eventv1.Method_METHOD_MAJORITY
	majority := &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	twoThirds := &eventv1.Threshold{
		Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}},
	}
	usersMajority := &eventv1.ConstituencyRule{Of: []string{User}, Threshold: majority, Base: ofVotesCast}
	othersMajority := &eventv1.ConstituencyRule{Threshold: majority, Base: ofVotesCast}
	for _, e := range electors {
		hasVote := decision.Binding(e.Standing)
		if hasVote && e.Constituency != User && !slices.Contains(othersMajority.Of, e.Constituency) {
			othersMajority.Of = append(othersMajority.Of, e.Constituency)
		}
	}

	byConstituency := func(requirements ...*eventv1.ConstituencyRule) *eventv1.Rule {
		return &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: requirements}
	}
	usersVeto := byConstituency(usersMajority) // needs a majority of service users and a majority of all voters
	usersVeto.Threshold, usersVeto.Base = majority, ofVotesCast

	rules := []Alternative{
		{Kind: "users_decide", Rule: byConstituency(usersMajority)},
		{Kind: "users_veto", Rule: usersVeto},
		{Kind: "consent", Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}},
		{Kind: "two_thirds", Rule: &eventv1.Rule{Method: byMajority, Threshold: twoThirds, Base: ofVotesCast}},
		{Kind: "simple_majority", Rule: &eventv1.Rule{Method: byMajority, Threshold: majority, Base: ofVotesCast}},
	}
	if len(othersMajority.Of) > 0 {
		rules = append(rules, Alternative{Kind: "double_majority", Rule: byConstituency(usersMajority, othersMajority)})
	}

	return rules
}

// withVotesForAdvisers returns a copy of electors in which advising service users have a binding vote. If the current
// rule lets one person decide alone, all advisers get a vote, because every other rule would let them vote.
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
