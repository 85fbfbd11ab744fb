package draft

import (
	"slices"
	"strings"
)

// A deciding verb with the right subject is not enough to fill in a decision. Its text must also be whole and plain,
// and must say what was decided, or stand directly under the title that does. Every other candidate is suggested.

var (
	// adjournment matches a motion that only ends or interrupts the meeting.
	adjournment = lazy(`(?i)\badjourn|\b(?:close|end) the meeting|\b(?:executive|closed) session|\brecess\b`)
	// reportTitle matches the title of an agenda item under which people report what happened elsewhere.
	reportTitle = lazy(`(?i)\b(?:reports?|updates?|correspondence|matters arising|announcements|news|comunicazioni` +
		`|aggiornament[oi]|notizie|e-?mail votes)\b`)
	// catchAllTitle matches the title of an agenda item that does not say what its decisions are about.
	catchAllTitle = lazy(`(?i)\b(?:business|elections?|motions?|votes?|matters|items|aob|other|varie)\b`)
	// rivalMotion matches the words for a second motion that competes with the one being decided.
	rivalMotion = lazy(`(?i)\b(?:amendments?|to amend|to table|died|withdr[ae]wn?` +
		`|emendament[oi]|controproposta|ritirat[ao])\b`)
	// dissent matches the words for an exception to a result that has no totals.
	dissent = lazy(`(?i)\b(?:meno un[oa]|tranne|eccetto|except|compared to|abst[ae]\pL+|recus\pL+|oppos\pL+|against)\b`)
)

// isCertainDecision reports whether a candidate can be filled in. item is the index of the agenda item to which the
// candidate certainly belongs, or noItem.
func (b *builder) isCertainDecision(c *candidate, doc outline, item int) bool {
	text, title := c.text(), doc.title(item)
	isStated := c.statement.certainty == stated
	isVote := c.statement.certainty != elsewhere && c.votes.isVote() && !pollWords.anyIn(foldedWords(text))
	lacksItsItem := item == noItem && b.hasCertainItems

	// English minutes also count shows of hands and candidates' votes, so their totals need a stated result.
	hasOpenVotes := c.votes.unclear || b.isEnglish && !c.votes.isEmpty() && !(isVote && isStated)

	switch {
	case !isStated && !isVote, lacksItsItem, adjournment().MatchString(text + " " + title):
		return false
	case c.isResolutionList:
		return strings.HasSuffix(text, ".") || strings.HasSuffix(text, ";")
	case !c.hasPlainText(doc.continuedLines), c.followsResult, c.hasRival(), hasOpenVotes:
		return false
	case c.votes.isEmpty() && dissent().MatchString(text+" "+c.after):
		return false
	}

	hasTopic := title != "" && !reportTitle().MatchString(title) && !catchAllTitle().MatchString(title)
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
	return slices.ContainsFunc(sentences, func(s sentence) bool { return rivalMotion().MatchString(s.text) })
}

var (
	// plainSentence matches a sentence that starts with a capital letter, and has only letters, numbers and ordinary
	// punctuation.
	plainSentence = lazy(`^(?:\p{Lu}|\d+ \p{Ll}|\(\p{Lu})[\pL\d .,;:'"“”«»()/%&£$€°→–-]*$`)
	// runOn matches a sentence that starts without a full stop before it, and a heading or a label inside a sentence.
	runOn = lazy(`[\pL\d)] (?:It was|The \pL|All agreed|Motion |Il \p{Ll}|La \p{Ll})|\p{Lu}{4,}:? \p{Lu}`)
)

// hasPlainText reports whether the candidate consists of a few short, whole sentences in neighbouring lines. A line can
// end anywhere, so the candidate must end in a full stop, in totals or in a bare result.
func (c *candidate) hasPlainText(continuedLines map[int]bool) bool {
	const maxWords, maxLineDistance = 60, 3

	for i, s := range c.sentences {
		isDistant := i > 0 && s.line > c.sentences[i-1].line+maxLineDistance
		isFragment := continuedLines[s.line-1] || continuedLines[s.line] && !endsSentence(s.text)
		isRunOn := runOn().MatchString(strings.TrimPrefix(s.text, "RESOLVED"))
		if isDistant || isFragment || isRunOn || !plainSentence().MatchString(s.text) {
			return false
		}
	}

	text, last := c.text(), c.sentences[len(c.sentences)-1].text
	endsInResult := !c.votes.isEmpty() || len(c.sentences) > 1 && !hasSubject(newPhrase(last))
	isEnded := strings.HasSuffix(last, ".") || endsInResult && !strings.HasSuffix(last, ":")
	return isEnded && len(strings.Fields(text)) <= maxWords && strings.Count(text, "(") == strings.Count(text, ")")
}

var (
	// informalDecision matches the only English sentences that are filled in without a motion, a vote or unanimity.
	informalDecision = lazy(`^(?:It was|The \pL+) (?:agreed|decided|resolved) (?:to|that) `)
	// openOutcome matches the English words with which an adopted text can also refuse or postpone its subject.
	openOutcome = lazy(`(?i)\b(?:not |next|later|future|further|until|wait|hold|pending|revisit|table)`)
)

// isActOfMeeting reports whether the candidate is an act of this meeting, and not news or a passing agreement. Votes,
// unanimity and the words of a motion show that. Without them, it needs the title of its agenda item, or the Italian
// present tense, which minutes use only for the acts of the meeting.
func (c *candidate) isActOfMeeting(title string, isEnglish bool) bool {
	text := c.text()
	if isEnglish && c.statement.outcome == adopted && openOutcome().MatchString(text) {
		return false
	}

	words := foldedWords(text)
	isMotion := slices.ContainsFunc(words, func(word string) bool { return proposalNouns[word] && word != "it" })
	isLabelled := decisionLabels[cellAt(words, 0)] && title != "" // "Decision: …"

	switch {
	case !c.votes.isEmpty(), c.statement.unanimous, isMotion, isLabelled:
		return true
	case isEnglish:
		return title != "" && informalDecision().MatchString(text)
	case reportTitle().MatchString(title):
		return false
	}

	isPast := slices.ContainsFunc(words, func(word string) bool { return auxiliaries[word]&auxPast != 0 })
	return title != "" || !isPast && !strings.Contains(strings.ToLower(text), "si è ")
}

var (
	// proposedAction matches a proposal that is spelt out after its verb, in English or in Italian: "moved to buy a
	// tent", "decide di aprire il sabato", "La richiesta del pulmino".
	proposedAction = lazy(`(?i:\b(?:motion(?:ed)?|mov(?:ed?|es)|proposed|agreed|decided|resolved)\b)[^.]*?` +
		` (?:to|[Tt]hat) \p{Ll}{2,}(?: [^\s.,;]+){2}` +
		`|(?i:\b(?:deci[ds]|deliber|stabili|conv[ie]+n|concord|propo[ns]|approv))[^.]* ` +
		`(?:di \p{Ll}+r(?:e|si)|che) [^\s.,;]+ [^\s.,;]+` +
		`|^La (?:richiesta|proposta|domanda) d\pL+ \p{Ll}`)
	// emptyAction matches the words after "to" or "that" that name no proposal: "to a vote", "to accept the offer".
	emptyAction = lazy(`\bto (?:(?:a|the) (?:vote|\pL+ and)|(?:accept|approve|adopt|support) (?:the|as) \pL+[.,;])`)
	// routineSubject matches the subjects of routine approvals and elections, which need no further explanation.
	routineSubject = lazy(`(?i)\b(?:minutes|agenda|accounts|financials` +
		`|verbale|bilancio|rendiconto|calendario|elett[oaie])\b`)
	// pointingWord matches the words that refer to an earlier sentence for their meaning.
	pointingWord = lazy(`(?i)\b(?:this|these|those|them|they|he|she|him|both|same|above|such|said|following|so` +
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
	givesResult := isResult(first) || !parseVotes(p, nil).isEmpty() || !hasSubject(p)
	isPartOfDecision := len(c.sentences) == 1 || isProposal(first) || givesResult
	if !isPartOfDecision || isUnderTopic {
		return isPartOfDecision
	}

	spellsOutAction := proposedAction().MatchString(first) && !emptyAction().MatchString(first)
	namesProposal := spellsOutAction || routineSubject().MatchString(first)
	return namesProposal && !pointingWord().MatchString(first)
}

// requesting matches the verbs with which someone puts a matter before the meeting, other than those of a motion.
var requesting = lazy(`(?i)\b(?:proposta|(?:ri)?chied|illustra|presenta |sottopone|si vota\b|mette ai voti)`)

// isProposal reports whether a sentence words a proposal or a request, so that a later bare result ("Approvato.") can
// refer to it. Any other sentence before a result is often only a detail of the discussion.
func isProposal(text string) bool {
	return proposalWording().MatchString(text) || requesting().MatchString(text)
}

// decisionWordings holds the word stems of each decision that was filled in. It detects a decision that the minutes
// repeat, for example in a summary at their end.
type decisionWordings []wordSet

// addIfNew records the wording of a candidate and reports true, unless the candidate repeats an earlier decision.
// A candidate with totals is always new, because it reports a vote of its own.
func (w *decisionWordings) addIfNew(c *candidate) bool {
	const maxCompared = 100 // the latest decisions, so that the time stays linear

	wording := stems(decidingWord().ReplaceAllString(c.text(), ""))
	isRepeated := func(earlier wordSet) bool {
		shared := 0
		for stem := range wording {
			if earlier[stem] {
				shared++
			}
		}
		return shared > 1 && 4*shared >= 3*min(len(wording), len(earlier)) // three quarters of the shorter wording
	}
	if c.votes.isEmpty() && !c.isResolutionList && slices.ContainsFunc((*w)[max(0, len(*w)-maxCompared):], isRepeated) {
		return false
	}

	*w = append(*w, wording)
	return true
}
