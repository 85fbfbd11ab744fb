// Package feeds delivers entries about the decisions of public initiatives to associations. All entries have one
// order, and each subscription selects some of them.
//
//	views ──query.feed_entries──► order: n = 1, 2, 3 …, durable ──feeds.pull──► gateway: Atom, JSON Feed, JSON, events, sockets
//	                                     │                      ├─► webhooks, each at its own pace (deliver.go)
//	                                     │                      └─► readers on NATS, on request (herald.go)
//	                                     └─fed─► notifies waiting streams
//
// Invariants:
//   - An entry keeps its number in this installation. Numbers have no gaps and are never reused (order.go). They
//     are in feeds.db, which backups must include.
//   - A reader that continues after the last number it has seen gets every later entry of its subscription, after
//     any pause, across restarts and rebuilds of the views.
//   - No reader gets an entry whose initiative is not public at that moment. The entry keeps its number, and
//     cursors skip it.
//   - Every reader has its own cursor, and no reader waits for another.
//   - The database has no text of an entry. The views service decrypts the text for each read, so that an erasure
//     takes effect in the feeds too.
//   - The database has tokens as SHA-256 only. Secrets and addresses of webhooks are encrypted with a key in a file
//     beside it, and secrets are deleted when the subscription ends.
//   - One department cannot use up the limits of another (limits.go).
//
// The content of entries comes from services/views, and the formats from pkg/feed. The gateway serves readers over
// HTTP and checks who may manage subscriptions.
package feeds

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
)

// pollInterval is how often the service polls the views. Announcements of changes can be lost.
const pollInterval = 5 * time.Second

type Options struct {
	// Conn is the service's own connection. The caller closes it, after Stop.
	Conn *nats.Conn
	// Herald is the connection to readers on NATS, and Issuer the seed that signs their permissions (bus.OpenDoor).
	// If Herald is nil, there are no readers on NATS. The caller closes it, after Stop.
	Herald *nats.Conn
	Issuer string
	// Dir is the folder of feeds.db and its key. Backups must include both.
	Dir string
	// PublicURL is the base address of links in webhooks. Its host name is part of the ids in Atom and CloudEvents.
	// If it is empty, links have no host and ids use localhost.
	PublicURL string
	// Version of the program.
	Version string
	// Loopback allows webhooks to this machine, without TLS. For tests only.
	Loopback bool
	// Receivers are internal addresses to which the operator allows webhooks, with or without TLS.
	Receivers []netip.AddrPort
	// Clock returns the current time. Nil means the system clock.
	Clock func() time.Time
	// Retry returns the wait after the given number of failures. Nil means backoff.
	Retry func(failures int) time.Duration
	// Mirror stores subscriptions and numbers on a second machine before they are confirmed. Nil: there is none.
	Mirror sqlite.Mirror
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

type Service struct {
	o       Options
	clock   func() time.Time
	log     *slog.Logger
	store   *store
	notices *notices
	order   *order
	post    *http.Client
	ctx     context.Context // ends with Stop
	cancel  context.CancelFunc
	work    sync.WaitGroup
	subs    []*nats.Subscription
	stop    func()
	herald  *herald // nil if Options.Herald is nil

	mu       sync.Mutex
	news     chan struct{}        // closed when there are new entries
	used     map[string]tokenUses // by subscription: uses not written yet
	delivery map[string]*delivery
}

// Start follows the views and delivers webhooks until Stop. The views service may start later.
func Start(ctx context.Context, o Options) (*Service, error) {
	s := &Service{
		o: o, clock: o.Clock, log: o.Logger, news: make(chan struct{}), used: map[string]tokenUses{},
		delivery: map[string]*delivery{},
	}
	if s.clock == nil {
		s.clock = time.Now
	}
	if s.log == nil {
		s.log = slog.Default()
	}
	if s.o.Retry == nil {
		s.o.Retry = backoff
	}

	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	var err error
	if s.store, err = openStore(o.Dir, o.Mirror); err != nil {
		return nil, err
	}
	if s.notices, err = openNotices(o.Dir, s.store.key[:]); err != nil {
		return nil, errors.Join(err, s.store.db.Close())
	}
	if _, err := s.store.subscriptionKeysSince(ctx); err != nil { // record the time before any new webhook is added
		return nil, errors.Join(err, s.shutdown())
	}

	s.post = newClient(o.Loopback, o.Receivers...)
	if s.order, err = newOrder(s.store, o.Conn, s.clock, s.authority); err != nil {
		return nil, errors.Join(err, s.shutdown())
	}

	changes, err := o.Conn.Subscribe("changed.>", func(m *nats.Msg) {
		if m.Header.Get(bus.HeaderCalm) == "" { // ballots and raised hands change no feed
			s.order.changed(m.Subject)
		}
	})
	if err != nil {
		return nil, errors.Join(err, s.shutdown())
	}

	s.subs = append(s.subs, changes)
	s.work.Go(s.follow)
	s.work.Go(s.flushUses)

	if err := s.resume(); err != nil {
		return nil, errors.Join(err, s.shutdown())
	}

	if o.Herald != nil {
		if err := s.startHerald(); err != nil {
			return nil, errors.Join(err, s.shutdown())
		}
	}

	if s.stop, err = bus.Serve(o.Conn, bus.Feeds, "1.0.0", s.endpoints()); err != nil {
		return nil, errors.Join(err, s.shutdown())
	}

	return s, nil
}

// Stop waits for requests in progress, stops the deliveries and closes the database. An interrupted delivery is
// repeated after the next start.
func (s *Service) Stop() error {
	s.stop()
	return s.shutdown()
}

func (s *Service) shutdown() error {
	if s.herald != nil {
		s.herald.stop()
	}

	for _, sub := range s.subs {
		_ = sub.Unsubscribe() // fails only if the connection is closed
	}

	s.cancel()
	s.work.Wait()
	s.post.CloseIdleConnections()

	return errors.Join(s.flush(context.Background()), s.notices.db.Close(), s.store.db.Close())
}

// follow adds new entries from the views to the order, and notifies waiting readers.
func (s *Service) follow() {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()

	for first := true; ; first = false {
		if !first {
			select {
			case <-s.ctx.Done():
				return
			case <-tick.C:
				s.order.markAll()
			case <-s.order.wake:
			}
		}

		grown, err := s.order.importEntries(s.ctx)
		if err != nil && s.ctx.Err() == nil {
			s.log.Warn("feeds: the views could not be read; tried again in a moment", "error", err)
		}

		if grown {
			s.announce()
		}
	}
}

// announce notifies waiting readers, here and in the gateway, of new entries.
func (s *Service) announce() {
	if err := s.o.Conn.Publish("fed", nil); err != nil {
		s.log.Warn("feeds: news could not be announced", "error", err)
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	close(s.news)
	s.news = make(chan struct{})
	for _, d := range s.delivery {
		d.nudge()
	}
}

// newsChannel returns a channel that is closed when there are new entries.
func (s *Service) newsChannel() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.news
}

func (s *Service) endpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"feeds.subscribe":     typedHandler(s.subscribe),
		"feeds.subscriptions": typedHandler(s.subscriptions),
		"feeds.revoke":        typedHandler(s.revoke),
		"feeds.pull":          typedHandler(s.pull),
		"feeds.refused":       typedHandler(s.recordRefusal),
		"feeds.entries":       typedHandler(s.entries),
		"feeds.add_webhook":   typedHandler(s.addWebhook),
		"feeds.test_webhook":  typedHandler(s.testWebhook),
		"feeds.enable":        typedHandler(s.enableWebhook),
		"feeds.end_webhook":   typedHandler(s.endWebhook),
		"feeds.dead_letters":  typedHandler(s.deadLetters),
		"feeds.replay":        typedHandler(s.replay),
		"feeds.keys":          typedHandler(s.keys),
	}
}

// typedHandler turns a handler of typed messages into a handler of bytes.
func typedHandler[Q any, R proto.Message, PQ interface {
	*Q
	proto.Message
}](handle func(context.Context, PQ) (R, error)) bus.Handler {
	return bus.Typed(handle, decider.Refuse("query/unreadable"))
}
