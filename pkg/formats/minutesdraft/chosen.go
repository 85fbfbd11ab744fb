package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file reads a text of which a person has said what it is.

// readChosenDecision returns a draft with one decision. Ballots refer to voters, which are the draft's people.
func readChosenDecision(lines, voters []string) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	for _, name := range voters {
		b.roster.add(&apiv1.GuessedPerson{Name: name}, 0)
	}

	words := strings.Join(lines, " ")
	decision := &apiv1.GuessedDecision{Words: shorten(words, maxDecisionText), Line: 1}

	found := newVotes()
	for _, line := range lines {
		for _, s := range (block{text: line}).sentences() {
			found.merge(parseVotes(newPhrase(s.text), b.roster))
			suggestLastWord(decision, s.text)
		}
	}
	found.readLooseTotals(words)

	p := newPhrase(words)
	outcome, isClear := readOutcome(p)
	decision.Outcome = outcome
	if !isClear {
		decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_WORDS_UNCLEAR)
	}
	setVotes(decision, found, p)

	if len(findChoiceWords(p)) > 1 { // one alone may be no vote: "a favore di Emergency"
		for _, name := range found.unlisted {
			b.suggestPeopleIn(sentence{line: 1, text: name})
		}
	}

	b.draft.Items = []*apiv1.GuessedItem{{Line: 1, Decisions: []*apiv1.GuessedDecision{decision}}}
	return b.draft
}

func suggestLastWord(decision *apiv1.GuessedDecision, text string) {
	if lastWord := lastWordIn(text); decision.LastWordBecause == "" && lastWord != eventv1.LastWord_LAST_WORD_UNSPECIFIED {
		decision.SuggestedLastWord = lastWord
		decision.LastWordBecause = shorten(text, maxDecisionText)
	}
}

// setVotes says how the group decided. Votes that cannot be read still show that it was no agreement.
func setVotes(decision *apiv1.GuessedDecision, found votes, p phrase) {
	// "Agreed" means that everyone was in favour, so a unanimous rejection does not count as agreed.
	isAgreed := claimsUnanimity(p) && decision.Outcome == adopted
	hasDissent := mentionsDissent(p) || (claimsUnanimity(p) && limitsUnanimity(p))

	switch {
	case len(found.counts) == 0 && len(found.votersByChoice[choiceFor]) > 0 && !found.unclear:
		decision.How = apiv1.HowDecided_HOW_DECIDED_NAMED
		decision.Ballots = found.ballots()
	case !found.isEmpty():
		decision.How = apiv1.HowDecided_HOW_DECIDED_COUNTED
		decision.Tally = found.tally(isAgreed)
		if decision.Tally == nil {
			decision.PartialTally = found.partialTally()
		} else if p.hasAny("dei votanti") && !found.mentions(choiceAbstain) { // "of those who voted"
			decision.Tally.AbstainUnknown = true
		}
	case isAgreed && !hasDissent:
		decision.How = apiv1.HowDecided_HOW_DECIDED_AGREED
	case ballotPattern().MatchString(p.text), hasDissent:
		decision.How = apiv1.HowDecided_HOW_DECIDED_COUNTED
	}
}

// findChoices takes "contro" and "against" only after a word for voting, because they mostly have a topic after them.
func findChoices(p phrase) []choiceWord {
	return slices.DeleteFunc(findChoiceWords(p), func(word choiceWord) bool {
		isPreposition := p.at(word.index) == "contro" || p.at(word.index) == "against"
		return isPreposition && !strings.HasPrefix(p.at(word.index-1), "vot")
	})
}

func mentionsDissent(p phrase) bool {
	return slices.ContainsFunc(findChoices(p), func(word choiceWord) bool { return word.choice != choiceFor })
}

// leadingVerbPattern matches a verb before the names of a list, whose capital letter would pass for a name.
var leadingVerbPattern = lazy(`(?i)^\W*(?:c'era|era[nv]|mancava|partecipa|interven)\pL* `)

// readChosenPeople returns a draft with the people of each line, who count as present unless their own entry says
// otherwise. It suggests the parts of a line that may stand for further people.
func readChosenPeople(lines []string) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	for i, line := range lines {
		b.addChosenPeople(splitSections(nil, []block{{line: i + 1, text: "Presenti: " + withoutLeadIn(line)}}))
	}
	return b.draft
}

func (b *draftBuilder) addChosenPeople(doc outline) {
	for _, list := range doc.sections {
		if list.kind != sectionAttendance {
			continue
		}

		entry := list.sentences[0]
		parsed := parseLine(finalTickPattern().ReplaceAllString(entry.text, ""))
		holders := takeProxyHolders(parsed.people)
		named, jobs := withoutJobs(parsed.people)
		b.addPeople(list, entry.line, append(named, parsed.inProse...), holders, 0)
		b.suggestPeopleIn(sentence{entry.line, strings.Join(append(parsed.unread, jobs...), ", ")})
	}

	b.suggestPeopleAfterLists(doc)
}

// withoutLeadIn removes the words before the names of a list. A side such as "Utenti:" stays, and so does a name.
func withoutLeadIn(line string) string {
	leadIn, names, hasColon := strings.Cut(line, ":")
	if !hasColon {
		return leadingVerbPattern().ReplaceAllString(line, "")
	}

	_, isLabel := parseAttendanceLabel(line, true)
	if !isLabel && (constituencyIn(leadIn) != "" || hasSeveralWords(parseName(leadIn))) {
		return line
	}
	return strings.TrimLeft(names, " ,")
}
