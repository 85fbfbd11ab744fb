package history

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"tavolo/pkg/decider"
)

// Standing is the latest signed checkpoint of a workspace's event log. It can include a proof that the log was only
// appended to since a client's earlier checkpoint.
type Standing struct {
	Size uint64 `json:"size"`
	Root Hash   `json:"root"`
	// Checkpoint is the signed text that covers Size and Root.
	Checkpoint string `json:"checkpoint"`
	// Key is the public key that verifies Checkpoint.
	Key string `json:"key"`
	// Proof is the consistency proof (RFC 6962, 2.1.2) from the size that the client asked about to Size. It is absent
	// if the sizes are equal, or if the log never had that size.
	Proof tlog.TreeProof `json:"proof,omitempty"`
	// Restores lists each restore of the log from a backup.
	Restores []Restored `json:"restores,omitempty"`
}

// A history file contains the hash of every commit of a log, so that it can be compared offline with any earlier
// checkpoint. It contains no texts, names or votes. It is a text file with these parts, separated by empty lines: the
// public key, the newest checkpoint, a line for each restore from a backup and for its explanation, and one base64 hash
// per line.

// WriteFile writes a history file: the public key, the signed checkpoint and the restores from current, and then
// leaves, which are the hashes of all commits.
func WriteFile(w io.Writer, current *Standing, leaves []Hash) error {
	buffered := bufio.NewWriter(w)
	_, _ = buffered.WriteString(current.Key + "\n\n" + current.Checkpoint + "\n") // Flush returns the error, if any

	for _, restore := range current.Restores {
		// Write one line for the restore, and another for the operator's explanation if there is one.
		for entry := &restore; entry != nil; entry = entry.explainedBy {
			line := strconv.FormatUint(entry.Sequence, 10) + " " + base64.StdEncoding.EncodeToString(entry.commit)
			_, _ = buffered.WriteString("restored " + line + "\n")
		}
	}

	for _, leaf := range leaves {
		_, _ = buffered.WriteString("\n" + leaf.String())
	}

	_, _ = buffered.WriteString("\n")
	return buffered.Flush()
}

var (
	// checkpointPattern matches a checkpoint within any text, such as a page of minutes, a letter or a history file.
	checkpointPattern = regexp.MustCompile(
		`(?m)^[ \t]*` + originPrefix + `\S+\n\d+\n[A-Za-z0-9+/]{43}=\n[0-9TZ:-]+\n\n— ` + keyName + ` [A-Za-z0-9+/=]+$`)
	publicKeyPattern = regexp.MustCompile(keyName + `\+[0-9a-f]{8}\+[A-Za-z0-9+/=]{20,}`)
	// restoredLinePattern matches a "restored" line of a history file. Its groups are the sequence and the base64 bytes
	// of the commit that reports the restore.
	restoredLinePattern = regexp.MustCompile(`(?m)^restored (\d+) ([A-Za-z0-9+/=]+)$`)
	hashLinePattern     = regexp.MustCompile(`(?m)^[A-Za-z0-9+/]{43}=$`)
)

// Found is the result of Find: the verified checkpoints in a file. For a history file, which lists the hash of every
// commit, it also has those hashes.
type Found struct {
	// Key is the public key in the file, or "".
	Key string
	// Checkpoint is the valid checkpoint that covers the most commits.
	Checkpoint Signed
	// All has the valid checkpoints of every workspace, in the order in which they appear in the file.
	All []Signed
	// Restores are the restores from a backup that a history file reports.
	Restores []Restored
	// tree is the Merkle tree over leaves. It is nil unless the file is a history file.
	tree   *Tree
	leaves []Hash
}

// Find extracts and verifies the signed checkpoints in a file, which may be plain text, HTML, XML, JSON or ZIP. If the
// file is a history file (one checkpoint and the hash of every commit), Find verifies the hashes too. If trustedKey is
// "", Find trusts the public key in the file.
func Find(data []byte, trustedKey string) (found Found, err error) {
	text := extractText(data)
	found.Key = publicKeyPattern.FindString(text)
	trustedKey = cmp.Or(trustedKey, found.Key)

	matches := checkpointPattern.FindAllStringIndex(text, -1)
	if len(matches) == 0 {
		return found, decider.Refuse(CodeNoCheckpoint)
	}

	for _, match := range matches {
		signedText := strings.TrimLeft(text[match[0]:match[1]], " \t") + "\n"
		signed, openErr := Open(signedText, trustedKey)
		if openErr != nil {
			err = openErr // returned below, together with the valid checkpoints
			continue
		}

		found.All = append(found.All, signed)
		if signed.Size >= found.Checkpoint.Size {
			found.Checkpoint = signed
		}
	}
	if err != nil || len(matches) > 1 { // only a history file contains hashes, and it has exactly one checkpoint
		return found, err
	}

	afterCheckpoint := text[matches[0][1]:]
	if consistent := found.readHashesAndRestores(afterCheckpoint); !consistent {
		return found, decider.Refuse(CodeChanged)
	}
	if isHistoryFile := found.Whole(); isHistoryFile && !found.reproducesFile(text, trustedKey) {
		return found, decider.Refuse(CodeChanged)
	}

	return found, nil
}

// readHashesAndRestores parses the part of a history file after the checkpoint, and stores the commit hashes and the
// restores from a backup in f. It reports whether they match the checkpoint. It returns true if there are no hashes.
func (f *Found) readHashesAndRestores(afterCheckpoint string) bool {
	tree := &Tree{}
	for _, line := range hashLinePattern.FindAllString(afterCheckpoint, -1) {
		leaf, err := tlog.ParseHash(line)
		if err != nil {
			return false
		}
		f.leaves = append(f.leaves, leaf)
		tree.Add(leaf)
	}
	if tree.Size() == 0 {
		return true
	}

	f.tree = tree
	root, err := tree.Root()
	if err != nil || root != f.Checkpoint.Root || tree.Size() != f.Checkpoint.Size {
		return false
	}

	// Each "restored" line must quote a commit of this log that reports a restore.
	for _, match := range restoredLinePattern.FindAllStringSubmatch(afterCheckpoint, -1) {
		sequence, _ := strconv.ParseUint(match[1], 10, 63)
		commit, _ := base64.StdEncoding.DecodeString(match[2])
		restore, reportsRestore := RestoredIn(sequence, commit)
		isInLog := sequence > 0 && sequence <= tree.Size() && f.leaves[sequence-1] == Leaf(commit)
		if !reportsRestore || !isInLog {
			return false
		}
		f.Restores = addRestored(f.Restores, restore)
	}

	return true
}

// reproducesFile reports whether writing f as a history file gives exactly text, and whether the file's key is
// trustedKey. This detects added content, which the signature would not cover.
func (f *Found) reproducesFile(text, trustedKey string) bool {
	var rewritten strings.Builder
	header := &Standing{Key: f.Key, Checkpoint: f.Checkpoint.Text, Restores: f.Restores}
	err := WriteFile(&rewritten, header, f.leaves)
	return err == nil && rewritten.String() == text && f.Key == trustedKey
}

// CodeChanged means that a history file is damaged, or that its hashes do not match its signed checkpoint.
const CodeChanged = "history/changed"

// Whole reports whether the file is a history file, which lists the hashes of all commits and not just a checkpoint.
// Find has already verified the hashes.
func (f Found) Whole() bool { return f.tree != nil }

// The error codes for comparing a log with an earlier checkpoint.
const (
	// CodeOtherWorkspace means that the checkpoint belongs to a different workspace.
	CodeOtherWorkspace = "history/other-workspace"
	// CodeOtherRecord means that the log does not begin with the commits that the checkpoint covers.
	CodeOtherRecord = "history/other-record"
	// CodeNotComparable means that the comparison needs the hashes of all commits, and the file lacks them.
	CodeNotComparable = "history/not-comparable"
	// CodeRestored means that the log does not match the checkpoint, and that it reports a restore from a backup which
	// explains the mismatch.
	CodeRestored = "history/restored"
)

// Begins returns an error unless the event log in f is a continuation of an earlier checkpoint.
func (f Found) Begins(earlier Checkpoint) error { return f.BeginsWith([]Signed{{Checkpoint: earlier}}) }

// BeginsWith returns an error unless the event log in f is a continuation of each of the checkpoints. The error is for
// the smallest checkpoint that does not match.
func (f Found) BeginsWith(checkpoints []Signed) error {
	checkpoints = slices.Clone(checkpoints)
	slices.SortStableFunc(checkpoints, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })

	prefix := &Tree{} // grows to the size of each checkpoint in turn
	for _, signed := range checkpoints {
		earlier := signed.Checkpoint
		switch {
		case earlier.Workspace != f.Checkpoint.Workspace:
			return decider.Refuse(CodeOtherWorkspace, "workspace", f.Checkpoint.Workspace, "other", earlier.Workspace)
		case earlier.Size == f.Checkpoint.Size && earlier.Root == f.Checkpoint.Root:
			continue // the log has not changed
		case earlier.Size < f.Checkpoint.Size && f.tree == nil: // the file lacks the commits' hashes
			return decider.Refuse(CodeNotComparable)
		case earlier.Size < f.Checkpoint.Size: // the log has grown; its first commits must still give the earlier root
			for prefix.Size() < earlier.Size {
				prefix.Add(f.leaves[prefix.Size()])
			}
			if root, err := prefix.Root(); err == nil && root == earlier.Root {
				continue
			}
		}

		return f.mismatchError(earlier)
	}

	return nil
}

// mismatchError returns the error for a checkpoint that the log does not match. The code is CodeRestored if a restore
// from a backup explains the mismatch, and otherwise CodeOtherRecord.
func (f Found) mismatchError(earlier Checkpoint) error {
	checkpointSize := strconv.FormatUint(earlier.Size, 10)
	for _, restore := range f.Restores {
		commitsInBackup := restore.Kept
		backupWasShorter := commitsInBackup < earlier.Size
		restoredAfterwards := !restore.At.Before(earlier.At)
		if backupWasShorter && restoredAfterwards {
			day, backupSize := restore.At.Format(time.DateOnly), strconv.FormatUint(commitsInBackup, 10)
			return decider.Refuse(CodeRestored, "day", day, "kept", backupSize, "n", checkpointSize)
		}
	}

	return decider.Refuse(CodeOtherRecord, "day", earlier.At.Format(time.DateOnly), "n", checkpointSize)
}

// Of returns the checkpoints in the file that belong to the given workspace.
func (f Found) Of(workspace string) []Signed {
	return slices.DeleteFunc(slices.Clone(f.All), func(c Signed) bool { return c.Workspace != workspace })
}
