package history

import (
	"crypto/sha256"
	"encoding/binary"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"
	"pgregory.net/rapid"

	"tavolo/pkg/decider"
)

// plain computes the hash of RFC 6962, section 2.1, literally and without the library that the product uses.
func plain(commits [][]byte) [32]byte {
	if len(commits) == 1 {
		return sha256.Sum256(append([]byte{0}, commits[0]...))
	}

	k := 1
	for 2*k < len(commits) {
		k *= 2
	}

	left, right := plain(commits[:k]), plain(commits[k:])
	return sha256.Sum256(append(append([]byte{1}, left[:]...), right[:]...))
}

func commits(n int) (all [][]byte) {
	for i := range n {
		all = append(all, binary.BigEndian.AppendUint64([]byte("commit"), uint64(i)))
	}
	return all
}

func grown(all [][]byte) *Tree {
	t := &Tree{}
	for _, c := range all {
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
		all := commits(size)

		leaves := func(of [][]byte) Leaves {
			return func(after, count uint64) (hashes []tlog.Hash, err error) {
				for _, c := range of[after : after+count] {
					hashes = append(hashes, Leaf(c))
				}
				return hashes, nil
			}
		}

		tree := grown(all)
		root, err := tree.Root()
		if err != nil || root != tlog.Hash(plain(all)) {
			t.Fatalf("%d commits: %v %v", size, root, err)
		}

		was := tlog.Hash(plain(all[:earlier]))
		proof, err := tree.Prove(uint64(size), uint64(earlier), leaves(all))
		if err == nil {
			err = tlog.CheckTree(proof, int64(size), root, int64(earlier), was)
		}

		if err != nil {
			t.Fatalf("%d in %d: %v", earlier, size, err)
		}

		changed := rapid.IntRange(0, earlier-1).Draw(t, "changed")
		all[changed] = append([]byte("other"), all[changed]...)
		forged := grown(all)
		if root, err = forged.Root(); err != nil {
			t.Fatal(err)
		}
		if proof, err = forged.Prove(uint64(size), uint64(earlier), leaves(all)); err == nil {
			err = tlog.CheckTree(proof, int64(size), root, int64(earlier), was)
		}
		if err == nil {
			t.Fatalf("commit %d of %d was changed, and nobody who knew %d noticed", changed+1, size, earlier)
		}
	})
}

func TestOpen_RefusesChangedCheckpoint(t *testing.T) {
	t.Parallel()

	key, other := newKey(t), newKey(t)
	c := Checkpoint{Workspace: "dsm-esempio", Size: 12, Root: Leaf([]byte("x")), At: time.Date(2026, 12, 20, 15, 0, 0, 0, time.UTC)}
	signed, err := key.Sign(c)
	if err != nil {
		t.Fatal(err)
	}

	if got, err := Open(signed.Text, key.Public()); err != nil || got != signed {
		t.Errorf("%+v %v\n%s", got, err, signed.Text)
	}
	if _, err := Open(signed.Text, other.Public()); decider.CodeOf(err) != CodeUnsigned {
		t.Errorf("another installation's key: %v", err)
	}

	for i := range len(signed.Text) - 1 {
		changed := signed.Text[:i] + string(signed.Text[i]^1) + signed.Text[i+1:]
		if got, err := Open(changed, key.Public()); err == nil {
			t.Errorf("byte %d was changed, and it says %+v:\n%s", i, got, changed)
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
		t := &Tree{}
		for i := range 100_000 {
			binary.BigEndian.PutUint64(commit, uint64(i))
			t.Add(Leaf(commit))
		}
		if _, err := t.Root(); err != nil {
			b.Fatal(err)
		}
	}
}
