package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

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
			e.Setenv(InMemoryVariable, os.Getenv(InMemoryVariable))
			return nil
		},
	})
}

func TestRun_WithoutArgumentsShowsHelp(t *testing.T) {
	t.Parallel()
	ExpectCommand(t, 0, "Usage: tavolo")
}
