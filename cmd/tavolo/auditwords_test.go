package main

import (
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
	. "tavolo/tests/systemtest"
)

const consentMinutes = `format: tavolo-minutes/1
department: {id: dsm, name: DSM}
initiative: {id: g, title: Gruppo}
session: {id: s, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}, {id: p2, constituency: professional}]
items:
  - id: i
    title: Orto
    decision:
      id: d
      question: Un orto?
      charter: {rule: {method: consent}}
      electorate:
        - {participant: u1, standing: consent, ballot: for}
        - {participant: p1, standing: consent, ballot: for}
        - {participant: p2, standing: consent, ballot: against}
`

// A dismissal by the group changes no role, so the roles alone do not show it.
func TestAuditKnowsOfAnAllowedDismissal(t *testing.T) {
	t.Parallel()

	for acts, want := range map[string]bool{
		"": true,
		"      acts: [{kind: objection_dismissed, objector: p2, by: electorate}]\n": false,
	} {
		file := WriteFile(t, filepath.Join(t.TempDir(), "minutes.yaml"), []byte(consentMinutes+acts))
		printed := strings.Join(strings.Fields(RunProgram(t, "audit", file, "--format", "words")), " ")

		got := strings.Contains(printed, catalogue.Sentence("flag/can_stop", "en", nil)) ||
			strings.Contains(printed, catalogue.Sentence("flag/can_stop", "it", nil))
		if got != want {
			t.Errorf("audit with %q says that one objection is enough: %t, want %t:\n%s", acts, got, want, printed)
		}
	}
}
