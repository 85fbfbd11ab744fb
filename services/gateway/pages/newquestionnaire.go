package pages

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The form for a new questionnaire, and the warnings before it opens.

// questionKinds are the kinds of questions in the form, in order.
var questionKinds = []eventv1.QuestionKind{
	eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
	eventv1.QuestionKind_QUESTION_KIND_SCALE, eventv1.QuestionKind_QUESTION_KIND_TEXT,
	eventv1.QuestionKind_QUESTION_KIND_NUMBER, eventv1.QuestionKind_QUESTION_KIND_NOTE,
}

// OpenDays are the periods for which a questionnaire can be open, in days.
var OpenDays = []int{1, 3, 7, 14, 30, 45, 60, 120}

// NewQuestionnairePage builds the form for a new questionnaire from its fields. It has one question more than the form if
// another one was requested.
func NewQuestionnairePage(lang string, group *apiv1.InitiativeView, form url.Values) QuestionnairePage {
	l, items, title := locale(lang), group.GetItems(), group.GetInitiative().GetTitle()
	if form.Get("who") == "present" && OpenSession(group, "") == "" {
		form.Del("who")
	}

	one := func(name, value, text, means string, first bool) FormOption {
		return FormOption{
			Value: value, Text: text, Means: means, Chosen: form.Get(name) == value || first && !form.Has(name),
		}
	}

	f := &NewQuestionnaire{
		Title: form.Get("title"), Repeats: form.Get("repeats"), Session: form.Get("session"), Outside: form.Get("people"),
	}
	for _, i := range items {
		if i.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || i.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			f.Items = append(f.Items, one("item", i.Id, i.Title, "", false))
		}
	}

	count := max(1, len(form["text"]))
	if form.Get("do") == "more" && count < questionnaire.MostQuestions {
		count++
	}

	value := func(name string, i int) string {
		if i < len(form[name]) {
			return form[name][i]
		}
		return ""
	}

	for i := range count {
		options := l.say("page/ask-options-usual") // of the most frequent question, which needs no typing then
		if i < len(form["options"]) {
			options = form["options"][i]
		}

		q := NewQuestion{
			N: i + 1, Place: l.say("page/ask-number", "n", n(i+1)), Text: value("text", i), Options: options,
			Condition: value("condition", i),
		}
		if of, _ := ParseCondition(q.Condition); of > 0 {
			q.OnlyIf = l.say("page/ask-only-if", "n", n(of))
		}

		for _, kind := range questionKinds {
			code := n(int(kind))
			q.Kinds = append(q.Kinds, FormOption{Value: code, Text: l.label(kind), Chosen: value("kind", i) == code})
		}

		if form.Has("same") {
			q.Same = l.sameOptions(value("same", i))
		}

		f.Questions = append(f.Questions, q)
	}

	f.Terms = []NewTerm{
		{"names", l.say("page/ask-names"), []FormOption{
			one("names", "no", l.say("page/ask-names-no"), l.say("page/ask-names-no-means"), true),
			one("names", "yes", l.say("page/ask-names-yes"), l.say("page/ask-names-yes-means"), false),
		}},
		{"who", l.say("page/ask-who"), []FormOption{one(
			"who", "group", l.label(eventv1.Respondents_RESPONDENTS_GROUP), "", true,
		)}},
	}

	who := &f.Terms[1]
	if OpenSession(group, "") != "" {
		who.Options = append(who.Options, one("who", "present", l.label(eventv1.Respondents_RESPONDENTS_PRESENT), "", false))
	}

	who.Options = append(who.Options,
		one("who", "listed", l.label(eventv1.Respondents_RESPONDENTS_LISTED), l.say("page/ask-who-listed-means"), false),
		one("who", "link", l.label(eventv1.Respondents_RESPONDENTS_LINK), l.say("page/ask-who-link-means"), false),
	)
	people := newGroupPeople(l, group.GetParticipants())

	for _, p := range group.GetParticipants() {
		if !p.Forgotten && p.MergedInto == "" {
			f.People = append(f.People, FormOption{
				Value: p.Participant, Text: people.name(p.Participant), Chosen: slices.Contains(form["recipient"], p.Participant),
			})
		}
	}

	f.Organisations, f.ListOpen = form.Get("organisations"), form.Get("who") == "listed"
	f.More = []NewTerm{{"breakdown", l.say("page/ask-breakdown"), []FormOption{
		one("breakdown", "0", l.say("page/ask-breakdown-none"), "", true),
		one("breakdown", "1", l.say("page/ask-breakdown-first"), l.say("page/ask-breakdown-first-means"), false),
		one("breakdown", "2", l.say("page/ask-breakdown-only"), l.say("page/ask-breakdown-only-means"), false),
	}}, {"rows", l.say("page/ask-rows"), []FormOption{
		one("rows", "no", l.say("page/ask-rows-no"), "", true),
		one("rows", "yes", l.say("page/ask-rows-yes"), l.say("page/ask-rows-yes-means"), false),
	}}}

	f.MoreOpen = form.Get("rows") == "yes" || form.Get("breakdown") > "0"
	days := NewTerm{Name: "days", Text: l.say("page/ask-days")}
	for _, d := range OpenDays {
		days.Options = append(days.Options, one("days", n(d), l.say("page/ask-days-n", "n", n(d)), "", d == 7))
	}

	f.Terms = append(f.Terms, days)
	return QuestionnairePage{Kind: l.say("page/ask-new"), Title: title, New: f}
}

// ClosesIn returns the closing time for a number of days.
func ClosesIn(now time.Time, days int) *timestamppb.Timestamp {
	return timestamppb.New(now.AddDate(0, 0, days))
}

// OpenSession returns the full id of the meeting that takes place now, or "". If there are several, it returns the
// preferred one.
func OpenSession(group *apiv1.InitiativeView, preferred string) (id string) {
	for _, s := range group.GetSessions() {
		if s.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && (id == "" || s.Id == preferred) {
			id = s.Id
		}
	}
	return id
}

// respondentsField has the values of the field "who".
var respondentsField = map[eventv1.Respondents]string{
	eventv1.Respondents_RESPONDENTS_GROUP: "group", eventv1.Respondents_RESPONDENTS_PRESENT: "present",
	eventv1.Respondents_RESPONDENTS_LISTED: "listed", eventv1.Respondents_RESPONDENTS_LINK: "link",
}

// RepeatForm returns the form that puts the questions of a questionnaire again, with the same terms.
func RepeatForm(q *apiv1.QuestionnaireView) url.Values {
	form := url.Values{
		"title": {q.Title}, "repeats": {q.Id}, "session": {q.Session}, "item": {q.Item},
		"who":       {respondentsField[q.Respondents]},
		"breakdown": {n(int(q.Breakdown))}, "names": {"no"}, "rows": {"no"},
	}

	switch q.Anonymity {
	case eventv1.Anonymity_ANONYMITY_NAMED:
		form.Set("names", "yes")
	case eventv1.Anonymity_ANONYMITY_ANONYMOUS:
		form.Set("rows", "yes")
	}

	outside := 0
	for _, r := range q.Recipients {
		switch {
		case !questionnaire.IsOutside(r.Respondent):
			form.Add("recipient", r.Respondent)
		case r.Organisation == "":
			outside++
		}
	}

	if outside > 0 {
		form.Set("people", n(outside))
	}

	sameAs := slices.ContainsFunc(q.Questions, func(x *apiv1.QuestionView) bool { return x.SameAs != "" })
	for _, x := range q.Questions {
		var options []string
		for _, o := range x.Options {
			if o.Title != "" {
				options = append(options, o.Title)
			}
		}

		form.Add("text", x.Text)
		form.Add("kind", n(int(x.Kind)))
		form.Add("options", strings.Join(options, "\n"))
		condition := ""

		if at := slices.IndexFunc(q.Questions, func(of *apiv1.QuestionView) bool { return of.Code == x.AskedIf }); at >= 0 {
			condition = n(at+1) + ":" + strings.Join(x.AnyOf, ",")
		}

		form.Add("condition", condition)
		if sameAs {
			form.Add("same", x.SameAs)
		}
	}

	return form
}

const (
	// askedOften is the number of earlier questionnaires in a month from which the group is warned.
	askedOften = 2
	// manyQuestions is the number of questions from which the group is warned, and questionsPerMinute how fast people
	// answer.
	manyQuestions, questionsPerMinute = 10, 4
)

// QuestionnaireWarnings says what the group should know before it opens a questionnaire: how much it asks of people, and
// who could be recognized. There are none for most questionnaires.
func QuestionnaireWarnings(
	lang string, c *commandv1.OpenQuestionnaire, group *apiv1.InitiativeView, earlier []*apiv1.QuestionnaireView,
	now time.Time,
) (says []string) {
	l, recent := locale(lang), 0
	for _, q := range earlier {
		cancelled := q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
		if !cancelled && q.OpenedAt.AsTime().After(now.AddDate(0, -1, 0)) &&
			q.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
			recent++
		}
	}

	if len(c.Questions) > manyQuestions {
		minutes := (len(c.Questions) + questionsPerMinute - 1) / questionsPerMinute
		says = append(says, l.say("page/ask-burden", "n", n(len(c.Questions)), "minutes", n(minutes)))
	}

	if recent >= askedOften && c.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
		says = append(says, l.say("page/ask-often", "n", n(recent)))
	}
	if c.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED || c.Respondents != eventv1.Respondents_RESPONDENTS_GROUP {
		return says
	}

	people, sides := 0, map[string]int{}
	for _, p := range group.GetParticipants() {
		if !p.Forgotten && p.MergedInto == "" {
			people++
			sides[p.Constituency]++
		}
	}

	writes := slices.ContainsFunc(c.Questions, func(q *commandv1.NewQuestion) bool {
		return q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT
	})

	if writes && people < 2*disclosure.People {
		says = append(says, l.say("page/ask-recognized", "n", n(people)))
	}

	var small []string
	for _, side := range group.GetSides() {
		if sides[side.Constituency] > 0 && sides[side.Constituency] < disclosure.People {
			small = append(small, l.constituency(side.Constituency))
		}
	}

	if c.Breakdown != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED && len(small) > 0 {
		says = append(says, l.say("page/ask-small", "who", strings.Join(small, ", ")))
	}

	return says
}
