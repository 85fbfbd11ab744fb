// Package standby lets a second machine take over the services that run once.
//
//	leader  ──each SQLite commit──► standby           (TLS, link.go and copy.go)
//	   └─────renews─────► LEASE ◄─────reads─────┘     (JetStream, lease.go)
//
// Guarantees: at most one of the two machines answers; while the standby has a complete copy, an answer leaves only
// after everything it depends on is on both machines; only a machine with a complete copy takes over. DESIGN.md gives
// the reasons.
package standby

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
)

const (
	stream  = "LEASE"
	subject = "lease"
	// renewInterval is how often the leader renews the lease.
	renewInterval = time.Second
	// leaseTTL is how long after the begin of a renewal the leader may answer. The standby waits longer.
	leaseTTL = 4 * time.Second
	// takeoverAfter is how long the standby must have seen the same lease before it takes over.
	takeoverAfter = leaseTTL + 200*time.Millisecond
	// renewalGrace is how long the leader has to renew the lease after JetStream did not respond, if the standby still
	// hears from it.
	renewalGrace = 3 * time.Second
	// renewalRetry is the pause after a failed renewal.
	renewalRetry = 100 * time.Millisecond
	// pollInterval is how often the standby reads the lease.
	pollInterval = 100 * time.Millisecond
	// requestTimeout limits one request to JetStream. During an election there is no response.
	requestTimeout = 900 * time.Millisecond
)

// ErrLost means that another machine leads, or that this one can no longer prove that it does.
var ErrLost = errors.New("standby: this machine does not hold the lease")

// state is the one message of the stream.
type state struct {
	// Leader is the id of the machine that leads, and Term the id of its process.
	Leader string `json:"leader"`
	Term   string `json:"term"`
	// Copy is the id of the machine that has everything that was ever confirmed, besides the leader. Empty: none.
	Copy string `json:"copy,omitempty"`
	// Released: the leader has stopped.
	Released bool `json:"released,omitempty"`
	// Begun is the uptime of the leader's process when it began this write. Earlier versions leave it out.
	Begun time.Duration `json:"begun,omitempty"`
}

// sighting is a lease that the standby has read.
type sighting struct {
	state
	seq uint64
	at  time.Time // of the first read; the write had begun by then
}

// begunBy returns the latest time at which the write of s can have begun, given the sighting before it.
//
// A renewal just before the leader's machine failed often becomes readable only after an election. The leader's own
// interval between the two writes shows that it is older, so that the election and the expiry of the lease overlap.
func (s sighting) begunBy(before sighting) time.Time {
	if s.Term != before.Term || s.seq != before.seq+1 || before.Begun == 0 {
		return s.at
	}
	if earlier := before.at.Add(s.Begun - before.Begun); earlier.Before(s.at) {
		return earlier
	}
	return s.at
}

// Lease is held by the machine that leads.
type Lease struct {
	js     jetstream.JetStream
	stream jetstream.Stream
	logger *slog.Logger

	mu    sync.Mutex // guards the fields below; held during a write
	state state
	seq   uint64

	inherited bool

	until atomic.Int64 // how long the lease is valid, as uptime
	lost  chan struct{}
	once  sync.Once
	stop  context.CancelFunc
}

// started is the origin of the monotonic clock.
var started = time.Now()

func uptime() time.Duration { return time.Since(started) }

func openStream(ctx context.Context, nc *nats.Conn, replicas int) (jetstream.JetStream, jetstream.Stream, error) {
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(requestTimeout))
	if err != nil {
		return nil, nil, fmt.Errorf("standby: %w", err)
	}

	config := jetstream.StreamConfig{
		Name: stream, Subjects: []string{subject}, Storage: jetstream.FileStorage, Replicas: max(1, replicas),
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardOld, DenyDelete: true,
	}

	s, err := js.CreateStream(ctx, config)
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) { // stored on another number of servers
		s, err = js.Stream(ctx, stream)
	}

	if err != nil {
		return nil, nil, fmt.Errorf("standby: %w", err)
	}

	return js, s, nil
}

// Candidate is what a machine needs to acquire the lease.
type Candidate struct {
	Conn *nats.Conn
	// ID identifies the copy on this machine's disk.
	ID string
	// Replicas is the number of servers of a cluster that store the lease. 0 means 1.
	Replicas int
	// TakeOver acquires the lease once without a complete copy: what only the former leader has is lost.
	TakeOver bool
	// Begin runs once it is known whether another machine leads. After an error, Acquire returns it.
	Begin func(led bool) error
	// Prepare runs before the lease is acquired, and must end every confirmation to the former leader. Resume runs when
	// another machine was faster.
	Prepare, Resume func()
	// Silent reports that the leader sends nothing to this machine any more.
	Silent func() bool
	Logger *slog.Logger
}

// Acquire waits until this machine may lead.
func (c Candidate) Acquire(ctx context.Context) (*Lease, error) {
	l := &Lease{logger: c.Logger, lost: make(chan struct{})}
	var seen sighting
	var since time.Time // the write of the lease had begun by then
	begun, reported, interrupted := false, false, false

	for ; ; sleep(ctx, pollInterval) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}

		var err error
		if l.stream == nil {
			if l.js, l.stream, err = openStream(ctx, c.Conn, c.Replicas); err != nil {
				c.Logger.Debug("standby: no lease yet", "error", err)
				l.stream = nil
				continue
			}
		}

		now := time.Now() // the lease may be renewed after the response
		last, seq, err := l.read(ctx)
		if err != nil {
			c.Logger.Debug("standby: the lease cannot be read", "error", err)
			interrupted = true
			continue
		}

		if !begun {
			if err := c.Begin(seq > 0 && last.Leader != c.ID); err != nil {
				return nil, err
			}
			begun = true
		}

		if seen.at.IsZero() || seq != seen.seq {
			before := seen
			seen = sighting{last, seq, time.Now()}
			if since = seen.at; interrupted && c.Silent() {
				since = seen.begunBy(before)
			}
		}

		if earliest := now.Add(renewalGrace - takeoverAfter); interrupted && since.Before(earliest) && !c.Silent() {
			since = earliest
		}

		interrupted = false
		old := now.Sub(since) >= takeoverAfter
		inherited := false
		switch {
		case seq == 0, seen.Leader == c.ID: // the lock of the folder keeps a second process of this machine out
		case c.TakeOver:
		case seen.Copy == c.ID && (seen.Released || old):
			inherited = true
		default:
			if old && !reported {
				reported = true
				c.Logger.Warn("standby: the other machine does not lead any more, and this one has no complete copy; start the other one again")
			}
			continue
		}

		c.Prepare()
		next := state{Leader: c.ID, Term: rand.Text(), Begun: uptime()}
		if l.seq, err = l.publish(ctx, next, seq); err == nil {
			l.state, l.inherited = next, inherited
			l.until.Store(int64(next.Begun + leaseTTL))
			running, stop := context.WithCancel(context.Background())
			l.stop = stop
			go l.renew(running)
			c.Logger.Info("standby: this machine leads", "lease", l.seq)
			return l, nil
		}

		c.Logger.Debug("standby: the lease was not acquired", "error", err)
		c.Resume()
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// read returns the lease and its sequence, 0 if there is none yet.
func (l *Lease) read(ctx context.Context) (last state, seq uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	m, err := bus.AwaitLeader(ctx, l.js.Conn(), func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return l.stream.GetLastMsgForSubject(ctx, subject)
	})
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return last, 0, nil
	}

	if err != nil {
		return last, 0, err
	}

	return last, m.Sequence, json.Unmarshal(m.Data, &last)
}

// publish replaces the lease if seq is still its sequence.
func (l *Lease) publish(ctx context.Context, next state, seq uint64) (uint64, error) {
	data, err := json.Marshal(next)
	if err != nil {
		return 0, err
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	ack, err := l.js.Publish(ctx, subject, data, jetstream.WithExpectLastSequencePerSubject(seq), jetstream.WithRetryAttempts(0))
	if err != nil {
		return 0, err
	}

	return ack.Sequence, nil
}

// write replaces the lease by what change makes of it. After an error it is unknown whether that happened; the next
// write finds out.
func (l *Lease) write(ctx context.Context, change func(*state)) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	next := l.state
	next.Begun = uptime()
	change(&next)
	seq, err := l.publish(ctx, next, l.seq)

	var refused *jetstream.APIError
	if errors.As(err, &refused) && refused.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence {
		last, at, readErr := l.read(ctx)
		if readErr != nil {
			return readErr
		}

		if last.Term != l.state.Term {
			l.lose()
			return ErrLost
		}

		l.state, l.seq = last, at // an earlier write succeeded without a response
		next = last
		change(&next)
		next.Begun = uptime()
		seq, err = l.publish(ctx, next, l.seq)
	}

	if err != nil {
		return err
	}

	l.state, l.seq = next, seq
	l.until.Store(int64(next.Begun + leaseTTL))
	return nil
}

func (l *Lease) renew(ctx context.Context) {
	pause := renewInterval
	for ; ctx.Err() == nil; sleep(ctx, pause) {
		pause = renewInterval
		if err := l.write(ctx, func(*state) {}); err != nil && ctx.Err() == nil {
			pause = renewalRetry
			l.logger.Debug("standby: the lease was not renewed", "error", err)
		}
		select {
		case <-l.lost:
			return
		default:
		}
	}
}

// Valid returns ErrLost when another machine may have taken over.
func (l *Lease) Valid() error {
	select {
	case <-l.lost:
		return ErrLost
	default:
	}

	if int64(uptime()) >= l.until.Load() {
		return ErrLost
	}

	return nil
}

// Inherited reports whether this machine took over from the other one, with a complete copy.
func (l *Lease) Inherited() bool { return l.inherited }

// setCopy records which machine has a complete copy. It returns an error unless the lease certainly says so.
func (l *Lease) setCopy(ctx context.Context, id string) error {
	return l.write(ctx, func(s *state) { s.Copy = id })
}

func (l *Lease) lose() { l.once.Do(func() { close(l.lost) }) }

// Lost is closed when this machine no longer leads.
func (l *Lease) Lost() <-chan struct{} { return l.lost }

// Release lets the standby take over at once. The services must have stopped.
func (l *Lease) Release(ctx context.Context) error {
	l.stop()
	err := l.write(ctx, func(s *state) { s.Released = true })
	l.lose()
	return err
}
