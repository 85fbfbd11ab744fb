package role_test

import (
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// recordedAt is when all events are recorded and, by default, read.
var recordedAt = time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)

// testLedger is a workspace in memory that takes minutes as commands and returns cases. It replaces the ledger and the
// views, which use storage.
type testLedger struct {
	t          rapid.TB
	aggregates map[aggregate.Key]*aggregate.Aggregate
	log        []storedCommit
}

// storedCommit is one stored commit.
type storedCommit struct {
	key aggregate.Key
	raw []byte
}

func record(t rapid.TB, f *minutesfile.File) *testLedger {
	t.Helper()
	ledger := &testLedger{t: t, aggregates: map[aggregate.Key]*aggregate.Aggregate{}}
	ids := map[string]string{"": ""}
	for _, p := range f.Participants {
		ids[p.ID] = p.ID
	}

	for _, s := range minutesfile.Steps(f, &minutesfile.Recorded{}, ids) {
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		if err := ledger.execute(s.Command); err != nil {
			t.Fatalf("%s: %v", s.Path, err)
		}
	}

	return ledger
}

func (ledger *testLedger) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if ledger.aggregates[k] == nil {
		ledger.aggregates[k] = aggregate.New(k)
	}
	return ledger.aggregates[k], nil
}

func (ledger *testLedger) execute(cmd *commandv1.Command) error {
	_, key, err := aggregate.TargetOf(cmd)
	if err != nil {
		return err
	}

	a, _ := ledger.load(key)
	events, err := aggregate.Decide(a, cmd, ledger.load, recordedAt)
	if err != nil || len(events) == 0 {
		return err
	}

	seq := uint64(len(ledger.log) + 1)
	raw, err := proto.Marshal(&eventv1.Commit{Id: fmt.Sprint("c", seq), Version: a.Version + 1, Actor: cmd.Actor, Events: events})
	if err != nil {
		return err
	}

	ledger.log = append(ledger.log, storedCommit{key, raw})
	return a.Apply(seq, ledger.commit(len(ledger.log)-1))
}

func (ledger *testLedger) mustExecute(body proto.Message) {
	ledger.t.Helper()
	if err := ledger.execute(decidertest.Command(body)); err != nil {
		ledger.t.Fatalf("%v: %v", body, err)
	}
}

func (ledger *testLedger) commit(index int) *eventv1.Commit {
	c := &eventv1.Commit{}
	if err := proto.Unmarshal(ledger.log[index].raw, c); err != nil {
		ledger.t.Fatalf("commit %d: %v", index+1, err)
	}
	return c
}

// asOf folds the stored events up to an instant. It returns the cases of the decisions closed by then, by their own
// ids.
func (ledger *testLedger) asOf(instant time.Time) map[string]*role.Case {
	folds := map[aggregate.Key]*aggregate.Aggregate{}
	for n, stored := range ledger.log {
		if folds[stored.key] == nil {
			folds[stored.key] = aggregate.New(stored.key)
		}
		c := ledger.commit(n)
		for _, e := range c.Events {
			if !e.OccurredAt.AsTime().After(instant) {
				folds[stored.key].Evolve(decider.Fact{Seq: uint64(n + 1), Commit: c.Id, Actor: c.Actor, Event: e})
			}
		}
	}

	cases := map[string]*role.Case{}
	for k, a := range folds {
		if k.Kind != aggregate.Decision || a.Decision.Phase != decision.Closed {
			continue
		}

		_, sessionID, id := decision.Split(k.ID)
		var agendaItem *item.State
		var meeting *session.State

		if fold := folds[aggregate.Key{Kind: aggregate.Item, ID: a.Decision.Item}]; fold != nil {
			agendaItem = fold.Item
		}
		if fold := folds[aggregate.Key{Kind: aggregate.Session, ID: sessionID}]; fold != nil {
			meeting = fold.Session
		}

		cases[id] = role.NewCase(a.Decision, agendaItem, meeting, instant)
	}

	return cases
}

func (ledger *testLedger) caseAt(instant time.Time) *role.Case { return ledger.asOf(instant)["d1"] }

func judgeByParty(c *role.Case) map[string]role.Judgement {
	byParty := map[string]role.Judgement{}
	for _, j := range role.Judge(c) {
		byParty[j.Who] = j
	}
	return byParty
}

const (
	openedAtText = "2026-03-05T16:00:00+01:00"
	closedAtText = "2026-03-05T18:00:00+01:00"
	d1           = "csm:s1:d1"
)

// meetingYAML writes minutes with one item and one decision. It lists people by id: u1 is a user, f1 a family member, s1
// a PSW, p1 a professional, dir the director, a1 an association, and x1 declared no constituency. A star marks
// employees of the department.
func meetingYAML(people, item string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "format: tavolo-minutes/1\ndepartment: {id: dsm}\ninitiative: {id: csm}\nsession: {id: s1, opened_at: %s, closed_at: %s}\nparticipants:\n", openedAtText, closedAtText)

	for id := range strings.FieldsSeq(people) {
		plain := strings.TrimSuffix(id, "*")
		fmt.Fprintf(&b, "  - {id: %s", plain)
		if code := constituency(plain); code != "" {
			fmt.Fprintf(&b, ", constituency: %s", code)
		}
		if plain != id {
			b.WriteString(", employed_by_department: true")
		}
		b.WriteString("}\n")
	}

	fmt.Fprintf(&b, "items:\n  - id: i1\n%s", indent(item, "    "))
	return b.String()
}

func constituency(id string) string {
	if id == "dir" {
		return "director"
	}
	return map[byte]string{'u': "user", 'f': "family", 's': "psw", 'p': "professional", 'a': "association", 'm': "institution"}[id[0]]
}

func indent(text, prefix string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		b.WriteString(prefix + line + "\n")
	}
	return b.String()
}

func parseMinutes(t rapid.TB, text string) *minutesfile.File {
	t.Helper()
	f, err := minutesfile.Parse("test.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return f
}
