package feed

import (
	"cmp"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Summary returns an entry's summary, or an empty one if the entry is about no outcome.
func Summary(entry *feedv1.Entry) *feedv1.Summary { return cmp.Or(entry.Summary, &feedv1.Summary{}) }

// IsOnlyAboutSending reports whether an entry tells only that a request was sent, or that its sending was taken back.
func IsOnlyAboutSending(entry *feedv1.Entry) bool {
	return entry.Kind == feedv1.EntryKind_ENTRY_KIND_SENT || entry.Kind == feedv1.EntryKind_ENTRY_KIND_SENDING_TAKEN_BACK
}
