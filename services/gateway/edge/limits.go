package edge

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
)

// Three hundred people in a hall share the IP address of its Wi-Fi or of a proxy. Each signed-in device therefore has
// its own rate limit, so that a device that exceeds it affects no other. Requests from unknown devices are limited by
// IP address.
//
// A device counts as known once the people service has confirmed its token. That affects only the rate limit; every
// request is still authenticated.

// deviceLimit holds the rate and concurrency limits of one device.
type deviceLimit struct {
	overallLimiter   *rate.Limiter
	nonStaticLimiter *rate.Limiter // counts all requests except static files, and allows a smaller burst
	slots            chan struct{}
}

func (e *Edge) findDevice(token string) *deviceLimit {
	if token == "" {
		return nil
	}
	device, _ := e.devices.Get(token)
	return device
}

// UpdateDeviceLimits is called after a device token was authenticated. It creates separate rate limits for a valid
// token, and removes those of an invalid token.
func (e *Edge) UpdateDeviceLimits(token string, isValid bool) {
	perSecond := rate.Limit(e.Limits.DevicePerSecond)
	switch {
	case !isValid:
		e.devices.Remove(token)
	case !e.devices.Contains(token):
		e.devices.ContainsOrAdd(token, &deviceLimit{ // checks again, in case a concurrent request has added the token
			overallLimiter:   rate.NewLimiter(perSecond, e.Limits.DeviceBurst),
			nonStaticLimiter: rate.NewLimiter(perSecond, e.Limits.DeviceQueryBurst),
			slots:            make(chan struct{}, e.Limits.DeviceConcurrency),
		})
	}
}

func (e *Edge) withinRate(reqCtx *access.RequestContext) bool {
	if device := e.findDevice(reqCtx.UnverifiedToken); device != nil {
		return device.overallLimiter.Allow()
	}
	return e.addressBuckets.Allow(reqCtx.Remote)
}

// requestQueue limits the number of requests in progress, and the number that wait for their turn.
type requestQueue struct {
	slots      chan struct{}
	waiting    atomic.Int64
	maxWaiting int64
	timeout    time.Duration
}

// enter waits for a free slot and takes it. It returns false if too many requests are waiting already, or if the
// timeout passes.
func (q *requestQueue) enter(ctx context.Context) bool {
	defer q.waiting.Add(-1)
	if q.waiting.Add(1) > q.maxWaiting {
		return false
	}
	return acquireSlot(ctx, q.slots, q.timeout)
}

// acquireSlot takes a slot of a semaphore. It returns false if none becomes free before the timeout or the end of ctx.
func acquireSlot(ctx context.Context, slots chan struct{}, timeout time.Duration) bool {
	select {
	case slots <- struct{}{}:
		return true
	default:
	}

	select {
	case slots <- struct{}{}:
		return true
	case <-time.After(timeout):
	case <-ctx.Done():
	}

	return false
}

// rateLimit selects which of a device's two rate limits a request counts against.
type rateLimit int

const (
	staticRate rateLimit = iota // only the generous one
	strictRate                  // both
)

// The caller must call release when the request is done.
func (e *Edge) acquireSlots(ctx context.Context, limit rateLimit) (release func(), err error) {
	device := e.findDevice(access.FromContext(ctx).UnverifiedToken)
	if device == nil { // an unknown device is limited by IP address elsewhere, so give it limits that never block
		device = &deviceLimit{nonStaticLimiter: rate.NewLimiter(rate.Inf, 0), slots: make(chan struct{}, 1)}
	}
	if limit == strictRate && !device.nonStaticLimiter.Allow() {
		return nil, decider.Refuse("gateway/too-fast")
	}
	if !acquireSlot(ctx, device.slots, e.Limits.DeviceWaitTimeout) {
		return nil, decider.Refuse("gateway/too-fast")
	}

	if !e.queue.enter(ctx) {
		<-device.slots
		return nil, decider.Refuse("gateway/busy")
	}

	release = func() {
		<-e.queue.slots
		<-device.slots
	}
	return release, nil
}
