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

// decisionCandidate is a run of sentences that may describe one decision: its proposal, vote totals and result.
type decisionCandidate struct {
	sentences []sentence
	line      int // the line of the first sentence that has a vote or a deciding verb
	statement decisionStatement
	votes     votes

	nextSentence string // the sentence that follows the candidate, or ""

	isResolutionList     bool // the sentences are entries of an Italian list under "DELIBERA" (resolves)
	followsRivalMotion   bool // an amendment or a withdrawn motion stands shortly before the result
	followsResult        bool // the previous sentence gave a result, so this may be the same decision again
	followsReport        bool // the section has so far had a verb such as "reported"
	followsFullSentences bool // no earlier line of the section lacks final punctuation, as a heading would
}

func (c *decisionCandidate) text() string {
	texts := make([]string, len(c.sentences))
	for i, s := range c.sentences {
		texts[i] = s.text
	}
	return strings.Join(texts, " ")
}

// mergeNext appends next, the following sentence, to c if both describe the same decision, as "5 for, 2 against." and
// "Carried." do. It reports whether it merged them. nextHasTopic says whether next names what is decided.
func (c *decisionCandidate) mergeNext(next *decisionCandidate, nextHasTopic bool) bool {
	// "Carried." twice in a row reports two motions.
	isSameSentence := c.sentences[len(c.sentences)-1].text == next.sentences[0].text
	if c.votes.overlaps(next.votes) || next.statement.certainty == notDecidedInMeeting || isSameSentence {
		return false
	}

	isDecided, nextIsDecided := c.statement.certainty == decidedInMeeting, next.statement.certainty == decidedInMeeting
	nextGivesResult := nextIsDecided && next.statement.acceptsOrRejects
	hasOnlyVotes := !c.votes.isEmpty() && !isDecided
	switch {
	case !nextHasTopic && !next.votes.isEmpty(): // further totals of the same vote
	case !nextHasTopic && nextGivesResult: // a bare result, such as "Carried."
	case hasOnlyVotes && nextGivesResult && next.votes.isEmpty(): // the result of the totals before it
	default:
		return false
	}

	c.sentences, c.nextSentence = append(c.sentences, next.sentences...), next.nextSentence
	c.votes.merge(next.votes)

	switch {
	case nextIsDecided && isDecided:
		c.statement.conflict = c.statement.conflict || c.statement.outcome != next.statement.outcome
	case nextIsDecided && c.statement.certainty != notDecidedInMeeting:
		c.statement = next.statement
	}

	return true
}

var (
	// resolutionIntroPattern matches a line whose last word introduces a list of resolutions: "L'assemblea DELIBERA".
	resolutionIntroPattern = lazy(`(?i)\b(delibera|decide|stabilisce)\W*$`)
	// resolutionStartPattern matches the start of a resolution in an Italian list: "di approvare" (to approve).
	resolutionStartPattern = lazy(`^\W*([dD]i (?:non )?\p{Ll}+r(?:e|si)\b)`)

	// formalityResolutionPattern matches an Italian resolution that is only paperwork, such as "di trasmettere copia"
	// (to send a copy).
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
	isOnlySeconding := slices.Contains(words, "seconded") && !statesMotion
	return isOnlySeconding && proposalPattern().MatchString(before) && !statesResult(before)
}

// findVoteOnList is given the possible decision directly above a list of resolutions. If that text has vote totals but
// no clear result, it is the vote on the whole list, and findVoteOnList returns it. Otherwise it returns nil.
func findVoteOnList(previous *decisionCandidate) *decisionCandidate {
	if previous == nil || previous.votes.isEmpty() || previous.statement.certainty > possibleDecision {
		return nil
	}
	return previous
}

// addResolution appends an entry to c, the vote on a list of resolutions. The first entry that clearly states a
// decision of the meeting gives c its outcome.
func (c *decisionCandidate) addResolution(resolution *decisionCandidate) {
	c.sentences, c.isResolutionList = append(c.sentences, resolution.sentences...), true
	if c.statement.certainty != decidedInMeeting && resolution.statement.certainty == decidedInMeeting {
		c.statement = resolution.statement
	}
}

// findIntroducingVerb returns the verb with which a sentence such as "L'assemblea DELIBERA" (the assembly resolves)
// introduces a list of resolutions in the sentences after it. It returns "" for any other sentence.
func findIntroducingVerb(text string, following []sentence, meeting meetingGroup) string {
	match := resolutionIntroPattern().FindStringSubmatch(text)
	if match == nil || len(following) == 0 || !resolutionStartPattern().MatchString(following[0].text) {
		return ""
	}

	// The parser needs a full sentence to check who decides, so the placeholder "di fare" (to act) is appended.
	fullSentence := newPhrase(strings.TrimRight(text, ": ") + " di fare")
	if parseStatement(fullSentence, meeting, false).certainty != decidedInMeeting {
		return ""
	}
	return match[1]
}

// findCandidates returns the possible decisions in the sentences of a section. Each sentence with vote totals or a verb
// such as "approved" either continues the previous decision or starts a new one.
func findCandidates(sentences []sentence, meeting meetingGroup, people *roster) (candidates []*decisionCandidate) {
	var previous *decisionCandidate
	introducingVerb := ""           // the verb of the current list of resolutions, or "" outside such a list
	var listVote *decisionCandidate // the vote that adopts the current list as a whole, if there is one
	firstFragmentIndex := slices.IndexFunc(sentences, func(s sentence) bool { return !endsSentence(s.text) })
	firstReportIndex := slices.IndexFunc(sentences, isReport)

	for i, s := range sentences {
		if verb := findIntroducingVerb(s.text, sentences[i+1:], meeting); verb != "" {
			introducingVerb, listVote, previous = verb, findVoteOnList(previous), nil
			if votesInLine := parseVotes(newPhrase(s.text), people); listVote == nil && !votesInLine.isEmpty() {
				listVote = &decisionCandidate{sentences: []sentence{s}, line: s.line, votes: votesInLine}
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

		next := &decisionCandidate{sentences: []sentence{s}, line: s.line, votes: parseVotes(p, people)}
		next.isResolutionList = introducingVerb != ""
		next.followsFullSentences = firstFragmentIndex < 0 || firstFragmentIndex >= i
		next.followsReport = firstReportIndex >= 0 && firstReportIndex <= i
		if i+1 < len(sentences) {
			next.nextSentence = sentences[i+1].text
		}
		mayReportVote := len(next.votes.counts) > 0 || (previous != nil && !mentionsTopic(p))
		next.statement = parseStatement(p, meeting, mayReportVote)
		isDecidedWithoutVote := next.statement.certainty == decidedInMeeting && next.votes.isEmpty() &&
			!next.statement.unanimous
		if isDecidedWithoutVote && mentionsTopic(p) && needsConfirmation(sentences, i, next.isResolutionList) {
			next.statement = decisionStatement{certainty: possibleDecision}
		}

		if listVote != nil {
			listVote.addResolution(next)
			continue
		}
		if next.votes.isEmpty() && next.statement.certainty == noDecisionVerb {
			previous = nil
			continue
		}
		if previous != nil && previous.mergeNext(next, mentionsTopic(p)) {
			continue
		}

		// A lone "Approved." refers to the sentences before it, or else to the title of its agenda item.
		isResultWithoutTopic := i > 0 && !mentionsTopic(p)
		if previous == nil && isResultWithoutTopic {
			proposal := findProposal(sentences[:i])
			next.sentences = slices.Clone(sentences[proposal : i+1])
		}
		if i > 0 && !isResultWithoutTopic && secondsProposal(s.text, sentences[i-1].text) {
			next.sentences = slices.Clone(sentences[i-1 : i+1])
			if previous != nil && len(previous.sentences) == 1 && previous.statement.certainty != decidedInMeeting {
				candidates = candidates[:len(candidates)-1] // the proposal is no candidate of its own
			}
		}
		// An amendment or another result shortly before makes it doubtful which motion this sentence decides.
		next.followsRivalMotion = hasRivalMotion(sentences[max(0, i-maxRivalMotionDistance):i])
		if previous != nil && previous.statement.certainty == decidedInMeeting && next.votes.isEmpty() {
			before := sentences[i-1]
			next.followsResult = before.line == s.line || !mentionsTopic(newPhrase(before.text))
		}
		candidates, previous = append(candidates, next), next
	}

	return candidates
}

// needsConfirmation reports whether the user must confirm the decision in sentences[index], because it may be a
// quotation, paperwork or a follow-up step. isListEntry is set if the sentence is in a list of resolutions.
func needsConfirmation(sentences []sentence, index int, isListEntry bool) bool {
	text, previousText := sentences[index].text, ""
	if index > 0 {
		previousText = sentences[index-1].text
	}

	if !isListEntry {
		return introducesQuotation(previousText)
	}

	hasDecisionInfinitive := slices.ContainsFunc(foldedWords(text), func(word string) bool {
		return verbs[word].form == infinitive
	})
	isFirstResolution := resolutionIntroPattern().MatchString(previousText)
	isFollowUpStep := !isFirstResolution && !hasDecisionInfinitive // later entries mostly implement the first
	return introducesQuotation(previousText) || formalityResolutionPattern().MatchString(text) || isFollowUpStep
}

func (b *draftBuilder) readDecisions(doc outline, meeting meetingGroup) {
	var addedDecisions seenDecisions
	for _, part := range doc.sections {
		if part.kind != sectionOpening && part.kind != sectionDiscussion {
			continue
		}

		for _, found := range findCandidates(part.sentences, meeting, b.roster) {
			item := part.item
			if !b.belongsToItem(doc, item, found) {
				item = noItem
			}

			labelText, _, _ := strings.Cut(found.sentences[0].text, ":")
			if b.isMarkedByUser && isDecisionLabel(labelText) {
				found.votes.readLooseTotals(found.text())
			} else if !b.isCertainDecision(found, doc, item) || !addedDecisions.addIfNew(found) {
				b.suggestCandidate(found)
				continue
			}

			decision, hasAllVotes := found.decision()
			for _, s := range found.sentences {
				if !hasAllVotes && !parseVotes(newPhrase(s.text), b.roster).isEmpty() {
					b.suggest(s) // its votes were not fully understood, so the user must check them
				}
				b.isHandled[s] = true
				b.decisionTextsByLine[s.line] = append(b.decisionTextsByLine[s.line], s.text)
			}

			if item == noItem {
				item = b.itemForHeading(doc, found)
			}
			b.addDecision(item, decision)
		}
	}
}

// addDecision creates an item if the index is noItem, with the start of the decision as its title.
func (b *draftBuilder) addDecision(item int, decision *apiv1.GuessedDecision) {
	if item == noItem {
		title := shorten(strings.TrimRight(decision.Words, " .;"), maxDerivedTitle)
		item = len(b.draft.Items)
		b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title, Line: decision.Line})
	}

	b.draft.Items[item].Decisions = append(b.draft.Items[item].Decisions, decision)
}

// decision sets hasAllVotes to false if the text mentions votes that could not be turned into totals or ballots.
func (c *decisionCandidate) decision() (decision *apiv1.GuessedDecision, hasAllVotes bool) {
	decision = &apiv1.GuessedDecision{Words: shorten(c.text(), maxDecisionText), Line: uint32(c.line)}

	c.suggestLastWord(decision)

	if c.statement.certainty == decidedInMeeting {
		decision.Outcome = c.statement.outcome
	}
	adoptsRefusalOrDelay := decision.Outcome == adopted && mentionsRefusalOrDelay(decision.Words) // "deferral approved"
	if c.statement.conflict || adoptsRefusalOrDelay {
		decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_WORDS_UNCLEAR)
	}

	// "Agreed" means that everyone was in favour, so a unanimous rejection does not count as agreed.
	isAgreed := c.statement.unanimous && c.statement.outcome == adopted
	switch {
	case len(c.votes.counts) == 0 && len(c.votes.votersByChoice[choiceFor]) > 0 && !c.votes.unclear:
		decision.How, decision.Ballots = apiv1.HowDecided_HOW_DECIDED_NAMED, c.ballots()
	case len(c.votes.counts) > 0:
		decision.How, decision.Tally = apiv1.HowDecided_HOW_DECIDED_COUNTED, c.votes.tally(isAgreed)
		mayOmitAbstentions := strings.Contains(decision.Words, "dei votanti") // "of those who voted"
		if decision.Tally != nil && mayOmitAbstentions && !c.votes.mentions(choiceAbstain) {
			decision.Tally.AbstainUnknown = true
		}
		if decision.Tally == nil {
			decision.PartialTally = c.votes.partialTally()
		}
	case isAgreed && c.votes.isEmpty():
		decision.How = apiv1.HowDecided_HOW_DECIDED_AGREED
	}

	return decision, c.votes.isEmpty() || decision.Tally != nil || decision.Ballots != nil
}

func (c *decisionCandidate) ballots() (ballots []*apiv1.GuessedBallot) {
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

// markDoubts flags each decision whose vote totals contradict its wording (VOTES_AGAINST_WORDS) or exceed the number of
// voters. It clears the outcome of a contradictory or unclear decision, so that the user has to choose it. Too many
// votes leave the outcome in place, because they do not contradict it.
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

func contradicts(tally *eventv1.Tally, decision *apiv1.GuessedDecision) bool {
	if decision.Outcome == rejected {
		return tally.For > tally.Against
	}

	isUnanimous := strings.Contains(strings.ToLower(decision.Words), "unanim")
	lacksMajority := tally.Against >= tally.For
	return decision.Outcome == adopted && tally.Against > 0 && (lacksMajority || isUnanimous)
}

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
