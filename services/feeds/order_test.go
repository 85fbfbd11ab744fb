package feeds

import (
	"context"
	"database/sql"
	"path/filepath"
	"testing"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Clients with a narrow scope poll every minute. The service must scan the order again only after a new entry.
func TestNewestPageIsCachedUntilTheNextEntry(t *testing.T) {
	t.Parallel()

	st, err := openStore(filepath.Join(t.TempDir(), "feeds"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.db.Close() }()

	o, err := newOrder(st, nil, time.Now, func(context.Context) (string, error) { return "localhost", nil })
	if err != nil {
		t.Fatal(err)
	}

	write := func(statement string, args ...any) {
		t.Helper()
		if err := st.db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec(statement, args...); return err }); err != nil {
			t.Fatal(err)
		}
	}

	add := func(n uint64, workspace string) {
		t.Helper()
		write(`INSERT INTO entry (n, workspace, seq, released, initiative, area, outcome) VALUES (?, ?, ?, ?, 'i', 0, 0)`, n, workspace, n, n)
	}

	newest := func(workspace string, before uint64) (numbers []uint64) {
		t.Helper()
		f, err := o.findPage(t.Context(), &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: workspace}}}, before, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range f.places {
			numbers = append(numbers, p.n)
		}
		return numbers
	}

	want := func(what string, got []uint64, n ...uint64) {
		t.Helper()
		if len(got) != len(n) {
			t.Errorf("%s: %v, want %v", what, got, n)
			return
		}
		for i := range n {
			if got[i] != n[i] {
				t.Errorf("%s: %v, want %v", what, got, n)
			}
		}
	}

	add(1, "a")
	add(2, "b")
	want("the newest of a", newest("a", 0), 1)
	want("the newest of b", newest("b", 0), 2)
	write(`UPDATE entry SET workspace = 'c' WHERE n = 1`) // never happens in production; a new scan would reveal it
	want("the newest of a, known", newest("a", 0), 1)
	add(3, "a")
	want("after a new entry", newest("a", 0), 3)
	want("below another number", newest("b", 3), 2)
}

// An operator tries feeds on their own machine first. The ids that associations read later have the public name.
func TestAuthority_IsPublicNameOncePublic(t *testing.T) {
	t.Parallel()

	st, err := openStore(filepath.Join(t.TempDir(), "feeds"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.db.Close() }()

	s := &Service{store: st}
	for _, c := range []struct{ address, want string }{
		{"", "localhost"}, {"https://tavolo.example.it", "tavolo.example.it"},
		{"https://other.example.it", "tavolo.example.it"}, {"", "tavolo.example.it"},
	} {
		s.o.PublicURL = c.address
		if got, err := s.authority(t.Context()); err != nil || got != c.want {
			t.Errorf("with the address %q the ids have %q, %v, want %q", c.address, got, err, c.want)
		}
	}
}
