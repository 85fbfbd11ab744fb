package survey

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// Sources holds the questionnaires and focus groups that relate to a session. Each source collected opinions on an
// agenda item of the session, or is addressed to the session's participants (docs/rules/asking.md).
type Sources struct {
	questionnaires, focusGroups []*aggregate.Aggregate
}

// ReadSources loads the questionnaires and focus groups that are linked to a session or to the given agenda items.
func ReadSources(
	ctx context.Context, ws *store.Workspace, sessionID string, items []*aggregate.Aggregate,
) (sources Sources, err error) {
	var itemIDs, questionnaireIDs []string
	for _, agendaItem := range items {
		itemIDs = append(itemIDs, agendaItem.ID)
		for _, link := range agendaItem.Item.Sources {
			questionnaireIDs = append(questionnaireIDs, link.Questionnaire)
			isLinkTarget := func(focusGroup *aggregate.Aggregate) bool { return focusGroup.ID == link.Session }
			isFocusGroup := link.Session != "" // a focus group is recorded as a session
			if !isFocusGroup || slices.ContainsFunc(sources.focusGroups, isLinkTarget) {
				continue
			}

			focusGroup, err := ws.Get(ctx, aggregate.Session, link.Session)
			if err != nil {
				return sources, err
			}
			sources.focusGroups = append(sources.focusGroups, focusGroup)
		}
	}

	questionnaires, err := ws.Questionnaires(ctx, sessionID, itemIDs, questionnaireIDs)
	if err != nil || len(questionnaires) == 0 {
		return sources, err
	}
	group, err := ws.Get(ctx, aggregate.Initiative, tables.InitiativeID(sessionID))
	if err != nil {
		return sources, err
	}

	sources.questionnaires = oncePerPerson(questionnaires, group.Initiative)
	return sources, nil
}

// ForItem returns the questionnaires and focus groups that collected opinions on an agenda item. It omits any that
// began after the meeting ended.
func (s Sources) ForItem(
	agendaItem, meeting *aggregate.Aggregate, decrypt present.Decrypt, now time.Time,
) (views []*apiv1.ItemSource) {
	beganByMeetingEnd := func(t time.Time) bool {
		return meeting.Session.ClosedAt.IsZero() || !t.After(meeting.Session.ClosedAt)
	}
	isLinked := func(questionnaireID, sessionID string) bool {
		return slices.ContainsFunc(agendaItem.Item.Sources, func(link *eventv1.SourceLinked) bool {
			return link.Questionnaire == questionnaireID && link.Session == sessionID
		})
	}

	for _, agg := range s.focusGroups {
		if isLinked("", agg.ID) && beganByMeetingEnd(agg.Session.OpenedAt) {
			views = append(views, &apiv1.ItemSource{
				Session: agg.ID, FocusGroup: true, Title: decrypt(agg.Session.Title), Open: !agg.Session.HasEnded(),
			})
		}
	}

	for _, agg := range s.questionnaires {
		state := agg.Questionnaire
		isSource := state.Item == agendaItem.ID || isLinked(agg.ID, "")
		if isSource && state.Phase != questionnaire.Cancelled && beganByMeetingEnd(state.OpenedAt) {
			views = append(views, &apiv1.ItemSource{
				Questionnaire: agg.ID, Title: decrypt(state.Title), Open: !state.HasEnded(now),
			})
		}
	}

	// Add the sources that were not held in Tavolo, but are only stated in imported minutes.
	for _, imported := range agendaItem.Item.StatedSources(meeting.ID) {
		statedInSession := imported.In
		if statedInSession == meeting.ID || beganByMeetingEnd(imported.At) {
			views = append(views, &apiv1.ItemSource{
				Session: statedInSession, FocusGroup: imported.People.Session != "", Title: decrypt(imported.Result.Title),
				Stated: questionnaireView("", imported.Result, "", decrypt, now),
			})
		}
	}

	return views
}

// ForSession returns the questionnaires that are put to the participants of a session. Their numbers of answers are
// missing until AddTurnout is called.
func (s Sources) ForSession(sessionID string, decrypt present.Decrypt, now time.Time) (views []*apiv1.ItemSource) {
	for _, agg := range s.questionnaires {
		if state := agg.Questionnaire; state.Session == sessionID && state.Phase != questionnaire.Cancelled {
			views = append(views, &apiv1.ItemSource{
				Questionnaire: agg.ID, Title: decrypt(state.Title), Open: !state.HasEnded(now),
			})
		}
	}

	return views
}

// AddTurnout sets the current number of answers in the views that ForSession returned.
func (s Sources) AddTurnout(ctx context.Context, ws *store.Workspace, views []*apiv1.ItemSource) {
	for _, view := range views {
		i := slices.IndexFunc(s.questionnaires, func(agg *aggregate.Aggregate) bool { return agg.ID == view.Questionnaire })
		state := s.questionnaires[i].Questionnaire
		switch {
		case state.Named(): // not anonymous, so the answers are in the event log
			view.Answered, _ = state.Turnout(ws.Now())
		case view.Open: // the ballots service holds anonymous answers until the close
			view.Answered = ws.Turnout(ctx, view.Questionnaire).GetBallots()
		default:
			view.Answered = state.Closing.GetAnswered()
		}
	}
}
