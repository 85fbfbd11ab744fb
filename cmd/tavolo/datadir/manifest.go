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

	"tavolo/pkg/storage/atomicfile"
)

const (
	ManifestFile = "manifest.json"
	// OutsideFile replaces ManifestFile as the manifest's file name if the event log is on an outside NATS server.
	OutsideFile = "outside-log.json"
	// CheckpointInterval is the time between two saves of the data folder's manifest while Tavolo runs. After a crash,
	// the manifest can be that much out of date.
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
	// Parts holds the paths of the data folder's existing databases and uploads folder, such as "keys/keys.db".
	Parts []string `json:"parts,omitempty"`
	// Unreadable holds, by workspace, the sequence of the last commit whose texts may be impossible to decrypt. It is
	// set after the operator has accepted a loss of encryption keys.
	Unreadable map[string]uint64 `json:"unreadable,omitempty"`
	// FileIdentity is the inode and creation time of the manifest file itself, hence its JSON key. If the file now has
	// another inode or creation time, it is a copy.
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
	// Lasts (short for "last sequences") is a function that reads each event log's last sequence, for Manifest.Logs.
	// Leave it nil if signed checkpoints already record those sequences.
	Lasts LastSequences
	// Dir is the path of the data folder, and Path is that of the manifest file.
	Dir, Path string
	// Unreadable holds, by workspace, the sequence of the last commit whose encryption keys may have been lost.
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

func (w *ManifestWriter) writeIfChanged(stopped bool) (err error) {
	// A part that is deleted while Tavolo runs stays listed, so that the next start reports its loss.
	parts := slices.Concat(w.lastWritten.Parts, ExistingParts(w.Dir))
	slices.Sort(parts)

	newManifest := Manifest{
		Stopped:    stopped,
		Parts:      slices.Compact(parts),
		Unreadable: w.Unreadable,
	}
	if readLastSeqs := w.Lasts; readLastSeqs != nil {
		ctx, cancel := context.WithTimeout(context.Background(), ManifestTimeout)
		defer cancel()
		if newManifest.Logs, err = readLastSeqs(ctx); err != nil {
			return err
		}
		maps.DeleteFunc(newManifest.Logs, func(_ string, lastSeq uint64) bool { return lastSeq == 0 })
	}

	if reflect.DeepEqual(newManifest, w.lastWritten) {
		return nil
	}
	if err := newManifest.Write(w.Path); err != nil {
		return err
	}
	w.lastWritten, w.failureLogged = newManifest, false

	return nil
}
