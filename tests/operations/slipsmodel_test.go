package operations

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	. "tavolo/tests/systemtest"
)

// The model of what Tavolo has confirmed, and its comparison with what a running Tavolo shows.

// thing is a text, a file, an account, a follower or a wish.
type thing struct {
	name string
	read func(*reading) string
	// gone is its value after an erasure.
	gone string
	// inAccounts is set if a restore takes it from the newest backup, whichever record it restores.
	inAccounts bool
	// needsSeat is set if a restore ends it, unless both the record and the accounts have its person.
	needsSeat bool
}

type change struct {
	thing *thing
	value string
	force changeForce
}

// changeForce says what a restore of an earlier backup does to a change.
type changeForce int

const (
	lostByRestore changeForce = iota
	mayOutlastRestore
	outlastsRestore
)

// snapshot is the model at one moment.
type snapshot struct {
	values      map[*thing]string
	changeCount int
}

type model struct {
	values map[*thing]string
	// changes is never rewound, because erasures outlast every restore.
	changes []change
}

// expectation has the values that each thing may have.
type expectation map[*thing][]string

func (m *model) set(t *thing, value string, force changeForce) *thing {
	m.values[t] = value
	m.changes = append(m.changes, change{t, value, force})
	return t
}

func (m *model) snapshot() snapshot { return snapshot{maps.Clone(m.values), len(m.changes)} }

func (m *model) present() expectation { return m.afterRestore(m.snapshot(), m.snapshot()) }

func (m *model) afterRestore(chosen, newest snapshot) expectation {
	want := expectation{}
	for t := range chosen.values {
		want[t] = m.valuesSince(chosen, t)
	}
	for t := range newest.values {
		if t.inAccounts {
			want[t] = m.valuesSince(newest, t)
		}
	}
	for t := range want {
		_, isInRecord := chosen.values[t]
		if _, isInAccounts := newest.values[t]; t.needsSeat && !(isInRecord && isInAccounts) {
			delete(want, t)
		}
	}
	return want
}

func (m *model) valuesSince(backup snapshot, t *thing) []string {
	values := []string{backup.values[t]}
	for _, c := range m.changes[backup.changeCount:] {
		switch {
		case c.thing != t:
		case c.force == outlastsRestore:
			values = []string{c.value}
		case c.force == mayOutlastRestore:
			values = append(values, c.value)
		}
	}
	return values
}

// continueFrom makes what a restore brought back the present state.
func (m *model) continueFrom(restored map[*thing]string) {
	for t, value := range restored {
		if earlier, isKnown := m.values[t]; !isKnown || earlier != value {
			m.set(t, value, mayOutlastRestore)
		}
	}
	m.values = restored
}

// reading is one pass over all things, in which each query is sent once.
type reading struct {
	*runningMeeting
	responses map[sentQuery]proto.Message
}

type sentQuery struct {
	client  *http.Client
	request string
}

func (m *runningMeeting) newReading() *reading { return &reading{m, map[sentQuery]proto.Message{}} }

func query[Response proto.Message](r *reading, client *http.Client, request proto.Message) Response {
	r.t.Helper()
	key := sentQuery{client, fmt.Sprintf("%T %v", request, request)}
	if r.responses[key] == nil {
		r.responses[key] = r.send(client, request)
	}
	return r.responses[key].(Response)
}

// findText returns the text that begins with a marker, wherever the operator's response to a query has it.
func (r *reading) findText(request proto.Message, marker string) string {
	response := protojson.Format(query[proto.Message](r, r.operator, request))
	return regexp.MustCompile(marker + `[^"]*`).FindString(response)
}

// compare returns the value of each thing once all are as wanted. The views and the clerk may need a moment.
func (m *runningMeeting) compare(what string, want expectation) map[*thing]string {
	m.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(PollPause) {
		got, r := map[*thing]string{}, m.newReading()
		var problems []string
		for t, values := range want {
			if got[t] = t.read(r); !slices.Contains(values, got[t]) {
				problems = append(problems, fmt.Sprintf("%s: got %q, want one of %q", t.name, got[t], values))
			}
		}

		if len(problems) == 0 {
			return got
		}
		if time.Now().After(deadline) {
			slices.Sort(problems)
			m.t.Fatalf("%s:\n%s", what, strings.Join(problems, "\n"))
		}
	}
}

// check fails unless the running Tavolo has everything that it confirmed, and nothing that it erased.
func (m *runningMeeting) check() {
	m.t.Helper()
	m.compare("the running Tavolo", m.present())
}
