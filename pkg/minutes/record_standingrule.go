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

// Conversion of standing rules between files and the record.

// standingRule sets the group's rule if the file states one that is not recorded. A file without one changes
// nothing.
func (p *stepPlan) standingRule() {
	s := p.file.Initiative.StandingRule
	if s == nil || s.Rule == nil || slices.ContainsFunc(p.recorded.StandingRules, func(was json.RawMessage) bool {
		return equalJSON(was, *s)
	}) {
		return
	}

	c := &commandv1.SetStandingRule{
		Workspace: p.ws(), Initiative: p.file.Initiative.ID, Rule: p.rule(s.Rule), Source: clearText(s.Source),
		Decisions: p.recorded.Decided,
	}

	if s.Since != "" {
		c.Since = timestamppb.New(s.Since.Begins())
	}

	p.add("initiative.standing_rule", p.opened, &commandv1.Command{Of: &commandv1.Command_SetStandingRule{SetStandingRule: c}})
}

// defaultRule returns the standing rule that applies to decisions without their own rule, or nil if there is none.
func (p *stepPlan) defaultRule() *eventv1.Rule {
	s := p.file.Initiative.StandingRule
	if s == nil || p.file.Session.OpenedAt.Before(s.Since.Begins()) {
		return nil
	}
	return p.rule(s.Rule)
}

// standingRules returns the recorded standing rules in the form of a file.
func (r *Record) standingRules(open Open) (all []json.RawMessage) {
	for _, s := range r.Initiative.StandingRules {
		if s.Rule == nil {
			continue
		}
		// An equal rule in another file needs no command.
		if text, err := json.Marshal(standingRuleOf(&s, open)); err == nil {
			all = append(all, text)
		}
	}

	return all
}

func standingRuleOf(s *initiative.StandingRule, open Open) StandingRule {
	x := StandingRule{Source: open(s.Source), Since: dayOf(s.Since), Rule: ruleOf(s.Rule, map[string]string{})}
	if x.Source == "" {
		x.Source = "?" // the text was erased, but the key is required
	}
	return x
}

// commonStandingRule returns the standing rule that applies to all of the session's decisions without their own rule.
// It returns nil if there is none, or if some decisions have no rule at all, which a file with a standing rule cannot
// express. Each decision then states the rule itself.
func (r *Record) commonStandingRule(whole bool) *initiative.StandingRule {
	var found *initiative.StandingRule
	for _, d := range r.Decisions {
		if !d.isIncluded(whole) || d.Stated.GetRule() != nil {
			continue
		}
		if !d.Charter.GetStandingRule() {
			return nil
		}

		var since time.Time
		if d.StandingSince != nil {
			since = d.StandingSince.AsTime()
		}

		found = r.Initiative.StandingRuleSince(since)
		if found == nil || found.Rule == nil {
			return nil
		}
	}

	return found
}
