package questionnaire_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestThemes_AreThoseOfReleasedTexts(t *testing.T) {
	t.Parallel()

	agreement := &eventv1.CoderAgreement{Texts: 4, Same: 3, Kappa: "0.60", Low: "0.10", High: "1.00"}
	list := []*commandv1.NewTheme{{Text: words, Texts: 1}, {Text: words, Texts: 3}}

	record := func(question string, list ...*commandv1.NewTheme) *commandv1.RecordThemes {
		return &commandv1.RecordThemes{Question: question, Themes: &commandv1.NewThemes{List: list, Agreement: agreement}}
	}

	open := scenario(t, decidertest.Now).Given(opened(totals)...)
	open.When(record("q2", list...)).Refused("themes/too-early")
	closed := open.Given(&eventv1.QuestionnaireClosed{Answered: 6})
	closed.When(record("q2", list...)).Then(&eventv1.ThemesRecorded{Question: "q2", Agreement: agreement, Themes: []*eventv1.Theme{
		{Text: sealed, Texts: 3}, {Text: sealed, Texts: 1},
	}})
	closed.When(record("q1", list...)).Refused("themes/no-texts")
	closed.When(record("q2")).Refused("themes/how-many")
	closed.When(record("q2", slices.Repeat(list, 31)...)).Refused("themes/how-many")
	closed.When(record("q2", &commandv1.NewTheme{Texts: 1})).Refused("command/malformed")
}
