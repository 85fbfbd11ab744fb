// Package doctor checks an installation from outside its processes. It covers what the status page cannot see, and also
// works when Tavolo does not start. It changes nothing.
package doctor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/standby"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/backups"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

const (
	// maxStatusBytes limits the response of the status page.
	maxStatusBytes = 1 << 20
	// probeTimeout limits each request to another server.
	probeTimeout = 10 * time.Second
)

// Severity says how urgent a finding is.
type Severity int

// The severity levels of a finding.
const (
	Fine    Severity = iota // lowest severity: the check passed
	Advice                  // medium severity: the installation works, but could be safer
	Problem                 // highest severity: the operator has to act
)

// Finding is the result of one check, with its remedy, in the terminal's language.
type Finding struct {
	Severity Severity
	Text     string
}

// singleFinding returns a list with a single finding.
func singleFinding(level Severity, text string) []Finding { return []Finding{{level, text}} }

// explain returns an error's message in the terminal's language, without the "tavolo: " prefix.
func explain(err error) string {
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
		return terminal.Explain(refusal)
	}
	return strings.TrimPrefix(err.Error(), "tavolo: ")
}

// Doctor runs diagnostic checks on an installation. Its fields say where the data folders and the server are.
type Doctor struct {
	backups.Layout
	Server apiclient.Server
	// SMTPUser and SMTPPassword are the credentials for the mail server. They are ignored if the server's settings name
	// a credentials file.
	SMTPUser, SMTPPassword string
}

// Examine runs all checks and returns their findings. The most urgent findings come last, so that they stay visible in
// a terminal.
func (d Doctor) Examine(ctx context.Context) []Finding {
	dir := d.DirOf(bus.Gateway)
	_, readErr := os.ReadDir(dir) // most checks need to read the gateway's data folder

	var findings []Finding
	switch {
	case readErr == nil:
		settings := monitor.ReadSettings(dir)
		findings = slices.Concat(
			d.checkServer(ctx), d.checkFolders(), d.checkClock(), checkAddress(ctx, settings),
			d.checkMail(ctx, settings), d.checkBackups(),
		)
	case d.Server.Token != "": // with a token, a server on another machine can still be checked
		findings = slices.Concat(d.checkServer(ctx), singleFinding(Advice, terminal.Text("cli/doctor-remote")))
	case errors.Is(readErr, fs.ErrPermission):
		findings = singleFinding(Problem, explain(terminal.Refuse("cli/needs-sudo", "folder", dir)))
	default:
		findings = singleFinding(Problem, explain(terminal.Refuse("cli/no-data-folder", "folder", dir)))
	}

	slices.SortStableFunc(findings, func(a, b Finding) int { return cmp.Compare(a.Severity, b.Severity) })
	return findings
}

// checkServer returns the findings of the server's status page. If the server does not respond, it reports that, and
// adds the problems that the data folder reveals, such as a missing backup.
func (d Doctor) checkServer(ctx context.Context) (findings []Finding) {
	var status struct{ Todo, Advice, Fine []string } // messages about problems, advice and passed checks
	body, err := d.Server.Download(ctx, "/v1/status", maxStatusBytes)
	if err == nil {
		err = json.Unmarshal(body, &status)
	}

	if err != nil {
		reason := strings.TrimSuffix(explain(err), ".")
		status.Todo = []string{terminal.Text("cli/doctor-no-status", "reason", reason)}

		localMonitor := monitor.Monitor{Dir: d.DirOf(bus.Gateway), Logger: slog.New(slog.DiscardHandler)}
		healthChecks := localMonitor.State().Matters() // a "matter" is the result of one health check
		for _, check := range healthChecks {
			if check.Todo { // the check failed; Says is its message
				status.Todo = append(status.Todo, terminal.Explain(check.Says))
			} else if check.IsOnlyReminder() {
				status.Advice = append(status.Advice, terminal.Explain(check.Says))
			}
		}
	}

	// The status page calls a problem a "todo".
	textsBySeverity := [][]string{Fine: status.Fine, Advice: status.Advice, Problem: status.Todo}
	for level, texts := range textsBySeverity {
		for _, text := range texts {
			findings = append(findings, Finding{Severity(level), text})
		}
	}

	return findings
}

// checkFolders checks the permissions and the disk of each data folder.
func (d Doctor) checkFolders() (findings []Finding) {
	for _, dir := range d.Dirs() {
		if file, found := datadir.ForeignFile(dir); found { // a file that the folder's owner does not own
			user := datadir.UserName(datadir.Owner(dir))
			findings = append(findings, Finding{Problem, terminal.Text("cli/doctor-foreign-file",
				"file", file, "user", user, "folder", datadir.ShellQuote(dir))})
		}
		if standby.IsCopy(dir) { // this machine is a standby, which replicates another machine's folder
			findings = append(findings, Finding{Fine, terminal.Text("cli/doctor-stands-by")})
		}
		findings = append(findings, checkSpace(dir))
	}

	return findings
}

// checkSpace reports how much disk space is free in dir, as a problem if it is low.
func checkSpace(dir string) Finding {
	free, total, err := datadir.DiskUsage(dir)
	switch {
	case err != nil:
		return Finding{Problem, terminal.Text("cli/doctor-folder-missing", "folder", dir)}
	case datadir.IsLow(free, total):
		return Finding{Problem, terminal.Text("cli/doctor-disk-low", "folder", dir, "megabytes", free>>20)}
	}
	return Finding{Fine, terminal.Text("cli/doctor-disk", "folder", dir, "gigabytes", free>>30)}
}

// checkClock checks that the system clock shows a plausible date, is at most an hour behind the server's last run, and
// is synchronized by a time service such as NTP.
func (d Doctor) checkClock() []Finding {
	dir, now := d.DirOf(bus.Gateway), time.Now()
	if err := (node.Options{Dir: dir}).CheckDate(); err != nil {
		return singleFinding(Problem, explain(err))
	}

	if lastRun := monitor.LastServerRun.ReadTime(dir); lastRun.After(now.Add(time.Hour)) {
		return singleFinding(Problem, terminal.Text("cli/doctor-clock-behind",
			"now", terminal.Minute(now), "last", terminal.Minute(lastRun), "today", now.Format(time.DateOnly)))
	}
	if !monitor.ClockIsSynchronized() {
		return singleFinding(Advice, terminal.Text("cli/doctor-clock-unsynchronized", "now", terminal.Minute(now)))
	}

	return singleFinding(Fine, terminal.Text("cli/doctor-clock", "now", terminal.Minute(now)))
}

// checkBackups checks the two destination folders of the last backup, one for the data and one for the keys. They must
// hold a usable backup, have free space, and be on separate disks. The status page does not check this.
func (d Doctor) checkBackups() (findings []Finding) {
	folders := monitor.ReadBackupFolders(d.DirOf(bus.Gateway))
	if folders.DataBackupDir == "" { // no backup was made yet
		return nil
	}

	restore := backups.Restore{Layout: d.Layout, DataBackupDir: folders.DataBackupDir, KeysDir: folders.KeysDir}
	if err := restore.Check(); err != nil {
		return singleFinding(Problem, explain(err))
	}

	for _, dir := range []string{folders.DataBackupDir, folders.KeysDir} {
		findings = append(findings, checkSpace(dir))
		if datadir.SameDisk(dir, d.DataDir) {
			findings = append(findings, Finding{Problem, terminal.Text("cli/doctor-backup-beside-data", "folder", dir)})
		}
	}
	if datadir.SameDisk(folders.DataBackupDir, folders.KeysDir) {
		findings = append(findings, Finding{Advice, terminal.Text("cli/doctor-backup-one-disk")})
	}

	return findings
}
