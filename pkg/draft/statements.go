package draft

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// certainty says how clearly the grammar of a sentence shows that the meeting takes a decision in it.
type certainty int

const (
	noStatement certainty = iota
	possible              // a deciding verb whose subject or meaning is open
	elsewhere             // another body decides, or the decision is earlier, later or conditional
	stated                // the meeting decides
)

// statement is the result of parsing one sentence for a decision.
type statement struct {
	certainty certainty
	outcome   eventv1.Outcome
	isVerdict bool // the verb accepts or rejects something, so it can be the result of a preceding vote
	unanimous bool
	conflict  bool // the sentence has opposite outcomes, or an exception to its unanimity
}

// body identifies the group that holds the meeting, such as a committee or a board, by the words of the title and the
// opening formula.
type body struct{ words wordSet }

// newBody collects the words with which the opening sentences name the meeting.
func newBody(opening []sentence) body {
	const titleLines = 3

	named := body{wordSet{}}
	for i, s := range opening {
		isTitle := i < titleLines && !strings.HasSuffix(s.text, ".")
		if isTitle || convening().MatchString(s.text) || minutesOf().MatchString(s.text) {
			for _, word := range newPhrase(s.text).words {
				named.words[word], named.words[anyBody] = !isSign(word), named.words[anyBody] || bodyNouns[word]
			}
		}
	}

	return named
}

// anyBody is a special key of body.words. It is true if the opening names any deciding group.
const anyBody = ""

// isMeeting reports whether a noun refers to the meeting itself. A noun such as "consiglio" does so if the opening uses
// it, or if the opening names no group at all.
func (b body) isMeeting(noun string) bool {
	return anyMeeting[noun] || bodyNouns[noun] && (b.words[noun] || !b.words[anyBody])
}

// isResult reports whether a text on its own states a decision or a vote. Such a text cannot be a title.
func isResult(text string) bool {
	p := newPhrase(text)
	found := parseVotes(p, nil)
	return found.isVote() || parseStatement(p, body{}, !found.isEmpty()).certainty == stated
}

// isDecisionLabel reports whether a text is only a label such as "Decisione" or "Resolved".
func isDecisionLabel(text string) bool { return decisionLabels[foldedKey(text)] }

// parseStatement examines each deciding verb of a sentence, and returns the reading with the highest certainty.
// hasVotes says whether vote totals accompany the sentence.
func parseStatement(p phrase, meeting body, hasVotes bool) statement {
	everyoneAgrees := p.has("tutti d accordo", "tutte d accordo", "d accordo tutti", "ok per tutti")
	best := statement{unanimous: everyoneAgrees || strings.Contains(strings.ToLower(p.text), "unanim") || p.has(
		"da tutti", "tutti insieme", "di comune accordo", "per consenso", "by all", "by consensus") ||
		p.has("all agreed", "everyone agreed") && !p.has("agreed that")}

	isClosingFormula := p.has("sottoscritto", "il presente verbale", "del presente verbale") && p.has("letto", "verbale")
	if isClosingFormula {
		return statement{}
	}

	hasVotes = hasVotes || best.unanimous || p.has("a maggioranza", "by majority", "by a majority")
	for i := range p.words[:min(len(p.words), maxSentenceWords)] {
		c, ok := newClause(p, i, meeting, hasVotes)
		if !ok {
			continue
		}

		level, outcome := c.judge()
		if level == stated && best.certainty == stated {
			best.conflict = best.conflict || outcome != best.outcome
		} else if level > best.certainty {
			best.certainty, best.outcome = level, outcome
			best.isVerdict = c.verb.class != choiceVerb || strings.HasPrefix(p.at(i), "deliber")
		}
	}

	isPlain := !negativeWords.anyIn(p.words) && !conditionWords.anyIn(p.words) && !relativeWords.anyIn(p.words)
	switch {
	case best.certainty == stated:
	case decisionLabels[p.at(0)] && p.at(1) == ":" && len(p.words) > 2 && isPlain && best.certainty == noStatement,
		everyoneAgrees && isPlain && best.certainty == noStatement && !p.has("?", "erano", "sarebbero"):
		best.certainty, best.outcome = stated, adopted
	case decisionLabels[p.at(0)] && p.at(1) == ":" && len(p.words) > 2: // "Decision: none", "Decision: refused"
		best.certainty, best.outcome = possible, 0
	case best.unanimous && best.certainty == noStatement:
		best.certainty = possible
	}

	if best.unanimous && p.has("eccezione", "eccetto", "tranne", "salvo", "astiene", "except", "apart from") {
		best.conflict = true
	}
	return best
}

// maxSentenceWords is how many tokens of a sentence are searched for deciding verbs. It bounds the work for a text
// without full stops. A decision beyond the limit is only suggested.
const maxSentenceWords = 400

// clause is one deciding verb of a sentence, with the grammar around that verb.
type clause struct {
	phrase
	meeting  body
	hasVotes bool

	verb       verb
	index      int // the position of the verb in the phrase
	start      int // the position of the first auxiliary or modifier before the verb
	auxiliary  auxiliary
	negated    bool
	impersonal bool // "si decide", "abbiamo deciso"
}

// newClause returns the clause around the word at an index. It returns false if that word is not used as a deciding
// verb.
func newClause(p phrase, index int, meeting body, hasVotes bool) (clause, bool) {
	word, before := p.at(index), p.at(index-1)
	found, ok := verbs[word]

	if (word == "esprime" || word == "esprimono") && p.has("parere") {
		found, ok = verb{verdictVerb, finite, adopted}, p.has("parere favorevole", "parere positivo")
		if p.has("parere contrario", "parere negativo", "parere sfavorevole") {
			found.outcome, ok = rejected, !ok
		}
	}

	isNoun := (articles[before] || prepositions[before]) && ambiguousNouns[word]
	c := clause{phrase: p, meeting: meeting, hasVotes: hasVotes, verb: found, index: index, start: index}
	if !ok || found.form == infinitive || isNoun || found.class == commonVerb && c.hasParticle() {
		return clause{}, false
	}

	// Extend the clause backwards over the auxiliaries and modifiers of the verb.
	for {
		word := p.at(c.start - 1)
		if word == "maggioranza" && p.at(c.start-2) == "a" {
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

// hasParticle reports whether the next word gives the verb another meaning, as in "carried out" or "si passa al". The
// "all'" of "passa all'unanimità" does not.
func (c clause) hasParticle() bool {
	next := c.index + 1
	for c.at(next) == "," || verbModifiers[c.at(next)] && !particles[c.at(next)] {
		next++
	}
	return particles[c.at(next)] && c.at(next+1) != "unanimità" && c.at(next+1) != "agreed"
}

// judge returns how certain it is that the meeting decides in this clause, and the outcome of that decision.
func (c clause) judge() (certainty, eventv1.Outcome) {
	if c.isHypothetical() || c.isEarlier() {
		return elsewhere, 0
	}

	level := c.judgeSubject()
	outcome, isClear := c.outcome()
	if level == stated && (!isClear || !c.isComplete() || c.isRuleOrOpinion() || c.agreesOnFact() || c.isNarrated()) {
		return possible, 0
	}

	return level, outcome
}

// wordsBeforeVerb returns the words between the last comma, semicolon or colon and the verb's auxiliaries. They usually
// are the subject.
func (c clause) wordsBeforeVerb() []string {
	start := c.start
	for start > 0 && !strings.Contains(",;:", c.at(start-1)) {
		start--
	}
	return c.words[start:c.start]
}

// isHypothetical reports whether the clause is a condition, a plan, a question or a quotation, and so reports no
// decision.
func (c clause) isHypothetical() bool {
	before := c.text[:c.spans[c.index][0]]
	isQuoted := strings.LastIndexAny(before, "«“") > strings.LastIndexAny(before, "»”")

	return c.auxiliary&auxHypothetical != 0 || conditionWords.anyIn(c.words[:c.index]) || strings.HasSuffix(c.text, "?") ||
		isQuoted || strings.Count(before, `"`)%2 == 1
}

// isEarlier reports whether a verb in the past tense refers to a decision on an earlier day. In "the minutes of 3 May
// were approved", the date belongs to the minutes and does not count.
func (c clause) isEarlier() bool {
	isPast := c.auxiliary&auxPast != 0 || c.verb.form == englishPast || c.impersonal && c.verb.form == participle
	if !isPast {
		return false
	}

	if c.citesEarlierAct() {
		return true
	}

	words := c.words[:c.index]
	if c.has("verbale", "minutes") && c.verb.class != choiceVerb {
		return slices.Contains(words, "già") || slices.Contains(words, "already")
	}
	if c.verb.class != choiceVerb && c.verb.outcome != postponed {
		words = c.words
	}

	for i, word := range words {
		if earlierWords[word] || months[word] != 0 && len(word) > 3 && (prepositions[c.at(i-1)] || isNumber(c.at(i-1))) {
			return true
		}
	}
	return dayIn(strings.Join(words, " ")) != ""
}

// judgeSubject returns stated if the meeting is the one who decides, elsewhere if someone else is, and possible if the
// subject is unclear.
func (c clause) judgeSubject() certainty {
	subject := c.wordsBeforeVerb()
	isPassive := c.auxiliary&auxPassive != 0 && c.verb.form != finite

	switch {
	case c.at(c.start-1) == "che" && (c.meeting.isMeeting(c.at(c.start-2)) || c.meeting.isMeeting(c.at(c.start-3))) &&
		c.verb.form == finite && c.hasVotes: // "lo sottopone all'assemblea, che approva all'unanimità"
		return stated
	case c.hasOtherAgent():
		return elsewhere
	case negativeWords.anyIn(subject), relativeWords.anyIn(subject) && !c.isMainVerbAfterTopic(subject):
		return possible
	case c.impersonal:
		return stated
	case isPassive:
		return c.judgePassive(subject)
	case c.verb.form == participle && c.auxiliary == 0,
		c.verb.form == englishPast && len(subject) == 0 && !c.subjectIsMeeting():
		return c.judgeBareResult(subject)
	case c.subjectIsMeeting(),
		c.verb.class == commonVerb && (proposalNouns.anyIn(subject) || c.hasVotes) && !bodyNouns.anyIn(subject):
		return stated
	case c.start == 0 && c.verb.form == finite: // "DELIBERA di …" continues the line above
		return stated
	case c.verb.class == commonVerb:
		return possible
	}

	return elsewhere
}

// isMainVerbAfterTopic reports whether the verb is the main verb of the sentence although a relative clause precedes
// it, as in "The motion that we open on Saturdays was carried".
func (c clause) isMainVerbAfterTopic(subject []string) bool {
	return len(subject) > 2 && articles[subject[0]] && proposalNouns[subject[1]] && c.hasVotes &&
		!relativeWords[subject[len(subject)-1]]
}

// hasOtherAgent reports whether a passive verb names an agent other than the meeting, as in "approvato dal tesoriere".
func (c clause) hasOtherAgent() bool {
	const maxDistance = 5 // words between the verb and its agent

	if c.verb.form == finite || c.verb.class == choiceVerb && !agentWords[c.at(c.index+1)] {
		return false
	}

	for i := c.index + 1; i <= c.index+maxDistance && !isSign(c.at(i)); i++ {
		if !agentWords[c.at(i)] {
			continue
		}

		agent := i + 1
		if articles[c.at(agent)] {
			agent++
		}
		isManner := isNumber(c.at(agent)) || mannerWords[c.at(agent)]
		return !isManner && (!c.meeting.isMeeting(c.at(agent)) || c.isQualified(agent))
	}

	return false
}

// mannerWords follow "by" to say how a decision was taken, not who took it.
var mannerWords = newWordSet("consensus majority unanimous vote show acclamation roll voice")

// isQualified reports whether the word after the noun at an index makes it the name of another group, as "regionale"
// does in "il Consiglio regionale".
func (c clause) isQualified(noun int) bool {
	next := c.at(noun + 1)
	return !isSign(next) && !c.meeting.words[next] && !voteFillers[next] && !verbModifiers[next]
}

// judgePassive returns the certainty of a passive verb without an agent. It is stated if the sentence has votes, a
// verdict in the present tense ("è approvato"), a proposal as its subject, or no subject ("è stato deciso di").
func (c clause) judgePassive(subject []string) certainty {
	rest := phrase{words: c.words[c.index:]} // "sono respinte quando …" is a rule
	isPresentVerdict := c.auxiliary&auxPast == 0 && c.verb.class == verdictVerb && c.verb.form != englishPast &&
		!rest.has("quando")
	hasNoSubject := c.verb.class == choiceVerb && len(subject) == 0 // "è stato deciso di"
	isNews := c.verb.class != choiceVerb && c.at(c.start-1) == "it" // "It was approved" does not say by whom

	if c.hasVotes || isPresentVerdict || hasNoSubject || proposalNouns.anyIn(subject) && !isNews {
		return stated
	}
	return possible
}

// judgeBareResult returns the certainty of a participle without an auxiliary, such as "Resolved to …". A lone
// "Approvato" needs a vote or a motion, because it can also be the status of a document or one person's answer.
func (c clause) judgeBareResult(subject []string) certainty {
	rest := newPhrase(c.text[c.spans[c.index][0]:])
	startsClause := len(subject) == 0 || len(subject) == 1 && proposalNouns[subject[0]]

	switch {
	case startsClause && c.at(c.start-1) != "," &&
		(c.hasVotes || len(subject) == 1 && !hasSubject(rest) || c.verb.class == choiceVerb):
		return stated
	case c.hasVotes && !hasSubject(rest): // "Bilancio approvato all'unanimità."
		return stated
	}
	return possible
}

// subjectIsMeeting reports whether the meeting is the subject of an active verb. An aside or an earlier verb may stand
// between the subject and the verb: "L'assemblea, sentito il tesoriere, approva", "Il gruppo discute e approva".
func (c clause) subjectIsMeeting() bool {
	if c.at(c.start) == "all" && c.verb.form == englishPast {
		return true
	}

	for noun := c.start - 1; noun >= 0; noun-- {
		start := noun
		if articles[c.at(start-1)] {
			start--
		}
		isComplement := prepositions[c.at(start-1)] && c.at(start-1) != "all" || bodyNouns[c.at(start-1)]
		if !c.meeting.isMeeting(c.at(noun)) || isComplement {
			continue
		}
		if start == noun && !isSign(c.at(start-1)) && c.at(noun) != "we" { // "the finance committee", "all'assemblea"
			continue
		}

		end := noun + 1
		for end < c.start && (c.meeting.words[c.at(end)] || anyMeeting[c.at(end)] || c.at(end) == "dei") {
			end++
		}

		afterAside := c.at(end) == "," && c.at(c.start-1) == ","
		afterVerb := start == 0 && (c.at(c.start-1) == "e" || c.at(c.start-1) == "and") && c.auxiliary == 0 &&
			!bodyQualifiers[c.at(end)] && !prepositions[c.at(end)] && !relativeWords.anyIn(c.words[:c.start])
		return end == c.start || afterAside || afterVerb
	}

	return false
}

// bodyQualifiers are adjectives that turn a noun such as "consiglio" into the name of a particular group.
var bodyQualifiers = newWordSet("regionale comunale provinciale nazionale direttivo")

// complement returns the index of the first word after the verb and its modifiers.
func (c clause) complement() int {
	next := c.index + 1
	for c.at(next) != "non" && c.at(next) != "not" && (verbModifiers[c.at(next)] || c.at(next) == ",") {
		next++
	}
	return next
}

// isComplete reports whether the verb has the complement that it needs to state a decision. For example, "decide" needs
// "di" or "che", and "passed" needs a vote or a proposal.
func (c clause) isComplete() bool {
	next := c.at(c.complement())

	switch {
	case c.verb.outcome == postponed && prepositions[next]: // "si rimanda all'allegato" postpones nothing
		const maxDistance = 6 // words
		return laterWords.anyIn(c.words[c.index:min(len(c.words), c.index+maxDistance)]) || c.auxiliary&auxPassive != 0
	case c.verb.outcome == postponed && c.at(c.index+1) == "all":
		return c.hasVotes
	case c.verb.class == choiceVerb:
		// In "scelta di un nome", a noun follows "di" in place of an action.
		lacksAction := next == "di" && !infinitiveStart().MatchString(c.text[c.spans[c.complement()][1]:])
		return !conditionWords[next] && (c.hasVotes || choiceLinks[next] && !lacksAction)
	case c.verb.class == commonVerb:
		isRule := c.has("deliberazioni", "delibere", "decisioni", "decisions") // "adotta le decisioni a maggioranza"
		return !isRule && (c.hasVotes || proposalNouns.anyIn(c.words) && !slices.Contains(c.words, "it"))
	}

	return !conditionWords.anyIn(c.words[c.index:])
}

var (
	// choiceLinks connect a verb such as "decide" to what is decided.
	choiceLinks = newWordSet("di che to that :")
	// infinitiveStart matches an Italian infinitive, or the end of a line whose infinitives follow in a list.
	infinitiveStart = lazy(`(?i)^\W*(?:$|(?:non )?\pL+r(?:e|si|ci|ne|l[oaie])?\b)`)
)

// outcome returns whether the clause adopts, rejects or postpones. isClear is false if a negation or a second verb
// makes the outcome doubtful.
func (c clause) outcome() (outcome eventv1.Outcome, isClear bool) {
	if c.negated {
		isVerdict := c.verb.outcome == adopted && c.verb.class != choiceVerb
		deniesManner := c.has("ma", "bensì", "but", "unanimously") || slices.Contains(c.words[c.index:], "unanimità")
		return rejected, isVerdict && !deniesManner && !c.has("ancora", "yet", "solo", "only")
	}
	if c.verb.class != choiceVerb {
		return c.verb.outcome, true
	}

	// After a verb of choice, a second verb can give the outcome: "si decide di rinviare", "delibera di non approvare".
	negated := false
	for next := c.complement(); next < len(c.words); next++ {
		word := c.at(next)
		if second, ok := verbs[word]; ok && second.form == infinitive {
			return second.outcome, !negated && second.outcome != rejected
		}
		if negated = negated || negativeWords[word]; !negativeWords[word] && !choiceLinks[word] {
			break
		}
	}

	return adopted, !negated // "decide di non comprare" adopts a resolution, but rejects the purchase
}
