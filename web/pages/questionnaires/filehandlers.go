package questionnaires

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

const (
	// maxUploadBytes is the maximum size of a form with a file, and uploadTimeout is the time allowed for uploading it.
	maxUploadBytes = 8 << 20
	uploadTimeout  = 3 * time.Minute
)

// importLimeSurvey handles an uploaded LimeSurvey file. By default it creates a draft questionnaire from the file's
// questions. With do=files it instead converts the file's responses to a ZIP of data files for download, and stores
// nothing.
func importLimeSurvey(r *site.Request) error {
	group, err := loadGroupForAsking(r)
	if err != nil {
		return err
	}
	form, file, err := r.ReadUpload(maxUploadBytes, uploadTimeout)
	if err != nil {
		return err
	}

	options := site.LimeSurveyOptions{Locale: r.Locale(), Now: r.Now(), WantsAnswers: form.Get("do") == "files"}
	imported, err := r.Uploads.LimeSurvey(r.Context(), file, options)
	if exceedsReader(err) {
		err = errSurveyTooComplex
	}
	if err != nil {
		problem := r.Replies.SentenceFor(r.Refusal(err), string(r.Locale()))
		return showForm(r, group, url.Values{
			fieldStatus: {strconv.Itoa(http.StatusUnprocessableEntity)}, fieldProblem: {problem},
		})
	}

	if options.WantsAnswers {
		return r.Download("limesurvey", "zip", "application/zip", imported.Archive)
	}
	return saveAndShow(r, group, imported.Form, formFeedback{notes: imported.Notes})
}

// tableFormats contains the file formats in which a questionnaire's data can be downloaded, keyed by file extension.
var tableFormats = map[string]struct {
	contentType string
	write       func(w io.Writer, table *export.Table, language string, created time.Time) error
}{
	"csv": {"text/csv; charset=utf-8", func(w io.Writer, table *export.Table, _ string, _ time.Time) error {
		return export.CSV{}.Write(w, table)
	}},
	"sav": {"application/x-spss-sav", export.WriteSAV},
	"xlsx": {
		"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
		func(w io.Writer, table *export.Table, language string, created time.Time) error {
			workbook := &export.Document{Name: "answers", Title: table.Labels, Tables: []export.Table{*table}, At: created}
			const useLabels = true
			return export.WriteXLSX(w, workbook, language, useLabels)
		},
	},
}

func downloadFile(name, extension string) site.Handler {
	return func(r *site.Request) error {
		view, table, err := loadTable(r, name)
		if err != nil {
			return err
		}
		addRestoreWarning(r.Locale(), table, view)

		var file bytes.Buffer
		format, language := tableFormats[extension], r.Locale().InLanguage(export.Italian, export.English)
		if err := format.write(&file, table, language, view.ClosesAt.AsTime()); err != nil {
			return fmt.Errorf("write data file %s.%s: %w", name, extension, err)
		}

		return r.Download(name, extension, format.contentType, file.Bytes())
	}
}

// The warning is a column because CSV and SPSS files have no other place for a note.
func addRestoreWarning(loc doc.Locale, table *export.Table, view *apiv1.QuestionnaireView) {
	notes := restoreNotes(loc, view)
	onlyDescribesQuestions := table.Name == "codebook" || table.Name == "questions"
	if len(notes) == 0 || onlyDescribesQuestions {
		return
	}

	note := strings.Join(notes, " ")
	column := export.Column{Name: "restore_note", Labels: export.LabelsFor("column/restore_note")}
	addColumn(table, column, func(int) any { return note })
}

// Anyone who may read the result may download the files. The exception is the file of individual answers, for which
// loadAnswersTable checks access.
func loadTable(r *site.Request, name string) (*apiv1.QuestionnaireView, *export.Table, error) {
	build := tableBuilders[name]
	if build == nil { // the individual answers, which need their own authorization
		return loadAnswersTable(r)
	}

	view, err := loadByID(r, r.PathValue("questionnaire"), 0)
	if err != nil {
		return nil, nil, err
	}
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil, nil, access.NotPermitted(apipath.QuestionnaireServiceListQuestionnaires)
	}

	table := build(view)
	return view, table, table.Check()
}

// Named answers are available only to the group's facilitators. Anonymous answers are available only to the
// department's evaluators, whose access is logged.
func loadAnswersTable(r *site.Request) (*apiv1.QuestionnaireView, *export.Table, error) {
	if !facilitates(r) { // before any query, whose refusal would tell a stranger which groups exist
		if err := requireResponseAccess(r); err != nil {
			return nil, nil, err
		}
	}

	r.ReadAs(access.AsCaller)
	request := &apiv1.ListQuestionnairesRequest{Workspace: r.Workspace(), Questionnaire: r.PathValue("questionnaire")}
	list, err := rpc.ListQuestionnaires.Unredacted(r.Context(), r.API, request)
	if err != nil {
		return nil, nil, err
	}
	view := list.Questionnaires[0]

	var anonymousRows *apiv1.QuestionnaireRows
	var group *apiv1.InitiativeView
	if view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		if !facilitates(r) || view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
			return nil, nil, access.NotPermitted(apipath.QuestionnaireServiceListQuestionnaires)
		}
		if group, err = loadGroup(r); err != nil {
			return nil, nil, err
		}
	} else {
		if err := requireResponseAccess(r); err != nil {
			return nil, nil, err
		}
		if anonymousRows, err = rpc.QuestionnaireRows.Unredacted(r.Context(), r.API, request); err != nil {
			return nil, nil, err
		}
		r.API.LogRead(r.Context(), request)
	}

	table, err := answersTable(view, anonymousRows.GetRows(), doc.NewHandoutPeople(r.Locale(), group.GetParticipants()))
	if err != nil {
		return nil, nil, err
	}
	// One column is derived from the responding departments' own records. It requires read access to all of them.
	if !access.EvaluatesAll(r.Caller(), view) {
		removeComputedRoleColumn(table)
	}

	return view, table, nil
}

// The caller must be an evaluator of the department and must not belong to the group. Respondents are promised this,
// because someone who knows the group could recognize them from their answers.
func requireResponseAccess(r *site.Request) error {
	if err := site.RequireEvaluator(r); err != nil {
		return err
	}
	if !r.Caller().Evaluates(groupInPath(r)) {
		return access.NotPermitted(apipath.QuestionnaireServiceListQuestionnaires)
	}

	return nil
}
