package decisions

import (
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/rulenotes"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// hasRuleNotes is false in exports, and in minutes that were approved without the notes.
func (b Builder) hasRuleNotes() bool {
	return edition.Number(string(b.Locale)) >= edition.WithRuleNotes
}

func (b Builder) terms() rulenotes.Terms {
	if !b.hasRuleNotes() {
		return rulenotes.Terms{}
	}
	return rulenotes.InView(b.Decision)
}

// voterLines says "everyone" only if no note restricts it.
func (b Builder) voterLines() []doc.Line {
	electorate := b.Decision.Charter.GetElectorate().GetRule()
	sentences := b.terms().Voters(string(b.Locale), b.Constituencies)

	switch {
	case electorate == eventv1.ElectorateRule_ELECTORATE_RULE_UNSPECIFIED:
	case len(sentences) == 0, electorate == eventv1.ElectorateRule_ELECTORATE_RULE_LISTED:
		sentences = append([]string{b.Label(electorate)}, sentences...)
	case electorate == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP:
		sentences = append(sentences, b.Say("page/note-absent-have-vote"))
	}

	return plainLines(sentences)
}
