package entrycontent

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// ActKind returns the kind of public feed entry for an act that follows a decision, such as its reversal or
// implementation. It returns no kind for objections, which concern an individual, and for "not yet", which would flood
// followers. A sending has none either, because the projector announces it by comparing states.
func ActKind(act *eventv1.ActRecorded) feedv1.EntryKind {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_REVERSED:
		return feedv1.EntryKind_ENTRY_KIND_REVERSED
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		if !act.SameAsOutcome {
			return feedv1.EntryKind_ENTRY_KIND_REVERSED
		}
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	// A deferral can precede the close of the vote. In that case, the projector drops the entry.
	case eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE,
		eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED,
		eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED, eventv1.ActKind_ACT_KIND_STOPPED_WAITING,
		eventv1.ActKind_ACT_KIND_PASSED_ON, eventv1.ActKind_ACT_KIND_CALLED_OFF:
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	}

	return feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED
}
