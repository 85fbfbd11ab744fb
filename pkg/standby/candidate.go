package standby

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/decider"
)

const (
	// takeoverAfter is how long the lease must go without renewal before the standby takes over.
	takeoverAfter = leaseTTL + 200*time.Millisecond
	// renewalGrace is the time that a live leader gets to renew the lease after JetStream recovers from an outage.
	renewalGrace = 3 * time.Second
	// renewalsProvingClone is the number of lease renewals under this machine's id that prove that another running
	// process has the same id. A single renewal could be the last write of this machine's previous process.
	renewalsProvingClone = 2
)

// Candidate is a machine that wants to become the leader. Acquire uses its settings and callbacks.
type Candidate struct {
	Conn *nats.Conn
	// Root is the path of the data folder, and ID is the folder's unique id. If Root is empty, Acquire cannot detect
	// that the folder is an outdated clone.
	Root, ID string
	// Replicas is the number of NATS servers that store the lease. Zero means 1.
	Replicas int
	// TakeOver forces Acquire to take the lease even without a complete copy of the data. Any data that only the former
	// leader has is lost.
	TakeOver bool
	// Begin is called once, as soon as it is known whether another machine is the leader. If Begin fails, Acquire
	// returns its error.
	Begin func(otherIsLeader bool) error
	// Prepare is called just before an attempt to take the lease. It must stop acknowledging the former leader's writes.
	Prepare func()
	// Resume undoes Prepare. It is called if the attempt fails, for example because another machine was faster.
	Resume func()
	// Silent reports whether the leader has stopped sending replication messages to this machine.
	Silent func() bool
	Logger *slog.Logger
}

// leaseWatch tracks how long ago the lease that a candidate is polling was last renewed.
type leaseWatch struct {
	leaseState
	// seq is the stream sequence of the lease's latest version.
	seq uint64
	// firstSeenAt is when the candidate first read this version of the lease.
	firstSeenAt time.Time
	// latestWriteStart is the latest time at which the leader can have started to write this version. The lease expires
	// takeoverAfter later.
	latestWriteStart time.Time
	lastReadFailed   bool // the previous read failed
	// hadOutage is true if any read has failed since the candidate first read this version.
	hadOutage bool
	// renewals is the number of renewals seen from the process that holds the lease.
	renewals int
}

// noteFailedRead records that the lease could not be read, for example during a JetStream election.
func (w *leaseWatch) noteFailedRead() { w.lastReadFailed, w.hadOutage = true, true }

// observe records one read of the lease, which took from start to end, and reports whether the lease has expired.
// leaderSilent is true if the leader has also stopped sending replication messages.
func (w *leaseWatch) observe(lease leaseState, seq uint64, start, end time.Time, leaderSilent bool) (expired bool) {
	if previous := *w; w.firstSeenAt.IsZero() || seq != w.seq {
		w.leaseState, w.seq, w.firstSeenAt, w.latestWriteStart, w.renewals = lease, seq, end, end, 0
		w.hadOutage = false
		if lease.ProcessID == previous.ProcessID {
			w.renewals = previous.renewals + 1
		}

		// A failed leader's last renewal often becomes readable only after a JetStream election, and not always at the
		// first read. Backdate it, using the leader's uptime in the last two renewals, so that the election does not
		// delay the takeover.
		isNextRenewal := lease.ProcessID == previous.ProcessID && seq == previous.seq+1
		if previous.hadOutage && leaderSilent && isNextRenewal && previous.LeaderUptime != 0 {
			betweenRenewals := lease.LeaderUptime - previous.LeaderUptime
			w.latestWriteStart = previous.firstSeenAt.Add(min(betweenRenewals, end.Sub(previous.firstSeenAt)))
		}
	}

	// If JetStream was unavailable but the leader is alive, give the leader renewalGrace to renew the lease.
	graceStart := start.Add(renewalGrace - takeoverAfter)
	if w.lastReadFailed && !leaderSilent && w.latestWriteStart.Before(graceStart) {
		w.latestWriteStart = graceStart
	}
	w.lastReadFailed = false

	return start.Sub(w.latestWriteStart) >= takeoverAfter
}

// Acquire blocks until this machine holds the lease and may act as the leader.
//
// It refuses to lead from a cloned data folder. The code is standby/twin if a running leader has the same folder id,
// and standby/older-copy if the folder lacks an acknowledged change.
func (c Candidate) Acquire(ctx context.Context) (*Lease, error) {
	lease, processID := &Lease{id: c.ID}, rand.Text()
	var watch leaseWatch
	var calledBegin, loggedWarning bool

	for ; ctx.Err() == nil; sleep(ctx, pollInterval) {
		readStart := time.Now() // expiry is judged as of this time, since a renewal may follow the read
		current, seq, err := c.read(ctx, lease)
		if err != nil {
			c.Logger.Debug("standby: failed to read the lease", "error", err)
			watch.noteFailedRead()
			continue
		}

		expired := watch.observe(current, seq, readStart, time.Now(), watch.hadOutage && c.Silent())
		isOwnClaim := current.ProcessID == processID // an earlier claim succeeded, but its response was lost
		isFree := expired || current.Released || isOwnClaim
		ledByOther := current.Leader != "" && current.Leader != c.ID
		if current.Leader == c.ID && !isFree { // held by this machine's previous process, or by a clone
			if watch.renewals >= renewalsProvingClone {
				return nil, decider.Refuse("standby/twin")
			}
			continue
		}

		if !calledBegin {
			if err := c.Begin(ledByOther); err != nil {
				return nil, err
			}
			calledBegin = true
		}

		hasCompleteCopy := current.CompleteStandby == c.ID
		mayFailOver := isFree && hasCompleteCopy
		if ledByOther && !c.TakeOver && !mayFailOver {
			if expired && !loggedWarning {
				loggedWarning = true
				c.Logger.Warn("standby: cannot take over from the stopped leader without a full replica; restart the leader")
			}
			continue
		}

		folderVersion := readFolderVersion(c.Root)
		if folderVersion < current.MinFolderVersion && c.Root != "" && !c.TakeOver {
			return nil, decider.Refuse("standby/older-copy", "folder", c.Root)
		}
		if !isOwnClaim {
			lease.previous, lease.inherited = current, ledByOther && !c.TakeOver
		}

		c.Prepare()
		lease.seq = seq
		lease.state = leaseState{
			Leader: c.ID, ProcessID: processID, MinFolderVersion: min(folderVersion, current.MinFolderVersion),
		}
		if err = lease.claim(ctx); err == nil {
			c.Logger.Info("standby: this machine is now the leader", "lease", seq+1)
			return lease, nil
		}
		c.Logger.Debug("standby: failed to acquire the lease", "error", err)
		c.Resume()
	}

	return nil, ctx.Err()
}

// read returns the stored lease and its stream sequence. On the first call, it creates or opens the JetStream stream
// that stores the lease.
func (c Candidate) read(ctx context.Context, l *Lease) (last leaseState, seq uint64, err error) {
	if l.stream == nil {
		if l.js, err = jetstream.New(c.Conn, jetstream.WithDefaultTimeout(requestTimeout)); err != nil {
			return last, 0, err
		}

		l.stream, err = l.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: leaseStream, Subjects: []string{leaseSubject}, Storage: jetstream.FileStorage,
			Replicas: max(1, c.Replicas), MaxMsgsPerSubject: 1, Discard: jetstream.DiscardOld, DenyDelete: true,
		})
		if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) { // the stream exists with a different number of replicas
			l.stream, err = l.js.Stream(ctx, leaseStream)
		}
		if err != nil {
			return last, 0, err
		}
	}

	return l.read(ctx)
}

// claim writes the lease for the first time in this process. If that succeeds, it starts renewing the lease in the
// background.
func (l *Lease) claim(ctx context.Context) error {
	l.heldCtx, l.markLost = context.WithCancel(context.Background())
	if err := l.write(ctx, func(*leaseState) {}); err != nil {
		return err
	}

	ctx, l.stopRenewing = context.WithCancel(l.heldCtx)
	go l.renew(ctx)
	return nil
}
