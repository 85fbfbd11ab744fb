package minutesfile

import (
	"encoding/json"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// IsMissingDefaultRuleOf reports whether the event log lacks the default voting rule that f declares. If so, the caller
// must put the ids of the group's decisions in r.Decided before it calls Steps to plan the import.
func (r *Recorded) IsMissingDefaultRuleOf(f *File) bool {
	fileRule := f.Initiative.StandingRule
	equalsFileRule := func(recorded json.RawMessage) bool { return equalJSON(recorded, *fileRule) }
	return fileRule != nil && fileRule.Rule != nil && !slices.ContainsFunc(r.StandingRules, equalsFileRule)
}

// recordStandingRule adds the command that sets the group's default voting rule, if the file has one that is not
// recorded yet. A file without such a rule leaves the recorded rules unchanged.
func (p *importPlan) recordStandingRule() {
	if !p.baseline.IsMissingDefaultRuleOf(p.file) {
		return
	}

	fileRule := p.file.Initiative.StandingRule
	command := &commandv1.SetStandingRule{
		Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Rule: p.ruleMessage(fileRule.Rule),
		Source: plaintext(fileRule.Source), Decisions: p.baseline.Decided,
		LastWord: toProto[eventv1.LastWord](fileRule.LastWord),
	}

	if fileRule.Since != "" {
		command.Since = timestamppb.New(fileRule.Since.Begins())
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

func exportStandingRule(s *initiative.StandingRule, decrypt Open) StandingRule {
	shortIDByPerson := map[string]string{} // stays empty, because a default rule names no people
	rule := StandingRule{Source: decrypt(s.Source), Since: toDay(s.Since), Rule: asParsed(exportRule(s.Rule, shortIDByPerson))}
	rule.LastWord = fromProto[LastWord](s.LastWord)
	if rule.Source == "" {
		rule.Source = "?" // the text was erased or never given, but the key is required
	}
	return rule
}

// sharedDefaultRule returns the group's default voting rule (standing rule), if every decision of the session without
// its own rule used that same rule. Otherwise it returns nil, and an export writes each decision's rule separately. It
// ignores unclosed decisions unless includeUnclosed is true.
func (r *Record) sharedDefaultRule(includeUnclosed bool) *initiative.StandingRule {
	var ruleSoFar *initiative.StandingRule
	for _, d := range r.Decisions {
		if !d.isIncluded(includeUnclosed) || d.WrittenCharter().GetRule() != nil || d.Phase == decision.Asked {
			continue
		}
		if usesDefaultRule := d.Charter.GetStandingRule(); !usesDefaultRule {
			// This decision had no rule at all, which a file with a default rule cannot express.
			return nil
		}

		var ruleStartDate time.Time
		if d.StandingSince != nil {
			ruleStartDate = d.StandingSince.AsTime()
		}

		standingRule := r.Initiative.StandingRuleSince(ruleStartDate)
		if standingRule == nil || !matchesDefaultRule(d.Charter.Rule, standingRule.Rule) {
			return nil // the group has replaced the rule since the vote
		}
		if departsFromLastWord(d.Charter, standingRule.LastWord) {
			return nil
		}
		if ruleSoFar != nil && ruleSoFar != standingRule {
			return nil // the group changed its rule between two votes
		}
		ruleSoFar = standingRule
	}

	return ruleSoFar
}

// departsFromLastWord reports whether a group had the last word that it does not usually have. A file can say that only
// in a decision with a rule of its own.
func departsFromLastWord(charter *eventv1.Charter, usual eventv1.LastWord) bool {
	isUsuallyOwn := usual == eventv1.LastWord_LAST_WORD_UNSPECIFIED || usual == eventv1.LastWord_LAST_WORD_GROUP
	return !isUsuallyOwn && charter.Ratification == eventv1.Ratification_RATIFICATION_NONE && !charter.OnlyAdvises
}

// matchesDefaultRule reports whether the rule applied to a vote equals the group's default rule. It ignores what each
// meeting fills in: the chair who breaks ties, or the deferral of ties if the chair has no vote.
func matchesDefaultRule(applied, defaultRule *eventv1.Rule) bool {
	if applied == nil {
		return false
	}

	applied = proto.CloneOf(applied)
	if defaultRule.GetTie() == eventv1.Tie_TIE_CHAIR {
		applied.Tie, applied.Chair = eventv1.Tie_TIE_CHAIR, ""
	}
	return proto.Equal(applied, defaultRule)
}
