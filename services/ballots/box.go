package ballots

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The JetStream stream BOX stores the encrypted ballots:
//
//	box.<box>.b.<place>   the last ballot of a participant
//	box.<box>.close       the close marker: after it the box accepts no ballots
//
// With each ballot, the writer states the last sequence of this box that it has seen. The server rejects the write
// if there is a newer message. So no ballot can follow the close marker or overwrite an unseen ballot, even with
// several processes.

const (
	stream = "BOX"
	// errCodeNewerMessage is the server's error code for a newer message than the writer expected.
	errCodeNewerMessage = jetstream.JSErrCodeStreamWrongLastSequence
	// attempts is how often a ballot is written when other writers win the race.
	attempts = 20
	// errCodeInProgress is a cluster's error code while an earlier write to the box is not yet stored.
	errCodeInProgress = 10164
	// clusterAckWait is how long a write waits for its acknowledgement in a cluster, whose leader may have failed.
	clusterAckWait = 2 * time.Second
	// clusterRetryPause is the pause before a write that a cluster did not acknowledge is repeated.
	clusterRetryPause = 100 * time.Millisecond
)

type ballotStream struct {
	js     jetstream.JetStream
	stream jetstream.Stream
}

func openBallotStream(ctx context.Context, o Options) (*ballotStream, error) {
	js, err := jetstream.New(o.Box)
	if err != nil {
		return nil, fmt.Errorf("ballots: %w", err)
	}

	if o.TakenOver { // the other machine has checked the settings, which would need the leader of the whole cluster
		s, err := bus.AwaitLeader(ctx, o.Box, func(ctx context.Context) (jetstream.Stream, error) {
			return js.Stream(ctx, stream)
		})
		if err == nil {
			return &ballotStream{js, s}, nil
		}
	}

	// Direct get is off: on a cluster, another replica may not have the last ballot yet.
	config := jetstream.StreamConfig{
		Name: stream, Subjects: []string{"box.>"}, Storage: jetstream.FileStorage, Replicas: max(1, o.Replicas),
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardOld, DenyDelete: true,
	}

	s, err := js.CreateStream(ctx, config)
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		// The operator may choose the number of replicas. The server still refuses other differences.
		if s, err = js.Stream(ctx, stream); err == nil {
			config.Replicas = s.CachedInfo().Config.Replicas
			s, err = js.CreateStream(ctx, config)
		}
	}

	if err != nil {
		return nil, fmt.Errorf("ballots: %w", err)
	}

	return &ballotStream{js, s}, nil
}

// next returns the first message of the subjects from a sequence on.
func (u *ballotStream) next(ctx context.Context, from uint64, subjects string) (*jetstream.RawStreamMsg, error) {
	return bus.AwaitLeader(ctx, u.js.Conn(), func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return u.stream.GetMsg(ctx, from, jetstream.WithGetMsgSubject(subjects))
	})
}

// publish writes a message with a guard. In a cluster it repeats the write until a leader acknowledges or rejects it. If
// an earlier attempt was stored without an acknowledgement, the guard makes the result a conflict.
func (u *ballotStream) publish(
	ctx context.Context, subject string, data []byte, guard jetstream.PublishOpt,
) (*jetstream.PubAck, error) {
	if !bus.InCluster(u.js.Conn()) {
		return u.js.Publish(ctx, subject, data, guard)
	}

	for {
		attempt, cancel := context.WithTimeout(ctx, clusterAckWait)
		ack, err := u.js.Publish(attempt, subject, data, guard, jetstream.WithRetryAttempts(0))
		cancel()
		var api *jetstream.APIError

		inProgress := errors.As(err, &api) && api.ErrorCode == errCodeInProgress
		if !inProgress && !bus.Leaderless(err) && !errors.Is(err, context.DeadlineExceeded) {
			return ack, err
		}

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(clusterRetryPause):
		}
	}
}

// purge deletes the ballots of a finished vote but never deletes the close marker. Without the marker, a process
// that has missed the end would see an empty box and accept a ballot that is never counted.
func (u *ballotStream) purge(ctx context.Context, box string) error {
	if err := u.mark(ctx, box, nil); err != nil {
		return err
	}
	return u.stream.Purge(ctx, jetstream.WithPurgeSubject("box."+box+".b.>"))
}

// mark writes the close marker unless there is one already.
func (u *ballotStream) mark(ctx context.Context, box string, closing []byte) error {
	_, err := u.publish(ctx, "box."+box+".close", closing, jetstream.WithExpectLastSequencePerSubject(0))
	if err != nil && !isConflict(err) {
		return fmt.Errorf("ballots: %w", err)
	}
	return nil
}

// boxes returns the ids of all boxes that contain ballots.
func (u *ballotStream) boxes(ctx context.Context) (ids []string, err error) {
	info, err := bus.AwaitLeader(ctx, u.js.Conn(), func(ctx context.Context) (*jetstream.StreamInfo, error) {
		return u.stream.Info(ctx, jetstream.WithSubjectFilter("box.*.b.*"))
	})
	if err != nil {
		return nil, err
	}

	seen := map[string]bool{}
	for subject := range info.State.Subjects {
		if parts := strings.Split(subject, "."); len(parts) > 2 && !seen[parts[1]] {
			seen[parts[1]] = true
			ids = append(ids, parts[1])
		}
	}

	return ids, nil
}

// box is the in-memory state of one vote: which participants have a ballot, with which receipts, but not their
// choices.
type box struct {
	urn  *ballotStream
	vote *voteKey
	size int

	finishing sync.Mutex // one count at a time; guards waitsSince
	// waitsSince is when the close first waited for the views, zero if it never did.
	waitsSince time.Time
	storing    sync.Mutex // a respondent's answers reach the box and their file in the same order

	mu      sync.Mutex // guards the fields below
	loaded  bool
	last    uint64 // sequence of the last message
	papers  map[string]*ballotsv1.Paper
	closing *commandv1.Command // nil while the box accepts ballots
}

func newBox(u *ballotStream, v *voteKey, size int) *box {
	return &box{urn: u, vote: v, size: size, papers: map[string]*ballotsv1.Paper{}}
}

func (b *box) allSubjects() string  { return "box." + b.vote.box + ".>" }
func (b *box) closeSubject() string { return "box." + b.vote.box + ".close" }

// read reads all messages and passes each decrypted ballot to each. The caller must hold b.mu.
func (b *box) read(ctx context.Context, each func(*ballotsv1.Paper)) error {
	b.reset()
	return b.readNewer(ctx, each)
}

// reset forgets what was read. The caller must hold b.mu.
func (b *box) reset() {
	b.loaded, b.last, b.papers, b.closing = false, 0, map[string]*ballotsv1.Paper{}, nil
}

// readNewer continues after the last message that was read. The caller must hold b.mu.
func (b *box) readNewer(ctx context.Context, each func(*ballotsv1.Paper)) error {
	for {
		m, err := b.urn.next(ctx, b.last+1, b.allSubjects())
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			b.loaded = true
			return nil
		}

		if err != nil {
			return fmt.Errorf("ballots: %w", err)
		}

		if m.Subject == b.closeSubject() {
			closing := &commandv1.Command{}
			if err := proto.Unmarshal(m.Data, closing); err != nil {
				return fmt.Errorf("ballots: %w", err)
			}
			b.last, b.closing = m.Sequence, closing
			continue
		}

		p, err := b.vote.secret.open(m.Data)
		if err != nil {
			return fmt.Errorf("ballots: %w", err)
		}

		each(p)
		b.last, b.papers[p.Participant] = m.Sequence, withoutChoice(p)
	}
}

// withoutChoice returns a copy of p without the choice, for the in-memory state.
func withoutChoice(p *ballotsv1.Paper) *ballotsv1.Paper {
	return &ballotsv1.Paper{Participant: p.Participant, InPerson: p.InPerson, Receipt: p.Receipt, Replaced: p.Replaced, Code: p.Code}
}

// load reads the box unless its state is current. It continues an interrupted read: after a takeover many requests wait
// for the box, and each may have too little time left to read all of it. The caller must hold b.mu.
func (b *box) load(ctx context.Context) error {
	if b.loaded {
		return nil
	}
	return b.readNewer(ctx, func(*ballotsv1.Paper) {})
}

// holds reports whether the participant's current or an earlier ballot has this receipt. The caller must hold b.mu.
func (b *box) holds(participant string, receipt []byte) bool {
	p := b.papers[participant]
	return p != nil && (bytes.Equal(p.Receipt, receipt) || slices.ContainsFunc(p.Replaced, func(r []byte) bool { return bytes.Equal(r, receipt[:replacedBytes]) }))
}

func (b *box) has(ctx context.Context, participant string, receipt []byte) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return err == nil && b.holds(participant, receipt), err
}

// isCurrent reports whether the participant's last ballot has this receipt.
func (b *box) isCurrent(ctx context.Context, participant string, receipt []byte) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return err == nil && bytes.Equal(b.papers[participant].GetReceipt(), receipt), err
}

// respondents returns everyone who has an entry in the box.
func (b *box) respondents(ctx context.Context) ([]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return slices.Collect(maps.Keys(b.papers)), err
}

// usedCode reports whether the participant's current ballot was cast with this paper code.
func (b *box) usedCode(ctx context.Context, participant string, hash []byte) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	was := b.papers[participant].GetCode()
	return err == nil && len(was) > 0 && bytes.HasPrefix(hash, was), err
}

// put stores a ballot. When put returns nil, the ballot is on disk and will be counted unless the participant
// replaces it.
func (b *box) put(ctx context.Context, p *ballotsv1.Paper) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	for range attempts {
		if err := b.load(ctx); err != nil {
			return err
		}
		if b.holds(p.Participant, p.Receipt) {
			return nil
		}
		if b.closing != nil {
			return errOver
		}

		if was := b.papers[p.Participant]; was != nil {
			// a proxy cannot replace a participant's own ballot, nor a paper code one cast while signed in
			if was.InPerson && (!p.InPerson || len(was.Code) == 0 && len(p.Code) > 0) {
				return decider.Refuse("decision/own-ballot", "participant", p.Participant)
			}
			if len(was.Replaced) == maxReplaced {
				return decider.Refuse("ballots/changed-too-often")
			}
			p.Replaced = append(slices.Clone(was.Replaced), was.Receipt[:replacedBytes])
		}

		sealed, err := b.vote.secret.seal(p, b.size)
		if err != nil {
			return err
		}

		ack, err := b.urn.publish(
			ctx, "box."+b.vote.box+".b."+b.vote.secret.ballotKey(p.Participant), sealed,
			jetstream.WithExpectLastSequenceForSubject(b.last, b.allSubjects()),
		)
		if err == nil {
			b.last, b.papers[p.Participant] = ack.Sequence, withoutChoice(p)
			crashPoint("ballot")
			return nil
		}

		b.loaded = false // after any error, read the box again before relying on its state
		if !isConflict(err) {
			return fmt.Errorf("ballots: %w", err)
		}

		b.reset() // the stream may also have lost messages
	}

	return decider.Refuse("eventlog/conflict")
}

func isConflict(err error) bool {
	var refused jetstream.JetStreamError
	return errors.As(err, &refused) && refused.APIError() != nil && refused.APIError().ErrorCode == errCodeNewerMessage
}

// writeMarker writes the close marker with the command that closes the vote, unless there is a marker already.
func (b *box) writeMarker(ctx context.Context, closing *commandv1.Command) error {
	data, err := marshal(closing)
	if err != nil {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.loaded = false
	return b.urn.mark(ctx, b.vote.box, data)
}

func (b *box) isClosed(ctx context.Context) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return b.closing != nil, err
}

// readClosed returns the ballots of a closed box, in no meaningful order, and the command that closes the vote.
func (b *box) readClosed(ctx context.Context) (papers []*ballotsv1.Paper, closing *commandv1.Command, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if err := b.read(ctx, func(p *ballotsv1.Paper) { papers = append(papers, p) }); err != nil {
		return nil, nil, err
	}
	if b.closing == nil || b.closing.Of == nil {
		return nil, nil, errOver // not closed, or cancelled
	}

	return papers, proto.CloneOf(b.closing), nil
}

func (b *box) turnout(ctx context.Context, participants []string) (*ballotsv1.TurnoutResponse, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if err := b.load(ctx); err != nil {
		return nil, err
	}

	answer := &ballotsv1.TurnoutResponse{Ballots: uint32(len(b.papers))}
	for _, who := range participants {
		answer.Receipts = append(answer.Receipts, hex.EncodeToString(b.papers[who].GetReceipt()))
	}

	return answer, nil
}
