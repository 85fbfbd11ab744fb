package operations

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	. "tavolo/tests/systemtest"
)

// The list of published counts of people, with the services in separate processes.

const findingsFile, votesFile = "findings.csv", "tavolo-votes.json"

const differenceText, lostListText = "could identify a few people", "is missing or damaged"

func exportFindings(data string) []string {
	return []string{"export", "--data", data, "--format", "csv", "--table", "findings", "-o", "-"}
}

// separateServices has a ledger with the views, the people service, and any gateways, each in its own folder.
type separateServices struct {
	t      *testing.T
	dir    string
	nats   []string
	people *exec.Cmd
}

func startSeparateServices(t *testing.T) *separateServices {
	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0", Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	_, secrets := WriteSecrets(t, server)
	s := &separateServices{t: t, dir: t.TempDir(), nats: []string{"--nats", server.URL(), "--nats-secrets", secrets}}
	s.people, _ = Serve(t, s.flags("people", bus.People)...)
	Serve(t, s.flags("record", "ledger,views")...)
	return s
}

func (s *separateServices) folder(name string) string { return filepath.Join(s.dir, name) }

func (s *separateServices) flags(folder, services string) []string {
	return append([]string{"--services", services, "--data", s.folder(folder), "--listen", "127.0.0.1:0"}, s.nats...)
}

// startGateway returns a function that downloads an export from the new gateway, and expects a status and some texts.
func (s *separateServices) startGateway(folder string) func(file string, wantStatus int, texts ...string) {
	_, url := Serve(s.t, s.flags(folder, bus.Gateway)...)
	operator := OperatorClient(s.t, s.folder(folder))

	return func(file string, wantStatus int, texts ...string) {
		s.t.Helper()
		body, status := Get(operator, url+"/v1/workspaces/dsm-voti/export/"+file)
		if status != wantStatus {
			s.t.Errorf("%s of the gateway %s has the status %d, want %d", file, folder, status, wantStatus)
		}
		ExpectTexts(s.t, file, strings.Join(strings.Fields(body), ""), texts...)
	}
}

// importVotes records or corrects a meeting with a vote of 6 to 4, and one that some service users missed.
func importVotes(t *testing.T, data string, absentUsers int) {
	t.Helper()

	var people, voters, absent strings.Builder
	for i := range 10 {
		ballot := "for"
		if i >= 6 {
			ballot = "against"
		}
		fmt.Fprintf(&people, "  - {id: p%d, constituency: professional}\n", i)
		fmt.Fprintf(&people, "  - {id: u%d, constituency: user, present: %t}\n", i, i >= absentUsers)
		fmt.Fprintf(&voters, "{participant: p%d, standing: binding_vote, ballot: %s}, ", i, ballot)
		if i < absentUsers {
			fmt.Fprintf(&absent, "{participant: u%d, standing: binding_vote}, ", i)
		}
	}

	minutes := fmt.Sprintf(`format: tavolo-minutes/1
department: {id: dsm-voti, name: DSM Voti}
initiative: {id: gruppo, title: Gruppo}
session: {id: 2026-03-05, title: Incontro, opened_at: 2026-03-05T16:00:00+01:00, closed_at: 2026-03-05T18:00:00+01:00}
participants:
%[1]sitems:
  - {id: uno, title: Uno, decision: {id: uno, question: Uno, charter: {rule: {method: majority}}, electorate: [%[2]s]}}
  - {id: due, title: Due, decision: {id: due, question: Due, charter: {rule: {method: majority}}, electorate: [%[2]s%[3]s]}}
`, &people, &voters, &absent)
	file := WriteFile(t, filepath.Join(t.TempDir(), "minutes.yaml"), []byte(minutes))
	RunProgram(t, "import", "--data", data, "--because", "Errore", file)
}

func TestReleases_AreSharedByGatewaysAndCommands(t *testing.T) {
	t.Parallel()

	s := startSeparateServices(t)
	first := s.startGateway("first")
	copySigningKey(t, s.folder("first"), s.folder("second"))
	second := s.startGateway("second")
	export := exportFindings(s.folder("second"))

	importVotes(t, s.folder("first"), 7)
	RunProgram(t, "roles", "--data", s.folder("first")) // waits for the views
	first(votesFile, http.StatusOK, `{"option":"yes","value":6}`, `{"option":"no","value":4}`)
	first(findingsFile, http.StatusOK, "entitled_absent", ",7,")

	importVotes(t, s.folder("first"), 8)
	ExpectCommand(t, terminal.ExitRefused, differenceText, export...)
	second(findingsFile, http.StatusBadRequest, "disclosure/difference")

	importVotes(t, s.folder("first"), 7)
	ExpectCommand(t, 0, ",7,", export...)
	second(findingsFile, http.StatusOK, ",7,")
}

// Version 1 kept the list in the gateway's folder, after a restore or an export on the command line.
func TestReleases_OfAGatewayGoToPeople(t *testing.T) {
	t.Parallel()

	former := filepath.Join(t.TempDir(), "data")
	importVotes(t, former, 7)
	ExpectCommand(t, 0, ",7,", exportFindings(former)...)

	s := startSeparateServices(t)
	list := filepath.Join(s.folder("gateway"), datadir.ReleasesPart)
	WriteFile(t, list, ReadFile(t, filepath.Join(former, datadir.ReleasesPart)))
	s.startGateway("gateway")
	if _, err := os.Stat(list); !os.IsNotExist(err) {
		t.Errorf("the gateway's list after its start: %v, want it gone", err)
	}

	importVotes(t, s.folder("gateway"), 8)
	ExpectCommand(t, terminal.ExitRefused, differenceText, exportFindings(s.folder("gateway"))...)
}

func TestReleases_AreNeverSilentlyEmptied(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]string{
		"deleted":             "rm releases.db*",
		"truncated":           "rm releases.db* && touch releases.db",
		"only the keys moved": "rm releases.db* outside-log.json",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := startSeparateServices(t)
			_ = s.people.Process.Kill()
			_ = s.people.Wait()
			NewLauncher(t).MustRun("sh", "-c", `cd "$0" && `+harm, s.folder("people"))

			flags := s.flags("people", bus.People)
			ExpectCommand(t, terminal.ExitRefused, "folder/releases-missing", append([]string{"serve"}, flags...)...)
			Serve(t, append(flags, "--accept-lost-releases")...)
		})
	}
}

func TestReleases_DeletedWhileRunningStopTheNextStartAndBackup(t *testing.T) {
	t.Parallel()

	data, record, keys, _ := BackupFolders(t)
	importVotes(t, data, 7)
	server, _ := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	NewLauncher(t).MustRun("sh", "-c", `cd "$0" && rm releases.db*`, data)
	if err := errors.Join(server.Process.Signal(syscall.SIGTERM), server.Wait()); err != nil {
		t.Fatal(err)
	}

	ExpectCommand(t, terminal.ExitRefused, "folder/releases-missing", "serve", "--data", data, "--listen", "127.0.0.1:0")
	ExpectCommand(t, terminal.ExitRefused, "folder/releases-missing",
		"backup", "--data", data, "--to", record, "--keys-to", keys)
}

// A restore of version 1 gave the list to the gateway, and named it in the manifest of every folder.
func TestReleases_BeginInARestoredClusterOfVersion1(t *testing.T) {
	t.Parallel()

	s := startSeparateServices(t)
	_ = s.people.Process.Kill()
	_ = s.people.Wait()

	people := s.folder("people")
	NewLauncher(t).MustRun("sh", "-c", `cd "$0" && rm releases.db*`, people)
	WriteFile(t, filepath.Join(people, datadir.OutsideFile), []byte(`{"parts": ["keys/keys.db"]}`))
	WriteFile(t, filepath.Join(people, datadir.LogFolder, datadir.ManifestFile),
		[]byte(`{"stopped": true, "parts": ["keys/keys.db", "releases.db"]}`))
	Serve(t, s.flags("people", bus.People)...)

	if _, err := os.Stat(filepath.Join(people, datadir.ReleasesPart)); err != nil {
		t.Errorf("the list after the start: %v", err)
	}
}

func TestReleases_OutlastARestoreOfAnOlderBackup(t *testing.T) {
	t.Parallel()

	data, record, keys, _ := BackupFolders(t)
	importVotes(t, data, 7)
	RunProgram(t, "backup", "--data", data, "--to", record, "--keys-to", keys)
	ExpectCommand(t, 0, ",7,", exportFindings(data)...)

	ExpectTexts(t, "the restore", restoreInPlace(t, data, record, keys), "!"+lostListText)

	importVotes(t, data, 8)
	ExpectCommand(t, terminal.ExitRefused, differenceText, exportFindings(data)...)
}

func TestReleases_ThatARestoreCannotKeepAreReported(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]string{
		"deleted": "rm releases.db*", "truncated": ": > releases.db", "overwritten": "seq 1000 > releases.db",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			data, record, keys, _ := BackupFolders(t)
			importVotes(t, data, 7)
			RunProgram(t, "backup", "--data", data, "--to", record, "--keys-to", keys)
			NewLauncher(t).MustRun("sh", "-c", `cd "$0" && `+harm, data)

			ExpectTexts(t, "the restore", restoreInPlace(t, data, record, keys), lostListText)
		})
	}
}

// restoreInPlace replaces the data with their newest backup, as an operator at a terminal does, and returns the output.
func restoreInPlace(t *testing.T, data, record, keys string) string {
	t.Helper()

	var output strings.Builder
	operator := &terminal.Terminal{Out: &output, Err: &output, In: bufio.NewReader(strings.NewReader("\nyes\n"))}
	restore := backups.Restore{
		DataDir: data, DataBackupDir: record, KeysDir: keys, Replacement: true,
	}
	if err := restore.Run(t.Context(), operator); err != nil {
		t.Fatal(err)
	}
	return output.String()
}

func TestRestoreOfADepartment_RefusesTheCopyOfAStandby(t *testing.T) {
	t.Parallel()

	data, record, keys, _ := BackupFolders(t)
	importVotes(t, data, 7)
	RunProgram(t, "backup", "--data", data, "--to", record, "--keys-to", keys)
	WriteFile(t, filepath.Join(data, "standby-copy"), nil)

	ExpectCommand(t, terminal.ExitRefused, "folder/standby-copy",
		"restore", "--data", data, "--from", record, "--keys-from", keys, "--department", "dsm-voti")
}

// The people service runs on a machine of its own, whose backup has no record.
func TestReleases_AreRestoredWithPeople(t *testing.T) {
	t.Parallel()

	s := startSeparateServices(t)
	s.startGateway("gateway")
	importVotes(t, s.folder("gateway"), 7)
	RunProgram(t, exportFindings(s.folder("gateway"))...)

	_, record, keys, restored := BackupFolders(t)
	RunProgram(t, "backup", "--data", s.folder("people"), "--to", record, "--keys-to", keys)
	RunProgram(t, "restore", "--data", restored, "--from", record, "--keys-from", keys, "--replacement")
	_ = s.people.Process.Kill()
	_ = s.people.Wait()
	Serve(t, append(s.flags("people", bus.People), "--data", restored)...)

	importVotes(t, s.folder("gateway"), 8)
	ExpectCommand(t, terminal.ExitRefused, differenceText, exportFindings(s.folder("gateway"))...)
}
