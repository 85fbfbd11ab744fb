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

// Standing is an installation's response to a client that has an earlier checkpoint.
type Standing struct {
	Size uint64 `json:"size"`
	Root Hash   `json:"root"`
	// Checkpoint is the signed form of Size and Root, Key the public key for its signature.
	Checkpoint string `json:"checkpoint"`
	Key        string `json:"key"`
	// Proof shows that the record begins with the one of the requested size (RFC 6962, 2.1.2). It is absent if the
	// sizes are equal or the record never had that size.
	Proof tlog.TreeProof `json:"proof,omitempty"`
	// Restores lists where the record continued from a backup.
	Restores []Restored `json:"restores,omitempty"`
}

// A history file contains the hash of every commit, so that it can be compared offline with every earlier
// checkpoint. It is text: the public key, the newest checkpoint, a line for each restore from a backup, followed by its explanation if there is one, then one
// hash per line in base64, with empty lines between the parts. It contains no texts, names or votes.

// WriteFile writes a history file.
func WriteFile(w io.Writer, s *Standing, leaves []Hash) error {
	b := bufio.NewWriter(w)
	_, _ = b.WriteString(s.Key + "\n\n" + s.Checkpoint + "\n") // Flush returns the error, if any

	for _, r := range s.Restores {
		for entry := &r; entry != nil; entry = entry.explainedBy {
			line := strconv.FormatUint(entry.Sequence, 10) + " " + base64.StdEncoding.EncodeToString(entry.commit)
			_, _ = b.WriteString("restored " + line + "\n")
		}
	}

	for _, l := range leaves {
		_, _ = b.WriteString("\n" + l.String())
	}

	_, _ = b.WriteString("\n")
	return b.Flush()
}

var (
	// signedText matches a checkpoint within any text, such as a page of minutes, a letter or a history file.
	signedText = regexp.MustCompile(`(?m)^[ \t]*` + origin + `\S+\n\d+\n[A-Za-z0-9+/]{43}=\n[0-9TZ:-]+\n\n— ` + keyName + ` [A-Za-z0-9+/=]+$`)
	publicKey  = regexp.MustCompile(keyName + `\+[0-9a-f]{8}\+[A-Za-z0-9+/=]{20,}`)
	// restoredLine has the sequence and the bytes of the commit that reports a restore.
	restoredLine = regexp.MustCompile(`(?m)^restored (\d+) ([A-Za-z0-9+/=]+)$`)
	hashLine     = regexp.MustCompile(`(?m)^[A-Za-z0-9+/]{43}=$`)
)

// Found contains the verifiable parts of a file.
type Found struct {
	// Key is the public key in the file, or "".
	Key string
	// Checkpoint is the largest one that the key signed. All contains those of every department, in the order of
	// the file.
	Checkpoint Signed
	All        []Signed
	Restores   []Restored
	// tree covers the hashes of all commits; nil if the file does not contain them.
	tree   *Tree
	leaves []Hash
}

// Find reads checkpoints from a history file or from any other text, page, feed, workbook or package. public is
// the trusted key; "" uses the key in the file.
func Find(data []byte, public string) (f Found, err error) {
	text := textOf(data)
	f.Key = publicKey.FindString(text)
	if public == "" {
		public = f.Key
	}

	all := signedText.FindAllStringIndex(text, -1)
	if len(all) == 0 {
		return f, decider.Refuse(CodeNoCheckpoint)
	}

	end := 0
	for _, at := range all {
		signed, refused := Open(strings.TrimLeft(text[at[0]:at[1]], " \t")+"\n", public)
		if refused != nil {
			err = refused
			continue
		}
		f.All = append(f.All, signed)
		if signed.Size >= f.Checkpoint.Size {
			f.Checkpoint, end = signed, at[1]
		}
	}

	if end == 0 || len(all) > 1 { // only a history file contains hashes, and it has exactly one checkpoint
		return f, err
	}
	if f.leaves, err = hashes(text[end:]); err != nil || len(f.leaves) == 0 {
		return f, err
	}

	f.tree = treeOf(f.leaves)
	root, err := f.tree.Root()
	if err != nil || root != f.Checkpoint.Root || f.tree.Size() != f.Checkpoint.Size {
		return f, decider.Refuse(CodeChanged)
	}

	for _, line := range restoredLine.FindAllStringSubmatch(text[end:], -1) {
		sequence, _ := strconv.ParseUint(line[1], 10, 63)
		commit, _ := base64.StdEncoding.DecodeString(line[2])
		r, ok := RestoredIn(sequence, commit)
		if !ok || sequence == 0 || sequence > f.tree.Size() || f.leaves[sequence-1] != Leaf(commit) {
			return f, decider.Refuse(CodeChanged)
		}
		f.Restores = addRestored(f.Restores, r)
	}

	var written strings.Builder // the signature covers nothing else, so nothing else may be in the file
	if err := WriteFile(&written, &Standing{Key: f.Key, Checkpoint: f.Checkpoint.Text, Restores: f.Restores}, f.leaves); err != nil || written.String() != text || f.Key != public {
		return f, decider.Refuse(CodeChanged)
	}

	return f, nil
}

func hashes(text string) (all []Hash, err error) {
	for _, line := range hashLine.FindAllString(text, -1) {
		h, err := tlog.ParseHash(line)
		if err != nil {
			return nil, decider.Refuse(CodeChanged)
		}
		all = append(all, h)
	}

	return all, nil
}

func treeOf(leaves []Hash) *Tree {
	t := &Tree{}
	for _, l := range leaves {
		t.Add(l)
	}
	return t
}

// CodeChanged: the hashes of a history file do not match its signed checkpoint.
const CodeChanged = "history/changed"

// Whole reports whether the file contains the hashes of all commits. Find has already checked them.
func (f Found) Whole() bool { return f.tree != nil }

// Results of comparing two states of a record.
const (
	// CodeOtherWorkspace: the states belong to different departments. CodeOtherRecord: the later one does not
	// begin with the earlier one. CodeNotComparable: neither file contains the hashes of all commits.
	CodeOtherWorkspace = "history/other-workspace"
	CodeOtherRecord    = "history/other-record"
	CodeNotComparable  = "history/not-comparable"
	// CodeRestored: the later one does not begin with the earlier one, and reports itself that it continued from a
	// backup.
	CodeRestored = "history/restored"
)

// Begins returns a refusal if this record does not begin with an earlier checkpoint.
func (f Found) Begins(earlier Checkpoint) error { return f.BeginsWith([]Signed{{Checkpoint: earlier}}) }

// BeginsWith returns a refusal for the smallest of several checkpoints with which this record does not begin. It
// reads the hashes only once.
func (f Found) BeginsWith(all []Signed) error {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })
	begun, next := &Tree{}, f.leaves
	for _, c := range all {
		earlier := c.Checkpoint
		switch {
		case earlier.Workspace != f.Checkpoint.Workspace:
			return decider.Refuse(CodeOtherWorkspace, "workspace", f.Checkpoint.Workspace, "other", earlier.Workspace)
		case earlier.Size == f.Checkpoint.Size && earlier.Root == f.Checkpoint.Root:
			continue
		case earlier.Size < f.Checkpoint.Size && f.tree == nil:
			return decider.Refuse(CodeNotComparable)
		case earlier.Size < f.Checkpoint.Size:
			for more := earlier.Size - begun.Size(); more > 0; more-- {
				begun.Add(next[0])
				next = next[1:]
			}
			if root, err := begun.Root(); err == nil && root == earlier.Root {
				continue
			}
		}

		return f.mismatch(earlier)
	}

	return nil
}

// mismatch returns the refusal for an earlier checkpoint that does not match: CodeRestored if this record reports a
// restore that explains it, else CodeOtherRecord.
func (f Found) mismatch(earlier Checkpoint) error {
	for _, r := range f.Restores {
		if r.Kept < earlier.Size && !r.At.Before(earlier.At) {
			return decider.Refuse(CodeRestored, "day", r.At.Format(time.DateOnly), "kept", strconv.FormatUint(r.Kept, 10), "n", strconv.FormatUint(earlier.Size, 10))
		}
	}
	return decider.Refuse(CodeOtherRecord, "day", earlier.At.Format(time.DateOnly), "n", strconv.FormatUint(earlier.Size, 10))
}

// Of returns the checkpoints of one department.
func (f Found) Of(workspace string) (all []Signed) {
	for _, c := range f.All {
		if c.Workspace == workspace {
			all = append(all, c)
		}
	}
	return all
}
