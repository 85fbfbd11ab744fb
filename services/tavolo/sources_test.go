package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/internal/node"
)

const exampleWithSources = "../../examples/sources/questionario.yaml"

// sourcesServer is a server on which the operator imports, exports and reads minutes with sources.
type sourcesServer struct {
	*feedTestServer
	token string
}

func startSourcesServer(t *testing.T) sourcesServer {
	f := startFeedTestServer(t)
	token, err := node.OperatorToken(f.plan.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return sourcesServer{f, token}
}

// importFile imports minutes through the gateway, and returns the number of commits.
func (s sourcesServer) importFile(file []byte) int {
	s.t.Helper()
	request, _ := json.Marshal(map[string]any{"name": "m.yaml", "file": file})
	var receipt struct{ Commits int }
	s.call("MinutesService/ImportMinutes", string(request), &receipt)
	s.findings()
	return receipt.Commits
}

// findings waits for the views, and returns the findings as JSON.
func (s sourcesServer) findings() string {
	s.t.Helper()
	var found json.RawMessage
	s.call("EvidenceService/ListFindings", `{"workspace":"dsm-esempio","period":{"caughtUp":true}}`, &found)
	return string(found)
}

// mustShow checks that a page has the texts, and none of those that begin with "!".
func (s sourcesServer) mustShow(token, path string, texts ...string) {
	s.t.Helper()
	_, page := s.get(token, path)
	for _, text := range texts {
		if text, absent := strings.CutPrefix(text, "!"); strings.Contains(string(page), text) == absent {
			s.t.Errorf("%s has %q: %v, want %v\n%s", path, text, absent, !absent, page)
		}
	}
}

// auditOfExport exports a session, checks that the file changes nothing, and returns what `tavolo audit` says about it.
func (s sourcesServer) auditOfExport(session string) string {
	s.t.Helper()
	_, file := s.get(s.token, "/v1/workspaces/dsm-esempio/sessions/"+session+"/minutes.json")
	if commits := s.importFile(file); commits != 0 {
		s.t.Errorf("the export changes the record in %d commits:\n%s", commits, file)
	}

	name := filepath.Join(s.t.TempDir(), "minutes.json")
	if err := os.WriteFile(name, file, 0o600); err != nil {
		s.t.Fatal(err)
	}

	return output(s.t, "audit", name, "--format", "json")
}

// rolesIn returns the roles and reasons in the first decision of a JSON response.
func rolesIn(t *testing.T, response string) map[string]string {
	t.Helper()
	var a minutes.Answer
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

	s := startSourcesServer(t)
	file, err := os.ReadFile(exampleWithSources)
	if err != nil {
		t.Fatal(err)
	}

	if first, second := s.importFile(file), s.importFile(file); first == 0 || second != 0 {
		t.Errorf("the file gives %d commits, and then %d", first, second)
	}

	const session, decision = "/v1/workspaces/dsm-esempio/sessions/mensa:2026-04-09", "/w/dsm-esempio/d/mensa:2026-04-09:d1"
	s.mustShow(s.token, session+"/minutes.md?lang=en", "Tre domande sul pranzo – 17 of 20 people answered.",
		"Most chosen: Alle 13 (11 of 17)", "Da maggio si pranza alle 13", "Focus group, I familiari e il pranzo – 5 people spoke.")
	s.mustShow(s.token, decision+"/page?lang=en", "Where it comes from", "Tre domande sul pranzo", "17 of 20 people answered.",
		"Advice was asked for and given")

	audit := output(t, "audit", exampleWithSources, "--format", "json")
	if got := rolesIn(t, audit)["users:strict"]; got != "consultative advice_given" ||
		answer(t, audit) != answer(t, s.auditOfExport("mensa:2026-04-09")) {
		t.Errorf("the users are %s, or the export has other roles:\n%s", got, audit)
	}

	s.do(&commandv1.Command{Of: &commandv1.Command_SetPublication{
		SetPublication: &commandv1.SetPublication{Workspace: "dsm-esempio", Initiative: "mensa", Public: true},
	}})

	entry := strings.ReplaceAll(s.await(s.subscribe(`{}`).Token, 1)[0], " ", "")
	if !strings.Contains(entry, `"asked":["family","professional","user"]`) || strings.Contains(entry, "Tredomande") {
		t.Errorf("the feed has %s", entry)
	}

	s.mustShow("", decision+"/page?lang=en", "Where it comes from", "Focus group", "!Tre domande", "!17 of")

	replied := s.findings()
	s.importFile([]byte(strings.Replace(string(file), "reply: {", "# {", 1)))

	if found := s.findings(); strings.Contains(replied, "reply_missing") || !strings.Contains(found, "reply_missing") {
		t.Errorf("findings with a reply: %s\nand without: %s", replied, found)
	}

	searchFiles(t, s.plan.Dir, "mensa:q1", []string{"Tre domande sul pranzo", "Che cosa manca", "Più verdura", "Da maggio si pranza"})
}

// A questionnaire is linked to the item after its opening, and one participant answers it by name before a vote in which
// they have no voice.
func TestSourcesHeldInTavoloAreInTheMinutesFile(t *testing.T) {
	t.Parallel()

	s := startSourcesServer(t)
	r, id := s.room, "csm-orari:q1"
	who := r.People[0]
	s.do(&commandv1.Command{Of: &commandv1.Command_OpenQuestionnaire{OpenQuestionnaire: &commandv1.OpenQuestionnaire{
		Workspace: r.Workspace, Questionnaire: id, Title: clearText("La porta"), ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: clearText("Fa freddo.")}},
	}}}, &commandv1.Command{Of: &commandv1.Command_SubmitAnswers{SubmitAnswers: &commandv1.SubmitAnswers{
		Workspace: r.Workspace, Questionnaire: id, Respondent: who,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{"4"}, By: who}},
	}}}, &commandv1.Command{Of: &commandv1.Command_CloseQuestionnaire{
		CloseQuestionnaire: &commandv1.CloseQuestionnaire{Workspace: r.Workspace, Questionnaire: id},
	}}, &commandv1.Command{Of: &commandv1.Command_LinkSource{
		LinkSource: &commandv1.LinkSource{Workspace: r.Workspace, Item: r.Item, Questionnaire: id},
	}})

	vote := r.Session + ":d1"
	voter := &eventv1.Elector{Participant: r.People[1], Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}
	s.do(decidertest.Command(&commandv1.PoseDecision{Workspace: r.Workspace, Decision: vote, Item: r.Item}),
		decidertest.Command(&commandv1.WriteCharter{Workspace: r.Workspace, Decision: vote, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: voter.Participant},
		}}),
		decidertest.Command(&commandv1.OpenVoting{Workspace: r.Workspace, Decision: vote, Electors: []*eventv1.Elector{voter}}),
		decidertest.Command(&commandv1.CastBallots{Workspace: r.Workspace, Decision: vote, Ballots: []*eventv1.BallotCast{
			{Participant: voter.Participant, Choice: eventv1.Choice_CHOICE_FOR},
		}}),
		decidertest.Command(&commandv1.CloseVoting{Workspace: r.Workspace, Decision: vote}))

	s.findings()
	s.mustShow(s.token, "/v1/workspaces/dsm-esempio/sessions/"+r.Session+"/minutes.md?lang=en", "La porta", "Fa freddo. – Fewer than 5")
	s.mustShow(s.token, "/w/dsm-esempio/d/"+vote+"/page?lang=en", "/q/"+id)
	recorded := output(t, "roles", "--server", s.url, "--data", s.plan.Dir, "--session", r.Session, "--format", "json")

	here, there := rolesIn(t, recorded), rolesIn(t, s.auditOfExport(r.Session))
	if !maps.Equal(here, there) || here["u1"] != "consultative advice_given" || here["u3"] != "none not_invited" {
		t.Errorf("the record says\n%v\nand its file\n%v", here, there)
	}
}
