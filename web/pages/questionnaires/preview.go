package questionnaires

import (
	"net/url"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Preview shows a draft questionnaire as its respondents will see it.
type Preview struct {
	Title     string
	Notes     []string
	Questions []PreviewQuestion
}

// PreviewQuestion is one question in a Preview. Condition describes which earlier answers lead to the question, or is
// "" if it is always asked.
type PreviewQuestion struct {
	*QuestionForm
	Condition string
}

func previewQuestions(loc doc.Locale, group *apiv1.InitiativeView, form url.Values) *Preview {
	questions, _ := parseQuestions(loc, form) // the form shows the problems
	if len(questions) == 0 {
		return nil
	}

	const outsiderCount = 0 // recipients outside the group do not affect the preview
	view := draftView(parseQuestionnaire(group, form, questions, outsiderCount))
	preview := &Preview{Title: view.Title, Notes: append(introduction(loc, view), privacyNotes(loc, nil, view, 0)...)}
	for i, question := range view.Questions {
		item := PreviewQuestion{QuestionForm: questionForm(loc, view, i, nil)}
		if showIf := conditionOf(loc, view, question); showIf.question > 0 {
			item.Condition = loc.Say("page/ask-preview-if",
				"parent", showIf.question, "what", strings.Join(showIf.options, ", "))
		}
		preview.Questions = append(preview.Questions, item)
	}

	return preview
}

func draftView(command *commandv1.OpenQuestionnaire) *apiv1.QuestionnaireView {
	view := &apiv1.QuestionnaireView{
		Title: command.Title.GetClear(), Anonymity: command.Anonymity, Respondents: command.Respondents,
		Sender: command.Sender.GetClear(), Purpose: command.Purpose.GetClear(), ReplyTo: command.ReplyTo.GetClear(),
		AnswersInBackups: command.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED,
	}

	for i, draft := range command.Questions {
		outline := questionnaire.Outline(i, draft.Kind, len(draft.Options))
		question := &apiv1.QuestionView{Code: outline.Code, Kind: draft.Kind, Text: draft.Text.GetClear()}
		for j, option := range outline.Options {
			question.Options = append(question.Options, &apiv1.OptionResult{Code: option.Code})
			if j < len(draft.Options) {
				question.Options[j].Title = draft.Options[j].Title.GetClear()
			}
		}

		if draft.AskedIf > 0 {
			question.AskedIf = view.Questions[draft.AskedIf-1].Code
		}
		for _, option := range draft.AnyOf {
			question.AnyOf = append(question.AnyOf, doc.Itoa(option))
		}
		view.Questions = append(view.Questions, question)
	}

	return view
}
