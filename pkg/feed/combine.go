package feed

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file combines entries for the feeds that people read. A decision and its follow-up, such as its implementation,
// are separate entries so that programs receive both. If they were recorded at almost the same time, as when old
// minutes are imported, people get a single entry.

// combineWithin is how soon after a decision a follow-up must be recorded for a feed to show both as one entry.
const combineWithin = time.Minute

// combinedEntry is a feed entry about a decision, possibly merged with later entries about the same decision.
type combinedEntry struct {
	*feedv1.NumberedEntry
	published, updated time.Time
}

// amend replaces the content of the feed entry c with a later correction or deletion of the same decision.
func (c *combinedEntry) amend(correction *feedv1.Entry) {
	amended := proto.CloneOf(correction)
	original := c.Entry
	// Keep the original's id and links, so that feed readers show the same entry as updated.
	amended.Id, amended.About, amended.Page = original.Id, original.About, original.Page
	// Keep the original's question and wording if the correction has none.
	amended.Question = cmp.Or(correction.Question, original.Question)
	if amended.Summary != nil && amended.Summary.Wording == "" {
		amended.Summary.Wording = feedv1.Wording(original)
		amended.Summary.Amended = original.Summary.GetAmended()
	}

	c.NumberedEntry = &feedv1.NumberedEntry{N: c.N, Entry: amended}
	c.updated = correction.RecordedAt.AsTime()
}

// canMerge reports whether e is a follow-up or reversal that was recorded right after c. It returns false if c's
// decision was struck from the record.
func (c *combinedEntry) canMerge(e *feedv1.Entry) bool {
	isFollowUp := e.Kind == feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP || e.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED
	isImmediate := e.RecordedAt.AsTime().Sub(c.published) <= combineWithin
	return isFollowUp && isImmediate && c.Entry.Kind != feedv1.EntryKind_ENTRY_KIND_STRUCK
}

// merge copies the decision's latest state from a follow-up entry into c. The other fields of c stay unchanged, because
// only the original entry has the vote totals.
func (c *combinedEntry) merge(followUp *feedv1.Entry) {
	merged := proto.CloneOf(c.Entry)
	merged.Became = followUp.Became // all follow-ups so far
	merged.Proof = followUp.Proof   // the positions in the event log that support the entry
	merged.Outcome, merged.Summary = followUp.Outcome, followUp.Summary
	merged.Roles, merged.Contested = followUp.Roles, followUp.Contested
	if followUp.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED {
		merged.Kind = followUp.Kind
	}

	c.NumberedEntry = &feedv1.NumberedEntry{N: c.N, Entry: merged}
	c.updated = followUp.RecordedAt.AsTime()
}

// combineFollowUps shortens a feed for human readers. A follow-up (such as an implementation) that was recorded right
// after its decision is merged into the decision's entry. A correction stays a separate entry, but also updates the
// decision's entry. The input and the result are sorted newest first.
func combineFollowUps(entries []*feedv1.NumberedEntry) (combined []combinedEntry) {
	for _, numbered := range slices.Backward(entries) { // oldest first
		entry := numbered.Entry
		// About is the id of the first entry about the same decision. That entry may be on another page.
		decisionIndex := slices.IndexFunc(combined, func(c combinedEntry) bool { return c.Entry.Id == entry.About })
		if decisionIndex >= 0 && combined[decisionIndex].canMerge(entry) {
			combined[decisionIndex].merge(entry)
			continue
		}

		isCorrection := entry.Kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED ||
			entry.Kind == feedv1.EntryKind_ENTRY_KIND_STRUCK
		if decisionIndex >= 0 && isCorrection {
			combined[decisionIndex].amend(entry)
		}

		recordedAt := entry.RecordedAt.AsTime()
		combined = append(combined, combinedEntry{NumberedEntry: numbered, published: recordedAt, updated: recordedAt})
	}

	slices.Reverse(combined)
	return combined
}
