package backups

import (
	"context"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/privacy/publishedcounts"
)

// A count that was published stays published, so neither a backup nor a restore may forget the list of them.

// checkReleases refuses a folder that has lost its list. A restore of its backup would silently begin an empty one.
func (l Layout) checkReleases() error {
	dir := l.DirOf(bus.People)
	if !localfile.Exists(filepath.Join(dir, datadir.KeysPart)) { // the people service runs on another machine
		return nil
	}
	return datadir.CheckReleases(dir, l.NATS != "" || node.HasOutsideLog(dir))
}

// keepReleases adds the list of the data that a restore replaces to the restored one. A list that is lost or damaged
// does not stop the restore, because it may be its reason.
func (r Restore) keepReleases(ctx context.Context, t *terminal.Terminal, stagedDir string) {
	isLost := r.checkReleases() != nil
	for _, dir := range r.Dirs() { // a gateway of version 1 may not have handed its list over yet
		present := filepath.Join(dir, datadir.ReleasesPart)
		err := publishedcounts.Merge(ctx, present, filepath.Join(stagedDir, datadir.ReleasesPart))
		if err != nil || isLost && dir == r.DirOf(bus.People) {
			t.Warn("cli/restore-releases-unreadable", "file", present)
		}
	}
}
