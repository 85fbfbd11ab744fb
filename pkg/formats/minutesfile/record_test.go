package minutesfile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// reporter is a test or one run of a property test.
type reporter interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// testRecord is a record in memory.
type testRecord struct {
	t          reporter
	aggregates map[aggregate.Key]*aggregate.Aggregate
	seq        uint64
	events     []*eventv1.Event
	// isFileCurrent makes recorded answer for a file that has the current version.
	isFileCurrent bool
}

func newTestRecord(t reporter) *testRecord {
	return &testRecord{t: t, aggregates: map[aggregate.Key]*aggregate.Aggregate{}}
}

func (record *testRecord) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if record.aggregates[k] == nil {
		record.aggregates[k] = aggregate.New(k)
	}
	return record.aggregates[k], nil
}

// execute decides commands and folds their events, one minute apart.
func (record *testRecord) execute(commands ...*commandv1.Command) {
	record.t.Helper()

	for _, c := range commands {
		_, key, err := aggregate.TargetOf(c)
		if err != nil {
			record.t.Fatal(err)
		}

		a, _ := record.load(key)
		record.seq++

		events, err := aggregate.Decide(a, c, record.load, opening.Add(time.Duration(record.seq)*time.Minute))
		if err != nil || len(events) == 0 {
			record.t.Fatalf("Decide(%v) = %v, %v; want events", c, events, err)
		}

		if err := a.Apply(record.seq, &eventv1.Commit{Id: fmt.Sprint("c", record.seq), Version: a.Version + 1, Actor: c.Actor, Events: events}); err != nil {
			record.t.Fatal(err)
		}
		record.events = append(record.events, events...)
	}
}

func (record *testRecord) run(bodies ...proto.Message) {
	record.t.Helper()
	for _, b := range bodies {
		record.execute(decidertest.Command(b))
	}
}

func (record *testRecord) snapshot() *minutesfile.Record {
	get := func(kind aggregate.Kind, id string) *aggregate.Aggregate {
		a, _ := record.load(aggregate.Key{Kind: kind, ID: id})
		return a
	}

	r := &minutesfile.Record{WorkspaceID: "dsm", InitiativeID: "csm", SessionID: "s1", Workspace: get(aggregate.Workspace, "dsm").Workspace,
		Initiative: get(aggregate.Initiative, "csm").Initiative, Session: get(aggregate.Session, "csm:s1").Session}
	for _, id := range []string{"csm:i1", "csm:i2"} {
		if i := get(aggregate.Item, id).Item; i.Phase != item.Unknown {
			r.Items = append(r.Items, minutesfile.ItemRecord{ID: id, State: i})
		}
	}

	if len(r.Items) > 0 {
		closed, _ := aggregate.ClosedSources(r.Items[0].State, r.Initiative, record.load, opening)
		r.Sources = map[string][]minutesfile.SourceRecord{}
		for _, s := range closed {
			r.Sources["csm:i1"] = append(r.Sources["csm:i1"], minutesfile.SourceRecord{
				People: s.People, Title: s.Title(), ClosedAt: s.ClosedAt, Result: s.Questionnaire,
			})
		}
	}

	r.Decisions = []minutesfile.DecisionRecord{{ID: "csm:s1:d1", State: get(aggregate.Decision, "csm:s1:d1").Decision}}
	return r
}

func (record *testRecord) roles() map[string]string {
	r := record.snapshot()
	roles := map[string]string{}
	for _, j := range role.Judge(role.NewCase(r.Decisions[0].State, r.Items[0].State, r.Session, r.Decisions[0].ClosedAt)) {
		roles[j.Who] = fmt.Sprint(j.Role, " R", j.Rule, " ", j.Reason)
	}
	return roles
}

// decrypt returns the clear text of a text that seal has processed.
func decrypt(w decider.Words) string { return string(w.Sealed.GetCiphertext()) }

func sealedText(s string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{Ciphertext: []byte(s)}}}
}

// seal replaces every clear text of a command by a sealed one, as the gateway does. It does not encrypt.
func seal(m protoreflect.Message) {
	if t, isText := m.Interface().(*commandv1.Text); isText {
		if clearForm, isClear := t.Form.(*commandv1.Text_Clear); isClear {
			t.Form = sealedText(clearForm.Clear).Form
		}
		return
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				seal(v.List().Get(i).Message())
			}
		default:
			seal(v.Message())
		}
		return true
	})
}

// typicalSession is a typical session: contributions with and without words, advice that is accepted and then taken up, an
// amendment and a vote.
func typicalSession(t *testing.T) *testRecord {
	record := newTestRecord(t)
	record.run(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"})
	enrol, seat := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	for id, code := range map[string]string{"u1": "user", "u2": "user", "p1": "professional"} {
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: sealedText(id), Name: sealedText("Name of " + id), Constituency: code})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: id})
	}

	give := func(who string) *commandv1.GiveFloor {
		return &commandv1.GiveFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: who}
	}

	contribute := func(c *commandv1.Contribution) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{c}}
	}

	const advice, proposal, statement = eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT
	record.run(enrol, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1", StartsAt: timestamppb.New(opening)}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}, seat,
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: sealedText("bus")}, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
		// Contribution 1, later classified as advice.
		give("u1"),
		&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u1", Seconds: 40},
		// Contribution 2, which never gets words.
		give("u2"),
		&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u2", Seconds: 20},
		&commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1", Kind: advice, Text: sealedText("a bus at night")},
		// Contribution 3.
		contribute(&commandv1.Contribution{
			By: "p1", Kind: statement, Text: sealedText("agreed"), Answers: 1, Reply: eventv1.Reply_REPLY_ACCEPTED,
		}),
		// Contribution 4.
		contribute(&commandv1.Contribution{By: "p1", Kind: proposal, Text: sealedText("a bus until two"), TakesUp: 1}),
		// Contribution 5.
		contribute(&commandv1.Contribution{By: "u2", Kind: proposal, Text: sealedText("until three"), Amends: 4}),
		&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_DEFER,
			Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}}}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: []*eventv1.Elector{
			{Participant: "p1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1}, {Participant: "u1", Standing: eventv1.Standing_STANDING_CONSULTED, Present: true, Weight: 1}}},
		&commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1", Ballots: []*eventv1.BallotCast{{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

	return record
}

func writeAndParse(t reporter, f *minutesfile.File) (*minutesfile.File, string) {
	t.Helper()
	encoded := minutesfile.JSON(f)
	reread, err := minutesfile.Parse("export.json", encoded)
	if err != nil {
		t.Fatalf("Parse of the export: %v\n%s", err, encoded)
	}

	return reread, string(encoded)
}

func idsAsPseudonyms(f *minutesfile.File) map[string]string {
	pseudonyms := map[string]string{}
	for _, p := range f.Participants {
		pseudonyms[p.ID] = p.ID
	}
	return pseudonyms
}

func rolesAfterImport(t reporter, f *minutesfile.File) map[string]string {
	t.Helper()
	return importFile(t, f).roles()
}

func importFile(t reporter, f *minutesfile.File) *testRecord {
	t.Helper()
	record := newTestRecord(t)
	for _, s := range minutesfile.Steps(f, &minutesfile.Recorded{}, idsAsPseudonyms(f)) {
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		seal(s.Command.ProtoReflect())
		record.execute(s.Command)
	}

	return record
}

func TestExportKeepsContributionsWithoutWords(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	f, _ := writeAndParse(t, record.snapshot().File(decrypt))

	want := []minutesfile.Contribution{
		{By: "u1", Kind: "advice", Seconds: 40, Text: "a bus at night"},
		{By: "u2", Kind: "statement", Seconds: 20},
		{By: "p1", Kind: "statement", Text: "agreed", Answers: 1, Reply: "accepted"},
		{By: "p1", Kind: "proposal", Text: "a bus until two"}, // it takes up 1, which 3 has answered
		{By: "u2", Kind: "proposal", Text: "until three", Answers: 4},
	}
	if diff := decidertest.Differ(want, f.Items[0].Contributions); diff != "" {
		t.Errorf("exported contributions (-want +got):\n%s", diff)
	}
	if got, want := rolesAfterImport(t, f), record.roles(); decidertest.Differ(want, got) != "" || !strings.Contains(want["u1"], string(role.AdviceAdopted)) {
		t.Errorf("roles after import = %v, want the recorded %v, with u1's advice adopted", got, want)
	}
}

func TestExportOmitsRefusedNamesAndWords(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	before := record.roles()

	state := func(who, consent string, given bool) *commandv1.StateConsents {
		return &commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: who, Consents: []*eventv1.ConsentStated{{Consent: consent, Given: given}}}
	}

	record.run(state("u1", "words_in_minutes", true), state("u1", "words_in_minutes", false), state("u1", "name_in_minutes", false),
		state("u2", "name_in_minutes", false), state("u2", "name_in_minutes", true), state("p1", "research", false))
	f, raw := writeAndParse(t, record.snapshot().File(decrypt))
	for words, wantPresent := range map[string]bool{"Name of u1": false, "a bus at night": false, "Name of u2": true, "until three": true, "Name of p1": true, "a bus until two": true} {
		if strings.Contains(raw, words) != wantPresent {
			t.Errorf("export contains %q = %v, want %v\n%s", words, !wantPresent, wantPresent, raw)
		}
	}

	if c := f.Items[0].Contributions[0]; c.By != "u1" || c.Seconds != 40 || c.Kind != "advice" {
		t.Errorf("first contribution = %+v, want u1's advice of 40 seconds", c)
	}

	got := rolesAfterImport(t, f)
	if diff := decidertest.Differ(before, got); diff != "" || len(got) == 0 {
		t.Errorf("roles after import (-want +got):\n%s", diff)
	}
	if forComparison := record.snapshot().Recorded(decrypt).Session; forComparison.Items[0].Contributions[0].Text != "a bus at night" {
		t.Errorf("Recorded has the contribution %+v, want its refused words too", forComparison.Items[0].Contributions[0])
	}
}

// Importing an exported file again changes nothing.
func TestImportOfAnExportChangesNothing(t *testing.T) {
	t.Parallel()
	record := typicalSession(t)
	f, _ := writeAndParse(t, record.snapshot().File(decrypt))
	checkNoSteps(t, "the export", f, record.snapshot().Recorded(decrypt))
}

func checkNoSteps(t *testing.T, name string, f *minutesfile.File, recorded *minutesfile.Recorded) {
	t.Helper()
	if steps := minutesfile.Steps(f, recorded, idsAsPseudonyms(f)); len(steps) != 0 {
		t.Errorf("Steps for %s = %v, want none", name, steps)
	}
}

func (record *testRecord) recorded() *minutesfile.Recorded {
	record.t.Helper()

	wire, err := json.Marshal(record.snapshot().Recorded(decrypt))
	recorded := &minutesfile.Recorded{}
	if err = errors.Join(err, json.Unmarshal(wire, recorded)); err != nil {
		record.t.Fatalf("encode and decode Recorded: %v\n%s", err, wire)
	}
	if record.isFileCurrent {
		recorded.MarkCurrent()
	}

	return recorded
}

// An older or newer file does not restore words that were withdrawn, hidden or refused.
func TestWordsTakenBackStayAwayWhateverAFileSays(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	earlier, _ := writeAndParse(t, record.snapshot().File(decrypt))
	record.run(&commandv1.WithdrawContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1"},
		&commandv1.HideContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 5, Reason: sealedText("why")},
		&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: "p1", Consents: []*eventv1.ConsentStated{{Consent: "words_in_minutes"}}})

	if len(earlier.Items[0].Contributions) < 3 || earlier.Items[0].Contributions[0].Text == "" {
		t.Fatalf("contributions of the earlier file = %+v, want three or more, with words", earlier.Items[0].Contributions)
	}

	decryptVisible := func(w decider.Words) string { // as the views show words
		if w.Hidden || w.Of == "p1" {
			return ""
		}
		return decrypt(w)
	}

	later, raw := writeAndParse(t, record.snapshot().File(decryptVisible))
	for _, words := range []string{"a bus at night", "until three", "agreed"} {
		if strings.Contains(raw, words) {
			t.Errorf("the export contains %q, want it omitted", words)
		}
	}

	for name, f := range map[string]*minutesfile.File{"earlier": earlier, "later": later} {
		checkNoSteps(t, "the "+name+" file", f, record.snapshot().Recorded(decrypt))
	}
}

// Words corrected in the record stay: an older file does not restore the previous ones, and the response counts
// them.
func TestCorrectedWordsOutliveAnOlderFile(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)

	earlier, _ := writeAndParse(t, record.snapshot().File(decrypt))
	if n := minutesfile.CountIgnoredTexts(earlier, record.snapshot().Recorded(decrypt)); n != 0 {
		t.Errorf("Kept before a correction = %d, want 0", n)
	}

	record.run(&commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1", Text: sealedText("a bus on Sunday")})
	checkNoSteps(t, "the earlier file", earlier, record.recorded())
	if got := minutesfile.CountIgnoredTexts(earlier, record.recorded()); got != 1 {
		t.Errorf("Kept after a correction = %d, want 1", got)
	}
}
