package draft

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// builder collects the filled-in values and the suggestions of a draft.
type builder struct {
	draft  *apiv1.ReadDocumentResponse
	roster *roster

	vocabulary              vocabulary
	isEnglish               bool
	isRunningText           bool // the document is a text, not a spreadsheet
	hasCertainItems         bool // the agenda is filled in, so a decision is filled in only under one of its items
	isPDF                   bool // lines and cells were guessed from the positions of the text
	hasIncompleteAttendance bool // a line of an attendance list is only suggested, so the number of voters is unknown

	// isMarkedByUser is set if a person has marked the text as a list of people or as a decision, so that the text
	// needs no further evidence. The client sends such a text as a single labelled line.
	isMarkedByUser bool

	claims              presenceClaims    // what the whole document says about who came
	isCertainItem       []bool            // by index in outline.items; see findCertainItems
	firstItemByPresence map[presence]int  // the agenda item under which the first list of each presence stands
	isCovered           map[sentence]bool // the sentences that a filled-in value or a suggestion already covers
	decisionsByLine     map[int][]string  // the sentences of filled-in and suggested decisions, by line number
}

func newBuilder() *builder {
	draft := &apiv1.ReadDocumentResponse{}
	return &builder{
		draft: draft, roster: newRoster(draft),
		firstItemByPresence: map[presence]int{}, isCovered: map[sentence]bool{}, decisionsByLine: map[int][]string{},
	}
}

// readOutline builds the draft of a text. It reads the people before the decisions, because votes refer to people and
// an attendance list can stand at the end. day selects a column of an attendance register. inferredCells is set if
// table cells were guessed from positions, as in a PDF.
func readOutline(doc outline, day string, inferredCells bool) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	b.vocabulary, b.isEnglish = doc.vocabulary, isEnglish(doc)
	b.isRunningText, b.isPDF, b.isMarkedByUser = true, inferredCells, doc.isOneLine
	b.isCertainItem = findCertainItems(doc, b.isEnglish)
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

	meeting := newMeetingBody(opening)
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

// openingSentences returns the sentences before the first agenda item. It reduces attendance lists to their labels.
func openingSentences(doc outline) (opening []sentence) {
	for _, part := range doc.sections {
		switch {
		case part.item != noItem || part.kind == sectionAnnex: // not part of the opening
		case part.kind == sectionAttendance:
			opening = append(opening, part.label)
		default:
			opening = append(opening, part.sentences...)
		}
	}

	return opening[:min(len(opening), maxOpening)]
}
