// Package limesurvey reads surveys of LimeSurvey: their questions (.lss) and archives that also have the answers
// (.lsa). It never reads the list of participants in an archive.
//
//	questions.go   the questions
//	conditions.go  after which answers a question is asked
//	losses.go      what could not be taken over
//	answers.go     the answers, one row for each respondent
package limesurvey

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"tavolo/pkg/decider"
)

// maxUnpackedBytes limits an unpacked file of an archive.
const maxUnpackedBytes = 64 << 20

// Survey is the content of a file.
type Survey struct {
	Title     string
	Questions []Question
	// Notes say what a person must check, because Tavolo has nothing equal.
	Notes []Note
	// Rows are the submitted responses, and Unsubmitted those that were begun and never sent, in the order of the file.
	// They exist only in an archive.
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
	Shown   Kind = "note" // a text to read
)

// Question is one question.
type Question struct {
	// Code is unique in the survey.
	Code    string
	Kind    Kind
	Text    string
	Options []Option
	// AskedIf is the code of an earlier question, or "". The question is asked only after one of the options AnyOf.
	AskedIf string
	AnyOf   []string
	// Source is the code of the question in LimeSurvey. The rows of an array and the boxes of a question share it.
	Source string
	// Box reports that this is a field for "other" or for a comment, which LimeSurvey shows within its source.
	Box bool
	// column has the answers; an option of SEVERAL has a column of its own.
	column column
}

// Option is an option of a question.
type Option struct {
	Code, Text string
	column     column
}

// Note is something that was not taken over as it was.
type Note struct {
	// Question is the code of the question, and At its position, from 1. A note on the whole survey has neither.
	Question string
	At       int
	Reason   Reason
	// Detail is the type, the expression, or the names of the settings in LimeSurvey.
	Detail string
}

// Reason is why a person must look at a question.
type Reason string

const (
	// UnknownType: there is no such kind of question here, so it is missing.
	UnknownType Reason = "type"
	// UnknownCondition: the question is now asked of everyone.
	UnknownCondition Reason = "condition"
	// LostFilter: rows or options that depended on other answers are now always shown.
	LostFilter Reason = "filter"
	// LostLimit: a limit or a check of the answer, such as "at most three", no longer applies.
	LostLimit Reason = "limit"
	// LostOrder: a random or alphabetical order is now fixed.
	LostOrder Reason = "order"
	// LostExpression: a text had a computed part, which is now "[…]".
	LostExpression Reason = "expression"
	// LostContent: a help text, a picture, a link, a script or the like is missing.
	LostContent Reason = "content"
	// WholeNumbers: the question accepted decimals, and Tavolo does not.
	WholeNumbers Reason = "whole"
	// LostInSurvey: the whole survey had something that Tavolo does not, such as further languages or quotas.
	LostInSurvey Reason = "survey"
)

var errUnreadable = decider.Refuse("limesurvey/unreadable")

// Read reads a .lss or .lsa file. It refuses another file (limesurvey/unreadable), and a survey without questions
// (limesurvey/no-questions).
func Read(data []byte) (*Survey, error) {
	if !bytes.HasPrefix(data, []byte("PK")) {
		return readStructure(data)
	}

	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, errUnreadable
	}

	var survey *Survey
	var responses []byte
	for _, f := range archive.File {
		name := strings.ToLower(f.Name)
		if !strings.HasSuffix(name, ".lss") && !strings.HasSuffix(name, "_responses.lsr") {
			continue // among them the list of participants
		}
		if strings.HasPrefix(name, "__macosx/") { // attributes that macOS adds when it packs files
			continue
		}

		content, err := unpack(f)
		if err != nil {
			return nil, errUnreadable
		}

		if strings.HasSuffix(name, ".lsr") {
			responses = content
		} else if survey, err = readStructure(content); err != nil {
			return nil, err
		}
	}

	if survey == nil {
		return nil, errUnreadable
	}
	if len(bytes.TrimSpace(responses)) > 0 {
		err = survey.readAnswers(responses)
	}

	return survey, err
}

func unpack(f *zip.File) (content []byte, err error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()

	content, err = io.ReadAll(io.LimitReader(r, maxUnpackedBytes+1))
	if len(content) > maxUnpackedBytes {
		return nil, errUnreadable
	}

	return content, err
}

// record is a row of a table, by field. A field that is missing in the file has no entry.
type record map[string]string

// decodeDeclared decodes a file with the encoding that it declares. LimeSurvey writes UTF-8, but Windows editors
// save some files differently.
func decodeDeclared(label string, in io.Reader) (io.Reader, error) {
	switch strings.ToLower(label) {
	case "utf-16": // already decoded, because these files have a byte-order mark
		return in, nil
	case "windows-1252", "iso-8859-1":
		return charmap.Windows1252.NewDecoder().Reader(in), nil
	}
	return nil, errUnreadable
}

// header is the name under which readTables returns what is in no table: one record with the elements of the document,
// such as DBVersion, and with an empty entry for each field that a table declares, as "table.field".
const header = ""

// readTables reads the tables of a document: <table><rows><row><field>value</field>…
func readTables(data []byte) (map[string][]record, error) {
	tables := map[string][]record{header: {{}}}
	var path []string // open elements
	var row record
	var text strings.Builder
	hasElement := false

	utf8 := unicode.BOMOverride(encoding.Nop.NewDecoder())
	decoder := xml.NewDecoder(transform.NewReader(bytes.NewReader(data), utf8))
	decoder.CharsetReader = decodeDeclared
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) && hasElement { // an archive without responses has a table without rows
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
			path = path[:len(path)-1]
			switch {
			case element.Name.Local == "row" && len(path) >= 2:
				table := path[len(path)-2]
				tables[table] = append(tables[table], row)
				row = nil
			case row != nil && len(path) > 0 && path[len(path)-1] == "row":
				row[element.Name.Local] = text.String()
			case element.Name.Local == "fieldname" && len(path) >= 2:
				tables[header][0][path[len(path)-2]+"."+strings.TrimSpace(text.String())] = ""
			case len(path) == 1:
				tables[header][0][element.Name.Local] = strings.TrimSpace(text.String())
			}
		}
	}
}
