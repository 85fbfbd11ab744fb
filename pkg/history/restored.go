package history

import (
	"bytes"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Restored describes a point at which a record continued from a backup.
type Restored struct {
	// Kept is the number of commits in the backup, At the time when the record reported the restore.
	Kept uint64    `json:"kept"`
	At   time.Time `json:"at"`
	// Sequence is that of the entry in the record.
	Sequence uint64 `json:"sequence,omitempty"`
	// Explanation is the code of an explanation that the operator added (catalogue restore_explanation/), or "".
	Explanation string `json:"explanation,omitempty"`
	// commit is the reporting commit. Its hash is a leaf of the tree, which proves the report.
	commit []byte
	// explains is the sequence of the entry that this one explains, 0 for a restore. explainedBy is the reverse.
	explains    uint64
	explainedBy *Restored
}

// addRestored adds an entry: a restore, or the explanation of an earlier one, which replaces the last explanation.
func addRestored(restores []Restored, entry Restored) []Restored {
	if entry.explains == 0 {
		return append(restores, entry)
	}

	restores = slices.Clone(restores) // readers share the earlier list
	for i := range restores {
		if restores[i].Sequence == entry.explains {
			restores[i].Explanation, restores[i].explainedBy = entry.Explanation, &entry
		}
	}

	return restores
}

// RestoredIn reads a stored commit. ok is true only if the commit reports that the record continued from a backup.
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
			_, explanation := catalogue.Coded(report.Explanation)
			return Restored{
				Kept: report.Kept, At: decoded.RecordedAt.AsTime(), Sequence: sequence, Explanation: explanation,
				commit: bytes.Clone(commit), explains: report.Explains,
			}, true
		}
	}

	return entry, false
}

// isWorkspaceCommit checks for the aggregate kind in the commit's second field without decoding. Decoding a million
// commits to find a few would take two seconds.
func isWorkspaceCommit(commit []byte) bool {
	const headBytes = 64
	const aggregateField = "\x12\tworkspace" // the tag of field 2, the length 9, the value
	return bytes.Contains(commit[:min(len(commit), headBytes)], []byte(aggregateField))
}
