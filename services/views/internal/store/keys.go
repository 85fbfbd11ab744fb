package store

import (
	"context"
	"slices"
	"sync"
	"time"

	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file erases corrected or withdrawn texts by destroying their encryption keys. Events list the ids of these keys,
// and the projector stores the ids in the same transaction as the events. The store asks the people service to destroy
// the keys before it announces the change, and retries until that succeeds. It repeats the request at each start, in
// case an older key store was restored, or an erasure was interrupted.

const (
	// destroyTimeout is how long the announcement of a change waits for the change's keys to be destroyed. After that,
	// the request is retried in the background.
	destroyTimeout = 2 * time.Second
	// maxKeysPerRequest limits each of the three lists of one request.
	maxKeysPerRequest = 5000
)

// pendingKeys holds the keys and withdrawals that the people service has not confirmed yet.
type pendingKeys struct {
	mu               sync.Mutex
	erased, replaced [][]byte
	withdrawals      []*peoplev1.Withdrawal
}

func (p *pendingKeys) add(req *peoplev1.DestroyRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erased, p.replaced = append(p.erased, req.Keys...), append(p.replaced, req.ReplacedKeys...)
	p.withdrawals = append(p.withdrawals, req.Withdrawals...)
}

func changesList(req *peoplev1.DestroyRequest) bool { return len(req.Keys)+len(req.Withdrawals) > 0 }

func (s *Store) destroyKeysWithTimeout(ctx context.Context, workspaceID string, d *database) {
	ctx, cancel := context.WithTimeout(ctx, destroyTimeout)
	defer cancel()
	s.destroyKeys(ctx, workspaceID, d)
}

// If a request fails, the remaining keys stay pending for a later retry.
func (s *Store) destroyKeys(ctx context.Context, workspaceID string, d *database) {
	pending := &d.keysToDestroy
	pending.mu.Lock()
	defer pending.mu.Unlock()

	// A name keeps its key until the texts have been searched for it.
	erased, replaced := setAside(&pending.erased, d.formerNames.needsKey), setAside(&pending.replaced, d.formerNames.needsKey)
	defer func() {
		pending.erased, pending.replaced = append(pending.erased, erased...), append(pending.replaced, replaced...)
	}()

	for len(pending.erased)+len(pending.replaced)+len(pending.withdrawals) > 0 {
		req := &peoplev1.DestroyRequest{
			Keys: firstBatch(pending.erased), ReplacedKeys: firstBatch(pending.replaced),
			Withdrawals: firstBatch(pending.withdrawals),
		}
		if _, err := bus.Call(ctx, s.Conn, peoplecall.Destroy, req); err != nil {
			if s.ctx.Err() == nil {
				s.Logger.Warn("views: failed to destroy the encryption keys of withdrawn texts; will retry",
					"workspace", workspaceID, "keys", len(pending.erased)+len(pending.replaced), "error", err)
			}
			return
		}

		pending.erased = slices.Clone(pending.erased[len(req.Keys):])
		pending.replaced = slices.Clone(pending.replaced[len(req.ReplacedKeys):])
		pending.withdrawals = slices.Clone(pending.withdrawals[len(req.Withdrawals):])
	}
}

func setAside(ids *[][]byte, matches func(id []byte) bool) (aside [][]byte) {
	var rest [][]byte
	for _, id := range *ids {
		if matches(id) {
			aside = append(aside, id)
		} else {
			rest = append(rest, id)
		}
	}

	*ids = rest
	return aside
}

func firstBatch[T any](all []T) []T { return all[:min(len(all), maxKeysPerRequest)] }
