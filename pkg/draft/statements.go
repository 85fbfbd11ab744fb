package draft

import (
	"cmp"
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// certainty says whether a sentence reports a decision of this meeting, judging by its grammar.
type certainty int

const (
	noDecisionVerb      certainty = iota // the sentence has no verb such as "approved" or "decided"
	possibleDecision                     // it is unclear who decides, or whether anything is decided
	notDecidedInMeeting                  // someone else decides, or the decision is earlier, later or conditional
	decidedInMeeting
)

// decisionStatement is what one sentence says about a decision: whether the meeting took it, and with which outcome.
type decisionStatement struct {
	certainty          certainty
	outcome            eventv1.Outcome
	acceptsOrRejects   bool // the verb accepts or rejects something, so it can be the result of a preceding vote
	unanimous          bool
	conflict           bool // the sentence has opposite outcomes, or an exception to its unanimity
	mayBeOtherOccasion bool // the sentence may state a habit, a condition or an act of another meeting
	isImpersonal       bool // the sentence does not say who decides: "si è deciso", "it was agreed"
}

// meetingGroup identifies the group that holds the meeting, such as a board, by the words of the document's title.
type meetingGroup struct {
	nameWords    wordSet
	hasGroupNoun bool // nameWords includes a noun such as "board"
	// body is the name by which the title calls a group without such a noun, in lower case: "cufo".
	body string
}

// newMeetingGroup collects the words, without punctuation, of the title lines and of sentences such as "The board
// meeting was held on …". opening has the sentences before the first agenda item.
func newMeetingGroup(opening []sentence) meetingGroup {
	const titleLines = 3

	group := meetingGroup{nameWords: wordSet{}}
	for i, s := range opening {
		isTitle := i < titleLines && !strings.HasSuffix(s.text, ".")
		if isTitle || meetingHeldPattern().MatchString(s.text) || minutesTitlePattern().MatchString(s.text) {
			title := newPhrase(s.text)
			group.body = cmp.Or(group.body, bodyInTitle(title))
			for _, word := range title.words {
				group.nameWords[word] = !isPunctuation(word)
				group.hasGroupNoun = group.hasGroupNoun || groupNouns[word]
			}
		}
	}

	return group
}

var ofWords = newWordSet("del dello della dell")

// bodyInTitle returns the first capitalised word that says whose meeting it is, as "CUFO" does in "Verbale della riunione
// del CUFO". It stops at any other preposition or sign, after which a title names a guest or a place, and at a noun such
// as "comitato", after which it names the body that the group belongs to.
func bodyInTitle(title phrase) string {
	isMeetingWord := meetingWordPattern().MatchString
	start := slices.IndexFunc(title.words, isMeetingWord)
	if start < 0 {
		return ""
	}

	for i := start + 1; i < len(title.words); i++ {
		word := title.at(i)
		isOtherPreposition := (prepositions[word] || word == "presso") && !ofWords[word] && word != "di"
		isSeparator := isPunctuation(word) && word != "." && word != "°" // as in "n. 3"
		switch {
		case isOtherPreposition, isSeparator, groupNouns[word] && !isMeetingWord(word):
			return ""
		case ofWords[title.at(i-1)] && !isMeetingWord(word) && startsUpper(title.textFrom(i)):
			return word
		}
	}
	return ""
}

// isBody reports whether a word is the name by which the title calls the group.
func (g meetingGroup) isBody(word string) bool { return g.body != "" && word == g.body }

// isMeeting reports whether a noun refers to the group that is meeting. A noun such as "council" does so if the title
// of the minutes uses it, or if the title names no group at all.
func (g meetingGroup) isMeeting(noun string) bool {
	matchesTitle := g.nameWords[noun] || !g.hasGroupNoun
	return attendeeNouns[noun] || g.isBody(noun) || (groupNouns[noun] && matchesTitle)
}

// statesResult reports whether a text on its own states a decision or a vote. Such a text cannot be a title.
func statesResult(text string) bool {
	p := newPhrase(text)
	totals := parseTotals(p)
	hasVotes := !totals.isEmpty()
	return totals.isVote() || parseStatement(p, meetingGroup{}, hasVotes).certainty == decidedInMeeting
}

func isDecisionLabel(text string) bool { return decisionLabels[foldedKey(text)] }

// parseStatement determines whether a sentence states a decision. If it has several verbs such as "approved", the verb
// with the highest certainty value wins. hasVotes says whether vote totals accompany the sentence.
func parseStatement(p phrase, meeting meetingGroup, hasVotes bool) decisionStatement {
	everyoneAgrees := p.hasAny("tutti d accordo", "tutte d accordo", "d accordo tutti", "ok per tutti")
	best := decisionStatement{unanimous: everyoneAgrees || claimsUnanimity(p)}

	// Italian minutes end in "Letto, approvato e sottoscritto" (read, approved and signed), which decides nothing.
	isClosingFormula := p.hasAny("sottoscritto", "il presente verbale", "del presente verbale") &&
		p.hasAny("letto", "verbale")
	if isClosingFormula {
		return decisionStatement{}
	}

	hasVotes = hasVotes || best.unanimous || p.hasAny("a maggioranza", "by majority", "by a majority")
	for i := range p.words[:min(len(p.words), maxSentenceTokens)] {
		c, ok := newClause(p, i, meeting, hasVotes)
		if !ok {
			continue
		}

		verbCertainty, outcome := c.judge()
		if verbCertainty == decidedInMeeting && c.mayDescribeOtherOccasion() {
			best.mayBeOtherOccasion = true
		}
		if verbCertainty == decidedInMeeting && best.certainty == decidedInMeeting {
			best.conflict = best.conflict || outcome != best.outcome
		} else if verbCertainty > best.certainty {
			best.certainty, best.outcome = verbCertainty, outcome
			best.isImpersonal = c.hidesWhoDecides()
			best.acceptsOrRejects = c.verb.class != decideToVerb || strings.HasPrefix(p.at(i), "deliber") // "resolves"
		}
	}

	// A label such as "Decision:", or "everyone agrees", can state a decision without a deciding verb.
	hasDecisionLabel := decisionLabels[p.at(0)] && p.at(1) == ":" && len(p.words) > 2
	statesAgreement := everyoneAgrees && !p.hasAny("?", "erano", "sarebbero") // Italian "were", "would be"
	isSimpleAssertion := !negativeWords.anyIn(p.words) && !conditionWords.anyIn(p.words) &&
		!subclauseWords.anyIn(p.words)
	switch {
	case best.certainty == decidedInMeeting:
	case best.certainty == noDecisionVerb && isSimpleAssertion && (hasDecisionLabel || statesAgreement):
		best.certainty, best.outcome = decidedInMeeting, adopted
		best.mayBeOtherOccasion = !hasDecisionLabel && habitWords.anyIn(p.words)
	case hasDecisionLabel: // "Decision: none", "Decision: refused"; the outcome 0 means unknown
		best.certainty, best.outcome = possibleDecision, 0
	case best.unanimous && best.certainty == noDecisionVerb:
		best.certainty = possibleDecision
	}

	if best.unanimous && limitsUnanimity(p) {
		best.conflict = true // "unanimous, except for …" contradicts itself
	}
	return best
}

func claimsUnanimity(p phrase) bool {
	allAgreed := p.hasAny("all agreed", "everyone agreed") && !p.hasAny("agreed that") // "that" may start an opinion
	return allAgreed || strings.Contains(strings.ToLower(p.text), "unanim") ||
		p.hasAny("da tutti", "tutti insieme", "di comune accordo", "per consenso", "by all", "by consensus")
}

func limitsUnanimity(p phrase) bool {
	return p.hasAny("eccezione", "eccetto", "tranne", "salvo", "astiene", "non partecipa", "except", "apart from") ||
		nearUnanimityPattern().MatchString(p.text)
}

// nearUnanimityPattern matches "quasi all'unanimità" and "not unanimously".
var nearUnanimityPattern = lazy(`(?i)\b(?:quasi|pressoché|non|senza|almost|nearly|not)\W+(?:(?:all|l|è)\W+)?unanim`)

// maxSentenceTokens is how many tokens of a sentence are searched for verbs such as "approved". It bounds the work for
// a text without full stops. A decision beyond the limit is left for the user to confirm.
const maxSentenceTokens = 400

// clause is the part of a sentence around one verb of decision, such as "was not approved".
type clause struct {
	phrase
	meeting  meetingGroup
	hasVotes bool

	verb       verb
	verbIndex  int
	start      int       // the position of the first auxiliary or modifier before the verb
	auxFlags   auxiliary // the voice and tense that words such as "was" or "will" give the verb
	negated    bool
	impersonal bool // no subject is named: Italian "si decide" (it is decided), "abbiamo deciso" (have decided)
}

func newClause(p phrase, index int, meeting meetingGroup, hasVotes bool) (clause, bool) {
	word, before := p.at(index), p.at(index-1)
	decidingVerb, ok := verbs[word]

	// "Esprime parere" (gives its opinion) approves or rejects if the opinion is either favourable or unfavourable.
	if (word == "esprime" || word == "esprimono") && p.hasAny("parere") {
		isFor := p.hasAny("parere favorevole", "parere positivo")
		isAgainst := p.hasAny("parere contrario", "parere negativo", "parere sfavorevole")
		decidingVerb, ok = verb{class: verdictVerb, form: presentTense, outcome: adopted}, isFor != isAgainst
		if isAgainst {
			decidingVerb.outcome = rejected
		}
	}
	isNoun := (articles[before] || prepositions[before]) && ambiguousNouns[word]
	if !ok || decidingVerb.form == infinitive || isNoun {
		return clause{}, false
	}

	c := clause{phrase: p, meeting: meeting, hasVotes: hasVotes, verb: decidingVerb, verbIndex: index, start: index}
	if decidingVerb.class == ambiguousVerb && c.hasParticle() {
		return clause{}, false
	}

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
		c.auxFlags |= auxiliaries[word]
		c.negated = c.negated || word == "non" || word == "not"
		c.impersonal = c.impersonal || word == "si" || word == "abbiamo" // Italian needs no subject with these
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

func (c clause) judge() (certainty, eventv1.Outcome) {
	if c.isHypothetical() || c.isEarlierDecision() {
		return notDecidedInMeeting, 0
	}

	subjectCertainty := c.judgeSubject()
	outcome, isOutcomeKnown := c.outcome()
	if subjectCertainty != decidedInMeeting {
		return subjectCertainty, outcome
	}
	if !isOutcomeKnown || !c.hasNeededComplement() {
		return possibleDecision, 0
	}
	if c.isHabitOpinionOrQuote() || c.agreesOnFact() || c.isNarrated() {
		return possibleDecision, 0
	}
	return decidedInMeeting, outcome
}

// wordsBeforeVerb returns the likely subject: the words from the last comma, semicolon or colon up to the verb group.
func (c clause) wordsBeforeVerb() []string {
	start := c.start
	for start > 0 && !strings.Contains(",;:", c.at(start-1)) {
		start--
	}
	return c.words[start:c.start]
}

func (c clause) isHypothetical() bool {
	before := c.textBefore(c.verbIndex)
	inTypographicQuotes := strings.LastIndexAny(before, "«“") > strings.LastIndexAny(before, "»”")
	isQuoted := inTypographicQuotes || strings.Count(before, `"`)%2 == 1
	isConditional := c.auxFlags&auxHypothetical != 0 || conditionWords.anyIn(c.words[:c.verbIndex])

	return isConditional || isQuoted || strings.HasSuffix(c.text, "?")
}

func (c clause) isEarlierDecision() bool {
	isImpersonalPast := c.impersonal && c.verb.form == pastParticiple // "si è deciso"
	isPast := c.auxFlags&auxPast != 0 || c.verb.form == englishPast || isImpersonalPast
	if !isPast {
		return false
	}

	if c.citesEarlierAct() {
		return true
	}

	wordsToSearch := c.words[:c.verbIndex]
	if c.hasAny("verbale", "minutes") && c.verb.class != decideToVerb {
		// In "the minutes of 3 May were approved", the date is not the decision's, so only "already" is a sign.
		return slices.Contains(wordsToSearch, "già") || slices.Contains(wordsToSearch, "already")
	}
	if c.verb.class != decideToVerb && c.verb.outcome != postponed {
		wordsToSearch = c.words // a date after "approved" dates the decision, unlike after "decided" or "postponed"
	}

	for i, word := range wordsToSearch {
		isMonthName := months[word] != 0 && len(word) > 3 // shorter forms, such as "may", are also other words
		isMonthOfDate := isMonthName && (prepositions[c.at(i-1)] || isNumber(c.at(i-1)))
		if pastTimeWords[word] || isMonthOfDate {
			return true
		}
	}
	return firstDayIn(strings.Join(wordsToSearch, " ")) != ""
}

func (c clause) judgeSubject() certainty {
	subject := c.wordsBeforeVerb()
	isPassive := c.auxFlags&auxPassive != 0 && c.verb.form != presentTense
	isLoneParticiple := c.verb.form == pastParticiple && c.auxFlags == 0
	isPastWithoutSubject := c.verb.form == englishPast && len(subject) == 0 && !c.subjectIsMeeting()
	isSubordinate := subclauseWords.anyIn(subject) && !c.isMainVerbAfterTopic(subject)
	isAboutMotion := (proposalNouns.anyIn(subject) || c.hasVotes) && !groupNouns.anyIn(subject)

	switch {
	case c.isRelativeClauseOnMeeting() && c.verb.form == presentTense && c.hasVotes:
		return decidedInMeeting
	case c.hasOtherAgent(): // "approved by the treasurer"
		return notDecidedInMeeting
	case negativeWords.anyIn(subject), isSubordinate: // "nobody approved", "the plan that was approved"
		return possibleDecision
	case c.impersonal:
		return decidedInMeeting
	case isPassive:
		return c.judgePassive(subject)
	case isLoneParticiple, isPastWithoutSubject: // "Approved."
		return c.judgeLoneParticiple(subject)
	case c.subjectIsMeeting(), c.verb.class == ambiguousVerb && isAboutMotion: // "The motion passed"
		return decidedInMeeting
	case c.start == 0 && c.verb.form == presentTense: // "DELIBERA di …" continues the line above
		return decidedInMeeting
	case c.verb.class == ambiguousVerb: // "Ann passed" may have an everyday meaning
		return possibleDecision
	}

	return notDecidedInMeeting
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
	return startsWithProposal && c.hasVotes && !subclauseWords[lastString(subject)]
}

// hasOtherAgent reports whether a passive verb names an agent other than the meeting, as in "approvato dal tesoriere".
func (c clause) hasOtherAgent() bool {
	const maxDistance = 5 // words between the verb and its agent

	// In "agreed to finish by May", the "by" belongs to the action and not to the deciding verb.
	isFollowedByAction := c.verb.class == decideToVerb && !agentWords[c.at(c.verbIndex+1)]
	if c.verb.form == presentTense || isFollowedByAction {
		return false
	}

	for i := c.verbIndex + 1; i <= c.verbIndex+maxDistance && !isPunctuation(c.at(i)); i++ {
		if !agentWords[c.at(i)] {
			continue
		}

		indexAfterBy := i + 1
		if articles[c.at(indexAfterBy)] {
			indexAfterBy++
		}
		saysHowNotWho := isNumber(c.at(indexAfterBy)) || mannerWords[c.at(indexAfterBy)] // "by 5 votes", "by consensus"
		isThisMeeting := c.meeting.isMeeting(c.at(indexAfterBy)) && !c.isPartOfLongerName(indexAfterBy)
		return !saysHowNotWho && !isThisMeeting
	}

	return false
}

// mannerWords follow "by" to say how a decision was taken, not who took it.
var mannerWords = newWordSet("consensus majority unanimous vote show acclamation roll voice")

// isPartOfLongerName reports whether a noun and the next word together name another group, as in "Consiglio regionale"
// (regional council). Punctuation, filler words and words from the meeting's own title do not extend a name.
func (c clause) isPartOfLongerName(nounIndex int) bool {
	next := c.at(nounIndex + 1)
	return !isPunctuation(next) && !c.meeting.nameWords[next] && !voteFillers[next] && !verbModifiers[next]
}

// judgePassive returns how certain it is that the meeting decides in a passive clause that does not say by whom.
func (c clause) judgePassive(subject []string) certainty {
	isPresentTense := c.auxFlags&auxPast == 0 && c.verb.form != englishPast
	hasWhenClause := phrase{words: c.words[c.verbIndex:]}.hasAny("quando")          // "quando" (when) introduces a rule
	isVerdictNow := isPresentTense && c.verb.class == verdictVerb && !hasWhenClause // "è approvato" (is approved)
	hasNoSubject := c.verb.class == decideToVerb && len(subject) == 0               // "was decided to"
	mayReportOtherEvent := c.verb.class != decideToVerb && c.at(c.start-1) == "it"  // "It was approved"
	isAboutProposal := proposalNouns.anyIn(subject) && !mayReportOtherEvent

	if c.hasVotes || isVerdictNow || hasNoSubject || isAboutProposal {
		return decidedInMeeting
	}
	return possibleDecision
}

// judgeLoneParticiple judges whether a bare verb, as in "Approved" or "Resolved to …", states a decision.
// "Approved" could be a document's status or one person's answer, so it counts only with vote totals or after "Motion".
func (c clause) judgeLoneParticiple(subject []string) certainty {
	noTopicAfterVerb := !mentionsTopic(newPhrase(c.textFrom(c.verbIndex)))
	followsMotionNoun := len(subject) == 1 && proposalNouns[subject[0]]                  // "Motion carried"
	verbComesFirst := (len(subject) == 0 || followsMotionNoun) && c.at(c.start-1) != "," // not mid-sentence
	isMotionResult := followsMotionNoun && noTopicAfterVerb

	switch {
	case verbComesFirst && (c.hasVotes || isMotionResult || c.verb.class == decideToVerb):
		return decidedInMeeting
	case c.hasVotes && noTopicAfterVerb: // "Bilancio approvato all'unanimità."
		return decidedInMeeting
	}
	return possibleDecision
}

func (c clause) subjectIsMeeting() bool {
	if c.at(c.start) == "all" && c.verb.form == englishPast { // "All agreed"
		return true
	}

	for nounIndex := c.start - 1; nounIndex >= 0; nounIndex-- {
		subjectStart := nounIndex
		if articles[c.at(nounIndex-1)] {
			subjectStart--
		}
		before := c.at(subjectStart - 1)
		followsPreposition := prepositions[before] && before != "all" // "all" is also English, as in "all the members"
		if !c.meeting.isMeeting(c.at(nounIndex)) || followsPreposition || groupNouns[before] {
			continue
		}
		lacksArticleMidClause := subjectStart == nounIndex && !isPunctuation(before) // "finance committee"
		if lacksArticleMidClause && c.at(nounIndex) != "we" {
			continue
		}
		return c.isSubjectOfVerb(subjectStart, nounIndex)
	}

	return false
}

// isSubjectOfVerb reports whether a phrase such as "the board" is the subject of the clause's verb. nameStart is the
// token index of "the", and nounIndex is the token index of "board".
func (c clause) isSubjectOfVerb(nameStart, nounIndex int) bool {
	continuesName := func(word string) bool {
		return c.meeting.nameWords[word] || attendeeNouns[word] || word == "dei" // "of the"
	}
	nameEnd := nounIndex + 1
	for nameEnd < c.start && continuesName(c.at(nameEnd)) {
		nameEnd++
	}
	afterName, beforeVerb := c.at(nameEnd), c.at(c.start-1)
	hasAsideBeforeVerb := afterName == "," && beforeVerb == "," // "The board, after a debate, approves"
	if nameEnd == c.start || hasAsideBeforeVerb {
		return true
	}

	// The verb can be the second of two, as in "The board discusses and approves".
	isSecondVerb := (beforeVerb == "e" || beforeVerb == "and") && c.auxFlags == 0
	isOtherGroup := groupQualifiers[afterName] || prepositions[afterName] // "the board of the school"
	return nameStart == 0 && isSecondVerb && !isOtherGroup && !subclauseWords.anyIn(c.words[:c.start])
}

// groupQualifiers are adjectives that turn a noun such as "consiglio" into the name of a particular group.
var groupQualifiers = newWordSet("regionale comunale provinciale nazionale direttivo")

func (c clause) complementIndex() int {
	next := c.verbIndex + 1
	isNegation := func(word string) bool { return word == "non" || word == "not" }
	for !isNegation(c.at(next)) && (verbModifiers[c.at(next)] || c.at(next) == ",") {
		next++
	}
	return next
}

// hasNeededComplement reports whether the verb has the words that it needs to state a decision. For example, "decided"
// needs "to" or "that", and "passed" needs a vote or a proposal.
func (c clause) hasNeededComplement() bool {
	next := c.at(c.complementIndex())

	switch {
	case c.verb.outcome == postponed && prepositions[next]: // the Italian verb also means "see (the annex)"
		const maxDistance = 6 // words
		wordsFromVerb := c.words[c.verbIndex:min(len(c.words), c.verbIndex+maxDistance)]
		return futureTimeWords.anyIn(wordsFromVerb) || c.auxFlags&auxPassive != 0
	case c.verb.outcome == postponed && c.at(c.verbIndex+1) == "all": // "all" starts "unanimously" or "to the"
		return c.hasVotes
	case c.verb.class == decideToVerb:
		// Italian "di" means "to" before an infinitive, but "of" before a noun, as in "choice of a name".
		isFollowedByNoun := next == "di" && !infinitiveStartPattern().MatchString(c.textAfter(c.complementIndex()))
		introducesAction := actionLinkWords[next] && !isFollowedByNoun
		return !conditionWords[next] && (c.hasVotes || introducesAction)
	case c.verb.class == ambiguousVerb:
		// "Decisions are adopted by majority" is a rule, not a decision.
		describesVotingRule := c.hasAny("deliberazioni", "delibere", "decisioni", "decisions")
		hasProposalNoun := proposalNouns.anyIn(c.words) && !slices.Contains(c.words, "it") // "it" may be anything
		return !describesVotingRule && (c.hasVotes || hasProposalNoun)
	}

	return !conditionWords.anyIn(c.words[c.verbIndex:])
}

var (
	// actionLinkWords connect a verb such as "decide" to what is decided.
	actionLinkWords = newWordSet("di che to that :")
	// infinitiveStartPattern matches a text that starts with an Italian infinitive, such as "comprare". It also matches
	// a text without words, because the infinitives then follow in a list.
	infinitiveStartPattern = lazy(`(?i)^\W*(?:$|(?:non )?\pL+r(?:e|si|ci|ne|l[oaie])?\b)`)
)

// outcome returns whether the clause adopts, rejects or postpones. isClear is false if a negation or a second verb
// makes the outcome doubtful.
func (c clause) outcome() (outcome eventv1.Outcome, isClear bool) {
	if c.negated {
		isApprovalVerb := c.verb.outcome == adopted && c.verb.class != decideToVerb
		mayStillBeApproved := c.hasAny("ma", "bensì", "but", "unanimously") || // "not unanimously, but by majority"
			slices.Contains(c.words[c.verbIndex:], "unanimità")
		// "Not approved" is a rejection, but "not approved unanimously" and "not yet approved" are not.
		return rejected, isApprovalVerb && !mayStillBeApproved && !c.hasAny("ancora", "yet", "solo", "only")
	}
	if c.verb.class != decideToVerb {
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
		} else if !actionLinkWords[word] {
			break
		}
	}

	return adopted, !negated // "decided not to buy" adopts a resolution, but rejects the purchase
}
