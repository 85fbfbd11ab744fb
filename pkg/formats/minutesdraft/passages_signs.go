package minutesdraft

import (
	"slices"
	"strings"
)

// Decisions can be worded in any way, so parts are marked by independent signs: their wording, the meeting as the
// subject of an action, and their position.

func markParts(doc outline, parts []textPart, isEnglish bool) {
	for i := range parts {
		parts[i].mark(strengthOfWording(parts, i))
	}

	markListedDecisions(doc, parts)
	markElections(parts)
	markAnswers(parts)
	markContinuations(doc, parts)
	markProposals(doc, parts)
	if !isEnglish { // in English minutes, the last sentence of an item is almost never a decision
		markItemEndings(doc, parts)
	}
}

// mark skips titles, lists of people, and stock phrases such as "vote of thanks".
func (part *textPart) mark(found strength) {
	const maxStockPhrase = 280 // bytes; a longer text says more than the stock phrase

	if found <= part.strength || part.isTitle || foldedKey(part.text) == "" {
		return
	}

	isStockPhrase := stockPhrasePattern().MatchString(part.text) && len(part.text) < maxStockPhrase
	isListOfPeople := part.isInList && !statesResult(part.text) && !reportsRequestOrOutsideDecision(part.text)
	if !isStockPhrase && !isListOfPeople {
		part.strength = found
	}
}

// preambleWords start the preamble of a formal resolution, which cites earlier decisions.
var preambleWords = newWordSet("premesso visto vista visti viste considerato richiamato richiamata richiamati richiamate",
	"rilevato atteso dato preso whereas")

func strengthOfWording(parts []textPart, index int) strength {
	text := parts[index].text
	p := newPhrase(text)

	introducesResolutions := index+1 < len(parts) && resolutionIntroPattern().MatchString(text) &&
		resolutionStartPattern().MatchString(parts[index+1].text)
	isPreamble := preambleWords[p.at(0)] && strings.HasSuffix(text, ";") // "Whereas …;"
	isOnlyTitle := len(text) <= maxBareHeadingLength && decisionTitlePattern().MatchString(text) && !statesResult(text)
	isClear := findVerbs(p) != nil || mentionsVotes(p) || claimsUnanimity(p) || statesResult(text) ||
		ballotPattern().MatchString(text) || p.hasAny("esprime parere", "parere favorevole") ||
		reportsRequestOrOutsideDecision(text)

	switch {
	case introducesResolutions:
		return clearSign
	case isPreamble, isOnlyTitle:
		return unmarked
	case isClear && (parts[index].isInAnnex || strings.HasSuffix(text, "?")): // annexes quote rules
		return weakSign
	case isClear:
		return clearSign
	case !parts[index].isInAnnex && (hasDecidingWording(text) || meetingActs(p)):
		return weakSign
	}
	return unmarked
}

func hasDecidingWording(text string) bool {
	wordings := []pattern{
		decidingWordPattern, conclusionPattern, informalYesNoPattern, appointmentPattern, capitalParticiplePattern,
		resolutionClausePattern, commitmentPattern, advicePattern,
	}
	return slices.ContainsFunc(wordings, func(wording pattern) bool { return wording().MatchString(text) })
}

// meetingActs reports whether a sentence says that a group does something, as in "The board instructed …" or the
// impersonal "It was proposed that …". Verbs that only narrate, such as "discussed", do not count.
func meetingActs(p phrase) bool {
	if match := impersonalActionPattern().FindStringSubmatch(p.text); match != nil {
		verb := strings.ToLower(match[1] + match[2]) // one of the two groups is empty
		if !reportingVerbPattern().MatchString(verb) {
			return true
		}
	}

	for i, word := range p.words {
		startsClause := articles[p.at(i-1)] && isPunctuation(p.at(i-2))
		if !groupNouns[word] || !startsClause {
			continue
		}

		verbIndex := i + 1
		for verbModifiers[p.at(verbIndex)] || groupNouns[p.at(verbIndex)] || perfectAuxiliaries[p.at(verbIndex)] {
			verbIndex++
		}
		isVerb := verbIndex < len(p.words) && startsLower(p.textFrom(verbIndex)) && !prepositions[p.at(verbIndex)]
		if isVerb && !reportingVerbPattern().MatchString(p.at(verbIndex)) {
			return true
		}
	}
	return false
}

var perfectAuxiliaries = newWordSet("ha hanno has have")

// markListedDecisions marks what stands under a heading such as "Decisions". Paragraphs there may be mere comment.
func markListedDecisions(doc outline, parts []textPart) {
	hintsByLine := map[int]string{}
	for _, hint := range doc.decisionHints {
		hintsByLine[hint.line] += " " + hint.text
	}

	for i, part := range parts {
		hint, isListed := hintsByLine[part.line]
		if !isListed || (part.block.kind == blockRow && !strings.Contains(hint, part.text)) {
			continue
		}

		if part.block.kind == blockParagraph {
			parts[i].mark(weakSign)
			continue
		}
		parts[i].isTitle = part.isTitle && part.block.kind == blockHeading // a numbered decision is mistaken for a title
		parts[i].mark(clearSign)
	}
}

// markElections marks lines that look like election results. "Ada Riva: 21" must closely follow a hint such as "vote"
// or "treasurer". "Treasurer: Ann Reed" could be a mere signature, so it also needs a word such as "elected".
func markElections(parts []textPart) {
	const maxDistance = 4 // parts between the word and a line, or between two lines

	sinceHint, isInElection := maxDistance, false
	for i, part := range parts {
		sinceHint++
		isCandidate := len(part.block.text) <= maxHeading && namesCandidate(part.block.asSentence().text)
		isElected := isInElection && electedOfficerPattern().MatchString(part.text)

		switch {
		case sinceHint <= maxDistance && (isCandidate || isElected):
			parts[i].mark(weakSign)
			parts[i].continues = isCandidate
			sinceHint = 0
		case electionHintPattern().MatchString(part.text):
			isInElection = (isInElection && sinceHint <= maxDistance) || electionPattern().MatchString(part.text)
			sinceHint = 0
		}
	}
}

func namesCandidate(line string) bool {
	name, _, _ := strings.Cut(line, ":")
	isDateOrFooter := months[stringAt(foldedWords(name), 0)] != 0 || pageFooterPattern().MatchString(line)
	return candidateVotesPattern().MatchString(line) && leadingName(name) != "" && !isDateOrFooter
}

// markAnswers marks informal decisions: a "Yes" or "No" together with the sentence before it, a line such as "New
// kettle -- yes", and the reply to a question such as "Shall we buy a kettle?".
func markAnswers(parts []textPart) {
	for i := 1; i < len(parts); i++ {
		text := parts[i].text
		isAboutAttendance := attendanceWordPattern().MatchString(text) || strings.Contains(foldedKey(text), "quorum")
		isReply := openQuestionPattern().MatchString(parts[i-1].text) && !strings.HasSuffix(text, "?")

		switch {
		case isAboutAttendance, parts[i].block.kind == blockHeading:
		case leadingYesNoPattern().MatchString(text):
			parts[i-1].mark(weakSign)
			parts[i].mark(weakSign)
			parts[i].continues = true
		case isReply, trailingYesNoPattern().MatchString(text):
			parts[i].mark(weakSign)
		}
	}
}

// markContinuations marks what completes a decision: the rest of a sentence after a line break, and the entries of a
// list below a line such as "Resolved as follows:".
func markContinuations(doc outline, parts []textPart) {
	const maxEntries = 8 // for a list below any other decision that ends in ":"; such lists often hold only details

	entriesLeft, listStrength := 0, unmarked
	var firstEntry block

	for i := 1; i < len(parts); i++ {
		above, below := parts[i-1], parts[i].block
		if below.line == above.line {
			continue
		}

		isMarked, isWrapped := above.strength != unmarked, doc.continuesBelow[above.line]
		isEntry := below.kind != blockParagraph || listMarkPattern().MatchString(below.text) ||
			resolutionStartPattern().MatchString(below.text)

		switch {
		case isMarked && introducesClauses(above):
			entriesLeft, firstEntry, listStrength = maxDecisionListLines, below, above.strength
		case isMarked && strings.HasSuffix(above.text, ":"):
			entriesLeft, firstEntry, listStrength = max(entriesLeft, maxEntries), below, above.strength
		case isWrapped:
		case !isEntry, below.kind != firstEntry.kind, len(below.bullet) < len(firstEntry.bullet):
			entriesLeft = 0
		}

		if entriesLeft > 0 && below.kind != blockHeading && below.kind != blockRow {
			parts[i].mark(listStrength)
		}
		if isWrapped && isMarked {
			parts[i].mark(above.strength)
			parts[i].continues = !resolutionStartPattern().MatchString(below.text)
		}
		entriesLeft--
	}
}

func introducesClauses(part textPart) bool {
	return clausesIntroPattern().MatchString(part.block.text) || resolutionIntroPattern().MatchString(part.text)
}

// markProposals adds to each bare result, such as "Carried.", the text that it refers to. That is the nearest proposal
// if only sentences about procedure follow it, and otherwise the sentence before it.
func markProposals(doc outline, parts []textPart) {
	for i, part := range parts {
		if part.strength != clearSign || part.continues || !part.isBareResult() {
			continue
		}

		start := findProposal(parts[:i])
		if start < 0 || doc.itemAt(parts[start].line) != doc.itemAt(part.line) {
			continue
		}

		proposal := parts[start]
		isOtherRow := proposal.block.kind == blockRow && proposal.line != part.line && !part.hasOnlyVotes()
		if (proposal.strength == clearSign && start == i-1) || isOtherRow {
			continue
		}

		parts[start].isTitle = false // a title can be all that says what was decided
		parts[start].mark(weakSign)
		for next := start + 1; next <= i; next++ {
			parts[next].mark(weakSign)
			parts[next].continues = true
		}
	}
}

// findProposal returns -1 if no part comes before the result.
func findProposal(before []textPart) int {
	const maxProcedure = 3 // sentences

	last := len(before) - 1
	for i := last; i >= max(0, last-maxProcedure); i-- {
		if proposalPattern().MatchString(before[i].text) && !statesResult(before[i].text) {
			return i
		}
		if !procedurePattern().MatchString(before[i].text) {
			break
		}
	}
	return last
}

// markItemEndings marks the last sentence of each agenda item in which nothing is marked, because a decision in unusual
// words mostly stands at the end of its item. It skips reports and sentence fragments.
func markItemEndings(doc outline, parts []textPart) {
	const minWords = 5 // fewer words are a signature or a note

	lastByItem, isMarked := map[int]int{}, map[int]bool{}
	for i, part := range parts {
		item := doc.itemAt(part.line)
		if item == noItem || part.isInAnnex {
			continue
		}

		isMarked[item] = isMarked[item] || part.strength != unmarked
		isBoilerplate := meetingEndPattern().MatchString(part.text) || pageFooterPattern().MatchString(part.text) ||
			thanksOrReminderPattern().MatchString(part.text)
		if wordCount(part.text) >= minWords && !isBoilerplate {
			lastByItem[item] = i
		}
	}

	for item, last := range lastByItem {
		if !isMarked[item] && !reportTitlePattern().MatchString(doc.items[item].text) && !startsLower(parts[last].text) {
			parts[last].mark(weakSign)
		}
	}
}
