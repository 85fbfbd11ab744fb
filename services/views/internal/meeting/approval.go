package meeting

import (
	"cmp"
	"context"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func contestedSessions(listings []present.Listing) map[string]bool {
	contested := map[string]bool{}
	for _, listing := range listings {
		if listing.Summary.Contested {
			_, sessionID, _ := decision.Split(listing.Summary.Id)
			contested[sessionID] = true
		}
	}
	return contested
}

func summaryWithApproval(
	meeting *aggregate.Aggregate, isContestedByID map[string]bool, decrypt present.Decrypt, now time.Time,
) *apiv1.SessionSummary {
	summary := sessionSummary(meeting.ID, meeting.Session, decrypt, now)
	summary.Approval = present.Minutes(meeting.Session, isContestedByID[meeting.ID])
	return summary
}

// loadMinutesApproval loads what the view needs to show whether minutes are approved. A meeting begins by approving the
// minutes of an earlier meeting, which is stored in r.previousSession. It also sets r.contestedSessionIDs to the
// meetings that have a contested decision.
func (r *sessionRecord) loadMinutesApproval(ctx context.Context, ws *store.Workspace) error {
	contestedDecisions, err := ws.Linked(ctx, tables.DisputedDecisionToGroup, r.group.ID)
	if err != nil {
		return err
	}

	r.contestedSessionIDs = map[string]bool{}
	for _, vote := range contestedDecisions {
		_, sessionID, _ := decision.Split(vote.ID)
		r.contestedSessionIDs[sessionID] = r.contestedSessionIDs[sessionID] || vote.Decision.Disputed
	}

	// If this meeting has already approved an earlier meeting's minutes, use that meeting. Otherwise use the last
	// meeting that closed before this one.
	earlierMeetings, err := ws.Linked(ctx, tables.SessionToLaterSession, r.meeting.ID)
	if err == nil && len(earlierMeetings) == 0 && r.meeting.Session.ReviewsPreviousMinutes() {
		start := cmp.Or(r.meeting.Session.OpenedAt, r.now)
		earlierMeetings, err = ws.LastLinked(ctx, tables.ClosedSessionToGroup, r.group.ID, start)
	}

	for _, earlier := range earlierMeetings {
		if !earlier.Session.MinutesApproved() || earlier.Session.Adoption.BySession == r.meeting.ID {
			r.previousSession = earlier
		}
		err = cmp.Or(err, r.loadPreviousAgreements(ctx, ws, earlier))
	}

	return err
}

// loadPreviousAgreements brings a denied agreement back even if a majority has approved its minutes in the meantime.
func (r *sessionRecord) loadPreviousAgreements(
	ctx context.Context, ws *store.Workspace, earlier *aggregate.Aggregate,
) error {
	decisions, err := ws.Linked(ctx, tables.AgreementToSession, earlier.ID)
	for _, agg := range decisions {
		if r.previousSession == earlier || agg.Decision.AnswersCounted.GetAnswers().GetAnyDenied() {
			r.previousAgreements = append(r.previousAgreements, agg)
		}
	}
	return err
}

func previousAgreementViews(
	agreements []*aggregate.Aggregate, decrypt present.Decrypt,
) (views []*apiv1.PreviousAgreement) {
	for _, agg := range agreements {
		views = append(views, &apiv1.PreviousAgreement{
			Decision: agg.ID, Wording: decrypt(agg.Decision.Question), Answers: agg.Decision.AnswersCounted.GetAnswers(),
		})
	}
	return views
}
