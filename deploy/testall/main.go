// Testall runs every check and test of the project and reports how long each part took.
//
// `task test` runs it in the folder of the project, after building the program. `task changed` runs only the checks and
// the Go tests. The end of the output shows where the time went, and which tests failed.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"
)

// part is one group of checks or tests.
type part struct {
	name    string
	command []string
}

// task returns a part with the given name that calls the Task runner with args.
func task(name string, args ...string) part {
	taskRunner := []string{"go", "tool", "-modfile=deploy/tools.mod", "task"}
	return part{name: name, command: slices.Concat(batchModePrefix, taskRunner, args)}
}

// batchModePrefix runs a command under Linux's batch scheduling policy, in which a waking thread does not preempt a
// running one. That saves browser tests about a tenth of their time. It is empty if the system lacks the policy.
var batchModePrefix = func() []string {
	if exec.Command("chrt", "--batch", "0", "true").Run() != nil {
		return nil
	}
	return []string{"chrt", "--batch", "0"}
}()

// The stages run one after the other, and the parts of a stage run concurrently. The Go tests keep all processors busy.
// The browser tests often wait, so the small parts share their stage.
var (
	allStages = [][]part{
		{
			task("checks", "check", "proto"), task("client tests", "client-tests"),
			// Run this with the installed Go, because `task advisories` may recompile everything with another
			// toolchain.
			{name: "advisories", command: slices.Concat(batchModePrefix, []string{"go", "run", "./deploy/advisories"})},
			task("browser tests", "browser-tests"),
		},
		{task("Go tests", "go-tests", "--", "-count=1")},
	}
	// changedStages relies on Go's test cache to skip unaffected tests, which leaves processor time for the checks.
	changedStages = [][]part{{task("Go tests", "go-tests"), task("checks", "check", "proto")}}
)

func main() {
	stages := allStages
	if slices.Equal(os.Args[1:], []string{"changed"}) {
		stages = changedStages
	}

	if err := run(stages); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run runs the stages in order, also after a failure. It then prints a table of durations and the failed tests.
func run(stages [][]part) error {
	folder, env, err := dataFolder()
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)

	var table, output bytes.Buffer
	var errs []error
	start, cpuAtStart := time.Now(), readProcessorTime()

	for _, stage := range stages {
		cpuBeforeStage := readProcessorTime()
		results := runStage(stage, env, io.MultiWriter(os.Stdout, &output))
		cpuUsage := readProcessorTime().since(cpuBeforeStage)
		for _, r := range results {
			fmt.Fprintf(&table, rowFormat, r.name, r.duration.Seconds(), cpuUsage)
			cpuUsage = "at the same time" // only the first row of a stage shows the usage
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

const rowFormat = "%-14s %4.0f s   %s\n"

type result struct {
	name     string
	err      error
	duration time.Duration
}

// runStage runs parts concurrently. The first part writes directly to output. The output of the other parts is
// buffered, and written when all parts have finished.
func runStage(parts []part, env []string, output io.Writer) []result {
	results := make([]result, len(parts))
	buffers := make([]bytes.Buffer, len(parts))
	var wg sync.WaitGroup
	for i, p := range parts {
		w := output
		if i > 0 {
			w = &buffers[i]
		}
		wg.Go(func() { results[i] = p.run(env, w) })
	}

	wg.Wait()
	for i := range buffers {
		_, _ = buffers[i].WriteTo(output) // there is no other place to report that the output is closed
	}

	return results
}

func (p part) run(env []string, output io.Writer) result {
	cmd := exec.Command(p.command[0], p.command[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = env, output, output
	start := time.Now()
	err := cmd.Run()
	return result{name: p.name, err: err, duration: time.Since(start)}
}
