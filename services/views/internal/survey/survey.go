// Package survey answers the queries about questionnaires, and about the influence that people say they had.
package survey

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// Endpoints returns the queries of this package.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.ListQuestionnaires, store.AtSequence(s, listQuestionnaires)),
		bus.Handle(query.QuestionnaireRows, store.AtSequence(s, getResponseRows)),
		bus.Handle(query.AwaitedAnswers, store.WithWorkspace(s, nil, listQuestionnairesToAnswer)),
		bus.Handle(query.OwnAnswers, store.AtSequence(s, getOwnAnswers)),
		bus.Handle(query.GetMeetingInfluence, store.AtSequence(s, getMeetingInfluence)),
		bus.Handle(query.ListInfluence, store.AtSequence(s, listInfluenceSurveys)),
	}
}

func listQuestionnaires(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListQuestionnairesRequest,
) (*apiv1.ListQuestionnairesResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, cmp.Or(req.Initiative, tables.InitiativeID(req.Questionnaire)))
	if err != nil {
		return nil, err
	}

	aggregates, err := ws.GetOrList(ctx, aggregate.Questionnaire, req.Questionnaire, group.ID)
	if err != nil {
		return nil, err
	}
	aggregates = withoutDuplicateAnswers(aggregates, group.Initiative)
	slices.Reverse(aggregates)

	views := make([]*apiv1.QuestionnaireView, len(aggregates))
	now := ws.Now()
	err = ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		for i, agg := range aggregates {
			views[i] = questionnaireView(agg.ID, agg.Questionnaire, req.Respondent, decrypt, now)
			if !agg.HidesSides() {
				views[i].AskedBy = agg.Questionnaire.AskedBy()
			}
		}
	})
	if err != nil {
		return nil, err
	}

	privacyThreshold, err := ws.PrivacyThreshold(ctx, group.ID)
	if err != nil {
		return nil, err
	}

	for i, view := range views {
		view.SmallCells = privacyThreshold
		err := addSecretTurnout(ctx, ws, view, aggregates[i])
		if req.Respondent == "" {
			err = cmp.Or(err, dropLostCodes(ctx, ws, view, aggregates[i].Questionnaire))
		}
		// Reminders go to the organisations that this list shows with a code and without an answer.
		if err != nil && req.Questionnaire != "" && slices.ContainsFunc(view.Recipients, isOrganisation) {
			return nil, err
		}

		if req.Participant != "" {
			addParticipantStatus(ctx, ws, view, aggregates[i].Questionnaire, group.Initiative, req.Participant)
		}
	}

	return &apiv1.ListQuestionnairesResponse{Questionnaires: views}, nil
}

// withoutDuplicateAnswers returns the questionnaires with only one set of answers per person, even if the person
// answered under two pseudonyms that were merged later.
func withoutDuplicateAnswers(all []*aggregate.Aggregate, group *initiative.State) (result []*aggregate.Aggregate) {
	for _, agg := range all {
		result = append(result, agg.OncePerPerson(group))
	}
	return result
}

func addParticipantStatus(
	ctx context.Context, ws *store.Workspace, view *apiv1.QuestionnaireView, state *questionnaire.State,
	group *initiative.State, participant string,
) {
	switch state.Terms.Respondents {
	case eventv1.Respondents_RESPONDENTS_GROUP, eventv1.Respondents_RESPONDENTS_LISTED:
		audience := aggregate.Audience(group, nil, state.OpenedAt) // nil: not limited to the people at a meeting
		view.AsksYou = state.MayAnswer(participant, audience)
	}
	if !view.AsksYou || view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return
	}

	if state.RecordsNames() {
		view.YouAnswered = state.HasAnswered(group.CanonicalID(participant), ws.Now())
	} else {
		// Only the ballots service knows who answered. If it does not respond, there is no receipt.
		receipts := ws.Turnout(ctx, view.Id, participant).GetReceipts()
		view.YouAnswered = len(receipts) > 0 && receipts[0] != ""
	}
}

func isOrganisation(recipient *apiv1.RecipientView) bool { return recipient.Organisation != "" }

// dropLostCodes keeps reminders from repeating a code that a restore has voided. Only a questionnaire with names stays
// open then.
func dropLostCodes(ctx context.Context, ws *store.Workspace, view *apiv1.QuestionnaireView, state *questionnaire.State) error {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN || !state.RecordsNames() || len(state.Codes) == 0 {
		return nil
	}

	turnout, err := ws.RequireTurnout(ctx, view.Id)
	for _, recipient := range view.Recipients {
		if _, isLost := slices.BinarySearch(turnout.GetLostCodes(), recipient.Respondent); isLost {
			recipient.HasCode = false
		}
	}
	return err
}

// addSecretTurnout says whether enough have answered without names, and which organisations have. It never marks a person.
func addSecretTurnout(
	ctx context.Context, ws *store.Workspace, view *apiv1.QuestionnaireView, agg *aggregate.Aggregate,
) error {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN || agg.Questionnaire.RecordsNames() {
		return nil
	}

	var organisations []*apiv1.RecipientView
	var ids []string
	for _, recipient := range view.Recipients {
		if isOrganisation(recipient) {
			organisations = append(organisations, recipient)
			ids = append(ids, recipient.Respondent)
		}
	}

	if len(ids) == 0 && agg.HidesSides() { // a member or a respondent reads, who gets nothing else from here
		return nil
	}

	turnout, err := ws.RequireTurnout(ctx, view.Id, ids...)
	if turnout == nil {
		return err
	}
	view.EnoughAnswers = &turnout.Enough
	for i, receipt := range turnout.Receipts {
		organisations[i].Answered = receipt != ""
	}
	return nil
}

func listQuestionnairesToAnswer(
	ctx context.Context, ws *store.Workspace, req *apiv1.AwaitedAnswersRequest,
) (*apiv1.AwaitedAnswersResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	aggregates, err := ws.Linked(ctx, tables.OpenQuestionnaireToGroup, group.ID)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.AwaitedAnswersResponse{}
	for _, agg := range withoutDuplicateAnswers(aggregates, group.Initiative) {
		state := agg.Questionnaire
		isOpen := state.Phase == questionnaire.Open && !state.HasEnded(ws.Now())
		if !isOpen || state.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK {
			continue
		}

		meeting := &aggregate.Aggregate{}
		if state.Session != "" {
			if meeting, err = ws.Get(ctx, aggregate.Session, state.Session); err != nil {
				return nil, err
			}
		}
		if !state.MayAnswer(req.Participant, aggregate.Audience(group.Initiative, meeting.Session, state.OpenedAt)) {
			continue
		}

		possiblyAnswered := mayHaveAnswered(ctx, ws, agg, group.Initiative, req.Participant)
		resp.Questionnaires = append(resp.Questionnaires, &apiv1.AwaitedAnswers{
			Questionnaire: agg.ID, Answered: possiblyAnswered, RemindedAt: remindedAt(state),
			OpenedAt: present.Time(state.OpenedAt), ClosesAt: present.Time(state.ClosesAt),
		})
	}

	return resp, nil
}

// mayHaveAnswered reports whether a participant has answered an open questionnaire. If that is unknown, it returns
// true, so that nobody is reminded by mistake.
func mayHaveAnswered(
	ctx context.Context, ws *store.Workspace, agg *aggregate.Aggregate, group *initiative.State, participant string,
) bool {
	state := agg.Questionnaire
	receiptsAreLost := !state.BoxReplacedAt.IsZero()
	if state.HasAnswered(group.CanonicalID(participant), ws.Now()) || receiptsAreLost {
		return true
	}
	if state.RecordsNames() {
		return false
	}

	// Ask the ballots service for the participant's receipt, which is "" if they have not answered. The list is empty
	// if the service did not respond.
	receipts := ws.Turnout(ctx, agg.ID, participant).GetReceipts()
	return len(receipts) == 0 || receipts[0] != ""
}

// The gateway checks that the caller is that respondent.
func getOwnAnswers(
	ctx context.Context, ws *store.Workspace, req *apiv1.OwnAnswersRequest,
) (*apiv1.OwnAnswersResponse, error) {
	agg, err := ws.Get(ctx, aggregate.Questionnaire, req.Questionnaire)
	if err != nil {
		return nil, err
	}
	group, err := ws.Get(ctx, aggregate.Initiative, tables.InitiativeID(req.Questionnaire))
	if err != nil {
		return nil, err
	}

	// A person may have answered under several pseudonyms that were merged later. Keep one set of answers per person.
	state, respondent := agg.OncePerPerson(group.Initiative).Questionnaire, group.Initiative.CanonicalID(req.Respondent)
	if req.OnlyThisSeat {
		state, respondent = agg.Questionnaire, req.Respondent
	}
	if merge := group.Initiative.SharedSince(respondent); req.BeforeMerge && merge > 0 && state.AnsweredAt(respondent) > merge {
		return &apiv1.OwnAnswersResponse{}, nil
	}

	answers := state.Answers[respondent]
	resp := &apiv1.OwnAnswersResponse{Unfinished: state.HasDraft(respondent)}
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Answers = nil // Build calls this function twice
		for _, answer := range answers {
			resp.Answers = append(resp.Answers, &commandv1.SecretAnswer{
				Question: answer.Question, Options: answer.Options, Words: decrypt(answer.Text), Number: answer.Number,
			})
		}
	})
}

// The gateway authorizes the caller.
func getResponseRows(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListQuestionnairesRequest,
) (*apiv1.QuestionnaireRows, error) {
	agg, err := ws.Get(ctx, aggregate.Questionnaire, req.Questionnaire)
	if err != nil {
		return nil, err
	}
	if agg.Questionnaire.Rows.Sealed == nil {
		return nil, decider.Refuse("questionnaire/no-rows")
	}

	var csvTable string
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) { csvTable = decrypt(agg.Questionnaire.Rows) })
	if err != nil {
		return nil, err
	}

	csvTable, err = questionnaire.ProtectRows(csvTable) // drops the stakeholder group column if it could expose someone
	return &apiv1.QuestionnaireRows{Rows: csvTable}, err
}
