package feeds

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Clients with a narrow scope poll every minute. The service must scan the order again only after a new entry.
func TestNewestPageIsCachedUntilTheNextEntry(t *testing.T) {
	t.Parallel()

	store, err := openStore(filepath.Join(t.TempDir(), "feeds"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.db.Close() }()

	order := newEntryIndex(store, nil, time.Now, func(context.Context) (string, error) { return "localhost", nil })

	write := func(statement string, args ...any) {
		t.Helper()
		if err := store.exec(t.Context(), "write", statement, args...); err != nil {
			t.Fatal(err)
		}
	}

	add := func(n uint64, workspace string) {
		t.Helper()
		write(`INSERT INTO entry (n, workspace, seq, released, initiative, area, outcome) VALUES (?, ?, ?, ?, 'i', 0, 0)`, n, workspace, n, n)
	}

	newest := func(workspace string, before uint64) (numbers []uint64) {
		t.Helper()
		page, err := order.findPage(t.Context(), &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: workspace}}}, before, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, ref := range page.refs {
			numbers = append(numbers, ref.number)
		}
		return numbers
	}

	want := func(what string, got []uint64, numbers ...uint64) {
		t.Helper()
		if !slices.Equal(got, numbers) {
			t.Errorf("%s = %v, want %v", what, got, numbers)
		}
	}

	add(1, "a")
	add(2, "b")
	want("the newest of a", newest("a", 0), 1)
	want("the newest of b", newest("b", 0), 2)
	write(`UPDATE entry SET workspace = 'c' WHERE n = 1`) // never happens in production; a new scan would reveal it
	want("the newest of a, cached", newest("a", 0), 1)
	add(3, "a")
	want("after a new entry", newest("a", 0), 3)
	want("below another number", newest("b", 3), 2)
}

// An operator tries feeds on their own machine first. The ids that associations read later have the public name.
func TestAuthority_IsPublicNameOncePublic(t *testing.T) {
	t.Parallel()

	store, err := openStore(filepath.Join(t.TempDir(), "feeds"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.db.Close() }()

	service := &Service{store: store}
	for _, tc := range []struct{ address, want string }{
		{"", "localhost"}, {"https://tavolo.example.it", "tavolo.example.it"},
		{"https://other.example.it", "tavolo.example.it"}, {"", "tavolo.example.it"},
	} {
		service.options.PublicURL = tc.address
		if got, err := service.entryIDHost(t.Context()); err != nil || got != tc.want {
			t.Errorf("with the address %q the ids have %q, %v, want %q", tc.address, got, err, tc.want)
		}
	}
}
