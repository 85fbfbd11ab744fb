package main

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/services/tavolo/internal/backups"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

// startWithOutsideServer starts all services in this process, with the log on a NATS server of its own and the example
// minutes in it. passwords is the secrets file. The server stores its files in log/ of the folder store.
func startWithOutsideServer(t *testing.T) (server *bus.Server, plan node.Options, passwords, store string) {
	t.Helper()

	dir := t.TempDir()
	store = filepath.Join(dir, "nats")
	server, err := bus.Start(bus.Options{
		StoreDir: filepath.Join(store, datadir.LogFolder), Listen: "127.0.0.1:0", Temporary: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	secrets := map[string]string{}
	for _, s := range bus.Services() {
		secrets[s] = server.Password(s)
	}

	text, err := yaml.Marshal(secrets)
	passwords = filepath.Join(dir, "secrets.yaml")
	if err == nil {
		err = os.WriteFile(passwords, text, 0o600)
	}

	if err != nil {
		t.Fatal(err)
	}

	plan = node.Options{
		Dir: filepath.Join(dir, "data"), Services: node.AllServices, NATS: server.URL(), Secrets: secrets, Listen: "127.0.0.1:0",
		Logger: terminal.ErrorLogger(t.Output()),
	}

	h, err := startNode(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })

	if err := recordExamples(t.Context(), h); err != nil {
		t.Fatal(err)
	}

	return server, plan, passwords, store
}

// A department has its log on a NATS server of its own. The backup reads it while the server runs. A backup without the
// log does not count as one on the status page.
func TestBackup_ReadsRunningOutsideServer(t *testing.T) {
	t.Parallel()

	server, plan, passwords, _ := startWithOutsideServer(t)
	dir, data := t.TempDir(), plan.Dir

	to := func(name string, more ...string) []string {
		folders := []string{"--to", filepath.Join(dir, name, "record"), "--keys-to", filepath.Join(dir, name, "keys")}
		return append(append([]string{"backup"}, folders...), more...)
	}

	status, said := runCommand(to("without", "--data", data)...)
	if status != 0 || !strings.Contains(said, "without the record") || !monitor.LastBackup.ReadTime(data).IsZero() {
		t.Errorf("a backup without the log: %d %s, noted %v", status, said, monitor.LastBackup.ReadTime(data))
	}

	outside := []string{"--nats", server.URL(), "--nats-secrets", passwords}
	status, said = runCommand(to("whole", append(outside, "--data", data)...)...)
	if status != 0 || !strings.Contains(said, "1 workspace") || monitor.LastBackup.ReadTime(data).IsZero() {
		t.Fatalf("a backup with the log: %d %s", status, said)
	}

	// The next night's backup stores unchanged files only once, so a copy must always have the same bytes.
	c := backups.Backup{NATS: server.URL(), NATSSecrets: passwords}
	var copies [2]map[string][]byte
	for i := range copies {
		copies[i] = map[string][]byte{}
		if _, err := c.CopyLogs(t.Context(), func(path string, content []byte) error {
			copies[i][path] = slices.Clone(content)
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}

	if len(copies[0]) < 3 || !maps.EqualFunc(copies[0], copies[1], bytes.Equal) {
		t.Error("two copies of an unchanged log differ")
	}

	restored := filepath.Join(dir, "restored")
	from := []string{
		"restore", "--from", filepath.Join(dir, "whole", "record"), "--keys-from", filepath.Join(dir, "whole", "keys"),
		"--data", restored,
	}

	for _, args := range [][]string{append(from, "--drill"), from} {
		if status, said := runCommand(args...); status != 0 {
			t.Fatalf("%v: %d %s", args, status, said)
		}
	}

	if status, said := runCommand("roles", "--data", restored); status != 0 || !strings.Contains(said, "Decisive") {
		t.Errorf("the restored folder shows %d %s", status, said)
	}

	// A gateway on a machine of its own has no keys of names. Its backup can still be tried.
	gateway := filepath.Join(dir, "gateway")
	if err := os.CopyFS(
		filepath.Join(gateway, datadir.FilesFolder), os.DirFS(filepath.Join(data, monitor.NotesFolder)),
	); err != nil {
		t.Fatal(err)
	}

	if status, said := runCommand(to("of-gateway", append(outside, "--data", gateway)...)...); status != 0 {
		t.Fatal(said)
	}

	from = []string{
		"restore", "--from", filepath.Join(dir, "of-gateway", "record"), "--keys-from",
		filepath.Join(dir, "of-gateway", "keys"), "--data", gateway, "--drill",
	}
	if status, said := runCommand(from...); status != 0 {
		t.Errorf("the drill of a gateway's backup: %d %s", status, said)
	}
}
