package voting

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func listOwnAgreements(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListOwnAgreementsRequest,
) (*apiv1.ListOwnAgreementsResponse, error) {
	_, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}
	decisions, err := ws.List(ctx, aggregate.Decision, req.Session)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListOwnAgreementsResponse{}
	return resp, ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		resp.Agreements = nil
		for _, agg := range decisions {
			if present.AwaitsAnswerOf(agg.Decision, group.Initiative, req.Participant) {
				own := present.OwnAgreement(agg, group.Initiative, req.Participant, ws.Now(), decrypt)
				resp.Agreements = append(resp.Agreements, own)
			}
		}
	})
}

func listDueAnswerCounts(
	ctx context.Context, ws *store.Workspace, req *apiv1.DueAnswerCountsRequest,
) (*apiv1.DueAnswerCountsResponse, error) {
	due, err := dueAgreements(ctx, ws, req.Session)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.DueAnswerCountsResponse{}
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Counts = nil
		for _, agreement := range due {
			resp.Counts = append(resp.Counts, &commandv1.CountAgreementAnswers{
				Workspace: ws.ID, Decision: agreement.ID, Answers: present.AnswerTexts(agreement.Decision, decrypt),
			})
		}
	})
}

// dueAgreements returns those whose minutes are approved or come up in a session. An agreement with its own time for
// answers waits for that alone, and is returned only without a session.
func dueAgreements(ctx context.Context, ws *store.Workspace, latestID string) (due []*aggregate.Aggregate, err error) {
	if latestID == "" {
		uncounted, err := ws.LinkedAnywhere(ctx, tables.UncountedAgreementToGroup)
		return slices.DeleteFunc(uncounted, func(agreement *aggregate.Aggregate) bool {
			until := agreement.Decision.AnswersUntil
			return until.IsZero() || ws.Now().Before(until)
		}), err
	}

	uncounted, err := ws.Linked(ctx, tables.UncountedAgreementToGroup, tables.InitiativeID(latestID))
	if err != nil || len(uncounted) == 0 {
		return nil, err
	}
	latest, err := ws.Get(ctx, aggregate.Session, latestID)
	if err != nil {
		return nil, err
	}

	for _, agreement := range uncounted {
		_, sessionID, _ := decision.Split(agreement.ID)
		meeting, err := ws.Get(ctx, aggregate.Session, sessionID)
		if err != nil {
			return nil, err
		}

		comesUp := meeting.Session.MinutesApproved() || comesUpIn(meeting.Session, latest.Session)
		if comesUp && agreement.Decision.AnswersUntil.IsZero() {
			due = append(due, agreement)
		}
	}
	return due, nil
}

// comesUpIn reports whether the minutes of a meeting come up for approval in a later one.
func comesUpIn(meeting, later *session.State) bool {
	isMeeting := later.ReviewsPreviousMinutes() && later.Kind != eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT
	return meeting.Phase == session.Closed && isMeeting && meeting.OpenedAt.Before(later.OpenedAt)
}
