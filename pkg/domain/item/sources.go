package item

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// linkSource handles the LinkSource command, which links a questionnaire or a focus group to the agenda item. It
// returns no event if the link already exists.
func (s *State) linkSource(c *commandv1.LinkSource) (proto.Message, error) {
	link := &eventv1.SourceLinked{Questionnaire: c.Questionnaire, Session: c.Session}
	if slices.ContainsFunc(s.Sources, func(other *eventv1.SourceLinked) bool { return proto.Equal(other, link) }) {
		return nil, nil
	}
	return link, nil
}

// importSources handles the StateSources command. The command lists the questionnaires and focus groups ("sources")
// that prepared the agenda item outside Tavolo, according to a meeting's imported minutes.
func importSources(c *commandv1.StateSources) (*eventv1.SourcesStated, error) {
	fact := &eventv1.SourcesStated{Session: c.Session}
	for _, source := range c.Sources {
		imported, err := questionnaire.NewStated(source) // validates and converts the source
		if err != nil {
			return nil, err
		}
		fact.Sources = append(fact.Sources, imported)
	}

	return fact, nil
}

// evolveImportedSources replaces the questionnaires and focus groups that were imported from one session's minutes.
// Those from other sessions stay in s.Stated.
func (s *State) evolveImportedSources(f decider.Fact) {
	sessionID := f.Event.GetSourcesStated().Session
	isFromSession := func(source questionnaire.Stated) bool { return source.In == sessionID }
	fromOtherSessions := slices.DeleteFunc(slices.Clone(s.Stated), isFromSession)
	newSources := questionnaire.FoldStated(f)
	s.Stated = append(fromOtherSessions, newSources...)
}

// StatedSources returns the item's questionnaires and focus groups that were imported from minutes, without duplicates.
// If the minutes of several sessions describe the same source, the version from preferredSession wins, or else the
// latest version.
func (s *State) StatedSources(preferredSession string) (sources []questionnaire.Stated) {
	for _, candidate := range s.Stated {
		i := slices.IndexFunc(sources, func(other questionnaire.Stated) bool {
			return decision.SourceID(other.People) == decision.SourceID(candidate.People)
		})
		switch {
		case i < 0:
			sources = append(sources, candidate)
		case candidate.In == preferredSession: // In is the session whose minutes describe the source
			sources[i] = candidate
		case sources[i].In != preferredSession && !candidate.At.Before(sources[i].At):
			sources[i] = candidate
		}
	}

	return sources
}
