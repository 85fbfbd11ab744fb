package feed

import (
	"cmp"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Summary returns an entry's summary, or an empty one if the entry is about no outcome.
func Summary(entry *feedv1.Entry) *feedv1.Summary { return cmp.Or(entry.Summary, &feedv1.Summary{}) }
