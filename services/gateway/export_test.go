package gateway

import (
	"encoding/json"
	"time"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/live"
	"tavolo/services/gateway/rpc"
)

// Access to internals for tests: lower limits and single functions.

// Limit changes a limit.
type Limit func(*Limits)

// InFlight and the functions below set limits low enough for tests to reach.
func InFlight(n int) Limit { return func(l *Limits) { l.Edge.InFlight = n } }
func PerAddress(perSecond float64, burst int) Limit {
	return func(l *Limits) { l.Edge.PerSecond, l.Edge.Burst = perSecond, burst }
}

// PerDevice limits the requests of a device.
func PerDevice(perSecond float64, burst, atOnce int, within time.Duration) Limit {
	return func(l *Limits) {
		l.Edge.DevicePerSecond, l.Edge.DeviceBurst, l.Edge.DeviceConcurrency, l.Edge.DeviceWaitTimeout = perSecond, burst, atOnce, within
	}
}

// PerDeviceQueries limits the requests of a device that are not for files.
func PerDeviceQueries(burst int) Limit { return func(l *Limits) { l.Edge.DeviceQueryBurst = burst } }

// Queue limits the number of waiting requests and their waiting time.
func Queue(n int, within time.Duration) Limit {
	return func(l *Limits) { l.Edge.Waiting, l.Edge.WaitTimeout = n, within }
}

func HeadersWithin(d time.Duration) Limit {
	return func(l *Limits) { l.Edge.HeaderTimeout = d }
}
func BodyWithin(d time.Duration) Limit { return func(l *Limits) { l.Edge.BodyTimeout = d } }
func Sockets(n int) Limit              { return func(l *Limits) { l.Live.Sockets = n } }
func SocketsAt(n int) Limit            { return func(l *Limits) { l.Live.PerDevice = n } }
func PingPong(ping, pong time.Duration) Limit {
	return func(l *Limits) { l.Live.Ping, l.Live.Silence = ping, pong }
}
func Frames(perSecond float64, burst int) Limit {
	return func(l *Limits) { l.Live.PerSecond, l.Live.Burst = perSecond, burst }
}
func Goodbye(d time.Duration) Limit {
	return func(l *Limits) { l.Live.CloseTimeout = d }
}
func RereadInterval(d time.Duration) Limit { return func(l *Limits) { l.Live.RereadInterval = d } }
func RetryDelay(d time.Duration) Limit     { return func(l *Limits) { l.Live.RetryDelay = d } }
func Pause(d time.Duration) Limit          { return func(l *Limits) { l.Live.Pause = d } }
func Linger(d time.Duration) Limit         { return func(l *Limits) { l.Live.IdleLifetime = d } }

// StartWith starts the gateway with other limits.
func StartWith(o Options, changes ...Limit) (*Gateway, error) {
	l := DefaultLimits
	for _, change := range changes {
		change(&l)
	}
	o.Limits = &l
	return Start(o)
}

// Reconnect interrupts the gateway's NATS connection, which then reconnects.
func (g *Gateway) Reconnect() error { return g.options.Conn.ForceReconnect() }

// FlushBus returns after the gateway has received everything published before.
func (g *Gateway) FlushBus() error { return g.options.Conn.Flush() }

// Contract returns the methods of the API with their grants.
func Contract() (map[string]apiv1.Grant, error) {
	methods, err := rpc.Methods()
	grants := map[string]apiv1.Grant{}
	for _, m := range methods {
		grants[string(m.Descriptor.FullName())] = m.Grant
	}
	return grants, err
}

// TopicDocuments returns the document type of each kind of topic.
func TopicDocuments() map[string]string {
	methods, err := rpc.Methods()
	if err != nil {
		panic(err)
	}

	documents := map[string]string{}
	for word, k := range live.TopicKinds {
		for _, m := range methods {
			if m.Descriptor.Input().FullName() == proto.MessageName(k.Request("", "", 0)) {
				documents[word] = string(m.Descriptor.Output().FullName())
			}
		}
	}

	return documents
}

// Message is a message to a socket as the client decodes it.
type Message map[string]struct {
	Workspace, Topic, Sequence, Code, Sentence string
	Data                                       json.RawMessage
}

// Calm sets the shortest time between two calm pushes.
func Calm(d time.Duration) Limit { return func(l *Limits) { l.Live.CalmPause = d } }

// Topics returns the number of live documents.
func (g *Gateway) Topics() int { return g.hub.Counts().Topics }

// StaleCount returns the number of documents that changed while they had no subscribers.
func (g *Gateway) StaleCount() int { return g.hub.Counts().Stale }

// SocketCount returns the number of sockets.
func (g *Gateway) SocketCount() int { return g.hub.Counts().Sockets }

// EndingCount returns the number of sockets that are closing.
func (g *Gateway) EndingCount() int { return g.hub.Counts().Ending }
