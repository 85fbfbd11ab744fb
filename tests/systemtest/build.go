package systemtest

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"sync"
	"syscall"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/cmd/tavolo/sandbox"
	"tavolo/pkg/testkit/diskfaults"
	"tavolo/pkg/testkit/testclock"
)

// Main runs the tests of a package. Under another name, the test binary acts as a NATS server, or as the launcher of a
// program whose disk is watched. A server in this process also starts the binary to read a document.
func Main(m *testing.M) {
	switch name := filepath.Base(os.Args[0]); {
	case name == "nats-server":
		natsServer()
	case name == "watched":
		fmt.Fprintln(os.Stderr, diskfaults.Launch(os.Args[1:]))
	case len(os.Args) == 2 && os.Args[1] == sandbox.Subcommand:
		if err := sandbox.RunChild(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	default:
		PrepareProcess()
		m.Run()
	}
}

// MainOnMachineClock is Main for the tests of backups, restores and faults, which compare a server's dates with those of
// files and of other programs. Their servers keep the machine's clock.
func MainOnMachineClock(m *testing.M) {
	testclock.FollowMachine()
	Main(m)
}

// PrepareProcess sets the language, the clock and the demo of the programs that the tests start.
func PrepareProcess() {
	_ = os.Setenv("TAVOLO_LANG", "en") // fails only for an invalid name
	_ = os.Setenv(WithoutDemoYear, "true")
	_ = os.Setenv(clockVariable, testclock.Behind().String())
	// Rare garbage collections save processor time. This process holds many servers, and would grow to 3 GB without a limit.
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(1500 << 20)
}

// ProgramPath returns the path of tavolo, built from the present source. All test packages share one build.
func ProgramPath(t *testing.T) string {
	t.Helper()
	path, err := buildProgram()
	if err != nil {
		t.Fatalf("build tavolo: %v", err)
	}
	return path
}

var buildProgram = sync.OnceValues(func() (string, error) {
	root, err := filepath.Abs("../..")
	if err != nil {
		return "", err
	}

	dir := filepath.Join(root, ".test-program")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}

	lock, err := os.Open(dir)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("wait for the build of another package: %w", err)
	}

	path := filepath.Join(dir, "tavolo")
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", path, "./cmd/tavolo")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}

	// Go reuses a test's result until a folder that the test has read changes, and does not see what `go build` reads.
	for _, sources := range []string{"cmd", "web", "services", "pkg"} {
		if err := filepath.WalkDir(filepath.Join(root, sources), skipNodeModules); err != nil {
			return "", err
		}
	}

	return path, nil
})

func skipNodeModules(_ string, entry fs.DirEntry, err error) error {
	if err == nil && entry.Name() == "node_modules" && entry.IsDir() {
		return fs.SkipDir
	}
	return err
}

func natsServer() {
	o, err := server.ConfigureOptions(flag.NewFlagSet("nats-server", flag.ExitOnError), os.Args[1:], nil, nil, nil)
	if err != nil {
		server.PrintAndDie(err.Error())
	}

	s, err := server.NewServer(o)
	if err != nil {
		server.PrintAndDie(err.Error())
	}

	s.ConfigureLogger()
	if err := server.Run(s); err != nil {
		server.PrintAndDie(err.Error())
	}

	s.WaitForShutdown()
}

const (
	inMemoryVariable = "TAVOLO_TEST_IN_MEMORY" // allows stores in memory (pkg/storage/natsfiles)
	clockVariable    = "TAVOLO_CLOCK_BEHIND"
)

// otherDayVariables move the machine's clock for the tests (deploy/other-day.sh).
var otherDayVariables = []string{
	"TESTS_CLOCK_SHIFT", "LD_PRELOAD", "FAKETIME", "FAKETIME_DONT_FAKE_MONOTONIC", "FAKETIME_FORCE_MONOTONIC_FIX",
}

// HarnessVariables returns what a test must pass on if it gives a program an environment of its own.
func HarnessVariables() (assignments []string) {
	for _, name := range append([]string{inMemoryVariable, clockVariable, ViewsLateVariable}, otherDayVariables...) {
		if value := os.Getenv(name); value != "" {
			assignments = append(assignments, name+"="+value)
		}
	}
	return assignments
}

// WithoutDemoYear is the variable with which `serve --demo` records only the example minutes.
const WithoutDemoYear = "TAVOLO_DEMO_WITHOUT_YEAR"
