package report

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
	"tavolo/web/pages/internal/tabs"
)

// answerPage is the form on which an administrator answers one caution for the selected period.
const answerPage = "/answer"

var answerAct = forms.DeclareAct("answer-caution", forms.TextKeys{
	Title: "page/caution-do-answer", Button: "page/request-answer-yes",
	TextLabel: "page/caution-answer-label", TextHint: "page/caution-answer-hint",
})

func loadAnswerPage(request *site.Request, _ forms.Viewer) (site.FormPage, error) {
	if !request.Administers() {
		return site.FormPage{}, site.NotPermitted(&commandv1.AnswerCaution{})
	}
	s, err := tabs.Load(request)
	if err != nil {
		return site.FormPage{}, err
	}
	r, err := loadReport(s, &apiv1.GetFactsRequest{})
	if err != nil {
		return site.FormPage{}, err
	}

	var caution *apiv1.Caution
	for _, candidate := range r.input.ownFacts().GetCautions() {
		if candidate.Years == nil && candidate.Code == s.URL.Query().Get("caution") {
			caution = candidate
		}
	}

	list := s.Links.With(cautionsParameter, openCautions).Page(tabs.Decisions)
	return site.FormPage{
		Next: list,
		Page: func(viewer forms.Viewer) forms.Page {
			page := forms.Page{
				Kind: r.selection(), Title: r.Say("page/cautions"), Problem: viewer.Problem,
				Links: doc.Line{r.Link("page/cautions-all", list)},
			}
			if caution != nil {
				page.AddForm(r.Locale, viewer, answerAct, "", r.textWriter().DescribeWarning(caution), caution.Answer)
			}
			return page.NoteIfEmpty(r.Locale)
		},
		Command: func(form forms.Submission) proto.Message {
			if caution == nil || form.Act != answerAct {
				return nil
			}
			return &commandv1.AnswerCaution{
				Workspace: s.Workspace(), Caution: caution.Code, Text: rpc.ClearText(form.Text),
				From: s.Filter.Period.From, To: s.Filter.Period.To,
			}
		},
	}, nil
}
