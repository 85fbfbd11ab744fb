package site

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// The questions as respondents see them, one a page. The server stores no half-finished answers: each page carries them
// along, and the last one sends them. A cookie marks the device of a respondent without a seat. It is unrelated to signing
// in, and the id in the box is a MAC of it.

const (
	respondentCookie = "tavolo-asked"
	// guestMark is a part of the cookie: the respondent is another person than the one who is signed in.
	guestMark = "guest"
	// respondentCookieAge is the lifetime of the cookie in seconds: the longest time that a questionnaire is open.
	respondentCookieAge = int(questionnaire.OpenFor / time.Second)
)

// respondent is the state of one request to the questions.
type respondent struct {
	workspace string
	q         *apiv1.QuestionnaireView
	// id is the pseudonym of a participant, or the id of a device. seated reports that it is a participant's.
	id     string
	seated bool
	// device is the id in the cookie. done reports that this respondent has sent answers from this device.
	device      string
	done, guest bool
	// code is the code on paper with which the respondent answers, as typed, or "".
	code string
}

// respondentOf loads the questions for the reader. A wrong link and an unknown questionnaire get the same refusal.
func (st *Site) respondentOf(w http.ResponseWriter, r *http.Request, at uint64) (*respondent, error) {
	p := &respondent{workspace: r.PathValue("workspace")}
	id, unknown := r.PathValue("questionnaire"), decider.Refuse("gateway/ask-link")
	mark := ""
	req := &apiv1.ListQuestionnairesRequest{Workspace: p.workspace, Questionnaire: id, AtLeastSequence: at}
	all, err := rpc.ListQuestionnaires.Unredacted(r.Context(), st.API, req)

	switch {
	case err != nil && reply.IsTemporary(st.Replies.RefusalFor(r.Context(), err).Code):
		return nil, err
	case err != nil || len(all.Questionnaires) == 0:
		return nil, unknown
	}

	p.q = all.Questionnaires[0]
	if cookie, err := r.Cookie(respondentCookie); err == nil {
		parts := append(strings.Split(cookie.Value, "."), "", "")
		p.device, p.guest, mark = parts[0], parts[1] == guestMark, parts[2]
	}

	if len(p.device) < access.SecretBytes {
		p.device, p.guest, mark = access.NewSecret(access.SecretBytes), false, ""
		p.remember(w, r)
	}

	c := access.CallerFrom(r.Context())
	initiative, _, _ := strings.Cut(id, ":")
	h := access.InitiativeRef{Workspace: p.workspace, Initiative: initiative}
	if c.GrantIn(h) >= apiv1.Grant_GRANT_TAKE_PART && !p.guest {
		p.id, p.seated = c.ParticipantIn(h), c.ParticipantIn(h) != ""
	}

	byLink := p.q.Respondents == eventv1.Respondents_RESPONDENTS_LINK
	switch linked := p.q.Link != "" && subtle.ConstantTimeCompare([]byte(p.q.Link), []byte(r.PathValue("link"))) == 1; {
	case byLink && !linked:
		return nil, unknown
	case byLink && p.id == "":
		mac := hmac.New(sha256.New, []byte(p.device))
		mac.Write([]byte(p.workspace + "\n" + id))
		p.id = base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
	case !byLink && !c.Authenticated():
		return nil, decider.Refuse("account/signed-out")
	case !byLink && p.id == "":
		return nil, unknown
	}

	p.done = mark != "" && mark == p.mark()
	return p, nil
}

// mark returns the part of the cookie that says who has sent answers from this device.
func (p *respondent) mark() string {
	mac := hmac.New(sha256.New, []byte(p.device))
	mac.Write([]byte("done\n" + p.id))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:6])
}

// remember sets the cookie, which only the pages of this questionnaire get.
func (p *respondent) remember(w http.ResponseWriter, r *http.Request) {
	value := p.device + "."
	if p.guest {
		value += guestMark
	}
	if p.done {
		value += "." + p.mark()
	}

	path := (&url.URL{Path: "/ask/" + r.PathValue("workspace") + "/" + r.PathValue("questionnaire")}).EscapedPath()
	http.SetCookie(w, &http.Cookie{
		Name: respondentCookie, Value: value, Path: path, MaxAge: respondentCookieAge, HttpOnly: true,
		SameSite: http.SameSiteLaxMode,
		Secure:   access.FromContext(r.Context()).Secure,
	})
}

// AskPage shows a respondent the first question, or the result after the close.
func (st *Site) AskPage(w http.ResponseWriter, r *http.Request) error {
	p, err := st.respondentOf(w, r, minimumSequence(r))
	if err != nil {
		return err
	}

	lang, over := access.PageLanguage(w, r), p.q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	switch {
	case over && p.q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
		// where the names are narrowed
		http.Redirect(w, r, pages.QuestionnaireAddress(p.workspace, p.q.Id), http.StatusSeeOther)
		return nil
	case over:
		page := pages.ResultPage(lang, p.q, nil)
		if p.seated {
			page.LinkToSession(lang, p.workspace, p.q)
		}
		return st.showQuestionnairePage(w, r, http.StatusOK, page)
	}

	given, err := st.earlierAnswers(r.Context(), p, minimumSequence(r))
	if err != nil {
		return err
	}

	if p.q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		p.done = len(given) > 0 // the answers may come from another device, or be withdrawn there
	}
	if p.done {
		return st.showQuestionnairePage(w, r, http.StatusOK, p.thanks(lang, given))
	}

	if asked, err := st.isAsked(r.Context(), p); err != nil {
		return err
	} else if !asked {
		page := pages.NotHerePage(lang, p.q)
		page.LinkToSession(lang, p.workspace, p.q)
		return st.showQuestionnairePage(w, r, http.StatusForbidden, page)
	}

	return st.showQuestionnairePage(w, r, http.StatusOK, st.question(r.Context(), lang, p, 0, nil))
}

// isAsked reports whether the rules accept the answers of a participant, who would otherwise learn only after the last
// question that they do not.
func (st *Site) isAsked(ctx context.Context, p *respondent) (bool, error) {
	if p.q.Respondents == eventv1.Respondents_RESPONDENTS_LINK {
		return true, nil
	}

	initiative, _, _ := strings.Cut(p.q.Id, ":")

	req := &apiv1.AwaitedAnswersRequest{Workspace: p.workspace, Initiative: initiative, Participant: p.id}
	awaited, err := rpc.AwaitedAnswers.Unredacted(ctx, st.API, req)

	return slices.ContainsFunc(awaited.Questionnaires, func(a *apiv1.AwaitedAnswers) bool {
		return a.Questionnaire == p.q.Id
	}), err
}

// earlierAnswers returns the answers that a respondent has already given, as fields of the form. Answers without names
// cannot be read, so there are none.
func (st *Site) earlierAnswers(ctx context.Context, p *respondent, at uint64) (url.Values, error) {
	if p.q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return nil, nil
	}

	own, err := rpc.OwnAnswers.Unredacted(ctx, st.API, &apiv1.OwnAnswersRequest{
		Workspace: p.workspace, Questionnaire: p.q.Id, Respondent: p.id, AtLeastSequence: at,
	})

	return pages.GivenAnswers(own.Answers), err
}

// organisation returns the name of the organisation for which a respondent answers, or "".
func (p *respondent) organisation() string {
	for _, r := range p.q.Recipients {
		if r.Respondent == p.id {
			return r.Organisation
		}
	}
	return ""
}

// thanks returns the page after the answers were sent.
func (p *respondent) thanks(lang string, given url.Values) pages.QuestionnairePage {
	page := pages.ThanksPage(lang, p.q.ClosesAt, p.q.Title)
	if p.q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && p.done {
		if _, page.Missing = pages.FirstMissing(p.q, given); page.Missing > 0 {
			page.Says = append(page.Says, pages.Say(lang, "page/ask-stopped"))
		}
	}

	page.Others, page.Code = p.q.Respondents == eventv1.Respondents_RESPONDENTS_LINK, p.code
	if !p.done {
		page.Says[0] = pages.Say(lang, "page/ask-withdrawn")
	}
	if p.seated || p.code != "" {
		page.WarnOfRestore(lang, p.q)
	}
	if p.seated {
		page.LinkToSession(lang, p.workspace, p.q)
	}

	return page
}

// question returns the page with a question, and in a second round with its earlier result.
func (st *Site) question(
	ctx context.Context, lang string, p *respondent, at int, given url.Values,
) pages.QuestionnairePage {
	page := pages.QuestionPage(lang, p.q, at, given)
	if p.q.Repeats != "" {
		page.Earlier = st.earlierResult(ctx, lang, p, p.q.Questions[at].Text)
	}
	if page.Code = p.code; at == 0 && (p.seated || p.code != "") {
		page.WarnOfRestore(lang, p.q)
	}

	return page
}

// earlierResult returns the result of a question in the first round, which respondents of a second one read first. The
// facilitator may have changed the other questions, so the text identifies it. Without the result the questions still
// work, so errors are ignored.
func (st *Site) earlierResult(ctx context.Context, lang string, p *respondent, text string) []pages.QuestionResult {
	req := &apiv1.ListQuestionnairesRequest{Workspace: p.workspace, Questionnaire: p.q.Repeats}
	all, err := rpc.ListQuestionnaires.Unredacted(ctx, st.API, req)
	if err != nil || len(all.Questionnaires) == 0 {
		return nil
	}

	results := pages.ResultPage(lang, pages.WithoutNames(all.Questionnaires[0]), nil).Results
	results = slices.DeleteFunc(results, func(r pages.QuestionResult) bool { return r.Text != text })
	for i := range results { // phones have little space
		results[i].Options = slices.DeleteFunc(results[i].Options, func(o pages.OptionCount) bool {
			return o.People == 0 && o.All > 0
		})
	}

	return results
}

// TakeAnswers shows the next question, or sends the answers after the last one.
func (st *Site) TakeAnswers(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, answersFormBytes)
	if err != nil {
		return err
	}

	p, err := st.respondentOf(w, r, 0)
	if err != nil {
		return err
	}

	return st.takeAnswers(w, r, p, form)
}

func (st *Site) takeAnswers(w http.ResponseWriter, r *http.Request, p *respondent, form url.Values) error {
	if p.q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return decider.Refuse("questionnaire/not-open")
	}

	lang, here := access.PageLanguage(w, r), r.URL.EscapedPath()
	form.Del("code") // no question

	at, _ := strconv.Atoi(form.Get("at"))
	if at < 0 || at >= len(p.q.Questions) {
		return decider.Refuse("questionnaire/answer-malformed")
	}

	show := func(status, at int, problem string) error {
		page := st.question(r.Context(), lang, p, at, form)
		page.Problem = problem
		return st.showQuestionnairePage(w, r, status, page)
	}

	do := form.Get("do")
	switch do {
	case "change", "continue":
		given, err := st.earlierAnswers(r.Context(), p, 0)
		if err != nil {
			return err
		}

		for code, answers := range given {
			form[code] = answers
		}

		if do == "continue" {
			at, _ = pages.FirstMissing(p.q, form)
			return show(http.StatusOK, at, "")
		}

		return show(http.StatusOK, 0, "")
	case "other":
		p.device, p.done, p.guest = access.NewSecret(access.SecretBytes), false, true
		p.remember(w, r)
		http.Redirect(w, r, here, http.StatusSeeOther)
		return nil
	case "back":
		return show(http.StatusOK, max(0, pages.PreviousQuestion(p.q, at, form)), "")
	case "skip":
		form.Del(p.q.Questions[at].Code)
	case "withdraw":
		for _, q := range p.q.Questions {
			form.Del(q.Code)
		}
		at = len(p.q.Questions) - 1
	case "stop": // sends the answers so far
		if pages.AnswerProblem(lang, p.q.Questions[at], form) != "" {
			form.Del(p.q.Questions[at].Code)
		}
		at = len(p.q.Questions) - 1
	default:
		if problem := pages.AnswerProblem(lang, p.q.Questions[at], form); problem != "" {
			return show(http.StatusUnprocessableEntity, at, problem)
		}
	}

	if next := pages.NextQuestion(p.q, at, form); next < len(p.q.Questions) {
		return show(http.StatusOK, next, "")
	}

	answers := answersIn(p.q, form)
	if len(answers) == 0 && do != "withdraw" {
		return show(http.StatusUnprocessableEntity, 0, pages.Say(lang, "page/ask-lacks-all"))
	}

	id, whole := pages.CommandID(form.Get("command"), p.id, form.Encode())
	if !whole {
		return show(http.StatusUnprocessableEntity, at, pages.Say(lang, "page/stale"))
	}

	receipt, err := st.sendAnswers(r.Context(), p, answers, id)
	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return show(http.StatusConflict, at, st.Replies.SentenceFor(refusal, lang))
	}

	p.done = do != "withdraw"
	if p.code != "" {
		return st.showQuestionnairePage(w, r, http.StatusOK, p.thanks(lang, form))
	}

	p.remember(w, r)
	http.Redirect(w, r, pageAtSequence(r.URL.Path, receipt.GetSequence()), http.StatusSeeOther)
	return nil
}

// answersIn reads the answers of a form. It omits skipped questions, and those that other answers exclude.
func answersIn(q *apiv1.QuestionnaireView, form url.Values) (all []*commandv1.SecretAnswer) {
	for _, x := range q.Questions {
		given := form[x.Code]
		switch {
		case len(given) == 0 || !pages.IsAsked(x, form):
		case x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER:
			if number, ok := pages.ParseNumber(given[0]); ok {
				all = append(all, &commandv1.SecretAnswer{Question: x.Code, Number: &number})
			}
		case x.Kind != eventv1.QuestionKind_QUESTION_KIND_TEXT:
			all = append(all, &commandv1.SecretAnswer{Question: x.Code, Options: given})
		default:
			if text := strings.TrimSpace(typed.Text(given[0])); text != "" {
				all = append(all, &commandv1.SecretAnswer{Question: x.Code, Words: text})
			}
		}
	}

	return all
}

// sendAnswers records the answers. Respondents without a seat have no rights, so the link alone lets them answer.
func (st *Site) sendAnswers(
	ctx context.Context, p *respondent, answers []*commandv1.SecretAnswer, id string,
) (*commandv1.Receipt, error) {
	req := proto.Message(&commandv1.SubmitSecretAnswers{
		Workspace: p.workspace, Questionnaire: p.q.Id, Respondent: p.id, Answers: answers,
	})
	if p.q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		named := &commandv1.SubmitAnswers{Workspace: p.workspace, Questionnaire: p.q.Id, Respondent: p.id}
		for _, a := range answers {
			named.Answers = append(named.Answers, &commandv1.GivenAnswer{
				Question: a.Question, Options: a.Options, Text: rpc.ClearText(a.Words), By: p.id, Number: a.Number,
			})
		}
		req = named
	}

	if p.seated {
		return st.API.Command(ctx, req, id)
	}

	cmd := &commandv1.Command{
		Id: id, Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, Correlation: bus.Correlation(ctx),
	}
	if p.code != "" {
		cmd.Box = &commandv1.BoxWork{Code: hashTypedCode(p.code)}
	}

	switch c := req.(type) {
	case *commandv1.SubmitSecretAnswers:
		cmd.Of = &commandv1.Command_SubmitSecretAnswers{SubmitSecretAnswers: c}
	case *commandv1.SubmitAnswers: // the code was checked; only organisations answer with their name and a code
		if !questionnaire.IsOutside(p.id) {
			return nil, decider.Refuse("questionnaire/not-asked")
		}
		cmd.Box, cmd.Of = nil, &commandv1.Command_SubmitAnswers{SubmitAnswers: c}
	}

	return st.API.Send(ctx, p.workspace, cmd)
}
