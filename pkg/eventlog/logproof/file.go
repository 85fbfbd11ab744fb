package logproof

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
)

// Standing is the current state of a workspace's event log, as reported to clients: its latest signed checkpoint. It
// can include a proof that the log was only appended to since a client's earlier checkpoint.
type Standing struct {
	Size uint64 `json:"size"` // commits, at the latest checkpoint
	Root Hash   `json:"root"` // at the latest checkpoint
	// Checkpoint is a signed text that states where the event log stands: its current size and Merkle root hash.
	Checkpoint string `json:"checkpoint"`
	// Key is the public key that verifies the signature of the event log's latest checkpoint.
	Key string `json:"key"`
	// Proof shows that the current event log extends the older, shorter log that the client knows. It is a consistency
	// proof (RFC 6962, 2.1.2). It is absent if both have the same size, or if the log never had the client's size.
	Proof tlog.TreeProof `json:"proof,omitempty"`
	// Restores lists each time that the event log was restored from a backup, up to its current state.
	Restores []Restored `json:"restores,omitempty"`
}

// A history file contains the hash of every commit of a log, so that it can be compared offline with any earlier
// checkpoint. It contains no texts, names or votes. It is a text file with these parts, separated by empty lines: the
// public key, the newest checkpoint, a line for each restore from a backup and for its explanation, and one base64 hash
// per line.

// WriteFile writes a history file, with which an event log can be verified offline. The file starts with the contents
// of header: the public key, the latest signed checkpoint, and any restores from a backup. One hash per commit follows.
func WriteFile(w io.Writer, header *Standing, commitHashes []Hash) error {
	buffered := bufio.NewWriter(w)
	_, _ = buffered.WriteString(header.Key + "\n\n" + header.Checkpoint + "\n") // Flush returns the error, if any

	for _, restore := range header.Restores {
		for entry := &restore; entry != nil; entry = entry.explanationEntry {
			line := strconv.FormatUint(entry.Sequence, 10) + " " + base64.StdEncoding.EncodeToString(entry.commit)
			_, _ = buffered.WriteString("restored " + line + "\n")
		}
	}

	for _, commitHash := range commitHashes {
		_, _ = buffered.WriteString("\n" + commitHash.String())
	}

	_, _ = buffered.WriteString("\n")
	return buffered.Flush()
}

var (
	// checkpointPattern matches a checkpoint within any text, such as a page of minutes, a letter or a history file.
	checkpointPattern = regexp.MustCompile(
		`(?m)^[ \t]*` + originPrefix + `\S+\n\d+\n[A-Za-z0-9+/]{43}=\n[0-9TZ:-]+\n\n— ` + keyName + ` [A-Za-z0-9+/=]+$`)
	publicKeyPattern = regexp.MustCompile(keyName + `\+[0-9a-f]{8}\+[A-Za-z0-9+/=]{20,}`)
	// restoredLinePattern matches a line "restored <sequence> <base64 commit>". Such a line quotes the commit which
	// says that the event log was restored from a backup.
	restoredLinePattern = regexp.MustCompile(`(?m)^restored (\d+) ([A-Za-z0-9+/=]+)$`)
	hashLinePattern     = regexp.MustCompile(`(?m)^[A-Za-z0-9+/]{43}=$`)
)

// Found holds the signed checkpoints that were found in a file and verified. If the file lists the hash of every commit
// (a history file), Found also has those hashes.
type Found struct {
	// Key is the public key that was found in the file being verified, or "" if the file has none.
	Key string
	// Checkpoint is the signed checkpoint that covers the most commits, among the valid ones found in the file.
	Checkpoint Signed
	// All has the valid checkpoints of every workspace, in the order in which they appear in the file.
	All []Signed
	// Restores lists each time that the event log was restored from a backup, according to the file being verified.
	Restores []Restored
	// merkleTree is built from the commit hashes that were found in the file. It is nil if the file lists no hashes.
	merkleTree   *Tree
	commitHashes []Hash
}

// Find searches a file for signed checkpoints of an event log, and verifies them. The file may be plain text, HTML,
// XML, JSON or ZIP. If trustedKey is "", Find trusts the public key in the file.
//
// A "history file" has one checkpoint, followed by the hash of every commit. Find verifies those hashes too, and fails
// with CodeChanged if such a file has been altered.
func Find(data []byte, trustedKey string) (found Found, err error) {
	text := extractText(data)
	found.Key = publicKeyPattern.FindString(text)
	trustedKey = cmp.Or(trustedKey, found.Key)

	matches := checkpointPattern.FindAllStringIndex(text, -1)
	if len(matches) == 0 {
		return found, decider.Refuse(CodeNoCheckpoint)
	}

	for _, match := range matches {
		signed, openErr := Open(strings.TrimLeft(text[match[0]:match[1]], " \t")+"\n", trustedKey)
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
	if isHistoryFile := found.HasAllHashes(); isHistoryFile && !found.reproducesFile(text, trustedKey) {
		return found, decider.Refuse(CodeChanged)
	}

	return found, nil
}

// readHashesAndRestores parses the text that follows a signed checkpoint in a file. It stores the listed commit hashes
// and restores from a backup in f, and reports whether they match the checkpoint. A file may have only a checkpoint and
// no hashes; then nothing can mismatch, and the result is true.
func (f *Found) readHashesAndRestores(afterCheckpoint string) bool {
	tree := &Tree{}
	for _, line := range hashLinePattern.FindAllString(afterCheckpoint, -1) {
		leaf, err := tlog.ParseHash(line)
		if err != nil {
			return false
		}
		f.commitHashes = append(f.commitHashes, leaf)
		tree.Add(leaf)
	}
	if tree.Size() == 0 {
		return true
	}

	f.merkleTree = tree
	root, err := tree.Root()
	if err != nil || root != f.Checkpoint.Root || tree.Size() != f.Checkpoint.Size {
		return false
	}

	// Each "restored" line must quote a commit of this log that reports a restore.
	for _, match := range restoredLinePattern.FindAllStringSubmatch(afterCheckpoint, -1) {
		sequence, _ := strconv.ParseUint(match[1], 10, 63)
		commit, _ := base64.StdEncoding.DecodeString(match[2])
		restoreReport, isRestoreReport := RestoredIn(sequence, commit)
		isInLog := sequence > 0 && sequence <= tree.Size() && f.commitHashes[sequence-1] == Leaf(commit)
		if !isRestoreReport || !isInLog {
			return false
		}
		f.Restores = addRestored(f.Restores, restoreReport)
	}

	return true
}

// reproducesFile reports whether the file's text can be rebuilt exactly from its parsed contents in f, and whether the
// file's key is trustedKey. This detects added content, which the signature would not cover.
func (f *Found) reproducesFile(text, trustedKey string) bool {
	var rewritten strings.Builder
	header := &Standing{Key: f.Key, Checkpoint: f.Checkpoint.Text, Restores: f.Restores}
	err := WriteFile(&rewritten, header, f.commitHashes)
	return err == nil && rewritten.String() == text && f.Key == trustedKey
}

// CodeChanged is the error code for a file of commit hashes that was altered: it is damaged, or its hashes do not match
// its signed checkpoint.
const CodeChanged = "history/changed"

// HasAllHashes reports whether the parsed file covers the whole event log, with a hash for every commit, and not just
// with a checkpoint. The hashes have already been verified.
func (f Found) HasAllHashes() bool { return f.merkleTree != nil }

// The error codes for comparing a log with an earlier checkpoint.
const (
	// CodeOtherWorkspace means that the checkpoint belongs to a different workspace.
	CodeOtherWorkspace = "history/other-workspace"
	// CodeOtherRecord is the error code for "a different event log": the log does not begin with the commits that an
	// earlier checkpoint covers.
	CodeOtherRecord = "history/other-record"
	// CodeNotComparable means that a file cannot be checked against an earlier checkpoint, because it does not list the
	// hashes of the commits.
	CodeNotComparable = "history/not-comparable"
	// CodeRestored means that the event log does not match an earlier checkpoint because the log was restored from a
	// backup. The log itself records that restore.
	CodeRestored = "history/restored"
)

// Begins verifies that the event log only grew between an earlier checkpoint and the checkpoint in f. It returns an
// error unless f proves that the earlier commits are unchanged.
func (f Found) Begins(earlier Checkpoint) error { return f.BeginsWith([]Signed{{Checkpoint: earlier}}) }

// BeginsWith verifies that the event log described by the parsed file f begins with the commits that each signed
// checkpoint covers. It returns nil if so. If several checkpoints do not match, the error is for the one with the
// fewest commits.
func (f Found) BeginsWith(checkpoints []Signed) error {
	checkpoints = slices.Clone(checkpoints)
	slices.SortStableFunc(checkpoints, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })

	partialTree := &Tree{}
	for _, signed := range checkpoints {
		earlier := signed.Checkpoint
		switch {
		case earlier.Workspace != f.Checkpoint.Workspace:
			return decider.Refuse(CodeOtherWorkspace, "workspace", f.Checkpoint.Workspace, "other", earlier.Workspace)
		case earlier.Size == f.Checkpoint.Size && earlier.Root == f.Checkpoint.Root:
			continue
		case earlier.Size < f.Checkpoint.Size && f.merkleTree == nil: // the file lacks the commits' hashes
			return decider.Refuse(CodeNotComparable)
		case earlier.Size < f.Checkpoint.Size: // the log has grown; its first commits must still give the earlier root
			for partialTree.Size() < earlier.Size {
				partialTree.Add(f.commitHashes[partialTree.Size()])
			}
			if root, err := partialTree.Root(); err == nil && root == earlier.Root {
				continue
			}
		}

		return f.mismatchError(earlier)
	}

	return nil
}

// mismatchError returns the error for a checkpoint that the log does not match. The code is CodeRestored if a restore
// from a backup explains the mismatch, and otherwise CodeOtherRecord.
func (f Found) mismatchError(checkpoint Checkpoint) error {
	checkpointSize := strconv.FormatUint(checkpoint.Size, 10)
	for _, restore := range f.Restores {
		commitsInBackup := restore.Kept
		backupEndsBeforeCheckpoint := commitsInBackup < checkpoint.Size
		restoredAfterCheckpoint := !restore.At.Before(checkpoint.At)
		if backupEndsBeforeCheckpoint && restoredAfterCheckpoint {
			restoreDate, backupCommitsText := italy.Day(restore.At), strconv.FormatUint(commitsInBackup, 10)
			return decider.Refuse(CodeRestored, "day", restoreDate, "kept", backupCommitsText, "n", checkpointSize)
		}
	}

	return decider.Refuse(CodeOtherRecord, "day", italy.Day(checkpoint.At), "n", checkpointSize)
}

// ForWorkspace returns the signed checkpoints of the given workspace, among all that were found in the file.
func (f Found) ForWorkspace(workspace string) []Signed {
	return slices.DeleteFunc(slices.Clone(f.All), func(c Signed) bool { return c.Workspace != workspace })
}
