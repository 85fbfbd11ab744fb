package draft

import (
	"slices"
	"strings"
)

// Maximum lengths of the titles of agenda items, in characters.
const (
	maxTitle        = 400 // the longest title that the client's form accepts
	maxHeading      = 140 // a longer first sentence is discussion, not a heading
	maxPlainHeading = 80  // the longest heading that has neither a number nor a heading mark
	derivedTitle    = 70  // the length to which a sentence is cut when it serves as a title
)

var (
	agendaLabel = lazy(`(?i)^\W*(?:(?:l'|con il seguente |punti all')?ordine del giorno|o\.?\s?d\.?\s?g\.?|agenda` +
		`|argomenti|punti in discussione)(?:\s*:|\W*$)|ordine del giorno\s*:?\s*$|seguente ordine del giorno\s*:`)
	agendaPart   = lazy(`(?i)^\W*(?:in|per la)\s+(?:via|parte|sede)\s+(?:stra)?ordinaria\W*$`)
	inlineNumber = lazy(`(?:^|[\s;,.])\(?\d{1,2}[.)]\s+`)
	ordinalItem  = lazy(`(?i)^\W*(?:(?:sul|al|il|quanto al|si passa al|on the)\s+)?(\pL+)\s+(?:punto|item)`)
	annexHeading = lazy(`(?i)^(?:art(?:icolo|icle|\.)?\s*\d+\b` +
		`|(?:allegato|annex|appendix)(?:\s+\w{1,2})?\s*(?:$|[:.–-]))`)

	ordinals = [][]string{
		strings.Fields("primo secondo terzo quarto quinto sesto settimo ottavo nono decimo"),
		strings.Fields("first second third fourth fifth sixth seventh eighth ninth tenth"),
	}
)

// takeAgenda consumes the agenda if a block introduces one ("Ordine del giorno:"), and reports whether it does. The
// titles can follow in the same line or in the lines below.
func (o *outliner) takeAgenda(start block) bool {
	span := agendaLabel().FindStringIndex(start.text)
	if span == nil || len(o.items) > 0 {
		return false
	}

	if span[0] > 0 {
		o.addText(block{line: start.line, text: start.text[:span[1]]}.sentences()...)
	}

	titles := inlineNumber().Split(start.text[span[1]:], -1)
	o.addText(block{line: start.line, text: titles[0]}.sentences()...)
	for _, title := range titles[1:] {
		o.addItem(sentence{start.line, title}, itemOrigin{source: fromAgenda})
	}

	var previous *block
	for len(titles) == 1 && len(o.blocks) > 0 {
		next := o.blocks[0]
		if agendaPart().MatchString(next.text) {
			o.take()
			previous = nil
			continue
		}
		if !continuesAgenda(previous, next) {
			break
		}

		previous = new(o.take())

		// A line without a bullet or a number can be any text below the label. Under the English label, bullets are
		// often the notes themselves.
		origin := itemOrigin{source: fromAgenda, number: next.number, isCut: len(next.sentences()) > 1}
		if next.kind == blockParagraph || next.kind == blockBullet && newPhrase(start.text).has("agenda") {
			origin.source = fromLayout
		}
		o.addItem(sentence{next.line, next.text}, origin)
	}

	if o.hasAgenda = len(o.items) > 0; o.hasAgenda {
		o.kind = sectionDiscussion
	}
	return true
}

// continuesAgenda reports whether a block is the next title of an agenda. previous is the title before it, or nil for
// the first title.
func continuesAgenda(previous *block, next block) bool {
	_, isLabel := parseLabel(next.text, false)
	if next.kind == blockHeading || next.kind == blockRow || next.text == "" || isLabel || isResult(next.text) {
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
	if annexHeading().MatchString(next.text) && next.number == 0 {
		o.kind = sectionAnnex
		return false
	}

	if item, rest := o.findListedItem(next); item != noItem && !isResolution().MatchString(next.text) {
		o.kind, o.item = sectionDiscussion, item
		o.addText(block{line: next.line, text: rest}.sentences()...)
		return true
	}

	sentences := next.sentences()
	if !o.startsItem(next) || len(sentences) == 0 {
		return false
	}

	first := sentences[0]
	title, rest, hasColon := strings.Cut(first.text, ": ")
	switch {
	case hasColon && len(title) <= maxHeading && !isResult(title) && !isDecisionLabel(title):
		sentences[0].text = rest
	case len(first.text) > maxHeading || isResult(first.text):
		title = shorten(first.text, derivedTitle)
	default:
		title, sentences = first.text, sentences[1:]
	}

	o.lastNumber = next.number
	origin := itemOrigin{number: next.number, isCut: len(sentences) > 0}
	if next.number > 0 {
		origin.source = fromNumber
	} else if next.kind == blockHeading {
		origin.source = fromMarkings
	}
	o.beginItem(sentence{next.line, title}, origin)
	o.addText(sentences...)
	return true
}

// startsItem reports whether a block has the form of the heading of a new item.
func (o *outliner) startsItem(next block) bool {
	switch {
	case len(o.sections) == 0 && len(o.items) == 0 && next.number == 0: // the title of the document
		return false
	case isResolution().MatchString(next.text), listVerb().MatchString(next.text) && !strings.Contains(next.text, " "):
		return false
	case o.kind == sectionAnnex: // the clauses of an annex are numbered too
		isNext := next.number == o.lastNumber+1 && !strings.HasSuffix(next.text, ".")
		return next.kind == blockItem || isNext && len(next.text) <= maxPlainHeading
	case len(o.items) == 0 && next.number == 0 && o.precedesAttendance():
		return false
	case next.kind == blockHeading:
		return len(o.items) > 0 || dayIn(next.text) == ""
	case o.hasAgenda:
		return false
	case next.number > 0:
		return true
	}

	// A short line after a gap and directly above a paragraph is a heading, unless the opening of the minutes is not
	// over yet.
	isSeparate := next.kind == blockParagraph && next.afterGap && !next.beforeGap && len(next.text) <= maxPlainHeading
	if !isSeparate || o.repeats[next.text] > 1 || strings.ContainsAny(next.text, ":.,;?!") ||
		isResult(next.text) || dayIn(next.text) != "" {
		return false
	}
	return len(o.items) > 0 || !o.openingContinues()
}

// precedesAttendance reports whether an attendance list follows before the next full sentence.
func (o *outliner) precedesAttendance() bool {
	for _, next := range o.blocks[:min(len(o.blocks), maxOpening)] {
		if _, isLabel := parseLabel(next.text, false); isLabel {
			return true
		}
		if endsSentence(next.text) && len(strings.Fields(next.text)) > 2 {
			break
		}
	}
	return false
}

// openingContinues reports whether the next paragraph still belongs to the opening, because it mentions the meeting or
// starts the first attendance list.
func (o *outliner) openingContinues() bool {
	if slices.ContainsFunc(o.sections, func(s *section) bool { return s.kind == sectionAttendance }) {
		return false
	}

	for _, next := range o.blocks {
		if next.afterGap {
			break
		}
		if _, isLabel := parseLabel(next.text, true); isLabel || meetingWord().MatchString(next.text) {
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

	if item, ok := o.byTitle[foldedKey(next.text)]; ok {
		return item, ""
	}
	if end := strings.IndexAny(next.text, ".:–"); end > 0 {
		if item, ok := o.byTitle[foldedKey(next.text[:end])]; ok {
			return item, strings.TrimLeft(next.text[end:], ".:– ")
		}
	}

	number := next.number
	if match := ordinalItem().FindStringSubmatch(next.text); match != nil {
		for _, words := range ordinals {
			number = max(number, slices.Index(words, strings.ToLower(match[1]))+1)
		}
	}

	// A number that does not advance the agenda, or that stands in an annex, belongs to a nested list.
	isInner := next.kind == blockNumbered && (number <= o.item || o.kind == sectionAnnex)
	if number < 1 || number > len(o.items) || isInner {
		return noItem, ""
	}
	return number - 1, next.text
}

// addItem appends an agenda item without making it the current one.
func (o *outliner) addItem(title sentence, origin itemOrigin) {
	title.text = shorten(strings.Trim(title.text, " ;,.:"), maxTitle)
	o.byTitle[foldedKey(title.text)] = len(o.items)
	o.items, o.origins = append(o.items, title), append(o.origins, origin)
}

// beginItem appends an agenda item, and assigns the text that follows to it.
func (o *outliner) beginItem(title sentence, origin itemOrigin) {
	o.addItem(title, origin)
	o.kind, o.item = sectionDiscussion, len(o.items)-1
}
