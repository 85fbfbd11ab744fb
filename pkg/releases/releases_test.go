package releases_test

import (
	"testing"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/releases"
)

func openStore(t *testing.T, dir string) *releases.Store {
	t.Helper()
	store, err := releases.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return store
}

func peopleTable(name string, n int) releases.Table {
	return releases.Table{Name: name, Counts: disclosure.OneWay([]string{"people"}, []int{n})}
}

func publish(t *testing.T, store *releases.Store, tables ...releases.Table) []*disclosure.Table {
	t.Helper()
	shown, err := store.Publish(t.Context(), tables, disclosure.People)
	if err != nil {
		t.Fatalf("Publish() error = %v, want none", err)
	}
	return shown
}

func assertRefused(t *testing.T, store *releases.Store, tables ...releases.Table) {
	t.Helper()
	if _, err := store.Publish(t.Context(), tables, disclosure.People); decider.CodeOf(err) != "disclosure/difference" {
		t.Errorf("Publish() error = %v, want disclosure/difference", err)
	}
}

func TestPublish_RefusesRevealingDifference(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	store := openStore(t, dir)
	shown := publish(t, store, peopleTable("a", 7), peopleTable("b", 3))
	if n, ok := shown[0].Shown("people"); !ok || n != 7 {
		t.Errorf("Shown() = %d, %t; want 7, true", n, ok)
	}
	if _, ok := shown[1].Shown("people"); ok {
		t.Error("3 people are shown, want them hidden")
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}

	store = openStore(t, dir) // publications must survive a restart
	assertRefused(t, store, peopleTable("c", 6), peopleTable("a", 8))
	publish(t, store, peopleTable("c", 9)) // the refused call recorded nothing about c

	publish(t, store, peopleTable("a", 7))
	publish(t, store, peopleTable("a", 12))
	assertRefused(t, store, peopleTable("a", 10)) // between two published counts
}

func TestPublish_AsIsHidesNothing(t *testing.T) {
	t.Parallel()

	store := openStore(t, t.TempDir())
	votes := func(yes, no int) releases.Table {
		return releases.Table{Name: "v", AsIs: true, Counts: disclosure.OneWay([]string{"yes", "no"}, []int{yes, no})}
	}

	if n, ok := publish(t, store, votes(6, 1))[0].Shown("no"); !ok || n != 1 {
		t.Errorf("Shown(no) = %d, %t; want 1, true", n, ok)
	}
	publish(t, store, votes(6, 1))
	assertRefused(t, store, votes(5, 2)) // one corrected ballot
}

func TestPublish_SharesHistoryBetweenProcesses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first, second := openStore(t, dir), openStore(t, dir)

	publish(t, first, peopleTable("a", 7))
	assertRefused(t, second, peopleTable("a", 8))
}

// A table can have the threshold of its group, which differs from the one of the call.
func TestPublish_UsesTheThresholdOfTheTable(t *testing.T) {
	t.Parallel()

	store := openStore(t, t.TempDir())
	strict, lenient := peopleTable("a", 7), peopleTable("b", 4)
	strict.Threshold, lenient.Threshold = 10, 3

	shown := publish(t, store, strict, lenient)
	if _, ok := shown[0].Shown("people"); ok {
		t.Error("7 people are shown under a threshold of 10, want them hidden")
	}
	if n, ok := shown[1].Shown("people"); !ok || n != 4 {
		t.Errorf("Shown() under a threshold of 3 = %d, %t; want 4, true", n, ok)
	}

	lenient.Counts, lenient.Threshold = peopleTable("b", 7).Counts, 4
	assertRefused(t, store, lenient) // 3 more people
}
