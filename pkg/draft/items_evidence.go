package draft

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
	fromAgenda                   // an entry of a list under a label such as "Ordine del giorno"
	fromNumber
	fromMarkup // a marked heading ("# Budget"), or the first cell of a row that states a decision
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

// belongsToItem reports whether a possible decision surely belongs to the agenda item above it. The risk is that the
// parser missed a heading between the two. That is ruled out if the headings are marked or consecutively numbered, or
// if the decision directly follows the title or the item's last decision.
func (b *draftBuilder) belongsToItem(doc outline, item int, candidate *decisionCandidate) bool {
	if item == noItem {
		return false
	}

	origin, title, line := doc.origins[item], doc.items[item], candidate.sentences[0].line
	itemDecisions := b.draft.Items[item].Decisions
	followsLastDecision := len(itemDecisions) > 0 && line <= int(itemDecisions[len(itemDecisions)-1].Line)+1
	isDirectlyBelow := origin.firstTextLine == line || followsLastDecision
	if b.isReliableItem[item] {
		return origin.source == fromNumber || isDirectlyBelow || candidate.followsFullSentences // no heading between
	}

	isCompleteTitle := !origin.hasTextAfterTitle && !doc.continuesBelow[title.line]
	isDoubtfulPDFTitle := b.isPDF && origin.number != item+1 // many short lines of a PDF are not headings
	isHeading := origin.source == fromMarkup || isDirectlyBelow && !isDoubtfulPDFTitle
	return isCompleteTitle && isHeading && isCleanItemTitle(title.text, false)
}

// headingNumberPattern matches the heading numbers that numberMarkPattern rejects: "105. ", "82/19 ", "3.1 ", "III. ".
var headingNumberPattern = lazy(`^(?:\d[\d./]*|[IVX]+\.)\s+`)

// itemForHeading makes the line directly above a decision an agenda item, and returns the item's index. It returns
// noItem unless that line is clearly a short heading and shares a word with the decision.
func (b *draftBuilder) itemForHeading(doc outline, decision *decisionCandidate) int {
	const minLetters = 5 // shorter words are shared by chance

	index, _ := slices.BinarySearchFunc(doc.allBlocks, decision.sentences[0].line, func(next block, line int) int {
		return next.line - line
	})
	if index < 2 { // the first block is the title of the document
		return noItem
	}

	heading := doc.allBlocks[index-1]
	title := strings.TrimSuffix(headingNumberPattern().ReplaceAllString(heading.text, ""), ":")
	isEntry := heading.kind == blockBullet || heading.kind == blockRow
	standsApart := heading.kind == blockHeading || (heading.afterGap && !isEntry)
	isOneLinePhrase := !doc.isWrapped(heading.line) && !endsSentence(title)
	hasColonOrDate := strings.Contains(title, ":") || firstDayIn(title) != ""
	if !standsApart || !isOneLinePhrase || hasColonOrDate {
		return noItem
	}

	decisionWords := newWordSet(foldedKey(decision.text()))
	isShared := func(word string) bool { return len(word) >= minLetters && decisionWords[word] }
	withoutBrackets := strings.NewReplacer("[", "", "]", "").Replace(title)
	if !isCleanItemTitle(withoutBrackets, false) || !slices.ContainsFunc(foldedWords(title), isShared) {
		return noItem
	}

	if last := len(b.draft.Items) - 1; last >= len(doc.items) && int(b.draft.Items[last].Line) == heading.line {
		return last // an earlier decision under this heading has added the item
	}
	b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title, Line: uint32(heading.line)})
	return len(b.draft.Items) - 1
}

func (b *draftBuilder) dropUnreliableItems() {
	items := b.draft.Items
	b.draft.Items = nil

	for i, item := range items {
		if len(item.Decisions) > 0 || b.isReliableItem[i] {
			b.draft.Items = append(b.draft.Items, item)
		}
	}
}
