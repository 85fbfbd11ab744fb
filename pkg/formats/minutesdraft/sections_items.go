package minutesdraft

import (
	"slices"
	"strings"
)

// Maximum lengths of the titles of agenda items, in characters.
const (
	maxTitle             = 400 // the longest title that the client's form accepts
	maxHeading           = 140 // a longer first sentence is discussion, not a heading
	maxBareHeadingLength = 80  // characters in a heading that has neither a number nor a heading mark
	maxDerivedTitle      = 70  // the length to which a sentence is cut when it serves as a title
)

var (
	// agendaLabelPattern matches the words that introduce the agenda, such as "Agenda:" or "Ordine del giorno".
	agendaLabelPattern = lazy(`(?i)^\W*(?:(?:l'|con il seguente |punti all')?ordine del giorno|o\.?\s?d\.?\s?g\.?|agenda` +
		`|argomenti|punti in discussione)(?:\s*:|\W*$)|ordine del giorno\s*:?\s*$|seguente ordine del giorno\s*:`)
	// agendaPartPattern matches a subheading of an Italian agenda, such as "In sede straordinaria".
	agendaPartPattern = lazy(`(?i)^\W*(?:in|per la)\s+(?:via|parte|sede)\s+(?:stra)?ordinaria\W*$`)
	// inlineNumberPattern matches the number of an item inside a line, as in "Budget; 2) Garden".
	inlineNumberPattern = lazy(`(?:^|[\s;,.])\(?\d{1,2}[.)]\s+`)
	// ordinalItemPattern matches a reference such as "On the second item", and captures the ordinal word.
	ordinalItemPattern = lazy(`(?i)^\W*(?:(?:sul|al|il|quanto al|si passa al|on the)\s+)?(\pL+)\s+(?:punto|item)`)
	// annexHeadingPattern matches the heading of an attachment or of a quoted rule, such as "Annex A" or "Art. 3".
	annexHeadingPattern = lazy(`(?i)^(?:art(?:icolo|icle|\.)?\s*\d+\b` +
		`|(?:allegato|annex|appendix)(?:\s+\w{1,2})?\s*(?:$|[:.–-]))`)

	// ordinals has the words for "first" to "tenth", with one list for each language.
	ordinals = [][]string{
		strings.Fields("primo secondo terzo quarto quinto sesto settimo ottavo nono decimo"),
		strings.Fields("first second third fourth fifth sixth seventh eighth ninth tenth"),
	}
)

func (o *outliner) takeAgenda(start block) bool {
	span := agendaLabelPattern().FindStringIndex(start.text)
	if span == nil || len(o.items) > 0 {
		return false
	}

	if span[0] > 0 {
		o.addSentencesOf(start.line, start.text[:span[1]])
	}

	parts := inlineNumberPattern().Split(start.text[span[1]:], -1)
	textBeforeTitles, inlineTitles := parts[0], parts[1:]
	o.addSentencesOf(start.line, textBeforeTitles)
	for _, title := range inlineTitles {
		o.addItem(sentence{start.line, title}, itemOrigin{source: fromAgenda})
	}

	var previous *block
	for len(inlineTitles) == 0 && len(o.blocks) > 0 {
		next := o.blocks[0]
		if agendaPartPattern().MatchString(next.text) {
			o.takeBlock()
			previous = nil
			continue
		}
		if !continuesAgenda(previous, next) {
			break
		}

		previous = new(o.takeBlock())

		origin := itemOrigin{source: fromAgenda, number: next.number, hasTextAfterTitle: len(next.sentences()) > 1}
		isBulletUnderAgenda := next.kind == blockBullet && newPhrase(start.text).hasAny("agenda")
		if next.kind == blockParagraph || isBulletUnderAgenda {
			// An unmarked line can be any text, and bullets under the word "Agenda" are often notes and not titles.
			origin.source = fromGuess
		}
		o.addItem(sentence{next.line, next.text}, origin)
	}

	o.hasAgenda = len(o.items) > 0
	if o.hasAgenda {
		o.kind = sectionDiscussion
	}
	return true
}

func continuesAgenda(previous *block, next block) bool {
	cannotBeEntry := next.kind == blockHeading || next.kind == blockRow || next.text == ""
	if cannotBeEntry || startsWithLabel(next.text) || statesResult(next.text) {
		return false
	}
	if next.kind == blockParagraph && (len(next.text) > maxHeading || len(next.sentences()) > 1) {
		return false
	}

	switch {
	case previous == nil:
		return true
	case next.kind != previous.kind:
		return false
	case next.number > 0:
		return next.number > previous.number
	}
	return !next.afterGap
}

// takeHeading consumes a block that starts an agenda item, and reports whether it did. The heading of an annex switches
// the section kind, but is not consumed.
func (o *outliner) takeHeading(next block) bool {
	if annexHeadingPattern().MatchString(next.text) && next.number == 0 {
		o.kind = sectionAnnex
		return false
	}

	if item, rest := o.findListedItem(next); item != noItem && !resolutionStartPattern().MatchString(next.text) {
		o.kind, o.item = sectionDiscussion, item
		o.itemByLine[next.line] = item
		o.addSentencesOf(next.line, rest)
		return true
	}

	sentences := next.sentences()
	if !o.startsItem(next) || len(sentences) == 0 {
		return false
	}

	first := sentences[0]
	title, rest, hasColon := strings.Cut(first.text, ": ")
	switch {
	case hasColon && len(title) <= maxHeading && !statesResult(title) && !isDecisionLabel(title): // "Title: text"
		sentences[0].text = rest
	case len(first.text) > maxHeading || statesResult(first.text): // the item has no title of its own
		title = shorten(first.text, maxDerivedTitle)
	default:
		title, sentences = first.text, sentences[1:]
	}

	o.lastNumber = next.number
	origin := itemOrigin{number: next.number, hasTextAfterTitle: len(sentences) > 0}
	if next.number > 0 {
		origin.source = fromNumber
	} else if next.kind == blockHeading {
		origin.source = fromMarkup
	}
	o.beginItem(sentence{next.line, title}, origin)
	o.addText(sentences...)
	return true
}

func (o *outliner) startsItem(next block) bool {
	isUnnumberedAtTop := len(o.items) == 0 && next.number == 0
	isListIntro := resolutionIntroPattern().MatchString(next.text) && !hasSeveralWords(next.text) // "DELIBERA"

	switch {
	case isUnnumberedAtTop && len(o.sections) == 0: // the title of the document
		return false
	case resolutionStartPattern().MatchString(next.text), isListIntro: // an entry or the start of a list of resolutions
		return false
	case o.kind == sectionAnnex: // the clauses of an annex are numbered too
		continuesNumbering := next.number == o.lastNumber+1 && !strings.HasSuffix(next.text, ".")
		return next.kind == blockItem || (continuesNumbering && len(next.text) <= maxBareHeadingLength)
	case isUnnumberedAtTop && o.precedesAttendance():
		return false
	case next.kind == blockHeading: // a heading with a date above the first item is the title of the meeting
		return len(o.items) > 0 || firstDayIn(next.text) == ""
	case o.hasAgenda:
		return false
	case next.number > 0:
		return true
	}

	// A short line between a gap and a paragraph is a heading, unless it is part of the introduction of the minutes.
	standsAboveText := next.kind == blockParagraph && next.afterGap && !next.beforeGap
	isRepeatedLine := o.countByText[next.text] > 1 // probably a page header
	if !standsAboveText || isRepeatedLine || len(next.text) > maxBareHeadingLength {
		return false
	}
	if strings.ContainsAny(next.text, ":.,;?!") || statesResult(next.text) || firstDayIn(next.text) != "" {
		return false
	}
	return len(o.items) > 0 || !o.introductionContinues()
}

func (o *outliner) precedesAttendance() bool {
	for _, next := range o.blocks[:min(len(o.blocks), maxOpeningSentences)] {
		if startsWithLabel(next.text) {
			return true
		}
		if endsSentence(next.text) && wordCount(next.text) > 2 {
			break
		}
	}
	return false
}

// introductionContinues reports whether the next paragraph still introduces the minutes, because it mentions the
// meeting or starts the attendance list. The introduction is over once an attendance list has been read.
func (o *outliner) introductionContinues() bool {
	if slices.ContainsFunc(o.sections, func(s *section) bool { return s.kind == sectionAttendance }) {
		return false
	}

	for _, next := range o.blocks {
		if next.afterGap {
			break
		}
		const beforeFirstItem = true
		if _, isLabel := parseAttendanceLabel(next.text, beforeFirstItem); isLabel ||
			meetingWordPattern().MatchString(next.text) {
			return true
		}
	}

	return false
}

// findListedItem returns the agenda item whose title or number a block repeats, and the block's text after that
// heading. It returns noItem if the block refers to no item of the agenda.
func (o *outliner) findListedItem(next block) (item int, rest string) {
	if !o.hasAgenda {
		return noItem, ""
	}

	if item, ok := o.itemByTitle[foldedKey(next.text)]; ok {
		return item, ""
	}
	if end := strings.IndexAny(next.text, ".:–"); end > 0 {
		if item, ok := o.itemByTitle[foldedKey(next.text[:end])]; ok {
			return item, strings.TrimLeft(next.text[end:], ".:– ")
		}
	}

	number := next.number
	if match := ordinalItemPattern().FindStringSubmatch(next.text); match != nil {
		for _, words := range ordinals {
			ordinal := slices.Index(words, strings.ToLower(match[1])) + 1 // 0 if the word is no ordinal
			number = max(number, ordinal)
		}
	}

	// A number that does not advance the agenda, or that stands in an annex, belongs to a nested list. o.item is
	// the current item's index, so its number is o.item+1.
	isNestedListEntry := next.kind == blockNumbered && (number <= o.item || o.kind == sectionAnnex)
	if number < 1 || number > len(o.items) || isNestedListEntry {
		return noItem, ""
	}
	return number - 1, next.text
}

func (o *outliner) addItem(title sentence, origin itemOrigin) {
	title.text = shorten(strings.Trim(title.text, " ;,.:"), maxTitle)
	o.itemByTitle[foldedKey(title.text)] = len(o.items)
	o.items, o.origins = append(o.items, title), append(o.origins, origin)
}

func (o *outliner) beginItem(title sentence, origin itemOrigin) {
	o.addItem(title, origin)
	o.kind, o.item = sectionDiscussion, len(o.items)-1
	o.itemByLine[title.line] = o.item
}
