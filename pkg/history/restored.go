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
func addRestored(all []Restored, r Restored) []Restored {
	if r.explains == 0 {
		return append(all, r)
	}

	all = slices.Clone(all) // readers share the earlier list
	for i := range all {
		if all[i].Sequence == r.explains {
			all[i].Explanation, all[i].explainedBy = r.Explanation, &r
		}
	}

	return all
}

// RestoredIn reads a stored commit. ok is true only if the commit reports that the record continued from a backup.
func RestoredIn(sequence uint64, commit []byte) (r Restored, ok bool) {
	if !isWorkspaceCommit(commit) {
		return r, false
	}

	c := &eventv1.Commit{}
	if proto.Unmarshal(commit, c) != nil {
		return r, false // the readers of the log report damaged commits
	}

	for _, e := range c.Events {
		if said := e.GetRestoreReported(); said != nil {
			_, explanation := catalogue.Coded(said.Explanation)
			return Restored{
				Kept: said.Kept, At: c.RecordedAt.AsTime(), Sequence: sequence, Explanation: explanation,
				commit: bytes.Clone(commit), explains: said.Explains,
			}, true
		}
	}

	return r, false
}

// isWorkspaceCommit checks for the aggregate kind in the commit's second field without decoding. Decoding a million
// commits to find a few would take two seconds.
func isWorkspaceCommit(commit []byte) bool {
	return bytes.Contains(commit[:min(len(commit), 64)], []byte("\x12\tworkspace"))
}
