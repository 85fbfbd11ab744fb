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

// The manifest records what a data folder contains, so that a later start notices what is missing. It lies beside the
// log and travels with it: a restored log brings the manifest of its day.
//
// The manifest is not required. Without it, or if it is unreadable, a start assumes nothing about earlier contents.

const (
	ManifestFile = "manifest.json"
	// OutsideFile is the manifest when the log lies on an outside server.
	OutsideFile = "outside-log.json"
	// CheckpointInterval is how often a running Tavolo updates the manifest. After a kill it may be that old.
	CheckpointInterval = 10 * time.Second
	// ManifestTimeout is the timeout of one query to the log.
	ManifestTimeout = 5 * time.Second
)

// Manifest records what a data folder contained.
type Manifest struct {
	// Stopped: Tavolo had stopped, and nothing was recorded afterwards.
	Stopped bool `json:"stopped"`
	// Logs has the sequence of the last acknowledged commit, by workspace, where no checkpoint records it: on an
	// outside server, and in a backup.
	Logs map[string]uint64 `json:"logs,omitempty"`
	// Parts of the folder beside the log.
	Parts []string `json:"parts,omitempty"`
	// Unreadable has the sequence, by workspace, up to which the operator accepted texts without keys.
	Unreadable map[string]uint64 `json:"unreadable,omitempty"`
	// FileIdentity is the identity of this file in the file system. A copy has a different one.
	FileIdentity string `json:"itself"`

	original bool // the file is the original: neither copied nor restored
}

// IsOriginal reports whether the file is neither copied nor restored.
func (m *Manifest) IsOriginal() bool { return m.original }

// reliable reports whether the manifest was true of the log beside it. That holds for the original, and for a copy
// that was made while Tavolo was stopped.
func (m *Manifest) reliable() bool { return m != nil && (m.original || m.Stopped) }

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

	manifest.original = manifest.FileIdentity != "" && manifest.FileIdentity == identity(path)
	return manifest
}

// Write replaces the file atomically.
func (m Manifest) Write(path string) error {
	return atomicfile.WriteFunc(path, func(file *os.File) error {
		m.FileIdentity = identity(file.Name())
		return json.NewEncoder(file).Encode(m)
	})
}

// LastSequences returns the sequence of the last commit of every workspace. Nil: the checkpoints record it.
type LastSequences func(context.Context) (map[string]uint64, error)

// ManifestWriter updates the manifest of a data folder while its services run.
type ManifestWriter struct {
	// Lasts is nil if the checkpoints record the last sequences.
	Lasts LastSequences
	// Dir is the data folder, Path the manifest.
	Dir, Path string
	// Unreadable is as in Manifest.
	Unreadable map[string]uint64
	Logger     *slog.Logger

	written Manifest
	warned  bool
}

// Update writes the manifest if it has changed. An error, usually a full disk, is only logged: people can continue to
// work.
func (w *ManifestWriter) Update(stopped bool) {
	err := w.writeIfChanged(stopped)
	if err != nil && !w.warned {
		w.warned = true
		w.Logger.Warn("serve: failed to update the manifest; a loss before the next update may go unnoticed", "error", err)
	}
}

func (w *ManifestWriter) writeIfChanged(stopped bool) (err error) {
	current := Manifest{Stopped: stopped, Parts: ExistingParts(w.Dir), Unreadable: w.Unreadable}
	if w.Lasts != nil {
		ctx, cancel := context.WithTimeout(context.Background(), ManifestTimeout)
		defer cancel()
		if current.Logs, err = w.Lasts(ctx); err != nil {
			return err
		}
		maps.DeleteFunc(current.Logs, func(_ string, last uint64) bool { return last == 0 })
	}

	if reflect.DeepEqual(current, w.written) {
		return nil
	}
	if err := current.Write(w.Path); err != nil {
		return err
	}
	w.written, w.warned = current, false

	return nil
}
