package jointdocument

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These limits keep the draft, with its removed passages and the history of one passage, near the size of one message.
const (
	// maxDraftBytes limits the current texts: about 400 pages.
	maxDraftBytes = 1_000_000
	// maxPassages includes the removed ones.
	maxPassages = 2000
	// maxRevisions and maxStoredBytes limit all that was ever written in a document.
	maxRevisions, maxStoredBytes = 10_000, 4_000_000
	maxRevisionsOfPassage        = 300
)

// checkSize lets a passage be shortened whatever the size of its document, which may be older than the limits.
func (s *State) checkSize(c *commandv1.WritePassage) error {
	addedBytes := textBytes(c.Text.GetSealed(), c.Pieces)
	var draftBytes, storedBytes, revisionsOfPassage int
	for i, revision := range s.Revisions() {
		storedBytes += len(revision.Words.Sealed.GetCiphertext())
		if revision.Passage == c.Passage {
			revisionsOfPassage++
		}
		if revision.Until != 0 {
			continue
		}

		size := textBytes(revision.Words.Sealed, revision.Pieces)
		draftBytes += size
		if slices.Contains(c.Replaces, uint32(i+1)) {
			addedBytes -= size
		}
	}

	const kB = 1000
	isPassageBeyondLimit := c.Passage == 0 && len(s.Passages) >= maxPassages
	switch {
	case revisionsOfPassage >= maxRevisionsOfPassage:
		return decider.Refuse("jointdocument/passage-full", "most", strconv.Itoa(maxRevisionsOfPassage))
	case addedBytes < 0:
		return nil
	case draftBytes+addedBytes > maxDraftBytes:
		return decider.Refuse("jointdocument/too-long",
			"size", strconv.Itoa((draftBytes+addedBytes+kB-1)/kB), "most", strconv.Itoa(maxDraftBytes/kB))
	case isPassageBeyondLimit, len(s.Revisions()) >= maxRevisions, storedBytes >= maxStoredBytes:
		return decider.Refuse("jointdocument/full")
	}
	return nil
}

// textBytes returns the length of a revision's full text. Without pieces, that includes up to 92 bytes of encryption.
func textBytes(words *eventv1.Sealed, pieces []*eventv1.PassagePiece) (size int) {
	if len(pieces) == 0 {
		return len(words.GetCiphertext())
	}
	for _, piece := range pieces {
		size += pieceLength(piece)
	}
	return size
}
