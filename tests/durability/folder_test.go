package durability

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/eventlog/logproof"
	. "tavolo/tests/systemtest"
)

// These tests do to a data folder what happens in practice: a restore by root, a forgotten part, a copy of a folder
// in use. Tavolo runs as an ordinary user, because root may read everything.

const exampleStream = "log/jetstream/LOG/streams/LOG_dsm-esempio"

func TestStart_RefusesDamagedDataFolder(t *testing.T) {
	t.Parallel()

	launch, home := UnprivilegedLauncher(t)
	data := filepath.Join(home, "data")
	first := launch.Start(data, "--demo")
	first.Stop()
	oldKeys := filepath.Join(home, "old-keys")
	launch.MustRun("cp", "-a", filepath.Join(data, "keys"), oldKeys)

	second := launch.Start(data)
	second.Propose("parcheggio")

	Until(t, "what was proposed is shown", func() bool {
		_, body := second.OperatorRequest("/v1/workspaces/dsm-esempio/initiatives/csm-orari", "")
		return strings.Contains(body, "csm-orari:parcheggio")
	})

	want := second.Workspaces()
	second.Stop()

	chown := fmt.Sprintf("sudo chown -R %d ", UnprivilegedUID)
	const block, keysDB = exampleStream + "/msgs/1.blk", "keys/keys.db"
	const lostLog, lostKeys = "--accept-lost-log", "--accept-lost-keys"
	for _, test := range []struct {
		name   string
		harm   string // a shell command in the data folder
		code   string
		words  []string
		accept string
	}{
		{"a file of the log is root's", "chown root " + block, "folder/not-permitted", []string{"msgs/1.blk", chown}, ""},
		{"a file of the log has no rights", "chmod 000 " + block,
			"folder/not-permitted", []string{"msgs/1.blk", "chmod -R u+rwX"}, ""},
		{"all was copied by root", "chown -R root .", "folder/not-permitted", []string{chown}, ""},
		{"the keys are root's", "chown root " + keysDB, "folder/not-permitted", []string{"keys.db", chown}, ""},
		{"the description of a department is gone", "rm " + exampleStream + "/meta.inf",
			"folder/log-damaged", []string{"meta.inf"}, lostLog},
		{
			"a department is gone", "rm -r " + exampleStream, "folder/log-shorter", []string{"LOG_dsm-esempio", "accept-loss"},
			lostLog,
		},
		{"the end of a department is gone", "truncate -s -300 " + block,
			"folder/log-shorter", []string{"LOG_dsm-esempio"}, lostLog},
		{"the middle of a department is damaged", "dd if=/dev/zero bs=1 seek=5000 count=20 conv=notrunc of=" + block,
			"folder/log-damaged", []string{"LOG_dsm-esempio", "1.blk"}, lostLog},
		{"the log is gone", "rm -r log", "folder/log-missing", []string{"log", "accept-loss"}, lostLog},
		{"the keys are gone", "rm -r keys", "folder/keys-missing", []string{"keys", "accept-loss"}, lostKeys},
		{"the accounts are gone", "rm keys/accounts.db",
			"folder/accounts-missing", []string{"accounts.db"}, "--accept-lost-accounts"},
		{"the published counts are gone", "rm releases.db",
			"folder/releases-missing", []string{"releases.db"}, "--accept-lost-releases"},
		{"the folder is a standby's copy", "touch standby-copy", "folder/standby-copy", []string{"out of date"}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			launch := launch.ForTest(t)
			copied := filepath.Join(home, "copy")
			launch.MustRun("rm", "-rf", copied)
			launch.MustRun("cp", "-a", data, copied)
			launch.MustRun("sh", "-c", `cd "$0" && `+test.harm, copied)
			launch.ExpectRefusal(copied, test.code, test.words...)

			if test.accept != "" {
				launch.Start(copied, test.accept).Stop()
				server := launch.Start(copied) // an accepted loss is not reported again
				Until(t, "Tavolo is ready", func() bool {
					status,
						_ := server.OperatorRequest("/readyz", "")
					return status == http.StatusOK
				})
				server.Stop()
				return
			}

			if test.code == "folder/not-permitted" { // the command in the message repairs the folder
				launch.MustRun("chown", "-R", fmt.Sprint(UnprivilegedUID), copied)
				launch.MustRun("chmod", "-R", "u+rwX", copied)
				server := launch.Start(copied)
				if got := server.Workspaces(); got != want {
					t.Errorf("after the remedy:\n%s\nwant\n%s", got, want)
				}
				server.Stop()
			}
		})
	}

	t.Run("keys older than the log", func(t *testing.T) {
		launch := launch.ForTest(t)
		copied := filepath.Join(home, "copy")
		launch.MustRun("rm", "-rf", copied)
		launch.MustRun("cp", "-a", data, copied)
		launch.MustRun("rm", "-r", filepath.Join(copied, "keys"))
		launch.MustRun("cp", "-a", oldKeys, filepath.Join(copied, "keys"))

		out, err := launch.Command(copied).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "(folder/keys-older)") {
			t.Fatalf("start = %v, %s; want the refusal folder/keys-older", err, out)
		}

		launch.Start(copied, "--accept-lost-keys").Stop()
		launch.Start(copied).Stop() // an accepted loss is not reported again
	})

	t.Run("root starts it", func(t *testing.T) {
		NewLauncher(t).ExpectRefusal(data, "folder/other-owner", "--accept-other-owner", "sudo -u")
	})

	t.Run("subscriptions gone from the folder itself", func(t *testing.T) {
		launch := launch.ForTest(t)
		aside := filepath.Join(home, "feeds")
		launch.MustRun("mv", filepath.Join(data, "feeds"), aside)
		launch.ExpectRefusal(data, "folder/feeds-missing", "feeds.db")
		launch.MustRun("mv", aside, filepath.Join(data, "feeds"))
		server := launch.Start(data)
		if got := server.Workspaces(); got != want {
			t.Errorf("with all in its place:\n%s\nwant\n%s", got, want)
		}
		server.Stop()
	})
}

// A complete folder starts even with a wrong manifest or none.
func TestStart_AcceptsIntactFolderWithAnyManifest(t *testing.T) {
	t.Parallel()

	launch, home := UnprivilegedLauncher(t)
	data := filepath.Join(home, "data")
	server := launch.Start(data, "--demo", "--keep-every", "200ms")
	want := server.Workspaces()

	Until(t, "the record is signed", func() bool {
		last, err := logproof.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
		return err == nil && last != nil && last.Of["dsm-esempio"].Size > 0
	})

	copiedLive := filepath.Join(home, "copied-while-running")
	launch.MustRun("cp", "-a", data, copiedLive)

	// Before there were checkpoints, the manifest had the sizes of the logs. The copy of a log may be older than the
	// copy of its manifest, by the commits in between.
	launch.MustRun(
		"rm", "-r", filepath.Join(copiedLive, datadir.CheckpointsFolder),
		filepath.Join(copiedLive, datadir.KeysFolder, datadir.SigningKeyFile),
	)
	path := filepath.Join(copiedLive, "log", datadir.ManifestFile)

	m := datadir.ReadManifest(path)
	if m == nil || m.Stopped || m.IsOriginal() || len(m.Logs) > 0 {
		t.Fatalf("manifest of a copy = %+v, want one of a running copy without logs", m)
	}

	m.Logs = map[string]uint64{"dsm-esempio": 1000, "dsm-nuovo": 2}
	newer, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}

	WriteFile(t, path, newer)
	server.Kill()

	restored := filepath.Join(home, "restored")
	launch.MustRun("mkdir", restored)
	launch.MustRun("cp", "-a", filepath.Join(data, "log"), filepath.Join(data, "keys"), restored)
	launch.MustRun("sh", "-c", `cp -a "$0"/releases.db* "$1"`, data, restored)
	old := filepath.Join(home, "without-manifest")
	launch.MustRun("cp", "-a", data, old)
	launch.MustRun("rm", filepath.Join(old, "log", datadir.ManifestFile), filepath.Join(old, "releases.db"))
	garbled := filepath.Join(home, "garbled")
	launch.MustRun("cp", "-a", data, garbled)
	WriteFile(t, filepath.Join(garbled, "log", datadir.ManifestFile), []byte(`{"logs":`))

	withForeignFiles := filepath.Join(home, "with-others-files")
	launch.MustRun("cp", "-a", data, withForeignFiles)

	// A separate disk has this folder, which belongs to root.
	launch.MustRun("mkdir", "-m", "700", filepath.Join(withForeignFiles, "lost+found"))
	launch.MustRun("chown", "-R", fmt.Sprint(UnprivilegedUID), restored)

	for _, folder := range []string{data, copiedLive, restored, old, garbled, withForeignFiles} {
		restarted := launch.Start(folder)
		got := restarted.Workspaces()
		// A copy of log and keys has no checkpoints, so the record gets an entry that it continues from a copy.
		if folder == restored {
			got = strings.Replace(got, `"sequence":"46"`, `"sequence":"45"`, 1)
		}
		if got != want {
			t.Errorf("%s:\n%s\nwant\n%s", filepath.Base(folder), got, want)
		}
		restarted.Stop()
	}
}

// With the clock a year back the whole record can be read, and the operator is warned.
func TestClockSetBackHidesNothing(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	data := filepath.Join(t.TempDir(), "data")
	server := launch.Start(data, "--demo")
	want := server.Roles()
	server.Stop()

	server = launch.Start(data, "--clock-behind", "9000h")
	if got := server.Roles(); got != want {
		t.Errorf("a year back:\n%s\nwant\n%s", got, want)
	}
	server.ExpectPage("/readyz", "clock is wrong")

	server.Stop()
	ExpectTexts(t, "the log", server.Stderr.String(), "clock")
}
