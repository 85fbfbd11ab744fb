package feeds

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/storage/sqlq"
)

func TestFlushUses_CountsOnceAfterAFailedWrite(t *testing.T) {
	t.Parallel()

	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	dir := filepath.Join(t.TempDir(), "feeds")
	store, err := openStore(dir)
	must(err)
	defer func() { _ = store.db.Close() }()
	must(store.exec(t.Context(), "add a subscription", `INSERT INTO subscription
		(id, token, scope, created, expires, revoked, used, uses) VALUES ('s', x'00', x'', 0, 0, 0, 0, 0)`))

	service := &Service{store: store, clock: time.Now, log: slog.Default(), pendingUses: map[string]tokenUses{}}
	service.countUse("s")

	must(store.exec(t.Context(), "hide the table", `ALTER TABLE subscription RENAME TO hidden`))
	if service.flushUses(t.Context()) == nil {
		t.Fatal("flushUses without its table: got no error, want one")
	}
	must(store.exec(t.Context(), "restore the table", `ALTER TABLE hidden RENAME TO subscription`))
	must(service.flushUses(t.Context()))

	var uses int
	must(sqlq.Read(t.Context(), store.db).Query(`SELECT uses FROM subscription`).Scan(&uses))
	if uses != 1 {
		t.Errorf("uses = %d, want 1", uses)
	}
}
