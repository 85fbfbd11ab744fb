package edge

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/access"
)

// Fair rate limits. Three hundred people in a hall share the address of its Wi-Fi or of a proxy, so each signed-in
// device has its own limit, and one that exceeds it affects no other. Requests of unknown devices count by address.
//
// A device is known once the people service has confirmed its token.
// This affects only the rate limit: every request is authenticated anew.

type deviceLimit struct {
	requests *rate.Limiter // all requests
	queries  *rate.Limiter // requests other than for files
	slots    chan struct{} // a slot for each request in progress
}

// findDevice returns the limits of a known device, or nil.
func (e *Edge) findDevice(token string) *deviceLimit {
	if token == "" {
		return nil
	}
	device, _ := e.devices.Get(token)
	return device
}

// NoteDevice creates the limits of a device once its token is confirmed, and removes them if the token is invalid.
func (e *Edge) NoteDevice(token string, isDevice bool) {
	perSecond := rate.Limit(e.Limits.DevicePerSecond)
	switch {
	case !isDevice:
		e.devices.Remove(token)
	case !e.devices.Contains(token):
		e.devices.ContainsOrAdd(token, &deviceLimit{
			requests: rate.NewLimiter(perSecond, e.Limits.DeviceBurst),
			queries:  rate.NewLimiter(perSecond, e.Limits.DeviceQueryBurst),
			slots:    make(chan struct{}, e.Limits.DeviceConcurrency),
		})
	}
}

// withinRate applies the rate limit of the request's device or address.
func (e *Edge) withinRate(reqCtx *access.RequestContext) bool {
	if device := e.findDevice(reqCtx.UnverifiedToken); device != nil {
		return device.requests.Allow()
	}
	return e.buckets.Allow(reqCtx.Remote)
}

// requestQueue limits the requests in progress and those that wait for a slot.
type requestQueue struct {
	slots      chan struct{}
	waiting    atomic.Int64
	maxWaiting int64
	timeout    time.Duration
}

// enter waits for a slot. It returns false if too many requests wait or the time runs out.
func (q *requestQueue) enter(ctx context.Context) bool {
	defer q.waiting.Add(-1)
	if q.waiting.Add(1) > q.maxWaiting {
		return false
	}
	return acquireSlot(ctx, q.slots, q.timeout)
}

func acquireSlot(ctx context.Context, slots chan struct{}, timeout time.Duration) bool {
	select {
	case slots <- struct{}{}:
		return true
	default:
	}

	timer := time.NewTimer(timeout)
	defer timer.Stop()

	select {
	case slots <- struct{}{}:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}

	return false
}

// enter reserves a slot of the device and one of the gateway. isQuery is false for requests for files.
func (e *Edge) enter(ctx context.Context, isQuery bool) (release func(), err error) {
	device := e.findDevice(access.FromContext(ctx).UnverifiedToken)
	if device == nil { // the request counts by its address
		device = &deviceLimit{queries: rate.NewLimiter(rate.Inf, 0), slots: make(chan struct{}, 1)}
	}
	if isQuery && !device.queries.Allow() {
		return nil, decider.Refuse("gateway/too-fast")
	}
	if !acquireSlot(ctx, device.slots, e.Limits.DeviceWaitTimeout) {
		return nil, decider.Refuse("gateway/too-fast")
	}

	if !e.queue.enter(ctx) {
		<-device.slots
		return nil, decider.Refuse("gateway/busy")
	}

	return func() { <-e.queue.slots; <-device.slots }, nil
}
