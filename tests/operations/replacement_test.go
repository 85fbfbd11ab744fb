package operations

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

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

func newScriptedRestore(t *testing.T) *scriptedRestore {
	s := &scriptedRestore{host: installOne(t, ProgramPath(t))[0], record: t.TempDir(), keys: t.TempDir()}
	s.original = s.front.data

	s.expect(0, "", "import", "--data", s.original, "../../examples/"+firstExample)
	s.serve()
	s.backUp(s.original, 0, "")
	s.front.data = filepath.Join(s.dir, "restored")
	return s
}

func (s *scriptedRestore) serve() (printed string) {
	s.front.start("--data", s.front.data).await(readyText).stop()
	return s.front.output.String()
}

func (s *scriptedRestore) restore(wantStatus int, wantText string, flags ...string) {
	s.t.Helper()
	restore := []string{"restore", "--from", s.record, "--keys-from", s.keys, "--data", s.front.data}
	s.expect(wantStatus, wantText, append(restore, flags...)...)
}

func (s *scriptedRestore) backUp(data string, wantStatus int, wantText string) {
	s.t.Helper()
	s.expect(wantStatus, wantText, "backup", "--data", data, "--to", s.record, "--keys-to", s.keys)
}

func (s *scriptedRestore) expectReplacement() {
	s.t.Helper()
	ExpectTexts(s.t, "the start", s.serve(), "!test copy", "!sends no email")
	s.backUp(s.front.data, 0, "begins a new line")
}

func (s *scriptedRestore) expectTestCopy() {
	s.t.Helper()
	ExpectTexts(s.t, "the start", s.serve(), "are a test copy. Tavolo sends no email")
	s.backUp(s.front.data, terminal.ExitRefused, "backup/test-copy")
}

// restoreUndecided leaves the folder as 2.0.0 did without --replacement, and returns the path of its note.
func (s *scriptedRestore) restoreUndecided() (note string) {
	s.t.Helper()
	s.restore(0, "", "--replacement=false")

	note = filepath.Join(s.front.data, "upkeep", "undecided-restore")
	WriteFile(s.t, note, []byte(`{"record":"`+s.record+`","keys":"`+s.keys+`","services":["gateway","people","feeds"]}`))
	ExpectTexts(s.t, "the start", s.expect(terminal.ExitRefused, "folder/restore-undecided", "serve", "--data", s.front.data),
		"--take-over", note)
	return note
}

func TestRestore_OnlyTheOperatorChoosesReplacement(t *testing.T) {
	t.Parallel()

	for name, run := range map[string]func(*scriptedRestore){
		"a script must say it": func(s *scriptedRestore) {
			s.restore(terminal.ExitRefused, "backup/replacement-unstated")
			if _, err := os.Stat(s.front.data); !os.IsNotExist(err) {
				s.t.Errorf("data folder after the refusal: %v, want none", err)
			}
		},
		"a test copy runs under the original's address": func(s *scriptedRestore) {
			s.restore(0, "are a test copy", "--replacement=false")
			s.expectTestCopy()
		},
		"a later erasure of the original holds": func(s *scriptedRestore) {
			s.restore(0, "replace the original", "--replacement")
			WriteFile(s.t, erasurelist.In(s.keys), []byte(`{"account":"someone"}`+"\n"))
			s.front.start("--data", s.front.data).await(readyText).signal(syscall.SIGKILL)
			if list, err := erasurelist.Read(monitor.ErasureList(s.front.data)); !list.HasAccount("", "someone") {
				s.t.Errorf("the replacement lacks the erasure (%v), want it applied", err)
			}
			s.expectReplacement()
		},
		"the original has gone on": func(s *scriptedRestore) {
			s.restore(0, "", "--replacement=false")
			s.backUp(s.original, 0, "")
			s.restore(terminal.ExitRefused, "the original made a backup", "--take-over")
			s.expectTestCopy()
		},
		"an undecided restore takes over": func(s *scriptedRestore) {
			s.restoreUndecided()
			s.restore(0, "replace the original", "--take-over")
			s.expectReplacement()
		},
		"an undecided restore stays a copy": func(s *scriptedRestore) {
			if err := os.Remove(s.restoreUndecided()); err != nil {
				s.t.Fatal(err)
			}
			s.expectTestCopy()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newScriptedRestore(t))
		})
	}
}

func TestTakeOver_ReachesEachProcessOfCluster(t *testing.T) {
	t.Parallel()

	s := newScriptedRestore(t)
	hosts := installThree(t, s.program, s.address[:len(s.address)-1])

	first, restore := hosts[0], []string{"restore", "--from", s.record, "--keys-from", s.keys}
	first.expect(0, "are a test copy", append(restore, "--replacement=false")...)
	first.expect(0, "replace the original", append(restore, "--take-over")...)
	first.single.start()
	first.front.start().await(readyText)
	first.single.await(readyText)
	for _, u := range []*unit{first.front, first.single} {
		ExpectTexts(t, "the start", u.output.String(), "!test copy")
		if got := monitor.ErasureCopyDir(u.data); got != s.keys {
			t.Errorf("backup folder of the keys in %s = %q, want %s", u.data, got, s.keys)
		}
	}
	first.expect(0, "begins a new line", "backup", "--to", s.record, "--keys-to", s.keys)

	// One process has stayed a copy, as after an interrupted takeover.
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
