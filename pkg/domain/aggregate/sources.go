package aggregate

import (
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The sources of an item: questionnaires and focus groups that prepared it (docs/rules/asking.md).

// ClosedSource is a questionnaire or a focus group that was held in Tavolo and is closed.
type ClosedSource struct {
	*Aggregate
	// People has who was asked and who answered. Of a questionnaire for everyone with the link, it has only the total.
	People   *eventv1.ConsultedSource
	ClosedAt time.Time
}

// ClosedSources returns the sources that are linked to an item and closed at a time.
func ClosedSources(x *item.State, home *initiative.State, load Load, now time.Time) (all []ClosedSource, err error) {
	for _, link := range x.Sources {
		var found ClosedSource
		if link.Questionnaire != "" {
			if found.Aggregate, err = load(Key{Questionnaire, link.Questionnaire}); err != nil {
				return nil, err
			}
			q := found.Questionnaire
			if !q.Over(now) {
				continue
			}
			if found.People, found.ClosedAt = q.Consulted(GroupOf(home, nil, now)), q.ClosesAt; found.People == nil {
				found.People = &eventv1.ConsultedSource{Answered: q.Closing.GetAnswered()}
			}
		} else {
			if found.Aggregate, err = load(Key{Session, link.Session}); err != nil {
				return nil, err
			}
			if found.Session.Phase != session.Closed {
				continue
			}
			if found.People, err = focusGroupSource(found.Aggregate, load); err != nil {
				return nil, err
			}
			found.ClosedAt = found.Session.ClosedAt
		}

		found.People.Questionnaire, found.People.Session = link.Questionnaire, link.Session
		all = append(all, found)
	}

	return all, nil
}

// consultedSources returns what the sources of an item show at a time: those that were closed by then, and those that
// minutes state. It returns nil if there are none.
func consultedSources(
	x *item.State, home *initiative.State, load Load, now time.Time,
) (*eventv1.SourcesConsulted, error) {
	closed, err := ClosedSources(x, home, load, now)
	if err != nil {
		return nil, err
	}

	consulted := &eventv1.SourcesConsulted{}
	for _, source := range closed {
		consulted.Sources = append(consulted.Sources, source.People)
	}

	for _, source := range x.StatedSources("") {
		consulted.Sources = append(consulted.Sources, source.People)
	}

	if len(consulted.Sources) == 0 {
		return nil, nil
	}

	return consulted, nil
}

// focusGroupSource returns who was at a focus group, and who of them contributed. A person who was only present gave no advice.
func focusGroupSource(in *Aggregate, load Load) (*eventv1.ConsultedSource, error) {
	spoke := map[string]bool{}
	for _, id := range in.Session.Items {
		x, err := load(Key{Item, id})
		if err != nil {
			return nil, err
		}
		for _, c := range x.Item.In(in.ID) {
			spoke[c.By] = true
		}
	}

	heard := &eventv1.ConsultedSource{}
	for _, seat := range in.Session.Seats {
		if seat.Absent || seat.MergedInto != "" {
			continue
		}
		heard.Asked = questionnaire.AddPerson(heard.Asked, seat.Capacity)
		if spoke[seat.Participant] {
			heard.Answered++
			heard.Respondents = append(heard.Respondents, seat.Participant)
			heard.AnsweredBy = questionnaire.AddPerson(heard.AnsweredBy, seat.Capacity)
		}
	}

	return heard, nil
}

// checkSource refuses a source of another initiative, one that does not exist, and a session that is no focus group.
func checkSource(c *commandv1.LinkSource, has func(Key) error, load Load) error {
	if (c.Questionnaire == "") == (c.Session == "") {
		return decider.Refuse("command/malformed")
	}
	if c.Questionnaire != "" {
		return has(Key{Questionnaire, c.Questionnaire})
	}
	if err := has(Key{Session, c.Session}); err != nil {
		return err
	}

	in, err := load(Key{Session, c.Session})
	if err == nil && in.Session.Kind != eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
		err = decider.Refuse("item/source-kind")
	}

	return err
}

// linkSource returns the event that makes a questionnaire a source of its item, or nil if it is one already.
func linkSource(x *item.State, questionnaire string) *eventv1.SourceLinked {
	if slices.ContainsFunc(x.Sources, func(s *eventv1.SourceLinked) bool { return s.Questionnaire == questionnaire }) {
		return nil
	}
	return &eventv1.SourceLinked{Questionnaire: questionnaire}
}

// checkStatedSources refuses malformed sources in a command that minutes give rise to. The log stores their ids, codes
// and pseudonyms in clear, so these must not be any text.
func checkStatedSources(home *Aggregate, cmd *commandv1.Command) error {
	sources := cmd.GetOpenVoting().GetSources().GetSources()
	for _, source := range cmd.GetStateSources().GetSources() {
		sources = append(sources, source.People)
	}

	for _, step := range cmd.GetCorrectDecision().GetSteps() {
		if err := checkStatedSources(home, step); err != nil {
			return err
		}
	}

	if len(sources) > questionnaire.MostSources {
		return decider.Refuse("command/malformed")
	}

	for i, source := range sources {
		twice := slices.ContainsFunc(sources[:i], func(earlier *eventv1.ConsultedSource) bool {
			return decision.SourceID(earlier) == decision.SourceID(source)
		})
		if twice || !isStatedSource(home, source) {
			return decider.Refuse("command/malformed")
		}
	}

	return nil
}

func isStatedSource(home *Aggregate, source *eventv1.ConsultedSource) bool {
	key := Key{Questionnaire, decision.SourceID(source)}
	if of, _ := key.InitiativeKey(); key.check() != nil || of != home.Key {
		return false
	}

	malformed := func(c *eventv1.ConstituencyCount) bool {
		return !initiative.IsConstituency(c.Constituency) || c.Employed > c.People || c.People > decision.MaxUnnamed
	}

	unknown := func(participant string) bool {
		_, enrolled := home.Initiative.Roll(participant)
		return !enrolled
	}

	return source.FromMinutes && (source.Questionnaire == "" || source.Session == "") &&
		!slices.ContainsFunc(slices.Concat(source.Asked, source.AnsweredBy), malformed) &&
		!slices.ContainsFunc(source.Respondents, unknown)
}
