// Package decider defines the structure of all rule-enforcing parts of Tavolo: a pure function decides which
// events a command causes in a state, and another folds the events into the next state. Both use no clock, no
// randomness, no input and no output; time and identity are arguments.
//
//	command ──► Decide(state, command) ──► events ──► Evolve(state, event) ──► state
//
// A Refusal rejects a command: it has a stable code for programs and arguments for the sentence that people read
// (package catalogue has the sentences, in Italian and English). A refused command has no effect.
//
// Package eventlog stores events; the gateway's package access decides who may send a command.
package decider

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Refusal is the error with which a command is rejected.
type Refusal struct {
	// Code is stable API in the form area/reason, for example decision/not-open. It is never renamed or reused.
	Code string
	// Args fill in the sentence of the code. They contain only ids, codes and numbers, never names or free text,
	// because refusals are logged.
	Args map[string]string
	// Told holds arguments for the sentence only, such as texts that people wrote. They are shown to the person
	// who sent the command and never logged. The name "problems@it" provides "problems" in Italian.
	Told map[string]string
}

// Telling sets Told from pairs of name and value, and returns r.
func (r *Refusal) Telling(pairs ...string) *Refusal {
	r.Told = Refuse("", pairs...).Args
	return r
}

// ArgsIn returns the arguments for the sentence in a language.
func (r *Refusal) ArgsIn(lang string) map[string]string {
	args := maps.Clone(r.Args)
	if args == nil {
		args = map[string]string{}
	}

	baseLang, _, _ := strings.Cut(lang, "-")
	for key, value := range r.Told {
		name, language, _ := strings.Cut(key, "@")
		if language == "" || language == baseLang {
			args[name] = value
		}
	}

	return args
}

// Refuse returns a Refusal. Arguments are pairs: name, value, name, value.
func Refuse(code string, pairs ...string) *Refusal {
	refusal := &Refusal{Code: code}
	for pair := range slices.Chunk(pairs, 2) {
		if refusal.Args == nil {
			refusal.Args = map[string]string{}
		}
		refusal.Args[pair[0]] = pair[1]
	}

	return refusal
}

// Error returns the code and its arguments, for logs. People read the catalogue's sentence instead.
func (r *Refusal) Error() string {
	var text strings.Builder
	text.WriteString(r.Code)
	for _, name := range slices.Sorted(maps.Keys(r.Args)) {
		text.WriteString(" " + name + "=" + r.Args[name])
	}

	return text.String()
}

// Is makes errors.Is compare refusals by code.
func (r *Refusal) Is(target error) bool {
	t, ok := target.(*Refusal)
	return ok && t.Code == r.Code
}

// CodeOf returns the code of a Refusal anywhere in the chain of err, or "".
func CodeOf(err error) string {
	if r, ok := errors.AsType[*Refusal](err); ok {
		return r.Code
	}
	return ""
}

// Events returns an event for each fact, all at the same time.
func Events(at *timestamppb.Timestamp, facts ...proto.Message) []*eventv1.Event {
	events := make([]*eventv1.Event, len(facts))
	for i, fact := range facts {
		events[i] = eventv1.NewEvent(at, fact)
	}
	return events
}

// Emitter returns a function that turns the result of a rule with at most one fact into the result of Decide. A nil
// fact means that the command is accepted and changes nothing.
func Emitter(at *timestamppb.Timestamp) func(fact proto.Message, err error) ([]*eventv1.Event, error) {
	return func(fact proto.Message, err error) ([]*eventv1.Event, error) {
		if err != nil || fact == nil {
			return nil, err
		}
		return Events(at, fact), nil
	}
}

// Fact is an event with its position in the log and its actor. Seq and Commit are empty while the command is still
// being decided.
type Fact struct {
	// Seq is the sequence of the commit in the workspace's log.
	Seq uint64
	// Commit is the id of the commit.
	Commit string
	// Actor is the person or service that sent the command, nil if not recorded.
	Actor *eventv1.Actor
	Event *eventv1.Event
	// RecordedAt is when the commit was stored. Zero: not known.
	RecordedAt time.Time
}

// FactsOf returns the events of a commit, each with the commit's metadata.
func FactsOf(seq uint64, c *eventv1.Commit) []Fact {
	var recordedAt time.Time
	if c.RecordedAt != nil {
		recordedAt = c.RecordedAt.AsTime()
	}

	facts := make([]Fact, len(c.Events))
	for i, e := range c.Events {
		facts[i] = Fact{Seq: seq, Commit: c.Id, Actor: c.Actor, Event: e, RecordedAt: recordedAt}
	}

	return facts
}

// Words identifies an encrypted text by its position in the log, which is needed to decrypt it, and says whether
// it may be shown.
type Words struct {
	Commit string
	Field  string
	Sealed *eventv1.Sealed
	// Of is the pseudonym of the text's author. The text is shown unless the author objects. Empty for texts of
	// the whole group.
	Of string
	// Hidden means that the facilitator has hidden the text from everyone.
	Hidden bool
}

// By returns w with the given author.
func (w Words) By(participant string) Words {
	w.Of = participant
	return w
}

// Keys returns the ids of the keys that must be destroyed to make the texts unreadable.
func Keys(texts ...*eventv1.Sealed) (keys [][]byte) {
	for _, s := range texts {
		if len(s.GetKeyId()) > 0 {
			keys = append(keys, s.KeyId)
		}
	}
	return keys
}

// Words returns the position of an encrypted field of the fact.
func (f Fact) Words(field string, sealed *eventv1.Sealed) Words {
	return Words{Commit: f.Commit, Field: field, Sealed: sealed}
}
