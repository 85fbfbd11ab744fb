package access

import (
	"crypto/sha256"
	"sync"
	"time"

	"tavolo/pkg/bus/call/apipath"
)

// callerCache caches who is signed in on personal (unshared) devices, so that most requests do not have to query the
// people service. The gateway clears the cache whenever that service announces a change of a sign-in or a permission.
// If an announcement is lost, the cache is cleared within a second (see announce.AccessCount).
type callerCache struct {
	mu         sync.RWMutex
	byToken    map[[sha256.Size]byte]cachedCaller // by the hash of the device's token
	generation uint64
}

// cachedCaller is a cache entry: a caller and the time at which the people service was queried.
type cachedCaller struct {
	caller Caller
	readAt time.Time
}

const (
	// callerTTL is how long a cached caller stays valid. It is long enough to cover the requests of one page load.
	callerTTL = time.Second
	// ballotCallerTTL replaces callerTTL for ballots, because everyone in a meeting votes at the same time. The longer
	// time is safe: the response to a ballot reveals nothing, and the ledger checks the right to vote itself.
	ballotCallerTTL = time.Minute
	// maxCachedCallers limits the memory of the cache to about 10 MB.
	maxCachedCallers = 10_000
)

func callerCacheTTL(path string) time.Duration {
	switch path {
	case apipath.DecisionServiceCastBallots, apipath.DecisionServiceCastSecretBallot:
		return ballotCallerTTL
	}
	return callerTTL
}

// get returns the cached caller for a token hash. ok is true if the entry exists and is newer than cutoff. After a
// miss, pass generation to put, which uses it to detect that the cache was cleared in between.
func (c *callerCache) get(tokenHash [sha256.Size]byte, cutoff time.Time) (caller Caller, ok bool, generation uint64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	cached := c.byToken[tokenHash]
	return cached.caller, cached.readAt.After(cutoff), c.generation
}

// put does nothing if the cache was cleared after get returned the given generation, because the caller's rights may
// have changed since.
func (c *callerCache) put(tokenHash [sha256.Size]byte, caller Caller, now time.Time, generation uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.generation != generation {
		return
	}
	if c.byToken == nil || len(c.byToken) >= maxCachedCallers { // a full cache starts afresh
		c.byToken = map[[sha256.Size]byte]cachedCaller{}
	}

	c.byToken[tokenHash] = cachedCaller{caller: caller, readAt: now}
}

// ForgetCallers clears the caller cache, so that each device's next request queries the people service again.
func (g *Guard) ForgetCallers() {
	g.callers.mu.Lock()
	defer g.callers.mu.Unlock()
	g.callers.byToken = nil
	g.callers.generation++
}
