package draft

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// builder collects the filled-in values and the suggestions of a draft.
type builder struct {
	draft  *apiv1.ReadDocumentResponse
	roster *roster

	vocabulary      vocabulary
	isEnglish       bool
	isRunningText   bool // the document is a text, not a spreadsheet
	hasCertainItems bool // the agenda is filled in, so a decision is filled in only under one of its items
	isPDF           bool // lines and cells were guessed from the positions of the text
	lacksPeople     bool // a line of an attendance list is only suggested, so the number of voters is unknown

	// isChosenText is set if the text is a single labelled line. The client sends such a line after a person has marked
	// it as a list of people or as a decision, so the line needs no further evidence.
	isChosenText bool

	claims        claims            // what the whole document says about who came
	isCertainItem []bool            // by index in outline.items; see findCertainItems
	firstListItem map[presence]int  // the agenda item under which the first list of each presence stands
	covered       map[sentence]bool // the sentences that a filled-in value or a suggestion already covers
	decisionLines map[int][]string  // the sentences of filled-in and suggested decisions, by line number
}

func newBuilder() *builder {
	draft := &apiv1.ReadDocumentResponse{}
	return &builder{
		draft: draft, roster: newRoster(draft),
		firstListItem: map[presence]int{}, covered: map[sentence]bool{}, decisionLines: map[int][]string{},
	}
}

// readOutline builds the draft of a text. It reads the people before the decisions, because votes refer to people and
// an attendance list can stand at the end. day selects a column of an attendance register. inferredCells is set if
// table cells were guessed from positions, as in a PDF.
func readOutline(doc outline, day string, inferredCells bool) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	b.vocabulary, b.isChosenText, b.isEnglish = doc.vocabulary, doc.isOneLine, isEnglish(doc)
	b.isRunningText, b.isPDF, b.isCertainItem = true, inferredCells, findCertainItems(doc, b.isEnglish)
	b.hasCertainItems = slices.Contains(b.isCertainItem, true)
	for _, title := range doc.items {
		b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title.text, Line: uint32(title.line)})
	}

	opening := openingSentences(doc)
	b.readDetails(opening, doc)

	b.claims = findClaims(doc)

	var tableItems []*apiv1.GuessedItem
	for _, part := range doc.sections {
		switch part.kind {
		case sectionAttendance:
			b.readList(part)
		case sectionTable:
			tableItems = append(tableItems, b.readTable(part, day)...)
		}
	}
	b.readOffices(opening)
	b.dropDoubtfulOffices()

	meeting := newBody(opening)
	b.readDecisions(doc, meeting)
	b.dropUncertainItems()
	b.draft.Items = append(b.draft.Items, tableItems...)

	b.suggestPeople(doc)
	b.suggestDecisions(doc, meeting)
	b.suggestRemainder(doc)
	return b.draft
}

// maxOpening is how many sentences at the start of a document are searched for the title, day, hours and place.
const maxOpening = 40

// openingSentences returns the sentences before the first agenda item. An attendance list contributes only the line
// with its label.
func openingSentences(doc outline) (opening []sentence) {
	for _, part := range doc.sections {
		switch {
		case part.item != noItem || part.kind == sectionAnnex:
		case part.kind == sectionAttendance:
			opening = append(opening, part.label)
		default:
			opening = append(opening, part.sentences...)
		}
	}

	return opening[:min(len(opening), maxOpening)]
}
