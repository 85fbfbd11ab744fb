package store

import (
	"context"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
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
	// turn has room for the one flush that may run.
	turn chan struct{}
	// mu is never held during a request. A reader of the key store can delay one for seconds, and every commit calls add.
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

// flush sends everything but the keys that are still needed. If a request fails, the rest stays pending for a later retry.
func (p *pendingKeys) flush(
	ctx context.Context, isNeeded func(id []byte) bool, send func(*peoplev1.DestroyRequest) error,
) error {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done(): // no request of this call has failed, and maintain flushes again
		return nil
	}

	for {
		req := p.takeBatch(isNeeded)
		if !changesList(req) && len(req.ReplacedKeys) == 0 {
			return nil
		}
		if err := send(req); err != nil {
			p.putBack(req)
			return err
		}
	}
}

func (p *pendingKeys) takeBatch(isNeeded func(id []byte) bool) *peoplev1.DestroyRequest {
	p.mu.Lock()
	defer p.mu.Unlock()

	return &peoplev1.DestroyRequest{
		Keys: takeKeys(&p.erased, isNeeded), ReplacedKeys: takeKeys(&p.replaced, isNeeded),
		Withdrawals: takeFirst(&p.withdrawals),
	}
}

func (p *pendingKeys) putBack(req *peoplev1.DestroyRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erased, p.replaced = slices.Concat(req.Keys, p.erased), slices.Concat(req.ReplacedKeys, p.replaced)
	p.withdrawals = slices.Concat(req.Withdrawals, p.withdrawals)
}

func changesList(req *peoplev1.DestroyRequest) bool { return len(req.Keys)+len(req.Withdrawals) > 0 }

func (s *Store) destroyKeysWithTimeout(ctx context.Context, workspaceID string, d *database) {
	ctx, cancel := context.WithTimeout(ctx, destroyTimeout)
	defer cancel()
	s.destroyKeys(ctx, workspaceID, d)
}

// A name keeps its key until the texts have been searched for it.
func (s *Store) destroyKeys(ctx context.Context, workspaceID string, d *database) {
	err := d.keysToDestroy.flush(ctx, d.formerNames.needsKey, func(req *peoplev1.DestroyRequest) error {
		_, err := bus.Call(ctx, s.Conn, peoplecall.Destroy, req)
		return err
	})
	if err != nil && s.ctx.Err() == nil {
		s.Logger.Warn("views: failed to destroy the encryption keys of withdrawn texts; will retry",
			"workspace", workspaceID, "error", err)
	}
}

func takeKeys(ids *[][]byte, isNeeded func(id []byte) bool) (taken [][]byte) {
	var rest [][]byte
	for _, id := range *ids {
		if isNeeded(id) || len(taken) == maxKeysPerRequest {
			rest = append(rest, id)
		} else {
			taken = append(taken, id)
		}
	}

	*ids = rest
	return taken
}

func takeFirst[T any](all *[]T) (taken []T) {
	n := min(len(*all), maxKeysPerRequest)
	taken, *all = (*all)[:n], slices.Clone((*all)[n:])
	return taken
}
