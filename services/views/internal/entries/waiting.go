package entries

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/store"
)

// listWaitingVotes returns the votes that a version up to 1.0.0 would have published at once. The log does not say
// whether one has, but the feeds service knows which entries it has delivered.
func listWaitingVotes(ctx context.Context, ws *store.Workspace) (*feedv1.FeedEntriesResponse, error) {
	// With max(), SQLite takes the other columns from the row that has the maximum.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT max(seq), key FROM entry JOIN aggregate ON aggregate.id = decision
		WHERE waits = 1 AND entry.kind IN (?, ?, ?) GROUP BY decision HAVING stands AND about > 0`,
		int(feedv1.EntryKind_ENTRY_KIND_RECORDED), int(feedv1.EntryKind_ENTRY_KIND_CORRECTED),
		int(feedv1.EntryKind_ENTRY_KIND_STRUCK))
	var row entryRow
	rows, err := query.Select(&row, &row.seq, &row.decisionID)
	if err != nil {
		return nil, err
	}

	resp := &feedv1.FeedEntriesResponse{WaitingVotes: map[uint64]string{}}
	for _, row := range rows {
		vote, group, err := ws.GetWithInitiative(ctx, aggregate.Decision, row.decisionID)
		if err != nil {
			return nil, err
		}

		isErased, err := sqlq.On(ctx, ws.DB).Query(`SELECT 1 FROM erased WHERE key_id IN (?, ?)`,
			vote.Decision.Question.Sealed.GetKeyId(), vote.Decision.Proposal.Sealed.GetKeyId()).Exists()
		if err != nil {
			return nil, err
		}
		if group.Initiative.Public && !isErased {
			resp.WaitingVotes[uint64(row.seq)] = row.decisionID
		}
	}
	return resp, nil
}
