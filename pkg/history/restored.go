package history

import (
	"bytes"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restored records that the event log was restored from a backup, and may therefore have lost commits.
type Restored struct {
	// Kept is the number of commits that the backup had.
	Kept uint64 `json:"kept"`
	// At is when the restore was recorded in the log.
	At time.Time `json:"at"`
	// Sequence is the sequence of the commit that reports the restore.
	Sequence uint64 `json:"sequence,omitempty"`
	// Explanation is the code of the reason that the operator gave later, or "". Its text is in the catalogue under
	// restore_explanation/.
	Explanation string `json:"explanation,omitempty"`
	// commit has the stored bytes of the commit that reports the restore. A verifier hashes them to check that the
	// report is in the log.
	commit []byte
	// explainsSeq is 0 if this entry is a restore. If the entry is an operator's later explanation, explainsSeq is the
	// Sequence of the explained restore.
	explainsSeq uint64
	// explainedBy is the latest event that explains this restore, or nil.
	explainedBy *Restored
}

// addRestored adds an entry to a list of restores from a backup. If the entry is a restore, it is appended. If it is an
// operator's explanation of an earlier restore, it becomes that restore's explanation.
func addRestored(restores []Restored, entry Restored) []Restored {
	if isRestore := entry.explainsSeq == 0; isRestore {
		return append(restores, entry)
	}

	restores = slices.Clone(restores) // callers may still hold the old slice
	for i := range restores {
		if restores[i].Sequence == entry.explainsSeq {
			restores[i].Explanation, restores[i].explainedBy = entry.Explanation, &entry
		}
	}

	return restores
}

// RestoredIn decodes a commit that reports a restore from a backup, or an operator's later explanation of a restore. ok
// is false for any other commit.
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
			_, explanationCode := catalogue.Coded(report.Explanation) // the enum value as a short string
			return Restored{
				Kept: report.Kept, At: decoded.RecordedAt.AsTime(), Sequence: sequence, Explanation: explanationCode,
				commit: bytes.Clone(commit), explainsSeq: report.Explains,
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
