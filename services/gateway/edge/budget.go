package edge

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/sync/semaphore"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/lrucache"
	"tavolo/services/gateway/access"
)

// BudgetBytes is the memory that all large bodies in progress share. The garbage collector can double it.
const BudgetBytes = arrivalBytes + workBytes

// The budget has a part for bodies that still arrive and one for those that are handled, so that a slow sender holds
// only the size of its body, and delays no request that has arrived. A sender's share is less than the part.
const (
	arrivalBytes, arrivalShare = 3 * arrivalShare, 12 << 20 // a share fits the largest body
	workBytes, workShare       = 76 << 20, 64 << 20
)

// budgetPart is an amount of memory, of which one sender can hold only a share.
type budgetPart struct {
	total      *semaphore.Weighted
	totalBytes int64
	shareBytes int64
	shares     lrucache.Cache[string, *semaphore.Weighted] // of recent senders
	patience   time.Duration
}

// newBudgetPart panics if limits.Addresses is not positive.
func newBudgetPart(totalBytes, shareBytes int64, limits Limits) *budgetPart {
	shares := lrucache.New[string, *semaphore.Weighted](limits.Addresses)
	return &budgetPart{
		total: semaphore.NewWeighted(totalBytes), totalBytes: totalBytes, shareBytes: shareBytes, shares: shares,
		patience: limits.WaitTimeout,
	}
}

// reserve takes bytes for the caller in ctx, but at most a whole share. A sender waits for its own share first, so that
// its backlog never stands in front of other senders.
func (p *budgetPart) reserve(ctx context.Context, bytes int64) (release func(), err error) {
	sender, shareBytes := p.shareOf(access.CallerFrom(ctx))
	share := semaphore.NewWeighted(shareBytes)
	if existing, found, _ := p.shares.PeekOrAdd(sender, share); found {
		share = existing
	}

	ctx, cancel := context.WithTimeout(ctx, p.patience)
	defer cancel()

	bytes = min(bytes, shareBytes)
	if share.Acquire(ctx, bytes) != nil {
		return nil, decider.Refuse("gateway/too-fast")
	}
	if p.total.Acquire(ctx, bytes) != nil {
		share.Release(bytes)
		return nil, decider.Refuse("gateway/busy")
	}

	return func() {
		p.total.Release(bytes)
		share.Release(bytes)
	}, nil
}

// All callers who are not signed in count as one sender, because they can choose their addresses. They leave a whole
// share to the others, because a request keeps its bytes for minutes if its response is not read.
func (p *budgetPart) shareOf(caller access.Caller) (sender string, bytes int64) {
	sender = cmp.Or(caller.Account, caller.APITokenID)
	switch {
	case caller.Operator:
		return "operator", p.shareBytes
	case sender == "":
		return sender, min(p.shareBytes, p.totalBytes-p.shareBytes)
	}
	return sender, p.shareBytes
}
