// Package ruletext describes a voting rule in translated sentences, which pages and feeds share.
package ruletext

import (
	"fmt"
	"maps"
	"slices"

	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Method returns the name of a way to decide. byManagement is Rule.by_management.
func Method(lang string, method eventv1.Method, byManagement bool) string {
	if byManagement {
		return catalogue.Rules.Say(lang, "rule/by-management")
	}

	enumName, code := catalogue.EnumCode(method)
	if code == "" {
		return ""
	}
	return catalogue.Rules.Say(lang, enumName+"/"+code)
}

// Threshold returns translated sentences that say how many votes a proposal needs: a fixed number, a fraction or, by
// default, a majority. For a fraction or a majority, they also say what it is measured against (the base), such as the
// votes cast.
func Threshold(lang string, threshold *eventv1.Threshold, base eventv1.Base) string {
	requirement := catalogue.Rules.Say(lang, "rule/majority")
	switch form := threshold.GetOf().(type) {
	case *eventv1.Threshold_Votes:
		return catalogue.Rules.Say(lang, "rule/at-least-votes", "n", form.Votes)
	case *eventv1.Threshold_Fraction:
		requirement = catalogue.Rules.Say(lang, "rule/at-least-share", "share", formatFraction(form.Fraction))
	}

	if base == eventv1.Base_BASE_UNSPECIFIED {
		base = eventv1.Base_BASE_CAST
	}

	enumName, code := catalogue.EnumCode(base)
	baseName := catalogue.Rules.Say(lang, enumName+"/"+code)
	return requirement + " " + catalogue.Rules.Say(lang, "rule/base", "base", baseName)
}

// Conditions returns a sentence for each additional condition of a voting rule. vetoGroups names who can block the
// proposal, and requiredSupporters names who must vote for it. minInFavour is a number of people. Empty and zero values
// give no sentence.
func Conditions(lang, vetoGroups, requiredSupporters string, minInFavour uint32) (sentences []string) {
	if vetoGroups != "" {
		sentences = append(sentences, catalogue.Rules.Say(lang, "rule/veto", "who", vetoGroups))
	}
	if requiredSupporters != "" {
		sentences = append(sentences, catalogue.Rules.Say(lang, "rule/requires", "who", requiredSupporters))
	}
	if minInFavour > 0 {
		sentences = append(sentences, catalogue.Rules.Say(lang, "rule/members-for", "n", minInFavour))
	}

	return sentences
}

// Quorum returns sentences that say how many voters must be present, or nil if quorum is nil. groupName translates the
// code of a stakeholder group (constituency).
func Quorum(lang string, quorum *eventv1.Quorum, groupName func(code string) string) (sentences []string) {
	countKey, shareKey := "rule/quorum-count", "rule/quorum-share"
	if quorum.GetByWeight() {
		countKey, shareKey = "rule/quorum-weight", "rule/quorum-weight-share"
	}
	if quorum.GetCount() > 0 {
		sentences = append(sentences, catalogue.Rules.Say(lang, countKey, "n", quorum.Count))
	}
	if fraction := quorum.GetFraction(); fraction != nil {
		sentences = append(sentences, catalogue.Rules.Say(lang, shareKey, "share", formatFraction(fraction)))
	}

	for _, code := range slices.Sorted(maps.Keys(quorum.GetConstituencies())) {
		sentences = append(sentences, Present(lang, groupName(code), quorum.Constituencies[code]))
	}

	return sentences
}

// Present returns the translated quorum sentence "at least n members of the named group must be present".
func Present(lang, groupName string, n uint32) string {
	return catalogue.Rules.Say(lang, "rule/quorum-of", "who", groupName, "n", n)
}

func formatFraction(f *eventv1.Fraction) string {
	return fmt.Sprintf("%d/%d", f.Numerator, f.Denominator)
}
