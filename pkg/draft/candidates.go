package draft

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// draftBuilder builds a draft of the minutes. It fills in the values that are certain, and lists doubtful sentences as
// suggestions for the user to check.
type draftBuilder struct {
	draft  *apiv1.ReadDocumentResponse
	roster *roster

	lowerCaseWords    vocabulary // words that the document writes in lower case, so probably not names
	isEnglish         bool
	isRunningText     bool // the document is a text, not a spreadsheet
	hasReliableAgenda bool // an agenda was recognized, so a decision outside its items is only suggested
	isPDF             bool // the file is a PDF, so its line breaks and table cells may be wrong

	// isMarkedByUser is set if the user said that the text is a list of people or a decision, so no evidence is needed.
	isMarkedByUser bool

	attendance          attendanceEvidence
	isReliableItem      []bool            // by index in outline.items: whether the title is surely an agenda item
	firstItemByPresence map[presence]int  // for "present", "absent" and "by proxy": the agenda item of the first list
	isHandled           map[sentence]bool // the sentences already in the draft as a decision or a suggestion
	decisionTextsByLine map[int][]string  // the sentences of certain and possible decisions, by line number
}

func newBuilder() *draftBuilder {
	draft := &apiv1.ReadDocumentResponse{}
	return &draftBuilder{
		draft: draft, roster: newRoster(draft),
		firstItemByPresence: map[presence]int{}, isHandled: map[sentence]bool{},
		decisionTextsByLine: map[int][]string{},
	}
}

// readOutline reads the people before the decisions, because votes refer to people and an attendance list can stand at
// the end. day selects a column of an attendance register.
func readOutline(doc outline, day string, isPDF bool) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	b.lowerCaseWords, b.isEnglish = doc.lowerCaseWords, isEnglish(doc)
	// Text that the user marked as people or as a decision arrives as one line with a label.
	b.isRunningText, b.isPDF, b.isMarkedByUser = true, isPDF, doc.isOneLabelledLine
	b.isReliableItem = findReliableItems(doc, b.isEnglish)
	b.hasReliableAgenda = slices.Contains(b.isReliableItem, true)
	for _, title := range doc.items {
		b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title.text, Line: uint32(title.line)})
	}

	opening := openingSentences(doc)
	b.readDetails(opening, doc)

	b.attendance = findAttendanceEvidence(doc)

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

	meeting := newMeetingGroup(opening)
	b.readDecisions(doc, meeting)
	b.dropUnreliableItems()
	b.draft.Items = append(b.draft.Items, tableItems...)

	b.suggestPeople(doc)
	b.suggestDecisions(doc, meeting)
	b.suggestRemainder(doc)
	b.joinPieces(doc, meeting)
	return b.draft
}

// maxOpeningSentences is how many of the first sentences or lines are searched for the title, day, hours and place.
const maxOpeningSentences = 40

// openingSentences reduces attendance lists to their labels.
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

	return opening[:min(len(opening), maxOpeningSentences)]
}
