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

	// pastYearPattern matches a reference to a year, such as "in 2019".
	pastYearPattern = lazy(`(?i)\b(?:nel|in) (?:19|20)\d\d\b`)
)

// introducesQuotation reports whether a text ends in a colon and announces the wording of a proposal or a rule.
func introducesQuotation(text string) bool {
	return strings.HasSuffix(strings.TrimRight(text, "*_ "), ":") && quotingWords.anyIn(newPhrase(text).words)
}

// isRuleOrOpinion reports whether the words before the verb signal a habit, a personal opinion or a quotation.
func (c clause) isRuleOrOpinion() bool {
	before := phrase{words: c.words[:c.verbIndex]}
	isOpinion := before.hasAny("per me", "secondo me", "secondo il", "secondo lo", "according to")
	if habitWords.anyIn(before.words) || isOpinion {
		return true
	}

	// A quotation has the form "The statute states: the board approves …".
	colon := slices.Index(before.words, ":")
	followsColonAndSubject := colon > 0 && colon+1 < c.verbIndex
	mayBeQuoted := !c.hasVotes && c.verb.form != participle
	return followsColonAndSubject && mayBeQuoted && quotingWords.anyIn(before.words[:colon])
}

// agreesOnFact reports whether the clause has the form "agreed that …" and no votes. That form can express a shared
// opinion as well as a decision.
func (c clause) agreesOnFact() bool {
	word, next := c.at(c.verbIndex), c.at(c.complementIndex())
	agrees := word == "agreed" || strings.HasPrefix(word, "concord") || strings.HasPrefix(word, "conv")
	return agrees && (next == "that" || next == "che") && !c.hasVotes
}

// isNarrated reports whether the clause has the subject "we" and no votes. Such a clause may be a member's report of
// what another group decided.
func (c clause) isNarrated() bool {
	return !c.hasVotes && phrase{words: c.words[:c.verbIndex]}.hasAny("we", "abbiamo")
}

// citesEarlierAct reports whether the clause cites an earlier decision: it names a year or a decree, or stands in the
// preamble of a resolution.
func (c clause) citesEarlierAct() bool {
	mentionsYear := pastYearPattern().MatchString(c.textBefore(c.verbIndex))
	isPreamble := recitalWords[c.at(0)] && !c.impersonal
	return mentionsYear || isPreamble || c.hasAny("con delibera", "con deliberazione", "con decreto", "con determina")
}

// isReversed reports whether a decision's text speaks of refusing or postponing something. If such a motion is adopted,
// a person has to say whether its subject counts as adopted.
func isReversed(text string) bool {
	p := newPhrase(text)
	return reversingWords.anyIn(p.words) || p.hasAny("to table")
}
