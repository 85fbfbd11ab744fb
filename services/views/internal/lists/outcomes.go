package lists

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file lists a group's outcomes for the year's page and for the management (docs/rules/requests.md).

// daysAfterWait is how long a request is listed beside the waiting ones after its own wait has ended.
const daysAfterWait = 90

func listOutcomes(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListOutcomesRequest,
) (*apiv1.ListOutcomesResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	var outcomes []*aggregate.Aggregate
	var sent *letterAsSent
	decrypter := ws.Decrypter().In(group.Initiative).Truncating()
	if letter := group.Initiative.Letters.ByLink(req.LinkHash); letter != nil {
		if sent, err = loadLetter(ctx, ws, group, letter); err != nil {
			return nil, err
		}
		outcomes, decrypter = sent.standingRequests(), decrypter.AsSent()
	} else if outcomes, err = selectOutcomes(ctx, ws, group.ID, int(min(req.Year, 9999))); err != nil {
		return nil, err
	}
	slices.SortStableFunc(outcomes, oldestFirst)

	reader := audience.From(ctx)
	isInside := reader.IsInside(audience.Group{Workspace: ws.ID, Initiative: group.ID})
	if !isInside {
		if outcomes, err = releasedOutcomes(ctx, ws, outcomes, reader); err != nil {
			return nil, err
		}
	}

	resp, now := &apiv1.ListOutcomesResponse{Management: present.Management(group.Initiative), OfLetter: sent != nil}, ws.Now()
	letters := letterReader{group: group.Initiative, load: ws.Loader(ctx)}
	if reader.IsAddressee() {
		if letters.passages, err = loadAskedPassages(ctx, ws, group.Initiative, outcomes, letters.load); err != nil {
			return nil, err
		}
	}

	err = decrypter.Build(ctx, func(decrypt present.Decrypt) {
		// The summary has the reason, if it may leave the group.
		omitReason := func(decider.Words) string { return "" }

		resp.Outcomes = nil
		for _, outcome := range outcomes {
			listed := &apiv1.ListedOutcome{
				Id: outcome.ID, Summary: present.Summary(outcome.Decision, now, decrypt),
				Request:     present.Request(outcome.Decision, group.Initiative, omitReason),
				Explanation: letters.reason(outcome, decrypt),
			}
			letters.passages.addTo(listed.Summary, outcome.Decision, decrypt)
			if sent != nil {
				sent.addToListed(listed, decrypt)
			}
			resp.Outcomes = append(resp.Outcomes, listed)
		}
	})
	if sent != nil {
		err = cmp.Or(sent.err, err)
	}
	return resp, cmp.Or(letters.err, err)
}

func oldestFirst(a, b *aggregate.Aggregate) int {
	return cmp.Or(a.Decision.ClosedAt.Compare(b.Decision.ClosedAt), cmp.Compare(a.Decision.ClosedSeq, b.Decision.ClosedSeq))
}

func selectOutcomes(ctx context.Context, ws *store.Workspace, groupID string, year int) ([]*aggregate.Aggregate, error) {
	var firstErr error
	linked := func(relation tables.Relation, from, to time.Time) []*aggregate.Aggregate {
		found, err := ws.LinkedDuring(ctx, relation, groupID, from, to)
		firstErr = cmp.Or(firstErr, err)
		return found
	}

	if year == 0 {
		from, to := ws.Now().AddDate(0, 0, -daysAfterWait), ws.Now().AddDate(1, 0, 0)
		outcomes := store.Union(linked(tables.WaitingRequestToGroup, time.Time{}, to),
			linked(tables.AnsweredRequestToGroup, from, to), linked(tables.AbandonedRequestToGroup, from, to))
		return slices.DeleteFunc(outcomes, isNoRequest), firstErr
	}

	start, end := tables.NewYear(year), tables.NewYear(year+1).Add(-time.Millisecond)
	earlier := slices.Concat(linked(tables.WaitingRequestToGroup, time.Time{}, start),
		linked(tables.CarriedOverRequestToGroup, start, start))
	earlier = slices.DeleteFunc(earlier, func(outcome *aggregate.Aggregate) bool {
		return isNoRequest(outcome) || outcome.Decision.Request().SentAt.After(end)
	})

	outcomes := store.Union(earlier, linked(tables.AdoptedOutcomeToGroup, start, end))
	return outcomes, firstErr
}

// isNoRequest is true of a request that was struck after its link had been read.
func isNoRequest(outcome *aggregate.Aggregate) bool { return outcome.Decision.Request() == nil }

// releasedOutcomes leaves out what stays in the group until a meeting has closed: its outcomes, and the reasons that it
// wrote down. An addressee gets a request at once if someone sent it, but not if it only reached the member who
// answers, which happens by itself and can still be taken back.
func releasedOutcomes(
	ctx context.Context, ws *store.Workspace, outcomes []*aggregate.Aggregate, reader audience.Audience,
) (released []*aggregate.Aggregate, err error) {
	loadSession := func(id string) (*session.State, error) {
		meeting, err := ws.Get(ctx, aggregate.Session, id)
		if err != nil {
			return nil, err
		}
		return meeting.Session, nil
	}

	for _, outcome := range outcomes {
		_, sessionID, _ := decision.Split(outcome.ID)
		meeting, err := loadSession(sessionID)
		if err != nil {
			return nil, err
		}

		vote := *outcome.Decision
		request := vote.Request()
		wasSent := request != nil && !request.SentAt.IsZero() && vote.Charter.Confirmer == ""
		if outcome.WordingWaits(meeting) && !(wasSent && reader.IsAddressee()) {
			continue
		}

		vote.Acts = slices.Clone(vote.Acts)
		for i, act := range vote.Acts {
			if act.InSession == "" {
				continue
			}
			if meeting, err = loadSession(act.InSession); err != nil {
				return nil, err
			}
			if !meeting.IsReleased() {
				vote.Acts[i].Words, vote.Acts[i].Body = decider.Words{}, decider.Words{}
			}
		}

		released = append(released, &aggregate.Aggregate{Key: outcome.Key, Decision: &vote})
	}

	return released, nil
}
