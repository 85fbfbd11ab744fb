package edge

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/access"
)

// Fair rate limits. Three hundred people in a hall share the address of its Wi-Fi or of a
// proxy, so each signed-in device has its own limit, and one that exceeds it affects no
// other. Requests of unknown devices count by address.
//
// A device is known once the people service has confirmed its token.
// This affects only the rate limit: every request is authenticated anew.

// deviceLimits holds the limits of recently active devices.
type deviceLimits struct {
	perSecond rate.Limit
	burst     int
	asks      int
	atOnce    int
	byToken   *lru.Cache[string, *deviceLimit] // by the device's token
}

// deviceLimit holds the limits of one device.
type deviceLimit struct {
	requests *rate.Limiter // all requests
	queries  *rate.Limiter // requests other than for files
	slots    chan struct{} // a slot for each request in progress
}

func newShares(l Limits) *deviceLimits {
	c, err := lru.New[string, *deviceLimit](l.Addresses)
	if err != nil {
		panic("gateway: " + err.Error()) // only if the size is not positive
	}

	return &deviceLimits{
		perSecond: rate.Limit(l.DevicePerSecond), burst: l.DeviceBurst, asks: l.DeviceQueryBurst, atOnce: l.DeviceConcurrency,
		byToken: c,
	}
}

// find returns the limits of a known device, or nil.
func (s *deviceLimits) find(token string) *deviceLimit {
	if token == "" {
		return nil
	}
	one, _ := s.byToken.Get(token)
	return one
}

// note records whether a token belongs to a device.
func (s *deviceLimits) note(token string, device bool) {
	switch {
	case !device:
		s.byToken.Remove(token)
	case !s.byToken.Contains(token):
		s.byToken.ContainsOrAdd(token, &deviceLimit{
			rate.NewLimiter(s.perSecond, s.burst), rate.NewLimiter(s.perSecond, s.asks), make(chan struct{}, s.atOnce),
		})
	}
}

// NoteDevice records whether a token belongs to a device, which then has its own limits.
func (e *Edge) NoteDevice(token string, device bool) { e.deviceLimits.note(token, device) }

// withinRate applies the rate limit of the request's device or address.
func (e *Edge) withinRate(v *access.RequestContext) bool {
	if own := e.deviceLimits.find(v.UnverifiedToken); own != nil {
		return own.requests.Allow()
	}
	return e.buckets.Allow(v.Remote)
}

// requestQueue limits the requests in progress and those that wait for a slot.
type requestQueue struct {
	slots      chan struct{}
	waiting    atomic.Int64
	maxWaiting int64
	timeout    time.Duration
}

// enter waits for a slot. It returns false if too many requests wait or the time runs out.
func (l *requestQueue) enter(ctx context.Context) bool {
	defer l.waiting.Add(-1)
	return l.waiting.Add(1) <= l.maxWaiting && waitFor(ctx, l.slots, l.timeout)
}

func waitFor(ctx context.Context, places chan struct{}, within time.Duration) bool {
	select {
	case places <- struct{}{}:
		return true
	default:
	}

	late := time.NewTimer(within)
	defer late.Stop()

	select {
	case places <- struct{}{}:
		return true
	case <-late.C:
	case <-ctx.Done():
	}

	return false
}

// enter reserves a slot of the device and one of the gateway; leave
// releases both. asks is false for requests for files.
func (e *Edge) enter(ctx context.Context, asks bool) (leave func(), err error) {
	own := e.deviceLimits.find(access.FromContext(ctx).UnverifiedToken)
	if own == nil {
		own = &deviceLimit{queries: rate.NewLimiter(rate.Inf, 0), slots: make(chan struct{}, 1)} // counted by its address
	}
	if asks && !own.queries.Allow() || !waitFor(ctx, own.slots, e.Limits.DeviceWaitTimeout) {
		return nil, decider.Refuse("gateway/too-fast")
	}

	if !e.queue.enter(ctx) {
		<-own.slots
		return nil, decider.Refuse("gateway/busy")
	}

	return func() { <-e.queue.slots; <-own.slots }, nil
}
