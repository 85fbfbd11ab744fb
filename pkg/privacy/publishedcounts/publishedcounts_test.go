package publishedcounts_test

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/publishedcounts"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const accepted, refused = "", "disclosure/difference"

func openStore(t *testing.T, dir string) *publishedcounts.Store {
	t.Helper()
	store, err := publishedcounts.Open(filepath.Join(dir, "releases.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return store
}

func people(name string, n uint32) *peoplev1.CountTable {
	return &peoplev1.CountTable{Name: name, Columns: []string{"people"}, Counts: []uint32{n}}
}

func expectRelease(t *testing.T, store *publishedcounts.Store, wantCode string, tables ...*peoplev1.CountTable) {
	t.Helper()
	_, err := store.Release(t.Context(), &peoplev1.ReleaseRequest{Tables: tables})
	if decider.CodeOf(err) != wantCode || (err == nil) != (wantCode == accepted) {
		t.Errorf("Release(%v) = %v, want the code %q", tables, err, wantCode)
	}
}

func TestRelease_RefusesRevealingDifference(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	store := openStore(t, dir)
	expectRelease(t, store, accepted, people("a", 7), people("b", 3))
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}

	store = openStore(t, dir) // publications must survive a restart
	expectRelease(t, store, refused, people("c", 6), people("a", 8))
	expectRelease(t, store, accepted, people("c", 9)) // the refused call recorded nothing about c

	expectRelease(t, store, accepted, people("a", 7))
	expectRelease(t, store, accepted, people("a", 12))
	expectRelease(t, store, refused, people("a", 10)) // between two published counts
	expectRelease(t, store, accepted, people("b", 4)) // hidden in both files
}

func TestRelease_AsIsHidesNothing(t *testing.T) {
	t.Parallel()

	store := openStore(t, t.TempDir())
	votes := func(counts ...uint32) *peoplev1.CountTable {
		return &peoplev1.CountTable{
			Name: "v", AsIs: true, Rows: []string{"user", "family"}, Columns: []string{"yes", "no"}, Counts: counts,
		}
	}

	expectRelease(t, store, accepted, votes(3, 1, 2, 2))
	expectRelease(t, store, accepted, votes(3, 1, 2, 2))
	expectRelease(t, store, refused, votes(2, 2, 2, 2)) // one corrected ballot
	expectRelease(t, store, "people/request-unreadable", votes(3, 1, 2))
}

// A table can have the threshold of its group, which differs from the default.
func TestRelease_UsesTheThresholdOfTheTable(t *testing.T) {
	t.Parallel()

	store := openStore(t, t.TempDir())
	withThreshold := func(threshold, n uint32) *peoplev1.CountTable {
		table := people("a", n)
		table.Threshold = threshold
		return table
	}

	expectRelease(t, store, accepted, withThreshold(3, 4))
	expectRelease(t, store, refused, withThreshold(4, 7))
	expectRelease(t, store, accepted, withThreshold(3, 7))
}

func TestMerge_LeavesATruncatedListEmpty(t *testing.T) {
	t.Parallel()

	truncated := filepath.Join(t.TempDir(), "releases.db")
	if err := os.WriteFile(truncated, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := publishedcounts.Merge(t.Context(), truncated, filepath.Join(t.TempDir(), "releases.db")); err != nil {
		t.Fatal(err)
	}

	if content, err := os.ReadFile(truncated); err != nil || len(content) > 0 {
		t.Errorf("the file has %d bytes (%v), want it still empty", len(content), err)
	}
}
