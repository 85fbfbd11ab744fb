// Package doctor shows the checks of package monitor in a terminal. It asks a running server for them, so that it
// agrees with the status page, the metrics and the alerts. If no server responds, it runs them itself.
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

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/ops/outgoing"
	"tavolo/services/people"
)

// maxStatusBytes limits the response of the status page.
const maxStatusBytes = 1 << 20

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
	_, readErr := os.ReadDir(dir)
	switch {
	case readErr == nil, d.Server.Token != "":
	case errors.Is(readErr, fs.ErrPermission):
		return []Finding{{Problem, explain(terminal.Refuse("cli/needs-sudo", "folder", dir))}}
	default:
		return []Finding{{Problem, explain(terminal.Refuse("cli/no-data-folder", "folder", dir))}}
	}

	findings, err := d.askServer(ctx)
	if err != nil && d.Server.URL == "" && readErr == nil && !apiclient.IsRunning(dir) {
		findings = []Finding{{Problem, terminal.Text("cli/doctor-stopped")}}
	} else if err != nil {
		reason := strings.TrimSuffix(explain(err), ".")
		findings = []Finding{{Problem, terminal.Text("cli/doctor-no-status", "reason", reason)}}
	}
	switch {
	case readErr == nil && err != nil:
		findings = append(findings, d.examineStopped(ctx)...)
	case readErr == nil:
		findings = d.addOtherFolders(findings)
	}

	slices.SortStableFunc(findings, func(a, b Finding) int { return cmp.Compare(a.Severity, b.Severity) })
	return findings
}

func (d Doctor) askServer(ctx context.Context) (findings []Finding, err error) {
	body, err := d.Server.Download(ctx, "/v1/status?probe", maxStatusBytes)
	if err != nil {
		return nil, err
	}

	var status struct{ Todo, Advice, Fine []string }
	if err := json.Unmarshal(body, &status); err != nil {
		return nil, err
	}

	for severity, texts := range [][]string{Fine: status.Fine, Advice: status.Advice, Problem: status.Todo} {
		for _, text := range texts {
			findings = append(findings, Finding{Severity(severity), text})
		}
	}
	return findings, nil
}

func (d Doctor) addOtherFolders(findings []Finding) []Finding {
	local := &monitor.Monitor{}
	for _, dir := range d.Dirs() {
		isNamed := slices.ContainsFunc(findings, func(finding Finding) bool { return strings.Contains(finding.Text, dir) })
		if !isNamed && dir != d.DirOf(bus.Gateway) {
			findings = append(findings, needingAttention(slices.Concat(local.CheckFolder(dir), monitor.CheckOwner(dir)))...)
		}
	}
	return findings
}

func (d Doctor) examineStopped(ctx context.Context) (findings []Finding) {
	dir := d.DirOf(bus.Gateway)
	if refusal := monitor.ReadRefusedStart(dir).Refusal; refusal != nil {
		findings = append(findings, Finding{Problem, explain(refusal)})
		if refusal.Code == backups.CodeBehindBackup { // the checks would describe an empty mount point or an old snapshot
			return findings
		}
	}
	if err := (node.Options{Dir: dir}).CheckDate(); err != nil {
		findings = append(findings, Finding{Problem, explain(err)})
	}

	mail, err := d.mailServer(dir)
	if err != nil {
		findings = append(findings, Finding{Problem, explain(err)})
	}

	local := &monitor.Monitor{Dir: dir, OtherDirs: d.Dirs(), Mail: mail, Logger: slog.New(slog.DiscardHandler)}
	local.Probe(ctx)
	return append(findings, needingAttention(local.State().RunChecks())...)
}

func (d Doctor) mailServer(dir string) (mail *people.Mail, err error) {
	settings := monitor.ReadSettings(dir)
	if settings.SMTP == "" {
		return nil, nil
	}

	mail = &people.Mail{
		Server: settings.SMTP, From: settings.SMTPFrom, User: d.SMTPUser, Password: d.SMTPPassword,
		Hold: outgoing.Hold(monitor.IsAway(dir)),
	}
	if settings.SMTPLoginFile != "" {
		if mail.User, mail.Password, err = localfile.ReadLogin(settings.SMTPLoginFile); err != nil {
			return nil, err
		}
	}
	return mail, nil
}

func needingAttention(checks []health.Matter) (findings []Finding) {
	for _, check := range checks {
		if check.Todo {
			findings = append(findings, Finding{Problem, terminal.Explain(check.Says)})
		} else if check.IsOnlyReminder() {
			findings = append(findings, Finding{Advice, terminal.Explain(check.Says)})
		}
	}
	return findings
}
