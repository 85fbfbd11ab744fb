// Package feeds delivers entries about the decisions of public initiatives to associations. All entries have one
// order, and each subscription selects some of them.
//
//	views ──query.FeedEntries──► order: n = 1, 2, 3 …, durable
//	                               ├─► gateway (feedcall.Pull): Atom, JSON Feed, JSON, events, sockets
//	                               ├─► webhooks, each at its own pace (deliver.go, post.go)
//	                               ├─► summaries by e-mail (follower*.go, summaries.go)
//	                               ├─► readers on NATS, on request (natsreaders.go)
//	                               └─► waiting streams (announce.FeedEntries)
//
// Invariants:
//   - An entry keeps its number in this installation. Numbers are never reused, and have a gap only after a
//     restore or the erasure of a department (order.go, restores.go, workspaces.go). They are in feeds.db, which
//     backups must include.
//   - A reader that continues after the last number it has seen gets every later entry of its subscription, after
//     any pause, across restarts and rebuilds of the views.
//   - No reader gets an entry whose initiative is not public at that moment. The entry keeps its number, and
//     cursors skip it.
//   - Every reader has its own cursor, and no reader waits for another.
//   - The database has no text of an entry. The views service decrypts the text for each read, so that an erasure
//     takes effect in the feeds too.
//   - The database has tokens as SHA-256 only. Secrets and all addresses are encrypted with a key in a file
//     beside it, and secrets are deleted when the subscription ends.
//   - One department cannot use up the limits of another (limits.go).
//
// The content of entries comes from services/views, and the formats from pkg/formats/feed. The gateway serves readers over
// HTTP and checks who may manage subscriptions.
package feeds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/eventlog/messaging"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/privacy/erasurelist"
)

// pollInterval is how often the service polls the views for new entries. It polls because announcements of changes can
// be lost.
const pollInterval = 5 * time.Second

// Options configure the feeds service.
type Options struct {
	// Conn is the service's own connection. The caller closes it, after Stop.
	Conn *nats.Conn
	// ExternalConn is the NATS connection that serves external feed clients. If it is nil, clients cannot read feeds
	// over NATS. The caller closes it after Stop.
	ExternalConn *nats.Conn
	// IssuerSeed is the seed of the private key that signs the NATS permissions of external feed clients.
	IssuerSeed string
	// Dir is the folder of feeds.db and its key. Backups must include both.
	Dir string
	// PublicURL is the base address of links in webhooks. Its host name is part of the ids in Atom and CloudEvents.
	// If it is empty, links have no host and ids use localhost.
	PublicURL string
	// LocalURL is the base address of links in e-mail if PublicURL is empty.
	LocalURL string
	// Loopback allows webhooks to this machine, without TLS. For tests only.
	Loopback bool
	// AllowedInternalAddrs are internal addresses to which the operator allows webhooks, with or without TLS.
	AllowedInternalAddrs []netip.AddrPort
	// Hold stops all webhooks. Their entries wait.
	Hold outgoing.Hold
	// Clock returns the current time. Nil means the system clock.
	Clock func() time.Time
	// Retry returns how long to wait before retrying a webhook that has failed the given number of times. Nil means an
	// exponential backoff.
	Retry func(failures int) time.Duration
	// SummaryInterval is the time between two checks for summaries that are due. 0 means five minutes.
	SummaryInterval time.Duration
	// Erased is the list of erasures. If it is nil, a restore brings back the followers and subscriptions of its backup.
	Erased *erasurelist.Writer
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

// Service is the running feeds service.
type Service struct {
	options         Options
	clock           func() time.Time
	log             *slog.Logger
	store           *store
	index           *entryIndex
	followers       *followers
	client          *http.Client
	webhookAttempts *messaging.Subscriber
	natsReaders     *natsReaders // serves feeds over NATS; nil if that is disabled

	ctx                 context.Context // ends with Stop
	cancel              context.CancelFunc
	workers             sync.WaitGroup
	changeNotifications *bus.Subscription
	stopEndpoints       func()
	stopRouter          func()

	flushing sync.Mutex // makes a list of subscriptions wait for the uses that are being stored

	mu          sync.Mutex
	newEntries  chan struct{}        // closed and replaced when there are new entries
	pendingUses map[string]tokenUses // token uses that are not stored yet, by subscription id
	// deliveries has the running goroutine of each webhook, by webhook id.
	deliveries map[string]*delivery
}

// Start starts the service, which imports entries from the views and delivers webhooks until Stop. The views service
// need not be running yet.
func Start(ctx context.Context, options Options) (*Service, error) {
	if options.Clock == nil {
		options.Clock = time.Now
	}
	if options.Retry == nil {
		options.Retry = backoff
	}

	s := &Service{
		options: options, clock: options.Clock, log: cmp.Or(options.Logger, slog.Default()),
		client:          options.Hold.Guard(newClient(options.Loopback, options.AllowedInternalAddrs...)),
		webhookAttempts: messaging.NewSubscriber(),
		newEntries:      make(chan struct{}), pendingUses: map[string]tokenUses{}, deliveries: map[string]*delivery{},
	}

	if err := eraseTokenWatch(options.Dir); err != nil {
		return nil, err
	}

	var err error
	if s.store, err = openStore(options.Dir); err != nil {
		return nil, err
	}

	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	s.stopRouter = messaging.StartRouter(messaging.Logger{Service: "feeds", Output: s.log}, s.webhookHandler())
	if err := s.startWork(ctx); err != nil {
		return nil, errors.Join(err, s.shutdown())
	}

	return s, nil
}

func (s *Service) startWork(ctx context.Context) (err error) {
	s.index = newEntryIndex(s.store, s.options.Conn, s.clock, s.entryIDHost)

	s.changeNotifications, err = bus.Subscribe(s.options.Conn, announce.AnyInitiative, func(msg *nats.Msg) {
		// The "calm" header marks frequent, minor changes, such as a ballot or a raised hand. They affect no feed.
		isMinorChange := msg.Header.Get(bus.HeaderCalm) != ""
		if !isMinorChange {
			ws, _ := announce.ParseChanged(msg.Subject)
			s.index.markChanged(ws)
		}
	})
	if err != nil {
		return fmt.Errorf("feeds: subscribe to changes: %w", err)
	}

	s.followers = newFollowers(s.store, s.options.Erased, s.options.Conn, s.options.Hold, s.clock)
	if err := s.repeatWithdrawals(ctx); err != nil {
		return err
	}

	s.workers.Go(s.followViews)
	s.workers.Go(s.sendSummariesPeriodically)
	s.workers.Go(s.flushUsesPeriodically)
	if err := s.resumeDeliveries(); err != nil {
		return err
	}

	if s.options.ExternalConn != nil {
		if s.natsReaders, err = startNATSReaders(s); err != nil {
			return err
		}
	}

	s.stopEndpoints, err = bus.ServeEndpoints(s.options.Conn, bus.Feeds, "1.0.0", s.endpoints()...)
	return err
}

// Stop waits for requests in progress, stops the deliveries and closes the database. An interrupted delivery is
// repeated after the next start.
func (s *Service) Stop() error {
	s.stopEndpoints()
	return s.shutdown()
}

// shutdown stops the background work and closes the database. It also works after a partial start.
func (s *Service) shutdown() error {
	if s.natsReaders != nil {
		s.natsReaders.stop()
	}
	s.changeNotifications.Stop()

	s.cancel()
	s.workers.Wait()
	s.stopRouter()
	s.client.CloseIdleConnections()

	return errors.Join(s.flushUses(context.Background()), s.store.db.Close())
}

func (s *Service) followViews() {
	ticks := time.Tick(pollInterval)
	for {
		imported, err := s.index.importEntries(s.ctx)
		if err != nil && s.ctx.Err() == nil {
			s.log.Warn("feeds: failed to fetch new entries from the views service, retrying", "error", err)
		}
		if imported {
			s.announceNewEntries()
		}

		select {
		case <-s.ctx.Done():
			return
		case <-ticks:
			s.index.markAllChanged()
		case <-s.index.wake:
		}
	}
}

func (s *Service) announceNewEntries() {
	if err := s.options.Conn.Publish(announce.FeedEntries, nil); err != nil {
		s.log.Warn("feeds: failed to notify the gateway of new feed entries", "error", err)
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	close(s.newEntries)
	s.newEntries = make(chan struct{})
	for _, delivery := range s.deliveries {
		signal(delivery.wake)
	}
}

func (s *Service) watchNewEntries() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.newEntries
}

// signal never blocks. If no goroutine is waiting, the signal stays in the buffer.
func signal(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

func (s *Service) endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(feedcall.Subscribe, s.subscribe),
		bus.Handle(feedcall.ListSubscriptions, s.listSubscriptions),
		bus.Handle(feedcall.Revoke, s.revoke),
		bus.Handle(feedcall.Pull, s.pull),
		bus.Handle(feedcall.Entries, s.listEntries),
		bus.Handle(feedcall.WithdrawnVotes, s.index.listWithdrawnVotes),
		bus.Handle(feedcall.Follow, s.followers.add),
		bus.Handle(feedcall.FollowLink, s.followers.visitLink),
		bus.Handle(feedcall.AddWebhook, s.addWebhook),
		bus.Handle(feedcall.TestWebhook, s.testWebhook),
		bus.Handle(feedcall.EnableWebhook, s.enableWebhook),
		bus.Handle(feedcall.EndWebhook, s.deleteWebhook),
		bus.Handle(feedcall.DeadLetters, s.listDeadLetters),
		bus.Handle(feedcall.Replay, s.replayDeadLetters),
		bus.Handle(feedcall.Keys, s.publicKeys),
		bus.Handle(feedcall.Check, s.check),
	}
}
