package questionnaires

import (
	"encoding/csv"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/questionnaires/limesurvey"
)

// This file has the functions behind site.UploadReaders. They limit their results, which return to the server's process.

const (
	maxListBytes    = 1 << 20 // a thousand bytes for each organisation that a survey may have
	maxFormBytes    = 1 << 20 // the questions of a survey, with the notes on them
	maxArchiveBytes = 16 << 20
)

var errSurveyTooComplex = decider.Refuse("limesurvey/too-complex")

// ReadList returns the rows of a CSV file or a workbook as lines, with tabs between the cells.
func ReadList(file []byte) (string, error) {
	rows, err := minutesdraft.Rows(file)
	if err != nil {
		return "", err
	}

	var list strings.Builder
	writer := csv.NewWriter(&list)
	writer.Comma = '\t'
	for _, row := range rows {
		// Every line keeps a tab, so that no comma or semicolon in a cell is taken for the separator.
		row = append(row, "", "")
		for len(row) > 2 && row[len(row)-1] == "" {
			row = row[:len(row)-1]
		}

		_ = writer.Write(row) // a strings.Builder does not fail
		writer.Flush()
		if list.Len() > maxListBytes {
			return "", minutesdraft.TooLarge(list.Len(), maxListBytes)
		}
	}
	return list.String(), nil
}

// ReadLimeSurvey turns the questions of a LimeSurvey file into a form, or its responses into data files.
func ReadLimeSurvey(file []byte, options site.LimeSurveyOptions) (imported site.LimeSurveyImport, err error) {
	survey, err := limesurvey.Read(file)
	if err != nil {
		return imported, err
	}

	if options.WantsAnswers {
		imported.Archive, err = limeSurveyFiles(options.Locale, survey, options.Now)
	} else if err = checkDraftLength(len(survey.Questions)); err == nil {
		imported.Form, imported.Notes = importedForm(survey), importNotes(options.Locale, survey)
	}

	formBytes := len(imported.Form.Encode()) + len(strings.Join(imported.Notes, ""))
	if formBytes > maxFormBytes || len(imported.Archive) > maxArchiveBytes {
		return site.LimeSurveyImport{}, errSurveyTooComplex
	}
	return imported, err
}

// exceedsReader reports whether a file was refused for its size, or for the time or memory that it needs.
func exceedsReader(err error) bool {
	return slices.Contains([]string{
		"draft/too-slow", "draft/too-complex", "draft/too-large", "draft/too-many-rows", "draft/too-many-columns",
		"draft/too-many-characters",
	}, decider.CodeOf(err))
}
