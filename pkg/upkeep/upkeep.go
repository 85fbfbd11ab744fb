// Package upkeep reports the condition of the server to its operator: what needs attention, and the same values as
// Prometheus metrics.
//
//	State (gathered by services/tavolo and the gateway) ──► Matters: sentences of the catalogue, on /status
//	                                                    └─► Metrics: /metrics
//
// A State describes the server as a whole. It contains no ids, names or counts of people, so neither output can
// reveal them.
package upkeep

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"tavolo/pkg/decider"
)

// State describes the health of the server at the time At.
type State struct {
	At time.Time
	// Since is when this installation was created, zero if unknown.
	Since time.Time
	// Refused is the error with which commands are currently rejected, such as a full disk. It is nil if commands can
	// be stored.
	Refused error
	Disk    Disk
	// ClockBehind is how far the system clock lags behind the latest recorded event.
	ClockBehind time.Duration
	// ClockJumped is true if the system clock has jumped ahead, so that the services no longer trust it.
	ClockJumped bool
	// Moved describes the last change of the server's public URL.
	Moved Move
	// ViewsBehind is the longest time that any read model has been lagging behind the event log, or 0 if all are up to
	// date.
	ViewsBehind time.Duration
	// Backup and Drill are the times of the last successful backup and of the last successful test restore (`tavolo
	// restore --drill`). Each is zero if this data folder has no record of one.
	Backup, Drill time.Time
	// BackupFailed is the time of the last failed `tavolo backup`, or zero if there was none.
	BackupFailed time.Time
	// BackupSkipped is the last time that `tavolo backup` did nothing because this machine was the standby.
	BackupSkipped time.Time
	Mail          Mail
	// Push describes the delivery of browser notifications. It reuses the type Mail, but ignores Mail.Set.
	Push Mail
	// Certificate is the expiry time of the TLS certificate that Tavolo serves, or zero if it serves none.
	Certificate time.Time
	Witness     Witness
	// Pages is the number of connected browser pages as a fraction of the limit (--max-pages), from 0 to 1.
	Pages float64
	// SingleCopy is true if a cluster stores some event log on only one of its servers.
	SingleCopy bool
	// ServerAway is true if a server of the cluster is unreachable or lagging, so that the cluster could not survive
	// another failure.
	ServerAway bool
	Standby    Standby
}

// Move records a change of the host name in the server's public URL. The zero value means that it never changed.
type Move struct {
	From string // the former address
	At   time.Time
}

// Explain returns the translatable warning that the server's public URL has changed.
func (m Move) Explain() *decider.Refusal {
	return decider.Refuse("upkeep/address-moved", "address", m.From, "day", formatDay(m.At))
}

// Standby describes the second machine, which takes over if this one fails.
type Standby struct {
	Set      bool // a standby is configured
	Complete bool // the standby has a complete copy of the data
}

// Witness summarizes the checkpoints that this server stores for other departments, so that it can detect if their
// event logs are rewritten.
type Witness struct {
	// Kept is the number of event logs for which checkpoints are stored.
	Kept int
	// Broken is the number of event logs that contradict the checkpoints stored for them.
	Broken int
	// Oldest is the time of the last checkpoint from the event log that has been silent the longest.
	Oldest time.Time
}

// Disk describes the disk that holds the event log. The zero value means that the log is on another machine.
type Disk struct {
	// Free is the available space and Whole is the total size of the disk, both in bytes.
	Free, Whole uint64
	// Low is the warning that the disk is low on space, or nil if there is enough.
	Low error
	// Lasts is the predicted time until the disk is full. It is 0 if that is unknown or the free space is not
	// shrinking.
	Lasts time.Duration
}

// Mail describes the delivery of e-mail.
type Mail struct {
	// Set is true if a mail server is configured.
	Set bool
	// Sent and Failed are the times of the last success and the last failure.
	Sent, Failed time.Time
	// Answer is the SMTP status of a permanent rejection, such as "550 5.7.1". It is "" unless the rejected message is
	// still queued.
	Answer string
}

// Failing reports whether the last delivery failed, or whether a message that a server rejected is still in the queue.
func (result Mail) Failing() bool { return result.Answer != "" || result.Failed.After(result.Sent) }

const (
	day = 24 * time.Hour
	// diskWarningPeriod is how much advance warning the operator gets of a full disk. Public offices need that long to
	// buy a disk.
	diskWarningPeriod = 60 * day
	// maxBackupAge is the age of the last backup at which the operator is warned. Backups run every night, and a single
	// missed backup is tolerable.
	maxBackupAge = 3 * day
	// firstBackupGrace is how long a new installation, which may be only a trial, can run without a backup warning.
	firstBackupGrace = 7 * day
	// maxDrillAge is the maximum time between test restores. The usual rules for public offices require two a
	// year, because an untested backup may be useless.
	maxDrillAge = 183 * day
	// certificateWarningPeriod is how long before expiry the operator is warned, so that a manual renewal is possible.
	certificateWarningPeriod = 14 * day
	// maxWitnessAge is how long another department may go without sending a checkpoint of its event log before the
	// operator is warned. Checkpoints arrive every night over the network, or every month by hand.
	maxWitnessAge = 40 * day
	// maxViewDelay is how long a view may be outdated without a warning. A rebuild after an upgrade takes minutes.
	maxViewDelay = 10 * time.Minute
	// moveWarningPeriod is how long the operator is warned after the server's public URL has changed.
	moveWarningPeriod = 14 * day
	// pagesWarningRatio is the fraction of the maximum number of connected browser pages at which the operator is
	// warned. At the maximum, no further page loads.
	pagesWarningRatio = 0.8
)

// Matter is the result of one health check, as shown to the operator.
type Matter struct {
	// Of is the name of the health check: disk, clock, views, backup, drill, mail, push, certificate, witness, copies,
	// standby, pages or address.
	Of string
	// Todo is true if the check failed and the operator has to act.
	Todo bool
	// Says is the translatable status message. Its type is an error type, but it is set for passed checks too. Dates in
	// its arguments have the form yyyy-mm-dd.
	Says *decider.Refusal
}

// IsAdvice reports whether m is only a reminder to make a first backup or a first test restore (drill).
func (m Matter) IsAdvice() bool {
	return m.Says.Code == "upkeep/backup-first" || m.Says.Code == "upkeep/drill-first"
}

// passedCheck returns the result of a health check that needs no action. pairs alternates argument names and values.
func passedCheck(check, code string, pairs ...string) Matter {
	message := &decider.Refusal{Code: code, Args: map[string]string{}} // used as a translatable text, not as an error
	for pair := range slices.Chunk(pairs, 2) {
		message.Args[pair[0]] = pair[1]
	}
	return Matter{Of: check, Says: message}
}

// failedCheck returns the result of a health check that requires the operator to act.
func failedCheck(check string, warning *decider.Refusal) Matter {
	return Matter{Of: check, Todo: true, Says: warning}
}

// formatDay returns the date in the server's time zone.
func formatDay(t time.Time) string { return t.Local().Format(time.DateOnly) }

// Matters runs the health checks on s, and returns their results in the order in which the operator should read them.
func (s State) Matters() []Matter {
	results := []Matter{s.checkDisk(), s.checkClock(), s.checkViews(), s.checkBackup(), s.checkDrill(), s.checkMail()}
	if !s.Push.Sent.IsZero() || s.Push.Failing() {
		results = append(results, s.checkPush())
	}

	if !s.Certificate.IsZero() {
		expiry := formatDay(s.Certificate)
		if s.Certificate.Before(s.At.Add(certificateWarningPeriod)) {
			results = append(results, failedCheck("certificate", decider.Refuse("upkeep/certificate-ends", "day", expiry)))
		} else {
			results = append(results, passedCheck("certificate", "upkeep/certificate", "day", expiry))
		}
	}

	percent := strconv.Itoa(int(s.Pages*100 + 0.5)) // connected browser pages, as a rounded percentage of the limit
	if s.Pages >= pagesWarningRatio {
		results = append(results, failedCheck("pages", decider.Refuse("upkeep/pages-many", "percent", percent)))
	} else {
		results = append(results, passedCheck("pages", "upkeep/pages", "percent", percent))
	}

	if s.Moved.From != "" && s.At.Sub(s.Moved.At) < moveWarningPeriod { // the public URL changed recently
		results = append(results, failedCheck("address", s.Moved.Explain()))
	}

	if s.SingleCopy { // an event log is not replicated in the cluster
		results = append(results, failedCheck("copies", decider.Refuse("upkeep/single-copy")))
	}
	if s.ServerAway { // a server of the cluster is unreachable or lagging
		results = append(results, failedCheck("copies", decider.Refuse("upkeep/server-away")))
	}

	if s.Standby.Complete {
		results = append(results, passedCheck("standby", "upkeep/standby"))
	} else if s.Standby.Set { // a standby machine is configured, but lacks a complete copy
		results = append(results, failedCheck("standby", decider.Refuse("upkeep/standby-away")))
	}

	if s.Witness.Kept > 0 { // this server stores checkpoints for other departments
		results = append(results, s.checkWitness())
	}

	return results
}

// checkWitness checks the event log checkpoints that this server stores for other departments. It warns if a
// department's log contradicts a stored checkpoint, or if a department has stopped sending checkpoints.
func (s State) checkWitness() Matter {
	oldestUpdateDay := formatDay(s.Witness.Oldest)
	switch {
	case s.Witness.Broken > 0:
		return failedCheck("witness", decider.Refuse("upkeep/witness-broken"))
	case s.At.Sub(s.Witness.Oldest) > maxWitnessAge:
		return failedCheck("witness", decider.Refuse("upkeep/witness-silent", "day", oldestUpdateDay))
	default:
		return passedCheck("witness", "upkeep/witness", "day", oldestUpdateDay)
	}
}

// Todo returns the checks that require the operator to act.
func (s State) Todo() []Matter {
	return slices.DeleteFunc(s.Matters(), func(m Matter) bool { return !m.Todo })
}

// checkDisk warns if commands cannot be stored, or if the disk is low on space or is predicted to be full soon.
func (s State) checkDisk() Matter {
	timeUntilFull := s.Disk.Lasts // 0 if there is no prediction
	daysLeft := strconv.Itoa(int(timeUntilFull / day))
	freeGiB := strconv.FormatUint(s.Disk.Free>>30, 10)
	var refusal *decider.Refusal
	switch {
	case errors.As(s.Refused, &refusal):
		return failedCheck("disk", refusal) // commands are being rejected, usually because the disk is full
	case s.Disk.Whole == 0: // no disk size is known, because the event log is on another machine
		return passedCheck("disk", "upkeep/disk-elsewhere")
	case errors.As(s.Disk.Low, &refusal):
		return failedCheck("disk", refusal)
	case timeUntilFull > 0 && timeUntilFull < diskWarningPeriod:
		return failedCheck("disk", decider.Refuse("upkeep/disk-soon", "gigabytes", freeGiB, "days", daysLeft))
	case timeUntilFull > 0 && timeUntilFull < 3*365*day: // mention the prediction only if it is under three years
		return passedCheck("disk", "upkeep/disk-lasts", "gigabytes", freeGiB, "days", daysLeft)
	}

	return passedCheck("disk", "upkeep/disk", "gigabytes", freeGiB)
}

// checkClock warns if the system clock has jumped ahead or lags behind the latest recorded event.
func (s State) checkClock() Matter {
	if s.ClockJumped {
		return failedCheck("clock", decider.Refuse("upkeep/clock-jumped"))
	}
	if s.ClockBehind > 0 {
		return failedCheck("clock", decider.Refuse("gateway/clock-behind"))
	}
	return passedCheck("clock", "upkeep/clock")
}

// checkViews warns if a read model has lagged behind the event log for maxViewDelay or longer.
func (s State) checkViews() Matter {
	minutes := strconv.Itoa(int(s.ViewsBehind / time.Minute))
	switch {
	case s.ViewsBehind == 0:
		return passedCheck("views", "upkeep/views")
	case s.ViewsBehind < maxViewDelay:
		return passedCheck("views", "upkeep/views-soon")
	}

	return failedCheck("views", decider.Refuse("upkeep/views-behind", "minutes", minutes))
}

// backsUpElsewhere reports whether the leader machine makes the backups instead of this machine. That is the case if
// the latest backup run here was recent, and was skipped because this machine was the standby.
func (s State) backsUpElsewhere() bool {
	lastRunWasSkipped := s.BackupSkipped.After(s.Backup) && s.BackupSkipped.After(s.BackupFailed)
	return lastRunWasSkipped && s.At.Sub(s.BackupSkipped).Abs() <= maxBackupAge
}

// checkBackup warns if the last backup failed or is too old, or if an established installation has never made one.
func (s State) checkBackup() Matter {
	switch {
	case s.backsUpElsewhere():
		return passedCheck("backup", "upkeep/backup-elsewhere")
	case s.BackupFailed.After(s.Backup):
		return failedCheck("backup", decider.Refuse("upkeep/backup-failed", "day", formatDay(s.BackupFailed)))
	case s.Backup.IsZero() && s.At.Sub(s.Since) < firstBackupGrace: // a new installation
		return passedCheck("backup", "upkeep/backup-first")
	case s.Backup.IsZero():
		return failedCheck("backup", decider.Refuse("upkeep/backup-none"))
	case s.At.Sub(s.Backup).Abs() > maxBackupAge: // a date in the future must not hide that backups have ended
		return failedCheck("backup", decider.Refuse("upkeep/backup-old", "day", formatDay(s.Backup)))
	}

	return passedCheck("backup", "upkeep/backup", "day", formatDay(s.Backup))
}

// checkDrill warns if a test restore of a backup (a drill) is overdue.
func (s State) checkDrill() Matter {
	installationAge := s.At.Sub(s.Since)
	isFirstDrillDue := !s.Backup.IsZero() && installationAge >= maxDrillAge
	switch {
	case s.backsUpElsewhere():
		return passedCheck("drill", "upkeep/drill-elsewhere")
	case s.Drill.IsZero() && !isFirstDrillDue:
		return passedCheck("drill", "upkeep/drill-first")
	case s.Drill.IsZero():
		return failedCheck("drill", decider.Refuse("upkeep/drill-none"))
	case s.At.Sub(s.Drill) > maxDrillAge:
		return failedCheck("drill", decider.Refuse("upkeep/drill-old", "day", formatDay(s.Drill)))
	}

	return passedCheck("drill", "upkeep/drill", "day", formatDay(s.Drill))
}

// checkMail warns if the last e-mail failed, or if a server rejects a queued e-mail.
func (s State) checkMail() Matter {
	switch {
	case !s.Mail.Set: // no mail server is configured
		return passedCheck("mail", "upkeep/mail-none")
	case s.Mail.Answer != "": // the SMTP status of a rejection
		refusal := decider.Refuse("upkeep/mail-refused", "day", formatDay(s.Mail.Failed), "answer", s.Mail.Answer)
		return failedCheck("mail", refusal)
	case s.Mail.Failing():
		return failedCheck("mail", decider.Refuse("upkeep/mail-failed", "day", formatDay(s.Mail.Failed)))
	case s.Mail.Sent.IsZero():
		return passedCheck("mail", "upkeep/mail-unused")
	}

	return passedCheck("mail", "upkeep/mail", "day", formatDay(s.Mail.Sent))
}

// checkPush warns if the last browser notification failed, or if a push service rejects a queued notification.
func (s State) checkPush() Matter {
	switch {
	case s.Push.Answer != "": // the status of a rejection
		refusal := decider.Refuse("upkeep/push-refused", "day", formatDay(s.Push.Failed), "answer", s.Push.Answer)
		return failedCheck("push", refusal)
	case s.Push.Failing():
		return failedCheck("push", decider.Refuse("upkeep/push-failed", "day", formatDay(s.Push.Failed)))
	}

	return passedCheck("push", "upkeep/push", "day", formatDay(s.Push.Sent))
}
