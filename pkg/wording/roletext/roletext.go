// Package roletext explains a role, alike for pages, the room, the terminal, minutes, feeds and the API
// (docs/rules/roles.md, "The explanation").
package roletext

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Case is what a reader may know about one role. Fill it after the redaction, so that no text says more.
type Case struct {
	Judgement *apiv1.Judgement
	Summary   *feedv1.Summary
	// Absence is empty for a side, for a person who was there, and if it is unknown.
	Absence Absence
	// IsOwn addresses the person as "you".
	IsOwn bool
	// HasProposed tells the person herself that the item was hers.
	HasProposed bool
	// IsQuestioned is true if figures count the outcome as questioned, as they also do after a denial of its predecessor.
	IsQuestioned bool
	// HasDismissal is true if anyone's objection was set aside. It is the same for all sides, so that it points at none.
	HasDismissal bool
}

// Absence is how a person missed a decision.
type Absence string

// The values of Absence. Only the person herself learns that she had sent her apologies.
const (
	NotAtMeeting Absence = "not-at-meeting"
	Excused      Absence = "excused"
	NotInRoom    Absence = "not-in-room"
)

// Explanation is the reason for a role in plain text.
type Explanation struct {
	// Part says what the person or side could do and did.
	Part string
	// Settlement says who settled the matter. It is empty if Part leaves that open, and otherwise the same for everyone.
	Settlement string
}

func (e Explanation) String() string { return strings.TrimSpace(e.Part + " " + e.Settlement) }

// Explain words a role.
func Explain(lang string, c Case) (e Explanation) {
	part := c.part()
	if part == "" { // a program that calls package feed may give a reason without its rule
		return Explanation{Part: catalogue.Pages.Say(lang, "reason/"+string(c.reason()))}
	}

	e.Part = catalogue.Pages.Say(lang, "page/part-they-"+part)
	if own := "page/part-you-" + part; c.IsOwn && catalogue.Pages.Has(own) {
		e.Part = catalogue.Pages.Say(lang, own)
	}
	if ofGroup := "page/part-group-" + part; role.IsOfGroup(c.Judgement.GetWho()) && catalogue.Pages.Has(ofGroup) {
		e.Part = catalogue.Pages.Say(lang, ofGroup)
	}
	if c.HasProposed {
		e.Part = catalogue.Pages.Say(lang, "page/own-proposed") + " " + e.Part
	}

	isOpen := c.Judgement.GetRule() < ruleWithoutVote && !outcomesummary.Has(c.Summary, outcomesummary.RuleReplaced)
	if !isOpen && !c.isQuestioned() {
		e.Settlement = outcometext.Settlement(lang, c.Summary)
	}
	return e
}

var subjectKeys = map[string]string{
	role.Present: "page/standing-present", role.WholeGroup: "page/standing-group", role.Voters: "page/standing-voters",
	role.Advisers: "page/standing-advisers", role.ShownUsers: "page/standing-shown-users",
}

// Subject names one of the groups whose roles members read.
func Subject(lang, who string) string { return catalogue.Pages.Say(lang, subjectKeys[who]) }

// OfWhy returns the case of a response of Why.
func OfWhy(why *apiv1.WhyResponse) Case {
	c := Case{Judgement: why.Judgement, Summary: why.Summary, HasDismissal: why.HasDismissal || IsDismissed(why.Judgement)}
	if why.Absent {
		c.Absence = NotAtMeeting
	}
	return c
}

// Settlement returns the sentence that a list of roles says once.
func Settlement(lang string, roles []*apiv1.Judgement, summary *feedv1.Summary) string {
	for _, judgement := range roles {
		if text := Explain(lang, Case{Judgement: judgement, Summary: summary}).Settlement; text != "" {
			return text
		}
	}
	return ""
}

// explainedFlags add nothing to an explanation, and some speak of a vote where there was none.
var explainedFlags = []string{
	"entitled_absent", "consensus_unverified", "zero_power", "overridden", "implementation_refused", role.RuleRewritten,
}

// Remarks returns the flags that are worth a sentence beside the explanation.
func Remarks(c Case) []string {
	if c.isQuestioned() {
		return nil
	}

	return slices.DeleteFunc(role.Observations(c.Judgement.Flags, c.Judgement.CanStop), func(flag string) bool {
		switch flag {
		case "recused":
			return c.part() == partRecused
		case role.CanStop:
			return c.way() == byAgreement || c.reason() == role.ByVeto || c.HasDismissal
		}
		return slices.Contains(explainedFlags, flag)
	})
}

// IsDismissed reports whether a role comes from an objection that was set aside.
func IsDismissed(j *apiv1.Judgement) bool {
	return role.Reason(j.GetReason()) == role.ObjectionDismissed
}

func (c Case) reason() role.Reason { return role.Reason(c.Judgement.GetReason()) }

func (c Case) isQuestioned() bool { return c.IsQuestioned || outcomesummary.IsQuestioned(c.Summary) }

// A side's flag can be about any one of its people.
func (c Case) isRecused() bool {
	return !role.IsGroup(c.Judgement.GetWho()) && slices.Contains(c.Judgement.GetFlags(), "recused")
}
