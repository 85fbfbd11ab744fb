package questionnaires

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the form for a new questionnaire, and the warnings that are shown before it is opened.

// questionKinds are the kinds of questions in the form, in order.
var questionKinds = []eventv1.QuestionKind{
	eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
	eventv1.QuestionKind_QUESTION_KIND_SCALE, eventv1.QuestionKind_QUESTION_KIND_TEXT,
	eventv1.QuestionKind_QUESTION_KIND_NUMBER, eventv1.QuestionKind_QUESTION_KIND_NOTE,
}

// durationsInDays lists the durations that a facilitator can choose for a questionnaire.
var durationsInDays = []int{1, 3, 7, 14, 30, 45, 60, 120}

func newQuestionnairePage(loc doc.Locale, group *apiv1.InitiativeView, form url.Values) EditorPage {
	inMeeting := currentSession(group, "") != ""
	if form.Get("who") == "present" && !inMeeting { // "those present" can be asked only during a meeting
		form.Del("who")
	}

	keepsResponses := form.Get("rows") == "yes"
	splitsByStakeholders := form.Get("breakdown") > "0" // "1" and "2" split the results; "" and "0" do not
	draft := &NewQuestionnaire{
		Title: form.Get("title"), Repeats: form.Get("repeats"), Session: form.Get("session"),
		OutsiderCount: form.Get("people"),
		Organisations: form.Get("organisations"), Questions: draftQuestions(loc, form),
		Sender: form.Get("sender"), Purpose: form.Get("purpose"), ReplyTo: form.Get("reply-to"),
		ListOpen: form.Get("who") == "listed", AdvancedOpen: keepsResponses || splitsByStakeholders,
	}
	if !form.Has("sender") {
		draft.Sender = group.GetInitiative().GetTitle()
	}
	draft.addSettings(loc, form, inMeeting)

	for _, item := range group.GetItems() {
		if item.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || item.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			draft.Items = append(draft.Items, forms.Option{
				Value: item.Id, Text: item.Title, Chosen: form.Get("item") == item.Id,
			})
		}
	}

	people := doc.NewGroupPeople(loc, group.GetParticipants())
	for _, member := range doc.Members(group.GetParticipants()) {
		id := member.Participant
		draft.People = append(draft.People, forms.Option{
			Value: id, Text: people.Name(id), Chosen: slices.Contains(form["recipient"], id),
		})
	}

	return EditorPage{Kind: group.GetInitiative().GetTitle(), Title: loc.Say("page/ask-new"), New: draft}
}

// checkDraftLength refuses a draft that is too long to show, because its page needs 70 kB of memory for each question.
// A draft may exceed the limit of a questionnaire, so that a facilitator can shorten an imported survey.
func checkDraftLength(questionCount int) error {
	if questionCount <= 2*questionnaire.MostQuestions {
		return nil
	}
	return decider.Refuse("questionnaire/how-many-questions",
		"most", strconv.Itoa(questionnaire.MostQuestions), "found", strconv.Itoa(questionCount))
}

func draftQuestions(loc doc.Locale, form url.Values) (questions []QuestionEditor) {
	count := max(1, len(form["text"]))
	if form.Get("do") == "more" && count < questionnaire.MostQuestions {
		count++
	}

	for i := range count {
		question := QuestionEditor{
			N: i + 1, IsLast: i == count-1, Position: loc.Say("page/ask-number", "n", i+1), Text: valueAt(form, "text", i),
			Options: valueAt(form, "options", i), IfQuestion: valueAt(form, "if-question", i),
			IfOptions: valueAt(form, "if-options", i),
		}
		if i >= len(form["options"]) {
			question.Options = loc.Say("page/ask-options-usual")
		}
		if form.Has("same") {
			question.NationalQuestions = nationalQuestionOptions(loc, valueAt(form, "same", i))
		}

		for _, kind := range questionKinds {
			code := doc.Itoa(int(kind))
			question.Kinds = append(question.Kinds, KindOption{
				Value: code, Text: loc.Label(kind), Chosen: valueAt(form, "kind", i) == code,
				IsFree: kind != eventv1.QuestionKind_QUESTION_KIND_ONE && kind != eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
			})
		}

		questions = append(questions, question)
	}

	return questions
}

func (d *NewQuestionnaire) addSettings(loc doc.Locale, form url.Values, inMeeting bool) {
	newSetting := func(name, textKey, defaultValue string, options ...forms.Option) FormSetting {
		chosenValue := defaultValue
		if form.Has(name) {
			chosenValue = form.Get(name)
		}
		for i, option := range options {
			options[i].Chosen = option.Value == chosenValue
		}
		return FormSetting{Name: name, Text: loc.Say(textKey), Options: options}
	}
	optionWithHint := func(value, text, textKey string) forms.Option {
		return forms.Option{Value: value, Text: text, Hint: loc.Say(textKey)}
	}

	respondents := []forms.Option{{Value: "group", Text: loc.Label(eventv1.Respondents_RESPONDENTS_GROUP)}}
	if inMeeting {
		respondents = append(respondents, forms.Option{
			Value: "present", Text: loc.Label(eventv1.Respondents_RESPONDENTS_PRESENT),
		})
	}
	respondents = append(respondents,
		optionWithHint("listed", loc.Label(eventv1.Respondents_RESPONDENTS_LISTED), "page/ask-who-listed-means"),
		optionWithHint("link", loc.Label(eventv1.Respondents_RESPONDENTS_LINK), "page/ask-who-link-means"))

	var durations []forms.Option
	for _, days := range durationsInDays {
		durations = append(durations, forms.Option{Value: doc.Itoa(days), Text: loc.Say("page/ask-days-n", "n", days)})
	}

	d.Settings = []FormSetting{
		newSetting("names", "page/ask-names", "no",
			optionWithHint("no", loc.Say("page/ask-names-no"), "page/ask-names-no-means"),
			optionWithHint("yes", loc.Say("page/ask-names-yes"), "page/ask-names-yes-means")),
		newSetting("who", "page/ask-who", "group", respondents...),
		newSetting("codes", "page/ask-way", "no",
			optionWithHint("no", loc.Label(eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN), "page/ask-way-signed-in-means"),
			optionWithHint("yes", loc.Label(eventv1.AnswerWay_ANSWER_WAY_CODES), "page/ask-way-codes-means")),
		newSetting("days", "page/ask-days", "7", durations...),
	}
	d.AdvancedSettings = []FormSetting{
		newSetting("breakdown", "page/ask-breakdown", "0",
			forms.Option{Value: "0", Text: loc.Say("page/ask-breakdown-none")},
			optionWithHint("1", loc.Say("page/ask-breakdown-first"), "page/ask-breakdown-first-means"),
			optionWithHint("2", loc.Say("page/ask-breakdown-only"), "page/ask-breakdown-only-means")),
		newSetting("rows", "page/ask-rows", "no",
			forms.Option{Value: "no", Text: loc.Say("page/ask-rows-no")},
			optionWithHint("yes", loc.Say("page/ask-rows-yes"), "page/ask-rows-yes-means")),
	}
}

// closingTime is the end of the last day, in Italian time.
func closingTime(now time.Time, days int) *timestamppb.Timestamp {
	year, month, day := now.In(doc.Rome).Date()
	end := time.Date(year, month, day+days, 23, 59, 59, 0, doc.Rome)
	// Rounding up to midnight can exceed the longest time that a questionnaire may stay open. In that case, close on an
	// earlier day. Do not shorten a duration that exceeds every choice in the form.
	const maxDuration = questionnaire.OpenFor
	for days <= slices.Max(durationsInDays) && end.Sub(now) > maxDuration {
		end = end.AddDate(0, 0, -1)
	}
	return timestamppb.New(end)
}

func currentSession(group *apiv1.InitiativeView, preferredID string) (id string) {
	for _, session := range group.GetSessions() {
		if session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && (id == "" || session.Id == preferredID) {
			id = session.Id
		}
	}
	return id
}

// respondentsFormValues maps each kind of audience of a questionnaire to its value in the form field "who".
var respondentsFormValues = map[eventv1.Respondents]string{
	eventv1.Respondents_RESPONDENTS_GROUP: "group", eventv1.Respondents_RESPONDENTS_PRESENT: "present",
	eventv1.Respondents_RESPONDENTS_LISTED: "listed", eventv1.Respondents_RESPONDENTS_LINK: "link",
}

func addQuestion(form url.Values, text string, kind eventv1.QuestionKind, options []string, showIf displayCondition) {
	form.Add("text", text)
	form.Add("kind", doc.Itoa(int(kind)))
	form.Add("options", strings.Join(options, "\n"))

	dependsOnNumber, triggerOptions := showIf.formValues()
	form.Add("if-question", dependsOnNumber)
	form.Add("if-options", triggerOptions)
}

func repeatForm(loc doc.Locale, view *apiv1.QuestionnaireView) url.Values {
	form := url.Values{
		"title": {view.Title}, "repeats": {view.Id}, "session": {view.Session}, "item": {view.Item},
		"who":       {respondentsFormValues[view.Respondents]},
		"breakdown": {doc.Itoa(int(view.Breakdown))}, "names": {"no"}, "rows": {"no"}, // "rows": keep individual responses
		"sender": {view.Sender}, "purpose": {view.Purpose}, "reply-to": {view.ReplyTo},
	}

	switch view.Anonymity {
	case eventv1.Anonymity_ANONYMITY_NAMED:
		form.Set("names", "yes")
	case eventv1.Anonymity_ANONYMITY_ANONYMOUS:
		form.Set("rows", "yes")
	}

	if view.Way == eventv1.AnswerWay_ANSWER_WAY_CODES || view.WithCode > 0 {
		form.Set("codes", "yes")
	}

	outsiderCount := 0
	for _, recipient := range view.Recipients {
		switch {
		case !questionnaire.IsOutside(recipient.Respondent):
			form.Add("recipient", recipient.Respondent)
		case recipient.Organisation == "":
			outsiderCount++
		}
	}

	if outsiderCount > 0 {
		form.Set("people", doc.Itoa(outsiderCount))
	}

	usesNationalSurvey := slices.ContainsFunc(view.Questions, func(question *apiv1.QuestionView) bool {
		return question.SameAs != ""
	})
	for _, question := range view.Questions {
		var options []string
		for _, option := range question.Options {
			if option.Title != "" {
				options = append(options, option.Title)
			}
		}

		addQuestion(form, question.Text, question.Kind, options, conditionOf(loc, view, question))
		if usesNationalSurvey {
			form.Add("same", question.SameAs)
		}
	}

	return form
}

const (
	// frequentAskingThreshold is the number of questionnaires in the past month at which opening another one triggers a
	// warning.
	frequentAskingThreshold = 2
	// manyQuestions is the number of questions above which a questionnaire triggers a warning about its length.
	// questionsPerMinute is used to estimate how long answering takes.
	manyQuestions, questionsPerMinute = 10, 4
)

func openingWarnings(
	loc doc.Locale, command *commandv1.OpenQuestionnaire, group *apiv1.InitiativeView, earlier []*apiv1.QuestionnaireView,
	now time.Time,
) (warnings []string) {
	recentCount := 0
	for _, view := range earlier {
		cancelled := view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
		openedInLastMonth := view.OpenedAt.AsTime().After(now.AddDate(0, -1, 0))
		if openedInLastMonth && !cancelled && view.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
			recentCount++
		}
	}

	if len(command.Questions) > manyQuestions {
		minutes := (len(command.Questions) + questionsPerMinute - 1) / questionsPerMinute
		warnings = append(warnings, loc.Say("page/ask-burden", "n", len(command.Questions), "minutes", minutes))
	}

	if recentCount >= frequentAskingThreshold && command.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
		warnings = append(warnings, loc.Say("page/ask-often", "n", recentCount))
	}

	impliesCodes := !command.WithCodes && questionnaire.WayOf(command) == eventv1.AnswerWay_ANSWER_WAY_CODES
	if impliesCodes && len(command.Recipients.GetParticipants()) > 0 {
		warnings = append(warnings, loc.Say("page/ask-way-implied"))
	}

	isAnonymous := command.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED
	if isAnonymous && command.Respondents == eventv1.Respondents_RESPONDENTS_GROUP {
		warnings = append(warnings, anonymityWarnings(loc, command, group)...)
	}

	return warnings
}

func anonymityWarnings(
	loc doc.Locale, command *commandv1.OpenQuestionnaire, group *apiv1.InitiativeView,
) (warnings []string) {
	const minPeople = disclosure.People // by default, a published result covers at least this many people

	members, membersByConstituency := doc.Members(group.GetParticipants()), map[string]int{}
	for _, member := range members {
		membersByConstituency[member.Constituency]++
	}

	hasFreeText := slices.ContainsFunc(command.Questions, func(question *commandv1.NewQuestion) bool {
		return question.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT
	})
	if hasFreeText && len(members) < 2*minPeople {
		warnings = append(warnings, loc.Say("page/ask-recognized", "n", len(members)))
	}

	var smallConstituencies []string
	for _, stakeholders := range group.GetSides() {
		if size := membersByConstituency[stakeholders.Constituency]; size > 0 && size < minPeople {
			smallConstituencies = append(smallConstituencies, loc.Constituency(stakeholders.Constituency))
		}
	}

	if command.Breakdown != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED && len(smallConstituencies) > 0 {
		warnings = append(warnings, loc.Say("page/ask-small", "who", strings.Join(smallConstituencies, ", ")))
	}

	return warnings
}

// NewQuestionnaire is the form for a new questionnaire.
type NewQuestionnaire struct {
	// Draft is the id of the saved draft of this form.
	Draft string
	// Preview shows the questions above the form, or is nil.
	Preview                         *Preview
	Title, Sender, Purpose, ReplyTo string
	Items                           []forms.Option
	Questions                       []QuestionEditor
	// Settings contains the main settings: anonymity, respondents, the way of answering and the duration.
	Settings []FormSetting
	// Repeats is the id of the original questionnaire if this questionnaire is a rerun, and otherwise "".
	Repeats string
	// Session is the full id of the meeting from which the form was opened, or "".
	Session string
	// People lists the group members who can be selected as recipients.
	People []forms.Option
	// OutsiderCount is the entered number of recipients from outside the group, and Organisations is the pasted list of
	// organisations.
	OutsiderCount, Organisations string
	// AdvancedSettings are the settings that few groups need, such as results by stakeholder group.
	AdvancedSettings []FormSetting
	// ListOpen is true if the collapsible list of recipients starts expanded. AdvancedOpen is the same for the advanced
	// settings.
	ListOpen, AdvancedOpen bool
	// Warnings appear once, before the questionnaire opens.
	Warnings []string
}

// QuestionEditor is the editor for one question in the form for a new questionnaire.
type QuestionEditor struct {
	// N is the question's one-based number in the form.
	N                       int
	IsLast                  bool
	Position, Text, Options string
	// IfQuestion and IfOptions are the question's condition: the number of an earlier question, and the texts of the
	// options that must have been chosen there.
	IfQuestion, IfOptions string
	Kinds                 []KindOption
	// NationalQuestions lists the questions of the published 2025 survey that this question can be declared equivalent
	// to. It is set only for imported questions.
	NationalQuestions []forms.Option
}

// KindOption is a kind of question. IsFree is true if the facilitator writes no options for it.
type KindOption struct {
	forms.Option
	IsFree bool
}

// FormSetting is one setting in the form for a new questionnaire, such as its duration, with the options to choose
// from.
type FormSetting struct {
	Name, Text string
	Options    []forms.Option
}

// nationalQuestionOptions lists the questions of the published national survey of 2025 as form options, and preselects
// chosenCode. A facilitator picks one to declare that an imported question is the same despite different wording.
func nationalQuestionOptions(loc doc.Locale, chosenCode string) []forms.Option {
	options := []forms.Option{{Text: loc.Say("page/ask-same-none")}}
	for _, q := range survey2025.Questions() {
		options = append(options, forms.Option{Value: q.Code, Text: loc.InLanguage(q.It, q.En), Chosen: q.Code == chosenCode})
	}
	return options
}
