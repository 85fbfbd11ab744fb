package survey

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Sources holds the sources of opinions for a meeting: questionnaires and focus groups. Each one either collected
// opinions on an agenda item of the meeting, or is addressed to the meeting's participants (docs/rules/asking.md).
type Sources struct {
	questionnaires, focusGroups []*aggregate.Aggregate
	speakersByFocusGroup        map[string]uint32
}

// ReadSources loads the questionnaires and focus groups that are linked to a session or to the given agenda items.
func ReadSources(
	ctx context.Context, ws *store.Workspace, group *initiative.State, sessionID string, items []*aggregate.Aggregate,
) (sources Sources, err error) {
	sources.speakersByFocusGroup = map[string]uint32{}
	var itemIDs, questionnaireIDs []string
	for _, agendaItem := range items {
		itemIDs = append(itemIDs, agendaItem.ID)
		for _, link := range agendaItem.Item.Sources {
			questionnaireIDs = append(questionnaireIDs, link.Questionnaire)
			isLinkTarget := func(focusGroup *aggregate.Aggregate) bool { return focusGroup.ID == link.Session }
			isFocusGroup := link.Session != ""
			if !isFocusGroup || slices.ContainsFunc(sources.focusGroups, isLinkTarget) {
				continue
			}

			focusGroup, err := ws.Get(ctx, aggregate.Session, link.Session)
			if err != nil {
				return sources, err
			}
			turnout, err := aggregate.FocusGroupTurnout(focusGroup, ws.Loader(ctx))
			if err != nil {
				return sources, err
			}
			sources.focusGroups = append(sources.focusGroups, focusGroup)
			sources.speakersByFocusGroup[focusGroup.ID] = turnout.Answered
		}
	}

	questionnaires, err := ws.Questionnaires(ctx, sessionID, itemIDs, questionnaireIDs)
	sources.questionnaires = withoutDuplicateAnswers(questionnaires, group)
	return sources, err
}

// ForItem returns the questionnaires and focus groups that collected opinions on an agenda item. It omits any that
// began after the meeting ended.
func (s Sources) ForItem(
	agendaItem, meeting *aggregate.Aggregate, decrypt present.Decrypt, now time.Time,
) (views []*apiv1.ItemSource) {
	isNotAfterMeeting := func(t time.Time) bool {
		return meeting.Session.ClosedAt.IsZero() || !t.After(meeting.Session.ClosedAt)
	}
	isLinked := func(questionnaireID, sessionID string) bool {
		return slices.ContainsFunc(agendaItem.Item.Sources, func(link *eventv1.SourceLinked) bool {
			return link.Questionnaire == questionnaireID && link.Session == sessionID
		})
	}

	for _, agg := range s.focusGroups {
		if isLinked("", agg.ID) && isNotAfterMeeting(agg.Session.OpenedAt) {
			views = append(views, &apiv1.ItemSource{
				Session: agg.ID, FocusGroup: true, Title: present.MeetingTitle(agg.Session, decrypt),
				Open:     !agg.Session.HasEnded(),
				Answered: s.speakersByFocusGroup[agg.ID],
			})
		}
	}

	for _, agg := range s.questionnaires {
		state := agg.Questionnaire
		isAboutItem := state.Item == agendaItem.ID || isLinked(agg.ID, "")
		if isAboutItem && state.Phase != questionnaire.Cancelled && isNotAfterMeeting(state.OpenedAt) {
			views = append(views, &apiv1.ItemSource{
				Questionnaire: agg.ID, Title: decrypt(state.Title), Open: !state.HasEnded(now),
			})
		}
	}

	// Add the questionnaires and focus groups that were held outside Tavolo. Their results are only stated in imported
	// minutes, hence the field Stated. People identifies the source, and has a session id only for a focus group.
	for _, source := range agendaItem.Item.StatedSources(meeting.ID) {
		importSessionID := source.In
		if importSessionID == meeting.ID || isNotAfterMeeting(source.At) {
			views = append(views, &apiv1.ItemSource{
				Session: importSessionID, FocusGroup: source.Consultation().Session != "", Title: decrypt(source.Result.Title),
				Stated: questionnaireView("", source.Result, "", decrypt, now),
			})
		}
	}

	return views
}

// ForSession returns the questionnaires that a session's participants are asked to answer. The field Answered of each
// view stays 0 until AddTurnout is called.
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

// AddTurnout sets how many people have answered each questionnaire in views. views must come from s.
func (s Sources) AddTurnout(ctx context.Context, ws *store.Workspace, views []*apiv1.ItemSource) {
	for _, view := range views {
		i := slices.IndexFunc(s.questionnaires, func(agg *aggregate.Aggregate) bool { return agg.ID == view.Questionnaire })
		if i < 0 {
			continue
		}

		state := s.questionnaires[i].Questionnaire
		switch {
		case state.RecordsNames():
			view.Answered = namedTurnout(ws, s.questionnaires[i])
		case view.Open: // until the close, the ballots service stores each anonymous answer as a secret ballot
			turnout := ws.Turnout(ctx, view.Questionnaire)
			tellsSides := state.HasOnlyResultsBySide() && s.questionnaires[i].HidesSides()
			view.Answered, view.TooFewAnswers = turnout.GetBallots(), turnout != nil && !turnout.Enough && !tellsSides
		default:
			view.Answered = state.Closing.GetAnswered()
		}
	}
}

// namedTurnout is cached, because it visits every respondent, and every reading of a meeting needs it.
func namedTurnout(ws *store.Workspace, asked *aggregate.Aggregate) uint32 {
	state, now := asked.Questionnaire, ws.Now()
	// Merging two respondents changes their number, but not the questionnaire's sequence.
	key := fmt.Sprint("turnout ", asked.ID, " ", asked.Seq, len(state.Respondents), state.HasEnded(now))
	answered, _ := store.Cached(ws, key, func() (uint32, error) { // counting cannot fail
		answered, _ := state.Turnout(now)
		return answered, nil
	})
	return answered
}
