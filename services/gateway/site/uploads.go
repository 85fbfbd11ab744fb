package site

import (
	"context"
	"net/url"
	"time"

	"tavolo/pkg/formats/doc"
)

// UploadReaders parse uploaded files outside the server's process, because a few kilobytes can unpack to gigabytes.
type UploadReaders struct {
	// List returns the rows of a table as lines, with tabs between the cells.
	List       func(ctx context.Context, file []byte) (string, error)
	LimeSurvey func(ctx context.Context, file []byte, options LimeSurveyOptions) (LimeSurveyImport, error)
	// PDF returns an attachment without its author.
	PDF func(ctx context.Context, file []byte) ([]byte, error)
}

// LimeSurveyOptions is what the reader of a LimeSurvey file must know of the request.
type LimeSurveyOptions struct {
	Locale doc.Locale
	Now    time.Time
	// WantsAnswers asks for the responses as data files, instead of the questions.
	WantsAnswers bool
}

// LimeSurveyImport has either a survey's questions as a form with notes, or its responses as a ZIP archive.
type LimeSurveyImport struct {
	Form    url.Values
	Notes   []string
	Archive []byte
}
