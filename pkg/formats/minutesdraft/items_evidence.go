package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Many lines look like the heading of an agenda item: entries of inner lists, names, page headers. They all divide the
// document into sections, but this file selects the few that are filled in as items.

// itemSource says where the title of an item was found.
type itemSource int

const (
	fromGuess  itemSource = iota // an unmarked line that only looks like a heading
	fromAgenda                   // an entry under a label such as "Ordine del giorno", or in a column "Argomento"
	fromNumber
	fromMarkup // a marked heading ("# Budget"), or the topic of a row that states a decision
)

// itemOrigin describes where and how the title of an agenda item was found, which shows how reliable the title is.
type itemOrigin struct {
	source            itemSource
	number            int  // the number before the title, or 0
	hasTextAfterTitle bool // the line goes on after the title, so the end of the title is a guess

	firstTextLine int // the line in which the text under the title starts, or 0 if there is no text
}

// findReliableItems reports for each title in doc.items whether it is surely an agenda item. The entries under a label
// such as "Agenda" qualify. Without such a label, headings qualify if they are numbered 1, 2, 3 without a gap. One
// doubtful title disqualifies the whole list, because the list may then be something else.
func findReliableItems(doc outline, isEnglish bool) []bool {
	source := fromNumber
	if slices.ContainsFunc(doc.origins, func(origin itemOrigin) bool { return origin.source == fromAgenda }) {
		source = fromAgenda
	}

	isReliableByItem, allFalse := make([]bool, len(doc.items)), make([]bool, len(doc.items))
	titleCount, titlesWithText := 0, 0
	for i, origin := range doc.origins {
		if origin.source == fromMarkup && source == fromNumber && titleCount > 0 {
			return allFalse // the document marks its headings, so the numbered lines were only a list
		}
		if origin.source != source {
			continue
		}

		titleCount++
		if namesNoTopic(doc.items[i].text) { // the other titles of the list can still be items
			continue
		}

		isInOrder := origin.number == titleCount || (source == fromAgenda && origin.number == 0)
		isCompleteTitle := !origin.hasTextAfterTitle && !doc.continuesBelow[doc.items[i].line]
		allowLongTitle := source == fromAgenda && !isEnglish // in English, long entries are often notes, not titles
		if !isInOrder || !isCompleteTitle || !isCleanItemTitle(doc.items[i].text, allowLongTitle) {
			return allFalse
		}
		if origin.firstTextLine > 0 {
			titlesWithText++
		}
		isReliableByItem[i] = true
	}

	if titleCount < 2 { // a single title usually means that the rest of the agenda was missed
		return allFalse
	}

	hasTextUnderTitles := titlesWithText >= 2 && 2*titlesWithText >= titleCount
	isOrdinaryList := source == fromNumber && !hasTextUnderTitles
	if isOrdinaryList || startsLate(doc, isReliableByItem) { // a late list is nested, or is the next meeting's agenda
		return allFalse
	}
	return isReliableByItem
}

// startsLate reports whether more than maxSentences sentences of prose precede the first reliable agenda item.
func startsLate(doc outline, isReliableByItem []bool) bool {
	const maxSentences = 12

	first := slices.Index(isReliableByItem, true)
	if first < 0 {
		return false
	}

	sentencesBefore := 0
	for _, part := range doc.sections {
		isProseSection := part.kind == sectionOpening || part.kind == sectionDiscussion
		for _, s := range part.sentences {
			if isProseSection && s.line < doc.items[first].line {
				sentencesBefore++
			}
		}
	}
	return sentencesBefore > maxSentences
}

var (
	// brokenItemTitlePattern matches a title that is cut off, has stray text ("Budget page 2") or has no word.
	brokenItemTitlePattern = lazy(`…$|[–-]$|^.{200}|\s(?:i|a|\d+\.\d*)[.)]\s|(?i:\bpag(?:e|ina) \d)` +
		`|^[^\pL"“«]|^\PL*\pL{0,2}\PL*$|^[IVX]+$`)
	// partOfMinutesPattern matches a heading that names a part of the minutes and not a topic, such as "Summary".
	partOfMinutesPattern = lazy(`(?i)^(?:verbale(?: della riunione)?|argoment[oi]|decisioni(?: prese)?|decisions?|agenda` +
		`|ordine del giorno|present[ei]?|discussione?|notes)$|\b(?:sintesi|riassunto|summary|informazioni generali` +
		`|partecipanti|attendees|decisioni|conclusion[is]?)\b`)
	// numberOnlyTitlePattern matches a title that is only the number of an item: "Agenda item 4/12".
	numberOnlyTitlePattern = lazy(`(?i)^(?:(?:agenda|item|minute|topic|no|punto|argomento|delibera|n)\PL+)+$`)
	// remarkPattern matches an exclamation, thanks, or a note of when something happened: "Ann arrived at 7".
	remarkPattern = lazy(`(?i)!$|^(?:thanks?|grazie)\b|\pLed\b.* at \d|\pL[aiu]t[oa] alle (?:ore )?\d`)
)

func namesNoTopic(title string) bool {
	return numberOnlyTitlePattern().MatchString(title) || remarkPattern().MatchString(title) ||
		meetingEndPattern().MatchString(title)
}

// isCleanItemTitle reports whether a text is the whole title of an agenda item and nothing else. Unless allowLong is
// set, the title must also be short and must not start in lower case.
func isCleanItemTitle(title string, allowLong bool) bool {
	const maxHeadingWords = 8

	if !allowLong && (wordCount(title) > maxHeadingWords || startsLower(title)) {
		return false
	}

	mainClause, _, _ := strings.Cut(title, " che ") // a title may have verbs after "che" (which)
	isMalformed := brokenItemTitlePattern().MatchString(title) || markupPattern().MatchString(title)
	isCutOff := finalLinkingWordPattern().MatchString(title) || strings.Count(title, "(") != strings.Count(title, ")")
	isSentence := proseWordPattern().MatchString(mainClause) || statesResult(title)
	hasNoTopic := partOfMinutesPattern().MatchString(title) || namesNoTopic(title)
	return !isMalformed && !isCutOff && !isSentence && !hasNoTopic
}

// titleAbove returns the title under which a passage that starts in a line is offered, or nil if there is none. A line
// that only looks like a heading counts only for the text directly below it.
func (o outline) titleAbove(line int) *apiv1.Guess {
	item := o.itemAt(line)
	if item == noItem {
		return nil
	}

	origin, title := o.origins[item], o.items[item]
	isTitle := origin.source != fromGuess || (origin.firstTextLine == line && isCleanItemTitle(title.text, false))
	if !isTitle || o.continuesBelow[title.line] || namesNoTopic(title.text) || partOfMinutesPattern().MatchString(title.text) {
		return nil
	}
	return newGuess(title.text, title)
}
