package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/storage/filelock"
	. "tavolo/tests/systemtest"
)

// TestMain lets this test binary act as tavolo in the scripts.
func TestMain(m *testing.M) {
	if filepath.Ext(os.Args[0]) == ".test" {
		PrepareProcess()
	}
	testscript.Main(m, map[string]func(){"tavolo": main})
}

// Each file of testdata/script is a series of commands, as users type them.
func TestTheCommandLine(t *testing.T) {
	t.Parallel()

	examples, err := filepath.Abs("../../examples")
	if err != nil {
		t.Fatal(err)
	}

	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			e.Setenv("EXAMPLES", examples)
			e.Setenv(WithoutDemoYear, "true")
			e.Setenv("TAVOLO_LANG", "en")
			e.Vars = append(e.Vars, HarnessVariables()...)
			return nil
		},
	})
}

func TestRun_WithoutArgumentsShowsHelp(t *testing.T) {
	t.Parallel()
	ExpectCommand(t, 0, "Usage: tavolo")
}

func TestHelp_IsACommandToo(t *testing.T) {
	t.Parallel()
	ExpectCommand(t, 0, "Usage: tavolo <command>", "help")
	ExpectCommand(t, 0, "Usage: tavolo figures write", "help", "figures", "write")
}

func TestFolderInUse_RecommendsOnlyExistingFlags(t *testing.T) {
	t.Parallel()

	data := t.TempDir()
	lock, err := filelock.Acquire(filepath.Join(data, datadir.LockFile))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	WriteFile(t, filepath.Join(data, "releases.db"), nil)

	ExpectCommand(t, 2, "--server", "roles", "--data", data)
	ExpectTexts(t, "the refusal", ExpectCommand(t, 2, "Stop it first", "replay", "--data", data), "!--server")
}
