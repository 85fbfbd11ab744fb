package feeds

import (
	"context"
	"maps"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// listWithdrawnVotes takes an entry's number as the proof that it was published.
func (idx *entryIndex) listWithdrawnVotes(
	ctx context.Context, req *feedv1.WithdrawnVotesRequest,
) (*feedv1.WithdrawnVotesResponse, error) {
	request := &feedv1.FeedEntriesRequest{Workspace: req.Workspace, WaitingVotes: true}
	waiting, err := bus.Call(bus.WithCaughtUp(ctx), idx.nc, query.FeedEntries, request)
	if err != nil {
		return nil, err
	}

	resp := &feedv1.WithdrawnVotesResponse{}
	for _, seq := range slices.Sorted(maps.Keys(waiting.WaitingVotes)) {
		const find = `SELECT 1 FROM entry WHERE workspace = ? AND seq = ?`
		isNumbered, err := idx.store.query(ctx, find, req.Workspace, int64(seq)).Exists()
		if err != nil {
			return nil, wrap("find entry", err)
		}
		if isNumbered {
			resp.Decisions = append(resp.Decisions, waiting.WaitingVotes[seq])
		}
	}
	return resp, nil
}
