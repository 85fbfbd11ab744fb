// Package decidertest tests deciders in the given-when-then style: given these events, a command causes these events or
// is rejected.
//
//	given(&eventv1.ItemProposed{}).When(&commandv1.WithdrawItem{}).Then(&eventv1.ItemWithdrawn{})
//	given().When(&commandv1.WithdrawItem{}).Refused("item/unknown")
//
// When also checks the invariants of every decider: commands and events survive encoding, and Decide modifies neither
// the state nor the command. A failure prints the whole scenario.
//
// Scenarios with several aggregates belong in package aggregate.
package decidertest

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Now is the fixed time that tests use as the current time. Events and commands in a scenario occur then by default.
var Now = time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC)

// Rules holds the two functions of a decider with state S. The zero S is the initial state.
type Rules[S any] struct {
	Decide func(s *S, cmd *commandv1.Command) ([]*eventv1.Event, error)
	Evolve func(s *S, f decider.Fact)
}

// Scenario is a decider with a history of events, to which a test can send a command.
type Scenario[S any] struct {
	t       testing.TB
	rules   Rules[S]
	history []*eventv1.Commit
}

// For starts a given-when-then test scenario for the decider defined by rules. The scenario has no events yet.
func For[S any](t testing.TB, rules Rules[S]) Scenario[S] { return Scenario[S]{t: t, rules: rules} }

// At wraps an event payload in an Event that occurred at the given time instead of Now.
func At(when time.Time, payload proto.Message) *eventv1.Event {
	return eventv1.NewEvent(timestamppb.New(when), payload)
}

// By returns a commit with the given events, attributed to actor.
func By(actor *eventv1.Actor, events ...proto.Message) *eventv1.Commit {
	commit := &eventv1.Commit{Actor: actor}
	for _, event := range events {
		commit.Events = append(commit.Events, toEvent(event))
	}
	return commit
}

// Given returns a copy of the scenario with more events in its history. Each argument becomes one commit. A plain
// payload occurs at Now and has no actor; use At or By to set those.
func (s Scenario[S]) Given(events ...proto.Message) Scenario[S] {
	s.history = append([]*eventv1.Commit{}, s.history...)
	for _, event := range events {
		commit, isCommit := event.(*eventv1.Commit)
		if !isCommit {
			commit = By(nil, event)
		}
		s.history = append(s.history, commit)
	}

	return s
}

func toEvent(payload proto.Message) *eventv1.Event {
	if e, ok := payload.(*eventv1.Event); ok {
		return e
	}
	return At(Now, payload)
}

// Outcome is the result of a command.
type Outcome struct {
	t        testing.TB
	scenario string
	events   []*eventv1.Event
	err      error
}

// State folds the scenario's history into a state. It first encodes and decodes each commit, as the event log does.
func (s Scenario[S]) State() *S {
	s.t.Helper()
	state := new(S)
	for i, commit := range s.history {
		seq := uint64(i + 1)
		commit = roundTrip(s.t, commit)
		commit.Id = fmt.Sprint("c", seq)
		for _, fact := range decider.FactsOf(seq, commit) {
			s.rules.Evolve(state, fact)
		}
	}

	return state
}

// When runs Decide on a command or a command body. It fails the test if Decide modifies the state or the command.
func (s Scenario[S]) When(command proto.Message) Outcome {
	s.t.Helper()

	cmd := roundTrip(s.t, Command(command))
	cmdBefore := proto.CloneOf(cmd)
	state := s.State()
	outcome := Outcome{t: s.t, scenario: s.describe(cmd)}
	outcome.events, outcome.err = s.rules.Decide(state, cmd)

	if diff := Differ(s.State(), state); diff != "" {
		s.t.Fatalf("%sDecide changed the state (-before +after):\n%s", outcome.scenario, diff)
	}
	if diff := Differ(cmdBefore, cmd); diff != "" {
		s.t.Fatalf("%sDecide changed the command (-before +after):\n%s", outcome.scenario, diff)
	}

	for i, e := range outcome.events {
		outcome.events[i] = roundTrip(s.t, e)
	}

	return outcome
}

// Then fails the test unless the command produced exactly the expected events. It ignores an event's timestamp, unless
// the expected event is a full *eventv1.Event, as built by the helper At.
func (outcome Outcome) Then(expected ...proto.Message) {
	outcome.t.Helper()

	if outcome.err != nil {
		outcome.t.Fatalf("%sthe command was refused: %v", outcome.scenario, outcome.err)
	}

	var want []*eventv1.Event
	for i, message := range expected {
		event := toEvent(message)
		_, hasTime := message.(*eventv1.Event)
		if !hasTime && i < len(outcome.events) {
			event.OccurredAt = outcome.events[i].OccurredAt // copy the actual time, so that it always matches
		}
		want = append(want, roundTrip(outcome.t, event))
	}

	if diff := Differ(want, outcome.events); diff != "" {
		outcome.t.Fatalf("%sthe events differ (-want +got):\n%s", outcome.scenario, diff)
	}
}

// Refused fails the test unless the command was rejected with the given code and produced no events.
func (outcome Outcome) Refused(code string) {
	outcome.t.Helper()
	var refusal *decider.Refusal
	switch {
	case outcome.err == nil:
		outcome.t.Fatalf("%sgot %s, want the refusal %s", outcome.scenario, eventNames(outcome.events), code)
	case !errors.As(outcome.err, &refusal) || refusal.Code != code:
		outcome.t.Fatalf("%sgot %v, want the refusal %s", outcome.scenario, outcome.err, code)
	case len(outcome.events) > 0:
		outcome.t.Fatalf("%sgot the refusal %s together with the events %s, want no events",
			outcome.scenario, code, eventNames(outcome.events))
	}
}

// Answer holds the error that a function under test returned, so that the test can check the error's code with Refused.
// Use it for functions other than Decide.
type Answer struct {
	T   testing.TB
	Err error
}

// Refused fails the test unless a.Err is a *decider.Refusal with the given code.
func (a Answer) Refused(code string) {
	a.T.Helper()
	var refusal *decider.Refusal
	if !errors.As(a.Err, &refusal) || refusal.Code != code {
		a.T.Errorf("got the error %v, want the refusal %s", a.Err, code)
	}
}

// Asked builds a test command that is sent by actor. body is the specific request, such as a WithdrawItem.
func Asked(actor *eventv1.Actor, body proto.Message) *commandv1.Command {
	cmd := Command(body)
	cmd.Actor = actor
	return cmd
}

// Command wraps a specific request, such as a WithdrawItem, in the generic Command envelope. If body is already such an
// envelope, it is returned unchanged.
func Command(body proto.Message) *commandv1.Command {
	if cmd, ok := body.(*commandv1.Command); ok {
		return cmd
	}
	return commandv1.NewCommand(body)
}

// Differ returns a readable diff of two values, or "" if they are equal. It compares unexported fields too, and
// compares protobuf messages by content. It skips the struct fields named in ignoredFields, such as caches.
func Differ(want, got any, ignoredFields ...string) string {
	if identical(reflect.ValueOf(want), reflect.ValueOf(got), 0) {
		return ""
	}

	isIgnored := func(p cmp.Path) bool {
		return slices.Contains(ignoredFields, strings.TrimPrefix(p.Last().String(), "."))
	}
	includeUnexported := cmp.Exporter(func(reflect.Type) bool { return true })
	return cmp.Diff(want, got, protocmp.Transform(), includeUnexported, cmp.FilterPath(isIgnored, cmp.Ignore()))
}

func roundTrip[M proto.Message](t testing.TB, m M) M {
	t.Helper()
	raw, err := proto.Marshal(m)
	if err != nil {
		t.Fatalf("encode the protobuf message %v: %v", m, err)
	}

	decoded := m.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(raw, decoded); err != nil {
		t.Fatalf("decode the protobuf message %v after encoding it: %v", m, err)
	}

	return decoded.(M)
}

func (s Scenario[S]) describe(cmd *commandv1.Command) string {
	var b strings.Builder
	b.WriteString("\n")

	for _, c := range s.history {
		for _, e := range c.Events {
			fmt.Fprintf(&b, "given %v %v\n", e, c.Actor)
		}
	}

	fmt.Fprintf(&b, "when  %v\n", cmd)
	return b.String()
}

func eventNames(events []*eventv1.Event) string {
	if len(events) == 0 {
		return "nothing"
	}

	var names []string
	for _, e := range events {
		names = append(names, e.Name())
	}

	return strings.Join(names, ", ")
}

// LatestMinutes names the version of minutes that has every change, for an approval that no change lets lapse.
func LatestMinutes() *commandv1.MinutesRead { return &commandv1.MinutesRead{Sequence: math.MaxUint64} }
