package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"tavolo/pkg/faults"
)

// inMemoryVariable allows stores in memory (pkg/bus). A test that sets the environment of a program must pass it on.
const inMemoryVariable = "TAVOLO_TEST_IN_MEMORY"

// withoutDemoYear is the variable with which `serve --demo` records only the example minutes.
const withoutDemoYear = "TAVOLO_DEMO_WITHOUT_YEAR"

// TestMain lets this test binary act as other programs: as tavolo, which scripts run and tests kill, as a NATS
// server, and as a launcher of programs whose disk is watched.
func TestMain(m *testing.M) {
	if filepath.Ext(os.Args[0]) == ".test" { // started as a test, not as a program below
		_ = os.Setenv("TAVOLO_LANG", "en") // fails only for an invalid name
		_ = os.Setenv(withoutDemoYear, "true")
		// This process holds many servers. With the GOGC of `task go-tests`, which suits its children, it grows to 3 GB.
		debug.SetGCPercent(100)
	}
	testscript.Main(m, map[string]func(){
		"tavolo":      main,
		"nats-server": natsServer,
		"watched":     func() { fmt.Fprintln(os.Stderr, faults.Launch(os.Args[1:])) },
	})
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
			e.Setenv(withoutDemoYear, "true")
			e.Setenv("TAVOLO_LANG", "en")
			e.Setenv(inMemoryVariable, os.Getenv(inMemoryVariable))
			return nil
		},
	})
}

func TestRun_WithoutArgumentsShowsHelp(t *testing.T) {
	t.Parallel()
	expectCommand(t, 0, "Usage: tavolo")
}
