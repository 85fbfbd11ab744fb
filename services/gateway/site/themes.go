package site

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Themes: two people of a group assign one theme to each text, then compare and record one list (docs/rules/asking.md).
//
//	/w/{workspace}/q/{questionnaire}/themes/{question}   the answers to a question
//	/w/{workspace}/s/{session}/themes                    the contributions to a focus group
//	…/texts.txt                                          the same texts as a numbered file
//
// The people service stores what they assign. Only this page sends the commands that record the list, because only it
// knows that two people have finished, and how well they agreed.

// themed is a request about themes.
type themed struct {
	access.Caller
	pages.ThemeSource
	h access.InitiativeRef
	// sample identifies the texts for the people service, and questionnaire, question and session in the record.
	sample, questionnaire, question, session string
	coding                                   *peoplev1.CodingResponse
}

// themedTexts loads the texts of a request as the caller may read them.
func (st *Site) themedTexts(r *http.Request) (x themed, err error) {
	x.Caller = access.CallerFrom(r.Context())
	if x.Account == "" {
		return x, decider.Refuse("account/signed-out")
	}

	if x.session = r.PathValue("session"); x.session != "" {
		err = st.focusGroupTexts(r, &x)
	} else {
		err = st.answerTexts(r, &x)
	}

	if err != nil {
		return x, err
	}
	if x.GrantIn(x.h) < apiv1.Grant_GRANT_TAKE_PART {
		return x, decider.Refuse("gateway/not-permitted", "method", "RecordThemes")
	}

	x.File = x.Path + "/texts.txt"
	if x.Facilitates(x.h) {
		x.Ask = (&url.URL{
			Path:     "/w/" + x.h.Workspace + "/i/" + x.h.Initiative + "/questions/new",
			RawQuery: url.Values{"themes": {x.questionnaire + x.session}, "question": {x.question}}.Encode(),
		}).String()
	}

	return x, nil
}

// answerTexts loads the released answers to a question.
func (st *Site) answerTexts(r *http.Request, x *themed) error {
	h, q, _, err := st.questionnaireFor(r, minimumSequence(r))
	if err != nil {
		return err
	}

	x.h, x.questionnaire, x.question = h, q.Id, r.PathValue("question")
	at := slices.IndexFunc(q.Questions, func(one *apiv1.QuestionView) bool { return one.Code == x.question })
	if at < 0 || q.Questions[at].Kind != eventv1.QuestionKind_QUESTION_KIND_TEXT {
		return decider.Refuse("themes/no-texts")
	}
	if q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return decider.Refuse("themes/too-early")
	}

	one := q.Questions[at]
	x.Title, x.Recorded, x.sample = one.Text, one.Themes, q.Id+":"+one.Code
	x.Path = pages.QuestionnaireAddress(h.Workspace, q.Id) + "/themes/" + url.PathEscape(one.Code)
	for i, text := range one.Texts {
		id := ""
		if i < len(one.Authors) { // the author of a text never changes, unlike its position
			sum := sha256.Sum256([]byte(one.Authors[i]))
			id = hex.EncodeToString(sum[:6])
		} else if i < len(one.TextNumbers) {
			id = strconv.Itoa(int(one.TextNumbers[i]))
		}
		x.Texts = append(x.Texts, pages.SourceText{ID: id, Text: text})
	}

	return nil
}

// focusGroupTexts loads the contributions to a focus group.
func (st *Site) focusGroupTexts(r *http.Request, x *themed) error {
	view, err := rpc.GetSession.Call(r.Context(), st.API, &apiv1.GetSessionRequest{
		Workspace: r.PathValue("workspace"), Session: x.session, WithoutLists: true, AtLeastSequence: minimumSequence(r),
	})
	if err != nil {
		return err
	}

	x.h = access.Target(&apiv1.GetSessionRequest{Workspace: r.PathValue("workspace"), Session: x.session})
	switch {
	case view.Session.Kind != eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP:
		return decider.Refuse("themes/no-texts")
	case view.Session.Phase != apiv1.SessionPhase_SESSION_PHASE_CLOSED:
		return decider.Refuse("themes/too-early")
	}

	x.Title, x.Recorded, x.sample = view.Session.Title, view.Themes, x.session
	x.Path = (&url.URL{Path: "/w/" + x.h.Workspace + "/s/" + x.session + "/themes"}).EscapedPath()
	for i, item := range view.Items {
		for from, more := uint32(0), true; more; more = from > 0 {
			page, err := rpc.ListContributions.Call(r.Context(), st.API, &apiv1.ListContributionsRequest{
				Workspace: x.h.Workspace, Item: item.Id, Session: x.session, From: from,
			})
			if err != nil {
				return err
			}

			for _, c := range page.Contributions {
				if c.Text != "" {
					id := strconv.Itoa(i+1) + "-" + strconv.Itoa(int(c.Number))
					x.Texts = append(x.Texts, pages.SourceText{ID: id, Text: c.Text})
				}
			}

			from = page.Next
		}
	}

	return nil
}

// themedBy adds what the reader has assigned, and what both people have after they finished.
func (st *Site) themedBy(r *http.Request, x *themed, put *peoplev1.Coded, finish bool) (err error) {
	x.coding, err = rpc.CallPeople(r.Context(), st.API, peoplecall.Theming, &peoplev1.CodingRequest{
		Account: x.Account, Workspace: x.h.Workspace, Sample: x.sample, Put: put, Finish: finish,
	})
	return err
}

// ThemesPage shows the current step.
func (st *Site) ThemesPage(w http.ResponseWriter, r *http.Request) error {
	x, err := st.themedTexts(r)
	if err == nil {
		err = st.themedBy(r, &x, nil, false)
	}

	if err != nil {
		return err
	}

	at, err := strconv.Atoi(r.URL.Query().Get("text"))
	if err != nil {
		at = 0
	}

	return st.showThemes(w, r, &x, at-1, "", r.URL.Query())
}

// showThemes shows the current step, with the problem and the fields of a refused form.
func (st *Site) showThemes(
	w http.ResponseWriter, r *http.Request, x *themed, at int, problem string, form url.Values,
) error {
	lang, status := access.PageLanguage(w, r), http.StatusOK
	var page pages.Themes
	switch both := x.coding.Compared; {
	case x.Recorded != nil && problem == "" && !form.Has("change") && !form.Has("alike"):
		page = pages.ThemesKept(lang, x.ThemeSource, len(both) > 1 && x.records())
	case len(both) > 1:
		alike := form["alike"]
		page = pages.ThemesCompared(lang, x.ThemeSource, x.Compare(both, alike), alike, form, x.records())
	case x.coding.Own.GetFinishedAt() != nil:
		page = pages.ThemesWaiting(lang, access.FromContext(r.Context()).Base, x.ThemeSource)
	default:
		page = pages.ThemesToAssign(lang, x.ThemeSource, x.coding.Own, at, form.Get("new"))
	}

	if page.Problem = problem; problem != "" {
		status = http.StatusUnprocessableEntity
	}

	page.Command = uuid.Must(uuid.NewV7()).String()
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.ThemesPage(b, page) })
}

// records reports whether the reader may record the list: one of the two people, or a facilitator.
func (x *themed) records() bool { return x.coding.Own.GetFinishedAt() != nil || x.Facilitates(x.h) }

// TakeThemes assigns a theme, ends the assignment, or records the list.
func (st *Site) TakeThemes(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, answersFormBytes)
	if err != nil {
		return err
	}

	x, err := st.themedTexts(r)
	if err == nil {
		err = st.themedBy(r, &x, nil, false)
	}

	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	at := slices.IndexFunc(x.Texts, func(t pages.SourceText) bool { return t.ID == form.Get("text") })
	var put *peoplev1.Coded
	switch do := form.Get("do"); {
	case do == "record":
		return st.recordThemes(w, r, &x, form)
	case do == "finish" && x.Missing(x.coding.Own):
		return st.showThemes(w, r, &x, -1, pages.Say(lang, "page/themes-not-all"), url.Values{})
	case do == "finish":
	case at < 0:
		return st.showThemes(w, r, &x, -1, pages.Say(lang, "page/stale"), url.Values{})
	case do == "leave":
		put = &peoplev1.Coded{Decision: x.Texts[at].ID, Role: pages.NotJudged}
	default:
		theme := typed.Line(form.Get("new"))
		if theme == "" {
			theme = form.Get("theme")
		}
		put = &peoplev1.Coded{Decision: x.Texts[at].ID, Role: "theme", Reason: theme}
	}

	if err := st.themedBy(r, &x, put, put == nil); err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		if err := st.themedBy(r, &x, nil, false); err != nil {
			return err
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showThemes(w, r, &x, at, st.Replies.SentenceFor(refusal, lang), form)
	}

	http.Redirect(w, r, x.Path, http.StatusSeeOther)
	return nil
}

// recordThemes records the list on which both people agreed.
func (st *Site) recordThemes(w http.ResponseWriter, r *http.Request, x *themed, form url.Values) error {
	lang := access.PageLanguage(w, r)
	if len(x.coding.Compared) < 2 || !x.records() {
		return decider.Refuse("gateway/not-permitted", "method", "RecordThemes")
	}

	c := x.Compare(x.coding.Compared, form["alike"])
	discussed, whole := pages.Discussed(c, form)
	if !whole {
		return st.showThemes(w, r, x, -1, pages.Say(lang, "page/themes-undiscussed"), form)
	}

	id, whole := pages.CommandID(form.Get("command"), x.sample, form.Encode())
	if !whole {
		return st.showThemes(w, r, x, -1, pages.Say(lang, "page/stale"), form)
	}

	themes := &commandv1.NewThemes{Agreement: pages.CoderAgreement(c.Agreement)}
	for _, t := range c.Count(discussed) {
		themes.List = append(themes.List, &commandv1.NewTheme{Text: rpc.ClearText(t.Theme), Texts: uint32(t.Texts)})
	}

	cmd := &commandv1.Command{Id: id, Actor: x.Actor(x.h), Correlation: bus.Correlation(r.Context())}
	if x.session != "" {
		cmd.Of = &commandv1.Command_RecordGroupThemes{RecordGroupThemes: &commandv1.RecordGroupThemes{
			Workspace: x.h.Workspace, Session: x.session, Themes: themes,
		}}
	} else {
		cmd.Of = &commandv1.Command_RecordThemes{RecordThemes: &commandv1.RecordThemes{
			Workspace: x.h.Workspace, Questionnaire: x.questionnaire, Question: x.question, Themes: themes,
		}}
	}

	receipt, err := st.API.Send(r.Context(), x.h.Workspace, cmd)
	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showThemes(w, r, x, -1, st.Replies.SentenceFor(refusal, lang), form)
	}

	http.Redirect(w, r, pageAtSequence(x.Path, receipt.GetSequence()), http.StatusSeeOther)
	return nil
}

// ThemeTextsFile returns the texts as a numbered file.
func (st *Site) ThemeTextsFile(w http.ResponseWriter, r *http.Request) error {
	x, err := st.themedTexts(r)
	if err != nil {
		return err
	}
	reply.SetAttachment(w, x.sample+"-texts", "txt")
	reply.WriteBytes(w, http.StatusOK, "text/plain; charset=utf-8", pages.NumberedTexts(x.Texts))
	return nil
}
