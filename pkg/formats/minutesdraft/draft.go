// Package minutesdraft reads minutes in any form (a text, a word processor document, a table) and returns a draft of the day,
// the people, the agenda and the decisions. Each value refers to its line, and a person checks the value before it is
// recorded.
//
// Reading has three stages:
//
//	file to blocks          file*.go, blocks.go
//	blocks to sections      sections*.go
//	sections to a draft     candidates.go, which calls details.go, days.go, attendance.go, passages.go and table*.go
//
// A value is "filled in" only if the structure of the document supports it (*_evidence.go). For example, a person stands
// in an attendance list of which every line is understood. Other sentences that may matter, and all decisions of a text,
// are "suggested" (ReadDocumentResponse.Unused). They record nothing unless a person says what they are, and chosen.go
// then reads them. The draft always has the whole text. U+FFFD marks each part that could not be read.
//
// A file that exceeds a limit is refused with an error code, and is never truncated. The libraries that parse documents
// can still hang or run out of memory, so a server must call Read in a separate process.
//
// Package minutesfile handles the format of minutes that programs write.
package minutesdraft

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Answer extracts a draft of the minutes from the file or pasted text of a ReadDocument request, and returns it as the
// response. The request can select a sheet of a workbook, and a day of an attendance register of several meetings.
func Answer(request *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error) {
	doc, err := openRequest(request)
	if err != nil {
		return nil, err
	}
	if err := checkTableSize(doc.rows); err != nil {
		return nil, err
	}

	text := doc.text()
	if length := utf8.RuneCountInString(text); length > maxTextLength {
		return nil, tooManyCharacters(length)
	}
	if strings.Trim(text, " \t\n"+unreadable) == "" {
		return nil, errNoText
	}

	draft := doc.draft
	switch {
	case draft != nil: // a structured minutes file is already converted
	case request.ReadAs == decisionSuggestion:
		draft = readChosenDecision(doc.lines, request.Voters)
	case request.ReadAs == peopleSuggestion:
		draft = readChosenPeople(doc.lines)
	case doc.rows != nil && !listsDecisions(doc.rows):
		draft = readSheet(doc.rows, request.Day)
	default:
		frontMatter, body := splitBlocks(strings.Split(text, "\n"))
		draft = readOutline(splitSections(frontMatter, body), request.Day, doc.inferredCells)
	}

	draft.Text, draft.Sheets, draft.Sheet = text, doc.sheets, doc.sheet
	for _, person := range draft.People {
		person.Excused = person.Excused && person.Absent // she may have come after all
	}
	markDoubts(draft)
	slices.SortStableFunc(draft.Unused, func(a, b *apiv1.UnusedText) int { return cmp.Compare(a.Line, b.Line) })

	if doc.draft == nil { // a structured minutes file needs no check of its day
		checkDayAgainstFileName(draft, request.Name)
	}

	return draft, nil
}

func openRequest(request *apiv1.ReadDocumentRequest) (*document, error) {
	switch {
	case request.ReadAs != apiv1.Suggestion_SUGGESTION_UNSPECIFIED:
		return &document{lines: splitLines(request.Text)}, nil
	case request.Text != "":
		return openText("", []byte(request.Text), request.Text)
	case len(request.File) > MaxBytes:
		return nil, TooLarge(len(request.File), MaxBytes)
	}
	return openFile(request.Name, request.File, request.Sheet)
}
