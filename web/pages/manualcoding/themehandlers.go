package manualcoding

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/questionnaires"
)

// The commands that record a list of themes have no API method. Only these handlers send them, because only they can
// verify that two people have finished coding and compute how well they agreed.

// themeTask holds the state of the page on which two people independently assign themes to texts. The texts are either
// the free-text answers to a question or the contributions in a focus group.
type themeTask struct {
	ThemeSource
	group access.InitiativeRef
	// storageKey is the key under which the people service stores the themes assigned to these texts.
	storageKey string
	// questionnaire and question identify the question, if the texts are free-text answers.
	questionnaire, question string
	// session is the id of the meeting, if the texts are contributions in a focus group.
	session string
	// assignments contains the themes that the current user gave the texts (Own). Once two people have finished, it
	// also contains the themes that each of them gave (Compared).
	assignments *peoplev1.CodingResponse
}

func loadThemeTask(r *site.Request) (*themeTask, error) {
	if r.Caller().Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	task := &themeTask{session: r.PathValue("session"), question: r.PathValue("question")}
	task.group = r.InitiativeOf(cmp.Or(task.session, r.PathValue("questionnaire")))
	load := task.loadAnswers
	if task.session != "" {
		load = task.loadContributions
	}
	if err := load(r); err != nil {
		return nil, err
	}
	if r.Caller().GrantIn(task.group) < apiv1.Grant_GRANT_TAKE_PART {
		return nil, site.NotPermitted(&commandv1.RecordThemes{})
	}

	task.DownloadPath = task.Path + "/texts.txt"
	if r.Caller().Facilitates(task.group) {
		query := url.Values{"themes": {task.questionnaire + task.session}, "question": {task.question}}
		newQuestionnairePath := doc.InitiativeAddress(r.Workspace(), task.group.Initiative, "/questions/new")
		task.QuestionnaireAddress = newQuestionnairePath + "?" + query.Encode()
	}

	return task, nil
}

func (t *themeTask) loadAnswers(r *site.Request) error {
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

	t.questionnaire, t.storageKey = questionnaire.Id, questionnaire.Id+":"+question.Code
	t.Title, t.Recorded = question.Text, question.Themes
	t.Path = doc.QuestionnaireAddress(r.Workspace(), questionnaire.Id) + "/themes/" + url.PathEscape(question.Code)

	for i, text := range question.Texts {
		id := ""                       // a stable id; an answer's position changes when another answer is deleted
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

// The meeting must have ended. It must also be a focus group, because other meetings have no texts for this purpose.
func (t *themeTask) loadContributions(r *site.Request) error {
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

	t.storageKey = t.session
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

// syncAssignments saves the theme that the user assigned to a text, unless assignment is nil. It then loads all
// assignments from the people service into t.assignments. If finish is true, it marks the user's work as complete.
func (t *themeTask) syncAssignments(r *site.Request, assignment *peoplev1.Coded, finish bool) (err error) {
	t.assignments, err = r.API.CallPeople(r.Context(), peoplecall.Theming, &peoplev1.CodingRequest{
		Account: r.Caller().Account, Workspace: r.Workspace(), Sample: t.storageKey, Put: assignment, Finish: finish,
	})
	return err
}

func (t *themeTask) loadAssignments(r *site.Request) error {
	return t.syncAssignments(r, nil, false) // one call both saves and loads; these arguments save nothing
}

func loadTaskWithThemes(r *site.Request) (*themeTask, error) {
	task, err := loadThemeTask(r)
	if err != nil {
		return nil, err
	}
	return task, task.loadAssignments(r)
}

// mayRecord reports whether the current user may save the final list of themes. That is allowed to facilitators, and to
// a user who has finished assigning themes.
func (t *themeTask) mayRecord(r *site.Request) bool {
	return t.assignments.Own.GetFinishedAt() != nil || r.Caller().Facilitates(t.group)
}

func showThemes(r *site.Request) error {
	task, err := loadTaskWithThemes(r)
	if err != nil {
		return err
	}

	textIndex := nextUnassignedText
	if number, err := strconv.Atoi(r.URL.Query().Get("text")); err == nil {
		textIndex = number - 1
	}
	return task.show(r, textIndex, "", r.URL.Query())
}

// nextUnassignedText is passed instead of a text's index to select the first text that has no theme yet.
const nextUnassignedText = -1

// show renders the current step of the task in which two people independently assign a theme to each text. The steps
// are: assign themes, wait for the second person, compare, and view the recorded result. index selects the text to
// assign a theme to. problem and form are the error message and the values of a rejected form.
func (t *themeTask) show(r *site.Request, index int, problem string, form url.Values) error {
	var page ThemesPageData
	finishedWork := t.assignments.Compared
	twoPeopleFinished := len(finishedWork) > 1
	synonymPairs := form["alike"]
	isRevising := problem != "" || form.Has("change") || form.Has("alike")
	switch {
	case t.Recorded != nil && !isRevising:
		page = recordedThemesPage(r.Locale(), t.ThemeSource, twoPeopleFinished && t.mayRecord(r))
	case twoPeopleFinished:
		comparison := t.Compare(finishedWork, synonymPairs)
		page = comparisonPage(r.Locale(), t.ThemeSource, comparison, synonymPairs, form, t.mayRecord(r))
	case t.assignments.Own.GetFinishedAt() != nil:
		page = waitingPage(r.Locale(), r.AccessContext().Base, t.ThemeSource)
	default:
		page = assignThemesPage(r.Locale(), t.ThemeSource, t.assignments.Own, index, form.Get("new"))
	}

	page.Problem, page.Command = problem, site.NewFormID()
	if problem != "" {
		return r.Show(http.StatusUnprocessableEntity, page)
	}
	return r.Show(http.StatusOK, page)
}

func handleThemesForm(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	task, err := loadTaskWithThemes(r)
	if err != nil {
		return err
	}

	textIndex := slices.IndexFunc(task.Texts, func(text SourceText) bool { return text.ID == form.Get("text") })
	// A theme assignment reuses the message type Coded: the text's id goes into Decision, and the theme into Reason.
	var assignment *peoplev1.Coded
	action := form.Get("do")
	switch {
	case action == "record":
		return task.recordThemes(r, form)
	case action == "finish":
		if task.hasUnassignedText(task.assignments.Own) {
			return task.show(r, nextUnassignedText, r.Say("page/themes-not-all"), url.Values{})
		}
	case textIndex < 0:
		return task.show(r, nextUnassignedText, r.Say("page/stale"), url.Values{})
	case action == "leave":
		assignment = &peoplev1.Coded{Decision: task.Texts[textIndex].ID, Role: skippedMarker}
	default:
		theme := cmp.Or(usertext.Line(form.Get("new")), form.Get("theme"))
		assignment = &peoplev1.Coded{Decision: task.Texts[textIndex].ID, Role: "theme", Reason: theme}
	}

	if err := task.syncAssignments(r, assignment, action == "finish"); err != nil {
		return r.ShowFormError(err, http.StatusUnprocessableEntity, func(_ int, problem string) error {
			if err := task.loadAssignments(r); err != nil {
				return err
			}
			return task.show(r, textIndex, problem, form)
		})
	}

	return r.Redirect(task.Path)
}

// recordThemes writes the final list of themes to the event log. Two people have each assigned themes to the texts, and
// the event also says how well they agreed. Where they disagreed, the form must choose the text's final theme.
func (t *themeTask) recordThemes(r *site.Request, form url.Values) error {
	if len(t.assignments.Compared) < 2 || !t.mayRecord(r) {
		return site.NotPermitted(&commandv1.RecordThemes{})
	}

	themeComparison := t.Compare(t.assignments.Compared, form["alike"])
	resolvedThemes, complete := parseResolvedThemes(themeComparison, form)
	if !complete {
		return t.show(r, nextUnassignedText, r.Say("page/themes-undiscussed"), form)
	}

	themes := &commandv1.NewThemes{Agreement: agreementMessage(themeComparison.Agreement)}
	for _, count := range themeComparison.Count(resolvedThemes) {
		themes.List = append(themes.List, &commandv1.NewTheme{Text: rpc.ClearText(count.Theme), Texts: uint32(count.Texts)})
	}

	command := r.NewCommand("", r.Caller().Actor(t.group))
	if t.session != "" {
		command.Of = &commandv1.Command_RecordGroupThemes{RecordGroupThemes: &commandv1.RecordGroupThemes{
			Workspace: r.Workspace(), Session: t.session, Themes: themes,
		}}
	} else {
		command.Of = &commandv1.Command_RecordThemes{RecordThemes: &commandv1.RecordThemes{
			Workspace: r.Workspace(), Questionnaire: t.questionnaire, Question: t.question, Themes: themes,
		}}
	}

	return r.Submit(form, site.FormCommand{
		Send: r.Sender(r.Workspace(), command), Subject: t.storageKey, Input: form.Encode(), Next: t.Path,
		ShowProblem: func(_ int, problem string) error { return t.show(r, nextUnassignedText, problem, form) },
	})
}

func downloadTexts(r *site.Request) error {
	task, err := loadThemeTask(r)
	if err != nil {
		return err
	}
	return r.Download(task.storageKey+"-texts", "txt", "text/plain; charset=utf-8", numberedTexts(task.Texts))
}
