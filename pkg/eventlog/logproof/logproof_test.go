package logproof

import (
	"crypto/sha256"
	"encoding/binary"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
)

// referenceRoot computes the hash of RFC 6962, section 2.1, literally and without the library that the product uses.
func referenceRoot(commits [][]byte) [32]byte {
	if len(commits) == 1 {
		return sha256.Sum256(append([]byte{0}, commits[0]...))
	}

	split := 1
	for 2*split < len(commits) {
		split *= 2
	}

	left, right := referenceRoot(commits[:split]), referenceRoot(commits[split:])
	return sha256.Sum256(append(append([]byte{1}, left[:]...), right[:]...))
}

func makeCommits(n int) (commits [][]byte) {
	for i := range n {
		commits = append(commits, binary.BigEndian.AppendUint64([]byte("commit"), uint64(i)))
	}
	return commits
}

func buildTree(commits [][]byte) *Tree {
	t := &Tree{}
	for _, c := range commits {
		t.Add(Leaf(c))
	}
	return t
}

// For any size, the root equals the standard's, and a proof shows that the record begins with an earlier one.
// After a change to an earlier commit, the proof fails.
func TestTree_ProvesEarlierRecord(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		size := rapid.IntRange(1, 1400).Draw(t, "size")
		earlier := rapid.IntRange(1, size).Draw(t, "earlier")
		commits := makeCommits(size)

		leaves := func(commits [][]byte) Leaves {
			return func(after, count uint64) (hashes []tlog.Hash, err error) {
				for _, c := range commits[after : after+count] {
					hashes = append(hashes, Leaf(c))
				}
				return hashes, nil
			}
		}

		tree := buildTree(commits)
		root, err := tree.Root()
		if err != nil || root != tlog.Hash(referenceRoot(commits)) {
			t.Fatalf("root of %d commits = %v, %v, want %x", size, root, err, referenceRoot(commits))
		}

		earlierRoot := tlog.Hash(referenceRoot(commits[:earlier]))
		proof, err := tree.Prove(uint64(size), uint64(earlier), leaves(commits))
		if err == nil {
			err = tlog.CheckTree(proof, int64(size), root, int64(earlier), earlierRoot)
		}
		if err != nil {
			t.Fatalf("proof of %d commits in %d: %v, want it valid", earlier, size, err)
		}

		changed := rapid.IntRange(0, earlier-1).Draw(t, "changed")
		commits[changed] = append([]byte("other"), commits[changed]...)
		forged := buildTree(commits)
		if root, err = forged.Root(); err != nil {
			t.Fatal(err)
		}
		if proof, err = forged.Prove(uint64(size), uint64(earlier), leaves(commits)); err == nil {
			err = tlog.CheckTree(proof, int64(size), root, int64(earlier), earlierRoot)
		}
		if err == nil {
			t.Fatalf("commit %d of %d was changed, and the proof for %d is valid, want an error", changed+1, size, earlier)
		}
	})
}

func TestOpen_RefusesChangedCheckpoint(t *testing.T) {
	t.Parallel()

	key, other := newKey(t), newKey(t)
	signedAt := time.Date(2026, 12, 20, 15, 0, 0, 0, time.UTC)
	c := Checkpoint{Workspace: "dsm-esempio", Size: 12, Root: Leaf([]byte("x")), At: signedAt}
	signed, err := key.Sign(c)
	if err != nil {
		t.Fatal(err)
	}

	if got, err := Open(signed.Text, key.Public()); err != nil || got != signed {
		t.Errorf("Open = %+v, %v, want %+v", got, err, signed)
	}
	if _, err := Open(signed.Text, other.Public()); decider.CodeOf(err) != CodeUnsigned {
		t.Errorf("Open with another installation's key: %v, want %s", err, CodeUnsigned)
	}

	for i := range len(signed.Text) - 1 {
		changed := signed.Text[:i] + string(signed.Text[i]^1) + signed.Text[i+1:]
		if got, err := Open(changed, key.Public()); err == nil {
			t.Errorf("byte %d was changed: Open = %+v, want an error:\n%s", i, got, changed)
		}
	}
}

func newKey(t *testing.T) *Key {
	t.Helper()
	secret, err := NewKey()
	if err != nil {
		t.Fatal(err)
	}

	key, err := ReadKey(secret + "\n")
	if err != nil {
		t.Fatal(err)
	}

	return key
}

// A start with a million commits of typical size takes ten times as long.
func BenchmarkHundredThousandCommits(b *testing.B) {
	commit := make([]byte, 400)
	for b.Loop() {
		tree := &Tree{}
		for i := range 100_000 {
			binary.BigEndian.PutUint64(commit, uint64(i))
			tree.Add(Leaf(commit))
		}
		if _, err := tree.Root(); err != nil {
			b.Fatal(err)
		}
	}
}
