package durability

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	. "tavolo/tests/systemtest"
)

// These tests run the whole program as its users do: real NATS, real SQLite, and separate processes, some of which
// are killed.

func writeRoleCases(t *testing.T) []string {
	t.Helper()

	raw := ReadFile(t, "../../pkg/domain/role/testdata/role-cases.json")
	var examples []struct {
		ID      string          `json:"id"`
		Minutes json.RawMessage `json:"minutes"`
	}
	if err := json.Unmarshal(raw, &examples); err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	var files []string
	for _, c := range examples {
		files = append(files, WriteFile(t, filepath.Join(dir, c.ID+".json"), c.Minutes))
	}

	return files
}

// An import that is killed at any moment and then repeated leaves the same record as an undisturbed import, without
// duplicates.
func TestKilledImportCanBeRepeated(t *testing.T) {
	t.Parallel()

	files := writeRoleCases(t)
	clean := filepath.Join(t.TempDir(), "data")
	start := time.Now()
	RunProgram(t, append([]string{"import", "--data", clean}, files...)...)
	importTime := time.Since(start)
	want := NormalizeRoles(t, RunProgram(t, "roles", "--data", clean, "--format", "json"))
	data := filepath.Join(t.TempDir(), "data")
	killed := 0
	const rounds = 6

	for round := range rounds {
		if round%3 == 0 { // a new folder at times, so that early kills also happen on an empty one
			data = filepath.Join(t.TempDir(), fmt.Sprintf("data-%d", round))
		}

		cmd := Program(t, append([]string{"import", "--data", data}, files...)...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}

		// Kill at six moments within the first seven tenths of the shortest import so far. An import that completes
		// before its kill shows that the machine has become faster.
		began := time.Now()
		timer := time.AfterFunc(importTime*time.Duration(round*5%rounds)*7/(10*rounds), func() { _ = cmd.Process.Kill() })

		if cmd.Wait() != nil {
			killed++
		} else {
			importTime = min(importTime, time.Since(began))
		}

		timer.Stop()
		if round%3 == 2 {
			RunProgram(t, append([]string{"import", "--data", data}, files...)...)
			if got := NormalizeRoles(t, RunProgram(t, "roles", "--data", data, "--format", "json")); got != want {
				t.Fatalf("round %d: the record differs from an undisturbed import:\n%s", round, cmp.Diff(want, got))
			}
			again := RunProgram(t, append([]string{"import", "--data", data}, files...)...)
			ExpectTexts(t, "repeated import", again, fmt.Sprintf("%d unchanged", len(files)))
			ExpectTexts(t, "replay", RunProgram(t, "replay", "--data", data), "byte for byte")
		}
	}

	if killed < rounds/3 {
		t.Errorf("only %d of %d imports were killed: the test proves little", killed, rounds)
	}
}

// Services in separate processes, on an outside NATS server, respond like a single process.
func TestSeparateServicesRespondLikeOneProcess(t *testing.T) {
	t.Parallel()

	files := []string{"../../examples/1-apertura-del-sabato.yaml", "../../examples/2-trasporto.yaml"}
	want := NormalizeRoles(t, RunProgram(t, append([]string{"audit", "--format", "json"}, files...)...))

	outside, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0", Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(outside.Shutdown)

	_, file := WriteSecrets(t, outside)

	url, data := "", ""
	for _, s := range []string{bus.People, bus.Ledger, bus.Views, bus.Clerk, bus.Feeds, bus.Gateway} {
		dir := filepath.Join(t.TempDir(), s)
		_, address := Serve(t, "--services", s, "--nats", outside.URL(), "--nats-secrets", file, "--data", dir, "--listen",
			"127.0.0.1:0")
		if address != "" {
			url, data = address, dir
		}
	}

	source := []string{"--server", url, "--data", data}
	ExpectTexts(t, "import", RunProgram(t, slices.Concat([]string{"import"}, source, files)...), "2 meetings recorded")
	if diff := cmp.Diff(want, NormalizeRoles(t,
		RunProgram(t, append([]string{"roles", "--format", "json"}, source...)...))); diff != "" {
		t.Errorf("roles (-one process +separate services):\n%s", diff)
	}
	ExpectTexts(t, "why", RunProgram(t, append([]string{"why", "navetta", "users:strict"}, source...)...),
		"R9 needs_ratification")
}

// Exported minutes contain what was imported, as far as the format can express it: their import elsewhere gives the
// same roles.
func TestExportedSessionHasTheSameRoles(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, url := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	want := NormalizeRoles(t, RunProgram(t, "roles", "--server", url, "--data", data, "--format", "json"))
	client := OperatorClient(t, data)
	dir := t.TempDir()
	var files []string

	for _, session := range []string{"csm-orari:2026-03-05", "csm-orari:2026-05-07"} {
		body, status := Get(client, url+"/v1/workspaces/dsm-esempio/sessions/"+session+"/minutes")
		if status != http.StatusOK {
			t.Fatalf("minutes of %s: status %d, want 200: %s", session, status, body)
		}
		files = append(files, WriteFile(t, filepath.Join(dir, strings.ReplaceAll(session, ":", "-")+".json"), []byte(body)))
	}

	if got := NormalizeRoles(t, RunProgram(t, append([]string{"audit", "--format", "json"}, files...)...)); got != want {
		t.Errorf("exported:\n%s\nrecorded:\n%s", got, want)
	}
}

// No name, text or short id is in clear in a stored file or in the log output.
func TestStoredFilesHaveNoPlaintext(t *testing.T) {
	t.Parallel()

	text := ReadFile(t, "../../examples/1-apertura-del-sabato.yaml")

	canaries := []string{
		"zzcanaryname", "zzcanarytext", "zzcanarytitle", "zzcanaryquestion", "zzcanarydept", "zzcanaryref",
	}
	marked := strings.NewReplacer("name: Ada", "name: zzcanaryname", "Il sabato siamo soli", "zzcanarytext",
		"title: Apertura del sabato", "title: zzcanarytitle",
		"Aprire il Centro", "zzcanaryquestion", "name: DSM Esempio", "name: zzcanarydept", "u3", "zzcanaryref").Replace(string(text))
	for _, c := range canaries {
		if !strings.Contains(marked, c) {
			t.Fatalf("%s was not planted", c)
		}
	}

	file := WriteFile(t, filepath.Join(t.TempDir(), "m.yaml"), []byte(marked))
	data := filepath.Join(t.TempDir(), "data")
	cmd, url := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--log-format", "json")
	RunProgram(t, "import", "--server", url, "--data", data, file)

	// Otherwise the search below would prove nothing.
	ExpectTexts(t, "roles", RunProgram(t, "roles", "--server", url, "--data", data), "zzcanaryref", "zzcanaryquestion")

	_ = cmd.Process.Kill()
	_ = cmd.Wait()

	if searched := ExpectNoPlaintext(t, data, canaries); searched < 10_000 {
		t.Errorf("searched %d bytes, want at least 10,000", searched)
	}
	for _, canary := range canaries {
		ExpectTexts(t, "the log", cmd.Stderr.(*bytes.Buffer).String(), "!"+canary)
	}
}

func TestSecondProgramOnSameFolderIsRefused(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	out, err := Program(t, "replay", "--data", data).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "Stop it first") {
		t.Errorf("second program = %v, %s; want a refusal that says to stop the first", err, out)
	}
}
