package node

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/internal/storage/filelock"
	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/standby"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/localfile"
	"tavolo/services/tavolo/terminal"
	"tavolo/services/views"
)

// Every service except the gateway and the ledger must run as a single instance. These services can have a standby on a
// second machine (package standby). Both machines start with the same options. The leader, which holds the lease, runs
// the services. The standby stores copies of the leader's files and follows the event log.
//
// A machine that loses the lease re-executes its process, as if it had crashed, so that no service, cache or open file
// of the former leader survives.

const (
	// retryPause is the pause before a machine retries connecting to NATS, reading the event log or starting its
	// services.
	retryPause = 500 * time.Millisecond
	// leaseReturnTimeout limits the attempts to return the lease after a failed start. It is long enough for a
	// JetStream leader election.
	leaseReturnTimeout = 20 * time.Second
)

// Standby configures this machine as one half of a leader-standby pair.
type Standby struct {
	Peer     string // address of the other machine
	Listen   string // address of this machine
	KeyFile  string // the path of the TLS key that both machines share
	TakeOver bool   // become the leader even if the other machine has newer data
}

// leadership holds what a machine needs to act as the leader of a leader-standby pair. The connections and the views
// service are prepared while the machine is still the standby.
type leadership struct {
	lease      *standby.Lease
	leader     *standby.Leader
	views      *views.Views          // already following the event log; nil if the views run elsewhere
	viewsConn  *nats.Conn            // the connection on which the views will answer queries
	spareConns map[string]*nats.Conn // opened in advance, by NATS user
}

// Serve acts as the standby until this machine acquires the lease, and then runs the services until ctx ends. If it
// loses the lease, it re-executes the process.
func (s Standby) Serve(ctx context.Context, t *terminal.Terminal, o Options) error {
	tlsConfig, err := standby.ReadKey(s.KeyFile)
	if err != nil {
		return err
	}

	leadership, err := s.awaitLeadership(ctx, t, o, tlsConfig)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}

	runningNode, err := start(ctx, o, leadership)
	if err != nil {
		if ctx.Err() != nil {
			return err
		}
		if isFolderProblem(err) {
			return leadership.abandonLease(o.Logger, err, s.TakeOver)
		}

		// The error may be temporary, for example while JetStream elects a leader.
		o.Logger.Warn("serve: failed to start the services; retrying", "error", err)
		_ = leadership.release() // otherwise the next process waits until the lease expires
		time.Sleep(retryPause)
		return restartProcess()
	}

	leaderCtx, stopLeader := context.WithCancel(context.Background())
	defer stopLeader()
	go leadership.leader.Run(leaderCtx)

	o.Logger.Info("serve: this machine is now the leader and runs the single-instance services")
	_ = t.Say("cli/serve-services-ready", "services", strings.Join(o.Services, ", "))
	NotifyReady()

	select {
	case err := <-watchDisk(leaderCtx, o.Dir, leadership.leader.Complete):
		o.Logger.Error("serve: the leader cannot write to its disk; leaving the services to the standby", "error", err)
		return restartProcess()
	case <-leadership.lease.Lost():
		o.Logger.Warn("serve: lost the leader's lease to the other machine; restarting as its standby")
		return restartProcess()
	case <-ctx.Done():
	}

	return errors.Join(runningNode.Close(), leadership.release())
}

// abandonLease gives up the leader's lease after the services failed to start with startErr. It returns the error to
// show the operator, which is normally startErr.
//
// However, startErr may tell the operator to restart with an --accept-… flag, which gives up lost data. That would
// overwrite a good copy on the other machine. If such a copy may exist, abandonLease returns a different error.
func (l *leadership) abandonLease(logger *slog.Logger, startErr error, isForcedTakeover bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), leaseReturnTimeout)
	defer cancel()

	if err := l.lease.GiveBack(ctx); err != nil {
		logger.Error("serve: failed to release the leader's lease; start the other machine once with --standby-take-over",
			"error", err)
	}

	cause := decider.CodeOf(startErr)
	tookOverFromPeer := l.lease.Inherited()
	standbyCanRecover := l.lease.WasLeaderWithStandby() && slices.Contains(damagedFileErrorCodes, cause)
	switch {
	case l.lease.WasVacant() && strings.HasPrefix(cause, "folder/keys-"):
		// This is the pair's first leader, but it lacks keys. The operator should have started the other machine first.
		return decider.Refuse("standby/started-first", "cause", cause)
	case tookOverFromPeer, standbyCanRecover && !isForcedTakeover:
		return decider.Refuse("standby/take-over-refused", "cause", cause)
	}
	return startErr
}

// damagedFileErrorCodes lists the error codes for missing or damaged files. The standby machine has copies of all
// these files.
var damagedFileErrorCodes = []string{
	"folder/accounts-missing", "folder/feeds-missing", "folder/keys-missing", "folder/keys-older",
	"people/kek-damaged", "people/kek-missing", "people/kek-wrong", "people/keys-missing",
	"feeds/key-damaged", "feeds/key-missing", "sqlite/damaged", "sqlite/log-damaged",
}

func (l *leadership) release() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	return l.lease.Release(ctx)
}

// isFolderProblem reports whether a start failed because of the data folder, so that retrying cannot succeed.
// It looks at the prefix of the error code. For example, "people/kek-missing" and "feeds/key-damaged" are about files.
func isFolderProblem(err error) bool {
	codePrefix, _, _ := strings.Cut(decider.CodeOf(err), "/")
	return slices.Contains([]string{"folder", "people", "feeds", "sqlite", "vault"}, codePrefix)
}

func (s Standby) awaitLeadership(
	ctx context.Context, t *terminal.Terminal, o Options, tlsConfig *tls.Config,
) (*leadership, error) {
	lock, err := lockFolder(o)
	if err != nil {
		return nil, err
	}
	defer filelock.Release(lock) // the services lock the folder again when they start

	if err := awaitWritableDisk(ctx, o); err != nil {
		return nil, err
	}
	o.saveHome()

	// Keep the time of the last run current. Otherwise a restart after months as the standby would look like a clock
	// jump.
	o.saveLastRun()
	timeSaverCtx, stopTimeSaver := context.WithCancel(ctx)
	defer stopTimeSaver()
	go o.saveLastRunRegularly(timeSaverCtx)

	machineID, isNewMachine, err := standby.ID(o.Dir)
	if err != nil {
		return nil, err
	}

	nc, err := dialWithRetry(ctx, o, bus.Standby)
	if err != nil {
		return nil, err
	}

	// After a power cut, the preparation waits for an election of each log. The old lease expires meanwhile.
	prepare := sync.OnceValues(func() (*leadership, error) { return prepareLeadership(ctx, o) })
	go func() { _, _ = prepare() }()
	var futureLeadership *leadership

	follower := standby.NewFollower(o.Dir, machineID, s.Listen, tlsConfig, o.Logger)
	defer follower.Stop()
	startFollower := func() {
		if err := follower.Start(); err != nil {
			o.Logger.Error("serve: failed to start the listener that receives file copies from the leader", "error", err)
		}
	}

	// Acquire, below, calls becomeStandby once, as soon as it knows whether the other machine is the leader.
	becomeStandby := func(peerIsLeader bool) (err error) {
		if futureLeadership, err = prepare(); err != nil {
			return err
		}

		// If the folder is new to the pair but has a key database (KeysPart), it holds another installation's accounts.
		hasOwnAccounts := isNewMachine && localfile.Exists(o.path(datadir.KeysPart))
		if peerIsLeader && hasOwnAccounts && !s.TakeOver { // the leader's copy would overwrite these accounts
			return decider.Refuse("standby/own-accounts", "folder", o.Dir)
		}
		if err := standby.SaveID(o.Dir, machineID); err != nil {
			return err
		}

		isNewMachine = false
		startFollower()
		if peerIsLeader {
			_ = t.Say("cli/standby-ready", "peer", s.Peer)
			NotifyReady()
		}
		if peerIsLeader && !s.TakeOver && futureLeadership.views != nil {
			futureLeadership.views.StandBy() // lets the views rebuild themselves if the event log was restored
		}

		return nil
	}

	// The candidate competes for the lease. Prepare stops the replication before each attempt, and Resume restarts it
	// after a failed attempt. Silent reports whether the leader has stopped sending replication messages.
	candidate := standby.Candidate{
		Conn: nc, Root: o.Dir, ID: machineID, Replicas: o.replicas(), TakeOver: s.TakeOver, Logger: o.Logger,
		Begin: becomeStandby, Prepare: follower.Stop, Resume: startFollower, Silent: follower.Silent,
	}
	lease, err := candidate.Acquire(ctx)
	if err != nil {
		return nil, err
	}

	futureLeadership.lease, futureLeadership.leader = lease, standby.NewLeader(lease, o.Dir, s.Peer, tlsConfig, o.Logger)
	return futureLeadership, nil
}

// prepareLeadership opens the services' NATS connections and starts projecting the event log into the views, so that a
// later takeover is fast.
func prepareLeadership(ctx context.Context, o Options) (prepared *leadership, err error) {
	prepared = &leadership{spareConns: map[string]*nats.Conn{}}
	for _, user := range append(slices.Clone(o.Services), bus.Reader, bus.Box) {
		if o.Secrets[user] == "" {
			continue
		}
		if prepared.spareConns[user], err = dialWithRetry(ctx, o, user); err != nil {
			return nil, err
		}
	}

	if !o.runs(bus.Views) {
		return prepared, nil
	}

	if prepared.viewsConn, err = dialWithRetry(ctx, o, bus.Views); err != nil {
		return nil, err
	}

	logReaderConn, err := dialWithRetry(ctx, o, bus.Reader)
	if err != nil {
		return nil, err
	}

	for {
		prepared.views, err = views.Follow(ctx, o.viewsOptions(prepared.viewsConn, logReaderConn))
		if err == nil || ctx.Err() != nil {
			return prepared, err
		}

		o.Logger.Warn("serve: failed to start following the event log as the standby; retrying", "error", err)
		time.Sleep(retryPause)
	}
}

// dialWithRetry connects to the external NATS cluster, and retries until a server responds or ctx ends. It does not
// retry errors that have a code, such as a damaged CA certificate.
func dialWithRetry(ctx context.Context, o Options, user string) (*nats.Conn, error) {
	for attempt := 1; ; attempt++ {
		nc, err := o.dialExternal(user)
		if err == nil || decider.CodeOf(err) != "" {
			return nc, err
		}

		if attempt == 1 {
			o.Logger.Warn("serve: no NATS server responds; trying again", "error", err)
		}

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(retryPause):
		}
	}
}

// awaitStreams waits until the JetStream streams that the services need are available. After a failover, a stream is
// unavailable until the NATS cluster has elected a leader for it. Voting was started earlier and does not wait.
func (l *leadership) awaitStreams(ctx context.Context, logger *slog.Logger) {
	if l.lease.Inherited() {
		logger.Info("serve: voting has resumed after failover; the other services start when NATS streams are available")
	}

	// Wait for the event logs, the secret ballots (BOX) and the scheduled jobs (TIMERS), each on its user's connection.
	connByStream := map[string]*nats.Conn{"BOX": l.spareConns[bus.Box], "TIMERS": l.spareConns[bus.Clerk]}
	eventlog.AwaitStreams(ctx, l.spareConns[bus.Reader], connByStream)
}

// tookOver reports whether this machine became the leader through a failover, with a complete copy of the former
// leader's data.
func (n *Node) tookOver() bool { return n.leadership != nil && n.leadership.lease.Inherited() }

func (n *Node) mirror() sqlite.Mirror {
	if n.leadership == nil {
		return nil
	}
	return n.leadership.leader
}

func (n *Node) serveStandbyState(nc *nats.Conn) error {
	handle := func(context.Context, *peoplev1.StandbyRequest) (*peoplev1.StandbyResponse, error) {
		return &peoplev1.StandbyResponse{Complete: n.leadership.leader.Complete(), Version: n.options.Version}, nil
	}

	stop, err := bus.ServeEndpoints(nc, bus.People, "1.0.0", bus.Handle(peoplecall.StandbyState, handle))
	if err != nil {
		return err
	}

	n.stopOnClose(stop)
	return nil
}

// restartProcess re-executes the program with the same arguments and environment, but without --standby-take-over, so
// that a forced takeover happens only once.
func restartProcess() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}

	const takeOverFlag, takeOverEnv = "--standby-take-over", "TAVOLO_STANDBY_TAKE_OVER="
	args := slices.DeleteFunc(slices.Clone(os.Args), func(s string) bool { return strings.HasPrefix(s, takeOverFlag) })
	env := slices.DeleteFunc(os.Environ(), func(s string) bool { return strings.HasPrefix(s, takeOverEnv) })

	return syscall.Exec(program, args, env)
}
