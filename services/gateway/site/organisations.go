package site

import (
	"bytes"
	"context"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/draft"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// The organisations of a survey: the list that a research team pastes or uploads, and their invitations by e-mail. The log
// has names and regions; the people service has the addresses.

// surveyFormBytes limits a form with a list of 1,000 organisations.
const surveyFormBytes = 1 << 20

// fileForm reads a form that can have a file, with or without one. data is nil if it has none.
func (st *Site) fileForm(w http.ResponseWriter, r *http.Request) (form url.Values, data []byte, err error) {
	kind, params, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/form-data" {
		form, err = st.form(w, r, surveyFormBytes)
		return form, nil, err
	}

	if !access.CallerFrom(r.Context()).Authenticated() {
		return nil, nil, decider.Refuse("account/signed-out")
	}

	body, err := st.Edge.Read(w, r, surveyBytes, surveyTimeout)
	if err != nil {
		w.Header().Set("Connection", "close") // do not wait for the rest of the body
		return nil, nil, err
	}

	form = url.Values{}
	for parts := multipart.NewReader(bytes.NewReader(body), params["boundary"]); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			break
		}

		var content []byte
		if err == nil {
			content, err = io.ReadAll(part)
		}

		if err != nil {
			return nil, nil, decider.Refuse("gateway/unreadable", "encoding", "form")
		}

		if part.FileName() == "" && part.FormName() != "file" {
			form.Add(part.FormName(), string(content))
		} else if len(content) > 0 {
			data = content
		}
	}

	v := access.FromContext(r.Context())
	v.PageAccount = form.Get(access.FieldPerson)
	return form, data, v.ForPerson(v.PageAccount)
}

// readTable puts the rows of an uploaded table into the field for pasted lines.
func readTable(form url.Values, file []byte) error {
	rows, err := draft.Rows(file)
	if err == nil {
		form.Set("organisations", pages.WriteRows(rows))
	}
	return err
}

// newOrganisations returns the organisations of a list for a command, with their departments in this Tavolo as far as the
// caller may see them.
func (st *Site) newOrganisations(ctx context.Context, list []questionnaire.Listed) []*commandv1.NewOrganisation {
	found, err := rpc.ListWorkspaces.Call(ctx, st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil { // the comparison with the record is then missing, not the survey
		found = &apiv1.ListWorkspacesResponse{}
	}

	all := make([]*commandv1.NewOrganisation, len(list))
	for i, o := range list {
		all[i] = &commandv1.NewOrganisation{
			Name: rpc.ClearText(o.Name), Region: o.Region, Residents: o.Residents, WithoutTerritory: o.WithoutTerritory,
			Department: pages.MatchWorkspace(o.Name, found.Workspaces),
		}
	}

	return all
}

// invite sends invitations to the organisations of a list with a new or a corrected address. at is the sequence at which
// the log has all of them. The same command id sends them once.
func (st *Site) invite(
	ctx context.Context, ws, questionnaireID string, at uint64, id string, list []questionnaire.Listed, lang string,
) error {
	if !slices.ContainsFunc(list, func(o questionnaire.Listed) bool { return o.Address != "" }) {
		return nil
	}

	state, err := st.mailOf(ctx, ws, questionnaireID)
	if err != nil || !state.Mail {
		return err
	}

	all, err := st.listQuestionnaires(ctx, &apiv1.ListQuestionnairesRequest{
		Workspace: ws, Questionnaire: questionnaireID, AtLeastSequence: at,
	})
	if err != nil {
		return err
	}

	req := &peoplev1.InviteOrganisationsRequest{Workspace: ws, Questionnaire: questionnaireID, Language: lang}
	give := &commandv1.GiveAnswerCodes{Workspace: ws, Questionnaire: questionnaireID}
	for _, r := range all[0].Recipients {
		i := slices.IndexFunc(list, func(o questionnaire.Listed) bool { return pages.SameName(o.Name, r.Organisation) })
		if r.Organisation == "" || i < 0 || list[i].Address == "" ||
			slices.ContainsFunc(state.Organisations, func(o *peoplev1.OrganisationMail) bool {
				return o.Respondent == r.Respondent && o.Address == list[i].Address
			}) {
			continue
		}

		give.Respondents = append(give.Respondents, r.Respondent)
		req.Addresses = append(req.Addresses, &peoplev1.OrganisationAddress{
			Respondent: r.Respondent, Address: list[i].Address,
		})
	}

	if len(req.Addresses) == 0 {
		return nil
	}

	codes, err := st.giveCodes(ctx, access.CallerFrom(ctx), give, id)
	if err != nil {
		return err
	}

	for _, a := range req.Addresses {
		a.Code = codes[a.Respondent]
	}

	_, err = rpc.CallPeople(ctx, st.API, peoplecall.InviteOrganisations, req)
	return err
}

// replaceSentCodes puts newly printed codes into later reminders, because the earlier ones no longer work.
func (st *Site) replaceSentCodes(ctx context.Context, ws, id string, codes map[string]string, lang string) error {
	state, err := st.mailOf(ctx, ws, id)
	if err != nil {
		return err
	}

	req := &peoplev1.InviteOrganisationsRequest{Workspace: ws, Questionnaire: id, Language: lang}
	for _, o := range state.Organisations {
		if codes[o.Respondent] != "" && o.Address != "" && !o.Wrong {
			req.Addresses = append(req.Addresses, &peoplev1.OrganisationAddress{
				Respondent: o.Respondent, Address: o.Address, Code: codes[o.Respondent],
			})
		}
	}

	if len(req.Addresses) == 0 {
		return nil
	}

	_, err = rpc.CallPeople(ctx, st.API, peoplecall.InviteOrganisations, req)
	return err
}

// changeOrganisations adds organisations to an open survey, and corrects the addresses of those already listed.
func (st *Site) changeOrganisations(w http.ResponseWriter, r *http.Request) error {
	form, file, err := st.fileForm(w, r)
	if err != nil {
		return err
	}

	h, q, _, err := st.questionnaireFor(r, 0)
	if err != nil {
		return err
	}

	if !access.CallerFrom(r.Context()).Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "AddRecipients")
	}

	lang := access.PageLanguage(w, r)

	again := func(status int, problems ...string) error {
		return st.showQuestionnaire(w, r, status, 0, shownForm{problems: problems, list: form.Get("organisations")})
	}

	if file != nil {
		if readTable(form, file) != nil {
			return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/list-file"))
		}
	}

	list, problems := pages.ReadOrganisations(lang, form.Get("organisations"))
	id, whole := pages.CommandID(form.Get("command"), "organisations", form.Get("organisations"))
	switch {
	case len(problems) > 0:
		return again(http.StatusUnprocessableEntity, problems...)
	case len(list) == 0:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/list-empty"))
	case !whole:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	}

	added := slices.DeleteFunc(slices.Clone(list), func(o questionnaire.Listed) bool {
		return slices.ContainsFunc(q.Recipients, func(r *apiv1.RecipientView) bool {
			return pages.SameName(r.Organisation, o.Name)
		})
	})

	for _, o := range added { // a mistyped name must not become another organisation
		if o.Region == "" {
			problems = append(problems, pages.Say(lang, "page/list-not-there", "name", o.Name))
		}
	}

	if len(problems) > 0 {
		return again(http.StatusUnprocessableEntity, problems...)
	}

	receipt := &commandv1.Receipt{}
	if len(added) > 0 {
		receipt, err = st.API.Command(r.Context(), &commandv1.AddRecipients{
			Workspace: h.Workspace, Questionnaire: q.Id,
			Recipients: &commandv1.NewRecipients{Organisations: st.newOrganisations(r.Context(), added)},
		}, id)
		if err != nil {
			return st.refusedForm(w, r, err, again)
		}
	}

	codes, _ := pages.CommandID(form.Get("command"), "invitations", id)
	if err := st.invite(r.Context(), h.Workspace, q.Id, receipt.GetSequence(), codes, list, lang); err != nil {
		return st.refusedForm(w, r, err, again)
	}

	next := pages.QuestionnaireAddress(h.Workspace, q.Id)
	http.Redirect(w, r, pageAtSequence(next, receipt.GetSequence()), http.StatusSeeOther)
	return nil
}

// refusedForm shows a refusal on its form. It returns temporary errors.
func (st *Site) refusedForm(
	w http.ResponseWriter, r *http.Request, err error, again func(status int, problems ...string) error,
) error {
	refusal := st.Replies.RefusalFor(r.Context(), err)
	if reply.IsTemporary(refusal.Code) {
		return refusal
	}
	w.Header().Set(reply.HeaderCode, refusal.Code)
	return again(http.StatusConflict, st.Replies.SentenceFor(refusal, access.PageLanguage(w, r)))
}
