package site

import (
	"context"
	"encoding/base64"
	"html/template"
	"net/http"
	"strings"

	"tavolo/internal/call/ballotcall"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Codes on paper for a questionnaire. A facilitator prints one sheet for each person, who answers on any device, or with a
// pen. As for votes, a code is in the body of a form and never in an address.

// AnswerCodesPage offers sheets with codes.
func (st *Site) AnswerCodesPage(w http.ResponseWriter, r *http.Request) error {
	return st.showAnswerCodes(w, r, http.StatusOK, "", nil)
}

func (st *Site) showAnswerCodes(
	w http.ResponseWriter, r *http.Request, status int, problem string, codes map[string]string,
) error {
	h, q, group, err := st.questionnaireFor(r, minimumSequence(r))
	if err != nil {
		return err
	}

	if !access.CallerFrom(r.Context()).Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "GiveAnswerCodes")
	}

	lang := access.PageLanguage(w, r)
	address := strings.TrimRight(access.FromContext(r.Context()).Base, "/") + pages.CodeAddress(lang)
	page := pages.AnswerCodesPage(lang, h.Workspace, q, group.Participants, codes)
	page.Problem, page.Sheet.Address = problem, strings.TrimPrefix(address, "https://")

	if len(codes) > 0 {
		picture, err := rpc.DrawQR(address)
		if err != nil {
			return err
		}
		page.Sheet.QR = template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(picture)))
	}

	return st.showQuestionnairePage(w, r, status, page)
}

// PrintAnswerCodes creates codes. They appear only in this response.
func (st *Site) PrintAnswerCodes(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, textFormBytes)
	if err != nil {
		return err
	}

	h, q, _, err := st.questionnaireFor(r, 0)
	if err != nil {
		return err
	}

	c, lang, who := access.CallerFrom(r.Context()), access.PageLanguage(w, r), form["who"]
	id, whole := pages.CommandID(form.Get("command"), "codes", strings.Join(who, "\n"))
	switch {
	case !c.Facilitates(h):
		return decider.Refuse("gateway/not-permitted", "method", "GiveAnswerCodes")
	case len(who) == 0:
		return st.showAnswerCodes(w, r, http.StatusUnprocessableEntity, pages.Say(lang, "page/codes-nobody"), nil)
	case !whole:
		return st.showAnswerCodes(w, r, http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"), nil)
	}

	give := &commandv1.GiveAnswerCodes{Workspace: h.Workspace, Questionnaire: q.Id, Respondents: who}
	codes, err := st.giveCodes(r.Context(), c, give, id)
	if err == nil {
		err = st.replaceSentCodes(r.Context(), h.Workspace, q.Id, codes, lang)
	}

	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showAnswerCodes(w, r, http.StatusConflict, st.Replies.SentenceFor(refusal, lang), nil)
	}

	return st.showAnswerCodes(w, r, http.StatusOK, "", codes)
}

// CodePage asks for the code of a questionnaire.
func (st *Site) CodePage(w http.ResponseWriter, r *http.Request) error {
	return st.showQuestionnairePage(w, r, http.StatusOK, pages.CodePage(access.PageLanguage(w, r), "", ""))
}

// AnswerWithCode accepts a code, and then the answers.
func (st *Site) AnswerWithCode(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, answersFormBytes)
	if err != nil {
		return err
	}

	lang, code := access.PageLanguage(w, r), typed.Line(form.Get("code"))
	p, err := st.respondentWithCode(r.Context(), code)
	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		page := pages.CodePage(lang, code, st.Replies.SentenceFor(refusal, lang))
		return st.showQuestionnairePage(w, r, reply.Status(refusal.Code), page)
	}

	switch {
	case p.q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		return st.showQuestionnairePage(w, r, http.StatusOK, pages.ResultPage(lang, pages.WithoutNames(p.q), nil))
	case form.Get("do") == "":
		given, err := st.earlierAnswers(r.Context(), p, 0)
		if err != nil {
			return err
		}
		at, _ := pages.FirstMissing(p.q, given)
		page := st.question(r.Context(), lang, p, at, given)
		page.Continue(lang, p.q, given, p.organisation())
		return st.showQuestionnairePage(w, r, http.StatusOK, page)
	}

	return st.takeAnswers(w, r, p, form)
}

// respondentWithCode returns the respondent of a code. It limits wrong codes like those of invitations.
func (st *Site) respondentWithCode(ctx context.Context, code string) (*respondent, error) {
	of, err := rpc.CallWithCode(ctx, st.API, ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: hashTypedCode(code)})
	if err != nil {
		return nil, err
	}

	if strings.Count(of.Decision, ":") != 1 { // for a vote
		return nil, decider.Refuse("ballots/code-for-a-vote")
	}

	all, err := rpc.ListQuestionnaires.Unredacted(ctx, st.API, &apiv1.ListQuestionnairesRequest{
		Workspace: of.Workspace, Questionnaire: of.Decision, Respondent: of.Participant,
	})
	if err != nil {
		return nil, err
	}

	return &respondent{workspace: of.Workspace, q: all.Questionnaires[0], id: of.Participant, code: code}, nil
}
