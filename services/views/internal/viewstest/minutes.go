package viewstest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/formats/minutesfile"
)

// importTime is the fixed time at which tests record imported minutes.
var importTime = time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)

func importSteps(file *minutesfile.File) []minutesfile.Step {
	pseudonyms := map[string]string{"": ""}
	for _, participant := range file.Participants {
		pseudonyms[participant.ID] = participant.ID
	}

	return minutesfile.Steps(file, &minutesfile.Recorded{}, pseudonyms)
}

// Import records the first session of a new workspace from a minutes file.
func (s *Server) Import(text string) {
	s.t.Helper()
	file, err := minutesfile.Parse("test.yaml", []byte(text))
	must(s.t, err)

	commandRecorder := s.recorder
	if file.Department.ID != commandRecorder.workspace {
		commandRecorder = newRecorder(s.t, s.Log, file.Department.ID)
	}
	for _, step := range importSteps(file) {
		if _, err := commandRecorder.execute(step.Command, importTime); err != nil {
			s.t.Fatalf("import %s: %v", step.Path, err)
		}
	}
}

// Minutes returns a minutes file in YAML for a department with one session. Each letter in decisions adds one decision:
//   - D: service users and professionals decide together
//   - C: service users are only consulted
//   - N: service users are only informed
//   - X: the decision is deferred
//   - R: like D, but reversed on 20 March
func Minutes(workspace, region, sessionKind, decisions string) string {
	var text strings.Builder
	fmt.Fprintf(&text, `format: tavolo-minutes/1
department: {id: %s, region: %s}
initiative: {id: csm, scope: strategic_planning, stage: design}
session: {id: s1, kind: %s, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: u1, constituency: user}, {id: u2, constituency: user}, {id: p1, constituency: professional},
  {id: p2, constituency: professional}, {id: dir, constituency: director}]
items:
`, workspace, region, sessionKind)

	const majority = "{method: majority}"
	const votesInFavour = "binding_vote, ballot: for"
	const bothMustAgree = "{method: constituencies, constituencies: [{of: [user]}, {of: [professional]}]}"
	// YAML fragments for each letter: the voting rule, how service users take part, and what happens afterwards.
	yamlByLetter := map[rune]struct{ rule, users, acts string }{
		'D': {rule: bothMustAgree, users: votesInFavour},
		'R': {rule: bothMustAgree, users: votesInFavour, acts: "{kind: reversed, by: dir, at: 2026-03-20T10:00:00Z}"},
		'C': {rule: majority, users: "consulted, advice: against"},
		'N': {rule: majority, users: "informed"},
		'X': {rule: majority, users: votesInFavour, acts: "{kind: deferred}"},
	}

	for i, letter := range decisions {
		fmt.Fprintf(&text, `  - id: i%[1]d
    decision: {id: d%[1]d, charter: {rule: %[2]s}, acts: [%[3]s], electorate: [
      {participant: u1, standing: %[4]s}, {participant: u2, standing: %[4]s},
      {participant: p1, standing: %[5]s}, {participant: p2, standing: %[5]s}]}
`, i, yamlByLetter[letter].rule, yamlByLetter[letter].acts, yamlByLetter[letter].users, votesInFavour)
	}

	return text.String()
}

// Departments returns a test server with four departments of one session each. Each letter adds one decision: D
// (service users decide too), C (they are consulted), N (they are informed), X (deferred) or R (reversed).
func Departments(t testing.TB, features ...EndpointsFunc) *Server {
	s := New(t, features...)
	s.Import(Minutes("dsm-a", "Emilia-Romagna", "meeting", "DDC"))
	s.Import(Minutes("dsm-b", "Toscana", "focus_group", "CCNX"))
	s.Import(Minutes("dsm-c", "Emilia Romagna", "meeting", "RRRN"))
	s.Import(Minutes("dsm-d", "Altrove", "meeting", "XD"))
	return s
}
