package feed

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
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
	// The times of recording decide which entries merge. Readers get the times of release.
	firstRecorded, lastRecorded time.Time
	published, updated          time.Time
}

func newCombinedEntry(page *feedv1.PullResponse, numbered *feedv1.NumberedEntry) combinedEntry {
	recorded := numbered.Entry.RecordedAt.AsTime()
	released := cmp.Or(page.ReleasedAt[numbered.N], numbered.Entry.RecordedAt).AsTime()
	return combinedEntry{
		NumberedEntry: numbered, firstRecorded: recorded, lastRecorded: recorded, published: released, updated: released,
	}
}

func (c *combinedEntry) amend(later combinedEntry) {
	correction := later.Entry
	corrected := proto.CloneOf(correction)
	uncorrectedEntry := c.Entry
	// Keep the entry's id and links, so that feed readers show the same entry as updated.
	corrected.Id, corrected.About, corrected.Page = uncorrectedEntry.Id, uncorrectedEntry.About, uncorrectedEntry.Page
	// Keep the uncorrected question and wording if the correction has none.
	corrected.Question = cmp.Or(correction.Question, uncorrectedEntry.Question)
	if corrected.Summary != nil && corrected.Summary.Wording == "" {
		corrected.Summary.Wording = feedv1.Wording(uncorrectedEntry)
		corrected.Summary.Amended = uncorrectedEntry.Summary.GetAmended()
	}

	c.NumberedEntry = &feedv1.NumberedEntry{N: c.N, Entry: corrected}
	c.lastRecorded, c.updated = later.lastRecorded, later.updated
}

// isTakenBackBy reports whether c tells of a follow-up, such as an answer, that a correction no longer has.
func (c *combinedEntry) isTakenBackBy(e *feedv1.Entry) bool {
	if e.Kind != feedv1.EntryKind_ENTRY_KIND_CORRECTED || e.About != c.Entry.About {
		return false
	}

	return slices.ContainsFunc(c.Entry.Became, func(told *feedv1.Became) bool {
		return !slices.ContainsFunc(e.Became, func(kept *feedv1.Became) bool { return proto.Equal(told, kept) })
	})
}

// isOutdatedBy reports whether a correction takes back what c tells, and leaves the decision itself as it was.
// A correction of the minutes poses the decision anew, so its proof begins with another commit.
func (c *combinedEntry) isOutdatedBy(e *feedv1.Entry) bool {
	posed := func(e *feedv1.Entry) []uint64 { return e.Proof[:min(1, len(e.Proof))] }
	return c.isTakenBackBy(e) && slices.Equal(posed(c.Entry), posed(e))
}

// canMerge returns false if c's decision was struck from the record.
func (c *combinedEntry) canMerge(e *feedv1.Entry) bool {
	isFollowUp := e.Kind == feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP || e.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED ||
		IsOnlyAboutSending(e)
	isImmediate := e.RecordedAt.AsTime().Sub(c.firstRecorded) <= combineWithin
	return isFollowUp && isImmediate && c.Entry.Kind != feedv1.EntryKind_ENTRY_KIND_STRUCK
}

// merge copies the decision's latest state from a follow-up entry into c. The other fields of c stay unchanged, because
// only the original entry has the vote totals.
func (c *combinedEntry) merge(later combinedEntry) {
	followUp, merged := later.Entry, proto.CloneOf(c.Entry)
	merged.Became = followUp.Became
	merged.Proof = followUp.Proof
	merged.Summary = followUp.Summary
	merged.Roles, merged.Contested = followUp.Roles, followUp.Contested
	if followUp.Kind == feedv1.EntryKind_ENTRY_KIND_REVERSED {
		merged.Kind = followUp.Kind
	}

	c.NumberedEntry = &feedv1.NumberedEntry{N: c.N, Entry: merged}
	c.lastRecorded, c.updated = later.lastRecorded, later.updated
}

// replace makes c tell the follow-ups of a correction, as if it had never told others.
func (c *combinedEntry) replace(correction combinedEntry) {
	c.merge(correction)

	switch {
	case correction.Entry.Summary.GetLabel() == string(decision.LabelRefused):
		c.Entry.Kind = feedv1.EntryKind_ENTRY_KIND_REVERSED
	case c.Entry.Kind != feedv1.EntryKind_ENTRY_KIND_REVERSED:
	case c.Entry.Id == c.Entry.About:
		c.Entry.Kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	default:
		c.Entry.Kind = feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	}
}

// withCorrectedFollowUp tells a corrected follow-up, such as an answer, once. An immediate correction updates the entry
// that it outdates. A later one is news, and takes the place of that entry unless it is the decision's first.
func withCorrectedFollowUp(combined []combinedEntry, correction combinedEntry) []combinedEntry {
	var kept []combinedEntry
	isNews := false
	for _, c := range combined {
		if c.isOutdatedBy(correction.Entry) {
			isImmediate := correction.firstRecorded.Sub(c.lastRecorded) <= combineWithin
			isNews = isNews || !isImmediate
			if !isImmediate && c.Entry.Id != c.Entry.About {
				continue
			}
			c.replace(correction)
		}
		kept = append(kept, c)
	}

	if isNews {
		kept = append(kept, correction)
	}
	return kept
}

// combineFollowUps shortens a feed for human readers. A follow-up (such as an implementation) that was recorded right
// after its decision is merged into the decision's entry. A correction of the minutes stays a separate entry, but also
// updates the decision's entry and the follow-ups that it takes back. The input and the result are sorted newest first.
func combineFollowUps(page *feedv1.PullResponse) (combined []combinedEntry) {
	for _, numbered := range slices.Backward(page.Entries) {
		entry, next := numbered.Entry, newCombinedEntry(page, numbered)
		// The decision's first entry is not found if it is on another page.
		firstEntryIndex := slices.IndexFunc(combined, func(c combinedEntry) bool { return c.Entry.Id == entry.About })
		if firstEntryIndex >= 0 && combined[firstEntryIndex].canMerge(entry) {
			combined[firstEntryIndex].merge(next)
			continue
		}

		if slices.ContainsFunc(combined, func(c combinedEntry) bool { return c.isOutdatedBy(entry) }) {
			combined = withCorrectedFollowUp(combined, next)
			continue
		}

		isCorrection := entry.Kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED ||
			entry.Kind == feedv1.EntryKind_ENTRY_KIND_STRUCK
		if firstEntryIndex >= 0 && isCorrection {
			combined[firstEntryIndex].amend(next)
		}

		for i := range combined {
			if combined[i].isTakenBackBy(entry) {
				combined[i].amend(next)
			}
		}

		combined = append(combined, next)
	}

	slices.Reverse(combined)
	return combined
}
