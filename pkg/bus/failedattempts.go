package bus

import (
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Rate limit for wrong tokens of outside readers. Each address may fail a number of times with an error; after
// that the herald stops responding and the server closes the connection after admitTimeout. An attacker thus waits
// for each guess, while a mistyped token gets its error at once. A valid token always works, because other readers
// may share the address, for example behind a proxy.

const (
	// failureBurst is how many wrong tokens from one address get an immediate response. The allowance grows by
	// one every failureInterval.
	failureBurst, failureInterval = 20, 10 * time.Second
	// maxTrackedAddresses limits the number of tracked addresses.
	maxTrackedAddresses = 4096
)

// failedAttempts counts wrong tokens by address. Its zero value is ready to use.
type failedAttempts struct {
	mu       sync.Mutex
	limiters map[netip.Prefix]*rate.Limiter
}

// countFailure counts a wrong token from an address and reports whether to respond to it.
func (f *failedAttempts) countFailure(host string, now time.Time) (respond bool) {
	f.mu.Lock()
	defer f.mu.Unlock()

	prefix := limitedPrefix(host)
	limiter := f.limiters[prefix]
	if limiter == nil {
		if f.limiters == nil || len(f.limiters) >= maxTrackedAddresses {
			f.evict(now)
		}
		limiter = rate.NewLimiter(rate.Every(failureInterval), failureBurst)
		f.limiters[prefix] = limiter
	}

	return limiter.AllowN(now, 1)
}

// evict removes addresses whose allowance is full again, since a new limiter would be the same. If none is, it
// removes all, to bound memory.
func (f *failedAttempts) evict(now time.Time) {
	for prefix, limiter := range f.limiters {
		if limiter.TokensAt(now) >= failureBurst {
			delete(f.limiters, prefix)
		}
	}

	if f.limiters == nil || len(f.limiters) >= maxTrackedAddresses {
		f.limiters = map[netip.Prefix]*rate.Limiter{}
	}
}

// limitedPrefix returns the prefix that is limited together: the address itself in IPv4, its /64 in IPv6, because
// one subscriber usually controls a whole /64. All invalid addresses share one entry.
func limitedPrefix(host string) netip.Prefix {
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Prefix{}
	}

	bits := 64
	if ip = ip.Unmap().WithZone(""); ip.Is4() {
		bits = 32
	}

	prefix, _ := ip.Prefix(bits) // fails only for an invalid address
	return prefix
}
