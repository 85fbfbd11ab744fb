package meetings

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Random meetings through every service: `tavolo audit` must find the same roles in the exported minutes as the
// record has. The test leaves out what a minutes file cannot express: people who come or go during a vote,
// contributions after a decision, and contested minutes.

// How many meetings are held in the usual tests, with EVERY_CHECK, and if TAVOLO_MEETINGS selects others.
const meetingsUsual, meetingsEvery, meetingsMore = 25, 60, 200

// randomMeeting is a random meeting in an initiative of its own, so that meetings do not affect each other.
type randomMeeting struct {
	random         *rand.Rand
	chair          *Browser
	outcomes       map[string]int
	initiative     string
	session        string
	people         []string // pseudonyms
	constituencies map[string]string
	decisions      int
	lastSequence   uint64 // sequence
	paste          *rand.Rand
	typed          map[string]bool
	contested      map[string]bool // decisions with contested minutes, which a file cannot express
}

// pasted are texts that people paste from a terminal, a chat, a table or another alphabet.
var pasted = []string{
	"\x1b[31mrosso\x1b[0m", "a\x00b", "riga\r\nriga\tcella", "\u0085\u009b31m", "\x7f", "שלום.", "أهلاً ٣", "\u202Eabc",
	"\u2066abc", "\u2028", "\uFEFF", "\uFFFE\uFFFF", `"virgolette" \ 'e' <b>&`, ": # - & * ! | >", "  ", "---",
	"e\u0301\u0301", "\U0001F469\u200D\U0001F469\u200D\U0001F467", "\U0001F1EE\U0001F1F9",
}

// clear returns a text as a participant typed it. It stores the cleaned form, which the exported file must have.
func (m *randomMeeting) clear(text string) *commandv1.Text {
	if m.paste.IntN(2) == 0 {
		text += pasted[m.paste.IntN(len(pasted))] + pasted[m.paste.IntN(len(pasted))]
	}
	m.typed[usertext.Text(text)] = true
	return ClearText(text)
}

func (m *randomMeeting) pick(choices ...string) string { return choices[m.random.IntN(len(choices))] }
func (m *randomMeeting) anyPerson() string             { return m.pick(m.people...) }
func (m *randomMeeting) usually(n int) bool            { return m.random.IntN(n) > 0 }

func (m *randomMeeting) try(request proto.Message) bool {
	m.chair.Server.T.Helper()
	receipt := &commandv1.Receipt{}
	code := m.chair.Call(request, receipt)
	m.outcomes[code]++
	m.lastSequence = max(m.lastSequence, receipt.Sequence)
	return code == ""
}

func (m *randomMeeting) must(request proto.Message) *commandv1.Receipt {
	m.chair.Server.T.Helper()
	receipt := MustCallAs[commandv1.Receipt](m.chair, request)
	m.lastSequence = max(m.lastSequence, receipt.Sequence)
	return receipt
}

// begin enrols three to seven people, some of whom refuse consents, and puts one or two items on the agenda.
func (m *randomMeeting) begin() (items []string) {
	ws := DSM
	m.must(&commandv1.OpenInitiative{Workspace: ws, Initiative: m.initiative, Title: m.clear("Prova")})
	enrol := &commandv1.EnrolParticipants{Workspace: ws, Initiative: m.initiative}
	for i := range 3 + m.random.IntN(5) {
		constituency := m.pick("user", "user", "professional", "professional", "family", "psw", "")
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{
			Consents: []*eventv1.ConsentStated{{Consent: "capacity_beside_name", Given: i%3 != 2}},
			Ref:      ClearText(fmt.Sprint("r", i)), Name: m.clear(fmt.Sprint("Nome ", i)), Constituency: constituency,
			EmployedByDepartment: m.random.IntN(5) == 0,
		})
	}

	sequence := m.must(enrol).Sequence
	view := MustCallAs[apiv1.InitiativeView](m.chair, &apiv1.GetInitiativeRequest{
		Workspace: ws, Initiative: m.initiative, AtLeastSequence: sequence,
	})
	for _, p := range view.Participants {
		m.people = append(m.people, p.Participant)
		m.constituencies[p.Participant] = p.Constituency
		for _, consent := range []string{"name_in_minutes", "words_in_minutes"} {
			if !m.usually(4) {
				m.must(&commandv1.StateConsents{Workspace: ws, Initiative: m.initiative, Participant: p.Participant,
					Consents: []*eventv1.ConsentStated{{Participant: p.Participant, Consent: consent, Version: 1}}})
			}
		}
	}

	m.must(&commandv1.PrepareSession{Workspace: ws, Session: m.session, Title: m.clear("Incontro")})
	for i := range 1 + m.random.IntN(2) {
		items = append(items, fmt.Sprint(m.initiative, ":i", i))
		by := ""
		if m.usually(2) {
			by = m.anyPerson()
		}
		m.must(&commandv1.ProposeItem{Workspace: ws, Item: items[i], Title: m.clear("Punto"), ProposedBy: by})
	}

	m.must(&commandv1.SetAgenda{Workspace: ws, Session: m.session, Items: items})
	m.must(&commandv1.OpenSession{Workspace: ws, Session: m.session})

	for _, p := range m.people {
		if m.usually(5) { // the others are absent
			m.must(&commandv1.SeatParticipants{
				Workspace: ws, Session: m.session, Seats: []*eventv1.ParticipantSeated{{Participant: p}},
			})
		}
	}

	return items
}

func (m *randomMeeting) talk(item string) {
	who := m.anyPerson()
	kind := eventv1.ContributionKind(1 + m.random.IntN(6))
	if m.usually(2) {
		m.try(&commandv1.RaiseHand{Workspace: DSM, Item: item, Session: m.session, Participant: who})
		m.try(&commandv1.GiveFloor{Workspace: DSM, Item: item, Session: m.session, Participant: who})
		m.try(&commandv1.ReturnFloor{
			Workspace: DSM, Item: item, Session: m.session, Participant: who, Seconds: uint32(m.random.IntN(60)), Kind: kind,
			Text: m.clear("Detto a voce"),
		})
		return
	}

	c := &commandv1.Contribution{By: who, Kind: kind, Text: m.clear("Scritto"), Seconds: uint32(m.random.IntN(60))}
	switch m.random.IntN(4) {
	case 0:
		c.Answers, c.Reply = uint32(m.random.IntN(3)), eventv1.Reply(m.random.IntN(4))
	case 1:
		c.TakesUp = uint32(m.random.IntN(3))
	case 2:
		c.Amends = uint32(m.random.IntN(3))
	}

	m.try(&commandv1.RecordContributions{
		Workspace: DSM, Item: item, Session: m.session, Contributions: []*commandv1.Contribution{c},
	})
}

func (m *randomMeeting) rule() *eventv1.Rule {
	r := &eventv1.Rule{
		Base: eventv1.Base(1 + m.random.IntN(3)), Tie: eventv1.Tie_TIE_STATUS_QUO,
		Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}},
	}
	switch m.random.IntN(9) {
	case 0:
		return &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY}
	case 1, 2:
		return &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}
	case 3:
		return &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENSUS}
	case 4:
		return &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: m.anyPerson()}
	case 5:
		r.Method = eventv1.Method_METHOD_CONSTITUENCIES
		for _, constituency := range []string{"user", "professional"} {
			r.Constituencies = append(r.Constituencies, &eventv1.ConstituencyRule{
				Of: []string{constituency}, Threshold: r.Threshold, Base: r.Base,
			})
		}
		return r
	case 6:
		r.Tie, r.Chair = eventv1.Tie_TIE_CHAIR, m.anyPerson()
	case 7:
		r.Threshold = &eventv1.Threshold{
			Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}},
		}
		r.Quorum = &eventv1.Quorum{Count: uint32(1 + m.random.IntN(4))}
	}

	r.Method = eventv1.Method_METHOD_MAJORITY
	return r
}

func (m *randomMeeting) decide(item string) {
	m.decisions++
	id := fmt.Sprint(m.session, ":d", m.decisions)
	m.must(&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: item, Question: m.clear("Si fa?")})

	if !m.usually(8) {
		m.outcomes["only posed"]++
		return
	}

	charter := &eventv1.Charter{Rule: m.rule(), Ratification: eventv1.Ratification(m.random.IntN(3))}
	if m.usually(2) {
		charter.Implementer, charter.Due = m.anyPerson(), "2099-01-01"
	}

	standing := eventv1.Standing_STANDING_BINDING_VOTE
	if charter.Rule.Method == eventv1.Method_METHOD_CONSENT || charter.Rule.Method == eventv1.Method_METHOD_CONSENSUS {
		standing = eventv1.Standing_STANDING_CONSENT
	}

	var electors []*eventv1.Elector
	for _, p := range m.people {
		e := &eventv1.Elector{
			Participant: p, Standing: standing, Present: m.usually(6), Weight: 1 + uint64(m.random.IntN(8)/7),
		}
		if standing == eventv1.Standing_STANDING_BINDING_VOTE && m.paste.IntN(10) == 0 {
			e.Mandate = []string{"sole", "Associazione Sole", "Associazióne sole"}[m.paste.IntN(3)]
		}

		switch m.random.IntN(10) {
		case 0:
			e.Standing, e.Mandate = eventv1.Standing_STANDING_CONSULTED, ""
		case 1:
			if to := m.anyPerson(); to != p {
				e.Present, e.Proxy = false, &eventv1.Proxy{To: to, Instructed: m.usually(2)}
			}
		case 2:
			e.Recused = true
		}

		if m.usually(12) {
			electors = append(electors, e)
		}
	}

	write := m.try(&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: charter, Electors: electors})
	if !write || !m.usually(10) {
		m.outcomes["never opened"]++
		return
	}

	if !m.try(&commandv1.OpenVoting{Workspace: DSM, Decision: id, Electors: electors}) {
		m.outcomes["never opened"]++
		return
	}

	for range 4 + m.random.IntN(12) {
		m.vote(id)
	}

	if !m.usually(12) {
		m.outcomes["left open"]++
		return
	}

	if !m.try(&commandv1.CloseVoting{Workspace: DSM, Decision: id}) {
		m.try(&commandv1.BeginRound{Workspace: DSM, Decision: id, Round: eventv1.Round_ROUND_CONSENT})
		if !m.try(&commandv1.CloseVoting{Workspace: DSM, Decision: id}) {
			m.outcomes["left open"]++
			return
		}
	}

	m.outcomes["closed"]++
	m.followUp(id)
}

func (m *randomMeeting) decideWithoutVote(item string) {
	id, guests := m.session+":a", m.people[:m.random.IntN(2)]
	var command proto.Message = &commandv1.RecordAgreement{
		Workspace: DSM, Decision: id, Item: item, Wording: m.clear("Si fa."), WithoutSay: guests,
		LastWord: eventv1.LastWord(1 + m.random.IntN(3)),
	}
	if !m.usually(3) {
		command = &commandv1.RecordOutsideDecision{
			Workspace: DSM, Decision: id, Item: item, Wording: m.clear("Si fa."), WithoutSay: guests,
			ByManagement: m.usually(2), Hearing: commandv1.Hearing(1 + m.random.IntN(2)),
		}
	}

	if m.try(command) {
		m.outcomes["without a vote"]++
	}
}

func (m *randomMeeting) vote(id string) {
	who := m.anyPerson()
	choice := eventv1.Choice(1 + m.random.IntN(3))
	switch m.random.IntN(12) {
	default:
		m.try(&commandv1.CastBallots{
			Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{{Participant: who, Choice: choice}},
		})
	case 0:
		m.try(&commandv1.GiveAdvice{
			Workspace: DSM, Decision: id, Advice: []*eventv1.AdviceGiven{{Participant: who, Advice: choice}},
		})
	case 2:
		kind := eventv1.ActKind_ACT_KIND_OBJECTION_RAISED + eventv1.ActKind(m.random.IntN(4))
		m.try(&commandv1.RecordAct{
			Workspace: DSM, Decision: id, Act: &eventv1.ActRecorded{Kind: kind, By: who, Objector: m.anyPerson()},
			Reason: m.clear("Perché sì"),
		})
	case 3:
		m.try(&commandv1.AmendProposal{Workspace: DSM, Decision: id, Text: m.clear("Altrimenti")})
		m.try(&commandv1.BeginRound{Workspace: DSM, Decision: id, Round: eventv1.Round_ROUND_CONSENT})
	case 4:
		m.try(&commandv1.ClaimConsensus{Workspace: DSM, Decision: id, Outcome: eventv1.Outcome_OUTCOME_ADOPTED})
	case 5:
		m.try(&commandv1.UnseatParticipant{Workspace: DSM, Session: m.session, Participant: who})
	}
}

func (m *randomMeeting) followUp(id string) {
	switch m.random.IntN(6) {
	case 0:
		m.try(&commandv1.ContestMinutes{Workspace: DSM, Decision: id, By: m.anyPerson(), Text: m.clear("Non è così")})
		m.outcomes["contested"]++
		// Only a proposal, because another participant contests.
		m.try(&commandv1.SettleDispute{
			Workspace: DSM, Decision: id, By: m.anyPerson(), Text: m.clear("Va bene"),
		})
		m.contested[id] = true
	case 1:
		m.try(&commandv1.RecordAct{Workspace: DSM, Decision: id, Act: &eventv1.ActRecorded{By: m.anyPerson(),
			Kind: []eventv1.ActKind{
				eventv1.ActKind_ACT_KIND_REVERSED, eventv1.ActKind_ACT_KIND_IMPLEMENTED,
				eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_DEFERRED,
				eventv1.ActKind_ACT_KIND_FINAL_ACT,
			}[m.random.IntN(5)]}})
	case 2:
		if m.try(&commandv1.StrikeDecision{Workspace: DSM, Decision: id, Reason: m.clear("Per errore")}) {
			m.outcomes["struck"]++
		}
	}
}

func TestExportedMeetingsHaveTheRolesOfTheRecord(t *testing.T) {
	t.Parallel()

	server := StartTestServer(t, filepath.Join(t.TempDir(), "data"))
	// The meetings are the same in every run, so that a different result has its cause in the code. TAVOLO_MEETINGS
	// is a seed for other meetings.
	seed, meetings := uint64(1), longrun.Choose(meetingsUsual, meetingsEvery)

	if other, err := strconv.ParseUint(os.Getenv("TAVOLO_MEETINGS"), 10, 64); err == nil {
		seed, meetings = other, meetingsMore
	}

	t.Logf("seed %d", seed)
	outcomes, contested := map[string]int{}, map[string]bool{}
	dir := t.TempDir()
	var files []string

	// The operator may enter things for others.
	operator := server.Operator()
	MustCallAs[commandv1.Receipt](operator, &commandv1.FoundWorkspace{Workspace: DSM, Name: ClearText("DSM Esempio")})
	base := server.URL()
	for n := range meetings {
		meeting := &randomMeeting{
			random: rand.New(rand.NewPCG(seed, uint64(n))), chair: operator, outcomes: outcomes,
			initiative: fmt.Sprint("prova-", n),
			session:    fmt.Sprint("prova-", n, ":s"), constituencies: map[string]string{},
			paste: rand.New(rand.NewPCG(seed, uint64(meetingsMore+n))), typed: map[string]bool{}, contested: contested,
		}
		items := meeting.begin()

		for range meeting.random.IntN(6) { // before any decision, because contributions have no time in a file
			meeting.talk(meeting.pick(items...))
		}

		for range 1 + meeting.random.IntN(3) {
			meeting.decide(meeting.pick(items...))
		}
		meeting.decideWithoutVote(meeting.pick(items...))

		if meeting.usually(4) {
			meeting.try(&commandv1.CloseSession{Workspace: DSM, Session: meeting.session})
		}

		path := fmt.Sprintf("/v1/workspaces/%s/sessions/%s/minutes.json?at=%d", DSM, meeting.session, meeting.lastSequence)
		body := []byte(operator.ExpectPage(path, nil, http.StatusOK))
		meeting.checkExportedTexts(body)
		files = append(files, WriteFile(t, filepath.Join(dir, meeting.initiative+".json"), body))
	}

	t.Log(outcomes)
	audited := rolesByDecision(t, RunProgram(t, append([]string{"audit", "--format", "json"}, files...)...))
	recorded := rolesByDecision(t, RunProgram(t, "roles", "--server", base, "--data", server.Dir, "--format", "json"))
	compareRoles(t, audited, recorded, contested)

	for _, what := range []string{"closed", "contested", "struck", "only posed", "never opened", "left open", "without a vote"} {
		if least := max(1, meetings/40); outcomes[what] < least {
			t.Errorf("%d decisions were %s, want at least %d", outcomes[what], what, least)
		}
	}
}

// compareRoles compares two results of rolesByDecision, except for what a minutes file cannot express.
func compareRoles(t *testing.T, audited, recorded map[string]string, contested map[string]bool) {
	t.Helper()

	// The file seats people who spoke from outside the room or who are to implement a decision. So they have lines
	// there, and count in the lines of their group.
	outside := map[string]bool{}
	for key := range audited {
		if _, known := recorded[key]; !known {
			outside[strings.Fields(key)[0]] = true
		}
	}

	compared := 0
	for key, want := range recorded {
		if choices := strings.Fields(key); len(choices) == 2 && strings.Contains(choices[1], ":") && outside[choices[0]] {
			continue
		}

		if contested[strings.Fields(key)[0]] {
			if strings.Contains(key, " ") && !strings.Contains(want, "minutes_disputed") {
				t.Errorf("%s with contested minutes = %s, want the reason minutes_disputed", key, want)
			}
			continue
		}

		compared++
		if got := audited[key]; got != want {
			t.Errorf("%s: audited %q, recorded %q", key, got, want)
		}
	}

	if compared < len(recorded)/2 {
		t.Errorf("only %d lines of %d were compared, want at least half", compared, len(recorded))
	}
}

// checkExportedTexts checks that the exported file has only texts that a participant typed, letter by letter.
func (m *randomMeeting) checkExportedTexts(file []byte) {
	t := m.chair.Server.T
	t.Helper()

	parsed, err := minutesfile.Parse(m.initiative, file)
	if err != nil {
		t.Fatalf("the meeting's own file is refused: %v", err)
	}

	words := []string{parsed.Initiative.Title, parsed.Session.Title}
	for _, p := range parsed.Participants {
		words = append(words, p.Name)
	}

	for _, i := range parsed.Items {
		words = append(words, i.Title)
		for _, c := range i.Contributions {
			words = append(words, c.Text)
		}
		for _, d := range i.Decisions {
			words = append(words, d.Question)
		}
	}

	for _, w := range words {
		isTypedWithNames := func(typed string) bool { return markedtext.Fills(typed, w) }
		if w != "" && w != markedtext.Ellipsis && w != placeholder.Waiting && !slices.ContainsFunc(slices.Collect(maps.Keys(m.typed)), isTypedWithNames) {
			t.Errorf("%s: the file has %q, which no participant typed", m.initiative, w)
		}
	}
}

// rolesByDecision returns the outcome of each decision, and each role in it, without times: in a file every vote closes
// with the session.
func rolesByDecision(t *testing.T, raw string) map[string]string {
	t.Helper()

	var a minutesfile.Answer
	if err := json.Unmarshal([]byte(raw), &a); err != nil {
		t.Fatal(err)
	}

	roles := map[string]string{}
	for _, d := range a.Decisions {
		id := d.Initiative + ":" + d.Session + ":" + d.ID
		roles[id] = fmt.Sprint(d.Outcome)
		for _, r := range d.Roles {
			r.Evidence = nil
			line, err := json.Marshal(r)
			if err != nil {
				t.Fatal(err)
			}
			roles[id+" "+r.Who] = string(line)
		}
	}

	return roles
}

// In a live meeting a short id or a mandate may be any text. The exported file has ids instead, and its import into
// the same meeting must match the same people.
func TestImportOfOwnExportChangesNothing(t *testing.T) {
	t.Parallel()

	server := StartTestServer(t, filepath.Join(t.TempDir(), "data"))
	operator := server.Operator()
	MustCallAs[commandv1.Receipt](operator, &commandv1.FoundWorkspace{Workspace: DSM, Name: ClearText("DSM")})
	meeting := &randomMeeting{chair: operator, outcomes: map[string]int{}, initiative: "orari", session: "orari:s"}
	meeting.must(&commandv1.OpenInitiative{Workspace: DSM, Initiative: meeting.initiative, Title: ClearText("Orari")})
	meeting.must(&commandv1.EnrolParticipants{Workspace: DSM, Initiative: meeting.initiative,
		Enrolments: []*commandv1.Enrolment{
			{Ref: ClearText("Ada Néri"), Name: ClearText("Ada"), Constituency: "user"},
			{Ref: ClearText("Ada-Neri"), Name: ClearText("L'altra Ada"), Constituency: "user"},
			{Ref: ClearText("سارة"), Name: ClearText("سارة"), Constituency: "family"},
		}})
	meeting.must(&commandv1.PrepareSession{Workspace: DSM, Session: meeting.session, Title: ClearText("Primo")})
	meeting.must(&commandv1.ProposeItem{Workspace: DSM, Item: "orari:i", Title: ClearText("Punto")})
	meeting.must(&commandv1.SetAgenda{Workspace: DSM, Session: meeting.session, Items: []string{"orari:i"}})
	meeting.must(&commandv1.OpenSession{Workspace: DSM, Session: meeting.session})

	choices := func() *apiv1.InitiativeView {
		return MustCallAs[apiv1.InitiativeView](operator, &apiv1.GetInitiativeRequest{
			Workspace: DSM, Initiative: meeting.initiative, AtLeastSequence: meeting.lastSequence,
		})
	}

	var electors []*eventv1.Elector
	for i, p := range choices().Participants {
		meeting.must(&commandv1.SeatParticipants{
			Workspace: DSM, Session: meeting.session, Seats: []*eventv1.ParticipantSeated{{Participant: p.Participant}},
		})
		electors = append(electors, BindingElector(p.Participant))
		electors[i].Mandate = []string{"", "Associazione Sole", "Associazione Luna"}[i]
	}

	id := meeting.session + ":d"
	meeting.must(&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: "orari:i", Question: ClearText("Si fa?")})
	meeting.must(&commandv1.WriteCharter{Workspace: DSM, Decision: id, Electors: electors, Charter: &eventv1.Charter{
		Ratification: eventv1.Ratification_RATIFICATION_NONE,
		Rule: &eventv1.Rule{
			Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
			Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}},
		},
	}})
	meeting.must(&commandv1.OpenVoting{Workspace: DSM, Decision: id, Electors: electors})

	for _, e := range electors {
		meeting.must(&commandv1.CastBallots{
			Workspace: DSM, Decision: id,
			Ballots: []*eventv1.BallotCast{{Participant: e.Participant, Choice: eventv1.Choice_CHOICE_FOR}},
		})
	}

	meeting.must(&commandv1.CloseVoting{Workspace: DSM, Decision: id})
	meeting.must(&commandv1.CloseSession{Workspace: DSM, Session: meeting.session})
	file := MustCallAs[apiv1.ExportMinutesResponse](operator, &apiv1.ExportMinutesRequest{
		Workspace: DSM, Session: meeting.session, AtLeastSequence: meeting.lastSequence,
	}).File

	parsed, err := minutesfile.Parse("orari", file)
	if err != nil {
		t.Fatal(err)
	}

	var ids []string
	for _, p := range parsed.Participants {
		ids = append(ids, p.ID)
	}

	for _, e := range parsed.Items[0].Decisions[0].Electorate {
		ids = append(ids, e.Mandate)
	}

	if got, want := strings.Join(ids, " "), "Ada-Neri-2 Ada-Neri x  Associazione-Sole Associazione-Luna"; got != want {
		t.Errorf("ids %q, want %q", got, want)
	}
	if r := MustCallAs[commandv1.Receipt](operator,
		&apiv1.ImportMinutesRequest{Name: "orari", File: file}); r.Commits != 0 {
		t.Errorf("the import of the export made %d commits, want 0", r.Commits)
	}
	if n := len(choices().Participants); n != len(electors) {
		t.Errorf("got %d participants after the import, want %d", n, len(electors))
	}
}
