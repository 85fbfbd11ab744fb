package history

import (
	"bytes"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/decider"
)

// fileOf returns the history file that an installation sends to its witness.
func fileOf(t *testing.T, k *Key, workspace string, all [][]byte, at time.Time) []byte {
	root, err := grown(all).Root()
	if err != nil {
		t.Fatal(err)
	}

	signed, err := k.Sign(Checkpoint{Workspace: workspace, Size: uint64(len(all)), Root: root, At: at})
	if err != nil {
		t.Fatal(err)
	}

	var leaves []Hash
	for _, c := range all {
		leaves = append(leaves, Leaf(c))
	}

	var b bytes.Buffer
	if err := WriteFile(&b, &Standing{Size: signed.Size, Root: signed.Root, Checkpoint: signed.Text, Key: k.Public()}, leaves); err != nil {
		t.Fatal(err)
	}

	return b.Bytes()
}

// The witness receives a file every day, some of them twice or late. It stores each state once and detects the
// first record in which an earlier commit was changed or removed.
func TestKeep_AcceptsOnlyContinuedRecords(t *testing.T) {
	t.Parallel()

	key := newKey(t)
	for seed := range uint64(20) { // each round writes a dozen files to the disk
		r := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()
		all, size, day := commits(400), 0, time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
		var sent [][]byte

		for range 1 + r.IntN(5) {
			more := r.IntN(60 + 1)
			if size == 0 {
				more++
			}

			size, day = size+more, day.AddDate(0, 0, 1)
			sent = append(sent, fileOf(t, key, "dsm", all[:size], day))
			if _, kept, err := Keep(dir, sent[len(sent)-1], false); err != nil || kept != (more > 0) {
				t.Fatalf("seed %d: %d commits, %d more: kept %v, %v", seed, size, more, kept, err)
			}
			if k, kept, err := Keep(dir, sent[r.IntN(len(sent))], false); err != nil || kept || k.Newest.Size != uint64(size) {
				t.Fatalf("a file of before: %v %v %v", k, kept, err)
			}
		}

		forged := append([][]byte{}, all...)
		at := r.IntN(size)
		forged[at] = append([]byte("other"), forged[at]...)
		later := []int{size, size + 1, 400}[r.IntN(3)]

		if r.IntN(2) == 0 {
			forged = append(append([][]byte{}, all[:at]...), all[at+1:]...)
			later = min(later, len(forged))
		}

		k, kept, err := Keep(dir, fileOf(t, key, "dsm", forged[:later], day.AddDate(0, 0, 1)), false)
		if decider.CodeOf(err) != CodeOtherRecord || kept {
			t.Fatalf("commit %d of %d was changed, and the witness says %v", at, size, err)
		}

		if there, err := ReadKept(dir); err != nil || len(there) != 1 || there[0].Other != k.Other || there[0].Newest.Size != uint64(size) {
			t.Fatalf("%+v %v", there, err)
		}
		if _, _, err := Keep(dir, fileOf(t, key, "dsm", all[:size+1], day.AddDate(0, 0, 2)), false); err != nil {
			t.Fatal(err)
		}
		if there, err := ReadKept(dir); err != nil || there[0].Other != "" || there[0].Newest.Size != uint64(size+1) {
			t.Fatalf("the right record is back: %+v %v", there, err)
		}
	}
}

// Two installations may use the same department name, and no file may write outside the folder.
func TestKeep_SeparatesInstallations(t *testing.T) {
	t.Parallel()

	dir, now := filepath.Join(t.TempDir(), "witness"), time.Now()
	for _, k := range []*Key{newKey(t), newKey(t)} {
		if _, kept, err := Keep(dir, fileOf(t, k, "dsm", commits(len(k.Public())%7+3), now), false); err != nil || !kept {
			t.Fatal(kept, err)
		}
		for _, name := range []string{"../dsm", "a/b", "..", ".dsm"} {
			if _, kept, err := Keep(dir, fileOf(t, k, name, commits(3), now), false); err == nil || kept {
				t.Errorf("%s was kept", name)
			}
		}
	}

	if all, err := ReadKept(dir); err != nil || len(all) != 2 {
		t.Error(all, err)
	}

	key := newKey(t)
	if _, _, err := Keep(dir, fileOf(t, key, "csm", commits(9), now), false); err != nil {
		t.Fatal(err)
	}

	restored := fileOf(t, key, "csm", append(commits(5), []byte("new")), now.Add(time.Hour))
	if _, _, err := Keep(dir, restored, false); decider.CodeOf(err) != CodeOtherRecord {
		t.Error(err)
	}
	if k, kept, err := Keep(dir, restored, true); err != nil || !kept || k.Newest.Size != 6 {
		t.Error(k, kept, err)
	}
	if all, err := ReadKept(dir); err != nil || len(all) != 3 || all[0].Other+all[1].Other+all[2].Other != "" {
		t.Error(all, err)
	}
}
