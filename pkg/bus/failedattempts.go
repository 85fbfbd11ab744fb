package bus

import (
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// This file rate-limits failed logins of external feed readers. The first failures from an IP address get an immediate
// error. Further failures get no response, so the server closes the connection only after authTimeoutSeconds. An
// attacker thus has to wait for each guess, while a user who mistypes a token is told at once. A valid token always
// works, because several readers may share an address, for example behind a proxy.

const (
	// An IP address may fail to log in failureBurst times in a row, and after that once every failureInterval.
	failureBurst, failureInterval = 20, 10 * time.Second
	// maxTrackedAddresses limits the number of IP addresses whose failed logins are counted, to bound memory.
	maxTrackedAddresses = 4096
)

// failedAttempts counts failed logins by IP address. Its zero value is ready to use.
type failedAttempts struct {
	mu       sync.Mutex
	limiters map[netip.Prefix]*rate.Limiter
}

// countAndCheckLimit records a failed login from host, and reports whether the host is within its rate limit. If so,
// the client is told of the failure at once. Otherwise it gets no response, which slows down the guessing of tokens.
func (f *failedAttempts) countAndCheckLimit(host string, now time.Time) (isWithinLimit bool) {
	f.mu.Lock()
	defer f.mu.Unlock()

	prefix := rateLimitKey(host)
	limiter := f.limiters[prefix]
	if limiter == nil {
		if f.limiters == nil || len(f.limiters) >= maxTrackedAddresses {
			f.makeSpace(now)
		}
		limiter = rate.NewLimiter(rate.Every(failureInterval), failureBurst)
		f.limiters[prefix] = limiter
	}

	return limiter.AllowN(now, 1)
}

// makeSpace ensures that f.limiters exists and is not full. It removes the limiters that have regained all their
// tokens, because new limiters would behave the same. If the map is still full, it drops all limiters to bound memory.
func (f *failedAttempts) makeSpace(now time.Time) {
	for prefix, limiter := range f.limiters {
		if limiter.TokensAt(now) >= failureBurst {
			delete(f.limiters, prefix)
		}
	}

	if f.limiters == nil || len(f.limiters) >= maxTrackedAddresses {
		f.limiters = map[netip.Prefix]*rate.Limiter{}
	}
}

// rateLimitKey returns the IP range that shares a rate limit with host. That is the single address for IPv4, and the
// /64 for IPv6, because one subscriber usually controls a whole /64. All invalid addresses get the zero Prefix.
func rateLimitKey(host string) netip.Prefix {
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Prefix{}
	}

	ip = ip.Unmap().WithZone("")
	prefixBits := 64
	if ip.Is4() {
		prefixBits = 32
	}

	prefix, _ := ip.Prefix(prefixBits) // fails only for an invalid address
	return prefix
}
