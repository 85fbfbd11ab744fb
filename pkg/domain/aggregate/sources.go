package aggregate

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the sources of an agenda item: the questionnaires and focus groups in which people were consulted
// before the item was discussed (docs/rules/asking.md).

// ClosedSource is a finished questionnaire or focus group that was held in Tavolo to prepare an agenda item.
type ClosedSource struct {
	*Aggregate
	// People says who was asked and who answered. For a questionnaire that is open to anyone with its link, only the
	// number of respondents is set.
	People   *eventv1.ConsultedSource
	ClosedAt time.Time
}

// ClosedSources returns the questionnaires and focus groups that are linked to an agenda item and have closed by now.
func ClosedSources(
	agendaItem *item.State, group *initiative.State, load Load, now time.Time,
) (sources []ClosedSource, err error) {
	for _, link := range agendaItem.Sources {
		key := Key{Session, link.Session}
		if link.Questionnaire != "" {
			key = Key{Questionnaire, link.Questionnaire}
		}

		var source ClosedSource
		if source.Aggregate, err = load(key); err != nil {
			return nil, err
		}

		switch {
		case key.Kind == Questionnaire && source.Questionnaire.HasEnded(now):
			source.Aggregate = source.OncePerPerson(group) // merged duplicates count as one respondent
			source.ClosedAt = source.Questionnaire.ClosesAt
			members := GroupOf(group, nil, now) // nil: not limited to one meeting's attendees
			source.People = source.Questionnaire.Consulted(members)
			if source.People == nil { // anyone with the link could answer, so only the total is known
				source.People = &eventv1.ConsultedSource{Answered: source.Questionnaire.Closing.GetAnswered()}
			}
		case key.Kind == Session && source.Session.Phase == session.Closed:
			source.ClosedAt = source.Session.ClosedAt
			if source.People, err = focusGroupSource(source.Aggregate, load); err != nil {
				return nil, err
			}
		default:
			continue // not closed
		}

		source.People.Questionnaire, source.People.Session = link.Questionnaire, link.Session
		sources = append(sources, source)
	}

	return sources, nil
}

// consultedSources returns who was asked and who answered in each questionnaire or focus group that prepared an agenda
// item. It covers those held in Tavolo that have closed by now, and those imported from minutes. It returns nil if
// there are none.
func consultedSources(
	agendaItem *item.State, group *initiative.State, load Load, now time.Time,
) (*eventv1.SourcesConsulted, error) {
	closedSources, err := ClosedSources(agendaItem, group, load, now)
	if err != nil {
		return nil, err
	}

	consulted := &eventv1.SourcesConsulted{}
	for _, source := range closedSources {
		consulted.Sources = append(consulted.Sources, source.People)
	}

	importedSources := agendaItem.StatedSources("") // "": prefer no session's version
	for _, source := range importedSources {
		consulted.Sources = append(consulted.Sources, source.People)
	}

	if len(consulted.Sources) == 0 {
		return nil, nil
	}

	return consulted, nil
}

// focusGroupSource summarizes a focus group as a consultation. Everyone who attended counts as asked, but only those
// who made a contribution count as having answered.
func focusGroupSource(meeting *Aggregate, load Load) (*eventv1.ConsultedSource, error) {
	hasSpoken := map[string]bool{}
	for _, id := range meeting.Session.Items {
		agendaItem, err := load(Key{Item, id})
		if err != nil {
			return nil, err
		}
		for _, c := range agendaItem.Item.ContributionsIn(meeting.ID) {
			hasSpoken[c.By] = true
		}
	}

	summary := &eventv1.ConsultedSource{}
	for _, attendee := range meeting.Session.Seats {
		if !attendee.Attended() {
			continue
		}
		summary.Asked = questionnaire.AddPerson(summary.Asked, attendee.Capacity) // counts by stakeholder group
		if hasSpoken[attendee.Participant] {
			summary.Answered++
			summary.Respondents = append(summary.Respondents, attendee.Participant)
			summary.AnsweredBy = questionnaire.AddPerson(summary.AnsweredBy, attendee.Capacity)
		}
	}

	return summary, nil
}

// checkSource validates a command that links a questionnaire or a focus group to an agenda item. The linked aggregate
// must exist in the same initiative, and a linked session must be a focus group.
func (r referenceChecker) checkSource(c *commandv1.LinkSource) error {
	if (c.Questionnaire == "") == (c.Session == "") { // exactly one must be set
		return decider.Refuse("command/malformed")
	}
	if c.Questionnaire != "" {
		return r.requireExists(Questionnaire, c.Questionnaire)
	}

	meeting, err := r.loadExisting(Session, c.Session)
	if err != nil {
		return err
	}
	if meeting.Session.Kind != eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
		return decider.Refuse("item/source-kind")
	}

	return nil
}

// linkSource returns the side effect that links a questionnaire to an agenda item, or nil if the link already exists.
func linkSource(itemKey Key, questionnaireID string, load Load, at *timestamppb.Timestamp) ([]SideEffect, error) {
	agendaItem, err := load(itemKey)
	if err != nil {
		return nil, err
	}

	isSameQuestionnaire := func(s *eventv1.SourceLinked) bool { return s.Questionnaire == questionnaireID }
	if slices.ContainsFunc(agendaItem.Item.Sources, isSameQuestionnaire) {
		return nil, nil
	}

	link := &eventv1.SourceLinked{Questionnaire: questionnaireID}
	return []SideEffect{{Key: itemKey, Events: decider.Events(at, link)}}, nil
}

// checkImportedSources validates the questionnaires and focus groups ("sources") that a command from imported minutes
// describes. Their ids and codes are stored unencrypted in the event log, so they must not contain free text.
func checkImportedSources(group *Aggregate, cmd *commandv1.Command) error {
	// Two commands carry sources: OpenVoting and StateSources. A correction can contain them as steps.
	sources := cmd.GetOpenVoting().GetSources().GetSources()
	for _, source := range cmd.GetStateSources().GetSources() {
		sources = append(sources, source.People)
	}

	for _, step := range cmd.GetCorrectDecision().GetSteps() {
		if err := checkImportedSources(group, step); err != nil {
			return err
		}
	}

	if len(sources) > questionnaire.MostSources { // the maximum for one agenda item
		return decider.Refuse("command/malformed")
	}

	for i, source := range sources {
		isDuplicate := slices.ContainsFunc(sources[:i], func(earlier *eventv1.ConsultedSource) bool {
			return decision.SourceID(earlier) == decision.SourceID(source)
		})
		if isDuplicate || !isValidImportedSource(group, source) {
			return decider.Refuse("command/malformed")
		}
	}

	return nil
}

// isValidImportedSource reports whether the description of an imported questionnaire or focus group is valid. It must
// be marked as imported and have exactly one well-formed id in the group. Its counts must be plausible and its
// respondents enrolled.
func isValidImportedSource(group *Aggregate, source *eventv1.ConsultedSource) bool {
	sourceKey := Key{Questionnaire, decision.SourceID(source)} // a focus group's id has the same form
	hasBothIDs := source.GetQuestionnaire() != "" && source.GetSession() != ""
	if sourceKey.checkWithin(group.Key) != nil || hasBothIDs || !source.GetFromMinutes() {
		return false
	}

	isMalformed := func(c *eventv1.ConstituencyCount) bool {
		isImplausible := c.Employed > c.People || c.People > decision.MaxUnnamed
		return !initiative.IsConstituency(c.Constituency) || isImplausible
	}
	isUnknown := func(participant string) bool {
		_, enrolled := group.Initiative.Roll(participant)
		return !enrolled
	}

	counts := slices.Concat(source.Asked, source.AnsweredBy) // people per stakeholder group
	return !slices.ContainsFunc(counts, isMalformed) && !slices.ContainsFunc(source.Respondents, isUnknown)
}
