package feeds

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"tavolo/internal/storage/sqlq"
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
	notices, err := openTokenMonitor(dir, nil)
	must(err)
	defer func() { _ = notices.db.Close() }()

	service := &Service{store: store, tokenMonitor: notices, clock: time.Now, log: slog.Default(), pendingUses: map[string]tokenUses{}}
	service.countUse("s")

	must(store.exec(t.Context(), "hide the table", `ALTER TABLE subscription RENAME TO hidden`))
	if service.flushUses(t.Context()) == nil {
		t.Fatal("flushUses without its table: got no error, want one")
	}
	must(store.exec(t.Context(), "restore the table", `ALTER TABLE hidden RENAME TO subscription`))
	must(service.flushUses(t.Context()))

	var uses int
	must(sqlq.Read(t.Context(), notices.db).Query(`SELECT sum(uses) FROM day`).Scan(&uses))
	if uses != 1 {
		t.Errorf("daily uses = %d, want 1", uses)
	}
}
