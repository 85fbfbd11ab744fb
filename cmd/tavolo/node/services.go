package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/sandbox"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/clerkcall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/publishedcounts"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/text/catalogue"
	"tavolo/services/ballots"
	"tavolo/services/clerk"
	"tavolo/services/feeds"
	"tavolo/services/gateway"
	"tavolo/services/gateway/attachments"
	"tavolo/services/ledger"
	"tavolo/services/people"
	"tavolo/services/views"
	"tavolo/web/client"
	"tavolo/web/pages"
)

const (
	// kekCheckInterval is how often a node checks whether the key-encryption key is due for rotation.
	kekCheckInterval = time.Hour
	// stopTimeout limits how long shutdown waits for open connections.
	stopTimeout = 5 * time.Second
)

// startServices starts the configured services in dependency order. It runs the start-up checks of the event log and
// the keys right after the people service, when the key store is open and nothing writes to the log yet.
func (n *Node) startServices(ctx context.Context) error {
	order := []string{bus.People, bus.Ledger, bus.Views, bus.Ballots, bus.Clerk, bus.Feeds, bus.Gateway}
	for _, serviceName := range order {
		if serviceName == bus.Views {
			if err := n.repeatWithdrawals(ctx); err != nil {
				return err
			}
		}

		if n.options.runs(serviceName) {
			if err := n.startService(ctx, serviceName); err != nil {
				return fmt.Errorf("%s: %w", serviceName, err)
			}
		}

		if serviceName == bus.People && !n.options.Temporary {
			if err := n.checkStoredData(ctx); err != nil {
				return err
			}
		}

		if serviceName == bus.Ledger && n.signer != nil { // signing may first append to the log, which needs the ledger
			if err := n.signCheckpoints(ctx); err != nil {
				return err
			}
		}
	}

	return nil
}

func (n *Node) startService(ctx context.Context, service string) error {
	o := n.options
	lacksBallotBoxPassword := !o.embedsNATS() && o.Secrets[bus.Box] == ""
	if service == bus.Ballots && lacksBallotBoxPassword {
		o.Logger.Info("serve: secret voting is disabled because the NATS secrets file has no password for the ballot box; " +
			"run tavolo nats-config")
		return nil
	}

	nc, err := n.Dial(service)
	if err != nil {
		return err
	}

	n.watchWrites(service, nc)
	switch service {
	case bus.People:
		return n.startPeople(nc)
	case bus.Ledger:
		return n.startLedger(nc)
	case bus.Views:
		return n.startViews(ctx, nc)
	case bus.Ballots:
		return n.startBallots(ctx, nc)
	case bus.Clerk:
		return n.startClerk(ctx, nc)
	case bus.Feeds:
		return n.startFeeds(ctx, nc)
	default:
		return n.startGateway(ctx, nc)
	}
}

func (n *Node) startPeople(nc *nats.Conn) error {
	erasureReaderFunc, err := n.newErasureReader()
	if err != nil {
		return err
	}

	// The list is created before the keys, so that keys without a list prove a loss (see datadir.CheckReleases).
	o := n.options
	published, err := publishedcounts.Open(o.path(datadir.ReleasesPart))
	if err != nil {
		return err
	}
	n.onClose(published.Close)

	clock, _ := o.safeClock() // the error is only for the ledger, which uses it to reject writes
	n.people, err = people.Start(people.Options{
		Conn: nc, Dir: o.path(datadir.KeysFolder), Releases: published, Logger: o.Logger, Now: clock,
		PublicURL: cmp.Or(o.PublicURL, "http://"+o.Listen), Mail: o.Mail, Login: o.Login,
		Loopback: o.AllowLoopback, NewsInterval: o.NoticeCheckInterval, ErasureListCopy: o.ErasureListCopy,
		RecordedErasures: erasureReaderFunc, OutboundProxy: o.OutboundProxy, Hold: o.Hold,
		KeysBackupDir: func() string { return monitor.ErasureCopyDir(o.Dir) },
	})
	if err != nil {
		return err
	}

	n.onClose(n.people.Stop)
	return n.checkErasedDepartments()
}

// The ledger rejects writes while the disk is nearly full or a clock jump is unconfirmed.
func (n *Node) startLedger(nc *nats.Conn) error {
	o := n.options
	if !o.embedsNATS() {
		if err := bus.CheckServer(nc); err != nil {
			return err
		}
	}

	checkWritable := n.diskCheck()
	if _, clockJumpErr := o.safeClock(); clockJumpErr != nil {
		checkWritable = func() error { return clockJumpErr }
	}

	service, err := ledger.Start(ledger.Options{
		Conn: nc, Clock: o.Clock, Version: o.Version, Logger: o.Logger, Replicas: o.replicas(),
		CheckDiskSpace: checkWritable, CheckNewWorkspace: n.checkNewWorkspace, SharesLog: !o.embedsNATS(),
	})
	if err != nil {
		return err
	}

	n.stopOnClose(service.Stop)
	return nil
}

func (n *Node) startViews(ctx context.Context, nc *nats.Conn) error {
	logReaderConn, err := n.Dial(bus.Reader)
	if err != nil {
		return err
	}

	service, err := views.Start(ctx, n.options.viewsOptions(nc, logReaderConn))
	if err != nil {
		return err
	}

	n.onClose(service.Stop)
	return nil
}

func (o Options) viewsOptions(conn, logReaderConn *nats.Conn) views.Options {
	options := views.Options{
		Conn: conn, Reader: logReaderConn, Dir: o.path("views"), Clock: o.Clock, Version: o.Version, Logger: o.Logger,
		Partitions: o.Partitions, StatisticsDir: o.path(datadir.FiguresFolder), Delay: o.ViewsDelay,
		BeforeApply: o.BeforeViewsApply,
	}
	if isServer := o.Listen != ""; isServer {
		options.Fetcher = &regioninbox.Fetcher{
			AllowLoopback: o.AllowLoopback, Allowed: o.Receivers, Proxy: o.OutboundProxy, Hold: o.Hold,
		}
	}
	return options
}

// startBallots starts the ballots service, which handles secret votes. The ballots and people services share a
// key-encryption key (KEK). If both run in this process, startBallots also schedules the rotation of that key.
func (n *Node) startBallots(ctx context.Context, nc *nats.Conn) error {
	o := n.options
	ballotBoxConn, err := n.Dial(bus.Box)
	if err != nil {
		return err
	}

	var kek *vault.KEK
	var erasures *erasurelist.Writer
	if n.people != nil {
		kek, erasures = n.people.KEK(), n.people.Erased()
	} else if kek, err = people.ReadKEK(o.path(datadir.KeysFolder)); err != nil {
		return err
	}

	service, err := ballots.Start(ctx, ballots.Options{
		Conn: nc, BallotsConn: ballotBoxConn,
		Dir: o.path(datadir.BallotsFolder), AnswersDir: o.path(datadir.AnswersFolder),
		KEK: kek, Clock: o.Clock, Version: o.Version, Logger: o.Logger, Blind: o.BlindVotes,
		Replicas: o.replicas(), Erased: erasures, IsTestCopy: monitor.IsTestCopy(o.Dir), AcceptsLoss: o.Accept.LostBallots,
	})
	if err != nil {
		return err
	}
	n.onClose(service.Stop)

	if n.people != nil && !o.Temporary {
		n.runPeriodically(kekCheckInterval, func() {
			if err := n.people.RotateKEK(context.WithoutCancel(ctx), service.Rewrap); err != nil {
				o.Logger.Warn("serve: failed to rotate the key-encryption key; retrying in an hour", "error", err)
			}
		})
	}

	return nil
}

func (n *Node) startClerk(ctx context.Context, nc *nats.Conn) error {
	o := n.options
	scheduler, err := clerk.Start(ctx, clerk.Options{
		Conn: nc, Clock: o.Clock, Logger: o.Logger, Replicas: o.replicas(), FirstIdleCheck: o.FirstIdleCheck,
	})
	if err != nil {
		return err
	}

	n.stopOnClose(scheduler.Stop)

	pong := func(_ context.Context, ping *emptypb.Empty) (*emptypb.Empty, error) { return ping, nil }
	stopAnswering, err := bus.ServeEndpoints(nc, bus.Clerk, "1.0.0", bus.Handle(clerkcall.Ping, pong))
	if err != nil {
		return err
	}

	n.stopOnClose(stopAnswering)
	return nil
}

func (n *Node) startFeeds(ctx context.Context, nc *nats.Conn) (err error) {
	o := n.options
	feedOptions := feeds.Options{
		Conn: nc, IssuerSeed: n.issuerSeed, Dir: o.path("feeds"), PublicURL: o.PublicURL,
		Loopback: o.AllowLoopback, AllowedInternalAddrs: o.Receivers,
		Clock: o.Clock, Logger: o.Logger, SummaryInterval: o.NoticeCheckInterval,
		LocalURL: "http://" + o.Listen, Hold: o.Hold,
	}
	if n.people != nil {
		feedOptions.Erased = n.people.Erased()
	}
	if o.RetryImmediately {
		feedOptions.Retry = func(int) time.Duration { return time.Millisecond }
	}

	if n.issuerSeed != "" {
		if feedOptions.ExternalConn, err = n.dialFeedPublisher(); err != nil {
			return err
		}
	}

	service, err := feeds.Start(ctx, feedOptions)
	if err != nil {
		return err
	}

	n.onClose(service.Stop)
	return nil
}

func (n *Node) dialFeedPublisher() (*nats.Conn, error) {
	o := n.options
	if o.NATSReaders == "" {
		return n.Dial(bus.Herald)
	}

	nc, err := bus.DialCluster(o.NATSReaders, bus.Herald, o.Secrets[bus.Herald], o.Secrets[bus.CA])
	if err == nil {
		n.conns = append(n.conns, nc)
	}

	return nc, err
}

func (o Options) baseGatewayOptions() gateway.Options {
	return gateway.Options{
		Version: o.Version, Logger: o.Logger, MaxPages: o.MaxPages, BlindVotes: o.BlindVotes, Limits: o.Limits,
		Listen: o.Listen, PublicURL: o.PublicURL, TrustedProxies: o.Proxies, TLSCert: o.TLSCert, TLSKey: o.TLSKey,
		Web: client.Handler(), Assets: pages.Assets(), ClientVersion: client.Script(), Sentence: catalogue.Sentence,
		LogRequests: o.LogRequests, Clock: o.Clock,
	}
}

func (n *Node) startGateway(ctx context.Context, nc *nats.Conn) (err error) {
	o := n.options
	if !o.runs(bus.People) {
		if err := publishedcounts.HandOver(ctx, nc, o.path(datadir.ReleasesPart)); err != nil {
			return err
		}
	}

	gatewayOptions := o.baseGatewayOptions()
	gatewayOptions.Conn = nc
	gatewayOptions.DemoLink = o.DemoLink
	gatewayOptions.ExtractMinutes, gatewayOptions.Uploads = sandbox.Read, sandbox.Uploads
	gatewayOptions.CheckMinutes = sandbox.CheckMinutes
	gatewayOptions.Import = importer.Importer{Conn: nc}.ImportUpload

	if gatewayOptions.OperatorToken, err = OperatorToken(o.Dir); err != nil {
		return err
	}
	if gatewayOptions.MetricsToken, err = readOrCreateToken(o.path(datadir.MetricsTokenFile)); err != nil {
		return err
	}
	if gatewayOptions.ReadersURL, err = feedReadersURL(o, n.Server); err != nil {
		return err
	}

	gatewayOptions.Documents = attachments.Open(o.path(datadir.FilesFolder), n.diskCheck())
	n.startMonitor()
	gatewayOptions.Health, gatewayOptions.Probe = n.monitor.State, n.monitor.Probe
	if n.monitor.Cluster != nil {
		gatewayOptions.ReachesMajority = n.monitor.ReachesCluster
	}
	if n.disk != nil {
		gatewayOptions.Warn = n.disk.CheckLow
	}
	if n.signer != nil {
		gatewayOptions.Checkpoint = n.signer.ProveCurrent
		gatewayOptions.WriteCommitHashes = n.signer.WriteHistory
		gatewayOptions.SigningKey = n.signer.Key()
	}

	o.closeDatePage() // after a clock jump, a temporary "confirm the date" page may still occupy the port
	gatewayOptions.Pages = pages.Routes(gatewayOptions.Documents != nil)
	if n.Gateway, err = gateway.Start(gatewayOptions); err != nil {
		return err
	}

	n.onClose(n.stopGateway)
	if !o.Temporary {
		n.runInBackground(func(ctx context.Context) { n.releaseWithdrawnVotes(ctx, nc) })
	}
	return nil
}

func (n *Node) stopGateway() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()

	err := n.Gateway.Stop(ctx)
	if errors.Is(err, context.DeadlineExceeded) { // a client kept a connection open, perhaps without any request
		n.options.Logger.Warn("gateway: shutdown timed out; the remaining client connections were closed")
		return nil
	}

	return err
}

// diskCheck returns a function that fails when the disk is nearly full, or the files of the record are gone. It returns
// nil if this node does not watch a disk.
func (n *Node) diskCheck() func() error {
	if n.disk == nil {
		return nil
	}
	return func() error { return cmp.Or(n.logFiles.check(), n.disk.Check()) }
}

func feedReadersURL(o Options, server *natsserver.Server) (string, error) {
	if o.FeedsNATSURL != "" {
		return o.FeedsNATSURL, nil
	}
	if o.FeedsNATS == "" || server == nil {
		return "", nil
	}

	address, err := url.Parse(server.URL()) // has the actual port, even if port 0 was configured
	if err != nil {
		return "", err
	}

	host, _, err := net.SplitHostPort(o.FeedsNATS)
	if err != nil {
		return "", err
	}
	if net.ParseIP(host).IsUnspecified() {
		host = "" // the server listens on all interfaces, so the gateway inserts the host name
	}

	address.Host = net.JoinHostPort(host, address.Port())
	return address.String(), nil
}
