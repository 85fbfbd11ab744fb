// Package inventory tells which keys and files the record in a data folder needs, and which of them do not open. A drill
// fails for these gaps, and a restore fills them from older backups.
package inventory

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/natsfiles"
	"tavolo/services/gateway/attachments"
	"tavolo/services/people"
)

// Inventory is the result of opening everything that a record needs.
type Inventory struct {
	// Texts and Files count what opened.
	Texts, Files int
	// Gaps are in the order of each workspace's log.
	Gaps []Gap
}

// Cause says why a text or a file does not open.
type Cause int

// The causes of a gap.
const (
	// KeyDestroyed means that Tavolo destroyed the key on purpose, for a reason that this record does not state.
	KeyDestroyed Cause = iota + 1
	KeyMissing
	// KeyDamaged also covers a ciphertext that its intact key does not decrypt.
	KeyDamaged
	FileMissing
	FileDamaged
)

// Gap is a text, a name in a text, or a file that the record needs and that does not open.
type Gap struct {
	Workspace string
	// Seq is the sequence of the commit that names the text or the file.
	Seq uint64
	// KeyID is the id of the key that the text needs. For a file, it is that of the text which holds the file's key.
	KeyID []byte
	// File is the file's path below the data folder, with slashes. It is set whenever a file does not open, even if the
	// cause is its key.
	File  string
	Cause Cause
	// Owners has the pseudonyms of the people whose erasure also erases the text or the file.
	Owners []string
	// DestroyedAt is set for KeyDestroyed.
	DestroyedAt time.Time
}

// IsErased reports whether the list of everything erased has the gap's workspace, key or file, or one of its owners.
func (g Gap) IsErased(list *erasurelist.List) bool {
	isErasedPerson := func(owner string) bool { return list.HasParticipant(g.Workspace, owner) }
	return list.HasWorkspace(g.Workspace) || list.HasKey(g.KeyID) || slices.ContainsFunc(g.Owners, isErasedPerson) ||
		g.File != "" && list.HasFile(g.Workspace, path.Base(g.File))
}

// Take opens every text, every name in a text and every file that the log in dir names. What the log itself corrects,
// takes back or erases is no gap. Take does not read the list of everything erased. No service may run on dir.
//
// The keys of the names in a text are known only once that text opens, so filling a gap can uncover others.
func Take(ctx context.Context, dir string) (Inventory, error) {
	return TakeWithKeys(ctx, dir, filepath.Join(dir, datadir.KeysFolder))
}

// TakeWithKeys is like Take, with the keys of another data folder.
func TakeWithKeys(ctx context.Context, dir, keysDir string) (inventory Inventory, err error) {
	keys, err := people.InspectKeys(keysDir)
	if err != nil {
		return Inventory{}, err
	}
	defer func() { err = errors.Join(err, keys.Close()) }()

	files := attachments.Open(filepath.Join(dir, datadir.FilesFolder), nil)
	var current *workspaceScan
	finishWorkspace := func() {
		if current != nil && err == nil {
			err = current.finish(ctx)
		}
	}

	// Survey reads one log after the other, so only one workspace is in memory.
	_, surveyErr := natsfiles.Survey(filepath.Join(dir, datadir.LogFolder), func(stream string, seq uint64, commit []byte) {
		if workspace := strings.TrimPrefix(stream, "LOG_"); current == nil || current.workspace != workspace {
			finishWorkspace()
			current = newWorkspaceScan(workspace, keys, files, &inventory)
		}
		if err == nil {
			err = current.addCommit(ctx, seq, commit)
		}
	})
	finishWorkspace()

	if err := errors.Join(err, surveyErr); err != nil {
		return Inventory{}, fmt.Errorf("%s: %w", terminal.Text("cli/record-not-opened"), err)
	}
	return inventory, nil
}
