package operations

import (
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	. "tavolo/tests/systemtest"
)

// scriptedRestore is a machine with the package, whose Tavolo has made a backup and has stopped. Its unit front starts
// in the folder that a script restores, which at first is not that of the installed service.
type scriptedRestore struct {
	*host
	original, record, keys string
}

func newScriptedRestore(t *testing.T, hasAddress bool) *scriptedRestore {
	s := &scriptedRestore{host: installOne(t, ProgramPath(t))[0], record: t.TempDir(), keys: t.TempDir()}
	s.original = s.front.data
	if !hasAddress {
		s.settings = append(s.settings, "TAVOLO_PUBLIC_URL=")
	}

	s.expect(0, "", "import", "--data", s.original, "../../examples/"+firstExample)
	s.serve()
	s.backUp(s.original, 0, "")
	s.front.data = filepath.Join(s.dir, "restored")
	return s
}

func (s *scriptedRestore) serve(flags ...string) (printed string) {
	s.front.start(append(flags, "--data", s.front.data)...).await(readyText).stop()
	return s.front.output.String()
}

func (s *scriptedRestore) restore(flags ...string) (printed string) {
	s.t.Helper()
	return s.expect(0, "", append([]string{"restore", "--from", s.record, "--keys-from", s.keys, "--data", s.front.data}, flags...)...)
}

func (s *scriptedRestore) backUp(data string, wantStatus int, wantText string) {
	s.t.Helper()
	s.expect(wantStatus, wantText, "backup", "--data", data, "--to", s.record, "--keys-to", s.keys)
}

func (s *scriptedRestore) shell(script string) {
	s.t.Helper()
	NewLauncher(s.t).MustRun("env", "original="+s.original, "data="+s.front.data, "record="+s.record, "sh", "-euc", script)
}

func (s *scriptedRestore) expectReplacement() {
	s.t.Helper()
	ExpectTexts(s.t, "the start", s.serve(), "!test copy", "!sends no email")
	s.backUp(s.front.data, 0, "begins a new line")
}

func (s *scriptedRestore) expectTestCopy(texts ...string) {
	s.t.Helper()
	ExpectTexts(s.t, "the start", s.serve(), append(texts, "are a test copy. Tavolo sends no email")...)
	s.backUp(s.front.data, terminal.ExitRefused, "backup/test-copy")
}

func runScriptedRestores(t *testing.T, hasAddress bool, cases map[string]func(*scriptedRestore)) {
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newScriptedRestore(t, hasAddress))
		})
	}
}

func TestFirstStart_DecidesByPublicAddress(t *testing.T) {
	t.Parallel()

	runScriptedRestores(t, true, map[string]func(*scriptedRestore){
		"other commands decide nothing": func(s *scriptedRestore) {
			ExpectTexts(s.t, "restore", s.restore(), "If its public address is then "+s.address, "add its --public-url")
			s.expect(terminal.ExitFailed, "until Tavolo first starts", "doctor", "--data", s.front.data)
			s.backUp(s.front.data, terminal.ExitRefused, "backup/test-copy")
			s.expect(0, "Decisive", "roles", "--data", s.front.data)
			s.expectReplacement()
		},
		"a later erasure of the original holds": func(s *scriptedRestore) {
			s.restore()
			WriteFile(s.t, erasurelist.In(s.keys), []byte(`{"account":"someone"}`+"\n"))
			s.front.start("--data", s.front.data).await(readyText).signal(syscall.SIGKILL)
			if list, err := erasurelist.Read(monitor.ErasureList(s.front.data)); !list.HasAccount("", "someone") {
				s.t.Errorf("the replacement lacks the erasure (%v), want it applied", err)
			}
			s.expectReplacement()
		},
		"a flag with another address decides for good": func(s *scriptedRestore) {
			s.shell(`rm -r "$original"`)
			s.front.data = s.original
			s.restore()
			s.serve("--listen", s.address+":8421", "--public-url", "http://"+s.address+":8421")
			s.expectTestCopy()
		},
		"a failed start decides nothing": func(s *scriptedRestore) {
			s.restore()
			original, err := net.Listen("tcp", s.address+":8420")
			if err != nil {
				s.t.Fatal(err)
			}
			for _, url := range []string{s.url(), ""} {
				s.expect(terminal.ExitFailed, "gateway/listen",
					"serve", "--data", s.front.data, "--listen", original.Addr().String(), "--public-url="+url)
				s.backUp(s.front.data, terminal.ExitRefused, "backup/test-copy")
			}
			_ = original.Close()
			s.expectReplacement()
		},
		"the original has gone on": func(s *scriptedRestore) {
			s.restore()
			s.backUp(s.original, 0, "")
			s.expectTestCopy("backup/take-over-refused", "the original made a backup")
		},
		"the backups are out of reach": func(s *scriptedRestore) {
			s.restore()
			s.shell(`mv "$record" "$record.away"`)
			s.expectTestCopy("backup/take-over-refused", "backup/none")
			s.shell(`mv "$record.away" "$record"`)
			s.restore("--take-over")
			s.expectReplacement()
		},
		"a forced copy and its backups stay copies": func(s *scriptedRestore) {
			s.restore("--replacement=false")
			s.expectTestCopy()

			original := *s
			s.record, s.keys = s.t.TempDir(), s.t.TempDir()
			s.backUp(s.front.data, 0, "")
			s.front.data += "-again"
			s.restore()
			s.expectTestCopy()

			original.backUp(s.original, 0, "") // the restore finds this newer backup too
			s.front.data += "-later"
			s.restore()
			s.expectTestCopy()
		},
		"a copy of 1.1.0 or of a killed restore has no note": func(s *scriptedRestore) {
			s.restore()
			s.shell(`rm "$data/upkeep/undecided-restore"`)
			s.expectTestCopy()
		},
	})
}

func TestFirstStart_DecidesByFolderWithoutAddress(t *testing.T) {
	t.Parallel()

	const keepCheckpoints = `find "$data" -mindepth 1 -maxdepth 1 ! -name checkpoints -exec rm -r {} +`
	runScriptedRestores(t, false, map[string]func(*scriptedRestore){
		"the installed folder, and no copy of it": func(s *scriptedRestore) {
			s.shell(`rm -r "$original"`)
			s.expect(0, "because they are in its folder", "restore", "--from", s.record, "--keys-from", s.keys)
			s.shell(`cp -a "$original" "$data"`)
			s.expectTestCopy()
			s.front.data = s.original
			s.expectReplacement()
		},
		"the original's checkpoints, ahead of the backup": func(s *scriptedRestore) {
			s.expect(0, "", "import", "--data", s.original, "../../examples/"+secondExample)
			s.shell(`mv "$original" "$data"; ` + keepCheckpoints)
			s.restore()
			s.expectReplacement()
		},
		"the checkpoints of another installation": func(s *scriptedRestore) {
			s.serve()
			s.shell(keepCheckpoints)
			ExpectTexts(s.t, "restore", s.restore(), "are a test copy. Tavolo sends no email")
		},
		"a renewed test copy": func(s *scriptedRestore) {
			for range 2 {
				s.restore()
				s.expectTestCopy()
				s.shell(keepCheckpoints)
			}

			// Version 1.1.0 did not mark the checkpoints of a copy.
			if err := os.Remove(filepath.Join(s.front.data, datadir.CheckpointsFolder, string(monitor.TestCopy))); err != nil {
				s.t.Fatal(err)
			}
			s.expect(0, "", "import", "--data", s.original, "../../examples/"+secondExample)
			s.backUp(s.original, 0, "")
			s.restore()
			s.expectTestCopy()
		},
	})
}

func TestFirstStart_DecidesForEachProcessOfCluster(t *testing.T) {
	t.Parallel()

	s := newScriptedRestore(t, true)
	hosts := installThree(t, s.program, s.address[:len(s.address)-1])

	first, restore := hosts[0], []string{"restore", "--from", s.record, "--keys-from", s.keys}
	first.expect(0, "until Tavolo first starts", restore...)
	first.single.start()
	first.front.start().await(readyText)
	first.single.await(readyText)
	for _, u := range []*unit{first.front, first.single} {
		ExpectTexts(t, "the start", u.output.String(), "These data replace the original", "!test copy")
		if got := monitor.ErasureCopyDir(u.data); got != s.keys {
			t.Errorf("backup folder of the keys in %s = %q, want %s", u.data, got, s.keys)
		}
	}
	first.expect(0, "begins a new line", "backup", "--to", s.record, "--keys-to", s.keys)

	// One process has stayed a copy, as it does if its user cannot read the backups.
	first.front.stop()
	first.single.stop()
	if err := monitor.TestCopy.WriteTime(first.single.data, time.Now()); err != nil {
		t.Fatal(err)
	}
	first.expect(terminal.ExitFailed, "are a test copy", "doctor")
	first.expect(0, "replace the original", append(restore, "--take-over")...)
	_, findings := first.run("doctor")
	ExpectTexts(t, "doctor", findings, "!test copy")
}
