package views

import (
	"context"
	"database/sql"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Destruction of the keys of words that were corrected or withdrawn. The log names these keys, and the views ask the
// people service to destroy them. The projector stores the keys in the same transaction, and the views request their
// destruction before they announce the change. They retry until it succeeds, and repeat it at each start in case the
// operator restored an older key store.

const (
	// destroyTimeout is how long the announcement of a change waits for its keys to be destroyed. Later requests run
	// in the background.
	destroyTimeout = 2 * time.Second
	// maxDestroyedKeys is the maximum number of keys in one request.
	maxDestroyedKeys = 5000
)

// pendingKeys holds the keys of one workspace that the people service has not yet confirmed as destroyed.
type pendingKeys struct {
	mu   sync.Mutex
	keys [][]byte
}

func (d *pendingKeys) add(keys ...[]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.keys = append(d.keys, keys...)
}

// destroy asks the people service to destroy the waiting keys. Keys whose request fails keep waiting.
func (v *Views) destroy(ctx context.Context, ws string, d *pendingKeys) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for len(d.keys) > 0 {
		some := d.keys[:min(len(d.keys), maxDestroyedKeys)]
		if err := bus.Request(ctx, v.conn, "people.destroy", &peoplev1.DestroyRequest{Keys: some}, &peoplev1.DestroyResponse{}); err != nil {
			if v.ctx.Err() == nil {
				v.logger.Warn("views: keys of words that were taken back are not destroyed yet, trying again", "workspace", ws, "keys", len(d.keys), "error", err)
			}
			return
		}
		d.keys = slices.Clone(d.keys[len(some):])
	}
}

// storeDestroyedKeys stores the keys that a commit marks for destruction.
func (p *projector) storeDestroyedKeys(ctx context.Context, tx *sql.Tx, c *eventv1.Commit) error {
	for _, e := range c.Events {
		for _, key := range e.DestroyedKeys() {
			if _, err := tx.ExecContext(ctx, `INSERT OR IGNORE INTO destroyed (key_id) VALUES (?)`, key); err != nil {
				return err
			}
			p.destroyedKeys = append(p.destroyedKeys, key)
		}
	}

	return nil
}

// allDestroyedKeys returns every key that was ever marked for destruction.
func allDestroyedKeys(ctx context.Context, db *sql.DB) (keys [][]byte, err error) {
	rows, err := db.QueryContext(ctx, `SELECT key_id FROM destroyed`)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var key []byte
		if err := rows.Scan(&key); err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}

	return keys, rows.Err()
}
