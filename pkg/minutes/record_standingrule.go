package minutes

import (
	"encoding/json"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// LacksStandingRule reports whether f has a default voting rule (standing rule) that is not recorded yet. If so, the
// caller must fill r.Decided before calling Steps; otherwise that list is not needed.
func (r *Recorded) LacksStandingRule(f *File) bool {
	inFile := f.Initiative.StandingRule
	equalsFileRule := func(recorded json.RawMessage) bool { return equalJSON(recorded, *inFile) }
	return inFile != nil && inFile.Rule != nil && !slices.ContainsFunc(r.StandingRules, equalsFileRule)
}

// recordStandingRule adds the command that sets the group's default voting rule, if the file has one that is not
// recorded yet. A file without such a rule leaves the recorded rules unchanged.
func (p *importPlan) recordStandingRule() {
	if !p.recorded.LacksStandingRule(p.file) {
		return
	}

	inFile := p.file.Initiative.StandingRule
	command := &commandv1.SetStandingRule{
		Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Rule: p.ruleMessage(inFile.Rule),
		Source: plaintext(inFile.Source), Decisions: p.recorded.Decided,
	}

	if inFile.Since != "" {
		command.Since = timestamppb.New(inFile.Since.Begins())
	}

	p.add("initiative.standing_rule", p.openedAt, command)
}

// defaultRule returns the group's default voting rule from the file. It returns nil if there is none, or if it took
// effect after the session.
func (p *importPlan) defaultRule() *eventv1.Rule {
	standingRule := p.file.Initiative.StandingRule
	if standingRule == nil || p.file.Session.OpenedAt.Before(standingRule.Since.Begins()) {
		return nil
	}
	return p.ruleMessage(standingRule.Rule)
}

// standingRules returns the group's recorded default voting rules, each encoded as in a JSON minutes file so that an
// import can compare them.
func (r *Record) standingRules(decrypt Open) (rules []json.RawMessage) {
	for _, standingRule := range r.Initiative.StandingRules {
		if standingRule.Rule == nil {
			continue
		}
		if encoded, err := json.Marshal(exportStandingRule(&standingRule, decrypt)); err == nil {
			rules = append(rules, encoded)
		}
	}

	return rules
}

// exportStandingRule converts a group's recorded default voting rule to its form in a minutes file.
func exportStandingRule(s *initiative.StandingRule, decrypt Open) StandingRule {
	noShortIDs := map[string]string{} // a default rule names no people
	rule := StandingRule{Source: decrypt(s.Source), Since: toDay(s.Since), Rule: exportRule(s.Rule, noShortIDs)}
	if rule.Source == "" {
		rule.Source = "?" // the text was erased, but the key is required
	}
	return rule
}

// commonStandingRule returns the group's default voting rule (standing rule) to write into the file. It is the rule
// that was applied to the session's decisions that have no rule of their own. It returns nil if there is no such rule.
func (r *Record) commonStandingRule(forComparison bool) *initiative.StandingRule {
	var common *initiative.StandingRule
	for _, d := range r.Decisions {
		hasOwnRule := d.Stated.GetRule() != nil
		if !d.isIncluded(forComparison) || hasOwnRule {
			continue
		}
		if usesDefaultRule := d.Charter.GetStandingRule(); !usesDefaultRule {
			// This decision had no rule at all, which a file with a default rule cannot express. The export then writes
			// each decision's rule separately.
			return nil
		}

		var since time.Time // a default rule is identified by its start date
		if d.StandingSince != nil {
			since = d.StandingSince.AsTime()
		}

		common = r.Initiative.StandingRuleSince(since)
		if common == nil || common.Rule == nil {
			return nil
		}
	}

	return common
}
