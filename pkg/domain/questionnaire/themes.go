package questionnaire

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MostThemes is an upper limit: a set of free-text answers can be summarized in at most this many themes. The limit
// exists because each theme can become a question in a new questionnaire.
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
	// Texts is a count. It says how many free-text answers mention the theme.
	Texts uint32
}

// NewThemes builds the ThemesRecorded event from the themes that were found in a question's free-text answers. It
// validates the themes, and sorts them by the number of answers that mention them (the field Texts), highest first. The
// caller must check that the question has free-text answers.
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

	mostFrequentFirst := func(a, b *eventv1.Theme) int { return cmp.Compare(b.Texts, a.Texts) }
	slices.SortStableFunc(recorded.Themes, mostFrequentFirst)
	return recorded, nil
}

// FoldThemes converts a stored ThemesRecorded event to a Themes value. A theme's Text is its encrypted name, to which
// f.Words returns a reference. A theme's Texts is the number of answers that mention it.
func FoldThemes(f decider.Fact) *Themes {
	e := f.Event.GetThemesRecorded()
	themes := &Themes{Agreement: e.Agreement}
	for _, theme := range e.Themes {
		themes.List = append(themes.List, Theme{Text: f.SealedText("text", theme.Text), Texts: theme.Texts})
	}
	return themes
}

func (s *State) recordThemes(c *commandv1.RecordThemes, hasEnded bool) (proto.Message, error) {
	matchesAndIsFreeText := func(q Question) bool {
		return q.Code == c.Question && q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT
	}
	switch {
	case !hasEnded:
		return nil, decider.Refuse("themes/too-early")
	case !slices.ContainsFunc(s.Questions, matchesAndIsFreeText):
		return nil, decider.Refuse("themes/no-texts")
	}

	return NewThemes(c.Themes, c.Question)
}
