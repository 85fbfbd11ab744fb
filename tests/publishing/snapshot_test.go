package publishing

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/examples"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// Published figures stay the same after later corrections and late minutes, and the list of revisions gives the cause
// of each change.
func TestSnapshotUnchangedByCorrectionsAndLateMinutes(t *testing.T) {
	t.Parallel()

	data, dir := t.TempDir(), t.TempDir()
	_, url := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	token := MustReadToken(t, data)

	fetchOK := func(method, address, body string) []byte {
		t.Helper()

		response, content := MustSend(t, OperatorClient(t, data), method, address, body)
		if response.StatusCode != http.StatusOK {
			t.Fatalf("%s: status %d, want 200: %s", address, response.StatusCode, content)
		}

		return content
	}

	importChanged := func(name string, change ...string) {
		t.Helper()
		text, err := examples.Minutes.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		path := WriteFile(t, filepath.Join(dir, name), []byte(strings.NewReplacer(change...).Replace(string(text))))
		RunProgram(t, "import", path, "--server", url, "--token", token)
	}

	const first, second = "1-apertura-del-sabato.yaml", "2-trasporto.yaml"
	importChanged(first)

	var snapshot struct{ Name, Address, File, SHA256, KnownAt, Citation string }
	if err := json.Unmarshal(fetchOK(http.MethodPost, url+"/v1/workspaces/dsm-esempio/snapshot", ""),
		&snapshot); err != nil {
		t.Fatal(err)
	}

	before := fetchOK(http.MethodGet, snapshot.File, "")
	if sum := sha256.Sum256(before); hex.EncodeToString(sum[:]) != snapshot.SHA256 ||
		bytes.Count(before, []byte("\n")) != 3 || !strings.Contains(snapshot.Citation, snapshot.Name) {
		t.Fatalf("snapshot = %+v, want its name in the citation and the hash of these 3 lines:\n%s", snapshot, before)
	}

	ledgerRequest := `{"workspace":"dsm-esempio","period":{"knownAt":"` + snapshot.KnownAt + `"}}`
	ledger := fetchOK(http.MethodPost, url+apipath.EvidenceServiceListRoleLedger, ledgerRequest)

	importChanged(first, "u1, standing: binding_vote, ballot: for", "u1, standing: binding_vote, ballot: against",
		"u2, standing: binding_vote, ballot: for", "u2, standing: binding_vote, ballot: against",
		"instructed: false}, ballot: for", "instructed: false}, ballot: against", "closed_at: 2026-03-05T18:00:00", "closed_at: 2026-03-05T18:30:00")
	importChanged(second, "id: 2026-05-07,", "id: 2025-07-07,", "2026-05-07T", "2025-07-07T")

	if after := fetchOK(http.MethodGet, snapshot.File, ""); !bytes.Equal(before, after) {
		t.Errorf("the snapshot was\n%sand is\n%s", before, after)
	}
	if after := fetchOK(http.MethodPost, url+apipath.EvidenceServiceListRoleLedger,
		ledgerRequest); !bytes.Equal(ledger, after) {
		t.Errorf("the ledger of then was\n%s\nand is\n%s", ledger, after)
	}
	if now := fetchOK(http.MethodGet, url+"/v1/workspaces/dsm-esempio/export/decisions.csv", ""); bytes.Equal(before,
		now) {
		t.Error("the current figures equal the snapshot, want the later changes in them")
	}

	events := string(fetchOK(http.MethodGet, url+"/v1/workspaces/dsm-esempio/export/events.csv", ""))
	for _, event := range []string{
		"csm-orari:2026-03-05,session_opened,,2026-03-05T15:00:00Z",
		"csm-orari:2026-03-05,session_closed,,2026-03-05T17:30:00Z",
		"csm-orari:2026-03-05:apertura,csm-orari:2026-03-05,voting_closed",
	} {
		if strings.Count(events, event) != 1 || strings.Count(events, "csm-orari:2026-03-05,session_closed") != 1 {
			t.Errorf("%s is there %d times, want once in\n%s", event, strings.Count(events, event), events)
		}
	}

	if varying := RunProgram(t, "roles", "--server", url, "--token", token, "--known-at", snapshot.KnownAt, "--who",
		"users:strict"); strings.Count(varying, "csm-orari:") != 2 ||
		!strings.Contains(varying, "known on "+snapshot.KnownAt[:len(time.DateTime)]) {
		t.Errorf("roles --known-at printed\n%s\nwant the 2 decisions of the snapshot, and its time", varying)
	}

	var changes struct {
		Revisions []struct {
			Decision      string
			Before, After *struct{ Outcome, Role string }
			Causes        []struct{ Events []string }
		}
	}
	if err := json.Unmarshal(fetchOK(http.MethodPost, url+apipath.EvidenceServiceListRevisions,
		`{"workspace":"dsm-esempio","since":"`+snapshot.KnownAt+`"}`), &changes); err != nil {
		t.Fatal(err)
	}

	var late, corrected int
	for _, r := range changes.Revisions {
		switch {
		case r.Before == nil && r.After != nil && strings.Contains(r.Decision, ":2025-07-07:"):
			late++
		case r.Decision == "csm-orari:2026-03-05:apertura" && r.Before.Outcome == "OUTCOME_ADOPTED" &&
			r.After.Outcome == "OUTCOME_REJECTED" && len(r.Causes) == 1 && r.Causes[0].Events[0] == "decision_corrected":
			corrected++
		}
	}

	if late != 2 || corrected != 1 || len(changes.Revisions) != 3 {
		t.Errorf("revisions = %+v, want 2 late decisions and 1 correction", changes.Revisions)
	}
	page := fetchOK(http.MethodGet, url+"/w/dsm-esempio/audit/changes?lang=en&knownAt="+snapshot.KnownAt, "")
	ExpectTexts(t, "page of changes", string(page), "3 decisions have changed", "Recorded later", "Rejected", "!event/")
}

// A department may import its old minutes in any order: the figures and the findings are the same.
func TestImportOrderDoesNotChangeFindings(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	older := strings.NewReplacer("2026-05-07", "2025-11-06", "+02:00", "", "id: navetta", "id: navetta25",
		"id: turni", "id: turni25", "id: sabato", "id: sabato25", "item: sabato", "item: sabato25")
	var files []string
	for name, change := range map[string]*strings.Replacer{
		"1-apertura-del-sabato.yaml": strings.NewReplacer(), "2-trasporto.yaml": strings.NewReplacer(),
		"2-older.yaml": older,
	} {
		text, err := examples.Minutes.ReadFile(strings.Replace(name, "2-older", "2-trasporto", 1))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, WriteFile(t, filepath.Join(dir, name), []byte(change.Replace(string(text)))))
	}

	slices.Sort(files)
	varying := regexp.MustCompile(`"(as_of|known_at|at|evidence)":\s*("[^"]*"|\[[^\]]*\])`)

	report := func(order []string) string {
		data := filepath.Join(t.TempDir(), "data")
		for _, path := range order {
			RunProgram(t, "import", path, "--data", data)
		}
		return varying.ReplaceAllString(RunProgram(t, "report", "--data", data, "--format", "json"), "")
	}

	first := report(files)
	slices.Reverse(files)

	if last := report(files); first != last || !strings.Contains(first, "advice_unanswered") {
		t.Errorf("report after imports in order:\n%s\nin reverse:\n%s\nwant the same, with advice_unanswered", first, last)
	}
}
