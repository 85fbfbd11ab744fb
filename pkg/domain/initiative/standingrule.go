package initiative

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the standing rule: the group's default voting rule for decisions that have no rule of their own.
// Minutes rarely mention the rule, because it is in a statute or is simply customary. The group therefore enters it
// once, with its source and the date from which it applies.

// StandingRule is a group's default voting rule. It applies from Since until the start of the next one.
type StandingRule struct {
	// Rule is the group's default voting rule. A nil Rule means that the group abolished its default rule.
	Rule *eventv1.Rule
	// Source says where the rule is laid down, for example in a statute.
	Source decider.Words
	// Since is zero if the rule has always applied.
	Since time.Time
	// LastWord says who usually decides in the end.
	LastWord eventv1.LastWord
	// Seq is the log sequence of the commit that recorded the rule.
	Seq uint64
}

// StandingRuleAt returns the group's default voting rule at the given time, or nil if it had none.
func (s *State) StandingRuleAt(at time.Time) *decision.StandingRule {
	for _, entry := range slices.Backward(s.StandingRules) {
		if at.Before(entry.Since) {
			continue
		}
		if entry.Rule == nil { // the group abolished its default rule
			return nil
		}
		return &decision.StandingRule{Rule: entry.Rule, Since: entry.Since, LastWord: entry.LastWord}
	}

	return nil
}

// StandingRuleSince returns the group's default voting rule whose start date is exactly since, or nil. A decision
// refers to its default rule by that start date.
func (s *State) StandingRuleSince(since time.Time) *StandingRule {
	i := slices.IndexFunc(s.StandingRules, func(r StandingRule) bool { return r.Since.Equal(since) })
	if i < 0 {
		return nil
	}
	return &s.StandingRules[i]
}

// setStandingRule requires a consistent rule that cites a source, such as a statute, unless it is the group's own
// answer with its usual last word.
func (s *State) setStandingRule(c *commandv1.SetStandingRule, actor *eventv1.Actor, now time.Time) (proto.Message, error) {
	rule := c.Rule // nil removes the default rule

	// The rule must not name individual people, because it also applies to meetings that they do not attend.
	hasSoleDecider := rule.GetMethod() == eventv1.Method_METHOD_SOLE || rule.GetHolder() != ""
	hasVetoHolders := len(rule.GetVeto()) > 0 || len(rule.GetRequiresFor()) > 0
	if hasSoleDecider || hasVetoHolders || rule.GetChair() != "" {
		return nil, decider.Refuse("initiative/standing-rule-names-people")
	}
	if err := decision.CheckStandingRule(rule); err != nil {
		return nil, err
	}

	hasLastWord := c.LastWord != eventv1.LastWord_LAST_WORD_UNSPECIFIED
	switch {
	case rule == nil && hasLastWord:
		return nil, decider.Refuse("decision/rule-without-method")
	case rule != nil && c.Source.GetSealed() == nil && !hasLastWord:
		return nil, decider.Refuse("initiative/standing-rule-without-source")
	}

	// A minutes file only says which rule applied in its meeting.
	isImport := actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
	return &eventv1.StandingRuleSet{
		Rule: proto.CloneOf(rule), Source: c.Source.GetSealed(), Since: c.Since, LastWord: c.LastWord,
		EndsPlanned: !isImport && s.endsPlannedRules(c, now),
	}, nil
}

// endsPlannedRules reports whether a new rule is in force at once, while others have yet to begin.
func (s *State) endsPlannedRules(c *commandv1.SetStandingRule, now time.Time) bool {
	var since time.Time
	if c.Since != nil {
		since = c.Since.AsTime()
	}

	next := slices.IndexFunc(s.StandingRules, func(r StandingRule) bool { return r.Since.After(since) })
	return !since.After(now) && next >= 0 && s.StandingRules[next].Since.After(now)
}

// evolveStandingRule replaces a rule with the same start date, and the planned rules if the event ends them.
func (s *State) evolveStandingRule(e *eventv1.StandingRuleSet, f decider.Fact) {
	rule := StandingRule{Rule: e.Rule, LastWord: e.LastWord, Seq: f.Seq}
	if e.Source != nil {
		rule.Source = f.SealedText("source", e.Source)
	}
	if e.Since != nil {
		rule.Since = e.Since.AsTime()
	}

	isReplaced := func(old StandingRule) bool {
		return old.Since.Equal(rule.Since) || e.EndsPlanned && old.Since.After(f.Event.OccurredAt.AsTime())
	}
	otherRules := slices.DeleteFunc(slices.Clone(s.StandingRules), isReplaced)
	s.StandingRules = append(otherRules, rule)
	slices.SortFunc(s.StandingRules, func(a, b StandingRule) int { return a.Since.Compare(b.Since) })
	s.recordClassification(f)
}
