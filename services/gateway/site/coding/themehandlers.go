package coding

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
	"tavolo/services/gateway/site/questionnaires"
)

// Only these handlers send the commands that record a list of themes, because only they know that two people have
// finished, and how well they agreed.

// themeRequest is the state of one request about the themes in the answers to a question, or in a focus group.
type themeRequest struct {
	ThemeSource
	group access.InitiativeRef
	// sample identifies the texts for the people service. The other three identify them in the record.
	sample, questionnaire, question, session string
	// stored has the reader's assignments and, once both people have finished, those of both.
	stored *peoplev1.CodingResponse
}

// loadTexts loads the texts of a request as the caller may read them.
func loadTexts(r *site.Request) (*themeRequest, error) {
	if r.Caller().Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	texts := &themeRequest{session: r.PathValue("session"), question: r.PathValue("question")}
	texts.group = r.InitiativeOf(cmp.Or(texts.session, r.PathValue("questionnaire")))
	load := texts.loadAnswers
	if texts.session != "" {
		load = texts.loadContributions
	}
	if err := load(r); err != nil {
		return nil, err
	}
	if r.Caller().GrantIn(texts.group) < apiv1.Grant_GRANT_TAKE_PART {
		return nil, site.NotPermitted(&commandv1.RecordThemes{})
	}

	texts.File = texts.Path + "/texts.txt"
	if r.Caller().Facilitates(texts.group) {
		query := url.Values{"themes": {texts.questionnaire + texts.session}, "question": {texts.question}}
		newForm := doc.InitiativeAddress(r.Workspace(), texts.group.Initiative, "/questions/new")
		texts.QuestionnaireAddress = newForm + "?" + query.Encode()
	}

	return texts, nil
}

// loadAnswers loads the released answers to a question.
func (t *themeRequest) loadAnswers(r *site.Request) error {
	view, _, err := questionnaires.Load(r, r.MinSequence())
	if err != nil {
		return err
	}

	index := slices.IndexFunc(view.Questions, func(question *apiv1.QuestionView) bool {
		return question.Code == t.question
	})
	if index < 0 || view.Questions[index].Kind != eventv1.QuestionKind_QUESTION_KIND_TEXT {
		return decider.Refuse("themes/no-texts")
	}
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return decider.Refuse("themes/too-early")
	}

	question := view.Questions[index]
	t.questionnaire, t.sample = view.Id, view.Id+":"+question.Code
	t.Title, t.Recorded = question.Text, question.Themes
	t.Path = doc.QuestionnaireAddress(r.Workspace(), view.Id) + "/themes/" + url.PathEscape(question.Code)

	for i, text := range question.Texts {
		id := ""
		if i < len(question.Authors) { // the author of a text never changes, unlike its position
			sum := sha256.Sum256([]byte(question.Authors[i]))
			id = hex.EncodeToString(sum[:6])
		} else if i < len(question.TextNumbers) {
			id = doc.Itoa(question.TextNumbers[i])
		}
		t.Texts = append(t.Texts, SourceText{ID: id, Text: text})
	}

	return nil
}

// loadContributions loads the contributions to a focus group.
func (t *themeRequest) loadContributions(r *site.Request) error {
	view, err := rpc.GetSession.Call(r.Context(), r.API, &apiv1.GetSessionRequest{
		Workspace: r.Workspace(), Session: t.session, WithoutLists: true, AtLeastSequence: r.MinSequence(),
	})
	switch {
	case err != nil:
		return err
	case view.Session.Kind != eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP:
		return decider.Refuse("themes/no-texts")
	case view.Session.Phase != apiv1.SessionPhase_SESSION_PHASE_CLOSED:
		return decider.Refuse("themes/too-early")
	}

	t.sample = t.session
	t.Title, t.Recorded = view.Session.Title, view.Themes
	t.Path = doc.SessionAddress(r.Workspace(), t.session) + "/themes"

	for i, item := range view.Items {
		contributions, err := site.LoadContributions(r, rpc.ListContributions.Call, item.Id, t.session)
		if err != nil {
			return err
		}
		for _, contribution := range contributions {
			if contribution.Text != "" {
				t.Texts = append(t.Texts, SourceText{
					ID: doc.Itoa(i+1) + "-" + doc.Itoa(contribution.Number), Text: contribution.Text,
				})
			}
		}
	}

	return nil
}

// sync stores assignment unless it is nil, ends the reader's work if finish is set, and then reloads t.stored.
func (t *themeRequest) sync(r *site.Request, assignment *peoplev1.Coded, finish bool) (err error) {
	t.stored, err = rpc.CallPeople(r.Context(), r.API, peoplecall.Theming, &peoplev1.CodingRequest{
		Account: r.Caller().Account, Workspace: r.Workspace(), Sample: t.sample, Put: assignment, Finish: finish,
	})
	return err
}

// loadTheming loads the texts of a request and the themes assigned to them.
func loadTheming(r *site.Request) (*themeRequest, error) {
	texts, err := loadTexts(r)
	if err != nil {
		return nil, err
	}
	return texts, texts.sync(r, nil, false)
}

// mayRecord reports whether the reader may record the list: one of the two people, or a facilitator.
func (t *themeRequest) mayRecord(r *site.Request) bool {
	return t.stored.Own.GetFinishedAt() != nil || r.Caller().Facilitates(t.group)
}

func showThemes(r *site.Request) error {
	texts, err := loadTheming(r)
	if err != nil {
		return err
	}

	number, err := strconv.Atoi(r.URL.Query().Get("text"))
	if err != nil {
		number = 0
	}

	return texts.show(r, number-1, "", r.URL.Query())
}

// show shows the current step, with the problem and the fields of a refused form. index is that of the text to assign
// a theme to, or -1 for the first one without a theme.
func (t *themeRequest) show(r *site.Request, index int, problem string, form url.Values) error {
	var page Themes
	codings, alike := t.stored.Compared, form["alike"]
	switch {
	case t.Recorded != nil && problem == "" && !form.Has("change") && !form.Has("alike"):
		page = recordedThemesPage(r.Locale(), t.ThemeSource, len(codings) > 1 && t.mayRecord(r))
	case len(codings) > 1:
		page = comparisonPage(r.Locale(), t.ThemeSource, t.Compare(codings, alike), alike, form, t.mayRecord(r))
	case t.stored.Own.GetFinishedAt() != nil:
		page = waitingPage(r.Locale(), r.Visit().Base, t.ThemeSource)
	default:
		page = assignThemesPage(r.Locale(), t.ThemeSource, t.stored.Own, index, form.Get("new"))
	}

	page.Problem, page.Command = problem, site.NewFormID()
	if problem != "" {
		return r.Show(http.StatusUnprocessableEntity, page)
	}
	return r.Show(http.StatusOK, page)
}

// takeThemesForm assigns a theme, ends the assignment, or records the list.
func takeThemesForm(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	texts, err := loadTheming(r)
	if err != nil {
		return err
	}

	index := slices.IndexFunc(texts.Texts, func(text SourceText) bool { return text.ID == form.Get("text") })
	var assignment *peoplev1.Coded
	act := form.Get("do")
	switch {
	case act == "record":
		return texts.record(r, form)
	case act == "finish" && texts.hasUnassignedText(texts.stored.Own):
		return texts.show(r, -1, r.Say("page/themes-not-all"), url.Values{})
	case act == "finish": // no assignment
	case index < 0:
		return texts.show(r, -1, r.Say("page/stale"), url.Values{})
	case act == "leave":
		assignment = &peoplev1.Coded{Decision: texts.Texts[index].ID, Role: notJudged}
	default:
		theme := cmp.Or(typed.Line(form.Get("new")), form.Get("theme"))
		assignment = &peoplev1.Coded{Decision: texts.Texts[index].ID, Role: "theme", Reason: theme}
	}

	finish := assignment == nil
	if err := texts.sync(r, assignment, finish); err != nil {
		return r.Explain(err, http.StatusUnprocessableEntity, func(_ int, problem string) error {
			if err := texts.sync(r, nil, false); err != nil {
				return err
			}
			return texts.show(r, index, problem, form)
		})
	}

	return r.Redirect(texts.Path)
}

func (t *themeRequest) record(r *site.Request, form url.Values) error {
	if len(t.stored.Compared) < 2 || !t.mayRecord(r) {
		return site.NotPermitted(&commandv1.RecordThemes{})
	}

	comparison := t.Compare(t.stored.Compared, form["alike"])
	discussed, complete := discussedThemes(comparison, form)
	if !complete {
		return t.show(r, -1, r.Say("page/themes-undiscussed"), form)
	}
	id, valid := forms.CommandID(form.Get("command"), t.sample, form.Encode())
	if !valid {
		return t.show(r, -1, r.Say("page/stale"), form)
	}

	themes := &commandv1.NewThemes{Agreement: coderAgreement(comparison.Agreement)}
	for _, count := range comparison.Count(discussed) {
		themes.List = append(themes.List, &commandv1.NewTheme{Text: rpc.ClearText(count.Theme), Texts: uint32(count.Texts)})
	}

	command := r.NewCommand(id, r.Caller().Actor(t.group))
	if t.session != "" {
		command.Of = &commandv1.Command_RecordGroupThemes{RecordGroupThemes: &commandv1.RecordGroupThemes{
			Workspace: r.Workspace(), Session: t.session, Themes: themes,
		}}
	} else {
		command.Of = &commandv1.Command_RecordThemes{RecordThemes: &commandv1.RecordThemes{
			Workspace: r.Workspace(), Questionnaire: t.questionnaire, Question: t.question, Themes: themes,
		}}
	}

	receipt, err := r.API.Send(r.Context(), r.Workspace(), command)
	if err != nil {
		return r.Explain(err, http.StatusUnprocessableEntity, func(_ int, problem string) error {
			return t.show(r, -1, problem, form)
		})
	}

	return r.RedirectAfter(receipt, t.Path)
}

// downloadTexts serves the texts as a numbered file.
func downloadTexts(r *site.Request) error {
	texts, err := loadTexts(r)
	if err != nil {
		return err
	}
	return r.Download(texts.sample+"-texts", "txt", "text/plain; charset=utf-8", numberedTexts(texts.Texts))
}
