package publishing

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const exampleWithSources = "../../examples/sources/questionario.yaml"

// sourcesServer is a server on which the operator imports, exports and reads minutes with sources.
type sourcesServer struct {
	*NodeServer
	token string
}

func startSourcesServer(t *testing.T) sourcesServer {
	server := StartWithRoom(t)
	return sourcesServer{server, server.OperatorToken()}
}

func (s sourcesServer) importFile(file []byte) int {
	s.T.Helper()
	request, _ := json.Marshal(map[string]any{"name": "m.yaml", "file": file})
	var receipt struct{ Commits int }
	s.CallJSON(apipath.MinutesServiceImportMinutes, string(request), &receipt)
	s.findings()
	return receipt.Commits
}

func (s sourcesServer) findings() string {
	s.T.Helper()
	var found json.RawMessage
	s.CallJSON(apipath.EvidenceServiceListFindings,
		`{"workspace":"dsm-esempio","period":{"caughtUp":true}}`, &found)
	return string(found)
}

// mustShow checks that a page has the texts, and none of those that begin with "!".
func (s sourcesServer) mustShow(token, path string, texts ...string) {
	s.T.Helper()
	_, page := s.Get(token, path)
	ExpectTexts(s.T, path, string(page), texts...)
}

// auditExport exports a session, checks that the file changes nothing, and returns what `tavolo audit` says about it.
func (s sourcesServer) auditExport(session string) string {
	s.T.Helper()
	_, file := s.Get(s.token, "/v1/workspaces/dsm-esempio/sessions/"+session+"/minutes.json")
	if commits := s.importFile(file); commits != 0 {
		s.T.Errorf("the export changes the record in %d commits, want 0:\n%s", commits, file)
	}

	name := WriteFile(s.T, filepath.Join(s.T.TempDir(), "minutes.json"), file)
	return RunProgram(s.T, "audit", name, "--format", "json")
}

func firstDecisionRoles(t *testing.T, response string) map[string]string {
	t.Helper()
	var a minutesfile.Answer
	if err := json.Unmarshal([]byte(response), &a); err != nil {
		t.Fatal(err)
	}

	roles := map[string]string{}
	for _, r := range a.Decisions[0].Roles {
		roles[r.Who] = fmt.Sprint(r.Role, " ", r.Reason)
	}

	return roles
}

func TestSourcesOnPaperReachEveryReader(t *testing.T) {
	t.Parallel()

	server := startSourcesServer(t)
	file := ReadFile(t, exampleWithSources)

	if first, second := server.importFile(file), server.importFile(file); first == 0 || second != 0 {
		t.Errorf("the file gives %d commits, and then %d; want some, and then none", first, second)
	}

	const session, decision = "/v1/workspaces/dsm-esempio/sessions/mensa:2026-04-09", "/w/dsm-esempio/d/mensa:2026-04-09:d1"
	server.mustShow(server.token, session+"/minutes.md?lang=en", "Tre domande sul pranzo – 17 of 20 people answered.",
		"Most chosen: Alle 13 (11 of 17)", "Da maggio si pranza alle 13", "Focus group, I familiari e il pranzo – 5 people spoke.")
	server.mustShow(server.token, decision+"/page?lang=en", "Where it comes from", "Tre domande sul pranzo",
		"17 of 20 people answered.",
		"Was asked for an opinion")

	audit := RunProgram(t, "audit", exampleWithSources, "--format", "json")
	if got := firstDecisionRoles(t, audit)["users:strict"]; got != "consultative advice_given" ||
		NormalizeRoles(t, audit) != NormalizeRoles(t, server.auditExport("mensa:2026-04-09")) {
		t.Errorf("the users are %s, want consultative advice_given, and the same roles from the export:\n%s", got, audit)
	}

	server.Record(&commandv1.SetPublication{Workspace: "dsm-esempio", Initiative: "mensa", Public: true, WithPast: true})

	entry := strings.ReplaceAll(server.AwaitEntries(server.Subscribe(`{}`).Token, 1)[0], " ", "")
	ExpectTexts(t, "the feed entry", entry, `"who":"standing:voters"`, `!"family"`, "!Tredomande")

	server.mustShow("", decision+"/page?lang=en", "Where it comes from", "Focus group", "!Tre domande", "!17 of")

	ExpectTexts(t, "findings with a reply", server.findings(), "!reply_missing")
	server.importFile([]byte(strings.Replace(string(file), "reply: {", "# {", 1)))
	ExpectTexts(t, "findings without a reply", server.findings(), "reply_missing")

	SearchFiles(t, server.Options.Dir, "mensa:q1", []string{
		"Tre domande sul pranzo", "Che cosa manca", "Più verdura", "Da maggio si pranza",
	})
}

// A questionnaire is linked to the item after its opening, and one participant answers it by name before a vote in
// which they have no voice.
func TestSourcesHeldInTavoloAreInTheMinutesFile(t *testing.T) {
	t.Parallel()

	server := startSourcesServer(t)
	room, id := server.Room, "csm-orari:q1"
	respondent := room.People[0]
	server.Record(&commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: ClearText("La porta"),
		ClosesAt:  timestamppb.New(testclock.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: ClearText("Fa freddo.")},
		},
	}, &commandv1.SubmitAnswers{
		Workspace: room.Workspace, Questionnaire: id, Respondent: respondent,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{"4"}, By: respondent}},
	}, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id}, &commandv1.LinkSource{
		Workspace: room.Workspace, Item: room.Item, Questionnaire: id,
	})

	vote := room.Session + ":d1"
	voter := BindingElector(room.People[1])
	server.Record(&commandv1.PoseDecision{Workspace: room.Workspace, Decision: vote, Item: room.Item},
		&commandv1.WriteCharter{Workspace: room.Workspace, Decision: vote, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: voter.Participant},
		}},
		&commandv1.OpenVoting{Workspace: room.Workspace, Decision: vote, Electors: []*eventv1.Elector{voter}},
		&commandv1.CastBallots{Workspace: room.Workspace, Decision: vote, Ballots: []*eventv1.BallotCast{
			{Participant: voter.Participant, Choice: eventv1.Choice_CHOICE_FOR},
		}},
		&commandv1.CloseVoting{Workspace: room.Workspace, Decision: vote})

	server.findings()
	server.mustShow(server.token, "/v1/workspaces/dsm-esempio/sessions/"+room.Session+"/minutes.md?lang=en", "La porta",
		"Fa freddo. – Fewer than 5")
	server.mustShow(server.token, "/w/dsm-esempio/d/"+vote+"/page?lang=en", "/q/"+id)
	recorded := RunProgram(t, "roles", "--server", server.URL, "--data", server.Options.Dir, "--session", room.Session,
		"--format", "json")

	inRecord, inFile := firstDecisionRoles(t, recorded), firstDecisionRoles(t, server.auditExport(room.Session))
	if !maps.Equal(inRecord, inFile) || inRecord["u1"] != "consultative advice_given" ||
		inRecord["u3"] != "none not_invited" {
		t.Errorf("the record says\n%v\nand its file\n%v\nwant the same, with advice by u1 and u3 not invited", inRecord,
			inFile)
	}
}
