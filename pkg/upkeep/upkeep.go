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

// State describes the server at a moment.
type State struct {
	At time.Time
	// Since is when this installation was created, zero if unknown.
	Since time.Time
	// Refused is the reason why commands cannot be recorded now, nil if they can.
	Refused error
	Disk    Disk
	// ClockBehind is how far the system clock is behind the record.
	ClockBehind time.Duration
	// ViewsBehind is the age of the oldest outdated view, 0 if all views are up to date.
	ViewsBehind time.Duration
	// Backup and Drill are when `tavolo backup` and `tavolo restore --drill` last succeeded, zero if this data
	// folder knows of no success.
	Backup, Drill time.Time
	// BackupFailed is when `tavolo backup` last failed, zero for never.
	BackupFailed time.Time
	Mail         Mail
	// Push describes the delivery of browser notifications; its field Set is unused.
	Push Mail
	// Certificate is when the certificate that Tavolo itself serves expires, zero if it serves none.
	Certificate time.Time
	Witness     Witness
	// Pages is the share of the pages that can be open at once, from 0 to 1.
	Pages float64
	// SingleCopy reports that a cluster stores a part of the record on only one of its servers.
	SingleCopy bool
	// ServerAway reports that a server of the cluster does not respond or is behind, so that no other one may fail.
	ServerAway bool
	Standby    Standby
}

// Standby describes the second machine for the services that run once.
type Standby struct {
	// Set reports that the services have a standby, Complete that it has a copy of everything.
	Set, Complete bool
}

// Witness describes the checkpoints that this server stores for other departments.
type Witness struct {
	// Kept is the number of their records, Broken the number of records that do not continue the stored
	// checkpoints.
	Kept, Broken int
	// Oldest is the signing time of the record that has gone longest without an update.
	Oldest time.Time
}

// Disk describes the disk with the record. The zero value means that the record is on another machine.
type Disk struct {
	Free, Whole uint64
	// Low is the reason why there is too little space, nil if there is enough.
	Low error
	// Lasts predicts how long the free space lasts, 0 if it is not shrinking or unknown.
	Lasts time.Duration
}

// Mail describes the delivery of e-mail.
type Mail struct {
	// Set reports that a mail server is configured.
	Set bool
	// Sent and Failed are the times of the last success and the last failure.
	Sent, Failed time.Time
	// Answer is the response of a server that permanently refuses a message still in the queue, such as "550
	// 5.7.1", or "".
	Answer string
}

// Failing reports whether the last delivery failed or a server refuses a message that is still in the queue.
func (m Mail) Failing() bool { return m.Answer != "" || m.Failed.After(m.Sent) }

const (
	day = 24 * time.Hour
	// diskWarning is how long before the disk is full the operator is warned. Public offices need time to buy a new
	// one.
	diskWarning = 60 * day
	// maxBackupAge is the maximum age of the last backup. Backups run every night, and a single failure is
	// tolerable. firstWithin spares new installations, which may only be a trial.
	maxBackupAge = 3 * day
	firstWithin  = 7 * day
	// maxDrillAge is the maximum time between test restores. The usual rules for public offices require two a
	// year, because an untested backup may be useless.
	maxDrillAge = 183 * day
	// certificateWarning is how long before expiry the operator is warned, so that a manual renewal is possible.
	certificateWarning = 14 * day
	// maxWitnessAge is the maximum age of another department's last file. Departments send one every night or
	// bring one every month.
	maxWitnessAge = 40 * day
	// maxViewDelay is how long a view may be outdated without a warning. A rebuild after an upgrade takes minutes.
	maxViewDelay = 10 * time.Minute
	// pagesWarning is the share of open pages from which the operator is warned. Above the limit, no page loads.
	pagesWarning = 0.8
)

// Matter is the result of one check.
type Matter struct {
	// Of names the check: disk, clock, views, backup, drill, mail, push, certificate, witness, copies, standby,
	// pages.
	Of string
	// Todo reports that the operator has to act.
	Todo bool
	// Says identifies the sentence in the catalogue. Its argument "day" has the form yyyy-mm-dd.
	Says *decider.Refusal
}

// fine returns a Matter that needs no action, so its sentence does not have to say what to do.
func fine(of, code string, pairs ...string) Matter {
	says := &decider.Refusal{Code: code, Args: map[string]string{}}
	for p := range slices.Chunk(pairs, 2) {
		says.Args[p[0]] = p[1]
	}
	return Matter{of, false, says}
}

// dayOf returns the date in the server's time zone.
func dayOf(at time.Time) string { return at.Local().Format(time.DateOnly) }

// Matters checks a State. The results are in the order in which the operator should read them.
func (s State) Matters() []Matter {
	all := []Matter{s.disk(), s.clock(), s.views(), s.backup(), s.drill(), s.mail()}
	if !s.Push.Sent.IsZero() || s.Push.Failing() {
		all = append(all, s.push())
	}

	if !s.Certificate.IsZero() {
		end := dayOf(s.Certificate)
		if s.Certificate.Before(s.At.Add(certificateWarning)) {
			all = append(all, Matter{"certificate", true, decider.Refuse("upkeep/certificate-ends", "day", end)})
		} else {
			all = append(all, fine("certificate", "upkeep/certificate", "day", end))
		}
	}

	if percent := strconv.Itoa(int(s.Pages*100 + 0.5)); s.Pages >= pagesWarning {
		all = append(all, Matter{"pages", true, decider.Refuse("upkeep/pages-many", "percent", percent)})
	} else {
		all = append(all, fine("pages", "upkeep/pages", "percent", percent))
	}

	if s.SingleCopy {
		all = append(all, Matter{"copies", true, decider.Refuse("upkeep/single-copy")})
	}
	if s.ServerAway {
		all = append(all, Matter{"copies", true, decider.Refuse("upkeep/server-away")})
	}

	if s.Standby.Complete {
		all = append(all, fine("standby", "upkeep/standby"))
	} else if s.Standby.Set {
		all = append(all, Matter{"standby", true, decider.Refuse("upkeep/standby-away")})
	}

	if s.Witness.Kept > 0 {
		all = append(all, s.witness())
	}

	return all
}

func (s State) witness() Matter {
	switch heard := dayOf(s.Witness.Oldest); {
	case s.Witness.Broken > 0:
		return Matter{"witness", true, decider.Refuse("upkeep/witness-broken")}
	case s.At.Sub(s.Witness.Oldest) > maxWitnessAge:
		return Matter{"witness", true, decider.Refuse("upkeep/witness-silent", "day", heard)}
	default:
		return fine("witness", "upkeep/witness", "day", heard)
	}
}

// Todo returns the checks that require the operator to act.
func (s State) Todo() (all []Matter) {
	for _, m := range s.Matters() {
		if m.Todo {
			all = append(all, m)
		}
	}
	return all
}

func (s State) disk() Matter {
	free, lasts := strconv.FormatUint(s.Disk.Free>>30, 10), strconv.Itoa(int(s.Disk.Lasts/day))
	var why *decider.Refusal
	switch {
	case errors.As(s.Refused, &why):
		return Matter{"disk", true, why} // usually a full disk; whatever the reason, nothing can be recorded
	case s.Disk.Whole == 0:
		return fine("disk", "upkeep/disk-elsewhere")
	case errors.As(s.Disk.Low, &why):
		return Matter{"disk", true, why}
	case s.Disk.Lasts > 0 && s.Disk.Lasts < diskWarning:
		return Matter{"disk", true, decider.Refuse("upkeep/disk-soon", "gigabytes", free, "days", lasts)}
	case s.Disk.Lasts > 0 && s.Disk.Lasts < 3*365*day:
		return fine("disk", "upkeep/disk-lasts", "gigabytes", free, "days", lasts)
	}

	return fine("disk", "upkeep/disk", "gigabytes", free)
}

func (s State) clock() Matter {
	if s.ClockBehind > 0 {
		return Matter{"clock", true, decider.Refuse("gateway/clock-behind")}
	}
	return fine("clock", "upkeep/clock")
}

func (s State) views() Matter {
	minutes := strconv.Itoa(int(s.ViewsBehind / time.Minute))
	switch {
	case s.ViewsBehind == 0:
		return fine("views", "upkeep/views")
	case s.ViewsBehind < maxViewDelay:
		return fine("views", "upkeep/views-soon")
	}

	return Matter{"views", true, decider.Refuse("upkeep/views-behind", "minutes", minutes)}
}

func (s State) backup() Matter {
	switch {
	case s.BackupFailed.After(s.Backup):
		return Matter{"backup", true, decider.Refuse("upkeep/backup-failed", "day", dayOf(s.BackupFailed))}
	case s.Backup.IsZero() && s.At.Sub(s.Since) < firstWithin:
		return fine("backup", "upkeep/backup-first")
	case s.Backup.IsZero():
		return Matter{"backup", true, decider.Refuse("upkeep/backup-none")}
	case s.At.Sub(s.Backup) > maxBackupAge:
		return Matter{"backup", true, decider.Refuse("upkeep/backup-old", "day", dayOf(s.Backup))}
	}

	return fine("backup", "upkeep/backup", "day", dayOf(s.Backup))
}

func (s State) drill() Matter {
	switch {
	case s.Drill.IsZero() && (s.Backup.IsZero() || s.At.Sub(s.Since) < maxDrillAge):
		return fine("drill", "upkeep/drill-first")
	case s.Drill.IsZero():
		return Matter{"drill", true, decider.Refuse("upkeep/drill-none")}
	case s.At.Sub(s.Drill) > maxDrillAge:
		return Matter{"drill", true, decider.Refuse("upkeep/drill-old", "day", dayOf(s.Drill))}
	}

	return fine("drill", "upkeep/drill", "day", dayOf(s.Drill))
}

func (s State) mail() Matter {
	switch {
	case !s.Mail.Set:
		return fine("mail", "upkeep/mail-none")
	case s.Mail.Answer != "":
		return Matter{
			"mail", true, decider.Refuse("upkeep/mail-refused", "day", dayOf(s.Mail.Failed), "answer", s.Mail.Answer),
		}
	case s.Mail.Failing():
		return Matter{"mail", true, decider.Refuse("upkeep/mail-failed", "day", dayOf(s.Mail.Failed))}
	case s.Mail.Sent.IsZero():
		return fine("mail", "upkeep/mail-unused")
	}

	return fine("mail", "upkeep/mail", "day", dayOf(s.Mail.Sent))
}

func (s State) push() Matter {
	switch {
	case s.Push.Answer != "":
		return Matter{
			"push", true, decider.Refuse("upkeep/push-refused", "day", dayOf(s.Push.Failed), "answer", s.Push.Answer),
		}
	case s.Push.Failing():
		return Matter{"push", true, decider.Refuse("upkeep/push-failed", "day", dayOf(s.Push.Failed))}
	}

	return fine("push", "upkeep/push", "day", dayOf(s.Push.Sent))
}
