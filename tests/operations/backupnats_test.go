package operations

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/natsserver"
	. "tavolo/tests/systemtest"
)

// startWithOutsideServer starts all services in this process, with the log on a NATS server of its own and the example
// minutes in it. The server stores its files in log/ of the folder store.
func startWithOutsideServer(t *testing.T) (server *natsserver.Server, options node.Options, secretsFile, store string) {
	t.Helper()

	dir := t.TempDir()
	store = filepath.Join(dir, "nats")
	server, err := natsserver.Start(natsserver.Options{
		StoreDir: filepath.Join(store, datadir.LogFolder), Listen: "127.0.0.1:0", Temporary: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	secrets, secretsFile := WriteSecrets(t, server)

	options = node.Options{
		Dir: filepath.Join(dir, "data"), Services: node.AllServices, NATS: server.URL(), Secrets: secrets,
		Listen: "127.0.0.1:0",
		Logger: terminal.ErrorLogger(t.Output()),
	}

	started, err := StartNode(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = started.Close() })

	RecordExamples(t, started)

	return server, options, secretsFile, store
}

// A department has its log on a NATS server of its own. The backup reads it while the server runs. A backup without the
// log does not count as one on the status page.
func TestBackup_ReadsRunningOutsideServer(t *testing.T) {
	t.Parallel()

	server, options, secretsFile, _ := startWithOutsideServer(t)
	dir, data := t.TempDir(), options.Dir

	backupArgs := func(name string, more ...string) []string {
		folders := []string{"--to", filepath.Join(dir, name, "record"), "--keys-to", filepath.Join(dir, name, "keys")}
		return append(append([]string{"backup"}, folders...), more...)
	}

	ExpectCommand(t, 0, "without the record", backupArgs("without", "--data", data)...)
	if noted := monitor.LastBackup.ReadTime(data); !noted.IsZero() {
		t.Errorf("a backup without the log is noted at %v, want no note", noted)
	}
	if got, want := monitor.ErasureCopyDir(data), filepath.Join(dir, "without", "keys"); got != want {
		t.Errorf("folder for the second copy of the list of erasures = %q, want %q", got, want)
	}

	outside := []string{"--nats", server.URL(), "--nats-secrets", secretsFile}
	ExpectCommand(t, 0, "1 workspace", backupArgs("whole", append(outside, "--data", data)...)...)
	if monitor.LastBackup.ReadTime(data).IsZero() {
		t.Fatal("a backup with the log is not noted")
	}

	// The next night's backup stores unchanged files only once, so a copy must always have the same bytes.
	source := backups.Backup{NATS: server.URL(), NATSSecrets: secretsFile}
	var copies [2]map[string][]byte
	for i := range copies {
		copies[i] = map[string][]byte{}
		if _, err := source.CopyLogs(t.Context(), func(path string, content []byte) error {
			if filepath.Ext(path) == ".blk" { // the small description has the time of the copy
				copies[i][path] = slices.Clone(content)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}

	if len(copies[0]) == 0 || !maps.EqualFunc(copies[0], copies[1], bytes.Equal) {
		t.Error("two copies of an unchanged log differ")
	}

	restored := filepath.Join(dir, "restored")
	restoreArgs := []string{
		"restore", "--from", filepath.Join(dir, "whole", "record"), "--keys-from", filepath.Join(dir, "whole", "keys"),
		"--data", restored,
	}

	ExpectCommand(t, 0, "", append(restoreArgs, "--drill")...)
	ExpectCommand(t, 0, "", append(restoreArgs, "--replacement=false")...)
	ExpectCommand(t, 0, "Decisive", "roles", "--data", restored)

	// A gateway on a machine of its own has no keys of names. Its backup counts after a drill with those of people.
	gateway := filepath.Join(dir, "gateway")
	if err := os.MkdirAll(filepath.Join(gateway, datadir.KeysFolder), 0o700); err != nil {
		t.Fatal(err)
	}
	drill := func(keys string) []string {
		return []string{
			"restore", "--from", filepath.Join(dir, "of-gateway", "record"), "--keys-from", filepath.Join(dir, keys, "keys"),
			"--data", gateway, "--drill",
		}
	}

	ExpectCommand(t, 0, "no keys of names", backupArgs("of-gateway", append(outside, "--data", gateway)...)...)
	ExpectCommand(t, terminal.ExitRefused, "backup/without-keys", drill("of-gateway")...)
	if noted := monitor.LastBackup.ReadTime(gateway); !noted.IsZero() {
		t.Errorf("a backup without the keys is noted at %v, want no note", noted)
	}

	ExpectCommand(t, 0, "", backupArgs("of-people", "--data", data)...)
	ExpectCommand(t, 0, "needs was opened", drill("of-people")...)
	if monitor.LastBackup.ReadTime(gateway).IsZero() {
		t.Error("the backup is not noted after a drill with its keys, want a note")
	}
}
