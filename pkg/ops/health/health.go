// Package health reports the condition of the server to its operator: what needs attention, and the same values as
// Prometheus metrics.
//
//	State (gathered by cmd/tavolo and the gateway) ──► RunChecks: sentences of the catalogue, on /status
//	                                                    └─► Metrics: /metrics
//
// A State describes the server as a whole. It contains no ids, names or counts of people, so neither output can
// reveal them. A sentence may have the id of a department, and a metric never does.
package health

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
)

// State describes the health of the server at the time At.
type State struct {
	At time.Time
	// Since is when this installation was created, zero if unknown.
	Since time.Time
	// Refused holds the error with which the server currently refuses all commands, such as "the disk is full". It is
	// nil if commands can be stored.
	Refused error
	Disk    Disk
	// ClockBehind is how far the system clock lags behind the latest recorded event.
	ClockBehind time.Duration
	// ClockJumped is true if the system clock has jumped ahead, so that the services no longer trust it.
	ClockJumped bool
	// LastURLChange describes the last change of the server's public URL.
	LastURLChange URLChange
	// ViewsBehind is the longest time that any read model has been lagging behind the event log, or 0 if all are up to
	// date.
	ViewsBehind time.Duration
	// Backup and Drill are the times of the last successful backup and of the last successful test restore (`tavolo
	// restore --drill`). Each is zero if this data folder has no record of one.
	Backup, Drill time.Time
	// BackupFailed is the time of the last failed `tavolo backup`, or zero if there was none.
	BackupFailed time.Time
	// DrillFailed is when a test restore of the newest backup failed, or zero if one has succeeded since.
	DrillFailed time.Time
	Mail        Mail
	// Push is the delivery status of browser push notifications. It has the same type as the status of e-mail, but its
	// "mail server is configured" flag is ignored.
	Push Mail
	// Certificate is a date: when the TLS certificate that Tavolo serves expires. It is zero if Tavolo serves none.
	Certificate time.Time
	// Witness summarizes the checkpoints that this server stores to detect rewrites of other departments' event logs.
	Witness Witness
	// Pages is the load from open browser pages, from 0 to 1: their number divided by the limit (--max-pages).
	Pages float64
	// SingleCopy is true if a cluster stores some event log on only one of its servers.
	SingleCopy bool
	// ServerAway is true if the NATS cluster is degraded: a server is unreachable or lagging, so the cluster could not
	// survive another failure.
	ServerAway bool
	// Services is nil if they were not asked, as on a stopped server.
	Services *Services
	// Findings holds the results of the checks that look at folders, settings and other servers. It may be nil.
	Findings *Findings
}

// Findings are results of checks that do not follow from the other fields of a State.
type Findings struct{ Matters []Matter }

// supersede reports whether a finding repeats result, or names the view of which result speaks only in general.
func (f *Findings) supersede(result Matter) bool {
	return slices.ContainsFunc(f.Matters, func(finding Matter) bool {
		namesView := finding.Of == "views" && result.Of == "views"
		return finding.Todo && (namesView || finding.saysSame(result))
	})
}

// URLChange records that the host name in the server's public URL has changed. The zero value means no change.
type URLChange struct {
	FormerURL string
	At        time.Time
}

// Warning returns the message that the server's public URL has changed. The type Refusal only makes it translatable.
func (change URLChange) Warning() *decider.Refusal {
	return decider.Refuse("upkeep/address-moved", "address", change.FormerURL, "day", italy.Day(change.At))
}

// Witness is the status of this server as a witness for other departments. A witness stores checkpoints of a
// department's event log, to detect a later rewrite of that log.
type Witness struct {
	// Kept counts the event logs of other departments for which this server keeps checkpoints.
	Kept int
	// Broken counts the other departments' event logs that no longer match the checkpoints that this server stored.
	Broken int
	// Oldest is when the most overdue department last sent a checkpoint of its event log to this server.
	Oldest time.Time
}

// Disk describes the disk that holds the event log. The zero value means that the log is on another machine.
type Disk struct {
	// Free is the available space in bytes. Whole is the size of the whole disk in bytes.
	Free, Whole uint64
	// Low holds the "low disk space" warning as an error. It is nil if there is enough space.
	Low error
	// Lasts predicts how long the free space lasts until the disk is full. It is 0 if that is unknown or the free space
	// is not shrinking.
	Lasts time.Duration
}

// Mail describes the delivery of e-mail.
type Mail struct {
	// Set means "set up": it is true if a mail server is configured.
	Set bool
	// Sent is when an e-mail was last sent successfully. Failed is when sending last failed.
	Sent, Failed time.Time
	// Answer is the mail server's answer to an e-mail that waits for a change of settings: an SMTP status such as
	// "550 5.7.1". It is "" if the queue holds no such e-mail.
	Answer string
	// RefusedRecipients counts the refused addresses for which an e-mail waits. RecipientAnswers lists their statuses.
	RefusedRecipients int
	RecipientAnswers  string
	// UnknownRecipients counts those of them that were first refused after the mail server last accepted an e-mail.
	UnknownRecipients int
}

// maxMistypedAddresses is how many refused addresses in a row count as typos. More point to the mail server.
const maxMistypedAddresses = 2

// IsDown reports whether the next e-mail will probably fail too, whatever its address: since the last success, the
// server was out of reach, or has refused the sender or several addresses.
func (delivery Mail) IsDown() bool {
	return delivery.Failed.After(delivery.Sent) || delivery.UnknownRecipients > maxMistypedAddresses
}

// Failing reports whether the operator has to act, because delivery is down or Answer holds a rejection.
func (delivery Mail) Failing() bool { return delivery.Answer != "" || delivery.IsDown() }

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
	// maxTestRestoreAge is the maximum time between test restores. The usual rules for public offices require two a
	// year, because an untested backup may be useless.
	maxTestRestoreAge = 183 * day
	// certificateWarningPeriod is how long before expiry the operator is warned, so that a manual renewal is possible.
	certificateWarningPeriod = 14 * day
	// maxCheckpointAge is how long another department may go without sending a checkpoint of its event log before the
	// operator is warned. Checkpoints arrive every night over the network, or every month by hand.
	maxCheckpointAge = 40 * day
	// maxViewDelay is how long a view may be outdated without a warning. A rebuild after an upgrade takes minutes.
	maxViewDelay = 10 * time.Minute
	// urlChangeWarningPeriod is how long the operator is warned after the server's public URL has changed.
	urlChangeWarningPeriod = 14 * day
	// connectionWarningRatio is the share of the limit on connected browser tabs (--max-pages) at which the operator is
	// warned. At the limit, no further page loads.
	connectionWarningRatio = 0.8
)

// Matter is the result of one health check: a matter that the operator's status page reports on.
type Matter struct {
	// Of names the health check that this is the result of, such as "disk", "clock", "backup" or "mail".
	Of string
	// Todo is true if the health check failed, so that the operator has something to do.
	Todo bool
	// Advice is true if everything works, but could be safer.
	Advice bool
	// Says is the message that the health check shows to the operator. The error type Refusal is used only because it
	// is translatable, so passed checks have a message too. Dates in its arguments have the form yyyy-mm-dd.
	Says *decider.Refusal
}

func (m Matter) saysSame(other Matter) bool {
	return m.Says.Code == other.Says.Code && maps.Equal(m.Says.Args, other.Says.Args)
}

// IsOnlyReminder reports whether the result is advice, such as the reminder to make a first backup.
func (m Matter) IsOnlyReminder() bool {
	return m.Advice || m.Says.Code == "upkeep/backup-first" || m.Says.Code == "upkeep/drill-first"
}

// Passed returns the result of a health check that needs no action. code is the key of the message to show, and pairs
// alternates the names and values of its arguments.
func Passed(check, code string, pairs ...string) Matter {
	message := &decider.Refusal{Code: code, Args: map[string]string{}} // used as a translatable text, not as an error
	for pair := range slices.Chunk(pairs, 2) {
		message.Args[pair[0]] = pair[1]
	}
	return Matter{Of: check, Says: message}
}

func failedCheck(check string, warning *decider.Refusal) Matter {
	return Matter{Of: check, Todo: true, Says: warning}
}

// RunChecks runs the health checks on s, and returns one result (a Matter) per check, in the order in which the
// operator should read them.
func (s State) RunChecks() []Matter {
	results := []Matter{
		s.checkDisk(), s.checkClock(), s.checkViews(), s.checkBackup(), s.checkTestRestore(), s.checkMail(),
	}
	if !s.Push.Sent.IsZero() || s.Push.Failing() {
		results = append(results, s.checkPush())
	}

	if !s.Certificate.IsZero() {
		expiryDay := italy.Day(s.Certificate)
		if s.Certificate.Before(s.At.Add(certificateWarningPeriod)) {
			results = append(results, failedCheck("certificate",
				decider.Refuse("upkeep/certificate-ends", "day", expiryDay)))
		} else {
			results = append(results, Passed("certificate", "upkeep/certificate", "day", expiryDay))
		}
	}

	percent := strconv.Itoa(int(s.Pages*100 + 0.5))
	if s.Pages >= connectionWarningRatio {
		results = append(results, failedCheck("pages", decider.Refuse("upkeep/pages-many", "percent", percent)))
	} else {
		results = append(results, Passed("pages", "upkeep/pages", "percent", percent))
	}

	if s.LastURLChange.FormerURL != "" && s.At.Sub(s.LastURLChange.At) < urlChangeWarningPeriod {
		results = append(results, failedCheck("address", s.LastURLChange.Warning()))
	}

	if s.SingleCopy {
		results = append(results, failedCheck("copies", decider.Refuse("upkeep/single-copy")))
	}
	if s.ServerAway {
		results = append(results, failedCheck("copies", decider.Refuse("upkeep/server-away")))
	}

	if s.Witness.Kept > 0 {
		results = append(results, s.checkForeignCheckpoints())
	}
	if s.Findings != nil {
		results = append(slices.DeleteFunc(results, s.Findings.supersede), s.Findings.Matters...)
	}

	return s.withServices(results)
}

// checkForeignCheckpoints is the health check of this server as a witness: it stores checkpoints of other departments'
// event logs. The check fails if a log contradicts a stored checkpoint, or if a department has stopped sending them.
func (s State) checkForeignCheckpoints() Matter {
	silentSinceDay := italy.Day(s.Witness.Oldest)
	switch {
	case s.Witness.Broken > 0:
		return failedCheck("witness", decider.Refuse("upkeep/witness-broken"))
	case s.At.Sub(s.Witness.Oldest) > maxCheckpointAge:
		return failedCheck("witness", decider.Refuse("upkeep/witness-silent", "day", silentSinceDay))
	default:
		return Passed("witness", "upkeep/witness", "day", silentSinceDay)
	}
}

// Todo returns the operator's to-do list: the results (Matter) of the health checks that failed.
func (s State) Todo() []Matter {
	return slices.DeleteFunc(s.RunChecks(), func(m Matter) bool { return !m.Todo })
}

func (s State) checkDisk() Matter {
	timeUntilFull := s.Disk.Lasts // 0 if there is no prediction
	daysLeft := strconv.Itoa(int(timeUntilFull / day))
	freeGiB := strconv.FormatUint(s.Disk.Free>>30, 10)
	var refusal *decider.Refusal
	switch {
	case errors.As(s.Refused, &refusal) && !s.isRefusedBySilence():
		return failedCheck("disk", refusal)
	case s.Disk.Whole == 0: // the whole disk's size is unknown, because the event log is on another machine
		return Passed("disk", "upkeep/disk-elsewhere")
	case errors.As(s.Disk.Low, &refusal):
		return failedCheck("disk", refusal)
	case timeUntilFull > 0 && timeUntilFull < diskWarningPeriod:
		return failedCheck("disk", decider.Refuse("upkeep/disk-soon", "gigabytes", freeGiB, "days", daysLeft))
	case timeUntilFull > 0 && timeUntilFull < 3*365*day:
		return Passed("disk", "upkeep/disk-lasts", "gigabytes", freeGiB, "days", daysLeft)
	}

	return Passed("disk", "upkeep/disk", "gigabytes", freeGiB)
}

func (s State) checkClock() Matter {
	if s.ClockJumped {
		return failedCheck("clock", decider.Refuse("upkeep/clock-jumped"))
	}
	if s.ClockBehind > 0 {
		return failedCheck("clock", decider.Refuse("gateway/clock-behind"))
	}
	return Passed("clock", "upkeep/clock")
}

func (s State) checkViews() Matter {
	minutes := strconv.Itoa(int(s.ViewsBehind / time.Minute))
	switch {
	case s.ViewsBehind == 0:
		return Passed("views", "upkeep/views")
	case s.ViewsBehind < maxViewDelay:
		return Passed("views", "upkeep/views-soon")
	}

	return failedCheck("views", decider.Refuse("upkeep/views-behind", "minutes", minutes))
}

// checkBackup returns the result (Matter) of the backup health check. The check fails if the last backup failed or is
// too old, or if an established installation has never made one. s.At is the current time, s.Since is the time of
// installation, and s.Backup is the time of the last successful backup.
func (s State) checkBackup() Matter {
	switch {
	case s.BackupFailed.After(s.Backup):
		return failedCheck("backup", decider.Refuse("upkeep/backup-failed", "day", italy.Day(s.BackupFailed)))
	case s.Backup.IsZero() && s.At.Sub(s.Since) < firstBackupGrace:
		return Passed("backup", "upkeep/backup-first")
	case s.Backup.IsZero():
		return failedCheck("backup", decider.Refuse("upkeep/backup-none"))
	case s.At.Sub(s.Backup).Abs() > maxBackupAge: // a date in the future must not hide that backups have ended
		return failedCheck("backup", decider.Refuse("upkeep/backup-old", "day", italy.Day(s.Backup)))
	}

	return Passed("backup", "upkeep/backup", "day", italy.Day(s.Backup))
}

// checkTestRestore fails if a drill (a test restore of a backup) is overdue.
func (s State) checkTestRestore() Matter {
	isFirstTestRestoreDue := !s.Backup.IsZero() && s.At.Sub(s.Since) >= maxTestRestoreAge
	switch {
	case !s.DrillFailed.IsZero():
		return failedCheck("drill", decider.Refuse("upkeep/drill-failed", "day", italy.Day(s.DrillFailed)))
	case s.Drill.IsZero() && !isFirstTestRestoreDue:
		return Passed("drill", "upkeep/drill-first")
	case s.Drill.IsZero():
		return failedCheck("drill", decider.Refuse("upkeep/drill-none"))
	case s.At.Sub(s.Drill) > maxTestRestoreAge:
		return failedCheck("drill", decider.Refuse("upkeep/drill-old", "day", italy.Day(s.Drill)))
	}

	return Passed("drill", "upkeep/drill", "day", italy.Day(s.Drill))
}

func (s State) checkMail() Matter {
	switch refused := max(s.Mail.RefusedRecipients, s.Mail.UnknownRecipients); {
	case !s.Mail.Set:
		return Passed("mail", "upkeep/mail-none")
	case s.Mail.Answer != "":
		warning := decider.Refuse("upkeep/mail-refused", "answer", s.Mail.Answer)
		return failedCheck("mail", warning)
	case s.Mail.Failed.After(s.Mail.Sent):
		return failedCheck("mail", decider.Refuse("upkeep/mail-failed", "day", italy.Day(s.Mail.Failed)))
	case refused > 0:
		warning := decider.Refuse("upkeep/mail-unknown", "count", strconv.Itoa(refused), "answer", s.Mail.RecipientAnswers)
		return Matter{Of: "mail", Todo: s.Mail.Failing(), Advice: !s.Mail.Failing(), Says: warning}
	case s.Mail.Sent.IsZero():
		return Passed("mail", "upkeep/mail-unused")
	}

	return Passed("mail", "upkeep/mail", "day", italy.Day(s.Mail.Sent))
}

func (s State) checkPush() Matter {
	switch {
	case s.Push.Answer != "":
		refusal := decider.Refuse("upkeep/push-refused", "day", italy.Day(s.Push.Failed), "answer", s.Push.Answer)
		return failedCheck("push", refusal)
	case s.Push.Failing():
		return failedCheck("push", decider.Refuse("upkeep/push-failed", "day", italy.Day(s.Push.Failed)))
	}

	return Passed("push", "upkeep/push", "day", italy.Day(s.Push.Sent))
}
