package decisions

import (
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the short texts and checks that several sections of a decision's page share.

func decisionPath(workspace, decisionID string) string { return "/w/" + workspace + "/d/" + decisionID }

func usesConsentRule(view *apiv1.DecisionView) bool {
	return decision.ByObjection(view.Charter.GetRule())
}

// quoteWithoutAuthor formats a user-written text whose author is not recorded, so that nobody's consent to being quoted
// is needed. It returns nil if the text is empty or the page is public.
func (b Builder) quoteWithoutAuthor(text string) doc.Line { return b.Quote("", text) }

func plainLines(sentences []string) (lines []doc.Line) {
	for _, sentence := range sentences {
		lines = append(lines, doc.Plain(sentence))
	}
	return lines
}

func fractionText(f *eventv1.Fraction) string {
	return doc.Itoa(f.Numerator) + "/" + doc.Itoa(f.Denominator)
}

// Counts are hidden from outside evaluators, and whenever they would expose a secret vote.
func (b Builder) hiddenCountsReason() string {
	if b.Decision.CountsWithheld {
		return b.Say("page/counts-withheld")
	}
	// Box exists only for a secret vote.
	if disclosureLevel := b.Decision.GetBox().Disclosure(); disclosureLevel != eventv1.Telling_TELLING_TOTALS {
		return b.Label(disclosureLevel) // "" if the level is unspecified, as in an open vote
	}
	return ""
}

// SecrecyNote says that a closed vote was secret, and why it has no totals if it has none. It is "" for other votes.
// Approved minutes of earlier editions say it only of a vote on slips.
func (b Builder) SecrecyNote() (note string) {
	switch charter := b.Decision.Charter; {
	case charter.GetOnSlips():
		note = b.Say("page/slips-were-used")
	case (charter.GetSecret() || charter.GetBoxed()) && edition.Number(string(b.Locale)) >= edition.AsSaid:
		note = b.Say("page/vote-was-secret")
	default:
		return ""
	}

	if reason := b.hiddenCountsReason(); reason != "" {
		note += " " + strings.TrimSuffix(reason, ".") + "."
	}

	return note
}

// tieSentence returns the text of key, unless the rule counts sides, whose tie is none of the whole vote.
func (b Builder) tieSentence(key string) string {
	if decision.HasThresholdsBySide(b.Decision.Charter.GetRule()) {
		return b.Say("outcome_reason/tie_of_side") + "."
	}
	return b.Say(key)
}
