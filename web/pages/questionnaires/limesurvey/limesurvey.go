// Package limesurvey imports surveys from LimeSurvey: structure files with the questions (.lss), and archives that also
// have the responses (.lsa). It never reads an archive's list of participants.
//
//	questions.go   the questions
//	conditions.go  the conditions under which a question is shown
//	losses.go      notes on the features that Tavolo cannot import
//	answers.go     the responses, one row for each respondent
package limesurvey

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/textfile"
)

// Limits of an archive. docs/rules/asking.md states them.
const (
	maxUnpackedBytes = 64 << 20 // the questions and the responses together
	maxResponses     = 50_000
)

// Survey is a survey that was read from a LimeSurvey file.
type Survey struct {
	Title     string
	Questions []Question
	// Notes list the features that could not be imported faithfully, for a person to review.
	Notes []Note
	// Rows are the submitted responses, and Unsubmitted are the responses that were started but never submitted. Both
	// are in the order of the file, and are empty unless the file is an archive.
	Rows, Unsubmitted []Row
	// version is the DBVersion of the file.
	version int
}

// Kind is the kind of answer to a question.
type Kind string

const (
	One     Kind = "one"
	Several Kind = "several"
	Number  Kind = "number"
	Text    Kind = "text"
	Shown   Kind = "note" // not a real question, but a note that is only shown to the respondent
)

// Question is one question in Tavolo's model. A single LimeSurvey question can become several.
type Question struct {
	// Code is unique in the survey.
	Code    string
	Kind    Kind
	Text    string
	Options []Option
	// AskedIf is the code of an earlier question on which this one depends, or "" if it is always asked.
	AskedIf string
	// AnyOf is the condition of a follow-up question, as a list of option codes. The question is asked only if the
	// respondent chose any of these options in an earlier question. The field AskedIf names that question.
	AnyOf []string
	// Source is the code of the original LimeSurvey question. Several questions can have the same Source, for example
	// the rows of an array question.
	Source string
	// IsExtraTextField is true if this question was made from the "other" or comment field of a LimeSurvey question.
	IsExtraTextField bool
	// column is the response column with the answers. Multiple-choice questions have a column per option instead.
	column column
}

// Option is an option of a question.
type Option struct {
	Code, Text string
	column     column
}

// Note describes a feature of the survey that was lost or changed by the import.
type Note struct {
	// Question is the code of the affected question. It is empty for a note about the whole survey.
	Question string
	// At is the 1-based position of the affected question in the file, or 0 for a note about the whole survey.
	At     int
	Reason Reason
	// Detail quotes the LimeSurvey question type, expression or settings concerned.
	Detail string
}

// Reason is the reason for an import warning (a Note), for example that a question's type is not supported.
type Reason string

const (
	// UnknownType means that Tavolo has no such type of question, so the question was skipped.
	UnknownType Reason = "type"
	// UnknownCondition means that the display condition is not supported, so the question is always asked.
	UnknownCondition Reason = "condition"
	// DroppedFilter means that some rows or options were shown only after certain answers. The import drops that
	// filter, so they are always shown.
	DroppedFilter Reason = "filter"
	// DroppedValidation warns that the import dropped a rule for valid answers, such as "choose at most three".
	DroppedValidation Reason = "limit"
	// DroppedOrdering warns that the import replaced a random or alphabetical order with a fixed order.
	DroppedOrdering Reason = "order"
	// DroppedExpression means that a computed part of a text was replaced by "[…]".
	DroppedExpression Reason = "expression"
	// DroppedContent means that a help text, picture, link, script or similar content was dropped.
	DroppedContent Reason = "content"
	// DroppedDecimals warns that the question accepted decimals in LimeSurvey, but accepts only integers in Tavolo.
	DroppedDecimals Reason = "whole"
	// DroppedSurveySetting warns that the import dropped a survey-wide feature, such as further languages or quotas.
	DroppedSurveySetting Reason = "survey"
)

var (
	errUnreadable       = decider.Refuse("limesurvey/unreadable")
	errTooManyResponses = decider.Refuse("limesurvey/too-many-responses",
		"found", strconv.Itoa(maxResponses+1), "most", strconv.Itoa(maxResponses))
)

// tooLarge states the size in mebibytes, rounded up.
func tooLarge(bytes uint64) error {
	return decider.Refuse("limesurvey/too-large",
		"found", strconv.FormatUint((bytes-1)>>20+1, 10), "most", strconv.Itoa(maxUnpackedBytes>>20))
}

// Read parses a .lss or .lsa file. It fails with the code limesurvey/unreadable for any other file, with
// limesurvey/no-questions for a survey without questions, and with limesurvey/too-large or
// limesurvey/too-many-responses for an archive beyond its limits.
func Read(data []byte) (*Survey, error) {
	if isZIP := bytes.HasPrefix(data, []byte("PK")); !isZIP {
		return readStructure(data)
	}

	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, errUnreadable
	}

	var survey *Survey
	var responsesXML []byte
	var unpackedBytes uint64
	for _, f := range archive.File {
		name := strings.ToLower(f.Name)
		isStructure, isResponses := strings.HasSuffix(name, ".lss"), strings.HasSuffix(name, "_responses.lsr")
		if !isStructure && !isResponses {
			continue // skips the list of participants, among other files
		}
		if strings.HasPrefix(name, "__macosx/") { // attributes that macOS adds when it packs files
			continue
		}

		unpackedBytes += f.UncompressedSize64
		if size := max(unpackedBytes, f.UncompressedSize64); size > maxUnpackedBytes { // the sum may overflow
			return nil, tooLarge(size)
		}

		content, err := unpack(f)
		if err != nil {
			return nil, errUnreadable
		}

		if isResponses {
			responsesXML = content
		} else if survey, err = readStructure(content); err != nil {
			return nil, err
		}
	}

	if survey == nil {
		return nil, errUnreadable
	}
	if len(bytes.TrimSpace(responsesXML)) > 0 {
		err = survey.readAnswers(responsesXML)
	}

	return survey, err
}

// unpack needs no limit, because package zip fails on an entry that is larger than it declares.
func unpack(f *zip.File) (content []byte, err error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()

	return io.ReadAll(r)
}

// record is one row of a table in a LimeSurvey file, by field name.
type record map[string]string

// acceptDeclared accepts the encodings that textfile.Decode has already converted. LimeSurvey writes UTF-8, but Windows
// editors may save a file differently.
func acceptDeclared(label string, in io.Reader) (io.Reader, error) {
	switch strings.ToLower(label) {
	case "utf-16", "windows-1252", "iso-8859-1":
		return in, nil
	}
	return nil, errUnreadable
}

// headerTable is the key under which readTables returns a file's metadata, as a table with a single record. The record
// has the top-level elements, such as DBVersion, and an empty field "table.column" for each declared column.
const headerTable = ""

func readTables(data []byte) (map[string][]record, error) {
	metadata := record{}
	tables := map[string][]record{headerTable: {metadata}}
	var path []string
	var row record
	var text strings.Builder
	hasElement := false

	data, _ = textfile.Decode(data)
	decoder := xml.NewDecoder(bytes.NewReader(data))
	decoder.CharsetReader = acceptDeclared
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) && hasElement { // rows are not required, because a survey may have no responses
			return tables, nil
		}
		if err != nil {
			return nil, errUnreadable
		}

		switch element := token.(type) {
		case xml.StartElement:
			path, hasElement = append(path, element.Name.Local), true
			text.Reset()
			if element.Name.Local == "row" {
				row = record{}
			}
		case xml.CharData:
			text.Write(element)
		case xml.EndElement:
			path = path[:len(path)-1] // now ends with the parent of the closed element
			name := element.Name.Local
			isInRow := row != nil && len(path) > 0 && path[len(path)-1] == "row"
			switch {
			case name == "row" && len(path) >= 2: // <table><rows><row>
				table := path[len(path)-2]
				tables[table] = append(tables[table], row)
				row = nil
				if len(tables["responses"]) > maxResponses {
					return nil, errTooManyResponses
				}
			case isInRow:
				row[name] = text.String()
			case name == "fieldname" && len(path) >= 2: // <table><fields><fieldname> declares a column
				table, field := path[len(path)-2], strings.TrimSpace(text.String())
				metadata[table+"."+field] = ""
			case len(path) == 1: // a top-level element, such as DBVersion
				metadata[name] = strings.TrimSpace(text.String())
			}
		}
	}
}
