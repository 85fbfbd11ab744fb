package edge

import (
	"net"
	"sync"

	"golang.org/x/time/rate"
)

// Buckets limits the request rate of each remote address.
type Buckets struct {
	perSecond    rate.Limit
	burst        int
	maxAddresses int

	mu       sync.Mutex
	limiters map[string]*rate.Limiter
}

// NewBuckets returns limits for each address. It tracks at most the given number of addresses.
func NewBuckets(perSecond float64, burst, maxAddresses int) *Buckets {
	return &Buckets{
		perSecond: rate.Limit(perSecond), burst: burst, maxAddresses: maxAddresses, limiters: map[string]*rate.Limiter{},
	}
}

// Allow takes a token for the address (host:port) and reports whether there was one.
func (b *Buckets) Allow(remote string) bool { return b.limiter(remote).Allow() }

// HasToken reports whether the address has a token left, and takes none.
func (b *Buckets) HasToken(remote string) bool { return b.limiter(remote).Tokens() >= 1 }

func (b *Buckets) limiter(remote string) *rate.Limiter {
	host, _, err := net.SplitHostPort(remote)
	if err != nil {
		host = remote
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	limiter := b.limiters[host]
	if limiter == nil {
		if len(b.limiters) >= b.maxAddresses {
			b.evict()
		}
		limiter = rate.NewLimiter(b.perSecond, b.burst)
		b.limiters[host] = limiter
	}

	return limiter
}

// evict removes the addresses whose bucket is full, because a new bucket would be the same. If that frees no room, it
// removes all addresses to limit memory.
func (b *Buckets) evict() {
	for host, limiter := range b.limiters {
		if limiter.Tokens() >= float64(b.burst) {
			delete(b.limiters, host)
		}
	}

	if len(b.limiters) >= b.maxAddresses {
		clear(b.limiters)
	}
}
