package aggregate

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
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
	// People holds the turnout of the questionnaire or focus group: who was asked and who answered. If anyone with the
	// link could answer, only the number of respondents is set.
	People   *eventv1.ConsultedSource
	ClosedAt time.Time
}

// ClosedSources returns the finished consultations ("sources") of an agenda item, each with its turnout. These are the
// questionnaires and focus groups that are linked to the item and have closed by now.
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
			source.Aggregate = source.OncePerPerson(group)
			source.ClosedAt = source.Questionnaire.ClosesAt
			source.People = source.Questionnaire.Consulted(Audience(group, nil, now))
			if source.People == nil { // anyone with the link could answer, so only the total is known
				source.People = &eventv1.ConsultedSource{Answered: source.Questionnaire.Closing.GetAnswered()}
			}
		case key.Kind == Session && source.Session.Phase == session.Closed:
			source.ClosedAt = source.Session.ClosedAt
			if source.People, err = FocusGroupTurnout(source.Aggregate, load); err != nil {
				return nil, err
			}
		default:
			continue
		}

		source.People.Questionnaire, source.People.Session = link.Questionnaire, link.Session
		sources = append(sources, source)
	}

	return sources, nil
}

func consultationTurnoutEvent(
	agendaItem *item.State, group *initiative.State, load Load, now time.Time,
) (*eventv1.SourcesConsulted, error) {
	finishedConsultations, err := ClosedSources(agendaItem, group, load, now)
	if err != nil {
		return nil, err
	}

	turnoutEvent := &eventv1.SourcesConsulted{}
	for _, source := range finishedConsultations {
		turnoutEvent.Sources = append(turnoutEvent.Sources, source.People)
	}

	importedConsultations := agendaItem.StatedSources("") // imported from minutes; "" selects the latest versions
	for _, source := range importedConsultations {
		turnoutEvent.Sources = append(turnoutEvent.Sources, source.Consultation())
	}

	if len(turnoutEvent.Sources) == 0 {
		return nil, nil
	}

	return turnoutEvent, nil
}

// FocusGroupTurnout summarizes a focus group as a consultation. Everyone who attended counts as asked, but only those
// who made a contribution or spoke in a round count as having answered.
func FocusGroupTurnout(meeting *Aggregate, load Load) (*eventv1.ConsultedSource, error) {
	hasSpoken := map[string]bool{}
	for _, participant := range meeting.Session.RoundSpeakers {
		hasSpoken[participant] = true
	}
	for _, id := range meeting.Session.Items {
		agendaItem, err := load(Key{Item, id})
		if err != nil {
			return nil, err
		}
		for _, c := range agendaItem.Item.ContributionsIn(meeting.ID) {
			hasSpoken[meeting.Session.FirstSeat(c.By)] = true
		}
	}

	turnout := &eventv1.ConsultedSource{}
	for _, attendee := range meeting.Session.Seats {
		if !attendee.Attended() {
			continue
		}
		turnout.Asked = questionnaire.AddPerson(turnout.Asked, attendee.Capacity)
		if hasSpoken[attendee.Participant] {
			turnout.Answered++
			turnout.Respondents = append(turnout.Respondents, attendee.Participant)
			turnout.AnsweredBy = questionnaire.AddPerson(turnout.AnsweredBy, attendee.Capacity)
		}
	}

	return turnout, nil
}

// noteTurnInRound records the turn in the item, where it also counts for a decision in a later meeting.
func noteTurnInRound(
	meeting *Aggregate, c *commandv1.AnswerCircle, at *timestamppb.Timestamp, load Load,
) ([]SideEffect, error) {
	key := Key{Item, meeting.Session.RoundItem()}
	if key.ID == "" {
		return nil, nil
	}

	agendaItem, err := load(key)
	if err != nil || agendaItem.Item.Phase == item.Unknown {
		return nil, err
	}

	return []SideEffect{{Key: key, Events: decider.Events(at, &eventv1.SpokeInRound{Participant: c.Participant})}}, nil
}

func (r referenceChecker) checkSource(c *commandv1.LinkSource) error {
	if (c.Questionnaire == "") == (c.Session == "") {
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

func linkToItem(itemKey Key, questionnaireID string, load Load, at *timestamppb.Timestamp) ([]SideEffect, error) {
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

// checkImportedConsultations validates the questionnaires and focus groups ("sources") that a command from imported
// minutes describes. Their ids and codes are stored unencrypted in the event log, so they must not contain free text.
func checkImportedConsultations(group *Aggregate, cmd *commandv1.Command) error {
	// CorrectDecision can nest the commands that describe consultations.
	consultations := cmd.GetOpenVoting().GetSources().GetSources()
	for _, source := range cmd.GetStateSources().GetSources() {
		consultations = append(consultations, source.People)
	}

	for _, nestedCommand := range cmd.GetCorrectDecision().GetSteps() {
		if err := checkImportedConsultations(group, nestedCommand); err != nil {
			return err
		}
	}

	if len(consultations) > questionnaire.MostSources {
		return decider.Refuse("command/malformed")
	}

	for i, source := range consultations {
		isDuplicate := slices.ContainsFunc(consultations[:i], func(earlier *eventv1.ConsultedSource) bool {
			return decision.SourceID(earlier) == decision.SourceID(source)
		})
		if isDuplicate || !isValidImportedConsultation(group, source) {
			return decider.Refuse("command/malformed")
		}
	}

	return nil
}

func isValidImportedConsultation(group *Aggregate, source *eventv1.ConsultedSource) bool {
	sourceKey := Key{Questionnaire, decision.SourceID(source)} // a focus group's id has the same form
	hasBothIDs := source.GetQuestionnaire() != "" && source.GetSession() != ""
	if sourceKey.checkSameInitiative(group.Key) != nil || hasBothIDs || !source.GetFromMinutes() {
		return false
	}

	isMalformed := func(c *eventv1.ConstituencyCount) bool {
		isImplausible := c.Employed > c.People || c.People > decision.MaxUnnamed
		return !initiative.IsConstituency(c.Constituency) || isImplausible
	}
	isUnknown := func(participant string) bool {
		_, enrolled := group.Initiative.LookUpMember(participant)
		return !enrolled
	}

	counts := slices.Concat(source.Asked, source.AnsweredBy)
	return !slices.ContainsFunc(counts, isMalformed) && !slices.ContainsFunc(source.Respondents, isUnknown)
}
