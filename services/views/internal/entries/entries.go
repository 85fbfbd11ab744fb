// Package entries answers the query for feed entries. An entry is one commit of a decision. The projector stores which
// commits are entries and when each was released, that is, when it became public. The content of an entry is derived on
// request from the commits up to its release, so it never changes, except that its texts are those that
// stand now, and its sides those that people show now.
package entries

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

const (
	defaultEntries = 100
	// maxEntries is the maximum number of feed entries in one response. An entry has about 2 kB.
	maxEntries = 500
)

// Endpoints returns the queries of this package.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{bus.Handle(query.FeedEntries, store.WithWorkspace(s, nil, listEntries))}
}

// If a decision is no longer public, its entry has Withheld set and loses most of its content.
func listEntries(
	ctx context.Context, ws *store.Workspace, req *feedv1.FeedEntriesRequest,
) (*feedv1.FeedEntriesResponse, error) {
	if err := ws.RequireFollowing(); err != nil {
		return nil, err
	}
	if req.WaitingVotes {
		return listWaitingVotes(ctx, ws)
	}

	ctx = audience.ForOutsiders(bus.ForMember(ctx, "")) // the feeds service shares entries between readers
	resp := &feedv1.FeedEntriesResponse{Sequence: ws.Sequence()}
	rows, err := readRows(ctx, ws, req)
	if err != nil {
		return nil, err
	}

	restores, err := readRestores(ctx, ws)
	if err != nil {
		return nil, err
	}
	resp.Lines = restores.lines()

	var rowsToReturn []entryRow
	for _, row := range rows {
		group, err := ws.Get(ctx, aggregate.Initiative, tables.InitiativeID(row.decisionID))
		if err != nil {
			return nil, err
		}
		isPublic := group.Initiative.Public && !row.isPrivate
		// Only a commit of the decision or of its group changes the texts of an entry, or withholds it.
		isUnchanged := isPublic && max(row.decisionSeq, group.Seq) <= req.CachedAsOf
		if isUnchanged && slices.Contains(req.Cached, uint64(row.seq)) {
			continue
		}

		rowsToReturn = append(rowsToReturn, row)
		resp.Entries = append(resp.Entries, &feedv1.ReleasedEntry{
			Released: uint64(row.releasedSeq), ReleasedAt: row.releaseTime(), Withheld: !isPublic,
		})
	}

	snapshots, err := newSnapshotReader(ws).readAll(ctx, rowsToReturn)
	if err != nil {
		return nil, err
	}

	var restoreEntries []*feedv1.ReleasedEntry
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, responseEntry := range resp.Entries {
			responseEntry.Entry, responseEntry.Outcome = snapshots[i].buildEntry(ws.ID, decrypt), snapshots[i].outcome()
			if responseEntry.Withheld {
				responseEntry.Entry = positionOnly(responseEntry.Entry)
			}
		}
		restoreEntries = restores.entries(ws.ID, req, decrypt)
	})
	if len(restoreEntries) > 0 {
		resp.Entries = mergeEntries(req, resp.Entries, restoreEntries)
	}
	if err == nil && lacksAppliedEntry(req, resp) {
		ws.SuspectDamage()
	}

	return resp, err
}

// lacksAppliedEntry reports whether the tables miss a requested entry of a commit that they have applied. The feeds of
// all departments wait for such an entry.
func lacksAppliedEntry(req *feedv1.FeedEntriesRequest, resp *feedv1.FeedEntriesResponse) bool {
	isFound := map[uint64]bool{}
	for _, released := range resp.Entries {
		isFound[released.Entry.GetSequence()] = true
	}
	return slices.ContainsFunc(req.Sequences, func(seq uint64) bool { return seq <= resp.Sequence && !isFound[seq] })
}

func positionOnly(entry *feedv1.Entry) *feedv1.Entry {
	return &feedv1.Entry{
		Id: entry.Id, About: entry.About, Workspace: entry.Workspace, Initiative: entry.Initiative,
		Sequence: entry.Sequence, Area: entry.Area,
	}
}

func pageLimit(req *feedv1.FeedEntriesRequest) int {
	return min(cmp.Or(int(req.Limit), defaultEntries), maxEntries)
}

// entryRow is a row of the SQL table "entry", which lists the feed entries, joined with the id of the entry's decision.
type entryRow struct {
	seq           int64
	releasedSeq   int64 // the log sequence at which the entry became public
	releasedAt    int64 // unix ns; 0 unless a later commit released the entry
	firstSeq      int64 // the log sequence of the first public feed entry about the same decision
	kind          feedv1.EntryKind
	decisionRowID int64
	decisionID    string
	decisionSeq   uint64 // the log sequence of the decision's last commit
	// isPrivate is true if the decision belongs to a private past. Only an earlier version can have released its entry.
	isPrivate bool
}

func (r entryRow) releaseTime() *timestamppb.Timestamp {
	if r.releasedAt == 0 {
		return nil
	}
	return timestamppb.New(time.Unix(0, r.releasedAt))
}

// readRows reads the rows of the requested feed entries. If the request lists log sequences (in Sequences, or in Cached
// for entries that the caller already has), it reads those entries. Otherwise it reads the page after the cursor.
func readRows(ctx context.Context, ws *store.Workspace, req *feedv1.FeedEntriesRequest) ([]entryRow, error) {
	requestedSeqs := slices.Concat(req.Sequences, req.Cached)
	if len(requestedSeqs) > maxEntries {
		return nil, decider.Refuse("query/too-many",
			"found", strconv.Itoa(len(requestedSeqs)), "most", strconv.Itoa(maxEntries))
	}

	// The column "released" is the log sequence at which an entry became public, or 0 if it is not public yet. The
	// column "about" is the sequence of the first public entry about the same decision.
	condition := `released > 0 AND (released, seq) > (?, ?) ORDER BY released, seq LIMIT ?`
	queryArgs := []any{int64(req.AfterReleased), int64(req.AfterSequence), pageLimit(req)}
	if len(requestedSeqs) > 0 {
		// An earlier version may have released an entry that waits now. It keeps its place, without its wording.
		condition = `about > 0 AND seq IN (` + sqlq.Repeat("?", len(requestedSeqs)) + `)`
		queryArgs = nil
		for _, seq := range requestedSeqs {
			queryArgs = append(queryArgs, int64(seq))
		}
	}

	query := sqlq.On(ctx, ws.DB).Query(`SELECT entry.seq, released, released_at, about, entry.kind, decision, key,
		(SELECT max(record.seq) FROM record WHERE record.aggregate = decision), private
		FROM entry JOIN aggregate ON aggregate.id = decision WHERE `+condition, queryArgs...)
	var r entryRow
	rows, err := query.Select(&r, &r.seq, &r.releasedSeq, &r.releasedAt, &r.firstSeq, &r.kind, &r.decisionRowID,
		&r.decisionID, &r.decisionSeq, &r.isPrivate)

	// Return the entries in the order of requestedSeqs. With a cursor that list is empty, so the SQL order remains.
	slices.SortStableFunc(rows, func(a, b entryRow) int {
		return cmp.Compare(slices.Index(requestedSeqs, uint64(a.seq)), slices.Index(requestedSeqs, uint64(b.seq)))
	})

	return rows, err
}
