package datadir

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"os"
	"reflect"
	"slices"
	"time"

	"tavolo/internal/atomicfile"
)

const (
	ManifestFile = "manifest.json"
	// OutsideFile is the name of the manifest when the event log is on an external NATS server.
	OutsideFile = "outside-log.json"
	// CheckpointInterval is how often the manifest is rewritten while Tavolo runs. After a crash, the manifest can be
	// that much out of date.
	CheckpointInterval = 10 * time.Second
	// ManifestTimeout limits the query for the logs' last sequences when the manifest is updated.
	ManifestTimeout = 5 * time.Second
)

// Manifest records what a data folder contains, so that the next start can detect lost data. It is stored next to the
// event log, so a restored log comes with the manifest from the same time. If the manifest is missing or unreadable,
// startup assumes nothing about the folder's earlier contents.
type Manifest struct {
	// Stopped is true if the manifest was written at shutdown, so that no commit followed it.
	Stopped bool `json:"stopped"`
	// Logs has the sequence of each workspace's last commit. It is set only in a backup, or if the event log is on an
	// external NATS server. Otherwise the signed checkpoints record these sequences.
	Logs map[string]uint64 `json:"logs,omitempty"`
	// Parts lists the databases and folders that existed besides the event log; see ExistingParts.
	Parts []string `json:"parts,omitempty"`
	// Unreadable is set after the operator has accepted a loss of encryption keys. It maps each workspace to a commit
	// sequence; texts up to that commit may be impossible to decrypt.
	Unreadable map[string]uint64 `json:"unreadable,omitempty"`
	// FileIdentity is the inode and creation time of the manifest file when it was written. A mismatch shows that the
	// file is a copy.
	FileIdentity string `json:"itself"`

	isOriginal bool // the file was neither copied nor restored
}

// IsOriginal reports whether the manifest was read from the file that Tavolo itself wrote, and not from a copy or a
// restored backup.
func (m *Manifest) IsOriginal() bool { return m.isOriginal }

// isReliable reports whether the manifest is known to match the event log next to it. That is true for the original
// file, and for a copy that was made while Tavolo was stopped.
func (m *Manifest) isReliable() bool { return m != nil && (m.isOriginal || m.Stopped) }

// Workspaces returns the sorted ids of the workspaces in m.Logs. m may be nil.
func (m *Manifest) Workspaces() []string {
	if m == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(m.Logs))
}

// parts returns the databases and folders that the manifest lists. m may be nil.
func (m *Manifest) parts() []string {
	if m == nil {
		return nil
	}
	return m.Parts
}

// ReadManifest reads a manifest. It returns nil if there is none or if it is unreadable.
func ReadManifest(path string) *Manifest {
	data, err := os.ReadFile(path)
	manifest := &Manifest{}
	if err != nil || json.Unmarshal(data, manifest) != nil {
		return nil
	}

	manifest.isOriginal = manifest.FileIdentity != "" && manifest.FileIdentity == fileIdentity(path)
	return manifest
}

// Write atomically stores the manifest at path, with FileIdentity set to the identity of the new file.
func (m Manifest) Write(path string) error {
	return atomicfile.WriteFunc(path, func(file *os.File) error {
		m.FileIdentity = fileIdentity(file.Name())
		return json.NewEncoder(file).Encode(m)
	})
}

// LastSequences is a function that returns the sequence of the last commit of every workspace.
type LastSequences func(context.Context) (map[string]uint64, error)

// ManifestWriter updates the manifest of a data folder while its services run.
type ManifestWriter struct {
	// Lasts returns the last sequence of each event log, for Manifest.Logs. Leave it nil if signed checkpoints already
	// record those sequences.
	Lasts LastSequences
	// Dir is the path of the data folder, and Path is that of the manifest file.
	Dir, Path string
	// Unreadable records the accepted losses of encryption keys; see Manifest.Unreadable.
	Unreadable map[string]uint64
	Logger     *slog.Logger

	lastWritten   Manifest
	failureLogged bool
}

// Update rewrites the manifest if its content has changed. stopped must be true only at shutdown. A failure, usually a
// full disk, is only logged, so that people can continue to work.
func (w *ManifestWriter) Update(stopped bool) {
	err := w.writeIfChanged(stopped)
	if err != nil && !w.failureLogged {
		w.failureLogged = true
		w.Logger.Warn("serve: failed to update the data folder's manifest, which is used to detect data loss", "error", err)
	}
}

// writeIfChanged builds the current manifest, and writes it if it differs from the last one written.
func (w *ManifestWriter) writeIfChanged(stopped bool) (err error) {
	current := Manifest{Stopped: stopped, Parts: ExistingParts(w.Dir), Unreadable: w.Unreadable}
	if readLastSeqs := w.Lasts; readLastSeqs != nil {
		ctx, cancel := context.WithTimeout(context.Background(), ManifestTimeout)
		defer cancel()
		if current.Logs, err = readLastSeqs(ctx); err != nil {
			return err
		}
		maps.DeleteFunc(current.Logs, func(_ string, lastSeq uint64) bool { return lastSeq == 0 }) // omit empty logs
	}

	if reflect.DeepEqual(current, w.lastWritten) {
		return nil
	}
	if err := current.Write(w.Path); err != nil {
		return err
	}
	w.lastWritten, w.failureLogged = current, false

	return nil
}
