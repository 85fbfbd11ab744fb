package site

import (
	"bytes"
	"io"
	"net/http"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	"tavolo/pkg/limesurvey"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

const (
	// surveyBytes limits a file of LimeSurvey, and surveyTimeout its upload.
	surveyBytes   = 8 << 20
	surveyTimeout = 3 * time.Minute
)

// ImportQuestions fills the form for a new questionnaire with the questions of a LimeSurvey file, or returns the files of its
// answers. It stores nothing.
func (st *Site) ImportQuestions(w http.ResponseWriter, r *http.Request) error {
	h, group, err := st.groupOfPage(r, r.PathValue("initiative"))
	if err != nil {
		return err
	}

	if !access.CallerFrom(r.Context()).Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "OpenQuestionnaire")
	}

	form, file, err := st.fileForm(w, r)
	if err != nil {
		return err
	}

	survey, err := limesurvey.Read(file)
	lang := access.PageLanguage(w, r)
	if err == nil && form.Get("do") == "files" {
		var files []byte
		if files, err = limeSurveyFiles(lang, survey); err == nil {
			reply.SetAttachment(w, "limesurvey", "zip")
			reply.WriteBytes(w, http.StatusOK, "application/zip", files)
			return nil
		}
	}

	if err != nil {
		page := pages.NewQuestionnairePage(lang, group, nil)
		page.Problem = st.Replies.SentenceFor(st.Replies.RefusalFor(r.Context(), err), lang)
		return st.showQuestionnairePage(w, r, http.StatusUnprocessableEntity, page)
	}

	page := pages.NewQuestionnairePage(lang, group, pages.ImportedForm(survey))
	page.Says = pages.ImportNotes(lang, survey)
	return st.showQuestionnairePage(w, r, http.StatusOK, page)
}

// answerFiles are the formats of the answers, by the end of the address.
var answerFiles = map[string]struct {
	contentType string
	write       func(io.Writer, *export.Table, string, time.Time) error
}{
	"csv": {"text/csv; charset=utf-8", func(w io.Writer, t *export.Table, _ string, _ time.Time) error {
		return export.CSV{}.Write(w, t)
	}},
	"sav": {"application/x-spss-sav", export.WriteSAV},
	"xlsx": {"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
		func(w io.Writer, t *export.Table, lang string, at time.Time) error {
			return export.WriteXLSX(
				w, &export.Document{Name: "answers", Title: t.Labels, Tables: []export.Table{*t}, At: at}, lang, true,
			)
		}},
}

func limeSurveyFiles(lang string, survey *limesurvey.Survey) ([]byte, error) {
	formats := map[string]pages.SurveyFormat{}
	for end, format := range answerFiles {
		formats[end] = format.write
	}
	return pages.LimeSurveyFiles(lang, survey, formats, time.Now())
}

// SurveyFile returns a file of a closed questionnaire in a format. Everyone who may read the result can read the tables,
// the codebook and the questions. Answers with names are for its facilitators, and whole answers without names for
// evaluators of the department, whose access is logged.
func (st *Site) SurveyFile(name, end string) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		req := &apiv1.ListQuestionnairesRequest{
			Workspace: r.PathValue("workspace"), Questionnaire: r.PathValue("questionnaire"),
		}
		var t *export.Table
		var q *apiv1.QuestionnaireView
		var err error

		if build := pages.SurveyFiles[name]; build != nil {
			var all []*apiv1.QuestionnaireView
			if all, err = st.listQuestionnaires(r.Context(), req); err == nil {
				q = all[0]
				if q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
					return access.NotPermitted(apiv1connect.QuestionnaireServiceListQuestionnairesProcedure)
				}
				t = build(q)
				err = t.Check()
			}
		} else {
			q, t, err = st.answers(r, req)
		}

		if err != nil {
			return err
		}

		lang := export.English
		if access.PageLanguage(w, r) != "en" {
			lang = export.Italian
		}

		var file bytes.Buffer
		if err := answerFiles[end].write(&file, t, lang, q.ClosesAt.AsTime()); err != nil {
			return err
		}

		reply.SetAttachment(w, name, end)
		reply.WriteBytes(w, http.StatusOK, answerFiles[end].contentType, file.Bytes())
		return nil
	}
}

// answers returns the answers of a closed questionnaire, if the caller may read them.
func (st *Site) answers(
	r *http.Request, req *apiv1.ListQuestionnairesRequest,
) (*apiv1.QuestionnaireView, *export.Table, error) {
	all, err := rpc.ListQuestionnaires.Unredacted(r.Context(), st.API, req)
	if err != nil {
		return nil, nil, err
	}

	rows := &apiv1.QuestionnaireRows{}
	q, c := all.Questionnaires[0], access.CallerFrom(r.Context())
	if q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		if !c.Facilitates(access.Target(req)) || q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
			return nil, nil, access.NotPermitted(apiv1connect.QuestionnaireServiceListQuestionnairesProcedure)
		}
	} else {
		_, err := st.evaluatorOf(r)
		if err == nil {
			rows, err = rpc.QuestionnaireRows.Unredacted(r.Context(), st.API, req)
		}
		if err != nil {
			return nil, nil, err
		}
		st.API.LogRead(r.Context(), req)
	}

	t, err := pages.AnswersTable(q, rows.Rows)
	if err == nil && !access.EvaluatesAll(c, q) {
		pages.RemoveEvidencedRoles(t)
	}

	return q, t, err
}
