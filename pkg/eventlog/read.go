package eventlog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
)

// Reading with the server's batched direct get (NATS ADR-31): one request returns many messages and needs no
// consumer.

const (
	// readMost and readBytes limit one response. It is large enough that decoding takes much longer than the round
	// trip.
	readMost  = 1000
	readBytes = 4 << 20
	// maxLaggingReads is how often a reader retries when the server returns nothing although a commit must follow. In a
	// cluster, another replica may respond that is still behind.
	maxLaggingReads = 5
	// maxClusterReads is the same in a cluster, where a server that was away needs a few seconds to catch up.
	maxClusterReads = 9
	// maxLeaderReads limits how many commits LoadLatest reads from the leader, with one request each.
	maxLeaderReads = 256
	// errNoMessage is the API's code for a missing message.
	errNoMessage = 10037
)

// Load returns the commits of one aggregate after the sequence `after`, oldest first; 0 returns all. A caller that
// caches the aggregate's state passes the sequence of the last commit folded into it.
//
// Load refuses a gap in the versions (CodeVersionGap), a log that no longer contains the commit at `after`
// (CodeHole), an unknown record (CodeUnknownEvent) and a workspace without a log (CodeNoWorkspace). An aggregate
// without commits is not an error. In a cluster, a lagging replica may omit the very latest commits; a decision
// based on that gets CodeConflict from Append.
func (l *Log) Load(ctx context.Context, workspace, aggregate, id string, after uint64) ([]Recorded, error) {
	switch {
	case !isName(workspace, maxWorkspace, ""):
		return nil, malformed("workspace")
	case !isName(aggregate, maxID, ""):
		return nil, malformed("aggregate")
	case !isName(id, maxID, ":"):
		return nil, malformed("aggregate_id")
	}

	return l.load(ctx, workspace, aggregate, id, after, 0)
}

// LoadLatest is Load for a writer, which must not decide on an old state. In a cluster it asks the leader for the last commits,
// because the other servers learn only with its next message that a commit is stored. The caller checks the versions.
func (l *Log) LoadLatest(ctx context.Context, workspace, aggregate, id string, after uint64) ([]Recorded, error) {
	loaded, err := l.Load(ctx, workspace, aggregate, id, after)
	if err != nil || !bus.InCluster(l.nc) {
		return loaded, err
	}

	for range maxLeaderReads {
		if len(loaded) > 0 {
			after = loaded[len(loaded)-1].Seq
		}

		m, err := l.following(ctx, &pending{workspace: workspace, subject: subjectOf(workspace, aggregate, id), after: after})
		if err != nil || m == nil {
			return loaded, err
		}

		c, err := Decode(m.Subject, m.Data)
		if err != nil {
			return nil, withSequence(m.Seq, err)
		}

		loaded = append(loaded, Recorded{m.Seq, c, m.Data})
	}

	return loaded, nil
}

// load tries again if the commit at `after` is missing on a server of a cluster that may lag behind.
func (l *Log) load(ctx context.Context, workspace, aggregate, id string, after uint64, try int) ([]Recorded, error) {
	var loaded []Recorded
	version := uint64(0) // of the last commit read
	q := directGet{Seq: max(1, after), Subject: subjectOf(workspace, aggregate, id), Batch: readMost, MaxBytes: readBytes}
	for more := true; more; {
		var err error
		more, err = l.directGet(ctx, workspace, q, func(seq uint64, subject string, data []byte) error {
			c, err := Decode(subject, data)
			if err != nil {
				return withSequence(seq, err)
			}

			switch {
			case q.Seq == after && seq != after:
				return hole(workspace, after, seq) // the commit at `after` is missing
			case q.Seq == after:
			case c.GetVersion() != version+1:
				return versionGap(c, version+1)
			default:
				loaded = append(loaded, Recorded{seq, c, data})
			}

			version, q.Seq = c.GetVersion(), seq+1
			return nil
		})
		if err != nil {
			return nil, err
		}
	}

	if after > 0 && version == 0 && l.nc.ConnectedClusterName() != "" && try < maxClusterReads {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(firstPause << try):
		}
		return l.load(ctx, workspace, aggregate, id, after, try+1)
	}

	if after > 0 && version == 0 {
		return nil, hole(workspace, after, 0)
	}

	return loaded, nil
}

// Read iterates over the commits of a workspace from the sequence `from` (0 counts as 1) up to and including upTo.
// If upTo is 0, it ends with the last commit that exists when Read starts. It stops with an error at the first gap
// (CodeHole) and at the first unknown record (CodeUnknownEvent). A log that ends before from-1 or upTo has lost
// commits, which counts as a gap too.
func (l *Log) Read(ctx context.Context, workspace string, from, upTo uint64) iter.Seq2[Recorded, error] {
	return func(yield func(Recorded, error) bool) {
		last, err := l.Last(ctx, workspace)
		if err != nil {
			yield(Recorded{}, err)
			return
		}

		next := max(1, from)
		if upTo == 0 {
			upTo = last
		}

		if next-1 > last || upTo > last {
			yield(Recorded{}, hole(workspace, max(next-1, upTo), 0))
			return
		}

		if err := l.read(ctx, workspace, next, upTo, yield); err != nil && !errors.Is(err, errStop) {
			yield(Recorded{}, err)
		}
	}
}

// After returns up to most commits that directly follow a sequence, with one request that needs no leader in a cluster. A
// lagging server may omit the latest ones. It refuses a gap (CodeHole) and an unknown record (CodeUnknownEvent).
func (l *Log) After(ctx context.Context, workspace string, after uint64, most int) (found []Recorded, err error) {
	if !isName(workspace, maxWorkspace, "") {
		return nil, malformed("workspace")
	}

	q := directGet{Seq: after + 1, Batch: most, MaxBytes: readBytes}
	_, err = l.directGet(ctx, workspace, q, func(seq uint64, subject string, data []byte) error {
		if next := q.Seq + uint64(len(found)); seq != next {
			return hole(workspace, next, seq)
		}
		c, err := Decode(subject, data)
		if err != nil {
			return withSequence(seq, err)
		}
		found = append(found, Recorded{seq, c, data})
		return nil
	})
	if err != nil {
		return nil, err
	}

	return found, nil
}

// errStop means that the caller ended the iteration.
var errStop = errors.New("eventlog: stop")

func (l *Log) read(ctx context.Context, workspace string, next, upTo uint64, yield func(Recorded, error) bool) error {
	return l.readMessages(ctx, workspace, next, upTo, func(seq uint64, m *nats.Msg) error {
		c, err := Decode(lastValue(m.Header, jetstream.SubjectHeader), m.Data)
		if err != nil {
			return withSequence(seq, err)
		}
		if !yield(Recorded{seq, c, m.Data}, nil) {
			return errStop
		}
		return nil
	})
}

// readMessages passes on the messages from next to upTo, and stops at the first gap (CodeHole).
func (l *Log) readMessages(
	ctx context.Context, workspace string, next, upTo uint64, take func(seq uint64, m *nats.Msg) error,
) error {
	pause, most := firstPause, maxLaggingReads
	if l.nc.ConnectedClusterName() != "" {
		most = maxClusterReads
	}

	for silent := 0; next <= upTo; {
		q := directGet{Seq: next, Batch: int(min(readMost, upTo-next+1)), MaxBytes: readBytes}
		_, err := l.directGetMessages(ctx, workspace, q, func(seq uint64, m *nats.Msg) error {
			if seq != next {
				return hole(workspace, next, seq)
			}
			next++
			return take(seq, m)
		})
		if err != nil {
			return err
		}

		if next > q.Seq {
			silent = 0
			continue
		}

		if silent++; silent == most {
			return hole(workspace, next, 0)
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
			pause *= 2
		}
	}

	return nil
}

// directGet is a request for the messages from a sequence on, of one subject or of all if Subject is empty.
type directGet struct {
	Seq      uint64 `json:"seq"`
	Subject  string `json:"next_by_subj,omitempty"`
	Batch    int    `json:"batch"`
	MaxBytes int    `json:"max_bytes"`
}

// directGet sends one request and passes on the messages as they arrive. more reports that further messages
// follow.
func (l *Log) directGet(ctx context.Context, workspace string, q directGet, take func(seq uint64, subject string, data []byte) error) (more bool, err error) {
	return l.directGetMessages(ctx, workspace, q, func(seq uint64, m *nats.Msg) error {
		return take(seq, lastValue(m.Header, jetstream.SubjectHeader), m.Data)
	})
}

// directGetMessages is directGet with the whole messages.
func (l *Log) directGetMessages(
	ctx context.Context, workspace string, q directGet, take func(seq uint64, m *nats.Msg) error,
) (more bool, err error) {
	question, err := json.Marshal(q)
	if err != nil {
		return false, fmt.Errorf("eventlog: %w", err)
	}

	ctx, cancel := context.WithTimeoutCause(ctx, readWait, errReadWait)
	defer cancel()

	answers, m, err := l.beginRead(ctx, workspace, question)
	if err != nil {
		return false, err
	}
	defer func() { _ = answers.Unsubscribe() }() // discards messages that are still on their way

	for ; ; m, err = answers.NextMsgWithContext(ctx) {
		if err != nil {
			return false, l.readError(ctx, workspace, err)
		}

		switch status := m.Header.Get("Status"); status {
		case "":
			seq, err := strconv.ParseUint(lastValue(m.Header, jetstream.SequenceHeader), 10, 64)
			if err != nil {
				return false, unknownEvent("a message without its sequence")
			}
			if err := take(seq, m); err != nil {
				return false, err
			}
		case "204": // end of this response
			return m.Header.Get("Nats-Num-Pending") != "0", nil
		case "404": // no matching message
			return false, nil
		default:
			return false, fmt.Errorf("eventlog: the server answered %s %s to a read", status, m.Header.Get("Description"))
		}
	}
}

// beginRead sends a direct get and returns its first response, with the subscription for the others. The caller
// unsubscribes.
func (l *Log) beginRead(ctx context.Context, workspace string, question []byte) (*nats.Subscription, *nats.Msg, error) {
	for wait := firstReadWait; ; wait *= 2 {
		answers, err := l.nc.SubscribeSync(l.nc.NewRespInbox())
		if err != nil {
			return nil, nil, l.refusalOf(workspace, err)
		}

		if err := l.nc.PublishRequest(bus.LogAPI+".DIRECT.GET."+Stream(workspace), answers.Subject, question); err != nil {
			_ = answers.Unsubscribe()
			return nil, nil, l.refusalOf(workspace, err)
		}

		attempt, cancel := ctx, func() {}
		if bus.InCluster(l.nc) {
			attempt, cancel = context.WithTimeout(ctx, wait)
		}

		first, err := answers.NextMsgWithContext(attempt)
		cancel()

		if err == nil {
			return answers, first, nil
		}

		_ = answers.Unsubscribe()
		if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return nil, nil, l.readError(ctx, workspace, err)
		}
	}
}

var errReadWait = errors.New("the server fell silent")

// readError returns the reason why a read ended early. "No responders" means that the stream does not exist or the
// server is not ready.
func (l *Log) readError(ctx context.Context, workspace string, err error) error {
	if errors.Is(err, nats.ErrNoResponders) {
		if _, e := l.stream(ctx, workspace); errors.Is(e, jetstream.ErrStreamNotFound) {
			return decider.Refuse(CodeNoWorkspace, "workspace", workspace)
		}
	}

	if errors.Is(context.Cause(ctx), errReadWait) {
		err = errReadWait
	}
	if ctx.Err() != nil && err != errReadWait {
		return err // the caller's context ended
	}

	return fmt.Errorf("%w: %w", decider.Refuse(CodeUnavailable, "workspace", workspace), err)
}

// lastValue returns the last value of a header. The server appends its own after any header of the same name that
// was stored with the message.
func lastValue(h nats.Header, name string) string {
	values := h.Values(name)
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

func withSequence(seq uint64, err error) error { return fmt.Errorf("sequence %d: %w", seq, err) }

// stored is a message as the log's leader returns it.
type stored struct {
	Subject string `json:"subject"`
	Seq     uint64 `json:"seq"`
	Data    []byte `json:"data"`
	Header  []byte `json:"hdrs"`
}

// id returns the commit id under which a message was stored.
func (s *stored) id() string {
	h, err := nats.DecodeHeadersMsg(s.Header)
	if err != nil {
		return ""
	}
	return h.Get(jetstream.MsgIDHeader)
}

// equals reports whether the message is exactly this commit.
func (s *stored) equals(p *pending) bool {
	return s.Subject == p.subject && bytes.Equal(s.Data, p.data)
}

// following returns the first message of a commit's aggregate after its guard, nil for none. It asks the leader,
// which has every acknowledged commit.
func (l *Log) following(ctx context.Context, p *pending) (*stored, error) {
	return l.getMessage(ctx, p.workspace, map[string]any{"seq": p.after + 1, "next_by_subj": p.subject})
}

// at returns the message at a sequence, nil for none. It asks the leader.
func (l *Log) at(ctx context.Context, workspace string, seq uint64) (*stored, error) {
	return l.getMessage(ctx, workspace, map[string]any{"seq": seq})
}

func (l *Log) getMessage(ctx context.Context, workspace string, question any) (*stored, error) {
	q, err := json.Marshal(question)
	if err != nil {
		return nil, fmt.Errorf("eventlog: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, ackWait)
	defer cancel()

	message, err := bus.AwaitLeader(ctx, l.nc, func(ctx context.Context) (*stored, error) {
		r, err := l.nc.RequestWithContext(ctx, bus.LogAPI+".STREAM.MSG.GET."+Stream(workspace), q)
		if err != nil {
			return nil, err
		}

		var answer struct {
			Error   *jetstream.APIError `json:"error"`
			Message *stored             `json:"message"`
		}
		if err := json.Unmarshal(r.Data, &answer); err != nil {
			return nil, err
		}
		if answer.Error != nil && answer.Error.ErrorCode != errNoMessage {
			return nil, answer.Error
		}

		return answer.Message, nil
	})
	if err != nil {
		return nil, l.refusalOf(workspace, err)
	}

	return message, nil
}
