package backups

import (
	"context"
	"path/filepath"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/releases"
	"tavolo/services/tavolo/localfile"
	"tavolo/services/tavolo/node"
	"tavolo/services/tavolo/terminal"
)

// A count that was published stays published, so neither a backup nor a restore may forget the list of them.

// checkReleases refuses a folder that has lost its list. A restore of that backup would silently begin an empty one.
func (b Backup) checkReleases() error {
	dir := b.DirOf(bus.People)
	if !localfile.Exists(filepath.Join(dir, datadir.KeysPart)) { // the people service runs on another machine
		return nil
	}
	return datadir.CheckReleases(dir, b.NATS != "" || node.HasOutsideLog(dir))
}

// keepReleases adds the list of the data that a restore replaces to the restored one. A list that cannot be read does
// not stop the restore, because that damage may be its reason.
func (r Restore) keepReleases(ctx context.Context, t *terminal.Terminal, stagedDir string) {
	present := filepath.Join(r.DirOf(bus.People), datadir.ReleasesPart)
	if err := releases.Merge(ctx, present, filepath.Join(stagedDir, datadir.ReleasesPart)); err != nil {
		t.Warn("cli/restore-releases-unreadable", "file", present)
	}
}
