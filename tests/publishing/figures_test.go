package publishing

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// A department with its own machine sends its figures to the machine of the region, whose pages count both.
func TestFigures_PassBetweenMachinesWithoutPersonalData(t *testing.T) {
	t.Parallel()

	launch, dir := NewLauncher(t), t.TempDir()
	senderDir, receiverDir, file := filepath.Join(dir, "there"), filepath.Join(dir, "here"), filepath.Join(dir,
		"figures.txt")

	ExpectCommand(t, 0, "2 departments", "generate", "--departments", "2", "--decisions", "40", "--data", receiverDir)
	sender, receiver := launch.Start(senderDir, "--demo"), launch.Start(receiverDir)
	write := []string{"figures", "write", file, "--server", sender.URL, "--data", senderDir}
	_, key, _ := strings.Cut(ExpectCommand(t, 0, "figures of 1 workspace", write...), "--key ")
	key, _, _ = strings.Cut(key, "`")
	read := []string{"figures", "read", file, "--key", key, "--data", receiverDir}
	checkNoPersonalData(t, sender, file)

	receiver.ExpectPage("/report", "covers 2 departments.", "!another machine")
	ExpectCommand(t, 0, "dsm-esempio: figures of", read...)
	receiver.ExpectPage("/report", "covers 3 departments.", "Includes 1 department on another machine", "!/w/dsm-esempio")
	receiver.ExpectPage("/report?from=2025-01-01", "covers 3 departments.", "!is not counted here")
	receiver.ExpectPage("/report?origin=ORIGIN_WRITTEN_LATER", "Its file has no figures", "1 department on another machine is not counted here")
	receiver.ExpectPage("/report?departments=dsm-001", "!another machine")
	receiver.ExpectPage("/report?place=region/01", "covers 1 department.", "!another machine")
	receiver.ExpectPage("/report?place=region/08", "Includes 1 department on another machine") // and none of this one
	receiver.ExpectPage("/v1/export/table3.csv?place=nation", ",3,")
	receiver.ExpectPage("/v1/export/departments.csv?place=nation", "dsm-esempio,DSM Esempio")

	for method, request := range map[string]string{
		apipath.EvidenceServiceGetTable3:      `{"period":{"otherMachines":true}}`,
		apipath.EvidenceServiceListRoleLedger: `{"period":{"otherMachines":true,"regions":["08"]}}`,
	} {
		if body := receiver.MustPost(method, request); !strings.Contains(body, `"id":"dsm-esempio"`) {
			t.Errorf("%s = %s, want the other department as received", method, body)
		}
	}

	ExpectCommand(t, 0, "DSM Esempio · File of", "report", "--server", receiver.URL, "--data", receiverDir)
	ExpectCommand(t, 0, "this Tavolo has the department itself", "figures", "read", file, "--key", key, "--data",
		senderDir)

	ExpectCommand(t, 0, "figures of 0 workspaces", append(write, "--without", "dsm-esempio")...)
	ExpectCommand(t, 0, "The file has no department", read...)
	receiver.ExpectPage("/report", "covers 2 departments.", "!another machine")
	sender.Stop()
	receiver.Stop()
}

// checkNoPersonalData searches a file for everything that the record of the example says about persons, groups and
// decisions, apart from the public wordings on plans.
func checkNoPersonalData(t *testing.T, r *ServerProcess, file string) {
	t.Helper()

	text := ReadFile(t, file)
	body := r.MustPost(apipath.InitiativeServiceGetInitiative,
		`{"workspace":"dsm-esempio","initiative":"csm-orari"}`)
	var group struct {
		Participants []struct{ Participant, Ref, Name string }
	}
	if err := json.Unmarshal([]byte(body), &group); err != nil {
		t.Fatal(err)
	}

	var decisions []struct{ Initiative, Session, ID, Question string }
	if err := json.Unmarshal([]byte(r.Roles()), &decisions); err != nil {
		t.Fatal(err)
	}

	var private []string
	for _, p := range group.Participants {
		private = append(private, p.Participant, `"`+p.Ref+`"`, p.Name)
	}

	for _, d := range decisions {
		private = append(private, d.Initiative, d.Session, d.ID, d.Question)
	}

	private = slices.DeleteFunc(private, func(word string) bool { return word == "" }) // some have no name
	if len(private) < 30 {
		t.Fatalf("only %d words to search for: %q", len(private), private)
	}

	content, _, _ := strings.Cut(string(text), "\n\n— ") // a signature can contain any letters
	_, content, _ = strings.Cut(content, "{")
	content = regexp.MustCompile(`"publicPlans":\[\{.*?\}\]`).ReplaceAllString(content, "")
	for _, word := range private {
		if strings.Contains(content, word) {
			t.Errorf("the file contains %q", word)
		}
	}
}
