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

// The commands that record a list of themes have no API method. Only these handlers send them, because only they can
// verify that two people have finished coding and compute how well they agreed.

// themeRequest holds the data for one request to the page on which people assign themes to texts (thematic coding). The
// texts are either the free-text answers to a question or the contributions in a focus group.
type themeRequest struct {
	ThemeSource
	group access.InitiativeRef
	// codingID is the key under which the people service stores the themes assigned to these texts.
	codingID string
	// questionnaire and question identify the question, if the texts are free-text answers.
	questionnaire, question string
	// session is the id of the meeting, if the texts are contributions in a focus group.
	session string
	// codings contains the themes that the current user assigned. Once two people have finished, it also contains both
	// people's codings for comparison.
	codings *peoplev1.CodingResponse
}

// loadTexts loads the texts to which themes are assigned, from the question or the focus group in the request's URL.
// The caller must be allowed to take part in the group.
func loadTexts(r *site.Request) (*themeRequest, error) {
	if r.Caller().Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	request := &themeRequest{session: r.PathValue("session"), question: r.PathValue("question")}
	request.group = r.InitiativeOf(cmp.Or(request.session, r.PathValue("questionnaire")))
	load := request.loadAnswers
	if request.session != "" {
		load = request.loadContributions
	}
	if err := load(r); err != nil {
		return nil, err
	}
	if r.Caller().GrantIn(request.group) < apiv1.Grant_GRANT_TAKE_PART {
		return nil, site.NotPermitted(&commandv1.RecordThemes{})
	}

	request.DownloadPath = request.Path + "/texts.txt"
	if r.Caller().Facilitates(request.group) {
		// Facilitators get a link that creates a questionnaire from the themes.
		sourceID := request.questionnaire + request.session // only one of the two is set
		query := url.Values{"themes": {sourceID}, "question": {request.question}}
		newQuestionnairePath := doc.InitiativeAddress(r.Workspace(), request.group.Initiative, "/questions/new")
		request.QuestionnaireAddress = newQuestionnairePath + "?" + query.Encode()
	}

	return request, nil
}

// loadAnswers loads the free-text answers to the question in the URL, so that themes can be assigned to them. The
// questionnaire must be closed.
func (t *themeRequest) loadAnswers(r *site.Request) error {
	questionnaire, _, err := questionnaires.Load(r, r.MinSequence())
	if err != nil {
		return err
	}

	index := slices.IndexFunc(questionnaire.Questions, func(question *apiv1.QuestionView) bool {
		return question.Code == t.question
	})
	if index < 0 || questionnaire.Questions[index].Kind != eventv1.QuestionKind_QUESTION_KIND_TEXT {
		return decider.Refuse("themes/no-texts")
	}
	if questionnaire.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return decider.Refuse("themes/too-early")
	}

	question := questionnaire.Questions[index]

	t.questionnaire, t.codingID = questionnaire.Id, questionnaire.Id+":"+question.Code
	t.Title, t.Recorded = question.Text, question.Themes
	t.Path = doc.QuestionnaireAddress(r.Workspace(), questionnaire.Id) + "/themes/" + url.PathEscape(question.Code)

	for i, text := range question.Texts {
		id := ""                       // must not depend on i, because positions change when an answer is deleted
		if i < len(question.Authors) { // named answer: use a short hash of the author
			authorHash := sha256.Sum256([]byte(question.Authors[i]))
			id = hex.EncodeToString(authorHash[:6])
		} else if i < len(question.TextNumbers) { // anonymous answer: use its permanent number
			id = doc.Itoa(question.TextNumbers[i])
		}
		t.Texts = append(t.Texts, SourceText{ID: id, Text: text})
	}

	return nil
}

// loadContributions loads what was said in the meeting t.session, so that themes can be assigned to it. The meeting
// must be a focus group that has ended.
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

	t.codingID = t.session
	t.Title, t.Recorded = view.Session.Title, view.Themes
	t.Path = doc.SessionAddress(r.Workspace(), t.session) + "/themes"

	for i, item := range view.Items {
		contributions, err := site.LoadContributions(r, rpc.ListContributions.Call, item.Id, t.session)
		if err != nil {
			return err
		}
		for _, contribution := range contributions {
			if contribution.Text != "" {
				id := doc.Itoa(i+1) + "-" + doc.Itoa(contribution.Number) // "2-5" is contribution 5 to agenda item 2
				t.Texts = append(t.Texts, SourceText{ID: id, Text: contribution.Text})
			}
		}
	}

	return nil
}

// saveAndReload saves the theme that the user assigned to a text, and reloads all assignments into t.codings. If
// assignment is nil, no theme is saved. If finish is true, it marks the user's work as complete.
func (t *themeRequest) saveAndReload(r *site.Request, assignment *peoplev1.Coded, finish bool) (err error) {
	t.codings, err = rpc.CallPeople(r.Context(), r.API, peoplecall.Theming, &peoplev1.CodingRequest{
		Account: r.Caller().Account, Workspace: r.Workspace(), Sample: t.codingID, Put: assignment, Finish: finish,
	})
	return err
}

// loadCodings loads the themes that were assigned so far into t.codings.
func (t *themeRequest) loadCodings(r *site.Request) error {
	return t.saveAndReload(r, nil, false) // saves nothing
}

// loadTextsAndThemes loads the texts that the request's URL refers to, and the themes assigned to them so far.
func loadTextsAndThemes(r *site.Request) (*themeRequest, error) {
	request, err := loadTexts(r)
	if err != nil {
		return nil, err
	}
	return request, request.loadCodings(r)
}

// mayRecord reports whether the current user may save the final list of themes. That is allowed to facilitators, and to
// a user who has finished assigning themes.
func (t *themeRequest) mayRecord(r *site.Request) bool {
	return t.codings.Own.GetFinishedAt() != nil || r.Caller().Facilitates(t.group)
}

// showThemes serves the page on which people assign themes to texts. ?text= selects a text by its one-based number.
func showThemes(r *site.Request) error {
	request, err := loadTextsAndThemes(r)
	if err != nil {
		return err
	}

	textIndex := nextUnassignedText
	if number, err := strconv.Atoi(r.URL.Query().Get("text")); err == nil {
		textIndex = number - 1
	}
	return request.show(r, textIndex, "", r.URL.Query())
}

// nextUnassignedText is passed instead of a text's index to select the first text that has no theme yet.
const nextUnassignedText = -1

// show renders the current step of thematic coding, in which two people (coders) independently assign a theme to each
// text. The steps are: assign themes, wait for the second coder, compare, and view the recorded result. index selects
// the text to assign a theme to. problem and form are the error message and the values of a rejected form.
func (t *themeRequest) show(r *site.Request, index int, problem string, form url.Values) error {
	var page Themes
	codings := t.codings.Compared
	bothFinished := len(codings) > 1
	mergedPairs := form["alike"] // pairs of themes that the coders marked as synonyms
	isRevising := problem != "" || form.Has("change") || form.Has("alike")
	switch {
	case t.Recorded != nil && !isRevising:
		page = recordedThemesPage(r.Locale(), t.ThemeSource, bothFinished && t.mayRecord(r))
	case bothFinished:
		comparison := t.Compare(codings, mergedPairs)
		page = comparisonPage(r.Locale(), t.ThemeSource, comparison, mergedPairs, form, t.mayRecord(r))
	case t.codings.Own.GetFinishedAt() != nil:
		page = waitingPage(r.Locale(), r.Visit().Base, t.ThemeSource)
	default:
		page = assignThemesPage(r.Locale(), t.ThemeSource, t.codings.Own, index, form.Get("new"))
	}

	page.Problem, page.Command = problem, site.NewFormID()
	if problem != "" {
		return r.Show(http.StatusUnprocessableEntity, page)
	}
	return r.Show(http.StatusOK, page)
}

// handleThemesForm handles the forms of the themes page, which assign a theme to a text, finish the user's coding, or
// record the final list of themes.
func handleThemesForm(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	request, err := loadTextsAndThemes(r)
	if err != nil {
		return err
	}

	textIndex := slices.IndexFunc(request.Texts, func(text SourceText) bool { return text.ID == form.Get("text") })
	// Coded was designed for judging decisions. Here its field Decision holds the text's id, and Reason holds the theme.
	var assignment *peoplev1.Coded
	action := form.Get("do")
	switch {
	case action == "record":
		return request.recordThemes(r, form)
	case action == "finish":
		if request.hasUnassignedText(request.codings.Own) {
			return request.show(r, nextUnassignedText, r.Say("page/themes-not-all"), url.Values{})
		}
	case textIndex < 0: // the text no longer exists
		return request.show(r, nextUnassignedText, r.Say("page/stale"), url.Values{})
	case action == "leave": // the user gives this text no theme
		assignment = &peoplev1.Coded{Decision: request.Texts[textIndex].ID, Role: notJudged}
	default:
		theme := cmp.Or(typed.Line(form.Get("new")), form.Get("theme")) // a newly typed theme, or else the selected one
		assignment = &peoplev1.Coded{Decision: request.Texts[textIndex].ID, Role: "theme", Reason: theme}
	}

	finish := action == "finish"
	if err := request.saveAndReload(r, assignment, finish); err != nil {
		return r.Explain(err, http.StatusUnprocessableEntity, func(_ int, problem string) error {
			if err := request.loadCodings(r); err != nil {
				return err
			}
			return request.show(r, textIndex, problem, form)
		})
	}

	return r.Redirect(request.Path)
}

// recordThemes writes the final list of themes to the event log, with a measure of how well the two coders agreed. If
// the coders gave a text different themes, the form must choose its final theme.
func (t *themeRequest) recordThemes(r *site.Request, form url.Values) error {
	if len(t.codings.Compared) < 2 || !t.mayRecord(r) {
		return site.NotPermitted(&commandv1.RecordThemes{})
	}

	comparison := t.Compare(t.codings.Compared, form["alike"]) // "alike" lists the themes to merge as synonyms
	resolvedThemes, complete := parseResolvedThemes(comparison, form)
	if !complete {
		return t.show(r, nextUnassignedText, r.Say("page/themes-undiscussed"), form)
	}
	commandID, isFormIDValid := forms.CommandID(form.Get("command"), t.codingID, form.Encode())
	if !isFormIDValid {
		return t.show(r, nextUnassignedText, r.Say("page/stale"), form)
	}

	themes := &commandv1.NewThemes{Agreement: coderAgreement(comparison.Agreement)}
	for _, count := range comparison.Count(resolvedThemes) {
		themes.List = append(themes.List, &commandv1.NewTheme{Text: rpc.ClearText(count.Theme), Texts: uint32(count.Texts)})
	}

	command := r.NewCommand(commandID, r.Caller().Actor(t.group))
	if t.session != "" { // the texts come from a focus group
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
			return t.show(r, nextUnassignedText, problem, form)
		})
	}

	return r.RedirectAfter(receipt, t.Path)
}

// downloadTexts serves the texts to which themes are assigned as a plain text file, with a number before each text.
func downloadTexts(r *site.Request) error {
	request, err := loadTexts(r)
	if err != nil {
		return err
	}
	return r.Download(request.codingID+"-texts", "txt", "text/plain; charset=utf-8", numberedTexts(request.Texts))
}
