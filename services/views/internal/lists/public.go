package lists

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// listPublic returns one page of the closed decisions of a department's public groups. Each entry has only the data
// that may be published: the decision's id, summary and options, and the role that service users had.
func (r decisionLister) listPublic(
	ctx context.Context, ws *store.Workspace, req *apiv1.PublicDecisionsRequest,
) (*apiv1.ListGroupDecisionsResponse, error) {
	fromAndWhere, args, err := r.publicClauses(ctx, ws, req)
	if err != nil {
		return nil, err
	}

	var total int
	countStatement := tables.SQL("count public decisions", `SELECT count(*)`+fromAndWhere, args...)
	if err := countStatement.Scan(ctx, ws.DB, &total); err != nil {
		return nil, err
	}

	pagination, offset, size := pageBounds(req.Page, total)
	statement := tables.SQL("read page of public decisions", `SELECT aggregate, key, at, state, files FROM listed
		WHERE aggregate IN (SELECT aggregate`+fromAndWhere+` ORDER BY at DESC, aggregate DESC LIMIT ? OFFSET ?)
		ORDER BY at DESC, aggregate DESC`, append(args, size, offset)...)
	rows, err := loadRows(ctx, ws, aggregate.Decision, statement)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGroupDecisionsResponse{Extent: pagination}
	for _, row := range rows {
		usersRole, err := publicRole(ctx, ws, row)
		if err != nil {
			return nil, err
		}
		resp.Decisions = append(resp.Decisions, &apiv1.GroupDecision{At: present.Time(row.at), UsersRole: usersRole})
	}

	now := ws.Now()
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, row := range rows {
			resp.Decisions[i].Decision = publicSummary(row, now, decrypt)
		}
	})
}

// publicClauses returns the FROM and WHERE clauses that select the requested public decisions, and their arguments.
func (r decisionLister) publicClauses(
	ctx context.Context, ws *store.Workspace, req *apiv1.PublicDecisionsRequest,
) (clauses string, args []any, err error) {
	groups, err := ws.ListAll(ctx, aggregate.Initiative)
	if err != nil {
		return "", nil, err
	}

	publicGroupIDs, matchingRowIDs := []string{}, []int64{}
	hasSearchQuery := strings.TrimSpace(req.Words) != ""
	for _, group := range groups {
		isFilteredOut := req.Initiative != "" && req.Initiative != group.ID
		if !group.Initiative.Public || isFilteredOut {
			continue
		}

		publicGroupIDs = append(publicGroupIDs, group.ID)
		if hasSearchQuery {
			rowIDs, err := r.index.Decisions(ctx, ws, group.ID, req.Words)
			if err != nil {
				return "", nil, err
			}
			matchingRowIDs = append(matchingRowIDs, rowIDs...)
		}
	}

	filter, err := r.selectDecisions(ctx, ws, &apiv1.ListGroupDecisionsRequest{State: req.State})
	if err != nil {
		return "", nil, err
	}

	// Only closed votes are public. The state "no_decision" also covers decisions that were withdrawn or deferred
	// before a vote closed, so for that state the decision's phase has to be checked too.
	filter.where(`state NOT IN ('preparing', 'voting', 'struck') AND (state <> 'no_decision' OR EXISTS (
		SELECT 1 FROM decision d WHERE d.aggregate = listed.aggregate AND d.phase = ?))`, int(decision.Closed))
	err = filter.whereIn("initiative", publicGroupIDs)
	if hasSearchQuery && err == nil {
		err = filter.whereIn("aggregate", matchingRowIDs)
	}

	return ` FROM listed INDEXED BY listed_by_date WHERE kind = 'decision'` + filter.condition, filter.args, err
}

// whereIn adds the condition that column equals one of values, which must be a slice.
func (f *listFilter) whereIn(column string, values any) error {
	list, err := json.Marshal(values)
	if err != nil {
		return fmt.Errorf("encode values of %s: %w", column, err)
	}

	f.where(column+" IN (SELECT value FROM json_each(?))", string(list))
	return nil
}

// publicRole returns the role that service users had in a decision. If only one service user was involved, it returns
// "", because the role would then disclose information about that individual.
func publicRole(ctx context.Context, ws *store.Workspace, row listEntry) (string, error) {
	_, sessionID, _ := decision.Split(row.ID)
	meeting, err := ws.Get(ctx, aggregate.Session, sessionID)
	if err != nil {
		return "", err
	}

	// A party is a person or a group of people whose role in the decision is assessed.
	parties := role.NewCase(row.Decision, nil, meeting.Session, ws.Now()).Parties()
	for _, party := range parties {
		if isServiceUsers := party.Who == evidence.Strict; isServiceUsers && len(party.Members) == 1 {
			return "", nil
		}
	}

	return serviceUsersRole(ctx, ws, row)
}

// publicSummary returns a decision's summary with only the fields that may be published.
func publicSummary(row listEntry, now time.Time, decrypt present.Decrypt) *apiv1.DecisionSummary {
	unredacted := encryptedListing(row).Decrypt(now, decrypt)
	return &apiv1.DecisionSummary{
		Id: unredacted.Id, Phase: unredacted.Phase, Outcome: unredacted.Outcome, Summary: unredacted.Summary,
		Options: unredacted.Options, Winners: unredacted.Winners, WinnerTitles: unredacted.WinnerTitles,
		Tied: unredacted.Tied, TiedTitles: unredacted.TiedTitles,
	}
}
