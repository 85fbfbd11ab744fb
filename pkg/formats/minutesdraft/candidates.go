package minutesdraft

import apiv1 "tavolo/proto/tavolo/api/v1"

// draftBuilder builds a draft of the minutes. It fills in the values that a document states plainly, and offers the
// rest as suggestions.
type draftBuilder struct {
	draft  *apiv1.ReadDocumentResponse
	roster *roster

	lowerCaseWords vocabulary // words that the document writes in lower case, so probably not names
	isEnglish      bool
	isRunningText  bool // the document is a text, not a spreadsheet
	isPDF          bool // the file is a PDF, so its line breaks and table cells may be wrong

	attendance          attendanceEvidence
	firstItemByPresence map[presence]int // for "present", "absent" and "by proxy": the agenda item of the first list
	// filledEntries has the offers that replace the draft's people if those turn out not to be all.
	filledEntries   []*apiv1.UnusedText
	hasUnreadPeople bool
	headCounts      []sentence // the sentences that give a number of people

	voteParts map[int][]textPart // the votes in each table of people, by the line of its headings

	isHandled   map[sentence]bool // the sentences that are already suggested
	isInPassage map[int]bool      // the numbers of the lines with a suggested decision
}

func newBuilder() *draftBuilder {
	draft := &apiv1.ReadDocumentResponse{}
	return &draftBuilder{
		draft: draft, roster: newRoster(draft),
		firstItemByPresence: map[presence]int{}, voteParts: map[int][]textPart{},
		isHandled: map[sentence]bool{}, isInPassage: map[int]bool{},
	}
}

// readOutline builds the draft of a text. It fills in no decision, because no wording shows reliably that this meeting
// took one. day selects a column of an attendance register.
func readOutline(doc outline, day string, isPDF bool) *apiv1.ReadDocumentResponse {
	b := newBuilder()
	b.lowerCaseWords = doc.lowerCaseWords
	b.isEnglish = isEnglish(doc)
	b.isRunningText = true
	b.isPDF = isPDF

	for item, isReliable := range findReliableItems(doc, b.isEnglish) {
		if title := doc.items[item]; isReliable {
			b.draft.Items = append(b.draft.Items, &apiv1.GuessedItem{Title: title.text, Line: uint32(title.line)})
		}
	}

	opening := openingSentences(doc)
	b.readDetails(opening, doc)

	b.readAttendance(doc, day)
	b.readOffices(opening)
	b.dropDoubtfulOffices()

	b.offerPassages(doc, b.splitParts(doc))
	b.suggestPeople(doc)
	b.withdrawPartialAttendance(doc)
	b.suggestRemainder(doc)
	return b.draft
}

func (b *draftBuilder) readAttendance(doc outline, day string) {
	b.attendance = findAttendanceEvidence(doc)

	for _, part := range doc.sections {
		switch part.kind {
		case sectionAttendance:
			b.readList(part)
		case sectionTable:
			b.readTable(part, day)
		}
	}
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
