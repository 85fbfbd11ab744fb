package logproof

import (
	"bytes"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restored records that the event log was restored from a backup, and may therefore have lost commits.
type Restored struct {
	// Kept is the number of commits that survived the restore, that is, the number of commits in the backup.
	Kept uint64 `json:"kept"`
	// At is when the restore was recorded in the log.
	At time.Time `json:"at"`
	// Sequence is the sequence of the commit that reports the restore.
	Sequence uint64 `json:"sequence,omitempty"`
	// Explanation is a short code for why the backup was restored, or "". The operator can supply it after the restore.
	// The text for each code is in the catalogue under restore_explanation/.
	Explanation string `json:"explanation,omitempty"`
	// commit has the stored bytes of the commit that reports the restore. A verifier hashes them to check that the
	// report is in the log.
	commit []byte
	// This type also represents a follow-up entry, in which the operator explains an earlier restore. In such an entry,
	// explainedRestoreSeq is the log sequence of that restore. In the entry of a restore it is 0.
	explainedRestoreSeq uint64
	// explanationEntry is the latest follow-up entry in which the operator explains this restore, or nil. Follow-up
	// entries use the same type as restores.
	explanationEntry *Restored
}

// addRestored adds a log entry to a list of restores from a backup. There are two kinds of entry. The report of a
// restore is appended to the list. A follow-up, in which the operator explains an earlier restore, is attached to that
// restore.
func addRestored(restores []Restored, entry Restored) []Restored {
	if isRestore := entry.explainedRestoreSeq == 0; isRestore {
		return append(restores, entry)
	}

	restores = slices.Clone(restores) // callers may still hold the old slice
	for i := range restores {
		if restores[i].Sequence == entry.explainedRestoreSeq {
			restores[i].Explanation, restores[i].explanationEntry = entry.Explanation, &entry
		}
	}

	return restores
}

// RestoredIn returns the report of a restore from a backup that is contained in an encoded commit. The report can also
// be a follow-up, in which the operator explains an earlier restore. ok is false if the commit has no such report.
func RestoredIn(sequence uint64, commit []byte) (entry Restored, ok bool) {
	if !isWorkspaceCommit(commit) {
		return entry, false
	}

	decoded := &eventv1.Commit{}
	if err := proto.Unmarshal(commit, decoded); err != nil {
		return entry, false // the readers of the log report damaged commits
	}

	for _, event := range decoded.Events {
		if report := event.GetRestoreReported(); report != nil {
			_, explanationCode := catalogue.EnumCode(report.Explanation)
			return Restored{
				Kept: report.Kept,
				At:   decoded.RecordedAt.AsTime(), Sequence: sequence, Explanation: explanationCode,
				commit: bytes.Clone(commit), explainedRestoreSeq: report.Explains,
			}, true
		}
	}

	return entry, false
}

// isWorkspaceCommit reports whether an encoded commit appears to belong to the aggregate "workspace". It searches the
// first bytes instead of decoding, because decoding a million commits to find a few would take two seconds.
func isWorkspaceCommit(commit []byte) bool {
	const headBytes = 64
	const aggregateField = "\x12\tworkspace" // the tag of field 2, the length 9, the value
	return bytes.Contains(commit[:min(len(commit), headBytes)], []byte(aggregateField))
}
