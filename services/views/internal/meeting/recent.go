package meeting

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// recentSessions is the number of a group's latest sessions that always count as recent, however old they are. Only
// sessions that have begun are counted.
const recentSessions = 6

// initiativeLists holds the lists in the view of an initiative that grow with its history.
type initiativeLists struct {
	sessions, items []*aggregate.Aggregate
	// decisions holds the summaries of the decisions, with their texts still encrypted.
	decisions []present.Listing
	tasks     []initiative.Task
	// unrecordedDecisions holds participants' reports of decisions that were taken without being recorded.
	unrecordedDecisions []initiative.Unlogged
}

// readWholeLists loads all sessions, agenda items, decisions and tasks of a group.
func readWholeLists(ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate) (initiativeLists, error) {
	lists := initiativeLists{tasks: group.Initiative.Tasks, unrecordedDecisions: group.Initiative.Unlogged}

	var errs [3]error
	lists.sessions, errs[0] = ws.List(ctx, aggregate.Session, group.ID)
	lists.items, errs[1] = ws.List(ctx, aggregate.Item, group.ID)
	lists.decisions, errs[2] = ws.Listings(ctx, group.ID)

	return lists, cmp.Or(errs[:]...)
}

// readRecentLists loads a group's recent or unfinished sessions, agenda items, decisions and tasks (see
// GetInitiativeRequest.recent). It also loads the aggregates in extraIDs, however old they are.
func readRecentLists(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, extraIDs []string,
) (lists initiativeLists, err error) {
	recentSince := ws.Now().Add(-tables.MinutesFor) // as long as home pages show a meeting's results
	ids, err := recentIDs(ctx, ws, group.ID, recentSince)
	if err != nil {
		return lists, err
	}

	for _, id := range extraIDs {
		if tables.InitiativeID(id) == group.ID {
			ids = append(ids, id)
		}
	}

	// Replace each decision's id with its session's id. FindAll ignores the remaining ids that are not sessions.
	sessionIDs := make([]string, len(ids))
	for i, id := range ids {
		sessionIDs[i] = id
		if isDecision := strings.Count(id, ":") == 2; isDecision { // "initiative:session:decision"
			_, sessionIDs[i], _ = decision.Split(id)
		}
	}
	if lists.sessions, err = ws.FindAll(ctx, aggregate.Session, sessionIDs...); err != nil {
		return lists, err
	}

	// Include all items and decisions of the selected sessions.
	excerpt, err := ws.Excerpt(ctx, lists.sessions)
	if err != nil {
		return lists, err
	}
	for _, topic := range excerpt.Items {
		ids = append(ids, topic.ID)
	}
	for _, vote := range excerpt.Decisions {
		ids = append(ids, vote.Decision.Item)
	}

	lists.tasks = slices.DeleteFunc(slices.Clone(group.Initiative.Tasks), func(task initiative.Task) bool {
		endedLongAgo := !task.Open() && task.EndedAt.Before(recentSince)
		return endedLongAgo && findByID(lists.sessions, task.Session) == nil
	})
	isOld := func(report initiative.Unlogged) bool { return report.At.Before(recentSince) }
	lists.unrecordedDecisions = slices.DeleteFunc(slices.Clone(group.Initiative.Unlogged), isOld)

	var errs [2]error
	lists.items, errs[0] = ws.FindAll(ctx, aggregate.Item, ids...)
	lists.decisions, errs[1] = ws.SessionListings(ctx, sessionIDs)
	return lists, cmp.Or(errs[:]...)
}

// recentIDs returns the ids of an initiative's recent aggregates: its last sessions, the agenda items that wait for a
// meeting, and those that the query below selects. An id may occur several times.
func recentIDs(ctx context.Context, ws *store.Workspace, initiativeID string, since time.Time) ([]string, error) {
	sessions, sessionsErr := ws.LastSessions(ctx, initiativeID, recentSessions)
	proposed, proposedErr := ws.UndecidedProposals(ctx, initiativeID)
	accepted, acceptedErr := ws.AcceptedItems(ctx, initiativeID)

	// Select what a home page may still show, the decisions that changed recently, and the last focus groups. The unary
	// plus keeps SQLite from using the index that would read all decisions of the initiative.
	query := tables.SQL("list current aggregates", `SELECT key FROM aggregate WHERE id IN (
		SELECT aggregate FROM home WHERE initiative = ?1 AND until >= ?2
		UNION ALL SELECT aggregate FROM decision WHERE last_at >= ?3 AND +initiative = ?1
		UNION ALL SELECT * FROM (SELECT aggregate FROM listed JOIN facet f USING (aggregate)
			WHERE listed.initiative = ?1 AND listed.kind = 'session' AND f.kind = ?4 ORDER BY at DESC LIMIT ?5))`,
		initiativeID, ws.Now().UnixMilli(), since.UnixMilli(),
		int32(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP), recentSessions)
	var id string
	ids, err := tables.Select(ctx, ws.DB, query, &id, &id)

	for _, agg := range slices.Concat(sessions, proposed, accepted) {
		ids = append(ids, agg.ID)
	}

	return ids, cmp.Or(sessionsErr, proposedErr, acceptedErr, err)
}
