package minutes_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// reporter is a test or one run of a property test.
type reporter interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// held is a record in memory.
type held struct {
	t   reporter
	all map[aggregate.Key]*aggregate.Aggregate
	seq uint64
}

func newHeld(t reporter) *held { return &held{t: t, all: map[aggregate.Key]*aggregate.Aggregate{}} }

func (h *held) load(k aggregate.Key) (*aggregate.Aggregate, error) {
	if h.all[k] == nil {
		h.all[k] = aggregate.New(k)
	}
	return h.all[k], nil
}

// do decides commands and folds their events, one minute apart.
func (h *held) do(commands ...*commandv1.Command) {
	h.t.Helper()

	for _, c := range commands {
		_, key, err := aggregate.Of(c)
		if err != nil {
			h.t.Fatal(err)
		}

		a, _ := h.load(key)
		h.seq++

		events, err := aggregate.Decide(a, c, h.load, opening.Add(time.Duration(h.seq)*time.Minute))
		if err != nil || len(events) == 0 {
			h.t.Fatalf("%v gives %v, %v", c, events, err)
		}

		if err := a.Apply(h.seq, &eventv1.Commit{Id: fmt.Sprint("c", h.seq), Version: a.Version + 1, Actor: c.Actor, Events: events}); err != nil {
			h.t.Fatal(err)
		}
	}
}

func (h *held) asked(bodies ...proto.Message) {
	h.t.Helper()
	for _, b := range bodies {
		h.do(decidertest.Command(b))
	}
}

func (h *held) record() *minutes.Record {
	get := func(kind aggregate.Kind, id string) *aggregate.Aggregate {
		a, _ := h.load(aggregate.Key{Kind: kind, ID: id})
		return a
	}

	r := &minutes.Record{WorkspaceID: "dsm", InitiativeID: "csm", SessionID: "s1", Workspace: get(aggregate.Workspace, "dsm").Workspace,
		Initiative: get(aggregate.Initiative, "csm").Initiative, Session: get(aggregate.Session, "csm:s1").Session}
	for _, id := range []string{"csm:i1", "csm:i2"} {
		if i := get(aggregate.Item, id).Item; i.Phase != item.Unknown {
			r.Items = append(r.Items, minutes.ItemRecord{ID: id, State: i})
		}
	}

	if len(r.Items) > 0 {
		closed, _ := aggregate.ClosedSources(r.Items[0].State, r.Initiative, h.load, opening)
		r.Sources = map[string][]minutes.SourceRecord{}
		for _, s := range closed {
			r.Sources["csm:i1"] = append(r.Sources["csm:i1"], minutes.SourceRecord{
				People: s.People, Title: s.Title(), ClosedAt: s.ClosedAt, Result: s.Questionnaire,
			})
		}
	}

	r.Decisions = []minutes.DecisionRecord{{ID: "csm:s1:d1", State: get(aggregate.Decision, "csm:s1:d1").Decision}}
	return r
}

// roles returns everyone's role, rule and reason.
func (h *held) roles() map[string]string {
	r := h.record()
	by := map[string]string{}
	for _, j := range role.Judge(role.NewCase(r.Decisions[0].State, r.Items[0].State, r.Session, r.Decisions[0].ClosedAt)) {
		by[j.Who] = fmt.Sprint(j.Role, " R", j.Rule, " ", j.Reason)
	}
	return by
}

// opened returns the clear text of a text that seal has processed.
func opened(w decider.Words) string { return string(w.Sealed.GetCiphertext()) }

func text(s string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{Ciphertext: []byte(s)}}}
}

// seal replaces every clear text of a command by a sealed one, as the gateway does. It does not encrypt.
func seal(m protoreflect.Message) {
	if t, is := m.Interface().(*commandv1.Text); is {
		if clear, typed := t.Form.(*commandv1.Text_Clear); typed {
			t.Form = text(clear.Clear).Form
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

// live is a typical session: contributions with and without words, advice that is accepted and then taken up, an
// amendment and a vote.
func live(t *testing.T) *held {
	h := newHeld(t)
	h.asked(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"})
	enrol, seat := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	for id, code := range map[string]string{"u1": "user", "u2": "user", "p1": "professional"} {
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: text(id), Name: text("Name of " + id), Constituency: code})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: id})
	}

	give := func(who string) *commandv1.GiveFloor {
		return &commandv1.GiveFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: who}
	}

	record := func(c *commandv1.Contribution) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{c}}
	}

	const advice, proposal, statement = eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT
	h.asked(enrol, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1", StartsAt: timestamppb.New(opening)}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}, seat,
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: text("bus")}, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
		// Contribution 1, later classified as advice.
		give("u1"),
		&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u1", Seconds: 40},
		// Contribution 2, which never gets words.
		give("u2"),
		&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Participant: "u2", Seconds: 20},
		&commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1", Kind: advice, Text: text("a bus at night")},
		// Contribution 3.
		record(&commandv1.Contribution{
			By: "p1", Kind: statement, Text: text("agreed"), Answers: 1, Reply: eventv1.Reply_REPLY_ACCEPTED,
		}),
		// Contribution 4.
		record(&commandv1.Contribution{By: "p1", Kind: proposal, Text: text("a bus until two"), TakesUp: 1}),
		// Contribution 5.
		record(&commandv1.Contribution{By: "u2", Kind: proposal, Text: text("until three"), Amends: 4}),
		&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_DEFER,
			Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}}}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: []*eventv1.Elector{
			{Participant: "p1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1}, {Participant: "u1", Standing: eventv1.Standing_STANDING_CONSULTED, Present: true, Weight: 1}}},
		&commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1", Ballots: []*eventv1.BallotCast{{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

	return h
}

// rewritten returns the file after writing and reading it.
func rewritten(t reporter, f *minutes.File) (*minutes.File, string) {
	t.Helper()
	var b bytes.Buffer
	if err := minutes.Write(&b, f, "json"); err != nil {
		t.Fatal(err)
	}

	back, err := minutes.Parse("export.json", b.Bytes())
	if err != nil {
		t.Fatalf("%s\n%v", b.String(), err)
	}

	return back, b.String()
}

// pseudonymsOf uses the ids of a file as pseudonyms.
func pseudonymsOf(f *minutes.File) map[string]string {
	pseudonyms := map[string]string{}
	for _, p := range f.Participants {
		pseudonyms[p.ID] = p.ID
	}
	return pseudonyms
}

// audited returns the roles after importing the file into an empty record.
func audited(t reporter, f *minutes.File) map[string]string {
	t.Helper()
	return imported(t, f).roles()
}

// imported imports the file into an empty record.
func imported(t reporter, f *minutes.File) *held {
	t.Helper()
	h := newHeld(t)
	for _, s := range minutes.Steps(f, &minutes.Recorded{}, pseudonymsOf(f)) {
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		seal(s.Command.ProtoReflect())
		h.do(s.Command)
	}

	return h
}

func TestExportKeepsContributionsWithoutWords(t *testing.T) {
	t.Parallel()

	h := live(t)
	f, _ := rewritten(t, h.record().File(opened))

	want := []minutes.Contribution{
		{By: "u1", Kind: "advice", Seconds: 40, Text: "a bus at night"},
		{By: "u2", Kind: "statement", Seconds: 20},
		{By: "p1", Kind: "statement", Text: "agreed", Answers: 1, Reply: "accepted"},
		{By: "p1", Kind: "proposal", Text: "a bus until two"}, // it takes up 1, which 3 has answered
		{By: "u2", Kind: "proposal", Text: "until three", Answers: 4},
	}
	if diff := decidertest.Differ(want, f.Items[0].Contributions); diff != "" {
		t.Errorf("wanted (-) and got (+):\n%s", diff)
	}
	if got, want := audited(t, f), h.roles(); decidertest.Differ(want, got) != "" || !strings.Contains(want["u1"], string(role.AdviceAdopted)) {
		t.Errorf("audited %v, recorded %v", got, want)
	}
}

func TestExportOmitsRefusedNamesAndWords(t *testing.T) {
	t.Parallel()

	h := live(t)
	before := h.roles()

	state := func(who, consent string, given bool) *commandv1.StateConsents {
		return &commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: who, Consents: []*eventv1.ConsentStated{{Consent: consent, Given: given}}}
	}

	h.asked(state("u1", "words_in_minutes", true), state("u1", "words_in_minutes", false), state("u1", "name_in_minutes", false),
		state("u2", "name_in_minutes", false), state("u2", "name_in_minutes", true), state("p1", "research", false))
	f, raw := rewritten(t, h.record().File(opened))
	for words, there := range map[string]bool{"Name of u1": false, "a bus at night": false, "Name of u2": true, "until three": true, "Name of p1": true, "a bus until two": true} {
		if strings.Contains(raw, words) != there {
			t.Errorf("%q stands in the minutes: %v\n%s", words, !there, raw)
		}
	}

	if c := f.Items[0].Contributions[0]; c.By != "u1" || c.Seconds != 40 || c.Kind != "advice" {
		t.Errorf("the contribution itself is %+v", c)
	}

	got := audited(t, f)
	if diff := decidertest.Differ(before, got); diff != "" || len(got) == 0 {
		t.Errorf("roles recorded (-) and audited (+):\n%s", diff)
	}
	if whole := h.record().Recorded(opened).Session; whole.Items[0].Contributions[0].Text != "a bus at night" {
		t.Error("whoever compares a file with the record does not see everything")
	}
}

// Importing an exported file again changes nothing.
func TestImportOfAnExportChangesNothing(t *testing.T) {
	t.Parallel()
	h := live(t)
	f, _ := rewritten(t, h.record().File(opened))
	pseudonyms := map[string]string{"u1": "u1", "u2": "u2", "p1": "p1"}
	if steps := minutes.Steps(f, h.record().Recorded(opened), pseudonyms); len(steps) != 0 {
		t.Errorf("it asks for %v", steps)
	}
}

// An older or newer file does not restore words that were withdrawn, hidden or refused.
func TestWordsTakenBackStayAwayWhateverAFileSays(t *testing.T) {
	t.Parallel()

	h := live(t)
	pseudonyms := map[string]string{"u1": "u1", "u2": "u2", "p1": "p1"}
	earlier, _ := rewritten(t, h.record().File(opened))
	h.asked(&commandv1.WithdrawContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1"},
		&commandv1.HideContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 5, Reason: text("why")},
		&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: "p1", Consents: []*eventv1.ConsentStated{{Consent: "words_in_minutes"}}})

	if len(earlier.Items[0].Contributions) < 3 || earlier.Items[0].Contributions[0].Text == "" {
		t.Fatalf("the file to try is %+v", earlier.Items[0].Contributions)
	}

	shown := func(w decider.Words) string { // as the views show words
		if w.Hidden || w.Of == "p1" {
			return ""
		}
		return opened(w)
	}

	later, raw := rewritten(t, h.record().File(shown))
	for _, words := range []string{"a bus at night", "until three", "agreed"} {
		if strings.Contains(raw, words) {
			t.Errorf("%q stands in the minutes", words)
		}
	}

	for name, f := range map[string]*minutes.File{"earlier": earlier, "later": later} {
		if steps := minutes.Steps(f, h.record().Recorded(opened), pseudonyms); len(steps) != 0 {
			t.Errorf("the %s file asks for %v", name, steps)
		}
	}
}

// Words corrected in the record stay: an older file does not restore the previous ones, and the response counts
// them.
func TestCorrectedWordsOutliveAnOlderFile(t *testing.T) {
	t.Parallel()

	h := live(t)
	pseudonyms := map[string]string{"u1": "u1", "u2": "u2", "p1": "p1"}

	earlier, _ := rewritten(t, h.record().File(opened))
	if n := minutes.Kept(earlier, h.record().Recorded(opened)); n != 0 {
		t.Errorf("%d are kept before anybody corrected anything", n)
	}

	h.asked(&commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: 1, By: "u1", Text: text("a bus on Sunday")})
	data, err := json.Marshal(h.record().Recorded(opened)) // as the views send it
	if err != nil {
		t.Fatal(err)
	}

	recorded := &minutes.Recorded{}
	if err := json.Unmarshal(data, recorded); err != nil {
		t.Fatal(err)
	}
	if steps := minutes.Steps(earlier, recorded, pseudonyms); len(steps) != 0 || minutes.Kept(earlier, recorded) != 1 {
		t.Errorf("it asks for %v, and %d are kept", steps, minutes.Kept(earlier, recorded))
	}
}
