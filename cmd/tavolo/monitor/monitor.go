// Package monitor runs the checks of a machine. The status page, the metrics, the alerts by e-mail and `tavolo doctor`
// all show the one list that Monitor.State returns.
package monitor

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/ops/health"
	"tavolo/services/people"
)

// Monitor collects health data about one machine for the status page, such as free disk space and the last backup.
type Monitor struct {
	Dir               string             // the data folder
	OtherDirs         []string           // the data folders of the other services on this machine
	Disk              *datadir.DiskSpace // nil if the event log is not on this machine
	People            *people.Service    // nil if the people service runs elsewhere
	Mail              *people.Mail       // nil without a mail server
	Cluster           *nats.Conn         // the operator's connection to an external NATS server, or nil
	CertificateExpiry time.Time          // zero without a TLS certificate
	Logger            *slog.Logger

	hasSingleCopy atomic.Bool // set by CheckReplicas if only one server of the cluster stores the event log

	isReadingBackup atomic.Bool
	backupDamage    atomic.Pointer[backupDamage]
	proxyCheck      proxyCheck
	probed          atomic.Pointer[[]health.Matter]
	probedAt        atomic.Int64 // in Unix seconds
}

// State returns the current state of the machine, and of the NATS cluster that it uses.
func (m *Monitor) State() health.State {
	state := m.ownState()
	if m.Cluster != nil {
		m.checkCluster(&state)
	}
	return state
}

func (m *Monitor) ownState() health.State {
	settings := ReadSettings(m.Dir)
	state := health.State{
		At:            time.Now(),
		Backup:        LastBackup.ReadTime(m.Dir),
		BackupFailed:  LastFailedBackup.ReadTime(m.Dir),
		ClockJumped:   !IgnoredClockJump.ReadTime(m.Dir).IsZero(),
		LastURLChange: health.URLChange{FormerURL: settings.FormerURL, At: settings.HostChangedAt},
		Drill:         LastDrill.ReadTime(m.Dir),
		DrillFailed:   LastFailedDrill.ReadTime(m.Dir),
		Findings:      &health.Findings{Matters: m.findings(settings)},
		Certificate:   m.CertificateExpiry,
		SingleCopy:    m.hasSingleCopy.Load(),
		Witness:       m.witnessState(),
	}

	// A key file is written at the first start, so its time gives the installation's age. A gateway in a folder of its
	// own has only the signing key.
	for _, key := range []string{filepath.Join(datadir.KeysFolder, datadir.SigningKeyFile), datadir.KEKFile} {
		if info, err := os.Stat(filepath.Join(m.Dir, key)); err == nil {
			state.Since = info.ModTime()
		}
	}

	if m.Disk != nil {
		state.Disk.Low = m.Disk.CheckLow()
		if free, total, err := datadir.DiskUsage(m.Dir); err == nil {
			state.Disk.Free, state.Disk.Whole = free, total
			state.Disk.Lasts = m.readFreeSpaceHistory().TimeUntilFull(state.At, free)
		}
	}

	if m.People != nil {
		state.Push = deliveryState(m.People.PushStatus())
	}
	if m.Mail != nil {
		state.Mail = deliveryState(m.Mail.Status())
	}

	return state
}

// witnessState summarizes the signed checkpoints that other departments have deposited on this machine. This machine
// acts as their witness: the checkpoints reveal if a department later rewrites its event log.
func (m *Monitor) witnessState() (summary health.Witness) {
	otherLogs, err := logproof.ListWitnessed(filepath.Join(m.Dir, datadir.WitnessFolder))
	if err != nil {
		m.Logger.Warn("serve: failed to read the event log checkpoints that other departments sent here", "error", err)
	}

	summary.Kept = len(otherLogs)
	for _, log := range otherLogs {
		if wasRewritten := log.Other != ""; wasRewritten {
			summary.Broken++
		}
		lastCheckpointAt := log.Newest.At
		if summary.Oldest.IsZero() || lastCheckpointAt.Before(summary.Oldest) {
			summary.Oldest = lastCheckpointAt
		}
	}

	return summary
}

func deliveryState(deliveries people.Deliveries) health.Mail {
	return health.Mail{
		Set: true, Sent: deliveries.Sent, Failed: deliveries.Failed, Answer: deliveries.RejectionCodes,
		UnknownRecipients: deliveries.UnknownRecipients, RefusedRecipients: deliveries.RefusedRecipients,
		RecipientAnswers: deliveries.RecipientCodes,
	}
}

// CheckReplicas checks whether the cluster stores the event log on only one server, and saves the result for State. A
// failed check counts as no problem, because the ledger service already reports an unreachable server.
func (m *Monitor) CheckReplicas(connect func(user string) (*nats.Conn, error)) {
	hasSingleCopy, err := lacksReplicas(connect)
	m.hasSingleCopy.Store(err == nil && hasSingleCopy)
}

func lacksReplicas(connect func(user string) (*nats.Conn, error)) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), datadir.ManifestTimeout)
	defer cancel()

	nc, err := connect(bus.Operator)
	if err != nil {
		return false, err
	}
	defer nc.Close()

	log, err := eventlog.New(nc)
	if err != nil {
		return false, err
	}

	return log.SingleCopy(ctx)
}

// RecordFreeSpace records the free disk space, at most once a day, for the forecast of when the disk will be full. It
// ignores errors, which affect only that forecast.
func (m *Monitor) RecordFreeSpace() {
	free, err := datadir.FreeBytes(m.Dir)
	if err != nil {
		return
	}

	if extended, isFirstToday := m.readFreeSpaceHistory().With(time.Now(), free); isFirstToday {
		if err := freeSpaceFile.write(m.Dir, extended.String()); err != nil {
			m.Logger.Debug("serve: failed to write the history of free disk space", "error", err)
		}
	}
}

func (m *Monitor) readFreeSpaceHistory() health.Rooms {
	return health.ReadRooms(freeSpaceFile.read(m.Dir))
}

// CertificateExpiry returns when the TLS certificate in a file expires, or zero without one.
func CertificateExpiry(file string) time.Time {
	data, err := os.ReadFile(file)
	if block, _ := pem.Decode(data); err == nil && block != nil {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			return certificate.NotAfter
		}
	}
	return time.Time{}
}
