package session

import (
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *State) recordThemes(c *commandv1.RecordGroupThemes) (*eventv1.ThemesRecorded, error) {
	switch {
	case s.Kind != eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP:
		return nil, decider.Refuse("themes/no-texts")
	case s.Phase != Closed:
		return nil, decider.Refuse("themes/too-early")
	}
	const noQuestion = "" // unlike a questionnaire's themes, these belong to no question
	return questionnaire.NewThemes(c.Themes, noQuestion)
}
