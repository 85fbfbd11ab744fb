package store

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlite"
	"tavolo/services/views/internal/tables"
)

// Tables that SQLite finds corrupt, or with a message that cannot be decoded, are replaced and filled from the log.
// Checking every file at the start would take too long, so a file is checked once its projection has stopped, or a
// query has met damage or missed a row.

const (
	codeDamaged = "sqlite/damaged"
	// integrityInterval is the least time between two checks of one file, each of which reads all of it.
	integrityInterval = 30 * time.Second
)

type damage struct {
	isSuspected atomic.Bool
	isFound     atomic.Bool
	// isReplacement is set if these tables have replaced damaged ones.
	isReplacement bool

	// Only watchIntegrity uses these.
	checkedAt   time.Time
	checkedCode string // the projection's error code at the last look
}

func isDamage(err error) bool { return sqlite.IsDamaged(err) || tables.IsUndecodable(err) }

// NoteDamage reports whether a query has failed with err because the tables are damaged, and has them rebuilt.
func (w *Workspace) NoteDamage(err error) bool {
	if err == nil || w.Reader.IsPast() {
		return false
	}
	if isDamage(err) {
		w.database.damage.isFound.Store(true)
	}
	return w.database.damage.isFound.Load()
}

// SuspectDamage has the tables checked soon. SQLite can skip a damaged row without an error.
func (w *Workspace) SuspectDamage() {
	if !w.Reader.IsPast() {
		w.database.damage.isSuspected.Store(true)
	}
}

// WithRepair has the tables checked if handler meets damage, and tells its caller to try again. The error names no
// file, so all are suspected.
func (s *Store) WithRepair(handler bus.Handler) bus.Handler {
	return func(ctx context.Context, data []byte) ([]byte, error) {
		closedBefore := s.closedDatabases.Load()
		response, err := handler(ctx, data)
		if err == nil {
			return response, nil
		}

		mayHaveLostTables := decider.CodeOf(err) == "" && s.closedDatabases.Load() != closedBefore
		if isDamage(err) {
			for _, d := range s.allDatabases() {
				d.damage.isSuspected.Store(true)
			}
		} else if !mayHaveLostTables {
			return nil, err
		}
		return nil, decider.Refuse(projection.CodeNotFollowed)
	}
}

func (s *Store) watchIntegrity() {
	for {
		select {
		case <-s.ctx.Done():
			return
		case <-time.After(discoveryInterval / 2):
		}

		for id, d := range s.allDatabases() {
			_, code := d.runner.Position(id)
			if code != "" && code != d.damage.checkedCode {
				d.damage.isSuspected.Store(true)
			}
			d.damage.checkedCode = code

			if time.Since(d.damage.checkedAt) >= integrityInterval && d.damage.isSuspected.Swap(false) {
				if isCorrupt(s.ctx, d.db) {
					d.damage.isFound.Store(true)
				}
				d.damage.checkedAt = time.Now()
			}
		}
	}
}

func isCorrupt(ctx context.Context, db *sqlite.DB) bool {
	conn, err := db.Read().Conn(ctx)
	if err != nil {
		return sqlite.IsDamaged(err)
	}
	defer conn.Close()

	_, _ = conn.ExecContext(ctx, "PRAGMA shrink_memory") // cached pages would hide damage on the disk
	var verdict string
	if err := conn.QueryRowContext(ctx, "PRAGMA integrity_check(1)").Scan(&verdict); err != nil {
		return sqlite.IsDamaged(err)
	}
	return verdict != "ok" || isDamage(tables.DecodeAll(ctx, conn))
}

// rebuildDamaged leaves damaged tables listed until their replacement is open. No query gets them meanwhile.
func (s *Store) rebuildDamaged() {
	for id, damaged := range s.allDatabases() {
		if !damaged.damage.isFound.Load() {
			continue
		}

		rebuilt, err := s.replace(id, damaged, codeDamaged)
		if err != nil {
			s.Logger.Error("views: failed to replace a damaged read model; will retry", "workspace", id, "error", err)
			continue
		}

		s.mu.Lock()
		s.databases[id] = rebuilt
		s.mu.Unlock()
		s.tasks.Go(func() { s.waitForCatchUp(id, rebuilt) })
	}
}

func (s *Store) replace(workspaceID string, old *database, because string) (*database, error) {
	s.closedDatabases.Add(1)
	old.runner.Stop()
	_ = old.db.Close() // its content is discarded

	return s.startFromScratch(workspaceID, because)
}

func (s *Store) startFromScratch(workspaceID, because string) (*database, error) {
	s.Logger.Warn("views: rebuilding a workspace's read model from the event log", "workspace", workspaceID,
		"because", because)
	if err := tables.Remove(s.Dir, workspaceID); err != nil {
		return nil, err
	}

	d, err := s.openAndFollow(workspaceID)
	if err == nil {
		d.damage.isReplacement = because == codeDamaged
	}
	return d, err
}

// errUnreadable marks an error in reading tables that have the right schema.
var errUnreadable = errors.New("read the stored tables")

// startProjection replaces a file that is damaged, or has the schema of another version.
func (s *Store) startProjection(workspaceID string) (*database, error) {
	if tables.HasDamagedHeader(s.Dir, workspaceID) {
		return s.startFromScratch(workspaceID, codeDamaged)
	}

	d, err := s.openAndFollow(workspaceID)
	hasBadContent := errors.Is(err, errUnreadable) && !sqlite.DiskRefused(err) && s.ctx.Err() == nil
	switch code := decider.CodeOf(err); {
	case code == "sqlite/other-schema":
		return s.startFromScratch(workspaceID, code)
	case code == codeDamaged, sqlite.IsDamaged(err), hasBadContent:
		return s.startFromScratch(workspaceID, codeDamaged)
	}
	return d, err
}
