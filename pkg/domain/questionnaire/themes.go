package questionnaire

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MostThemes limits the themes of one set of texts, because each can become a question in a new questionnaire.
const MostThemes = 60

// Themes holds the themes that two people identified in a set of free texts, and how well they agreed.
type Themes struct {
	List      []Theme
	Agreement *eventv1.CoderAgreement
}

// Theme is a topic that occurs in free texts.
type Theme struct {
	// Text is the name of the theme.
	Text decider.Words
	// Texts is the number of free texts to which the theme was assigned.
	Texts uint32
}

// NewThemes validates the themes that were found in a question's free-text answers. It returns the event that records
// them, the most frequent first. The caller must check that the question has such answers.
func NewThemes(c *commandv1.NewThemes, question string) (*eventv1.ThemesRecorded, error) {
	if len(c.GetList()) == 0 || len(c.List) > MostThemes {
		return nil, decider.Refuse("themes/how-many",
			"most", strconv.Itoa(MostThemes), "count", strconv.Itoa(len(c.GetList())))
	}

	recorded := &eventv1.ThemesRecorded{Question: question, Agreement: c.Agreement}
	for _, theme := range c.List {
		if theme.Text.GetSealed() == nil {
			return nil, decider.Refuse("command/malformed")
		}
		recorded.Themes = append(recorded.Themes, &eventv1.Theme{Text: theme.Text.GetSealed(), Texts: theme.Texts})
	}

	mostFrequentFirst := func(a, b *eventv1.Theme) int { return cmp.Compare(b.Texts, a.Texts) } // Texts is a count
	slices.SortStableFunc(recorded.Themes, mostFrequentFirst)
	return recorded, nil
}

// FoldThemes returns the themes in the ThemesRecorded event f.
func FoldThemes(f decider.Fact) *Themes {
	e := f.Event.GetThemesRecorded()
	themes := &Themes{Agreement: e.Agreement}
	for _, theme := range e.Themes {
		themes.List = append(themes.List, Theme{Text: f.Words("text", theme.Text), Texts: theme.Texts})
	}
	return themes
}

// recordThemes handles the RecordThemes command, which stores the themes found in a question's free-text answers.
func (s *State) recordThemes(c *commandv1.RecordThemes, hasEnded bool) (proto.Message, error) {
	isThisTextQuestion := func(q Question) bool {
		return q.Code == c.Question && q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT
	}
	switch {
	case !hasEnded:
		return nil, decider.Refuse("themes/too-early")
	case !slices.ContainsFunc(s.Questions, isThisTextQuestion):
		return nil, decider.Refuse("themes/no-texts")
	}

	return NewThemes(c.Themes, c.Question)
}
