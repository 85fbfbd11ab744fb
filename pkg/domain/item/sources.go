package item

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *State) linkSource(c *commandv1.LinkSource) (proto.Message, error) {
	linkEvent := &eventv1.SourceLinked{Questionnaire: c.Questionnaire, Session: c.Session}
	if slices.ContainsFunc(s.Sources, func(old *eventv1.SourceLinked) bool { return proto.Equal(old, linkEvent) }) {
		return nil, nil
	}
	return linkEvent, nil
}

func importSources(c *commandv1.StateSources) (*eventv1.SourcesStated, error) {
	event := &eventv1.SourcesStated{Session: c.Session}
	for _, source := range c.Sources {
		validatedSource, err := questionnaire.NewStated(source)
		if err != nil {
			return nil, err
		}
		event.Sources = append(event.Sources, validatedSource)
	}

	return event, nil
}

// evolveImportedSources replaces the questionnaires and focus groups that were imported from one session's minutes. The
// code calls them "stated" sources, because the minutes state their results. Imports from other sessions are kept.
func (s *State) evolveImportedSources(f decider.Fact) {
	sessionID := f.Event.GetSourcesStated().Session
	isReplaced := func(source questionnaire.Stated) bool { return source.In == sessionID }
	keptImports := slices.DeleteFunc(slices.Clone(s.Stated), isReplaced)
	s.Stated = append(keptImports, questionnaire.FoldStated(f)...)
}

// StatedSources returns the item's questionnaires and focus groups whose results are stated in imported minutes. Each
// appears once. If the minutes of several sessions describe the same one, the version from preferredSession wins, or
// else the latest version.
func (s *State) StatedSources(preferredSession string) (sources []questionnaire.Stated) {
	for _, candidate := range s.Stated {
		seenIndex := slices.IndexFunc(sources, func(other questionnaire.Stated) bool {
			return decision.SourceID(other.Consultation()) == decision.SourceID(candidate.Consultation())
		})
		switch {
		case seenIndex < 0:
			sources = append(sources, candidate)
		case candidate.In == preferredSession:
			sources[seenIndex] = candidate
		case sources[seenIndex].In != preferredSession && !candidate.At.Before(sources[seenIndex].At):
			sources[seenIndex] = candidate
		}
	}

	return sources
}
