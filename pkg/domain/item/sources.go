package item

import (
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Sources of an item that minutes state.

// stateSources checks the sources that the minutes of a session state.
func stateSources(c *commandv1.StateSources) (*eventv1.SourcesStated, error) {
	fact := &eventv1.SourcesStated{Session: c.Session}
	for _, source := range c.Sources {
		stated, err := questionnaire.NewStated(source)
		if err != nil {
			return nil, err
		}
		fact.Sources = append(fact.Sources, stated)
	}

	return fact, nil
}

func (s *State) foldStated(f decider.Fact) {
	in := f.Event.GetSourcesStated().Session
	others := slices.DeleteFunc(slices.Clone(s.Stated), func(x questionnaire.Stated) bool { return x.In == in })
	s.Stated = append(others, questionnaire.FoldStated(f)...)
}

// StatedSources returns each source that minutes state once. If several sessions state it, the version of the session
// with the id in is returned, or else that of the latest one.
func (s *State) StatedSources(in string) (all []questionnaire.Stated) {
	for _, x := range s.Stated {
		at := slices.IndexFunc(all, func(y questionnaire.Stated) bool {
			return decision.SourceID(y.People) == decision.SourceID(x.People)
		})
		switch {
		case at < 0:
			all = append(all, x)
		case x.In == in || all[at].In != in && !x.At.Before(all[at].At):
			all[at] = x
		}
	}

	return all
}
