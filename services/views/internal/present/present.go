// Package present converts domain state to API messages. It has the conversions that several packages of the views
// share, and reads no tables.
package present

import (
	"math/big"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Decrypt returns the clear form of a sealed text, or "" if it is missing, withheld or erased.
type Decrypt = func(decider.Words) string

// Undeclared is the constituency code of people who declared none.
const Undeclared = "undeclared"

// Time converts a time to a timestamp, and the zero time to nil.
func Time(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}

	return timestamppb.New(t)
}

// Fraction formats a fraction as "2/3", and nil as "".
func Fraction(fraction *big.Rat) string {
	if fraction == nil {
		return ""
	}

	return fraction.RatString()
}

// Judgements converts judgements to API messages. A judgement holds the role and the voting power that one person or
// group had in a decision.
func Judgements(judgements []role.Judgement) []*apiv1.Judgement {
	messages := make([]*apiv1.Judgement, len(judgements))
	var powerCache, shapleyCache fractionCache
	for i := range judgements {
		j := &judgements[i]
		messages[i] = &apiv1.Judgement{
			Who: j.Who, Role: string(j.Role), Rule: uint32(j.Rule), Reason: string(j.Reason), Flags: j.Flags,
			RoleAtDecision: string(j.RoleAtDecision), Evidence: j.Evidence, Pivotal: string(j.Pivotal), CanStop: j.CanStop,
			Power: powerCache.format(j.Power), Shapley: shapleyCache.format(j.Shapley),
			Prevent: Fraction(j.Prevent), Initiate: Fraction(j.Initiate),
		}
	}

	return messages
}

// fractionCache remembers the last formatted fraction, because consecutive voters usually share the same *big.Rat.
type fractionCache struct {
	fraction *big.Rat
	text     string
}

func (c *fractionCache) format(fraction *big.Rat) string {
	if fraction != c.fraction {
		c.fraction, c.text = fraction, Fraction(fraction)
	}

	return c.text
}

// CountByConstituency counts people by constituency. codes has one code for each person. The result is in order of first
// occurrence, or by code for a reader from whom agg hides sides, because the first would be that of the first person.
func CountByConstituency(agg *aggregate.Aggregate, codes []string) (headCounts []*apiv1.SideView) {
	if agg.HidesSides() {
		slices.Sort(codes)
	}

	for _, code := range codes {
		i := slices.IndexFunc(headCounts, func(count *apiv1.SideView) bool { return count.Constituency == code })
		if i < 0 {
			i = len(headCounts)
			headCounts = append(headCounts, &apiv1.SideView{Constituency: code})
		}
		headCounts[i].People++
	}

	return headCounts
}

// StandingRuleOf is like AppliedStandingRule, but a vote that is about to open without a rule of its own has the rule
// that would apply now, so that the room can read it.
func StandingRuleOf(vote *decision.State, group *initiative.State, now time.Time) *initiative.StandingRule {
	if vote.Phase != decision.Posed || vote.Charter == nil || vote.Charter.Rule != nil {
		return AppliedStandingRule(vote, group)
	}

	current := group.StandingRuleAt(now)
	if current == nil {
		return nil
	}

	planned := *group.StandingRuleSince(current.Since)
	planned.Rule = decision.VotingRule(planned.Rule)
	return &planned
}

// AppliedStandingRule returns the version of the group's default (standing) voting rule that a decision uses. It
// returns nil if the decision does not use the default rule.
func AppliedStandingRule(vote *decision.State, group *initiative.State) *initiative.StandingRule {
	if !vote.Charter.GetStandingRule() {
		return nil
	}

	// A version of the rule is identified by the time from which it applied.
	var ruleValidSince time.Time
	if vote.StandingSince != nil {
		ruleValidSince = vote.StandingSince.AsTime()
	}

	return group.StandingRuleSince(ruleValidSince)
}

// StandingRule returns the API view of a group's default voting rule, or nil if rule is nil.
func StandingRule(rule *initiative.StandingRule, decrypt Decrypt) *apiv1.StandingRuleView {
	if rule == nil {
		return nil
	}

	return &apiv1.StandingRuleView{
		Rule: rule.Rule, Source: decrypt(rule.Source), Since: Time(rule.Since), Sequence: rule.Seq,
		LastWord: rule.LastWord,
	}
}

// Counts converts a map of counts to the key and value types of the API.
func Counts[Key ~string](counts map[Key]int) map[string]uint32 {
	converted := make(map[string]uint32, len(counts))
	for key, n := range counts {
		converted[string(key)] = uint32(n)
	}

	return converted
}
