package logproof

import (
	"bytes"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
)

func historyFile(t *testing.T, key *Key, workspace string, commits [][]byte, signedAt time.Time) []byte {
	root, err := buildTree(commits).Root()
	if err != nil {
		t.Fatal(err)
	}

	signed, err := key.Sign(Checkpoint{Workspace: workspace, Size: uint64(len(commits)), Root: root, At: signedAt})
	if err != nil {
		t.Fatal(err)
	}

	var leaves []Hash
	for _, commit := range commits {
		leaves = append(leaves, Leaf(commit))
	}

	var file bytes.Buffer
	current := &Standing{Size: signed.Size, Root: signed.Root, Checkpoint: signed.Text, Key: key.Public()}
	if err := WriteFile(&file, current, leaves); err != nil {
		t.Fatal(err)
	}

	return file.Bytes()
}

// The witness receives a file every day, some of them twice or late. It stores each state once and detects the
// first record in which an earlier commit was changed or removed.
func TestKeep_AcceptsOnlyContinuedRecords(t *testing.T) {
	t.Parallel()

	key := newKey(t)
	for seed := range uint64(20) { // each round writes a dozen files to the disk
		random := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()
		commits, size, day := makeCommits(400), 0, time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
		var sent [][]byte

		for range 1 + random.IntN(5) {
			growth := random.IntN(60 + 1)
			if size == 0 {
				growth++
			}

			size, day = size+growth, day.AddDate(0, 0, 1)
			sent = append(sent, historyFile(t, key, "dsm", commits[:size], day))
			if _, added, err := Keep(dir, sent[len(sent)-1], false); err != nil || added != (growth > 0) {
				t.Fatalf("seed %d: Keep with %d more commits = %v, %v, want %v", seed, growth, added, err, growth > 0)
			}
			state, added, err := Keep(dir, sent[random.IntN(len(sent))], false)
			if err != nil || added || state.Newest.Size != uint64(size) {
				t.Fatalf("seed %d: Keep of an earlier file = %v, %v, %v, want size %d unchanged", seed, state, added, err, size)
			}
		}

		forged := slices.Clone(commits)
		changed := random.IntN(size)
		forged[changed] = append([]byte("other"), forged[changed]...)
		forgedSize := []int{size, size + 1, 400}[random.IntN(3)]

		if random.IntN(2) == 0 {
			forged = slices.Delete(forged, changed, changed+1)
			forgedSize = min(forgedSize, len(forged))
		}

		state, added, err := Keep(dir, historyFile(t, key, "dsm", forged[:forgedSize], day.AddDate(0, 0, 1)), false)
		if decider.CodeOf(err) != CodeOtherRecord || added {
			t.Fatalf("commit %d of %d was changed: Keep = %v, %v, want %s", changed, size, added, err, CodeOtherRecord)
		}

		wantStored(t, dir, size, state.Other)

		if _, _, err := Keep(dir, historyFile(t, key, "dsm", commits[:size+1], day.AddDate(0, 0, 2)), false); err != nil {
			t.Fatal(err)
		}
		wantStored(t, dir, size+1, "")
	}
}

func wantStored(t *testing.T, dir string, size int, conflict string) {
	t.Helper()
	stored, err := ListWitnessed(dir)
	if err != nil || len(stored) != 1 || stored[0].Other != conflict || stored[0].Newest.Size != uint64(size) {
		t.Fatalf("ReadKept = %+v, %v, want one department of size %d with conflict %q", stored, err, size, conflict)
	}
}

// Two installations may use the same department name, and no file may write outside the folder.
func TestKeep_SeparatesInstallations(t *testing.T) {
	t.Parallel()

	dir, now := filepath.Join(t.TempDir(), "witness"), time.Now()
	for _, key := range []*Key{newKey(t), newKey(t)} {
		file := historyFile(t, key, "dsm", makeCommits(len(key.Public())%7+3), now)
		if _, added, err := Keep(dir, file, false); err != nil || !added {
			t.Fatalf("Keep = %v, %v, want it added", added, err)
		}
		for _, name := range []string{"../dsm", "a/b", "..", ".dsm"} {
			if _, added, err := Keep(dir, historyFile(t, key, name, makeCommits(3), now), false); err == nil || added {
				t.Errorf("Keep of workspace %s = %v, %v, want a refusal", name, added, err)
			}
		}
	}

	if stored, err := ListWitnessed(dir); err != nil || len(stored) != 2 {
		t.Errorf("ReadKept = %v, %v, want two installations", stored, err)
	}

	key := newKey(t)
	if _, _, err := Keep(dir, historyFile(t, key, "csm", makeCommits(9), now), false); err != nil {
		t.Fatal(err)
	}

	restored := historyFile(t, key, "csm", append(makeCommits(5), []byte("new")), now.Add(time.Hour))
	if _, _, err := Keep(dir, restored, false); decider.CodeOf(err) != CodeOtherRecord {
		t.Errorf("Keep of a restored record: %v, want %s", err, CodeOtherRecord)
	}
	if state, added, err := Keep(dir, restored, true); err != nil || !added || state.Newest.Size != 6 {
		t.Errorf("Keep that starts over = %v, %v, %v, want size 6 added", state, added, err)
	}

	stored, err := ListWitnessed(dir)
	if err != nil || len(stored) != 3 || stored[0].Other+stored[1].Other+stored[2].Other != "" {
		t.Errorf("ReadKept = %v, %v, want three departments without a conflict", stored, err)
	}
}

// A file that was signed before the contradicting one does not show that the installation has returned to its record.
func TestKeep_KeepsEvidenceWhenEarlierFilesArriveAgain(t *testing.T) {
	t.Parallel()

	key, dir, commits := newKey(t), t.TempDir(), makeCommits(9)
	day := func(n int) time.Time { return time.Date(2026, 1, n, 3, 0, 0, 0, time.UTC) }
	keepCommits := func(size int) {
		t.Helper()
		if _, _, err := Keep(dir, historyFile(t, key, "dsm", commits[:size], day(size)), false); err != nil {
			t.Fatal(err)
		}
	}
	keepCommits(3)
	keepCommits(5)

	forged := historyFile(t, key, "dsm", append(makeCommits(4), []byte("other")), day(7))
	state, _, err := Keep(dir, forged, false)
	if decider.CodeOf(err) != CodeOtherRecord {
		t.Fatalf("Keep of a changed record: %v, want %s", err, CodeOtherRecord)
	}

	for _, size := range []int{3, 5, 6} {
		keepCommits(size)
		wantStored(t, dir, max(size, 5), state.Other)
	}
	keepCommits(8)
	wantStored(t, dir, 8, "")
}
