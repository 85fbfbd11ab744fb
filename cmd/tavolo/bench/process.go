package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"tavolo/examples"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/sqlite"
)

// auditFileCount is the number of minutes files in the large benchmark of `tavolo audit`.
var auditFileCount = 1000

// auditInitiatives is the number of initiatives over which the benchmark of `tavolo audit` spreads its sessions.
const auditInitiatives = 20

// The baseline (printed as "floor") is a process with only an empty NATS server and an empty database.
func benchProcess(ctx context.Context, p Program, dir string, rounds int, _ io.Writer) ([]ResultRow, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}

	executableInfo, err := os.Stat(executable)
	if err != nil {
		return nil, err
	}

	smallFile := filepath.Join(dir, "small.yaml")
	exampleFiles, err := examples.Minutes.ReadDir(".")
	if err != nil {
		return nil, err
	}

	minutes, err := examples.Minutes.ReadFile(exampleFiles[0].Name())
	if err != nil {
		return nil, err
	}

	if err := os.WriteFile(smallFile, minutes, 0o600); err != nil {
		return nil, err
	}

	sessionFiles, err := writeSessionFiles(filepath.Join(dir, "many"), minutes)
	if err != nil {
		return nil, err
	}

	var baselineRSS, baselineReadyMillis, rss, readyMillis, baselineTotalMillis, auditMillis, largeAuditSeconds []float64
	for i := range rounds {
		baselineProcess, err := measureChild(ctx, p, "floor", filepath.Join(dir, fmt.Sprintf("idle-floor-%d", i)))
		if err != nil {
			return nil, err
		}

		server, err := measureChild(ctx, p, "serve", filepath.Join(dir, fmt.Sprintf("idle-%d", i)))
		if err != nil {
			return nil, err
		}

		baselineRSS, baselineReadyMillis = append(baselineRSS, baselineProcess.rss),
			append(baselineReadyMillis, baselineProcess.readyMillis)
		baselineTotalMillis = append(baselineTotalMillis, baselineProcess.totalMillis)
		rss, readyMillis = append(rss, server.rss), append(readyMillis, server.readyMillis)

		millis, err := timeProcess(ctx, executable, "audit", smallFile)
		if err != nil {
			return nil, err
		}

		auditMillis = append(auditMillis, millis)
		if i == 0 { // the large audit runs only once
			args := append([]string{"audit", "--format", "csv"}, sessionFiles...)
			if millis, err = timeProcess(ctx, executable, args...); err != nil {
				return nil, err
			}
			largeAuditSeconds = append(largeAuditSeconds, millis/millisecondsPerSecond)
		}
	}

	return []ResultRow{
		compareToBaseline("idle: resident memory", "MiB", "<= 64 MiB", "floor: empty NATS server and SQLite",
			baselineRSS, rss),
		compareToBaseline("idle: ready after", "ms", "< 500 ms", "", baselineReadyMillis, readyMillis),
		{Label: "the program's size", Unit: "MB", Measured: float64(executableInfo.Size()) / 1e6, Target: "<= 45 MB"},
		compareToBaseline(
			"audit of a small file, whole process", "ms", "< 400 ms", "floor: empty NATS server and SQLite, start and stop",
			baselineTotalMillis, auditMillis,
		),
		{
			Label: fmt.Sprintf("audit of %d sessions, whole process", auditFileCount), Unit: "s", Measured: largeAuditSeconds[0],
			Target: "< 5 s", Note: "one run",
		},
	}, nil
}

// writeSessionFiles varies the date and initiative of the copies, so that each is a separate session.
func writeSessionFiles(dir string, minutes []byte) ([]string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	const exampleDate, exampleInitiative = "2026-03-05", "csm-orari" // the values in the original file
	const daysBetweenSessions = 4                                    // within one initiative
	var paths []string
	for i := range auditFileCount {
		day := time.Date(2015, 1, 1, 0, 0, 0, 0, time.UTC).AddDate(0, 0, daysBetweenSessions*(i/auditInitiatives))
		initiative := fmt.Sprintf("iniziativa-%02d", i%auditInitiatives)
		replacer := strings.NewReplacer(exampleDate, day.Format(time.DateOnly), exampleInitiative, initiative)
		text := replacer.Replace(string(minutes))
		path := filepath.Join(dir, fmt.Sprintf("%04d.yaml", i))
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}

	return paths, nil
}

func timeProcess(ctx context.Context, executable string, args ...string) (ms float64, err error) {
	start := time.Now()
	out, err := exec.CommandContext(ctx, executable, args...).CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("the benchmarked command failed: %w: %s", err, out)
	}
	return millisecondsSince(start), nil
}

// processStats holds the measurements of one child process.
type processStats struct {
	rss         float64 // resident memory in MiB
	readyMillis float64 // the time to start
	totalMillis float64 // the time from start to exit
}

// measureChild returns the server's start time, idle memory and total run time. serverKind is "serve" for a full Tavolo
// server, or "floor" for the empty baseline.
func measureChild(ctx context.Context, p Program, serverKind, dir string) (stats processStats, err error) {
	start := time.Now()
	child, err := startChild(ctx, serverKind, dir, nil)
	if err != nil {
		return stats, err
	}

	stats.readyMillis = millisecondsSince(start)
	readyAt := time.Now()

	if serverKind == "serve" { // a full server: wait until it has released the memory that it needed only to start
		time.Sleep(p.MemoryReleaseDelay() + time.Second)
	}

	stats.rss = residentMemory(child.process.Process.Pid)
	err = child.close()
	stats.totalMillis = stats.readyMillis + millisecondsSince(readyAt)

	return stats, err
}

// residentMemory returns the resident memory of a process in MiB, or 0 if /proc does not show it.
func residentMemory(pid int) float64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	for line := range strings.Lines(string(status)) {
		if strings.HasPrefix(line, "VmRSS:") {
			kb, _ := strconv.ParseFloat(strings.Fields(line)[1], 64)
			return kb / 1024
		}
	}

	return 0
}

// RunChild is the main function of a child process that a benchmark measures. It starts the server that kind selects,
// prints "ready" and the server's address, and stops when its standard input is closed.
func RunChild(ctx context.Context, p Program, serverKind, dir string, out, log io.Writer) error {
	runUntilStopped := func(address string) error {
		if _, err := fmt.Fprintln(out, "ready", address); err != nil {
			return err
		}
		return profileOnRequest(os.Stdin)
	}

	switch serverKind {
	case "votes", "serve":
		node, err := p.Start(ctx, dir, log)
		if err != nil {
			return err
		}
		return errors.Join(runUntilStopped(node.Address()), node.Close())
	case "votes-libraries":
		return runLibrariesOnlyServer(ctx, dir, runUntilStopped)
	case "votes-floor":
		return serveFileBaseline(dir, runUntilStopped)
	case "votes-sql":
		return serveSQL(dir, runUntilStopped)
	}

	// Otherwise, run the baseline for an idle server: an empty NATS server and an empty database.
	server, err := natsserver.Start(natsserver.Options{StoreDir: filepath.Join(dir, "log"), Temporary: true})
	if err != nil {
		return err
	}
	defer server.Shutdown()

	db, err := sqlite.Open(filepath.Join(dir, "empty.db"), sqlite.Options{
		Schema: `CREATE TABLE IF NOT EXISTS one (id INTEGER PRIMARY KEY) STRICT;`,
	})
	if err != nil {
		return err
	}

	return errors.Join(runUntilStopped(""), db.Close())
}
