package lists

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// lateStartGrace allows for a late start: a meeting that is not open yet stays the next meeting for this long after its
// planned start.
const lateStartGrace = 12 * time.Hour

// selectMeetings returns the conditions and the order for the requested kind of meeting list. By default it selects the
// meetings that have ended or were called off.
func selectMeetings(req *apiv1.ListGroupMeetingsRequest, now time.Time) listFilter {
	filter := listFilter{initiative: req.Initiative, kind: aggregate.Session}
	const isPastSQL = "until BETWEEN 1 AND ?" // see State.PastFrom
	switch req.Selection {
	case apiv1.MeetingSelection_MEETING_SELECTION_AHEAD:
		filter.where("state IN (?, ?, ?) AND NOT "+isPastSQL,
			tables.SessionOpen, tables.SessionPrepared, tables.SessionUndated, now.UnixMilli())
		cutoffMillis := now.Add(-lateStartGrace).Truncate(time.Hour).UnixMilli() // earlier start times have passed
		// Open meetings come first, then planned meetings by date, then those without a date or whose date has passed.
		// In SQL, false sorts before true.
		notOpenSQL := fmt.Sprintf("state <> '%s'", tables.SessionOpen)
		undatedOrPassedSQL := fmt.Sprintf("state = '%s' OR at < %d", tables.SessionUndated, cutoffMillis)
		filter.order = notOpenSQL + ", " + undatedOrPassedSQL + ", at, aggregate"
	case apiv1.MeetingSelection_MEETING_SELECTION_HELD:
		filter.where("(state = ? OR "+isPastSQL+")", tables.SessionClosed, now.UnixMilli())
	case apiv1.MeetingSelection_MEETING_SELECTION_WITH_FILES:
		filter.where("files > 0")
	default:
		filter.where("(state IN (?, ?) OR "+isPastSQL+")", tables.SessionClosed, tables.SessionCalledOff, now.UnixMilli())
	}

	return filter
}

func listMeetings(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupMeetingsRequest,
) (*apiv1.ListGroupMeetingsResponse, error) {
	now := ws.Now()
	page, err := selectMeetings(req, now).read(ctx, ws, req.Page)
	if err != nil {
		return nil, err
	}

	contestedDecisions, err := ws.Linked(ctx, tables.DisputedDecisionToGroup, req.Initiative)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGroupMeetingsResponse{Extent: page.pagination}
	for _, row := range page.rows {
		entry := &apiv1.GroupMeeting{Items: uint32(len(row.Session.Items))}
		if req.Selection == apiv1.MeetingSelection_MEETING_SELECTION_WITH_FILES {
			entry.Files = row.fileCount
		}

		err := sqlq.On(ctx, ws.DB).Query(
			`SELECT count(*) FROM decision WHERE session = ? AND phase NOT IN (?, ?)`,
			row.ID, int(decision.Unknown), int(decision.Struck)).Scan(&entry.Decisions)
		if err != nil {
			return nil, err
		}
		resp.Meetings = append(resp.Meetings, entry)
	}

	return resp, ws.Decrypter().In(page.group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		for i, row := range page.rows {
			hasContestedDecision := slices.ContainsFunc(contestedDecisions, func(vote *aggregate.Aggregate) bool {
				return strings.HasPrefix(vote.ID, row.ID+":") // a decision's id starts with its session's id
			})
			resp.Meetings[i].Session = meeting.SessionSummary(row.Aggregate, now, decrypt)
			resp.Meetings[i].Session.Approval = present.Minutes(row.Session, hasContestedDecision)
		}
	})
}

func listItems(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupItemsRequest,
) (*apiv1.ListGroupItemsResponse, error) {
	filter := listFilter{initiative: req.Initiative, kind: aggregate.Item}
	if req.Item != "" {
		filter.where("aggregate = (SELECT id FROM aggregate a WHERE a.kind = ? AND a.key = ?)",
			string(aggregate.Item), req.Item)
	}
	if req.WithoutWithdrawnEarly {
		ids, err := ws.AllWithdrawnEarly(ctx, req.Initiative)
		if err != nil {
			return nil, err
		}
		filter.where("key NOT IN (SELECT value FROM json_each(?))", store.JSONList(ids))
	}

	page, err := filter.read(ctx, ws, req.Page)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGroupItemsResponse{Extent: page.pagination}
	for _, row := range page.rows {
		entry := &apiv1.GroupItem{ProposedAt: present.Time(row.at)}
		if entry.Session, err = lastSession(ctx, ws, row); err != nil {
			return nil, err
		}
		resp.Items = append(resp.Items, entry)
	}

	return resp, ws.Decrypter().In(page.group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		for i, row := range page.rows {
			resp.Items[i].Item = &apiv1.ItemView{
				Id: row.ID, Title: decrypt(row.Item.Title), ProposedBy: row.Item.ProposedBy,
				Phase: apiv1.ItemPhase(row.Item.Phase), Reason: decrypt(row.Item.Reason),
			}
		}
	})
}

func lastSession(ctx context.Context, ws *store.Workspace, item listEntry) (sessionID string, err error) {
	if contributions := item.Item.Contributions; len(contributions) > 0 {
		return contributions[len(contributions)-1].Session, nil
	}

	const query = `SELECT coalesce((SELECT session FROM decision WHERE item = ? ORDER BY posed_at DESC LIMIT 1), '')`
	err = sqlq.On(ctx, ws.DB).Query(query, item.rowID).Scan(&sessionID)
	return sessionID, err
}

func listDocuments(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupDocumentsRequest,
) (*apiv1.ListGroupDocumentsResponse, error) {
	filter := listFilter{initiative: req.Initiative, kind: aggregate.JointDocument}
	if req.Questionnaires {
		filter.kind = aggregate.Questionnaire
	}

	page, err := filter.read(ctx, ws, req.Page)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGroupDocumentsResponse{Extent: page.pagination}
	return resp, ws.Decrypter().In(page.group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp.Documents = nil // Build calls this function twice
		for _, row := range page.rows {
			entry := &apiv1.GroupDocument{Id: row.ID, State: row.state, At: present.Time(row.at)}
			if req.Questionnaires {
				entry.Title = decrypt(row.Questionnaire.Title)
			} else {
				entry.Title = decrypt(row.JointDocument.Title)
				entry.Version = uint32(len(row.JointDocument.Versions))
			}
			resp.Documents = append(resp.Documents, entry)
		}
	})
}
