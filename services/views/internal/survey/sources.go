package views

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The sources of agenda items and decisions (docs/rules/asking.md).

// sourcesOf returns the questionnaires and focus groups that prepared an agenda item of a session: not those that began
// after its end.
func sourcesOf(
	item, of *aggregate.Aggregate, all, sessions []*aggregate.Aggregate, open opener, now time.Time,
) (sources []*apiv1.ItemSource) {
	in := of.Session

	linked := func(questionnaire, session string) bool {
		return slices.ContainsFunc(item.Item.Sources, func(s *eventv1.SourceLinked) bool {
			return s.Questionnaire == questionnaire && s.Session == session
		})
	}

	for i, a := range sessions {
		if slices.ContainsFunc(sessions[:i], func(b *aggregate.Aggregate) bool { return b.ID == a.ID }) {
			continue // it prepared several items
		}
		later := !in.ClosedAt.IsZero() && a.Session.OpenedAt.After(in.ClosedAt)
		if linked("", a.ID) && !later {
			sources = append(sources, &apiv1.ItemSource{
				Session: a.ID, FocusGroup: true, Title: open(a.Session.Title), Open: !a.Session.Over(),
			})
		}
	}

	for _, a := range all {
		s := a.Questionnaire
		later := !in.ClosedAt.IsZero() && s.OpenedAt.After(in.ClosedAt)
		if (s.Item == item.ID || linked(a.ID, "")) && s.Phase != questionnaire.Cancelled && !later {
			source := &apiv1.ItemSource{Questionnaire: a.ID, Title: open(s.Title), Open: !s.Over(now)}
			sources = append(sources, source)
		}
	}

	for _, s := range item.Item.StatedSources(of.ID) {
		if s.In == of.ID || in.ClosedAt.IsZero() || !s.At.After(in.ClosedAt) {
			source := statedSource(s, open)
			source.Stated = questionnaireOf(&aggregate.Aggregate{Questionnaire: s.Result}, "", open, now)
			sources = append(sources, source)
		}
	}

	return sources
}

func statedSource(s questionnaire.Stated, open opener) *apiv1.ItemSource {
	return &apiv1.ItemSource{Session: s.In, FocusGroup: s.People.Session != "", Title: open(s.Result.Title)}
}

// consultedSource is a source of a decision with its title, which is still sealed.
type consultedSource struct {
	*eventv1.ConsultedSource
	title decider.Words
	// session is the focus group, or the session whose minutes state the source.
	session string
}

// consultedSources returns the sources that were closed before the voting on a decision opened.
func (v *Views) consultedSources(ctx context.Context, ws string, d *aggregate.Aggregate) (all []consultedSource, err error) {
	load := v.loader(ctx, ws)
	_, in, _ := decision.Split(d.ID)
	for _, source := range d.Decision.Sources {
		key := aggregate.Key{Kind: aggregate.Questionnaire, ID: source.Questionnaire}
		if source.FromMinutes {
			key = aggregate.Key{Kind: aggregate.Item, ID: d.Decision.Item}
		} else if source.Session != "" {
			key = aggregate.Key{Kind: aggregate.Session, ID: source.Session}
		}

		a, err := load(key)
		if err != nil {
			return nil, err
		}

		one := consultedSource{source, a.Title(), source.Session}
		if source.FromMinutes {
			one.title, one.session = decider.Words{}, in
			for _, s := range a.Item.StatedSources(in) {
				if decision.SourceID(s.People) == decision.SourceID(source) {
					one.title, one.session = s.Result.Title, s.In
				}
			}
		}

		all = append(all, one)
	}

	return all, nil
}

func consultedViews(all []consultedSource, open opener) (views []*apiv1.ItemSource) {
	for _, s := range all {
		view := &apiv1.ItemSource{Session: s.session, FocusGroup: s.Session != "", Title: open(s.title), Answered: s.Answered}
		if !s.FromMinutes {
			view.Questionnaire = s.Questionnaire
		}
		for _, c := range s.Asked {
			view.Asked += c.People
		}
		views = append(views, view)
	}

	return views
}

// loader returns a function that folds aggregates as the rules expect it: an unknown one is empty.
func (v *Views) loader(ctx context.Context, ws string) aggregate.Load {
	return func(key aggregate.Key) (*aggregate.Aggregate, error) {
		a, err := v.foldOf(ctx, ws, key, nil)
		if a == nil {
			a = aggregate.ToRead(key)
		}
		return a, err
	}
}
