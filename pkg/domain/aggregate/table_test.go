package aggregate_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// table is an in-memory workspace in place of ledger and log.
type table struct {
	seq uint64
	all map[aggregate.Key]*aggregate.Aggregate
	log map[aggregate.Key][][]byte // the bytes of every commit
	by  *eventv1.Actor             // the actor of the last command
}

func newTable() *table {
	return &table{all: map[aggregate.Key]*aggregate.Aggregate{}, log: map[aggregate.Key][][]byte{}}
}

func (x *table) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if x.all[k] == nil {
		x.all[k] = aggregate.New(k)
	}
	return x.all[k], nil
}

// clone returns a copy that commands can change without changing x.
func (x *table) clone() *table {
	c := &table{seq: x.seq, all: maps.Clone(x.all), log: maps.Clone(x.log), by: x.by}
	for key, a := range c.all {
		c.all[key] = a.Clone()
	}

	for key, commits := range c.log {
		c.log[key] = slices.Clip(commits)
	}

	return c
}

// decide returns the events of a command without applying them.
func (x *table) decide(cmd *commandv1.Command) (aggregate.Key, []*eventv1.Event, error) {
	_, key, err := aggregate.Of(cmd)
	if err != nil {
		return key, nil, err
	}
	a, _ := x.load(key)
	events, err := aggregate.Decide(a, cmd, x.load, decidertest.Now)
	return key, events, err
}

// do decides a command and applies its events.
func (x *table) do(cmd *commandv1.Command) error {
	key, events, err := x.decide(cmd)
	if err != nil || len(events) == 0 {
		return err
	}

	x.by = cmd.Actor
	a, _ := x.load(key)
	besides, err := aggregate.Besides(a, cmd, events, x.load, decidertest.Now)
	if err != nil {
		return err
	}

	for _, b := range append([]aggregate.Beside{{Key: key, Events: events}}, besides...) {
		if err := x.append(b.Key, b.Events); err != nil {
			return err
		}
	}

	return nil
}

func (x *table) append(key aggregate.Key, events []*eventv1.Event) error {
	a, _ := x.load(key)
	x.seq++

	raw, err := proto.Marshal(&eventv1.Commit{Id: fmt.Sprint("c", x.seq), Version: a.Version + 1, Actor: x.by, RecordedAt: timestamppb.New(decidertest.Now), Events: events})
	if err != nil {
		return err
	}

	c := &eventv1.Commit{}
	if err := proto.Unmarshal(raw, c); err != nil {
		return err
	}

	x.log[key] = append(x.log[key], raw)
	return a.Apply(x.seq, c)
}

// outcome is the result of a command, for assertions.
type outcome struct {
	t   *testing.T
	err error
}

// when executes a command with the given body.
func (x *table) when(t *testing.T, body proto.Message) outcome {
	t.Helper()
	return outcome{t, x.do(decidertest.Command(body))}
}

// Accepted fails the test if the command was refused.
func (o outcome) Accepted() {
	o.t.Helper()
	if o.err != nil {
		o.t.Fatalf("refused: %v", o.err)
	}
}

// Refused fails the test unless the command was refused with this code.
func (o outcome) Refused(code string) {
	o.t.Helper()
	if decider.CodeOf(o.err) != code {
		o.t.Fatalf("want refused %s, got %v", code, o.err)
	}
}
