package aggregate_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// testLedger is an in-memory workspace in place of ledger and log.
type testLedger struct {
	seq        uint64
	aggregates map[aggregate.Key]*aggregate.Aggregate
	log        map[aggregate.Key][][]byte // the bytes of every commit
	actor      *eventv1.Actor             // the actor of the last command
	// isEarlierVersion makes commits as versions up to 1.1.0 did.
	isEarlierVersion bool
	method           uint32
}

func newTestLedger() *testLedger {
	return &testLedger{aggregates: map[aggregate.Key]*aggregate.Aggregate{}, log: map[aggregate.Key][][]byte{}}
}

func (ledger *testLedger) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if ledger.aggregates[k] == nil {
		ledger.aggregates[k] = aggregate.New(k)
	}
	return ledger.aggregates[k], nil
}

func (ledger *testLedger) clone() *testLedger {
	c := &testLedger{seq: ledger.seq, aggregates: maps.Clone(ledger.aggregates), log: maps.Clone(ledger.log), actor: ledger.actor}
	for key, a := range c.aggregates {
		c.aggregates[key] = a.Clone()
	}

	for key, commits := range c.log {
		c.log[key] = slices.Clip(commits)
	}

	return c
}

// takeBackLast gets the sequence of the decision's last commit when it is sent.
var takeBackLast = &commandv1.TakeBackStep{Workspace: "dsm", Decision: d1}

func (ledger *testLedger) decide(cmd *commandv1.Command) (aggregate.Key, []*eventv1.Event, error) {
	_, key, err := aggregate.TargetOf(cmd)
	if err != nil {
		return key, nil, err
	}
	a, _ := ledger.load(key)
	if proto.Equal(cmd.GetTakeBackStep(), takeBackLast) {
		cmd = proto.CloneOf(cmd)
		cmd.GetTakeBackStep().Sequence = a.Seq
	}
	events, err := aggregate.Decide(a, cmd, ledger.load, decidertest.Now)
	return key, events, err
}

func (ledger *testLedger) execute(cmd *commandv1.Command) error {
	key, events, err := ledger.decide(cmd)
	if err != nil || len(events) == 0 {
		return err
	}

	if ledger.actor, ledger.method = cmd.Actor, cmd.Method(); ledger.isEarlierVersion {
		ledger.method = 0
	}
	a, _ := ledger.load(key)
	besides, err := aggregate.SideEffects(a, cmd, events, ledger.load, decidertest.Now)
	if err != nil {
		return err
	}

	for _, b := range append([]aggregate.SideEffect{{Key: key, Events: events}}, besides...) {
		if err := ledger.append(b.Key, b.Events); err != nil {
			return err
		}
	}

	return nil
}

func (ledger *testLedger) append(key aggregate.Key, events []*eventv1.Event) error {
	a, _ := ledger.load(key)
	ledger.seq++

	raw, err := proto.Marshal(&eventv1.Commit{Id: commitID(ledger.seq), Version: a.Version + 1, Actor: ledger.actor, Method: ledger.method, RecordedAt: timestamppb.New(decidertest.Now), Events: events})
	if err != nil {
		return err
	}

	c := &eventv1.Commit{}
	if err := proto.Unmarshal(raw, c); err != nil {
		return err
	}

	ledger.log[key] = append(ledger.log[key], raw)
	return a.Apply(ledger.seq, c)
}

func commitID(seq uint64) string { return fmt.Sprint("c", seq) }

// outcome is the result of a command, for assertions.
type outcome struct {
	t   *testing.T
	err error
}

func (ledger *testLedger) when(t *testing.T, body proto.Message) outcome {
	t.Helper()
	return outcome{t, ledger.execute(decidertest.Command(body))}
}

// Accepted fails the test if the command was refused.
func (o outcome) Accepted() {
	o.t.Helper()
	if o.err != nil {
		o.t.Fatalf("the command was refused with %v, want it accepted", o.err)
	}
}

// Refused fails the test unless the command was refused with this code.
func (o outcome) Refused(code string) {
	o.t.Helper()
	if decider.CodeOf(o.err) != code {
		o.t.Fatalf("want refused %s, got %v", code, o.err)
	}
}
