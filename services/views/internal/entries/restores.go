package entries

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/formats/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// restores are the times at which a department's record went on from a backup. Each has an entry, which tells
// subscribers that earlier entries may be lost. Restores that earlier versions recorded have none, because the feeds
// service has long passed their position.
type restores struct {
	department *workspace.State
	list       []workspace.Restore
	// withheld is true while no group of the department is public.
	withheld bool
}

func readRestores(ctx context.Context, ws *store.Workspace) (r restores, err error) {
	department, err := ws.Loader(ctx)(aggregate.Key{Kind: aggregate.Workspace, ID: ws.ID})
	if err != nil {
		return r, err
	}

	r.department = department.Workspace
	r.list = slices.DeleteFunc(slices.Clone(r.department.Restores), func(restore workspace.Restore) bool {
		return restore.Line == ""
	})
	if len(r.list) == 0 {
		return r, nil
	}

	groups, err := ws.ListAll(ctx, aggregate.Initiative)
	r.withheld = !slices.ContainsFunc(groups, func(group *aggregate.Aggregate) bool { return group.Initiative.Public })
	return r, err
}

func (r restores) lines() map[string]uint64 {
	lines := map[string]uint64{}
	for _, restore := range r.list {
		lines[restore.Line] = restore.Seq
	}
	return lines
}

func (r restores) entries(
	workspaceID string, req *feedv1.FeedEntriesRequest, decrypt present.Decrypt,
) (entries []*feedv1.ReleasedEntry) {
	for _, restore := range r.list {
		seq := restore.Seq
		selected := slices.Contains(req.Sequences, seq) || r.withheld && slices.Contains(req.Cached, seq)
		if requestsPage(req) {
			selected = seq > req.AfterReleased
		}
		if !selected {
			continue
		}

		id, at := feed.IDInLine(workspaceID, restore.Line, seq), timestamppb.New(restore.At)
		entry := &feedv1.Entry{
			Id: id, About: id, Kind: feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED, Workspace: workspaceID,
			Sequence: seq, OccurredAt: at, RecordedAt: at,
		}
		if !r.withheld {
			entry.Department, entry.Page, entry.Proof = decrypt(r.department.Name), "/public/"+workspaceID, []uint64{seq}
		}
		entries = append(entries, &feedv1.ReleasedEntry{Released: seq, Entry: entry, Withheld: r.withheld})
	}

	return entries
}

func requestsPage(req *feedv1.FeedEntriesRequest) bool {
	return len(req.Sequences)+len(req.Cached) == 0
}

func mergeEntries(req *feedv1.FeedEntriesRequest, first, second []*feedv1.ReleasedEntry) []*feedv1.ReleasedEntry {
	merged := slices.Concat(first, second)
	if requestsPage(req) {
		slices.SortStableFunc(merged, func(a, b *feedv1.ReleasedEntry) int { return cmp.Compare(a.Released, b.Released) })
		return merged[:min(len(merged), pageLimit(req))]
	}

	requested := slices.Concat(req.Sequences, req.Cached)
	slices.SortStableFunc(merged, func(a, b *feedv1.ReleasedEntry) int {
		return cmp.Compare(slices.Index(requested, a.Entry.Sequence), slices.Index(requested, b.Entry.Sequence))
	})
	return merged
}
