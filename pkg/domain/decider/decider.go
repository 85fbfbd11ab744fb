// Package decider defines the structure that all of Tavolo's business rules share. One pure function decides which
// events a command causes in a state, and another folds the events into the next state. Neither uses a clock,
// randomness or I/O; times and identities are passed as arguments.
//
//	command ──► Decide(state, command) ──► events ──► Evolve(state, event) ──► state
//
// A Refusal is the error that rejects a command. It has a stable code for programs, and arguments for the translated
// message that users read (see package catalogue). A rejected command has no effect.
//
// Package eventlog stores the events, and the gateway's package access decides who may send a command.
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

// Refusal is an error with a stable code and a translatable message. It is used to reject commands and other requests.
type Refusal struct {
	// Code has the form area/reason, such as decision/not-open. It is part of the API: never rename or reuse it.
	Code string
	// Args fill the message's placeholders. They are logged, so they may hold only ids, codes and numbers.
	Args map[string]string
	// Told holds the message arguments that must never be logged, such as texts that users wrote. They are told only to
	// the sender of the command. A key such as "problems@it" applies only in the language after the "@".
	Told map[string]string
}

// WithPrivateArgs sets the refusal's private message arguments (r.Told) and returns r. They are told to the sender of
// the command, but never logged. pairs alternates names and values.
func (r *Refusal) WithPrivateArgs(pairs ...string) *Refusal {
	r.Told = pairsToMap(pairs)
	return r
}

// ArgsIn returns all arguments for the refusal's message in the given language. It combines the loggable arguments
// (r.Args) with the private ones, which are told only to the sender (r.Told).
func (r *Refusal) ArgsIn(lang string) map[string]string {
	args := maps.Clone(r.Args)
	if args == nil {
		args = map[string]string{}
	}

	baseLang, _, _ := strings.Cut(lang, "-")
	for key, value := range r.Told {
		name, onlyInLang, _ := strings.Cut(key, "@") // a key such as "problems@it" applies to one language
		if onlyInLang == "" || onlyInLang == baseLang {
			args[name] = value
		}
	}

	return args
}

// Refuse returns a Refusal with the given code. pairs are the message arguments as alternating names and values.
func Refuse(code string, pairs ...string) *Refusal {
	return &Refusal{Code: code, Args: pairsToMap(pairs)}
}

func pairsToMap(pairs []string) map[string]string {
	if len(pairs) == 0 {
		return nil
	}
	valueByName := map[string]string{}
	for pair := range slices.Chunk(pairs, 2) {
		valueByName[pair[0]] = pair[1]
	}
	return valueByName
}

// Error returns the code and Args, for logs. Users see the translated message from package catalogue instead.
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

// Events wraps each payload message in an Event that occurred at the given time.
func Events(at *timestamppb.Timestamp, payloads ...proto.Message) (events []*eventv1.Event) {
	for _, payload := range payloads {
		events = append(events, eventv1.NewEvent(at, payload))
	}
	return events
}

// Emitter returns a function that converts a command handler's result, one event payload or an error, to the result of
// Decide. The event gets the given time. A nil payload gives no events: the command is accepted but changes nothing.
func Emitter(at *timestamppb.Timestamp) func(payload proto.Message, err error) ([]*eventv1.Event, error) {
	return func(payload proto.Message, err error) ([]*eventv1.Event, error) {
		if err != nil || payload == nil {
			return nil, err
		}
		return Events(at, payload), nil
	}
}

// Fact is an event together with the metadata of the commit that stores it. An event that is not stored yet has no
// commit, so its Seq and Commit are zero.
type Fact struct {
	// Seq is the sequence of the commit in the workspace's log.
	Seq uint64
	// Commit is the id of the commit.
	Commit string
	// Actor is the person or service that sent the command, nil if not recorded.
	Actor *eventv1.Actor
	Event *eventv1.Event
	// RecordedAt is when the commit was stored, or the zero time if that is unknown.
	RecordedAt time.Time
	// PredatesWordings is true if version 1.8.0 or an earlier one stored the commit. Those versions published a vote's
	// question in place of its text.
	PredatesWordings bool
}

// feedRulesWithWordings is the first value of Commit.FeedRules under which the text of a vote is published.
const feedRulesWithWordings = 3

// FactsOf returns the events of a commit, each with the commit's metadata.
func FactsOf(seq uint64, c *eventv1.Commit) []Fact {
	var recordedAt time.Time
	if c.RecordedAt != nil {
		recordedAt = c.RecordedAt.AsTime()
	}

	facts := make([]Fact, len(c.Events))
	for i, e := range c.Events {
		facts[i] = Fact{Seq: seq, Commit: c.Id, Actor: c.Actor, Event: e, RecordedAt: recordedAt}
		facts[i].PredatesWordings = c.RecordedAt != nil && c.FeedRules < feedRulesWithWordings
	}

	return facts
}

// Words points to one encrypted text that a user wrote, such as a name or a comment in the event log. It holds no
// plaintext, only the data for decrypting the text and for deciding whether it may be shown.
type Words struct {
	// Commit is the id of the event log commit in which the encrypted text is stored.
	Commit string
	// Field is the name of the event's protobuf field that holds the encrypted text, such as "title". The encryption
	// authenticates Field and Commit, so both are needed for decryption.
	Field string
	// Sealed is the encrypted text itself: the ciphertext and the id of its key.
	Sealed *eventv1.Sealed
	// Of is the author of the encrypted text, as a participant id. The author can object to the text being shown. Of is
	// empty for a text that belongs to the whole group.
	Of string
	// Hidden is true if the facilitator has hidden the text from everyone.
	Hidden bool
}

// Author returns the id of the text's author, or "" if the text belongs to the whole group.
func (w Words) Author() string { return w.Of }

// By returns a copy of the encrypted text w that is attributed to the given author.
func (w Words) By(authorID string) Words {
	w.Of = authorID
	return w
}

// Keys returns the ids of the keys that encrypt the texts. Destroying these keys makes the texts unreadable.
func Keys(texts ...*eventv1.Sealed) (keys [][]byte) {
	for _, text := range texts {
		if len(text.GetKeyId()) > 0 {
			keys = append(keys, text.KeyId)
		}
	}
	return keys
}

// SealedText wraps an encrypted text of this event together with the commit id and field name, which decryption needs.
func (f Fact) SealedText(fieldName string, ciphertext *eventv1.Sealed) Words {
	return Words{Commit: f.Commit, Field: fieldName, Sealed: ciphertext}
}
