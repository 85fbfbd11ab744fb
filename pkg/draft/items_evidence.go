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
	fromLayout     itemSource = iota // a line that only looks like a heading
	fromAgenda                       // an entry of a list under a label such as "Ordine del giorno"
	fromNumber                       // a numbered line
	fromFormatting                   // a heading of the file format, or a table row with a result
)

// itemOrigin is the evidence for the title of an item.
type itemOrigin struct {
	source            itemSource
	number            int  // the number before the title, or 0
	hasTextAfterTitle bool // the line goes on after the title, so the end of the title is a guess

	firstTextLine int // the line in which the text under the title starts, or 0 if there is no text
}

// findCertainItems reports for each item of an outline whether it is certainly an agenda item. The entries of a
// labelled agenda qualify. Without an agenda, headings qualify if they are numbered 1, 2, 3 without a gap. One doubtful
// title disqualifies the whole list, because the list may then be something else.
func findCertainItems(doc outline, isEnglish bool) []bool {
	source := fromNumber
	if slices.ContainsFunc(doc.origins, func(origin itemOrigin) bool { return origin.source == fromAgenda }) {
		source = fromAgenda
	}

	isCertain, noneCertain := make([]bool, len(doc.items)), make([]bool, len(doc.items))
	titleCount, discussedTitles := 0, 0
	for i, origin := range doc.origins {
		if origin.source == fromFormatting && source == fromNumber && titleCount > 0 { // the numbers were an inner list
			return noneCertain
		}
		if origin.source != source {
			continue
		}

		titleCount++
		if namesNoTopic(doc.items[i].text) { // the other titles of the list can still be items
			continue
		}

		isUnnumberedEntry := source == fromAgenda && origin.number == 0
		isInOrder := origin.number == titleCount || isUnnumberedEntry
		isWhole := !origin.hasTextAfterTitle && !doc.continuesBelow[doc.items[i].line]
		mayBeLong := source == fromAgenda && !isEnglish // under "Agenda", long entries are often the notes themselves
		if !isInOrder || !isWhole || !isPlainItem(doc.items[i].text, mayBeLong) {
			return noneCertain
		}
		if origin.firstTextLine > 0 {
			discussedTitles++
		}
		isCertain[i] = true
	}

	if titleCount < 2 { // mostly the start of an agenda that was cut off
		return noneCertain
	}

	// Numbered lines without text between them are an ordinary list. Titles that start after the discussion are an
	// inner list, or the agenda of the next meeting.
	isDiscussed := discussedTitles >= 2 && 2*discussedTitles >= titleCount
	isOrdinaryList := source == fromNumber && !isDiscussed
	if isOrdinaryList || startsLate(doc, isCertain) {
		return noneCertain
	}
	return isCertain
}

// startsLate reports whether the first certain agenda item comes after too many sentences for an opening.
func startsLate(doc outline, isCertain []bool) bool {
	const maxSentences = 12

	first := slices.Index(isCertain, true)
	if first < 0 {
		return false
	}

	sentencesBefore := 0
	for _, part := range doc.sections {
		isText := part.kind == sectionOpening || part.kind == sectionDiscussion
		for _, s := range part.sentences {
			if isText && s.line < doc.items[first].line {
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
	// bareReferencePattern matches a title that is only the number of an item: "Agenda item 4/12".
	bareReferencePattern = lazy(`(?i)^(?:(?:agenda|item|minute|topic|no|punto|argomento|delibera|n)\PL+)+$`)
	// remarkPattern matches an exclamation, thanks, or a note of when something happened: "Ann arrived at 7".
	remarkPattern = lazy(`(?i)!$|^(?:thanks?|grazie)\b|\pLed\b.* at \d|\pL[aiu]t[oa] alle (?:ore )?\d`)
)

// namesNoTopic reports whether a title is only a number, a remark to the reader or a note that the meeting ended.
func namesNoTopic(title string) bool {
	return bareReferencePattern().MatchString(title) || remarkPattern().MatchString(title) ||
		meetingEndPattern().MatchString(title)
}

// isPlainItem reports whether a text is the whole title of an item and nothing else. Unless mayBeLong is set, a title
// must also be short and start with a capital letter.
func isPlainItem(title string, mayBeLong bool) bool {
	const maxHeadingWords = 8

	if !mayBeLong && (wordCount(title) > maxHeadingWords || startsLower(title)) {
		return false
	}

	mainClause, _, _ := strings.Cut(title, " che ")
	hasStrayText := brokenItemTitlePattern().MatchString(title) || markupPattern().MatchString(title)
	isCutOff := finalLinkingWordPattern().MatchString(title) || strings.Count(title, "(") != strings.Count(title, ")")
	isSentence := proseWordPattern().MatchString(mainClause) || statesResult(title)
	hasNoTopic := partOfMinutesPattern().MatchString(title) || namesNoTopic(title)
	return !hasStrayText && !isCutOff && !isSentence && !hasNoTopic
}

// canFileUnder reports whether a candidate decision certainly belongs to an agenda item. Formatted and consecutively
// numbered headings are reliable. Under any other title, the candidate must directly follow the title or the item's
// last decision, because the parser may have missed a heading in between.
func (b *builder) canFileUnder(doc outline, item int, found *candidate) bool {
	if item == noItem {
		return false
	}

	origin, title, line := doc.origins[item], doc.items[item], found.sentences[0].line
	filed := b.draft.Items[item].Decisions
	followsDecision := len(filed) > 0 && line <= int(filed[len(filed)-1].Line)+1
	isDirectlyBelow := origin.firstTextLine == line || followsDecision
	if b.isCertainItem[item] {
		return origin.source == fromNumber || isDirectlyBelow || found.followsOnlyProse
	}

	isWhole := !origin.hasTextAfterTitle && !doc.continuesBelow[title.line]
	mayBeAnyLine := b.isPDF && origin.number != item+1 // a PDF has many short or numbered lines that are no headings
	isHeading := origin.source == fromFormatting || isDirectlyBelow && !mayBeAnyLine
	return isWhole && isHeading && isPlainItem(title.text, false)
}

// headingNumberPattern matches the heading numbers that numberMarkPattern rejects: "105. ", "82/19 ", "3.1 ", "III. ".
var headingNumberPattern = lazy(`^(?:\d[\d./]*|[IVX]+\.)\s+`)

// itemForHeading makes the line directly above a candidate decision an agenda item, and returns the item's index. It
// returns noItem unless that line is clearly a heading and shares a word with the decision.
func (b *builder) itemForHeading(doc outline, found *candidate) int {
	const minLetters = 5 // shorter words are shared by chance

	index, _ := slices.BinarySearchFunc(doc.allBlocks, found.sentences[0].line, func(next block, line int) int {
		return next.line - line
	})
	if index < 2 { // the first block is the title of the document
		return noItem
	}

	heading := doc.allBlocks[index-1]
	title := strings.TrimSuffix(headingNumberPattern().ReplaceAllString(heading.text, ""), ":")
	isEntry := heading.kind == blockBullet || heading.kind == blockRow
	standsApart := heading.kind == blockHeading || (heading.afterGap && !isEntry)
	isWhole := !doc.isWrapped(heading.line) && !endsSentence(title)
	isOtherText := strings.Contains(title, ":") || firstDayIn(title) != ""
	if !standsApart || !isWhole || isOtherText {
		return noItem
	}

	decisionWords := newWordSet(foldedKey(found.text()))
	isShared := func(word string) bool { return len(word) >= minLetters && decisionWords[word] }
	withoutBrackets := strings.NewReplacer("[", "", "]", "").Replace(title)
	if !isPlainItem(withoutBrackets, false) || !slices.ContainsFunc(foldedWords(title), isShared) {
		return noItem
	}

	if last := len(b.draft.Items) - 1; last >= len(doc.items) && int(b.draft.Items[last].Line) == heading.line {
		return last // an earlier decision under this heading has added the item
	}
	b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title, Line: uint32(heading.line)})
	return len(b.draft.Items) - 1
}

// dropUncertainItems removes the uncertain items that have no decision from the draft.
func (b *builder) dropUncertainItems() {
	items := b.draft.Items
	b.draft.Items = nil

	for i, item := range items {
		if len(item.Decisions) > 0 || b.isCertainItem[i] {
			b.draft.Items = append(b.draft.Items, item)
		}
	}
}
