package lists

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/search"
	"tavolo/services/views/internal/store"
)

// decisionLister answers the queries that list decisions. It uses the search index to filter them by search terms.
type decisionLister struct{ index *search.Index }

func (r decisionLister) list(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupDecisionsRequest,
) (*apiv1.ListGroupDecisionsResponse, error) {
	filter, err := r.selectDecisions(ctx, ws, req)
	if err != nil {
		return nil, err
	}

	if req.PrivatePast {
		ctx = audience.ForOutsiders(ctx)
		filter.whereClosed(req.State != "")
		filter.where(`+aggregate IN (` + store.PrivatePast + `)`)
	}

	page, err := filter.read(ctx, ws, req.Page)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGroupDecisionsResponse{Extent: page.pagination}
	var wholeGroup listFilter
	wholeGroup.where("initiative = ?", req.Initiative)
	if resp.Labels, err = labelsAmong(ctx, ws, wholeGroup); err != nil {
		return nil, err
	}

	for _, row := range page.rows {
		listed, err := groupDecision(ctx, ws, row)
		if err != nil {
			return nil, err
		}
		resp.Decisions = append(resp.Decisions, listed)
	}

	now := ws.Now()
	return resp, ws.Decrypter().In(page.group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		for i, row := range page.rows {
			listing := present.NewListing(row.ID, row.Decision)
			listing.Summary.Awaited = nil // who has yet to vote depends on attendance, which lists do not load
			resp.Decisions[i].Decision = listing.Decrypt(now, decrypt)
		}
	})
}

func groupDecision(ctx context.Context, ws *store.Workspace, row listEntry) (listed *apiv1.GroupDecision, err error) {
	_, session, _ := decision.Split(row.ID)
	askedAgain := slices.ContainsFunc(row.Decision.Acts, func(act decision.Act) bool { return followup.AsksAgain(act, session) })
	listed = &apiv1.GroupDecision{At: present.Time(row.at), AskedAgain: askedAgain}

	if row.HidesSides() {
		listed.GroupRole, err = groupRole(ctx, ws, row)
	} else {
		listed.UsersRole, err = serviceUsersRole(ctx, ws, row)
	}
	return listed, err
}

func groupRole(ctx context.Context, ws *store.Workspace, row listEntry) (string, error) {
	decided, err := ws.AsToday(ws.Now()).Case(ctx, row.ID)
	if err != nil || decided == nil {
		return "", err
	}

	decided.OnlyRoles = true
	return string(role.JudgeWhere(decided, role.IsOfGroup)[0].Role), nil
}

// labelsAmong returns the labels that the selected decisions have now.
func labelsAmong(ctx context.Context, ws *store.Workspace, selection listFilter) ([]string, error) {
	query := `SELECT DISTINCT CASE WHEN due BETWEEN 1 AND ? THEN ? ELSE label END
		FROM listed INDEXED BY listed_by_date WHERE kind = 'decision'` + selection.condition + ` ORDER BY 1`
	args := append([]any{ws.Now().UnixMilli(), string(decision.LabelOverdue)}, selection.args...)

	return sqlq.On(ctx, ws.DB).Query(query, args...).Strings()
}

// serviceUsersRole reads the table "ledger", which stores the role of each stakeholder group (the column "who") in each
// decision.
func serviceUsersRole(ctx context.Context, ws *store.Workspace, row listEntry) (code string, err error) {
	const serviceUsers = evidence.Strict // in the narrow sense, without relatives and employees
	query := `SELECT coalesce((SELECT role FROM ledger WHERE who = ? AND closed_at = ? AND decision = ?), '')`
	err = sqlq.On(ctx, ws.DB).Query(query, serviceUsers, row.Decision.ClosedAt.UnixMilli(), row.rowID).Scan(&code)
	return code, err
}

// selectDecisions returns the SQL conditions for the requested state, label and search words. If none is requested, it
// selects all decisions except those that were struck from the record.
func (r decisionLister) selectDecisions(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListGroupDecisionsRequest,
) (listFilter, error) {
	filter := listFilter{initiative: req.Initiative, kind: aggregate.Decision}
	nowMillis := ws.Now().UnixMilli()
	// The state "overdue" is not stored, because it depends on the current time. It is derived from the column "until",
	// which holds a decision's deadline in Unix milliseconds, or 0 if there is no deadline.
	switch decision.Status(req.State) {
	case "":
		if decision.Label(req.Label) != decision.LabelStruck {
			filter.where("state <> ?", string(decision.StatusStruck))
		}
	case decision.StatusOverdue:
		filter.where("until BETWEEN 1 AND ?", nowMillis)
	default:
		filter.where("state = ? AND until NOT BETWEEN 1 AND ?", req.State, nowMillis)
	}

	if decision.Label(req.Label) == decision.LabelOverdue {
		filter.where("due BETWEEN 1 AND ?", nowMillis)
	} else if req.Label != "" {
		filter.where("label = ? AND due NOT BETWEEN 1 AND ?", req.Label, nowMillis)
	}

	if strings.TrimSpace(req.Words) == "" {
		return filter, nil
	}

	rowIDs, err := r.index.Decisions(ctx, ws, req.Initiative, req.Words)
	if err != nil {
		return filter, err
	}

	filter.whereIn("aggregate", rowIDs)
	return filter, nil
}

func getDecisionOrigin(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetDecisionOriginRequest,
) (*apiv1.DecisionOrigin, error) {
	vote, group, err := ws.GetWithInitiative(ctx, aggregate.Decision, req.Decision)
	if err != nil {
		return nil, err
	}

	_, sessionID, _ := decision.Split(vote.ID)
	session, err := ws.Get(ctx, aggregate.Session, sessionID)
	if err != nil {
		return nil, err
	}
	item, err := ws.Find(ctx, aggregate.Item, vote.Decision.Item)
	if err != nil {
		return nil, err
	}

	origin := &apiv1.DecisionOrigin{}
	if item != nil {
		speakers := map[string]bool{}
		for _, contribution := range item.Item.ContributionsIn(sessionID) {
			speakers[group.Initiative.CanonicalID(contribution.By)] = true // merged participants count once
		}
		delete(speakers, "") // contributions without a speaker do not count

		origin.ProposedBy, origin.ProposedAt = item.Item.ProposedBy, present.Time(item.Item.ProposedAt)
		origin.Speakers = uint32(len(speakers))
	}

	return origin, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		origin.Session = meeting.SessionSummary(session, ws.Now(), decrypt)
	})
}
