package draft

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// certainty says how clearly the grammar of a sentence shows that the meeting takes a decision in it.
type certainty int

const (
	noStatement      certainty = iota // the sentence has no deciding verb
	possibleDecision                  // a deciding verb whose subject or meaning is open
	notDecidedHere                    // another body decides, or the decision is earlier, later or conditional
	decidedHere                       // the meeting decides
)

// statement is the result of parsing one sentence for a decision.
type statement struct {
	certainty certainty
	outcome   eventv1.Outcome
	isVerdict bool // the verb accepts or rejects something, so it can be the result of a preceding vote
	unanimous bool
	conflict  bool // the sentence has opposite outcomes, or an exception to its unanimity
}

// meetingBody identifies the group that holds the meeting, such as a board, by the words of the opening.
type meetingBody struct {
	words         wordSet
	namesAnyGroup bool // one of the words is a noun such as "board"
}

// newMeetingBody collects the words with which the opening sentences name the meeting.
func newMeetingBody(opening []sentence) meetingBody {
	const titleLines = 3

	named := meetingBody{words: wordSet{}}
	for i, s := range opening {
		isTitle := i < titleLines && !strings.HasSuffix(s.text, ".")
		if isTitle || conveningPattern().MatchString(s.text) || minutesTitlePattern().MatchString(s.text) {
			for _, word := range newPhrase(s.text).words {
				named.words[word] = !isPunctuation(word)
				named.namesAnyGroup = named.namesAnyGroup || groupNouns[word]
			}
		}
	}

	return named
}

// isMeeting reports whether a noun refers to the meeting itself. A noun such as "consiglio" does so if the opening uses
// it, or if the opening names no group at all.
func (b meetingBody) isMeeting(noun string) bool {
	fitsOpening := b.words[noun] || !b.namesAnyGroup
	return ownMeetingNouns[noun] || (groupNouns[noun] && fitsOpening)
}

// statesResult reports whether a text on its own states a decision or a vote. Such a text cannot be a title.
func statesResult(text string) bool {
	p := newPhrase(text)
	totals := parseTotals(p)
	hasVotes := !totals.isEmpty()
	return totals.isVote() || parseStatement(p, meetingBody{}, hasVotes).certainty == decidedHere
}

// isDecisionLabel reports whether a text is only a label such as "Decisione" or "Resolved".
func isDecisionLabel(text string) bool { return decisionLabels[foldedKey(text)] }

// parseStatement determines whether a sentence states a decision. Of several deciding verbs, the most certain wins.
// hasVotes says whether vote totals accompany the sentence.
func parseStatement(p phrase, meeting meetingBody, hasVotes bool) statement {
	everyoneAgrees := p.hasAny("tutti d accordo", "tutte d accordo", "d accordo tutti", "ok per tutti")
	best := statement{unanimous: everyoneAgrees || claimsUnanimity(p)}

	// Italian minutes end in "Letto, approvato e sottoscritto" (read, approved and signed), which decides nothing.
	isClosingFormula := p.hasAny("sottoscritto", "il presente verbale", "del presente verbale") &&
		p.hasAny("letto", "verbale")
	if isClosingFormula {
		return statement{}
	}

	hasVotes = hasVotes || best.unanimous || p.hasAny("a maggioranza", "by majority", "by a majority")
	for i := range p.words[:min(len(p.words), maxSentenceWords)] {
		c, ok := newClause(p, i, meeting, hasVotes)
		if !ok {
			continue
		}

		level, outcome := c.judge()
		if level == decidedHere && best.certainty == decidedHere {
			best.conflict = best.conflict || outcome != best.outcome
		} else if level > best.certainty {
			best.certainty, best.outcome = level, outcome
			best.isVerdict = c.verb.class != choiceVerb || strings.HasPrefix(p.at(i), "deliber")
		}
	}

	// A label such as "Decision:", or "everyone agrees", can state a decision without a deciding verb.
	hasDecisionLabel := decisionLabels[p.at(0)] && p.at(1) == ":" && len(p.words) > 2
	statesAgreement := everyoneAgrees && !p.hasAny("?", "erano", "sarebbero")
	isUnqualified := !negativeWords.anyIn(p.words) && !conditionWords.anyIn(p.words) && !relativeWords.anyIn(p.words)
	switch {
	case best.certainty == decidedHere:
	case best.certainty == noStatement && isUnqualified && (hasDecisionLabel || statesAgreement):
		best.certainty, best.outcome = decidedHere, adopted
	case hasDecisionLabel: // "Decision: none", "Decision: refused"
		best.certainty, best.outcome = possibleDecision, 0
	case best.unanimous && best.certainty == noStatement:
		best.certainty = possibleDecision
	}

	if best.unanimous && p.hasAny("eccezione", "eccetto", "tranne", "salvo", "astiene", "except", "apart from") {
		best.conflict = true
	}
	return best
}

// claimsUnanimity reports whether a sentence says that something was done unanimously or by consensus.
func claimsUnanimity(p phrase) bool {
	allAgreed := p.hasAny("all agreed", "everyone agreed") && !p.hasAny("agreed that") // "that" may start an opinion
	return allAgreed || strings.Contains(strings.ToLower(p.text), "unanim") ||
		p.hasAny("da tutti", "tutti insieme", "di comune accordo", "per consenso", "by all", "by consensus")
}

// maxSentenceWords is how many tokens of a sentence are searched for deciding verbs. It bounds the work for a text
// without full stops. A decision beyond the limit is only suggested.
const maxSentenceWords = 400

// clause is one deciding verb of a sentence, with the grammar around that verb.
type clause struct {
	phrase
	meeting  meetingBody
	hasVotes bool

	verb       verb
	verbIndex  int // the position of the verb in the phrase
	start      int // the position of the first auxiliary or modifier before the verb
	auxiliary  auxiliary
	negated    bool
	impersonal bool // the verb has no named subject: "si decide" (it is decided), "abbiamo deciso"
}

// newClause returns the clause around the word at an index, or false if the word is not used as a deciding verb.
func newClause(p phrase, index int, meeting meetingBody, hasVotes bool) (clause, bool) {
	word, before := p.at(index), p.at(index-1)
	decidingVerb, ok := verbs[word]

	// "Esprime parere" (gives its opinion) is a verdict if the opinion is either favourable or unfavourable.
	if (word == "esprime" || word == "esprimono") && p.hasAny("parere") {
		isFor := p.hasAny("parere favorevole", "parere positivo")
		isAgainst := p.hasAny("parere contrario", "parere negativo", "parere sfavorevole")
		decidingVerb, ok = verb{class: verdictVerb, form: finite, outcome: adopted}, isFor != isAgainst
		if isAgainst {
			decidingVerb.outcome = rejected
		}
	}
	isNoun := (articles[before] || prepositions[before]) && ambiguousNouns[word]
	if !ok || decidingVerb.form == infinitive || isNoun {
		return clause{}, false
	}

	c := clause{phrase: p, meeting: meeting, hasVotes: hasVotes, verb: decidingVerb, verbIndex: index, start: index}
	if decidingVerb.class == commonVerb && c.hasParticle() {
		return clause{}, false
	}

	// Extend the clause backwards over the auxiliaries and modifiers of the verb.
	for {
		word := p.at(c.start - 1)
		if word == "maggioranza" && p.at(c.start-2) == "a" { // "by majority"
			c.start -= 2
			continue
		}
		if auxiliaries[word] == 0 && !verbModifiers[word] {
			return c, true
		}

		c.start--
		c.auxiliary |= auxiliaries[word]
		c.negated = c.negated || word == "non" || word == "not"
		c.impersonal = c.impersonal || word == "si" || word == "abbiamo"
	}
}

var (
	// ambiguousNouns are verb forms that are nouns after an article or a preposition: "la delibera".
	ambiguousNouns = newWordSet("delibera nomina ratifica scelta scelte")
	particles      = newWordSet("out on over forward away around to al alla all ai a ad") // "carried out", "si passa al"
)

// hasParticle reports whether the next word gives the verb another meaning, as in "carried out" or "si passa al".
func (c clause) hasParticle() bool {
	next := c.verbIndex + 1
	for c.at(next) == "," || (verbModifiers[c.at(next)] && !particles[c.at(next)]) {
		next++
	}
	meansUnanimously := c.at(next+1) == "unanimità" || c.at(next+1) == "agreed" // "all'unanimità", "all agreed"
	return particles[c.at(next)] && !meansUnanimously
}

// judge returns how certain it is that the meeting decides in this clause, and the outcome of that decision.
func (c clause) judge() (certainty, eventv1.Outcome) {
	if c.isHypothetical() || c.isEarlier() {
		return notDecidedHere, 0
	}

	level := c.judgeSubject()
	outcome, isClear := c.outcome()
	if level != decidedHere {
		return level, outcome
	}
	if !isClear || !c.isComplete() {
		return possibleDecision, 0
	}
	if c.isRuleOrOpinion() || c.agreesOnFact() || c.isNarrated() {
		return possibleDecision, 0
	}
	return decidedHere, outcome
}

// wordsBeforeVerb returns the likely subject: the words from the last comma, semicolon or colon up to the verb group.
func (c clause) wordsBeforeVerb() []string {
	start := c.start
	for start > 0 && !strings.Contains(",;:", c.at(start-1)) {
		start--
	}
	return c.words[start:c.start]
}

// isHypothetical reports whether the clause is only a condition, a plan, a question or a quotation.
func (c clause) isHypothetical() bool {
	before := c.textBefore(c.verbIndex)
	inTypographicQuotes := strings.LastIndexAny(before, "«“") > strings.LastIndexAny(before, "»”")
	isQuoted := inTypographicQuotes || strings.Count(before, `"`)%2 == 1
	isConditional := c.auxiliary&auxHypothetical != 0 || conditionWords.anyIn(c.words[:c.verbIndex])

	return isConditional || isQuoted || strings.HasSuffix(c.text, "?")
}

// isEarlier reports whether a verb in the past tense refers to a decision on an earlier day.
func (c clause) isEarlier() bool {
	isImpersonalPast := c.impersonal && c.verb.form == participle // "si è deciso"
	isPast := c.auxiliary&auxPast != 0 || c.verb.form == englishPast || isImpersonalPast
	if !isPast {
		return false
	}

	if c.citesEarlierAct() {
		return true
	}

	// In "the minutes of 3 May were approved", the date belongs to the minutes, so only "already" counts.
	words := c.words[:c.verbIndex]
	if c.hasAny("verbale", "minutes") && c.verb.class != choiceVerb {
		return slices.Contains(words, "già") || slices.Contains(words, "already")
	}
	if c.verb.class != choiceVerb && c.verb.outcome != postponed {
		words = c.words // after "decided" or "postponed", a date would belong to the planned action
	}

	for i, word := range words {
		isMonthName := months[word] != 0 && len(word) > 3 // shorter forms, such as "may", are also other words
		isMonthOfDate := isMonthName && (prepositions[c.at(i-1)] || isNumber(c.at(i-1)))
		if earlierWords[word] || isMonthOfDate {
			return true
		}
	}
	return firstDayIn(strings.Join(words, " ")) != ""
}

// judgeSubject uses the subject of the verb to tell who decides: the meeting (decidedHere), someone else
// (notDecidedHere), or someone unclear (possibleDecision).
func (c clause) judgeSubject() certainty {
	subject := c.wordsBeforeVerb()
	isPassive := c.auxiliary&auxPassive != 0 && c.verb.form != finite
	isBareParticiple := c.verb.form == participle && c.auxiliary == 0
	isBareEnglishPast := c.verb.form == englishPast && len(subject) == 0 && !c.subjectIsMeeting()
	isSubordinate := relativeWords.anyIn(subject) && !c.isMainVerbAfterTopic(subject)
	isAboutMotion := (proposalNouns.anyIn(subject) || c.hasVotes) && !groupNouns.anyIn(subject)

	switch {
	case c.isRelativeClauseOnMeeting() && c.verb.form == finite && c.hasVotes:
		return decidedHere
	case c.hasOtherAgent():
		return notDecidedHere
	case negativeWords.anyIn(subject), isSubordinate:
		return possibleDecision
	case c.impersonal:
		return decidedHere
	case isPassive:
		return c.judgePassive(subject)
	case isBareParticiple, isBareEnglishPast:
		return c.judgeBareResult(subject)
	case c.subjectIsMeeting(), c.verb.class == commonVerb && isAboutMotion: // "The motion passed"
		return decidedHere
	case c.start == 0 && c.verb.form == finite: // "DELIBERA di …" continues the line above
		return decidedHere
	case c.verb.class == commonVerb:
		return possibleDecision
	}

	return notDecidedHere
}

// isRelativeClauseOnMeeting reports whether the clause has the Italian form "… the assembly, which approves".
func (c clause) isRelativeClauseOnMeeting() bool {
	pronoun := c.start - 1 // a comma may stand between the noun and the pronoun
	return c.at(pronoun) == "che" && (c.meeting.isMeeting(c.at(pronoun-1)) || c.meeting.isMeeting(c.at(pronoun-2)))
}

// isMainVerbAfterTopic reports whether the verb is the main verb of the sentence although a relative clause precedes
// it, as in "The motion that we open on Saturdays was carried".
func (c clause) isMainVerbAfterTopic(subject []string) bool {
	startsWithProposal := len(subject) > 2 && articles[subject[0]] && proposalNouns[subject[1]]
	return startsWithProposal && c.hasVotes && !relativeWords[lastString(subject)]
}

// hasOtherAgent reports whether a passive verb names an agent other than the meeting, as in "approvato dal tesoriere".
func (c clause) hasOtherAgent() bool {
	const maxDistance = 5 // words between the verb and its agent

	// In "agreed to finish by May", the "by" belongs to the action and not to the deciding verb.
	isFollowedByAction := c.verb.class == choiceVerb && !agentWords[c.at(c.verbIndex+1)]
	if c.verb.form == finite || isFollowedByAction {
		return false
	}

	for i := c.verbIndex + 1; i <= c.verbIndex+maxDistance && !isPunctuation(c.at(i)); i++ {
		if !agentWords[c.at(i)] {
			continue
		}

		agent := i + 1
		if articles[c.at(agent)] {
			agent++
		}
		isManner := isNumber(c.at(agent)) || mannerWords[c.at(agent)]
		isThisMeeting := c.meeting.isMeeting(c.at(agent)) && !c.isQualified(agent)
		return !isManner && !isThisMeeting
	}

	return false
}

// mannerWords follow "by" to say how a decision was taken, not who took it.
var mannerWords = newWordSet("consensus majority unanimous vote show acclamation roll voice")

// isQualified reports whether the word after the noun at an index makes it the name of another group, as "regionale"
// does in "il Consiglio regionale".
func (c clause) isQualified(noun int) bool {
	next := c.at(noun + 1)
	return !isPunctuation(next) && !c.meeting.words[next] && !voteFillers[next] && !verbModifiers[next]
}

// judgePassive returns how certain it is that the meeting decides in a passive clause that does not say by whom.
func (c clause) judgePassive(subject []string) certainty {
	isPresentTense := c.auxiliary&auxPast == 0 && c.verb.form != englishPast
	isRule := phrase{words: c.words[c.verbIndex:]}.hasAny("quando")              // "sono respinte quando …" (are rejected when)
	isPresentVerdict := isPresentTense && c.verb.class == verdictVerb && !isRule // "è approvato"
	hasNoSubject := c.verb.class == choiceVerb && len(subject) == 0              // "è stato deciso di"
	mayBeNews := c.verb.class != choiceVerb && c.at(c.start-1) == "it"           // "It was approved"
	isAboutProposal := proposalNouns.anyIn(subject) && !mayBeNews

	if c.hasVotes || isPresentVerdict || hasNoSubject || isAboutProposal {
		return decidedHere
	}
	return possibleDecision
}

// judgeBareResult returns the certainty of a participle without an auxiliary, such as "Resolved to …". A lone
// "Approvato" needs a vote or a motion, because it can also be the status of a document or one person's answer.
func (c clause) judgeBareResult(subject []string) certainty {
	onlyResultFollows := !mentionsTopic(newPhrase(c.textFrom(c.verbIndex)))
	followsMotionNoun := len(subject) == 1 && proposalNouns[subject[0]] // "Motion carried"
	startsClause := (len(subject) == 0 || followsMotionNoun) && c.at(c.start-1) != ","
	isMotionResult := followsMotionNoun && onlyResultFollows

	switch {
	case startsClause && (c.hasVotes || isMotionResult || c.verb.class == choiceVerb):
		return decidedHere
	case c.hasVotes && onlyResultFollows: // "Bilancio approvato all'unanimità."
		return decidedHere
	}
	return possibleDecision
}

// subjectIsMeeting reports whether the meeting is the subject of an active verb, as in "The board approves".
func (c clause) subjectIsMeeting() bool {
	if c.at(c.start) == "all" && c.verb.form == englishPast { // "All agreed"
		return true
	}

	for noun := c.start - 1; noun >= 0; noun-- {
		subjectStart := noun
		if articles[c.at(noun-1)] {
			subjectStart--
		}
		before := c.at(subjectStart - 1)
		followsPreposition := prepositions[before] && before != "all" // "all" is also English, as in "all the members"
		if !c.meeting.isMeeting(c.at(noun)) || followsPreposition || groupNouns[before] {
			continue
		}
		followsOtherWord := subjectStart == noun && !isPunctuation(before) // "the finance committee", "all'assemblea"
		if followsOtherWord && c.at(noun) != "we" {
			continue
		}
		return c.isSubjectOfVerb(subjectStart, noun)
	}

	return false
}

// isSubjectOfVerb reports whether a name for the meeting is the subject of the clause's verb. The name starts at the
// token index nameStart, and has its noun at the index noun.
func (c clause) isSubjectOfVerb(nameStart, noun int) bool {
	continuesName := func(word string) bool { return c.meeting.words[word] || ownMeetingNouns[word] || word == "dei" }
	nameEnd := noun + 1
	for nameEnd < c.start && continuesName(c.at(nameEnd)) {
		nameEnd++
	}
	afterName, beforeVerb := c.at(nameEnd), c.at(c.start-1)
	isAsideBetween := afterName == "," && beforeVerb == "," // "The board, after a debate, approves"
	if nameEnd == c.start || isAsideBetween {
		return true
	}

	// The verb can be the second of two, as in "The board discusses and approves".
	isSecondVerb := (beforeVerb == "e" || beforeVerb == "and") && c.auxiliary == 0
	namesOtherGroup := groupQualifiers[afterName] || prepositions[afterName]
	return nameStart == 0 && isSecondVerb && !namesOtherGroup && !relativeWords.anyIn(c.words[:c.start])
}

// groupQualifiers are adjectives that turn a noun such as "consiglio" into the name of a particular group.
var groupQualifiers = newWordSet("regionale comunale provinciale nazionale direttivo")

// complementIndex returns the index of the first word after the verb and its modifiers.
func (c clause) complementIndex() int {
	next := c.verbIndex + 1
	isNegation := func(word string) bool { return word == "non" || word == "not" }
	for !isNegation(c.at(next)) && (verbModifiers[c.at(next)] || c.at(next) == ",") {
		next++
	}
	return next
}

// isComplete reports whether the verb has the complement that it needs to state a decision. For example, "decide" needs
// "di" or "che", and "passed" needs a vote or a proposal.
func (c clause) isComplete() bool {
	next := c.at(c.complementIndex())

	switch {
	case c.verb.outcome == postponed && prepositions[next]: // "si rimanda all'allegato" postpones nothing
		const maxDistance = 6 // words
		wordsFromVerb := c.words[c.verbIndex:min(len(c.words), c.verbIndex+maxDistance)]
		return laterWords.anyIn(wordsFromVerb) || c.auxiliary&auxPassive != 0
	case c.verb.outcome == postponed && c.at(c.verbIndex+1) == "all": // may be "all'unanimità" or "all'allegato"
		return c.hasVotes
	case c.verb.class == choiceVerb:
		// In "scelta di un nome", a noun follows "di" in place of an action.
		lacksAction := next == "di" && !infinitiveStartPattern().MatchString(c.textAfter(c.complementIndex()))
		introducesAction := choiceLinks[next] && !lacksAction
		return !conditionWords[next] && (c.hasVotes || introducesAction)
	case c.verb.class == commonVerb:
		isRule := c.hasAny("deliberazioni", "delibere", "decisioni", "decisions") // "adotta le decisioni a maggioranza"
		namesProposal := proposalNouns.anyIn(c.words) && !slices.Contains(c.words, "it")
		return !isRule && (c.hasVotes || namesProposal)
	}

	return !conditionWords.anyIn(c.words[c.verbIndex:])
}

var (
	// choiceLinks connect a verb such as "decide" to what is decided.
	choiceLinks = newWordSet("di che to that :")
	// infinitiveStartPattern matches a text that starts with an Italian infinitive, such as "comprare". It also matches
	// a text without words, because the infinitives then follow in a list.
	infinitiveStartPattern = lazy(`(?i)^\W*(?:$|(?:non )?\pL+r(?:e|si|ci|ne|l[oaie])?\b)`)
)

// outcome returns whether the clause adopts, rejects or postpones. isClear is false if a negation or a second verb
// makes the outcome doubtful.
func (c clause) outcome() (outcome eventv1.Outcome, isClear bool) {
	if c.negated {
		// "Not approved" is a rejection, but "not approved unanimously" and "not yet approved" are not.
		isApproval := c.verb.outcome == adopted && c.verb.class != choiceVerb
		deniesManner := c.hasAny("ma", "bensì", "but", "unanimously") ||
			slices.Contains(c.words[c.verbIndex:], "unanimità")
		return rejected, isApproval && !deniesManner && !c.hasAny("ancora", "yet", "solo", "only")
	}
	if c.verb.class != choiceVerb {
		return c.verb.outcome, true
	}

	// After a verb such as "decided", a second verb can give the outcome: "decided to postpone".
	negated := false
	for next := c.complementIndex(); next < len(c.words); next++ {
		word := c.at(next)
		if second, ok := verbs[word]; ok && second.form == infinitive {
			return second.outcome, !negated && second.outcome != rejected
		}
		if negativeWords[word] {
			negated = true
		} else if !choiceLinks[word] {
			break
		}
	}

	return adopted, !negated // "decided not to buy" adopts a resolution, but rejects the purchase
}
