package rulenotes

import (
	"slices"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Terms is all that the sentences know of a vote. The rule itself names its sides.
type Terms struct {
	// VotingSides is empty if a side gives no vote. OthersAdvise applies only with them.
	VotingSides  []string
	OthersAdvise bool
	// ApprovingSides must approve the option that wins.
	ApprovingSides []string
	Notes          []feedv1.RuleNote
}

// InView returns the terms of a vote for its pages and ballots.
func InView(view *apiv1.DecisionView) Terms {
	electorate := view.GetCharter().GetElectorate()
	return Terms{
		VotingSides: electorate.GetConstituencies(), OthersAdvise: electorate.GetOthersAdvise(),
		ApprovingSides: view.GetCharter().GetRule().GetRequires(), Notes: view.GetRuleNotes(),
	}
}

// InFeed returns the terms of a published rule, which may be nil.
func InFeed(rule *feedv1.DecisionRule) Terms {
	return Terms{
		VotingSides: rule.GetVotingConstituencies(), OthersAdvise: rule.GetOthersAdvise(),
		ApprovingSides: rule.GetRequires(), Notes: rule.GetNotes(),
	}
}

// SideNames lists sides in the reader's language.
type SideNames func(codes []string) string

// Has reports whether the vote has a note.
func (t Terms) Has(note feedv1.RuleNote) bool { return slices.Contains(t.Notes, note) }

// Sentences returns Voters followed by Conditions. An ordinary vote has none.
func (t Terms) Sentences(lang string, names SideNames) []string {
	return append(t.Voters(lang, names), t.Conditions(lang, names)...)
}

// Voters says who has a vote. It returns nil if everyone has.
func (t Terms) Voters(lang string, names SideNames) (sentences []string) {
	if t.Has(feedv1.RuleNote_RULE_NOTE_SOME_DO_NOT_VOTE) {
		return []string{catalogue.Pages.Say(lang, "page/note-some-do-not-vote")}
	}
	if len(t.VotingSides) == 0 {
		return nil
	}

	// The sentence has no "only", because a line of the electorate can give a vote to a person of another side.
	sentences = []string{catalogue.Pages.Say(lang, "page/note-sides-vote", "who", names(t.VotingSides))}
	if t.OthersAdvise {
		sentences = append(sentences, catalogue.Pages.Say(lang, "page/note-others-advise"))
	}
	return sentences
}

var conditionKeys = map[feedv1.RuleNote]string{
	feedv1.RuleNote_RULE_NOTE_ONLY_SHOWN_SIDES:     "page/note-only-shown-sides",
	feedv1.RuleNote_RULE_NOTE_VETO:                 "page/note-veto",
	feedv1.RuleNote_RULE_NOTE_WEIGHTS_DIFFER:       "page/note-weights-differ",
	feedv1.RuleNote_RULE_NOTE_ABSTENTION_IS_NO:     "page/note-abstention-is-no",
	feedv1.RuleNote_RULE_NOTE_ABSTENTION_MAY_BE_NO: "page/note-abstention-may-be-no",
}

// Conditions says what else decides the result besides the method and its threshold.
func (t Terms) Conditions(lang string, names SideNames) (sentences []string) {
	for _, note := range t.Notes {
		if key := conditionKeys[note]; key != "" {
			sentences = append(sentences, catalogue.Pages.Say(lang, key))
		}
	}
	if len(t.ApprovingSides) > 0 {
		sentences = append(sentences, catalogue.Pages.Say(lang, "page/requires-side", "who", names(t.ApprovingSides)))
	}

	return sentences
}

// IsAbstentionNeutral reports whether an abstention is neither a yes nor a no, for every voter.
func (t Terms) IsAbstentionNeutral() bool {
	return !t.Has(feedv1.RuleNote_RULE_NOTE_ABSTENTION_IS_NO) && !t.Has(feedv1.RuleNote_RULE_NOTE_ABSTENTION_MAY_BE_NO)
}

// Abstain returns the label of that choice on a ballot.
func (t Terms) Abstain(lang string) string {
	switch {
	case t.IsAbstentionNeutral():
		return catalogue.Pages.Say(lang, "page/i-abstain")
	case t.Has(feedv1.RuleNote_RULE_NOTE_ABSTENTION_IS_NO):
		return catalogue.Pages.Say(lang, "page/i-abstain-as-no")
	}
	return catalogue.Pages.Say(lang, "page/i-abstain-maybe-no")
}

// NamedPeople stands for the people whom a rule names, where a reader may know neither their sides nor their number.
func NamedPeople(lang string) string { return catalogue.Rules.Say(lang, "rule/named-people") }
