package feeds

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The filter of a public page depends on the current words and state of a decision, which only the views know. Its
// pages are therefore never cached here.

func (s *Service) listFiltered(ctx context.Context, request *feedv1.EntriesRequest) (*feedv1.PullResponse, error) {
	limit := min(cmp.Or(request.Limit, defaultEntries), maxEntries)
	page, err := s.index.filteredPage(ctx, request.Filter, request.After, int(limit))
	if err != nil {
		return nil, err
	}

	authority, err := s.entryIDHost(ctx)
	return &feedv1.PullResponse{
		Entries: page.entries, ReleasedAt: page.releasedAt, More: page.hasMore, Authority: authority,
	}, err
}

// filteredPage returns up to limit entries about the filter's decisions, newest first, whose numbers are below before.
// If before is 0, the page starts with the newest entry.
func (idx *entryIndex) filteredPage(
	ctx context.Context, filter *feedv1.PublicFilter, before uint64, limit int,
) (page, error) {
	workspaces := []string{filter.Workspace}
	if filter.Workspace == "" {
		var err error
		if workspaces, err = idx.workspacesWithEntries(ctx); err != nil {
			return page{}, err
		}
	}

	before = min(cmp.Or(before, maxEntryNumber), maxEntryNumber)
	var refs []entryRef
	for _, workspace := range workspaces {
		inWorkspace := proto.CloneOf(filter)
		inWorkspace.Workspace = workspace
		found, err := idx.findFiltered(ctx, inWorkspace, before, limit+1)
		if err != nil {
			return page{}, err
		}
		refs = append(refs, found...)

		if len(found) > 0 || filter.Workspace != "" {
			if found, err = idx.findRestores(ctx, workspace, before); err != nil {
				return page{}, err
			}
			refs = append(refs, found...)
		}
	}
	slices.SortFunc(refs, func(a, b entryRef) int { return cmp.Compare(b.number, a.number) })

	result := page{hasMore: len(refs) > limit}
	refs = refs[:min(limit, len(refs))]
	resolvedCount, err := idx.loadEntries(ctx, refs, &result)
	if err != nil {
		return page{}, err
	}
	if resolvedCount < len(refs) {
		return page{}, decider.Refuse("feeds/not-ready")
	}

	return result, nil
}

// workspacesWithEntries seeks from one workspace to the next, because DISTINCT would read every entry.
func (idx *entryIndex) workspacesWithEntries(ctx context.Context) ([]string, error) {
	workspaces, err := idx.store.query(ctx, `WITH RECURSIVE next (id) AS (
			SELECT min(workspace) FROM entry
			UNION ALL SELECT (SELECT min(workspace) FROM entry WHERE workspace > id) FROM next WHERE id IS NOT NULL)
		SELECT id FROM next WHERE id IS NOT NULL`).Strings()
	return workspaces, wrap("list workspaces with entries", err)
}

func (idx *entryIndex) findFiltered(
	ctx context.Context, filter *feedv1.PublicFilter, before uint64, limit int,
) ([]entryRef, error) {
	request := &feedv1.FindEntriesRequest{Filter: filter, Limit: uint32(limit)}
	hasEntries, err := idx.store.query(ctx, `SELECT released, seq FROM entry INDEXED BY entry_by_release
		WHERE workspace = ? AND n < ? ORDER BY released DESC, seq DESC LIMIT 1`, filter.Workspace, int64(before)).
		Find(&request.UpToReleased, &request.UpToSequence)
	if err != nil || !hasEntries {
		return nil, wrap("find newest entry", err)
	}

	found, err := bus.Call(ctx, idx.nc, query.FindEntries, request)
	if err != nil || len(found.Sequences) == 0 {
		return nil, err
	}

	sequences, err := json.Marshal(found.Sequences)
	if err != nil {
		return nil, wrap("encode sequences", err)
	}

	return idx.store.readRefs(ctx, `SELECT n, workspace, seq FROM entry
		WHERE workspace = ? AND seq IN (SELECT value FROM json_each(?))`, filter.Workspace, string(sequences))
}
