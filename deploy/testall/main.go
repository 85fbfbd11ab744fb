// Testall runs suites of tests or checks, goes on after a failure, and reports how long each suite took.
//
// The test tasks run it in the folder of the project (plans.go). `task changed` runs only the tests beside the changed
// files (changed.go), and `task check` names its own tasks. The end of the output shows where the time went, and which
// tests failed.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
)

// testSuite is a group of checks or tests that a single command runs.
type testSuite struct {
	name    string
	command []string
}

func taskSuite(name string, args ...string) testSuite {
	taskRunner := []string{"go", "tool", "-modfile=deploy/tools.mod", "task"}
	if running := os.Getenv("TESTALL_TASK"); running != "" { // set by Taskfile.yml
		taskRunner = []string{running}
	}
	return testSuite{name: name, command: slices.Concat(batchModePrefix, taskRunner, []string{"--silent"}, args)}
}

// batchModePrefix runs a command under Linux's batch scheduling policy, in which a waking thread does not preempt a
// running one. That saves browser tests about a tenth of their time. It is empty if the system lacks the policy.
var batchModePrefix = func() []string {
	if exec.Command("chrt", "--batch", "0", "true").Run() != nil {
		return nil
	}
	return []string{"chrt", "--batch", "0"}
}()

func main() {
	if err := runCommand(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

var errUsage = errors.New("usage: testall test | system | race | race-system | long | changed | each TASK [TASK...]")

func runCommand(args []string) error {
	switch {
	case len(args) == 0:
		return errUsage
	case args[0] == "changed":
		return runChanged()
	case args[0] == "each":
		return run(stagePerTask(args[1:]))
	}

	packages, err := listPackages()
	if err != nil {
		return err
	}
	groups, err := groupPackages(packages)
	if err != nil {
		return err
	}

	stages, ok := groups.plans()[args[0]]
	if !ok {
		return errUsage
	}
	return run(stages)
}

func stagePerTask(tasks []string) (stages [][]testSuite) {
	for _, task := range tasks {
		stages = append(stages, []testSuite{taskSuite(task, task)})
	}
	return stages
}

// run runs the stages in order, also after a failure, and the suites of a stage concurrently. It then prints a table of
// durations and the failed tests.
func run(stages [][]testSuite) error {
	folder, env, err := dataFolder()
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)

	var table, output bytes.Buffer
	var errs []error
	start, cpuAtStart := time.Now(), readProcessorTime()

	for i, stage := range stages {
		fmt.Printf("\nStep %d of %d: %s\n", i+1, len(stages), suiteNames(stage))
		cpuBeforeStage := readProcessorTime()
		results := runStage(stage, env, io.MultiWriter(os.Stdout, &output))
		cpuUsage := readProcessorTime().since(cpuBeforeStage)
		for _, r := range results {
			fmt.Fprintf(&table, rowFormat, r.name, r.duration.Seconds(), cpuUsage)
			cpuUsage = "at the same time"
			if r.err != nil {
				errs = append(errs, fmt.Errorf("run %s: %w", r.name, r.err))
			}
		}
	}

	totalSeconds, totalUsage := time.Since(start).Seconds(), readProcessorTime().since(cpuAtStart)
	fmt.Fprintf(&table, rowFormat, "together", totalSeconds, totalUsage)
	fmt.Print("\n", table.String(), repeatFailures(output.String()))
	return errors.Join(errs...)
}

func suiteNames(suites []testSuite) string {
	var names []string
	for _, suite := range suites {
		names = append(names, suite.name)
	}
	return strings.Join(names, ", ")
}

const rowFormat = "%-36s %4.0f s   %s\n"

type suiteResult struct {
	name     string
	err      error
	duration time.Duration
}

// The first suite writes directly to output. The output of the other suites is buffered, and written when all suites
// have finished.
func runStage(suites []testSuite, env []string, output io.Writer) []suiteResult {
	results := make([]suiteResult, len(suites))
	buffers := make([]bytes.Buffer, len(suites))
	var wg sync.WaitGroup
	for i, suite := range suites {
		w := output
		if i > 0 {
			w = &buffers[i]
		}
		wg.Go(func() { results[i] = suite.run(env, w) })
	}

	wg.Wait()
	for i := range buffers {
		_, _ = buffers[i].WriteTo(output) // there is no other place to report that the output is closed
	}

	return results
}

func (suite testSuite) run(env []string, output io.Writer) suiteResult {
	cmd := exec.Command(suite.command[0], suite.command[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = env, output, output
	start := time.Now()
	err := cmd.Run()
	return suiteResult{name: suite.name, err: err, duration: time.Since(start)}
}
