package feed

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Combined entries for feeds that people read. A decision and its follow-up are separate entries, so that programs
// receive both. If both were recorded at almost the same time, for example when old minutes are entered, people
// get a single entry.

// combineWithin is the maximum time between a decision and a follow-up that are combined.
const combineWithin = time.Minute

// combinedEntry is an entry as people read it, possibly combined from several.
type combinedEntry struct {
	*feedv1.NumberedEntry
	published, updated time.Time
}

// amend makes the entry of a decision say that the decision was corrected or struck, with the correct values. It keeps
// its id, so that feed readers show it as changed.
func (t *combinedEntry) amend(x *feedv1.Entry) {
	was := t.Entry
	now := proto.CloneOf(x)
	now.Id, now.About, now.Page, now.Question = was.Id, was.About, was.Page, cmp.Or(x.Question, was.Question)
	t.NumberedEntry, t.updated = &feedv1.NumberedEntry{N: t.N, Entry: now}, x.RecordedAt.AsTime()
}

// combineFollowUps merges immediate follow-ups into the entry of their decision, which keeps its id. Entries are sorted
// newest first. An entry whose decision is on another page stays separate.
func combineFollowUps(entries []*feedv1.NumberedEntry) (all []combinedEntry) {
	for _, e := range slices.Backward(entries) { // oldest first
		x := e.Entry
		at := x.RecordedAt.AsTime()

		first := slices.IndexFunc(all, func(t combinedEntry) bool { return t.Entry.Id == x.About })
		if first >= 0 && (x.Kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED || x.Kind == feedv1.EntryKind_ENTRY_KIND_STRUCK) {
			all[first].amend(x)
			all = append(all, combinedEntry{e, at, at})
			continue
		}

		follows := x.Kind == feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP || x.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED
		if first < 0 || !follows || all[first].Entry.Kind == feedv1.EntryKind_ENTRY_KIND_STRUCK ||
			at.Sub(all[first].published) > combineWithin {
			all = append(all, combinedEntry{e, at, at})
			continue
		}

		t := &all[first]
		whole, _ := proto.Clone(t.Entry).(*feedv1.Entry) // the first entry alone contains the figures, and they stay
		whole.Became, whole.Roles, whole.Outcome, whole.Contested, whole.Proof = x.Became, x.Roles, x.Outcome, x.Contested, x.Proof
		if x.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED {
			whole.Kind = x.Kind
		}

		t.NumberedEntry, t.updated = &feedv1.NumberedEntry{N: t.N, Entry: whole}, at
	}

	slices.Reverse(all)
	return all
}
