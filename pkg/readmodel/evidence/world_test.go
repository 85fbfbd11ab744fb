package evidence_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// testWorkspace is a workspace in memory that takes minutes as commands through the deciders and returns records.
type testWorkspace struct {
	t          *testing.T
	aggregates map[aggregate.Key]*aggregate.Aggregate
	log        []logEntry
	// recordedAt is when commits are stored; zero leaves it out.
	recordedAt time.Time
	// actor gives the commands; nil leaves it out.
	actor *eventv1.Actor
	// prepare changes each command before it is decided; it may be nil.
	prepare func(*commandv1.Command)
	// withSideEffects also records what a command changes in other aggregates.
	withSideEffects bool
}

type logEntry struct {
	key    aggregate.Key
	commit *eventv1.Commit
}

func newTestWorkspace(t *testing.T) *testWorkspace {
	return &testWorkspace{t: t, aggregates: map[aggregate.Key]*aggregate.Aggregate{}}
}

func (w *testWorkspace) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if w.aggregates[k] == nil {
		w.aggregates[k] = aggregate.New(k)
	}
	return w.aggregates[k], nil
}

func (w *testWorkspace) execute(cmd *commandv1.Command) {
	w.t.Helper()

	if w.actor != nil {
		cmd.Actor = w.actor
	}
	if w.prepare != nil {
		w.prepare(cmd)
	}

	_, key, err := aggregate.TargetOf(cmd)
	if err != nil {
		w.t.Fatal(err)
	}

	a, _ := w.load(key)
	now := time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)
	events, err := aggregate.Decide(a, cmd, w.load, now)
	if err != nil {
		w.t.Fatalf("decide %T: %v", cmd.Of, err)
	}

	if len(events) == 0 {
		return
	}

	var effects []aggregate.SideEffect
	if w.withSideEffects {
		if effects, err = aggregate.SideEffects(a, cmd, events, w.load, now); err != nil {
			w.t.Fatal(err)
		}
	}

	w.commit(key, cmd.Actor, events)
	for _, effect := range effects {
		w.commit(effect.Key, cmd.Actor, effect.Events)
	}
}

func (w *testWorkspace) commit(key aggregate.Key, actor *eventv1.Actor, events []*eventv1.Event) {
	a, _ := w.load(key)
	c := &eventv1.Commit{Id: fmt.Sprint("c", len(w.log)+1), Version: a.Version + 1, Actor: actor, Events: events}
	if !w.recordedAt.IsZero() {
		c.RecordedAt = timestamppb.New(w.recordedAt)
	}

	w.log = append(w.log, logEntry{key, c})
	if err := a.Apply(uint64(len(w.log)), c); err != nil {
		w.t.Fatal(err)
	}
}

// importMinutes records a session from minutes, with its ids as pseudonyms. Sessions of one initiative must be
// recorded one after another.
func (w *testWorkspace) importMinutes(text string) {
	w.t.Helper()

	f, err := minutesfile.Parse("test.yaml", []byte(text))
	if err != nil {
		w.t.Fatalf("parse minutes:\n%s\n%v", text, err)
	}

	ids := map[string]string{"": ""}
	for _, p := range f.Participants {
		ids[p.ID] = p.ID
	}

	before := &minutesfile.Record{WorkspaceID: f.Department.ID, InitiativeID: f.Initiative.ID, SessionID: f.Session.ID}
	for k, a := range w.aggregates {
		switch {
		case k.Kind == aggregate.Workspace:
			before.Workspace = a.Workspace
		case k.Kind == aggregate.Initiative && k.ID == f.Initiative.ID:
			before.Initiative = a.Initiative
		case k.Kind == aggregate.Session && k.ID == f.Initiative.ID+":"+f.Session.ID && a.Version > 0:
			before.Session = a.Session
		case k.Kind == aggregate.Decision && a.Version > 0 && strings.HasPrefix(k.ID, f.Initiative.ID+":"+f.Session.ID+":"):
			before.Decisions = append(before.Decisions, minutesfile.DecisionRecord{ID: k.ID, State: a.Decision})
		case k.Kind == aggregate.Item && a.Version > 0:
			before.Items = append(before.Items, minutesfile.ItemRecord{ID: k.ID, State: a.Item})
		}
	}

	for _, s := range minutesfile.Steps(f, before.Recorded(func(decider.Words) string { return "" }), ids) {
		w.execute(s.Command)
	}
}

func (w *testWorkspace) asOf(instant time.Time) (*evidencetest.Record, *evidencetest.Timeline) {
	folds, timeline := map[aggregate.Key]*aggregate.Aggregate{}, &evidencetest.Timeline{}
	for n, l := range w.log {
		if folds[l.key] == nil {
			folds[l.key] = aggregate.New(l.key)
		}

		for _, e := range l.commit.Events {
			if !e.OccurredAt.AsTime().After(instant) {
				fact := decider.Fact{Seq: uint64(n + 1), Commit: l.commit.Id, Actor: l.commit.Actor, Event: proto.CloneOf(e)}
				if l.commit.RecordedAt != nil {
					fact.RecordedAt = l.commit.RecordedAt.AsTime()
				}
				folds[l.key].Evolve(fact)
				timeline.Note(l.key, fact)
			}
		}
	}

	var list []*aggregate.Aggregate
	for _, a := range folds {
		list = append(list, a)
	}

	return evidencetest.NewRecord("dsm", instant, list), timeline
}

func (w *testWorkspace) record() *evidencetest.Record {
	record, _ := w.asOf(endOfYear)
	return record
}

var anyTime time.Time

var endOfYear = time.Date(2026, 12, 31, 0, 0, 0, 0, time.UTC)

func day(text string) time.Time {
	t, err := time.Parse(time.DateTime, text+" 16:00:00")
	if err != nil {
		panic(err)
	}
	return t
}

// meeting writes the minutes of one session of an initiative on strategic planning. It lists the people by id (u1 a
// user, f1 family, s1 a PSW, p1 a professional, dir the director; a star marks employees of the department) and the
// items in the format of a minutes file.
func meeting(date, kind, people string, items ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "format: tavolo-minutes/1\ndepartment: {id: dsm, region: Umbria}\ninitiative: {id: csm, scope: strategic_planning, stage: design}\n")
	fmt.Fprintf(&b, "session: {id: s%s, kind: %s, opened_at: %sT16:00:00Z, closed_at: %sT18:00:00Z}\nparticipants:\n", date, kind, date, date)

	for id := range strings.FieldsSeq(people) {
		bareID := strings.TrimSuffix(id, "*")
		fmt.Fprintf(&b, "  - {id: %s, constituency: %s, employed_by_department: %v}\n", bareID, constituency(bareID), bareID != id)
	}

	b.WriteString("items:\n")
	for _, i := range items {
		b.WriteString("  - " + strings.ReplaceAll(strings.TrimSpace(i), "\n", "\n    ") + "\n")
	}

	return b.String()
}

func constituency(id string) string {
	if id == "dir" {
		return "director"
	}
	return map[byte]string{'u': "user", 'f': "family", 's': "psw", 'p': "professional"}[id[0]]
}

// vote writes an item with a decision. Ballots are given as "u1:for p1:against"; an id alone is a voter without a
// ballot.
func vote(item, decision, charter, ballots, extra string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "id: %s\n", item)

	if !strings.HasPrefix(extra, "acts") && extra != "" {
		b.WriteString(extra + "\n")
	}

	fmt.Fprintf(&b, "decision:\n  id: %s\n  charter: {%s}\n  electorate:\n", decision, charter)
	for entry := range strings.FieldsSeq(ballots) {
		id, ballot, voted := strings.Cut(entry, ":")
		switch {
		case !voted:
			fmt.Fprintf(&b, "    - {participant: %s, standing: binding_vote, present: false}\n", id)
		case ballot == "informed", ballot == "consulted":
			fmt.Fprintf(&b, "    - {participant: %s, standing: %s}\n", id, ballot)
		default:
			fmt.Fprintf(&b, "    - {participant: %s, standing: binding_vote, ballot: %s}\n", id, ballot)
		}
	}

	if strings.HasPrefix(extra, "acts") {
		b.WriteString("  " + strings.ReplaceAll(extra, "\n", "\n  ") + "\n")
	}

	return b.String()
}

const majority = "rule: {method: majority}"

func decisionID(session, decision string) string { return "csm:s" + session + ":" + decision }
