package questionnaires

import (
	"net/url"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

// This file converts the form for a new questionnaire into an OpenQuestionnaire command.

func parseQuestionnaire(
	group *apiv1.InitiativeView, form url.Values, questions []*commandv1.NewQuestion, outsiderCount uint32,
) *commandv1.OpenQuestionnaire {
	command := &commandv1.OpenQuestionnaire{
		Title: rpc.ClearText(usertext.Line(form.Get("title"))), Item: form.Get("item"), Repeats: form.Get("repeats"),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: questions, Sender: rpc.ClearText(usertext.Line(form.Get("sender"))),
		Purpose: rpc.ClearText(strings.TrimSpace(form.Get("purpose"))),
		ReplyTo: rpc.ClearText(usertext.Line(form.Get("reply-to"))), WithCodes: form.Get("codes") == "yes",
	}

	switch {
	case form.Get("names") == "yes":
		command.Anonymity = eventv1.Anonymity_ANONYMITY_NAMED
	case form.Get("rows") == "yes":
		command.Anonymity = eventv1.Anonymity_ANONYMITY_ANONYMOUS
	}

	switch form.Get("who") {
	case "link":
		command.Respondents = eventv1.Respondents_RESPONDENTS_LINK
	case "present":
		command.Respondents = eventv1.Respondents_RESPONDENTS_PRESENT
		command.Session = currentSession(group, form.Get("session"))
	case "listed":
		command.Respondents = eventv1.Respondents_RESPONDENTS_LISTED
		command.Recipients = &commandv1.NewRecipients{Participants: form["recipient"], People: outsiderCount}
	}

	if command.Respondents != eventv1.Respondents_RESPONDENTS_LINK { // visitors have no stakeholder group to split by
		enumValue, _ := strconv.Atoi(form.Get("breakdown"))
		command.Breakdown = eventv1.Breakdown(enumValue)
	}
	if command.Title == nil && len(command.Questions) > 0 { // a single question needs no title of its own
		command.Title = rpc.ClearText(usertext.Line(command.Questions[0].Text.GetClear()))
	}

	return command
}

func parseQuestions(loc doc.Locale, form url.Values) (questions []*commandv1.NewQuestion, problems []string) {
	finalNumbers := map[uint32]uint32{} // maps a question's number in the form to its number after blank ones are dropped
	for i, text := range form["text"] {
		text = usertext.Text(text)
		if strings.TrimSpace(text) == "" || i >= len(form["kind"]) || i >= len(form["options"]) {
			continue
		}

		kind, _ := strconv.Atoi(form["kind"][i])
		question := &commandv1.NewQuestion{Kind: eventv1.QuestionKind(kind), Text: rpc.ClearText(text)}
		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL:
			for _, option := range nonEmptyLines(form["options"][i]) {
				question.Options = append(question.Options, &commandv1.NewOption{Title: rpc.ClearText(option)})
			}
		}

		if problem := setCondition(loc, form, i, question, questions, finalNumbers); problem != "" {
			problems = append(problems, problem)
		}
		var nationalQuestionCodes []string
		if i < len(form["same"]) {
			nationalQuestionCodes = form["same"][i : i+1]
		}
		matchNationalQuestion(question, nationalQuestionCodes)

		questions = append(questions, question)
		finalNumbers[uint32(i+1)] = uint32(len(questions))
	}

	return questions, problems
}
