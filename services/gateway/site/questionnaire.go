package site

import (
	"bytes"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/uuid"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

func (st *Site) showQuestionnairePage(
	w http.ResponseWriter, r *http.Request, status int, page pages.QuestionnairePage,
) error {
	page.Command = uuid.Must(uuid.NewV7()).String()
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Questionnaire(b, page) })
}

// groupOfPage returns the group of a page and its reference.
func (st *Site) groupOfPage(r *http.Request, initiative string) (access.InitiativeRef, *apiv1.InitiativeView, error) {
	h := access.InitiativeRef{Workspace: r.PathValue("workspace"), Initiative: initiative}
	req := &apiv1.GetInitiativeRequest{Workspace: h.Workspace, Initiative: h.Initiative, WithoutLists: true}
	view, err := rpc.GetInitiative.Call(r.Context(), st.API, req)
	return h, view, err
}

// questionnaireFor returns a questionnaire and its group, as the caller may read them.
func (st *Site) questionnaireFor(r *http.Request, at uint64) (
	h access.InitiativeRef, q *apiv1.QuestionnaireView, group *apiv1.InitiativeView, err error,
) {
	id := r.PathValue("questionnaire")
	initiative, _, _ := strings.Cut(id, ":")
	if h, group, err = st.groupOfPage(r, initiative); err != nil {
		return h, nil, nil, err
	}

	all, err := st.listQuestionnaires(r.Context(), &apiv1.ListQuestionnairesRequest{
		Workspace: h.Workspace, Questionnaire: id, AtLeastSequence: at,
	})
	if err != nil {
		return h, nil, nil, err
	}

	return h, all[0], group, nil
}

func (st *Site) showQuestionnaire(
	w http.ResponseWriter, r *http.Request, status int, at uint64, sent shownForm,
) error {
	h, q, group, err := st.questionnaireFor(r, at)
	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	page := pages.ResultPage(lang, q, group.Participants)
	page.Problems, page.Typed = sent.problems, sent.text
	runs := access.CallerFrom(r.Context()).Facilitates(h)

	if err := st.addSurvey(r.Context(), lang, h, q, &page, sent.list); err != nil {
		return err
	}

	closed := q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED
	reads := closed && q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && runs
	if q.HasRows {
		_, err := st.evaluatorOf(r)
		reads = err == nil
	}

	if closed {
		page.Files = pages.QuestionnaireFiles(lang, h.Workspace, q.Id, reads)
	}

	for _, i := range group.Items {
		if i.Id == q.Item {
			page.Says = append(page.Says, pages.Say(lang, "page/ask-for-item")+" "+typed.Own(i.Title))
		}
	}

	if closed {
		page.Links = append(page.Links, pages.ThemeLinks(lang, h.Workspace, q)...)
	}

	page.LinkToSession(lang, h.Workspace, q)
	all := (&url.URL{Path: "/w/" + h.Workspace + "/i/" + h.Initiative + "/questions"}).EscapedPath()
	page.Links = append(page.Links, pages.PageLink{Text: pages.Say(lang, "page/ask-all"), Href: all})
	switch q.Phase {
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		address := pages.AnswerAddress(h.Workspace, q)
		if q.Link != "" {
			page.Says = append(page.Says, pages.Say(lang, "page/ask-share"), access.FromContext(r.Context()).Base+address)
		}
		if !pages.OfOrganisations(q) && !q.ForEvaluators { // organisations answer with their codes
			page.Links = append([]pages.PageLink{{Text: pages.Say(lang, "page/ask-answer"), Href: address}}, page.Links...)
		}

		if page.Runs = runs; runs {
			page.Days = pages.OpenDays
			if pages.OffersCodes(q) {
				paper := pages.PageLink{
					Text: pages.Say(lang, "page/ask-paper"), Href: pages.QuestionnaireAddress(h.Workspace, q.Id) + "/paper",
				}
				page.Links = append(page.Links, paper)
			}
		}
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED:
		if runs {
			page.Replies = pages.ReplyOptions(lang)
			page.OfferToFacilitator(q)
			if pages.OpenSession(group, "") != "" {
				page.Keep = pages.StatementsToKeep(q)
			}
			again := (&url.URL{
				Path: "/w/" + h.Workspace + "/i/" + h.Initiative + "/questions/new", RawQuery: url.Values{"again": {q.Id}}.Encode(),
			}).String()
			page.Links = append(page.Links, pages.PageLink{Text: pages.Say(lang, "page/ask-again"), Href: again})
		}
	}

	return st.showQuestionnairePage(w, r, status, page)
}

// addSurvey adds to the page of a survey of organisations who has answered, and after the close the evidenced roles. Only
// facilitators see addresses.
func (st *Site) addSurvey(
	ctx context.Context, lang string, h access.InitiativeRef, q *apiv1.QuestionnaireView, page *pages.QuestionnairePage,
	list string,
) error {
	if !pages.OfOrganisations(q) {
		return nil
	}

	runs, open := access.CallerFrom(ctx).Facilitates(h), q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	var mail *peoplev1.InviteOrganisationsResponse
	if runs {
		var err error
		if mail, err = st.mailOf(ctx, h.Workspace, q.Id); err != nil {
			return err
		}
	}

	page.Progress = pages.SurveyProgress(lang, q, mail)
	page.Progress.Adds, page.Progress.List = runs && open, list
	if q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		page.Roles = pages.ReleasedRoles(lang, q)
	} else if evidenced := st.evidencedRoles(ctx, q); len(evidenced) > 0 {
		page.Roles = pages.CompareRoles(lang, q, evidenced)
	}

	return nil
}

// mailOf returns what became of the invitations of a questionnaire.
func (st *Site) mailOf(ctx context.Context, ws, id string) (*peoplev1.InviteOrganisationsResponse, error) {
	return rpc.CallPeople(ctx, st.API, peoplecall.InviteOrganisations, &peoplev1.InviteOrganisationsRequest{
		Workspace: ws, Questionnaire: id,
	})
}

// evidencedRoles returns the role of users that the record of each department proves for the year before the close. It
// omits departments that the caller may not evaluate.
func (st *Site) evidencedRoles(ctx context.Context, q *apiv1.QuestionnaireView) map[string]string {
	roles := map[string]string{}
	for _, ws := range pages.ComparedDepartments(q) {
		table, err := rpc.GetTable3.Call(ctx, st.API, &apiv1.GetTable3Request{
			Workspace: ws, Period: pages.YearBefore(q.ClosesAt.AsTime()),
		})
		if err != nil {
			continue
		}

		for _, row := range table.Rows {
			if row.Item == "role" && row.GetEvidenced().GetN() > 0 {
				roles[ws] = row.Option
			}
		}
	}

	return roles
}

// listQuestionnaires returns questionnaires as the caller may read them.
func (st *Site) listQuestionnaires(
	ctx context.Context, req *apiv1.ListQuestionnairesRequest,
) ([]*apiv1.QuestionnaireView, error) {
	all, err := rpc.ListQuestionnaires.Call(ctx, st.API, req)
	return all.GetQuestionnaires(), err
}
