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
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// recentSessionCount is the number of a group's latest sessions that always count as recent, however old they are. Only
// sessions that have begun are counted.
const recentSessionCount = 6

// groupHistory holds a group's sessions, agenda items, decisions and tasks. These lists grow over time.
type groupHistory struct {
	sessions, items []*aggregate.Aggregate
	// decisions holds the summaries of the decisions, with their texts still encrypted.
	decisions []present.Listing
	tasks     []initiative.Task
	// unrecordedDecisions holds participants' reports of decisions that were taken without being recorded.
	unrecordedDecisions []initiative.Unlogged
}

func readWholeHistory(ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate) (groupHistory, error) {
	history := groupHistory{tasks: group.Initiative.Tasks, unrecordedDecisions: group.Initiative.Unlogged}

	var errs [3]error
	history.sessions, errs[0] = ws.List(ctx, aggregate.Session, group.ID)
	history.items, errs[1] = ws.List(ctx, aggregate.Item, group.ID)
	history.decisions, errs[2] = ws.Listings(ctx, group.ID)

	return history, cmp.Or(errs[:]...)
}

// readRecentHistory loads a group's recent or unfinished sessions, agenda items, decisions and tasks (see
// GetInitiativeRequest.recent). It also loads the aggregates in extraIDs, however old they are.
func readRecentHistory(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, extraIDs []string,
) (history groupHistory, err error) {
	recentSince := ws.Now().Add(-tables.MeetingDisplayPeriod)
	mixedIDs, err := recentIDs(ctx, ws, group.ID, recentSince)
	if err != nil {
		return history, err
	}

	for _, id := range extraIDs {
		if tables.InitiativeID(id) == group.ID {
			mixedIDs = append(mixedIDs, id)
		}
	}

	// mixedIDs has ids of sessions, items and decisions. Replace each decision's id with its session's id. The ids of
	// items can stay, because FindAll ignores ids of the wrong kind.
	possibleSessionIDs := make([]string, len(mixedIDs))
	for i, id := range mixedIDs {
		possibleSessionIDs[i] = id
		if isDecision := strings.Count(id, ":") == 2; isDecision { // "initiative:session:decision"
			_, possibleSessionIDs[i], _ = decision.Split(id)
		}
	}
	if history.sessions, err = ws.FindAll(ctx, aggregate.Session, possibleSessionIDs...); err != nil {
		return history, err
	}

	itemsAndDecisions, err := ws.Excerpt(ctx, history.sessions)
	if err != nil {
		return history, err
	}
	for _, storedItem := range itemsAndDecisions.Items {
		mixedIDs = append(mixedIDs, storedItem.ID)
	}
	for _, vote := range itemsAndDecisions.Decisions {
		mixedIDs = append(mixedIDs, vote.Decision.Item)
	}

	history.tasks = slices.DeleteFunc(slices.Clone(group.Initiative.Tasks), func(task initiative.Task) bool {
		endedLongAgo := !task.Open() && task.EndedAt.Before(recentSince)
		return endedLongAgo && findByID(history.sessions, task.Session) == nil
	})
	// Keep only the recent reports of decisions that were taken without being recorded ("unlogged").
	isOld := func(report initiative.Unlogged) bool { return report.At.Before(recentSince) }
	history.unrecordedDecisions = slices.DeleteFunc(slices.Clone(group.Initiative.Unlogged), isOld)

	var errs [2]error
	history.items, errs[0] = ws.FindAll(ctx, aggregate.Item, mixedIDs...)
	history.decisions, errs[1] = ws.SessionListings(ctx, possibleSessionIDs)
	return history, cmp.Or(errs[:]...)
}

// recentIDs returns the ids of a group's recent sessions, agenda items and decisions. They include its last sessions
// and focus groups, the items that wait for a meeting, the decisions that changed at or after since, and whatever a
// home page may still show. An id may occur several times.
func recentIDs(ctx context.Context, ws *store.Workspace, initiativeID string, since time.Time) ([]string, error) {
	sessions, sessionsErr := ws.LastSessions(ctx, initiativeID, recentSessionCount)
	proposed, proposedErr := ws.UndecidedProposals(ctx, initiativeID)
	accepted, acceptedErr := ws.AdmittedItems(ctx, initiativeID)

	// The table "home" has what home pages show. "listed" orders the sessions by time, and "facet" has their kind. The
	// unary plus keeps SQLite from using the index that would read all decisions of the initiative.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT key FROM aggregate WHERE id IN (
		SELECT aggregate FROM home WHERE initiative = ?1 AND until >= ?2
		UNION ALL SELECT aggregate FROM decision WHERE last_at >= ?3 AND +initiative = ?1
		UNION ALL SELECT * FROM (SELECT aggregate FROM listed JOIN facet f USING (aggregate)
			WHERE listed.initiative = ?1 AND listed.kind = 'session' AND f.kind = ?4 ORDER BY at DESC LIMIT ?5))`,
		initiativeID, ws.Now().UnixMilli(), since.UnixMilli(),
		int32(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP), recentSessionCount)
	ids, err := query.Strings()

	for _, agg := range slices.Concat(sessions, proposed, accepted) {
		ids = append(ids, agg.ID)
	}

	return ids, cmp.Or(sessionsErr, proposedErr, acceptedErr, err)
}
