package draft

import (
	"cmp"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxDecisionText is the longest text of a decision that the client's form accepts, in characters.
const maxDecisionText = 2_000

// candidate is a run of sentences that may describe one decision: its proposal, its vote totals and its result.
type candidate struct {
	sentences []sentence
	line      int // the line of the first sentence that has a vote or a deciding verb
	statement statement
	votes     votes

	nextSentence string // the sentence that follows the candidate, or ""

	isResolutionList bool // the sentences continue a formula such as "L'assemblea DELIBERA"
	followsRival     bool // an amendment or a withdrawn motion stands shortly before the result
	followsResult    bool // the sentence before the candidate gave a result, which the candidate may only spell out
	followsOnlyProse bool // only whole sentences precede the candidate in its section, so no heading was missed
}

// text returns the sentences of the candidate as one text.
func (c *candidate) text() string {
	texts := make([]string, len(c.sentences))
	for i, s := range c.sentences {
		texts[i] = s.text
	}
	return strings.Join(texts, " ")
}

// absorb merges the candidate of the next sentence into c if that sentence continues the same decision, and reports
// whether it did. nextHasTopic says whether the next sentence names what is decided.
func (c *candidate) absorb(next *candidate, nextHasTopic bool) bool {
	repeatsSentence := c.sentences[len(c.sentences)-1].text == next.sentences[0].text // the result of another motion
	if c.votes.overlaps(next.votes) || next.statement.certainty == notDecidedHere || repeatsSentence {
		return false
	}

	hasResult, nextHasResult := c.statement.certainty == decidedHere, next.statement.certainty == decidedHere
	nextIsVerdict := nextHasResult && next.statement.isVerdict
	awaitsResult := !c.votes.isEmpty() && !hasResult
	switch {
	case !nextHasTopic && !next.votes.isEmpty(): // further totals of the same vote
	case !nextHasTopic && nextIsVerdict: // a bare result, such as "Carried."
	case awaitsResult && nextIsVerdict && next.votes.isEmpty(): // the result of the totals before it
	default:
		return false
	}

	c.sentences, c.nextSentence = append(c.sentences, next.sentences...), next.nextSentence
	c.votes.merge(next.votes)

	switch {
	case nextHasResult && hasResult:
		c.statement.conflict = c.statement.conflict || c.statement.outcome != next.statement.outcome
	case nextHasResult && c.statement.certainty != notDecidedHere:
		c.statement = next.statement
	}

	return true
}

var (
	// resolutionIntroPattern matches a line whose last word introduces a list of resolutions: "L'assemblea DELIBERA".
	resolutionIntroPattern = lazy(`(?i)\b(delibera|decide|stabilisce)\W*$`)
	// resolutionStartPattern matches the start of a resolution in an Italian list: "di approvare" (to approve).
	resolutionStartPattern = lazy(`^\W*([dD]i (?:non )?\p{Ll}+r(?:e|si)\b)`)

	// formalityResolutionPattern matches a resolution that only administers another one: "di trasmettere copia".
	formalityResolutionPattern = lazy(`(?i)^\W*di (?:(?:dare|prendere) atto|trasmettere|dichiarare|pubblicare|demandare)\b`)

	// proposalPattern matches the words that put a proposal, such as "moved" or "motion to".
	proposalPattern = lazy(`(?i)\b(?:motion(?:ed)? (?:to|was|by|that|made)|made a motion|moved?|moves|proposed|propone)\b`)
	// procedurePattern matches the words of voting procedure, such as "seconded" or "in favour".
	procedurePattern = lazy(`(?i)\bsecond(?:ed|s)?\b|\bin favou?r\b|\bai voti\b|\bvotazione\b`)
)

// findProposal returns the index of the sentence to which a bare result ("Carried.") refers. That is the nearest
// proposal if only sentences about procedure follow it, and otherwise the last sentence.
func findProposal(before []sentence) int {
	const maxProcedure = 3 // sentences

	last := len(before) - 1
	for i := last; i >= max(0, last-maxProcedure); i-- {
		if proposalPattern().MatchString(before[i].text) {
			return i
		}
		if !procedurePattern().MatchString(before[i].text) {
			break
		}
	}
	return last
}

// secondsProposal reports whether a sentence only seconds and settles the proposal in the sentence before it, as "Ann
// seconded the motion and it passed" does. Such a sentence alone does not say what was decided.
func secondsProposal(text, before string) bool {
	words := foldedWords(text)
	statesMotion := slices.Contains(words, "to") || slices.Contains(words, "that")
	onlySeconds := slices.Contains(words, "seconded") && !statesMotion
	return onlySeconds && proposalPattern().MatchString(before) && !statesResult(before)
}

// findVoteOnList returns the candidate that precedes a list of resolutions if it has vote totals but no result, because
// that vote adopts the list. Otherwise it returns nil.
func findVoteOnList(before *candidate) *candidate {
	if before == nil || before.votes.isEmpty() || before.statement.certainty > possibleDecision {
		return nil
	}
	return before
}

// addResolution adds one resolution to a candidate whose vote adopts a whole list. The first resolution that states a
// decision gives the outcome.
func (c *candidate) addResolution(point *candidate) {
	c.sentences, c.isResolutionList = append(c.sentences, point.sentences...), true
	if c.statement.certainty != decidedHere && point.statement.certainty == decidedHere {
		c.statement = point.statement
	}
}

// findIntroducingVerb returns the verb with which a sentence such as "L'assemblea DELIBERA" (the assembly resolves)
// introduces a list of resolutions in the sentences after it. It returns "" for any other sentence.
func findIntroducingVerb(text string, following []sentence, meeting meetingBody) string {
	match := resolutionIntroPattern().FindStringSubmatch(text)
	if match == nil || len(following) == 0 || !resolutionStartPattern().MatchString(following[0].text) {
		return ""
	}

	// A dummy resolution ("to do") completes the sentence, so that its subject can be checked.
	completed := newPhrase(strings.TrimRight(text, ": ") + " di fare")
	if parseStatement(completed, meeting, false).certainty != decidedHere {
		return ""
	}
	return match[1]
}

// findCandidates returns the possible decisions in the sentences of a section.
func findCandidates(sentences []sentence, meeting meetingBody, people *roster) (candidates []*candidate) {
	var previous *candidate // the candidate of the previous sentence
	introducingVerb := ""   // the verb of the current list of resolutions, or "" outside such a list
	var listVote *candidate // the vote that adopts the current list as a whole, if there is one
	firstUnfinished := slices.IndexFunc(sentences, func(s sentence) bool { return !endsSentence(s.text) })

	for i, s := range sentences {
		if verb := findIntroducingVerb(s.text, sentences[i+1:], meeting); verb != "" {
			introducingVerb, listVote, previous = verb, findVoteOnList(previous), nil
			if votesInLine := parseVotes(newPhrase(s.text), people); listVote == nil && !votesInLine.isEmpty() {
				listVote = &candidate{sentences: []sentence{s}, line: s.line, votes: votesInLine}
				candidates = append(candidates, listVote)
			} else if listVote != nil {
				listVote.sentences = append(listVote.sentences, s)
			}
			continue
		}

		// Each resolution of a list is parsed together with the verb that introduced the list.
		p := newPhrase(s.text)
		if start := resolutionStartPattern().FindStringSubmatchIndex(s.text); introducingVerb != "" && start != nil {
			p = newPhrase(introducingVerb + " " + s.text[start[2]:])
		} else {
			introducingVerb, listVote = "", nil
		}

		next := &candidate{sentences: []sentence{s}, line: s.line, votes: parseVotes(p, people)}
		next.isResolutionList = introducingVerb != ""
		next.followsOnlyProse = firstUnfinished < 0 || firstUnfinished >= i
		if i+1 < len(sentences) {
			next.nextSentence = sentences[i+1].text
		}
		mayReportVote := len(next.votes.counts) > 0 || (previous != nil && !mentionsTopic(p))
		next.statement = parseStatement(p, meeting, mayReportVote)
		restsOnVerbAlone := next.statement.certainty == decidedHere && next.votes.isEmpty() && !next.statement.unanimous
		if restsOnVerbAlone && mentionsTopic(p) && needsConfirmation(sentences, i, next.isResolutionList) {
			next.statement = statement{certainty: possibleDecision}
		}

		if listVote != nil {
			listVote.addResolution(next)
			continue
		}
		if next.votes.isEmpty() && next.statement.certainty == noStatement {
			previous = nil
			continue
		}
		if previous != nil && previous.absorb(next, mentionsTopic(p)) {
			continue
		}

		// A bare result ("Approvato.") refers to the sentences before it, or else to the title of its agenda item.
		isBareResult := i > 0 && !mentionsTopic(p)
		if previous == nil && isBareResult {
			proposal := findProposal(sentences[:i])
			next.sentences = slices.Clone(sentences[proposal : i+1])
		}
		if i > 0 && !isBareResult && secondsProposal(s.text, sentences[i-1].text) {
			next.sentences = slices.Clone(sentences[i-1 : i+1])
			if previous != nil && len(previous.sentences) == 1 && previous.statement.certainty != decidedHere {
				candidates = candidates[:len(candidates)-1] // the proposal is no candidate of its own
			}
		}
		next.followsRival = hasRivalMotion(sentences[max(0, i-rivalReach):i])
		if previous != nil && previous.statement.certainty == decidedHere && next.votes.isEmpty() {
			before := sentences[i-1]
			next.followsResult = before.line == s.line || !mentionsTopic(newPhrase(before.text))
		}
		candidates, previous = append(candidates, next), next
	}

	return candidates
}

// needsConfirmation reports whether the context makes the deciding sentence at an index doubtful, so that a person must
// confirm it. isResolutionPoint is set if the sentence is one point in a list of resolutions.
func needsConfirmation(sentences []sentence, index int, isResolutionPoint bool) bool {
	text, before := sentences[index].text, ""
	if index > 0 {
		before = sentences[index-1].text
	}

	if !isResolutionPoint {
		return introducesQuotation(before)
	}

	hasVerdict := slices.ContainsFunc(foldedWords(text), func(word string) bool { return verbs[word].form == infinitive })
	isFirstPoint := resolutionIntroPattern().MatchString(before)
	onlyImplements := !isFirstPoint && !hasVerdict // such a point mostly carries out the first one
	return introducesQuotation(before) || formalityResolutionPattern().MatchString(text) || onlyImplements
}

// readDecisions fills in the decisions that have enough evidence, and suggests the other candidates.
func (b *builder) readDecisions(doc outline, meeting meetingBody) {
	voters := countVoters(b.draft)
	if b.hasIncompleteAttendance {
		voters = uint64(b.draft.Present)
	}

	var filledIn decisionWordings
	for _, part := range doc.sections {
		if part.kind != sectionOpening && part.kind != sectionDiscussion {
			continue
		}

		for _, found := range findCandidates(part.sentences, meeting, b.roster) {
			item := part.item
			if !b.canFileUnder(doc, item, found) {
				item = noItem
			}

			labelText, _, _ := strings.Cut(found.sentences[0].text, ":")
			if b.isMarkedByUser && isDecisionLabel(labelText) { // a person has marked the sentence as a decision
				found.votes.readMarkedScore(found.text())
			} else if !b.isCertainDecision(found, doc, item) || !filledIn.addIfNew(found) {
				b.suggestCandidate(found)
				continue
			}

			decision, hasAllVotes := found.decision(voters)
			for _, s := range found.sentences {
				if !hasAllVotes && !parseVotes(newPhrase(s.text), b.roster).isEmpty() {
					b.suggest(s)
				}
				b.isCovered[s] = true
				b.decisionsByLine[s.line] = append(b.decisionsByLine[s.line], s.text)
			}

			if item == noItem {
				item = b.itemForHeading(doc, found)
			}
			b.addDecision(item, decision)
		}
	}
}

// addDecision adds a decision to the agenda item at an index. If the index is noItem, it creates an item whose title is
// the start of the decision.
func (b *builder) addDecision(item int, decision *apiv1.GuessedDecision) {
	if item == noItem {
		title := shorten(strings.TrimRight(decision.Words, " .;"), maxDerivedTitle)
		item = len(b.draft.Items)
		b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title, Line: decision.Line})
	}

	b.draft.Items[item].Decisions = append(b.draft.Items[item].Decisions, decision)
}

// decision converts a candidate to a decision of the draft. voters is the number of people who could vote, or 0 if
// unknown. hasAllVotes is false if the text mentions votes that could not be turned into totals or ballots.
func (c *candidate) decision(voters uint64) (decision *apiv1.GuessedDecision, hasAllVotes bool) {
	decision = &apiv1.GuessedDecision{Words: shorten(c.text(), maxDecisionText), Line: uint32(c.line)}

	if c.statement.certainty == decidedHere {
		decision.Outcome = c.statement.outcome
	}
	mayAdoptRefusal := decision.Outcome == adopted && isReversed(decision.Words) // "approves the postponement"
	if c.statement.conflict || mayAdoptRefusal {
		decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_WORDS_UNCLEAR)
	}

	// "Agreed" means that everyone was in favour, so a unanimous rejection does not count as agreed.
	isAgreed := c.statement.unanimous && c.statement.outcome == adopted
	switch {
	case len(c.votes.counts) == 0 && len(c.votes.votersByChoice[choiceFor]) > 0 && !c.votes.unclear:
		decision.How, decision.Ballots = apiv1.HowDecided_HOW_DECIDED_NAMED, c.ballots()
	case len(c.votes.counts) > 0:
		decision.How, decision.Tally = apiv1.HowDecided_HOW_DECIDED_COUNTED, c.votes.tally(voters, isAgreed)
		mayOmitAbstentions := strings.Contains(decision.Words, "dei votanti") // "of those who voted"
		if decision.Tally != nil && mayOmitAbstentions && !c.votes.mentions(choiceAbstain) {
			decision.Tally.AbstainUnknown = decision.Tally.For != voters
		}
		if decision.Tally == nil {
			decision.PartialTally = c.votes.partialTally()
		}
	case isAgreed && c.votes.isEmpty():
		decision.How = apiv1.HowDecided_HOW_DECIDED_AGREED
	}

	return decision, c.votes.isEmpty() || decision.Tally != nil || decision.Ballots != nil
}

// ballots returns a ballot for each voter whom the candidate names, ordered by person.
func (c *candidate) ballots() (ballots []*apiv1.GuessedBallot) {
	for choice, people := range c.votes.votersByChoice {
		for _, person := range people {
			ballots = append(ballots, &apiv1.GuessedBallot{Person: uint32(person), Choice: choice})
		}
	}

	slices.SortFunc(ballots, func(a, b *apiv1.GuessedBallot) int {
		return cmp.Or(cmp.Compare(a.Person, b.Person), cmp.Compare(a.Choice, b.Choice))
	})
	return ballots
}

// stems returns the first six letters of each long word of a text, so that different endings compare as equal. It omits
// the words for approval and assembly, which occur in most decisions.
func stems(text string) wordSet {
	const length = 6 // letters, so that endings do not count

	wordStems := wordSet{}
	for _, word := range foldedWords(text) {
		if len(word) >= length && !strings.HasPrefix(word, "approv") && !strings.HasPrefix(word, "assemb") {
			wordStems[word[:length]] = true
		}
	}

	return wordStems
}

// markDoubts flags each decision whose totals contradict its wording, or exceed the number of voters. It clears the
// outcome of a contradictory or unclear decision, so that a person has to choose it.
func markDoubts(draft *apiv1.ReadDocumentResponse) {
	voters := countVoters(draft)

	for _, item := range draft.Items {
		for _, decision := range item.Decisions {
			tally := sumVotes(decision)
			if tally != nil && contradicts(tally, decision) {
				decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_VOTES_AGAINST_WORDS)
			}
			if len(decision.Doubts) > 0 {
				decision.Outcome = eventv1.Outcome_OUTCOME_UNSPECIFIED
			}

			if voters > 0 && tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() > voters {
				decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_MORE_VOTES_THAN_PEOPLE)
			}
		}
	}
}

// contradicts reports whether vote totals disagree with a decision's stated outcome or its claim of unanimity.
func contradicts(tally *eventv1.Tally, decision *apiv1.GuessedDecision) bool {
	if decision.Outcome == rejected {
		return tally.For > tally.Against
	}

	isUnanimous := strings.Contains(strings.ToLower(decision.Words), "unanim")
	lacksMajority := tally.Against >= tally.For
	return decision.Outcome == adopted && tally.Against > 0 && (lacksMajority || isUnanimous)
}

// sumVotes returns the totals of a vote, computed from the ballots if necessary, or nil if there was none.
func sumVotes(decision *apiv1.GuessedDecision) *eventv1.Tally {
	if decision.Tally != nil || len(decision.Ballots) == 0 {
		return decision.Tally
	}

	counts := map[eventv1.Choice]uint64{}
	for _, ballot := range decision.Ballots {
		counts[ballot.Choice]++
	}

	return &eventv1.Tally{For: counts[choiceFor], Against: counts[choiceAgainst], Abstain: counts[choiceAbstain]}
}
