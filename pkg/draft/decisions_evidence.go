package draft

import (
	"slices"
	"strings"
)

// A deciding verb with the right subject is not enough to fill in a decision. Its text must also be whole and plain,
// and must say what was decided, or stand directly under the title that does. Every other candidate is suggested.

var (
	// adjournmentPattern matches a motion that only ends or interrupts the meeting, such as "to adjourn".
	adjournmentPattern = lazy(`(?i)\badjourn|\b(?:close|end) the meeting|\b(?:executive|closed) session|\brecess\b`)
	// reportTitlePattern matches the title of an agenda item about events elsewhere, such as "Treasurer's report".
	reportTitlePattern = lazy(`(?i)\b(?:reports?|updates?|correspondence|matters arising|announcements|news|comunicazioni` +
		`|aggiornament[oi]|notizie|e-?mail votes)\b`)
	// catchAllTitlePattern matches the title of an agenda item that names no topic, such as "Any other business".
	catchAllTitlePattern = lazy(`(?i)\b(?:business|elections?|motions?|votes?|matters|items|aob|other|varie)\b`)
	// rivalMotionPattern matches the words for a motion that competes with the one being decided, such as "amendment".
	rivalMotionPattern = lazy(`(?i)\b(?:amendments?|to amend|to table|died|withdr[ae]wn?` +
		`|emendament[oi]|controproposta|ritirat[ao])\b`)
	// dissentPattern matches the words which show that not everyone agreed, such as "except" or "abstained".
	dissentPattern = lazy(`(?i)\b(?:meno un[oa]|tranne|eccetto|except|compared to|abst[ae]\pL+|recus\pL+|oppos\pL+|against)\b`)
)

// isCertainDecision reports whether a candidate has enough evidence to enter the draft as a decision, and not only as a
// suggestion. item is the index of the agenda item to which the candidate certainly belongs, or noItem.
func (b *builder) isCertainDecision(c *candidate, doc outline, item int) bool {
	text, title := c.text(), doc.title(item)
	isStated := c.statement.certainty == decidedHere
	isVote := c.statement.certainty != notDecidedHere && c.votes.isVote() && !pollWords.anyIn(foldedWords(text))
	lacksItsItem := item == noItem && b.hasCertainItems

	// English minutes also count shows of hands and candidates' votes, so their totals need a stated result.
	mayCountOtherVotes := b.isEnglish && !c.votes.isEmpty() && (!isVote || !isStated)
	hasDoubtfulVotes := c.votes.unclear || mayCountOtherVotes

	switch {
	case !isStated && !isVote, lacksItsItem, adjournmentPattern().MatchString(text + " " + title):
		return false
	case c.isResolutionList: // only the final punctuation shows that the resolution is not cut off
		return strings.HasSuffix(text, ".") || strings.HasSuffix(text, ";")
	case !c.hasPlainText(doc.continuesBelow), c.followsResult, c.hasRival(), hasDoubtfulVotes:
		return false
	case c.votes.isEmpty() && dissentPattern().MatchString(text+" "+c.nextSentence):
		return false
	}

	hasTopic := title != "" && !reportTitlePattern().MatchString(title) && !catchAllTitlePattern().MatchString(title)
	isUnderTopic := hasTopic && doc.origins[item].firstTextLine == c.sentences[0].line
	return c.isActOfMeeting(title, b.isEnglish) && c.saysWhatWasDecided(isUnderTopic)
}

// rivalReach is the number of sentences before a result that are searched for a rival motion.
const rivalReach = 4

// hasRival reports whether the result of a candidate of several sentences may belong to another motion.
func (c *candidate) hasRival() bool {
	return len(c.sentences) > 1 && (c.followsRival || hasRivalMotion(c.sentences))
}

// hasRivalMotion reports whether one of the sentences mentions an amendment or a withdrawn motion.
func hasRivalMotion(sentences []sentence) bool {
	return slices.ContainsFunc(sentences, func(s sentence) bool { return rivalMotionPattern().MatchString(s.text) })
}

var (
	// plainSentencePattern matches a sentence that starts with a capital letter or a number, and has only letters,
	// digits and ordinary punctuation: "The budget was approved."
	plainSentencePattern = lazy(`^(?:\p{Lu}|\d+ \p{Ll}|\(\p{Lu})[\pL\d .,;:'"“”«»()/%&£$€°→–-]*$`)
	// runOnPattern matches a missing full stop ("Budget It was agreed") or a heading in capitals in a sentence.
	runOnPattern = lazy(`[\pL\d)] (?:It was|The \pL|All agreed|Motion |Il \p{Ll}|La \p{Ll})|\p{Lu}{4,}:? \p{Lu}`)
)

// hasPlainText reports whether the candidate consists of a few short, whole sentences in neighbouring lines. A line can
// end anywhere, so the candidate must end in a full stop, in totals or in a bare result.
func (c *candidate) hasPlainText(continuesBelow map[int]bool) bool {
	const maxWords, maxLineDistance = 60, 3

	for i, s := range c.sentences {
		isDistant := i > 0 && s.line > c.sentences[i-1].line+maxLineDistance
		isFragment := continuesBelow[s.line-1] || (continuesBelow[s.line] && !endsSentence(s.text))
		isRunOn := runOnPattern().MatchString(strings.TrimPrefix(s.text, "RESOLVED"))
		if isDistant || isFragment || isRunOn || !plainSentencePattern().MatchString(s.text) {
			return false
		}
	}

	text, last := c.text(), c.sentences[len(c.sentences)-1].text
	endsInBareResult := len(c.sentences) > 1 && !mentionsTopic(newPhrase(last)) // such as "Carried"
	endsInResult := (!c.votes.isEmpty() || endsInBareResult) && !strings.HasSuffix(last, ":")
	isEnded := strings.HasSuffix(last, ".") || endsInResult
	return isEnded && wordCount(text) <= maxWords && strings.Count(text, "(") == strings.Count(text, ")")
}

var (
	// informalDecisionPattern matches a sentence such as "It was agreed to buy a tent". No other English wording is
	// filled in without a motion, a vote, unanimity or a label.
	informalDecisionPattern = lazy(`^(?:It was|The \pL+) (?:agreed|decided|resolved) (?:to|that) `)
	// refusalOrDelayPattern matches the English words that may refuse or postpone something: "agreed to wait".
	refusalOrDelayPattern = lazy(`(?i)\b(?:not |next|later|future|further|until|wait|hold|pending|revisit|table)`)
)

// isActOfMeeting reports whether the candidate is a formal act of this meeting, and not news or a passing agreement.
// title is the title of the candidate's agenda item, or "".
func (c *candidate) isActOfMeeting(title string, isEnglish bool) bool {
	text := c.text()
	if isEnglish && c.statement.outcome == adopted && refusalOrDelayPattern().MatchString(text) {
		return false
	}

	words := foldedWords(text)
	isMotion := slices.ContainsFunc(words, func(word string) bool { return proposalNouns[word] && word != "it" })
	isLabelled := decisionLabels[stringAt(words, 0)] && title != "" // "Decision: …"

	switch {
	case !c.votes.isEmpty(), c.statement.unanimous, isMotion, isLabelled:
		return true
	case isEnglish:
		return title != "" && informalDecisionPattern().MatchString(text)
	case reportTitlePattern().MatchString(title):
		return false
	}

	// Italian minutes use the present tense only for the acts of the meeting.
	hasPastAuxiliary := slices.ContainsFunc(words, func(word string) bool { return auxiliaries[word]&auxPast != 0 })
	isPast := hasPastAuxiliary || strings.Contains(strings.ToLower(text), "si è ")
	return title != "" || !isPast
}

var (
	// proposedActionPattern matches a proposal that is spelt out after its verb, in English or in Italian: "moved to
	// buy a tent", "decide di aprire il sabato", "La richiesta del pulmino".
	proposedActionPattern = lazy(`(?i:\b(?:motion(?:ed)?|mov(?:ed?|es)|proposed|agreed|decided|resolved)\b)[^.]*?` +
		` (?:to|[Tt]hat) \p{Ll}{2,}(?: [^\s.,;]+){2}` +
		`|(?i:\b(?:deci[ds]|deliber|stabili|conv[ie]+n|concord|propo[ns]|approv))[^.]* ` +
		`(?:di \p{Ll}+r(?:e|si)|che) [^\s.,;]+ [^\s.,;]+` +
		`|^La (?:richiesta|proposta|domanda) d\pL+ \p{Ll}`)
	// vagueActionPattern matches an action that does not say what is proposed: "to a vote", "to accept the offer."
	vagueActionPattern = lazy(`\bto (?:(?:a|the) (?:vote|\pL+ and)|(?:accept|approve|adopt|support) (?:the|as) \pL+[.,;])`)
	// routineSubjectPattern matches the subject of a routine approval or election, such as "minutes" or "accounts".
	routineSubjectPattern = lazy(`(?i)\b(?:minutes|agenda|accounts|financials` +
		`|verbale|bilancio|rendiconto|calendario|elett[oaie])\b`)
	// backReferencePattern matches a word that takes its meaning from another sentence, such as "this" or "above".
	backReferencePattern = lazy(`(?i)\b(?:this|these|those|them|they|he|she|him|both|same|above|such|said|following|so` +
		`|quest[oaie]|quell[oaie]|tal[ei]|ciò|suddett\pL|sopra|seguent[ei])\b|\b(?:to \pL+|that) it\b`)
)

// saysWhatWasDecided reports whether the first sentence of the candidate words the proposal without referring to other
// text. Directly under the title of its topic (isUnderTopic), the candidate can be a bare result like "Approvato."
func (c *candidate) saysWhatWasDecided(isUnderTopic bool) bool {
	first := c.sentences[0].text
	if date, ok := findDate(first); ok && date.start == 0 { // a decision that was taken between two meetings
		return false
	}

	// A first sentence that neither proposes nor decides is only part of the discussion.
	p := newPhrase(first)
	givesResult := statesResult(first) || !parseTotals(p).isEmpty() || !mentionsTopic(p)
	isPartOfDecision := len(c.sentences) == 1 || isProposal(first) || givesResult
	if !isPartOfDecision {
		return false
	}
	if isUnderTopic {
		return true
	}

	spellsOutAction := proposedActionPattern().MatchString(first) && !vagueActionPattern().MatchString(first)
	namesProposal := spellsOutAction || routineSubjectPattern().MatchString(first)
	return namesProposal && !backReferencePattern().MatchString(first)
}

// requestPattern matches the Italian words that put a matter before the meeting, such as "chiede" (asks).
var requestPattern = lazy(`(?i)\b(?:proposta|(?:ri)?chied|illustra|presenta |sottopone|si vota\b|mette ai voti)`)

// isProposal reports whether a sentence words a proposal or a request, so that a later bare result ("Approvato.") can
// refer to it. Any other sentence before a result is often only a detail of the discussion.
func isProposal(text string) bool {
	return proposalPattern().MatchString(text) || requestPattern().MatchString(text)
}

// decisionWordings holds the word stems of each decision that was filled in. It detects a decision that the minutes
// repeat, for example in a summary at their end.
type decisionWordings []wordSet

// addIfNew records the wording of a candidate and reports true, unless the candidate repeats an earlier decision.
// A candidate with totals is always new, because it reports a vote of its own.
func (w *decisionWordings) addIfNew(c *candidate) bool {
	const maxCompared = 100 // the latest decisions, so that the time stays linear

	wording := stems(decidingWordPattern().ReplaceAllString(c.text(), ""))
	isRepeated := func(earlier wordSet) bool {
		shared := 0
		for stem := range wording {
			if earlier[stem] {
				shared++
			}
		}
		return shared > 1 && 4*shared >= 3*min(len(wording), len(earlier)) // three quarters of the shorter wording
	}
	latest := (*w)[max(0, len(*w)-maxCompared):]
	if c.votes.isEmpty() && !c.isResolutionList && slices.ContainsFunc(latest, isRepeated) {
		return false
	}

	*w = append(*w, wording)
	return true
}
