package main

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/history"
	"tavolo/pkg/upkeep"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

// The status page shows the state of the machine (package upkeep). When a backup or a drill succeeded, and how full
// the disk was, is stored in a folder of small files, one fact each. No backup has this folder: only these facts are
// lost with it.

const (
	upkeepFolder = "upkeep"
	backupNote   = "backup"
	// backupFailedNote has when a backup last failed.
	backupFailedNote = "backup-failed"
	drillNote        = "drill"
	freeSpaceNote    = "disk"
	// freeSpaceInterval is how often the program checks whether the free space of the day has been noted.
	freeSpaceInterval = time.Hour
	// copiesInterval is how often the program checks on how many servers of a cluster the record is.
	copiesInterval = time.Minute
	// machinesTimeout limits how long a page of the operator waits for the state of the standby, and of the cluster.
	machinesTimeout = time.Second
)

// writeTimeNote records when a backup or a drill succeeded. A note by root gets the owner of the folder, so that Tavolo
// can read it.
func writeTimeNote(data, what string, at time.Time) error {
	return writeNote(data, what, at.UTC().Format(time.RFC3339)+"\n")
}

func writeNote(data, what, text string) error {
	dir := filepath.Join(data, upkeepFolder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := history.WriteWhole(filepath.Join(dir, what), text); err != nil {
		return err
	}

	return chownToOwner(data, dir)
}

// readNote returns what writeNote wrote, or an empty string if there is nothing.
func readNote(data, what string) string {
	text, err := os.ReadFile(filepath.Join(data, upkeepFolder, what))
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(text))
}

func readTimeNote(data, what string) time.Time {
	at, err := time.Parse(time.RFC3339, readNote(data, what))
	if err != nil {
		return time.Time{}
	}
	return at
}

// upkeep returns a function that reports the state of the machine, and notes the free disk space each day.
func (h *node) upkeep(p nodeOptions) func() upkeep.State {
	if h.disk != nil && !p.Temporary {
		h.runPeriodically(freeSpaceInterval, h.noteFreeSpace)
	}

	var singleCopy atomic.Bool
	var operator *nats.Conn // nil: no other machines to ask
	if p.NATS != "" {
		operator, _ = h.dial(bus.Operator)
		h.runPeriodically(copiesInterval, func() { singleCopy.Store(h.hasSingleCopy()) })
	}

	ends := certificateEnds(p.TLSCert)
	state := func() upkeep.State {
		s := upkeep.State{
			At: time.Now(), Backup: readTimeNote(h.dir, backupNote), Drill: readTimeNote(h.dir, drillNote),
			BackupFailed: readTimeNote(h.dir, backupFailedNote), Certificate: ends, SingleCopy: singleCopy.Load(),
		}

		if operator != nil {
			s.Standby, s.ServerAway = standbyState(operator), serverAway(operator)
		}

		// Written once, at the first start.
		if info, err := os.Stat(filepath.Join(h.dir, datadir.KeysFolder, "kek")); err == nil {
			s.Since = info.ModTime()
		}

		if h.disk != nil {
			s.Disk.Low = h.disk.CheckLow()
			if free, whole, err := datadir.DiskUsage(h.dir); err == nil {
				s.Disk.Free, s.Disk.Whole = free, whole
				s.Disk.Lasts = upkeep.ReadRooms(readNote(h.dir, freeSpaceNote)).Lasts(s.At, free)
			}
		}

		if s.Mail.Set = p.Mail != nil; s.Mail.Set && h.people != nil {
			s.Mail = mailState(h.people.Letters())
		}
		if h.people != nil {
			s.Push = mailState(h.people.Pushes())
		}

		s.Witness = h.witness()
		return s
	}

	if p.AlertTo != "" {
		h.runPeriodically(alertInterval, func() { h.sendAlerts(p, state()) })
	}

	return state
}

// standbyState asks the services that run once whether their standby has everything. Without a standby, or while they are
// unavailable, they do not respond.
func standbyState(nc *nats.Conn) upkeep.Standby {
	ctx, cancel := context.WithTimeout(context.Background(), machinesTimeout)
	defer cancel()
	var state peoplev1.StandbyResponse
	if err := bus.Request(ctx, nc, "people.standby", &peoplev1.StandbyRequest{}, &state); err != nil {
		return upkeep.Standby{}
	}
	return upkeep.Standby{Set: true, Complete: state.Complete}
}

func serverAway(nc *nats.Conn) bool {
	ctx, cancel := context.WithTimeout(context.Background(), machinesTimeout)
	defer cancel()
	return !bus.ClusterComplete(ctx, nc)
}

// hasSingleCopy reports whether a cluster has the record on one server only. An error counts as no: the ledger reports
// a server that does not respond.
func (h *node) hasSingleCopy() bool {
	ctx, cancel := context.WithTimeout(context.Background(), datadir.ManifestTimeout)
	defer cancel()

	nc, err := h.connect(bus.Operator)
	if err != nil {
		return false
	}
	defer nc.Close()

	log, err := eventlog.New(nc)
	if err != nil {
		return false
	}

	single, err := log.SingleCopy(ctx)
	return err == nil && single
}

func mailState(d people.Deliveries) upkeep.Mail {
	return upkeep.Mail{Set: true, Sent: d.Sent, Failed: d.Failed, Answer: d.Answer}
}

// witness summarizes the checkpoints that are kept for other departments. It only logs an error; `tavolo witness
// list` shows it.
func (h *node) witness() (w upkeep.Witness) {
	all, err := history.ReadKept(filepath.Join(h.dir, datadir.WitnessFolder))
	if err != nil {
		h.logger.Warn("serve: what is kept for other departments cannot be read", "error", err)
	}

	for _, k := range all {
		if w.Kept++; k.Other != "" {
			w.Broken++
		}
		if w.Oldest.IsZero() || k.Newest.At.Before(w.Oldest) {
			w.Oldest = k.Newest.At
		}
	}

	return w
}

// noteFreeSpace notes the free space of the day. An error costs only the forecast.
func (h *node) noteFreeSpace() {
	free, err := datadir.FreeBytes(h.dir)
	if err != nil {
		return
	}

	if all, more := upkeep.ReadRooms(readNote(h.dir, freeSpaceNote)).With(time.Now(), free); more {
		if err := writeNote(h.dir, freeSpaceNote, all.String()); err != nil {
			h.logger.Debug("serve: how full the disk is today could not be noted", "error", err)
		}
	}
}

// certificateEnds returns when the TLS certificate expires, or zero without one.
func certificateEnds(file string) time.Time {
	data, err := os.ReadFile(file)
	if block, _ := pem.Decode(data); err == nil && block != nil {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			return c.NotAfter
		}
	}
	return time.Time{}
}
