// Package decider defines the structure of all rule-enforcing parts of Tavolo: a pure function decides which
// events a command causes in a state, and another folds the events into the next state. Both use no clock, no
// randomness, no input and no output; time and identity are arguments.
//
//	command ──► Decide(state, command) ──► events ──► Evolve(state, event) ──► state
//
// A Refusal rejects a command: it has a stable code for programs and arguments for the sentence that people read
// (package catalogue has the sentences, in Italian and English). A refused command has no effect.
//
// Package eventlog stores events; package policy decides who may send a command.
package decider

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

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

// Telling sets the arguments that only the sentence contains.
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

	main, _, _ := strings.Cut(lang, "-")
	for name, value := range r.Told {
		if name, in, _ := strings.Cut(name, "@"); in == "" || in == main {
			args[name] = value
		}
	}

	return args
}

// Refuse returns a Refusal. Arguments are pairs: name, value, name, value.
func Refuse(code string, pairs ...string) *Refusal {
	r := &Refusal{Code: code}
	for p := range slices.Chunk(pairs, 2) {
		if r.Args == nil {
			r.Args = map[string]string{}
		}
		r.Args[p[0]] = p[1]
	}

	return r
}

// Error returns the code and its arguments, for logs. People read the catalogue's sentence instead.
func (r *Refusal) Error() string {
	if len(r.Args) == 0 {
		return r.Code
	}

	var names []string
	for n := range r.Args {
		names = append(names, n)
	}

	slices.Sort(names)
	var b strings.Builder
	b.WriteString(r.Code)

	for _, n := range names {
		b.WriteString(" " + n + "=" + r.Args[n])
	}

	return b.String()
}

// Is makes errors.Is compare refusals by code.
func (r *Refusal) Is(target error) bool {
	t, ok := target.(*Refusal)
	return ok && t.Code == r.Code
}

// CodeOf returns the code of a Refusal anywhere in the chain of err, or "".
func CodeOf(err error) string {
	var r *Refusal
	if errors.As(err, &r) {
		return r.Code
	}
	return ""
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
	facts, at := make([]Fact, len(c.Events)), time.Time{}
	if c.RecordedAt != nil {
		at = c.RecordedAt.AsTime()
	}

	for i, e := range c.Events {
		facts[i] = Fact{Seq: seq, Commit: c.Id, Actor: c.Actor, Event: e, RecordedAt: at}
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
func Keys(all ...*eventv1.Sealed) (keys [][]byte) {
	for _, s := range all {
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
