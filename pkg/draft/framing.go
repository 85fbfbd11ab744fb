package draft

import (
	"slices"
	"strings"
)

// A sentence such as "the meeting approves" can also state a rule, an opinion or the wording of a proposal. The checks
// in this file detect such uses, so that the sentence is only suggested.

var (
	// quotingWords, when a colon follows, introduce a text that is only proposed or cited.
	quotingWords = newWordSet("proposta propone propongono quesito mozione testo bozza prevede recita statuto articolo art",
		"ricorda chiede dice proposal proposed motion recommendation recommended recommends draft reads states")
	habitWords = newWordSet("ogni solito solitamente normalmente annualmente every usually normally annually")
	pollWords  = newWordSet("sondaggio questionario referendum petizione survey questionnaire petition")

	// reversingWords show that an adopted motion stops or delays its subject, as in "approva il rinvio".
	reversingWords = newWordSet("rinvio rinviare rimandare riparlarne ritiro rigetto diniego respingere rigettare",
		"postpone defer postponement deferral deny reject decline refuse withdraw tabled deferred postponed")

	// recitalWords start the preamble of a formal resolution, which cites earlier decisions.
	recitalWords = newWordSet("premesso visto vista visti viste considerato richiamato richiamata richiamati richiamate",
		"rilevato atteso dato preso whereas")

	pastYear = lazy(`(?i)\b(?:nel|in) (?:19|20)\d\d\b`)
)

// introducesQuotation reports whether a text ends in a colon and announces the wording of a proposal or a rule.
func introducesQuotation(text string) bool {
	return strings.HasSuffix(strings.TrimRight(text, "*_ "), ":") && quotingWords.anyIn(newPhrase(text).words)
}

// isRuleOrOpinion reports whether the words before the verb mark the clause as a habit, a personal opinion or a
// quotation.
func (c clause) isRuleOrOpinion() bool {
	before := phrase{words: c.words[:c.index]}
	colon := slices.Index(before.words, ":")

	return habitWords.anyIn(before.words) ||
		before.has("per me", "secondo me", "secondo il", "secondo lo", "according to") ||
		colon > 0 && !c.hasVotes && c.verb.form != participle && colon+1 < c.index &&
			quotingWords.anyIn(before.words[:colon])
}

// agreesOnFact reports whether the clause has the form "agreed that …" and no votes. That form can express a shared
// opinion as well as a decision.
func (c clause) agreesOnFact() bool {
	word, next := c.at(c.index), c.at(c.complement())
	agrees := word == "agreed" || strings.HasPrefix(word, "concord") || strings.HasPrefix(word, "conv")
	return agrees && (next == "that" || next == "che") && !c.hasVotes
}

// isNarrated reports whether the subject is "we" and there is no vote. In a member's report, "we" are other people than
// the meeting.
func (c clause) isNarrated() bool {
	return !c.hasVotes && phrase{words: c.words[:c.index]}.has("we", "abbiamo")
}

// citesEarlierAct reports whether the clause cites an earlier decision: it names a year or a decree, or stands in the
// preamble of a resolution.
func (c clause) citesEarlierAct() bool {
	return pastYear().MatchString(c.text[:c.spans[c.index][0]]) || recitalWords[c.at(0)] && !c.impersonal ||
		c.has("con delibera", "con deliberazione", "con decreto", "con determina")
}

// isReversed reports whether a decision's text speaks of refusing or postponing something. If such a motion is adopted,
// a person has to say whether its subject counts as adopted.
func isReversed(text string) bool {
	p := newPhrase(text)
	return reversingWords.anyIn(p.words) || p.has("to table")
}
