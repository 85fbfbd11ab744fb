package lists

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// publicRow locates one decision of a public list.
type publicRow struct {
	ws        *store.Workspace
	id        string
	rowID, at int64
	// rank is higher for rows that come first.
	rank int64
}

func (r decisionLister) listPublic(
	ctx context.Context, reader *store.Reader, req *apiv1.PublicDecisionsRequest,
) (*apiv1.ListGroupDecisionsResponse, error) {
	ctx = audience.ForOutsiders(bus.ForMember(ctx, ""))
	workspaces, err := reader.Workspaces(ctx, req.Workspace, store.Freshness{})
	if err != nil {
		return nil, err
	}

	// A page number beyond the end selects the last page, which these rows then include.
	rowsNeeded := int64(max(1, req.Page.GetNumber())) * int64(min(cmp.Or(req.Page.GetSize(), defaultPageSize), maxPageSize))
	filter := &feedv1.PublicFilter{
		Initiative: req.Initiative, Area: req.Area, Words: req.Words, State: req.State, Label: req.Label, Part: req.Part,
	}
	if req.OnlyLabels {
		return r.publicLabels(ctx, workspaces, filter)
	}

	var rows []publicRow
	var total int
	for _, ws := range workspaces {
		latest, count, err := r.latestPublic(ctx, ws, filter, rowsNeeded)
		if err != nil {
			return nil, err
		}
		rows, total = append(rows, latest...), total+count
	}
	slices.SortStableFunc(rows, func(a, b publicRow) int { return cmp.Compare(b.rank, a.rank) })

	pagination, offset, size := pageBounds(req.Page, total)
	rows = rows[min(offset, len(rows)):min(offset+size, len(rows))]
	resp := &apiv1.ListGroupDecisionsResponse{Extent: pagination, Decisions: make([]*apiv1.GroupDecision, len(rows))}
	for _, ws := range workspaces {
		if err := describePublic(ctx, ws, rows, resp.Decisions); err != nil {
			return nil, err
		}
	}

	return resp, nil
}

func (r decisionLister) publicLabels(
	ctx context.Context, workspaces []*store.Workspace, filter *feedv1.PublicFilter,
) (*apiv1.ListGroupDecisionsResponse, error) {
	var all []string
	for _, ws := range workspaces {
		selection, err := r.selectPublic(ctx, ws, filter)
		if err != nil {
			return nil, err
		}
		labels, err := labelsAmong(ctx, ws, selection)
		if err != nil {
			return nil, err
		}
		all = append(all, labels...)
	}

	slices.Sort(all)
	return &apiv1.ListGroupDecisionsResponse{Labels: slices.Compact(all)}, nil
}

func (r decisionLister) latestPublic(
	ctx context.Context, ws *store.Workspace, filter *feedv1.PublicFilter, limit int64,
) (rows []publicRow, total int, err error) {
	selection, err := r.selectPublic(ctx, ws, filter)
	if err != nil {
		return nil, 0, err
	}

	from := ` FROM listed INDEXED BY listed_by_date WHERE kind = 'decision'` + selection.condition
	err = sqlq.On(ctx, ws.DB).Query(`SELECT count(*)`+from, selection.args...).Scan(&total)
	if err != nil || total == 0 {
		return nil, 0, err
	}

	rank := "at"
	if part := publiclist.Part(filter.Part); part == publiclist.Waiting {
		rank = "-part_at"
	} else if part != "" {
		rank = "part_at"
	}

	order := ` ORDER BY ` + rank + ` DESC, aggregate DESC`
	statement := sqlq.On(ctx, ws.DB).Query(`SELECT aggregate, key, at, `+rank+` FROM listed
		WHERE aggregate IN (SELECT aggregate`+from+order+` LIMIT ?)`+order, append(selection.args, limit)...)
	row := publicRow{ws: ws}
	rows, err = statement.Select(&row, &row.rowID, &row.id, &row.at, &row.rank)
	return rows, total, err
}

func describePublic(ctx context.Context, ws *store.Workspace, rows []publicRow, decisions []*apiv1.GroupDecision) error {
	entries := map[int]listEntry{}
	for i, row := range rows {
		if row.ws != ws {
			continue
		}

		vote, err := ws.Get(ctx, aggregate.Decision, row.id)
		if err != nil {
			return err
		}
		entries[i] = listEntry{Aggregate: vote, rowID: row.rowID, at: time.UnixMilli(row.at)}

		if decisions[i], err = groupDecision(ctx, ws, entries[i]); err != nil {
			return err
		}
		decisions[i].Workspace = ws.ID
	}

	now := ws.Now()
	return ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, entry := range entries {
			decisions[i].Decision = publicSummary(entry, now, decrypt)
		}
	})
}

// findEntries can return more entries than the limit, in any order. They include the newest up to that limit.
func (r decisionLister) findEntries(
	ctx context.Context, reader *store.Reader, req *feedv1.FindEntriesRequest,
) (*feedv1.FindEntriesResponse, error) {
	ctx = audience.ForOutsiders(ctx)
	ws, err := reader.Workspace(ctx, req.Filter.GetWorkspace(), store.Freshness{})
	if err != nil {
		return nil, err
	}
	if err := ws.RequireFollowing(); err != nil {
		return nil, err
	}

	groupIDs, err := publicGroups(ctx, ws, req.Filter)
	if err != nil {
		return nil, err
	}

	var inGroups listFilter
	inGroups.whereIn("initiative", groupIDs)
	if !publiclist.SelectsDecisions(req.Filter) {
		found, _, err := newestEntries(ctx, ws, req, inGroups)
		return found, err
	}

	found, err := r.findMatchingEntries(ctx, ws, req, groupIDs)
	if err != nil {
		return nil, err
	}

	// Every strike in these groups is added, whatever the decision said. To match its words or its state would let a
	// reader find out what was struck.
	strikes, _, err := readNewest(ctx, ws, req, `entry_by_kind WHERE kind = ? AND EXISTS (
		SELECT 1 FROM listed WHERE aggregate = entry.decision`+inGroups.condition+`)`,
		append([]any{int(feedv1.EntryKind_ENTRY_KIND_STRUCK)}, inGroups.args...))
	if err != nil {
		return nil, err
	}
	found.Sequences = append(found.Sequences, strikes.Sequences...)
	return found, nil
}

func (r decisionLister) findMatchingEntries(
	ctx context.Context, ws *store.Workspace, req *feedv1.FindEntriesRequest, groupIDs []string,
) (*feedv1.FindEntriesResponse, error) {
	selection, err := r.selectClosed(ctx, ws, req.Filter)
	if err != nil {
		return nil, err
	}

	selection.whereIn("initiative", groupIDs)
	if req.Filter.Words == "" {
		found, _, err := newestEntries(ctx, ws, req, selection)
		return found, err
	}

	candidates, err := r.index.DecisionCandidates(ctx, ws, groupIDs, req.Filter.Words)
	if err != nil {
		return nil, err
	}

	for {
		withWords := selection
		withWords.whereIn("+aggregate", candidates.RowIDs())
		found, decisions, err := newestEntries(ctx, ws, req, withWords)
		if err != nil {
			return nil, err
		}
		if allMatch, err := candidates.Confirm(ctx, decisions); err != nil || allMatch {
			return found, err
		}
	}
}

// maxRareDecisions is the most decisions of a rare filter. The entries of such a filter are found through its decisions,
// because going back through all entries would cost more with every year.
const maxRareDecisions = 200

// newestEntries also returns the row id of each entry's decision.
func newestEntries(
	ctx context.Context, ws *store.Workspace, req *feedv1.FindEntriesRequest, selection listFilter,
) (found *feedv1.FindEntriesResponse, decisions []int64, err error) {
	selected := `SELECT aggregate FROM listed INDEXED BY listed_by_date WHERE kind = 'decision'` + selection.condition
	var count int
	counting := sqlq.On(ctx, ws.DB).Query(`SELECT count(*) FROM (`+selected+` LIMIT ?)`,
		append(slices.Clone(selection.args), maxRareDecisions+1)...)
	if err := counting.Scan(&count); err != nil {
		return nil, nil, err
	}

	from := `entry_by_release WHERE EXISTS (SELECT 1 FROM listed WHERE aggregate = entry.decision` +
		selection.condition + `)`
	if count <= maxRareDecisions {
		from = `entry_by_decision WHERE decision IN (` + selected + `)`
	}
	return readNewest(ctx, ws, req, from, selection.args)
}

// readNewest takes the name of an index with a WHERE clause, and the arguments of that clause.
func readNewest(
	ctx context.Context, ws *store.Workspace, req *feedv1.FindEntriesRequest, from string, args []any,
) (found *feedv1.FindEntriesResponse, decisions []int64, err error) {
	// The caller may know its last entry from a version that released it before the close of its meeting.
	statement := sqlq.On(ctx, ws.DB).Query(`SELECT seq, decision FROM entry INDEXED BY `+from+` AND released > 0
		AND (released, seq) <= (max(?, coalesce((SELECT released FROM entry WHERE seq = ?), 0)), ?)
		ORDER BY released DESC, seq DESC LIMIT ?`, slices.Concat(args,
		[]any{int64(req.UpToReleased), int64(req.UpToSequence), int64(req.UpToSequence), req.Limit})...)

	found = &feedv1.FindEntriesResponse{}
	var sequence uint64
	var rowID int64
	err = statement.EachInto([]any{&sequence, &rowID}, func() error {
		found.Sequences, decisions = append(found.Sequences, sequence), append(decisions, rowID)
		return nil
	})

	return found, decisions, err
}

func (r decisionLister) selectPublic(
	ctx context.Context, ws *store.Workspace, filter *feedv1.PublicFilter,
) (listFilter, error) {
	groupIDs, err := publicGroups(ctx, ws, filter)
	if err != nil {
		return listFilter{}, err
	}

	selection, err := r.selectClosed(ctx, ws, filter)
	selection.whereIn("initiative", groupIDs)
	if err != nil || filter.Words == "" {
		return selection, err
	}

	var matches []int64
	for _, groupID := range groupIDs {
		rowIDs, err := r.index.Decisions(ctx, ws, groupID, filter.Words)
		if err != nil {
			return selection, err
		}
		matches = append(matches, rowIDs...)
	}

	selection.whereIn("aggregate", matches)
	return selection, nil
}

func (r decisionLister) selectClosed(
	ctx context.Context, ws *store.Workspace, filter *feedv1.PublicFilter,
) (listFilter, error) {
	selection, err := r.selectDecisions(ctx, ws, &apiv1.ListGroupDecisionsRequest{State: filter.State, Label: filter.Label})
	if filter.Part != "" {
		selection.where(`part = ?`, filter.Part)
	}

	selection.whereClosed(filter.State != "")
	selection.where(`+aggregate NOT IN (` + store.Unpublished + `)`)

	return selection, err
}

// whereClosed keeps the decisions that a public list can show. The state "no_decision" also covers decisions that were
// withdrawn or deferred before a vote closed, which are not listed, and a member's request, which a filter for that
// state does not mean.
func (f *listFilter) whereClosed(filtersByState bool) {
	orPhase := decision.Asked
	if filtersByState {
		orPhase = decision.Closed
	}
	f.where(`state NOT IN ('preparing', 'voting', 'struck') AND (state <> 'no_decision' OR EXISTS (
		SELECT 1 FROM decision d WHERE d.aggregate = listed.aggregate AND d.phase IN (?, ?)))`,
		int(decision.Closed), int(orPhase))
}

func publicGroups(ctx context.Context, ws *store.Workspace, filter *feedv1.PublicFilter) ([]string, error) {
	groups, err := ws.ListAll(ctx, aggregate.Initiative)
	groupIDs := []string{}
	for _, group := range groups {
		if group.Initiative.Public && publiclist.Covers(filter, ws.ID, group.ID, group.Initiative.Area) {
			groupIDs = append(groupIDs, group.ID)
		}
	}
	return groupIDs, err
}

func (f *listFilter) whereIn[ID string | int64](column string, ids []ID) {
	f.where(column+" IN (SELECT value FROM json_each(?))", store.JSONList(ids))
}

func publicSummary(row listEntry, now time.Time, decrypt present.Decrypt) *apiv1.DecisionSummary {
	unredacted := present.NewListing(row.ID, row.Decision).Decrypt(now, decrypt)
	return &apiv1.DecisionSummary{
		Id: unredacted.Id, Phase: unredacted.Phase, Outcome: unredacted.Outcome, Summary: unredacted.Summary,
		Options: unredacted.Options, Winners: unredacted.Winners, WinnerTitles: unredacted.WinnerTitles,
		Tied: unredacted.Tied, TiedTitles: unredacted.TiedTitles,
	}
}
