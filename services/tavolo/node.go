package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/documents"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/history"
	"tavolo/pkg/releases"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	"tavolo/services/ballots"
	"tavolo/services/clerk"
	"tavolo/services/feeds"
	"tavolo/services/gateway"
	"tavolo/services/gateway/web"
	"tavolo/services/ledger"
	"tavolo/services/people"
	"tavolo/services/views"
)

// node holds the services that run in this process. They communicate over package bus in every mode, whether they
// share a process or not.
type node struct {
	dir              string
	server           *bus.Server // nil with an outside NATS server
	connect          func(service string) (*nats.Conn, error)
	issuer           string // secret that admits feed readers to NATS; empty: none are admitted
	conns            []*nats.Conn
	stops            []func() error
	gateway          *gateway.Gateway
	logger           *slog.Logger
	previousManifest *datadir.Manifest  // manifest of the folder; nil: there is none
	surveyed         datadir.Contents   // survey of the folder, if the log lies in it
	signer           *history.Signer    // signs the record; nil: no checkpoints are made
	disk             *datadir.DiskSpace // disk space; nil: the log is not on a disk of this folder
	people           *people.Service    // nil: not in this process
}

// nodeOptions are the services that a node starts, their folder and their settings.
type nodeOptions struct {
	// Dir is the data folder.
	Dir string
	// Services to start. NATS is the address of an outside server, Secrets has the passwords of its users. Empty
	// NATS: the server is embedded.
	Services []string
	NATS     string
	Secrets  map[string]string
	// NATSReaders is the outside server for feed readers. Empty: they use NATS.
	NATSReaders string
	// Partitions of regions into macro areas. Nil: those of the survey.
	Partitions territory.Partitions
	// Temporary: the folder may lie in memory and is removed afterwards.
	Temporary bool
	// Listen, PublicURL, Proxies, TLSCert and TLSKey are options of the gateway.
	Listen, PublicURL, TLSCert, TLSKey string
	Proxies                            []string
	// FeedsNATS is the address at which the embedded NATS server listens for feed readers, with the certificate
	// above. Empty: it does not.
	FeedsNATS string
	// FeedsNATSURL is the address that feed readers are shown, if it differs from FeedsNATS: behind a proxy, or on an
	// outside server.
	FeedsNATSURL string
	// InMemory: the folder may lie in memory, but is kept like any other: for tests of a full disk.
	InMemory bool
	// Clock returns the time: for tests. Nil: the system clock.
	Clock func() time.Time
	// Accept lists the losses that the operator accepts.
	Accept datadir.AcceptedLosses
	// Mail is the server that sends notices. Nil: none. NewsInterval is how often the people service looks for news to
	// send: for tests.
	Mail         *people.Mail
	NewsInterval time.Duration
	// Login is the department's own login. Nil: there is none.
	Login *people.Login
	// AlertTo is the e-mail address of the operator. It needs Mail. Empty: no warnings are sent.
	AlertTo string
	// Forgotten is the file for a second copy of the list of forgotten people. Empty: there is none.
	Forgotten string
	// Loopback allows webhooks, push messages and a login provider on this machine: for tests.
	Loopback bool
	// Receivers are the addresses in the internal network to which webhooks may go.
	Receivers []netip.AddrPort
	// BlindVotes allows opening blind votes.
	BlindVotes bool
	// MaxPages limits the pages that are open at once. 0: the default.
	MaxPages int
	// CheckpointInterval is how often the record is signed and the manifest written while Tavolo runs: for tests. 0:
	// datadir.CheckpointInterval.
	CheckpointInterval time.Duration
	// RetryImmediately retries webhooks without the usual backoff: for tests.
	RetryImmediately bool

	// leadership is set when this machine has a standby, and leads.
	leadership *leadership

	Logger *slog.Logger
}

// queryServices are the services that answer queries about a stopped data folder.
var queryServices = []string{bus.People, bus.Ledger, bus.Views}

// kekInterval is how often a node checks whether the key that wraps all others must be replaced.
const kekInterval = time.Hour

// startNode starts the services in the order of their dependencies.
func startNode(ctx context.Context, p nodeOptions) (h *node, err error) {
	h = &node{dir: p.Dir, logger: p.Logger}
	p.CheckpointInterval = cmp.Or(p.CheckpointInterval, datadir.CheckpointInterval)
	defer func() {
		if err != nil {
			err = errors.Join(err, h.close())
			h = nil
		}
	}()

	if p.Dir != "" {
		if err := os.MkdirAll(p.Dir, 0o700); err != nil {
			return h, err
		}
		if err := datadir.CheckPermissions(p.Dir, p.Accept); err != nil {
			return h, err
		}
		if err := h.lock(); err != nil {
			return h, err
		}
	}

	if p.NATS == "" && !p.Temporary {
		accept := p.Accept
		if !slices.Contains(p.Services, bus.People) { // only the log is read, as from a copy of it
			accept = datadir.AcceptedLosses{
				LostLog: accept.LostLog, LostKeys: true, LostAccounts: true, LostFeeds: true, LostReleases: true, LostFiles: true,
			}
		}
		if err := h.checkFolder(accept, p.Logger); err != nil {
			return h, err
		}
	}

	if p.NATS == "" && slices.Contains(p.Services, bus.Gateway) {
		h.disk = datadir.NewDiskSpace(p.Dir, p.Logger)
	}

	if p.NATS != "" {
		h.connect = p.dial
		if p.leadership != nil {
			h.connect = p.leadership.connect(p)
		}
		h.issuer = p.Secrets[bus.Issuer]
	} else {
		h.server, err = bus.Start(bus.Options{
			StoreDir: filepath.Join(p.Dir, "log"), Temporary: p.Temporary || p.InMemory, Readers: p.FeedsNATS,
			ReadersCert: p.TLSCert, ReadersKey: p.TLSKey,
		})
		if err != nil {
			return h, err
		}
		h.stop(func() error { h.server.Shutdown(); return nil })
		h.connect, h.issuer = h.server.Connect, h.server.Password(bus.Issuer)
	}

	order := []string{bus.People, bus.Ledger, bus.Views, bus.Ballots, bus.Clerk, bus.Feeds, bus.Gateway}
	checkAfter := bus.People // the keys are open, and nothing writes the log yet
	if p.takenOver() {
		// The lease proves that the keys are complete. The check waits for the log of every department, and a vote must not.
		order, checkAfter = []string{bus.People, bus.Ballots, bus.Views, bus.Clerk, bus.Feeds}, bus.Views
	}

	for _, service := range order {
		if slices.Contains(p.Services, service) {
			if service == bus.Ballots && p.NATS != "" && p.Secrets[bus.Box] == "" {
				p.Logger.Info("serve: secret votes cannot be held: the outside server was set up before there were any; tavolo nats-config makes what it needs")
			} else if err := h.start(ctx, service, p); err != nil {
				return h, fmt.Errorf("%s: %w", service, err)
			}
		}

		if service == checkAfter && !p.Temporary {
			if p.leadership != nil {
				p.leadership.awaitStreams(ctx, p.Logger)
			}
			if err := h.checkLogAndKeys(ctx, p); err != nil {
				return h, err
			}

			if p.NATS != "" && slices.Contains(p.Services, bus.Gateway) {
				if err := h.signOutside(ctx, p); err != nil {
					return h, err
				}
			}
		}

		if service == bus.Ledger && h.signer != nil {
			if err := h.signCheckpoints(ctx, p); err != nil {
				return h, err
			}
		}
	}

	if h.disk != nil {
		h.watchDisk()
	}
	if slices.Contains(p.Services, bus.Gateway) {
		releaseMemoryAfterStart()
	}

	return h, nil
}

func (h *node) start(ctx context.Context, service string, p nodeOptions) error {
	nc, err := h.dial(service)
	if err != nil {
		return err
	}

	if p.NATS != "" && service == bus.Ledger {
		if err := bus.CheckServer(nc); err != nil {
			return err
		}
	}

	var mirror sqlite.Mirror
	if p.leadership != nil {
		mirror = p.leadership.leader
		bus.Guard(nc, p.leadership.leader.Check)
	}

	switch service {
	case bus.People:
		o := people.Options{
			Conn: nc, Dir: filepath.Join(p.Dir, "keys"), Logger: p.Logger, Mail: p.Mail, PublicURL: p.PublicURL,
			Loopback: p.Loopback, NewsInterval: p.NewsInterval, ErasureListCopy: p.Forgotten, Now: p.Clock,
			Mirror: mirror, Login: p.Login,
		}
		if o.PublicURL == "" {
			o.PublicURL = "http://" + p.Listen
		}

		s, err := people.Start(o)
		if err != nil {
			return err
		}

		h.people = s
		h.stop(s.Stop)

		if p.leadership != nil {
			stop, err := serveStandbyState(nc, p.leadership.leader)
			if err != nil {
				return err
			}
			h.stop(func() error { stop(); return nil })
		}
	case bus.Ledger:
		o := ledger.Options{Conn: nc, Clock: p.Clock, Version: version, Logger: p.Logger, Replicas: p.replicas()}
		if h.disk != nil {
			o.CheckDiskSpace = h.disk.Check
		}
		s, err := ledger.Start(o)
		if err != nil {
			return err
		}
		h.stop(func() error { s.Stop(); return nil })
	case bus.Views:
		if p.leadership != nil {
			h.stop(p.leadership.views.Stop)
			bus.Guard(p.leadership.conn, p.leadership.lease.Valid)
			return p.leadership.views.Serve(ctx)
		}

		reader, err := h.dial(bus.Reader)
		if err != nil {
			return err
		}

		s, err := views.Start(ctx, p.viewsOptions(nc, reader))
		if err != nil {
			return err
		}

		h.stop(s.Stop)
	case bus.Ballots:
		box, err := h.dial(bus.Box)
		if err != nil {
			return err
		}

		var kek *vault.KEK
		if h.people != nil {
			kek = h.people.KEK()
		} else if kek, err = people.KEK(filepath.Join(p.Dir, datadir.KeysFolder)); err != nil {
			return err
		}

		s, err := ballots.Start(ctx, ballots.Options{
			Conn: nc, Box: box, Dir: filepath.Join(p.Dir, datadir.BallotsFolder),
			AnswersDir: filepath.Join(p.Dir, datadir.AnswersFolder), KEK: kek, Clock: p.Clock, Version: version,
			Logger: p.Logger, Replicas: p.replicas(), Mirror: mirror, Blind: p.BlindVotes, TakenOver: p.takenOver(),
		})
		if err != nil {
			return err
		}

		h.stop(s.Stop)
		if h.people != nil && !p.Temporary {
			h.runPeriodically(kekInterval, func() {
				if err := h.people.ChangeKEK(context.WithoutCancel(ctx), s.Rewrap); err != nil {
					p.Logger.Warn("serve: the monthly change of the key of all keys is not finished; tried again in an hour", "error", err)
				}
			})
		}
	case bus.Clerk:
		s, err := clerk.Start(ctx, clerk.Options{Conn: nc, Clock: p.Clock, Logger: p.Logger, Replicas: p.replicas()})
		if err != nil {
			return err
		}
		h.stop(func() error { s.Stop(); return nil })
	case bus.Feeds:
		o := feeds.Options{
			Conn: nc, Issuer: h.issuer, Dir: filepath.Join(p.Dir, "feeds"), PublicURL: p.PublicURL, Version: version,
			Loopback: p.Loopback, Receivers: p.Receivers, Logger: p.Logger, Mirror: mirror,
		}

		if p.RetryImmediately {
			o.Retry = func(int) time.Duration { return time.Millisecond }
		}

		if h.issuer != "" {
			if o.Herald, err = h.dialHerald(p); err != nil {
				return err
			}
		}

		s, err := feeds.Start(ctx, o)
		if err != nil {
			return err
		}

		h.stop(s.Stop)
	case bus.Gateway:
		token, err := operatorToken(p.Dir)
		if err != nil {
			return err
		}

		metrics, err := readOrCreateToken(p.Dir, datadir.MetricsTokenFile)
		if err != nil {
			return err
		}

		readers, err := readersURL(p, h.server)
		if err != nil {
			return err
		}

		remembered, err := h.releases(p)
		if err != nil {
			return err
		}

		var enough func() error
		if h.disk != nil {
			enough = h.disk.Check
		}

		o := gateway.Options{
			Documents: documents.Open(filepath.Join(p.Dir, datadir.FilesFolder), enough),
			Conn:      nc, Listen: p.Listen, PublicURL: p.PublicURL, TrustedProxies: p.Proxies, TLSCert: p.TLSCert,
			TLSKey: p.TLSKey, OperatorToken: token, BlindVotes: p.BlindVotes,
			Version: version, Sentence: sentence, Logger: p.Logger, Import: importer{nc: nc}.record, Read: readDocument,
			Releases: remembered, Web: web.Handler(), Style: web.Style(), Client: web.Script(), ReadersURL: readers,
			Upkeep: h.upkeep(p), MetricsToken: metrics, MaxPages: p.MaxPages,
		}

		if h.disk != nil {
			o.Warn = h.disk.CheckLow
		}
		if h.signer != nil {
			o.Checkpoint, o.History = h.signer.ProveCurrent, h.signer.WriteHistory
		}

		g, err := gateway.Start(o)
		if err != nil {
			return err
		}

		h.gateway = g
		h.stop(func() error {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			defer cancel()
			err := g.Stop(ctx)
			// A client kept a connection open, perhaps without any request.
			if errors.Is(err, context.DeadlineExceeded) {
				p.Logger.Warn("gateway: open connections were cut off")
				return nil
			}
			return err
		})
	}

	return nil
}

// dial connects to the outside NATS server.
func (p nodeOptions) dial(service string) (*nats.Conn, error) {
	return bus.DialCluster(p.NATS, service, p.Secrets[service], p.Secrets[bus.CA])
}

func (p nodeOptions) viewsOptions(conn, reader *nats.Conn) views.Options {
	return views.Options{
		Conn: conn, Clock: p.Clock, Reader: reader, Dir: filepath.Join(p.Dir, "views"), Version: version, Logger: p.Logger,
		Partitions: p.Partitions, Figures: filepath.Join(p.Dir, datadir.FiguresFolder),
	}
}

// checkLogAndKeys compares the log and the keys with each other and with the manifest, and keeps the manifest up to
// date from then on.
func (h *node) checkLogAndKeys(ctx context.Context, p nodeOptions) error {
	log, lasts, err := h.readLog(p)
	if err != nil || log == nil {
		return err
	}

	path := filepath.Join(h.dir, "log", datadir.ManifestFile)
	if p.NATS != "" {
		path = filepath.Join(h.dir, datadir.OutsideFile)
		h.previousManifest = datadir.ReadManifest(path)
		// A cluster leaves a log out of its list while it elects a leader for it.
		if err := checkOutsideLog(ctx, log.LastsByName, h.previousManifest, p.Accept); err != nil {
			return err
		}
	}

	if p.NATS == "" && h.people != nil {
		if h.signer, err = h.newSigner(log, p); err != nil {
			return err
		}
		lasts = nil // the checkpoints record the sequences
	}

	var unreadable map[string]uint64
	if h.previousManifest != nil {
		unreadable = h.previousManifest.Unreadable
	}

	if h.people != nil {
		if unreadable, err = checkKeys(ctx, log, h.people, unreadable, p.Accept, h.surveyed); err != nil {
			return err
		}
	}

	h.maintainManifest(lasts, path, unreadable, p.CheckpointInterval)
	return nil
}

// signCheckpoints makes each record that lacks commits say so, and signs checkpoints from then on. A command that only
// reads a folder leaves that entry to the next start.
func (h *node) signCheckpoints(ctx context.Context, p nodeOptions) error {
	if slices.Contains(p.Services, bus.Gateway) {
		nc, err := h.dial(bus.Operator)
		if err != nil {
			return err
		}
		if err := h.reportLosses(ctx, nc); err != nil {
			return err
		}
	}

	h.runPeriodically(p.CheckpointInterval, h.signer.SignAll)
	return nil
}

// runPeriodically calls do now, then after each pause, and once more when the node closes.
func (h *node) runPeriodically(pause time.Duration, do func()) {
	do()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})

	go func() {
		defer close(ended)

		tick := time.NewTicker(pause)
		defer tick.Stop()

		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				do()
			}
		}
	}()

	h.stop(func() error { cancel(); <-ended; do(); return nil })
}

// watchDisk maintains the disk reserve while the node is open.
func (h *node) watchDisk() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); h.disk.Watch(ctx) }()
	h.stop(func() error { cancel(); <-ended; return nil })
}

// releases opens the store of published counts in the data folder. Services on separate machines have no common
// folder: then no file counts people.
func (h *node) releases(p nodeOptions) (*releases.Store, error) {
	if p.NATS != "" {
		p.Logger.Info(
			"gateway: numbers of people are left out of files: there is no common data folder where earlier ones are remembered",
		)
		return nil, nil
	}

	store, err := releases.Open(p.Dir)
	if err != nil {
		return nil, err
	}

	h.stop(store.Close)
	return store, nil
}

func (h *node) dial(service string) (*nats.Conn, error) {
	nc, err := h.connect(service)
	if err != nil {
		return nil, err
	}
	h.conns = append(h.conns, nc)
	return nc, nil
}

// dialHerald connects the herald of the feeds to the NATS server for feed readers.
func (h *node) dialHerald(p nodeOptions) (*nats.Conn, error) {
	if p.NATSReaders == "" {
		return h.dial(bus.Herald)
	}

	nc, err := bus.DialCluster(p.NATSReaders, bus.Herald, p.Secrets[bus.Herald], p.Secrets[bus.CA])
	if err == nil {
		h.conns = append(h.conns, nc)
	}

	return nc, err
}

func (h *node) stop(f func() error) { h.stops = append(h.stops, f) }

// close stops the services in reverse order, so that each stops before the services that it calls.
func (h *node) close() error {
	var all error
	for i := len(h.stops) - 1; i >= 0; i-- {
		if i == 0 && h.server != nil { // the NATS server stops last, after every connection
			for _, nc := range h.conns {
				nc.Close()
			}
		}
		all = errors.Join(all, h.stops[i]())
	}

	h.stops = nil
	return all
}

// lock keeps a second program out of the data folder, because two programs would both append to one log.
func (h *node) lock() error {
	f, err := os.OpenFile(filepath.Join(h.dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}

	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = f.Close()
		return refuse(
			"tavolo: another tavolo is running on %s. Ask it with --server http://ADDRESS instead of --data, or stop it first.",
			h.dir,
		)
	}

	h.stops = append([]func() error{f.Close}, h.stops...)
	return nil
}
