package ledger

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	errNotACommand = decider.Refuse("command/unreadable")
	errConflict    = decider.Refuse(eventlog.CodeConflict)
)

// attempts is how often the ledger decides a command when other writers win the race, before it returns the
// conflict.
const attempts = 7

// pause waits before a further attempt. The first follows at once. In a cluster the server that responds to reads may lag
// behind the one that refused the append, by a moment, or by a second after it has restarted.
func pause(ctx context.Context, try int) {
	if try == 1 {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(firstPause << (try - 2)):
	}
}

const firstPause = 25 * time.Millisecond

// batchMax bounds a batch: the commands of a large minutes file. The log appends up to 1,000 commits atomically and
// more in chunks of 1,000. After a crash between two chunks, importing the file again appends the missing ones.
const batchMax = 20_000

const schema = 1

// Handle decides a batch of commands of one workspace and appends the resulting commits, all or nothing (see
// batchMax).
func (l *Ledger) Handle(ctx context.Context, batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
	ws, keys, err := check(batch)
	if err != nil {
		return nil, err
	}

	if len(batch.Commands) == 1 && !aggregate.Spreads(batch.Commands[0]) && keys[0].Kind != aggregate.Workspace {
		if err := l.checkDiskSpace(); err != nil {
			return nil, err
		}
		queued := newQueuedCommand(ctx, batch.Commands[0])
		l.enqueue(aggregateRef{ws, keys[0]}, queued)
		return queued.result()
	}

	return l.handleBatch(ctx, ws, batch, keys)
}

// handleBatch decides and appends a batch under the locks of all aggregates that it concerns.
func (l *Ledger) handleBatch(
	ctx context.Context, ws string, batch *commandv1.CommandBatch, keys []aggregate.Key,
) (*commandv1.Receipt, error) {
	together, err := l.relatedAggregates(ctx, ws, batch, keys)
	if err != nil {
		return nil, err
	}

	names := make([]string, len(together))
	for i, k := range together {
		names[i] = lockKey(ws, k)
	}

	slices.Sort(names)
	if err := l.checkDiskSpace(); err != nil {
		return nil, err
	}
	defer l.writing.lock(slices.Compact(names))()

	for try, first := 1, true; ; try, first = try+1, false {
		receipt, err := l.decideAndAppend(ctx, ws, batch, keys, first)

		// When another ledger has already accepted this command, the log reports its id as reused. Deciding again
		// on a fresh fold returns the first receipt.
		again := errors.Is(err, errConflict) || decider.CodeOf(err) == eventlog.CodeIDReused
		if !again || try == attempts {
			return receipt, err
		}

		pause(ctx, try)
		if len(batch.Commands) == 1 && !aggregate.Spreads(batch.Commands[0]) { // its queue waits meanwhile
			if l.catchUp(ctx, aggregateRef{ws, keys[0]}) {
				try = 0
			}
			continue
		}

		l.cache.evict(ws, together)
		// another ledger may have opened a vote meanwhile
		if together, err = l.relatedAggregates(ctx, ws, batch, keys); err != nil {
			return nil, err
		}

		l.cache.evict(ws, together)
	}
}

func lockKey(ws string, k aggregate.Key) string { return ws + "/" + string(k.Kind) + "/" + k.ID }

// relatedAggregates returns the aggregates that a batch addresses, and those that its commands also read or change.
func (l *Ledger) relatedAggregates(
	ctx context.Context, ws string, batch *commandv1.CommandBatch, keys []aggregate.Key,
) ([]aggregate.Key, error) {
	all := slices.Clone(keys)
	for i, cmd := range batch.Commands {
		more, err := aggregate.Together(keys[i], cmd, func(k aggregate.Key) (*aggregate.Aggregate, error) { return l.fold(ctx, ws, k) })
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}

	return all, nil
}

// decideAndAppend decides every command on a trial fold and appends all commits at once. With hopeful set, it
// assumes without reading the log that the aggregate of a creating command is new; the append fails if it is not.
func (l *Ledger) decideAndAppend(ctx context.Context, ws string, batch *commandv1.CommandBatch, keys []aggregate.Key, hopeful bool) (*commandv1.Receipt, error) {
	trial, seen := map[aggregate.Key]*aggregate.Aggregate{}, map[aggregate.Key]uint64{}
	load := func(k aggregate.Key) (*aggregate.Aggregate, error) {
		if a := trial[k]; a != nil {
			return a, nil
		}
		a, err := l.fold(ctx, ws, k)
		if err == nil {
			seen[k] = a.Seq
		}
		return a, err
	}

	now, done, err := l.times.begin(ws, l.clock, func() (time.Time, error) { return l.log.Recorded(ctx, ws) })
	if err != nil {
		return nil, err
	}
	defer done()

	var pending []eventlog.Pending
	record := func(a *aggregate.Aggregate, cmd *commandv1.Command, id, causation string, events []*eventv1.Event) error {
		if trial[a.Key] == nil {
			a = a.Clone()
			trial[a.Key] = a
		}
		commit := commitOf(a, cmd, id, causation, events)
		after := a.Seq
		pending = append(pending, eventlog.Pending{Commit: commit, After: after})
		return a.Apply(after, commit) // the log assigns the sequence later: the next commit expects the same predecessor
	}

	receipt := &commandv1.Receipt{}
	for i, cmd := range batch.Commands {
		if hopeful && createsAggregate(cmd) && trial[keys[i]] == nil && l.cache.get(ws, keys[i]) == nil {
			l.cache.put(ws, keys[i], aggregate.New(keys[i]))
		}

		a, err := load(keys[i])
		if err != nil {
			return nil, err
		}

		if seq, already := a.Holds(cmd.Id); already {
			through, err := l.lastSequence(ctx, ws, cmd, seq)
			if err != nil {
				return nil, err
			}
			receipt.Sequence = max(receipt.Sequence, through)
			receipt.AwaitsAnswer = cmp.Or(commitAwaitsAnswer(a, seq), receipt.AwaitsAnswer)
			continue
		}

		events, err := aggregate.Decide(a, cmd, load, now)
		if len(events) == 0 && hopeful && len(batch.Commands) == 1 && l.evictStaleFolds(ctx, ws, seen) {
			return nil, errConflict
		}
		if err != nil {
			return nil, withCommandIndex(err, i)
		}

		if len(events) == 0 {
			receipt.Sequence = max(receipt.Sequence, a.Seq)
			continue
		}

		receipt.AwaitsAnswer = cmp.Or(awaitsAnswer(events), receipt.AwaitsAnswer)
		besides, err := aggregate.Besides(a, cmd, events, load, now)
		if err != nil {
			return nil, withCommandIndex(err, i)
		}

		if err := record(a, cmd, cmd.Id, cmd.Causation, events); err != nil {
			return nil, err
		}

		for n, b := range besides {
			other, err := load(b.Key)
			if err != nil {
				return nil, err
			}
			if err := record(other, cmd, cmd.Id+"-"+strconv.Itoa(n+1), cmd.Id, b.Events); err != nil {
				return nil, err
			}
		}
	}

	if len(pending) == 0 {
		return receipt, nil
	}

	if batch.Commands[0].GetFoundWorkspace() != nil {
		if err := l.log.Create(ctx, ws); err != nil {
			return nil, err
		}
	}

	for _, p := range pending {
		p.Commit.RecordedAt = timestamppb.New(now)
	}

	last, err := l.append(ctx, ws, pending)
	if err != nil {
		return nil, err
	}

	l.cache.applyBatch(ws, pending, last)
	receipt.Sequence, receipt.Commits = max(receipt.Sequence, last), uint32(len(pending))
	return receipt, nil
}

// lastSequence returns the sequence of the last commit that a repeated command made. Its commits to other aggregates
// directly follow the first one; a client that reads at an earlier sequence could miss them.
func (l *Ledger) lastSequence(ctx context.Context, ws string, cmd *commandv1.Command, seq uint64) (uint64, error) {
	if !aggregate.Spreads(cmd) {
		return seq, nil
	}

	for r, err := range l.log.Read(ctx, ws, seq+1, 0) {
		if err != nil {
			return 0, err
		}
		if !strings.HasPrefix(r.Commit.Id, cmd.Id+"-") {
			break
		}
		seq = r.Seq
	}

	return seq, nil
}

// awaitsAnswer returns true if the events propose a settlement, which a participant must answer first, and nil
// otherwise.
func awaitsAnswer(events []*eventv1.Event) *bool {
	if slices.ContainsFunc(events, func(e *eventv1.Event) bool { return e.GetSettlementProposed() != nil }) {
		return proto.Bool(true)
	}
	return nil
}

// commitAwaitsAnswer does the same as proposes for a stored commit.
func commitAwaitsAnswer(a *aggregate.Aggregate, seq uint64) *bool {
	if a.Decision != nil && a.Decision.Proposes(seq) {
		return proto.Bool(true)
	}
	return nil
}

// evictStaleFolds evicts folds to which another ledger has appended meanwhile, and reports whether there were any. On
// such a fold a command may be refused wrongly, or seem to change nothing. The log cannot detect that, because nothing is
// appended. A fold that cannot be checked counts as stale.
func (l *Ledger) evictStaleFolds(ctx context.Context, ws string, seen map[aggregate.Key]uint64) (any bool) {
	for k, seq := range seen {
		newer, err := l.log.LoadLatest(ctx, ws, string(k.Kind), k.ID, seq)
		if len(newer) > 0 || err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace {
			l.cache.evict(ws, []aggregate.Key{k})
			any = true
		}
	}

	return any
}

// createsAggregate reports whether a command can only be the first of its aggregate.
func createsAggregate(cmd *commandv1.Command) bool {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_PrepareSession, *commandv1.Command_ProposeItem, *commandv1.Command_OpenQuestionnaire:
		return true
	case *commandv1.Command_PoseDecision:
		return !c.PoseDecision.Reword
	}
	return false
}

func (l *Ledger) append(ctx context.Context, ws string, pending []eventlog.Pending) (uint64, error) {
	if len(pending) == 1 {
		return l.log.Append(ctx, ws, pending[0].Commit, pending[0].After)
	}
	return l.log.AppendAll(ctx, ws, pending)
}

// fold returns the current fold of an aggregate, from the cache or from the log.
func (l *Ledger) fold(ctx context.Context, ws string, k aggregate.Key) (*aggregate.Aggregate, error) {
	if a := l.cache.get(ws, k); a != nil {
		return a, nil
	}

	a := aggregate.New(k)
	commits, err := l.log.LoadLatest(ctx, ws, string(k.Kind), k.ID, 0)
	if err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace {
		return nil, err
	}

	for _, r := range commits {
		if err := a.Apply(r.Seq, r.Commit); err != nil {
			return nil, err
		}
	}

	l.cache.put(ws, k, a)
	return a, nil
}

// check refuses a batch that is empty, too large, of several workspaces, without ids, or with an unencrypted text.
func check(batch *commandv1.CommandBatch) (ws string, keys []aggregate.Key, err error) {
	if len(batch.Commands) == 0 {
		return "", nil, decider.Refuse("command/empty")
	}
	if len(batch.Commands) > batchMax {
		return "", nil, decider.Refuse("command/too-many", "count", strconv.Itoa(len(batch.Commands)), "most", strconv.Itoa(batchMax))
	}

	keys = make([]aggregate.Key, len(batch.Commands))
	for i, cmd := range batch.Commands {
		if len(cmd.Id) < 16 || len(cmd.Id) > 64 {
			return "", nil, withCommandIndex(decider.Refuse("command/without-id"), i)
		}

		// The ballots service stores these: the log would reveal who voted or answered what.
		if cmd.GetCastSecretBallot() != nil || cmd.GetSubmitSecretAnswers() != nil || cmd.GetSubmitInfluence() != nil {
			return "", nil, withCommandIndex(decider.Refuse("command/not-for-the-log"), i)
		}

		of, key, err := aggregate.Of(cmd)
		if err != nil {
			return "", nil, withCommandIndex(err, i)
		}

		if ws == "" {
			ws = of
		}
		if of != ws {
			return "", nil, withCommandIndex(decider.Refuse("command/of-another-workspace"), i)
		}
		if hasClearText(cmd.ProtoReflect()) {
			return "", nil, withCommandIndex(decider.Refuse("command/text-in-clear"), i)
		}

		keys[i] = key
	}

	return ws, keys, nil
}

var textName = (&commandv1.Text{}).ProtoReflect().Descriptor().FullName()

// hasClearText reports whether the command contains an unencrypted text. The log stores sealed texts only.
func hasClearText(m protoreflect.Message) bool {
	if m.Descriptor().FullName() == textName {
		t, ok := m.Interface().(*commandv1.Text)
		return ok && t.GetSealed() == nil
	}

	found := false
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				found = found || hasClearText(v.List().Get(i).Message())
			}
		default:
			found = found || hasClearText(v.Message())
		}
		return !found
	})

	return found
}

// withCommandIndex adds the index of the command in its batch to a refusal, counted from 0.
func withCommandIndex(err error, i int) error {
	var r *decider.Refusal
	if !errors.As(err, &r) {
		return err
	}

	with := &decider.Refusal{Code: r.Code, Args: map[string]string{"command": strconv.Itoa(i)}}
	for k, v := range r.Args {
		with.Args[k] = v
	}

	return with
}
