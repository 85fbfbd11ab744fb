package main

import (
	"encoding/json"
	"flag"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/minutes"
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

// The conference of 2021: twelve statements, of which two were left open and the others agreed without recorded
// assent, and forty-three organisations that joined.
func TestAuditOfConferenceMatchesPublication(t *testing.T) {
	t.Parallel()

	var roles minutes.Answer
	if err := json.Unmarshal([]byte(RunProgram(t, "audit", "../../pkg/minutes/testdata/conference-2021-09-27.json",
		"../../pkg/minutes/testdata/conference-2021-11-10.json", "--format", "json")), &roles); err != nil {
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
