package main

import (
	"encoding/json"
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/minutesfile"
	. "tavolo/tests/systemtest"
)

var update = flag.Bool("update", false, "write the golden files anew")

func TestAuditOfExamplesMatchesGoldenFile(t *testing.T) {
	t.Parallel()

	got := RunProgram(t, "audit", "../../examples/1-apertura-del-sabato.yaml", "../../examples/2-trasporto.yaml",
		"--format", "json", "--as-of", "2026-11-22")
	const golden = "testdata/examples.golden.json"
	if *update {
		WriteFile(t, golden, []byte(got))
	}

	if diff := cmp.Diff(string(ReadFile(t, golden)), got); diff != "" {
		t.Errorf("audit (-want +got); run with -update if the change is right:\n%s", diff)
	}
}

func TestAuditOfSeveralGroupsIsRepeatable(t *testing.T) {
	t.Parallel()

	args := []string{"audit", "--format", "json", "--as-of", "2026-11-22"}
	example, dir := string(ReadFile(t, "../../examples/2-trasporto.yaml")), t.TempDir()
	for group := range strings.FieldsSeq("casa lavoro sport cucina teatro orto radio coro") {
		minutes := strings.Replace(example, "id: csm-orari", "id: "+group, 1)
		args = append(args, WriteFile(t, filepath.Join(dir, group+".yaml"), []byte(minutes)))
	}

	if diff := cmp.Diff(RunProgram(t, args...), RunProgram(t, args...)); diff != "" {
		t.Errorf("audit (-first +second):\n%s", diff)
	}
}

// The conference of 2021: twelve statements, of which two were left open and the others agreed without recorded
// assent, and forty-three organisations that joined.
func TestAuditOfConferenceMatchesPublication(t *testing.T) {
	t.Parallel()

	var roles minutesfile.Answer
	if err := json.Unmarshal([]byte(RunProgram(t, "audit", "../../pkg/formats/minutesfile/testdata/conference-2021-09-27.json",
		"../../pkg/formats/minutesfile/testdata/conference-2021-11-10.json", "--format", "json")), &roles); err != nil {
		t.Fatal(err)
	}

	statements, adhesions := 0, 0
	for _, d := range roles.Decisions {
		for _, r := range d.Roles {
			switch {
			case d.ID == "adesione" && strings.HasPrefix(r.Who, "org"):
				adhesions++
				if r.Role != "decisive" || r.Reason != "consent" {
					t.Errorf("%s is %s because of %s, want decisive because of consent", r.Who, r.Role, r.Reason)
				}
			case d.ID == "adesione" && r.Who == "users:strict" && r.Reason != "unattributable":
				t.Errorf("reason of the users in the adhesion = %s, want unattributable", r.Reason)
			case d.ID != "adesione" && r.Who == "users:strict":
				statements++
				open := d.ID == "volontariato-familiari" || d.ID == "selezione-formalizzata"
				if open && r.Reason != "no_decision" || !open && r.Reason != "unverified_consensus" {
					t.Errorf("reason of the users in %s = %s, want no_decision if left open, else unverified_consensus", d.ID,
						r.Reason)
				}
			}
		}
	}

	if statements != 12 || adhesions != 43 {
		t.Errorf("%d statements, %d adhesions; want 12 and 43", statements, adhesions)
	}
}

func TestAuditTellsWhetherASideWasPivotalFromTheFilesOwnTotals(t *testing.T) {
	t.Parallel()

	const secretVote = `
format: tavolo-minutes/1
department: {id: dsm, name: DSM, region: Lazio}
initiative: {id: gruppo, title: Gruppo, scope: strategic_planning}
session: {id: s1, title: Incontro, kind: meeting, opened_at: "2026-03-05T16:00:00+01:00", closed_at: "2026-03-05T18:00:00+01:00"}
participants:
  - {id: u1, constituency: user}
  - {id: u2, constituency: user}
  - {id: p1, constituency: professional}
  - {id: p2, constituency: professional}
  - {id: p3, constituency: professional}
items:
  - id: orari
    title: Orari
    decision:
      id: d1
      question: Apriamo il sabato?
      charter: {secret: true, rule: {method: majority}}
      electorate:
        - {participant: u1, standing: binding_vote, cast: true}
        - {participant: u2, standing: binding_vote, cast: true}
        - {participant: p1, standing: binding_vote, cast: true}
        - {participant: p2, standing: binding_vote, cast: true}
        - {participant: p3, standing: binding_vote, cast: true}
      tally: {for: 3, against: 2}
`
	const (
		usersFor     = "      tally_by_constituency: {user: {for: 2, against: 0}, professional: {for: 1, against: 2}}\n"
		usersAgainst = "      tally_by_constituency: {user: {for: 0, against: 2}, professional: {for: 3, against: 0}}\n"
	)
	corrected := strings.Replace(secretVote, "{for: 3, against: 2}", "{for: 2, against: 3}", 1) +
		"      corrected_because: [Due numeri scambiati]\n"

	for name, test := range map[string]struct {
		files []string
		want  any
	}{
		"the users made the majority":   {[]string{secretVote + usersFor}, true},
		"the others had it alone":       {[]string{secretVote + usersAgainst}, false},
		"no totals by side":             {[]string{secretVote}, "suppressed"},
		"a correction has other totals": {[]string{secretVote + usersFor, corrected}, "suppressed"},
	} {
		args := []string{"audit", "--format", "json"}
		for _, text := range test.files {
			args = append(args, WriteFile(t, filepath.Join(t.TempDir(), "verbale.yaml"), []byte(text)))
		}
		var answer minutesfile.Answer
		if err := json.Unmarshal([]byte(RunProgram(t, args...)), &answer); err != nil {
			t.Fatal(err)
		}

		pivotal := map[string]any{}
		for _, role := range answer.Decisions[0].Roles {
			pivotal[role.Who] = role.Pivotal
		}
		if pivotal["users:strict"] != test.want || pivotal["constituency:user"] != test.want || pivotal["u1"] != "suppressed" {
			t.Errorf("%s: pivotal = %v, want %v for the users and suppressed for a person", name, pivotal, test.want)
		}
	}
}
