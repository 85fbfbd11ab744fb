package meeting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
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

	earlierMeetings, err := r.earlierMeetings(ctx, ws)
	for _, earlier := range earlierMeetings {
		if !earlier.Session.MinutesApproved() || earlier.Session.Adoption.BySession == r.meeting.ID {
			r.earlierSessions = append(r.earlierSessions, earlier)
		}
	}
	if i := r.indexOfPrevious(); i >= 0 {
		r.previousSession = r.earlierSessions[i]
		r.earlierSessions = slices.Delete(r.earlierSessions, i, i+1)
	}

	denied, deniedErr := r.meetingsDeniedLate(ctx, ws)
	err = cmp.Or(err, deniedErr)
	for _, earlier := range store.Union(denied, earlierMeetings) {
		err = cmp.Or(err, r.loadPreviousAgreements(ctx, ws, earlier))
	}
	return err
}

// indexOfPrevious chooses a public event only if no meeting's minutes come up. It returns -1 if none do at all.
func (r *sessionRecord) indexOfPrevious() int {
	for i, earlier := range slices.Backward(r.earlierSessions) {
		if !passesOver(r.meeting.Session, earlier.Session) {
			return i
		}
	}
	return len(r.earlierSessions) - 1
}

// earlierMeetings returns, oldest first, the meetings whose minutes this one has approved, the last one that closed
// before it and, until it closes itself, all others of the past year with a draft.
func (r *sessionRecord) earlierMeetings(ctx context.Context, ws *store.Workspace) ([]*aggregate.Aggregate, error) {
	meeting := r.meeting.Session
	start, isClosed := cmp.Or(meeting.OpenedAt, r.now), r.isOver()
	linked, linkedErr := ws.Linked(ctx, tables.SessionToLaterSession, r.meeting.ID)
	changed, changedErr := ws.ChangedSinceApproval(ctx, aggregate.Session, r.group.ID)
	isApprovedElsewhere := func(other *aggregate.Aggregate) bool { return other.Session.Adoption.BySession != r.meeting.ID }
	approved, err := store.Union(linked, slices.DeleteFunc(changed, isApprovedElsewhere)), cmp.Or(linkedErr, changedErr)

	var last, drafts []*aggregate.Aggregate
	if err == nil && r.reviewsLastMeeting() && (!isClosed || len(approved) == 0) {
		last, err = r.lastMeeting(ctx, ws, start)
	}
	if err == nil && r.reviewsLastMeeting() && !isClosed {
		drafts, err = ws.LinkedDuring(ctx, tables.DraftMinutesToGroup, r.group.ID, start.AddDate(-1, 0, 0), start)
	}

	meetings := store.Union(approved, last, drafts)
	slices.SortStableFunc(meetings, func(a, b *aggregate.Aggregate) int {
		return a.Session.OpenedAt.Compare(b.Session.OpenedAt)
	})
	return meetings, err
}

// meetingsDeniedLate returns the earlier meetings with a denial that was counted since the last one began. Their minutes
// may have been approved before anyone could answer.
func (r *sessionRecord) meetingsDeniedLate(ctx context.Context, ws *store.Workspace) ([]*aggregate.Aggregate, error) {
	meeting := r.meeting.Session
	if !r.reviewsLastMeeting() || r.isOver() {
		return nil, nil
	}

	last, err := r.lastMeeting(ctx, ws, cmp.Or(meeting.OpenedAt, r.now))
	if err != nil || len(last) == 0 {
		return nil, err
	}
	denied, err := ws.LinkedDuring(ctx, tables.DeniedAgreementToGroup, r.group.ID, last[0].Session.OpenedAt, r.now)
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, agreement := range denied {
		if _, sessionID, _ := decision.Split(agreement.ID); sessionID != r.meeting.ID {
			ids = append(ids, sessionID)
		}
	}
	return ws.FindAll(ctx, aggregate.Session, ids...)
}

// loadPreviousAgreements brings a denied agreement back even if a majority has approved its minutes in the meantime.
func (r *sessionRecord) loadPreviousAgreements(
	ctx context.Context, ws *store.Workspace, earlier *aggregate.Aggregate,
) error {
	decisions, err := ws.Linked(ctx, tables.AgreementToSession, earlier.ID)
	var itemIDs []string
	for _, agg := range decisions {
		isDenied := agg.Decision.Before(r.meeting.ID).IsDenied()
		wasAskedAgain := agg.Decision.AnswersCounted.GetAnswers().GetAnyDenied() && !isDenied
		if isDenied || r.previousSession == earlier && !wasAskedAgain {
			r.previousAgreements = append(r.previousAgreements, agg)
		}
		if isDenied {
			itemIDs = append(itemIDs, agg.Decision.Item)
		}
	}

	items, itemsErr := ws.FindAll(ctx, aggregate.Item, itemIDs...)
	r.deniedItems = append(r.deniedItems, items...)
	return cmp.Or(err, itemsErr)
}

func (r *sessionRecord) previousAgreementViews(decrypt present.Decrypt) (views []*apiv1.PreviousAgreement) {
	for _, agg := range r.previousAgreements {
		vote := agg.Decision
		view := &apiv1.PreviousAgreement{
			Decision: agg.ID, Wording: decrypt(vote.Question), Answers: vote.AnswersCounted.GetAnswers(), Item: vote.Item,
			CouldBeDenied: couldBeDenied(vote, r.group.Initiative),
		}
		if agendaItem := findByID(r.deniedItems, vote.Item); agendaItem != nil {
			view.ItemTitle = decrypt(agendaItem.Item.Title)
		}
		if view.Answers.GetAnyDenied() {
			view.Summary = present.Summary(vote, r.now, decrypt)
		}
		views = append(views, view)
	}
	return views
}

func couldBeDenied(vote *decision.State, group *initiative.State) bool {
	answers := vote.AnswersCounted.GetAnswers()
	if answers == nil {
		return false
	}

	return answers.AnyDenied || answers.Confirmed != nil ||
		slices.ContainsFunc(group.Members, func(member initiative.Member) bool {
			return group.SignedInBefore(&member, vote.AnswersCountedAt) && vote.MayAnswer(member.Participant, group.CanonicalID)
		})
}
