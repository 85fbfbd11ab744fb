package backups

import (
	"context"
	"maps"
	"path"

	"tavolo/internal/storage/erased"
	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/history"
	"tavolo/services/tavolo/departments"
	"tavolo/services/tavolo/monitor"
)

// erasureList returns the intact lines of the installation's list of erasures. The start and the checks report damage.
func (l Layout) erasureList() *erased.List {
	list, _ := erased.Read(monitor.ErasureList(l.DirOf(bus.People)))
	return list
}

// omitErased lets a backup continue one that still had an erased department.
func (c checkpoints) omitErased(list *erased.List) {
	maps.DeleteFunc(c, func(workspace string, _ history.Checkpoint) bool { return list.HasWorkspace(workspace) })
}

// eraseDepartments removes the erased departments from the extracted backup, and from what the restore says it has.
// It also covers those that the chosen record lacks, because the keys and accounts can be newer.
func (f *filler) eraseDepartments(ctx context.Context) error {
	f.data.info.Logs = maps.Clone(f.data.info.Logs)
	maps.DeleteFunc(f.data.info.Logs, func(workspace string, _ uint64) bool { return f.erased.HasWorkspace(workspace) })

	return departments.Finish(ctx, f.dir, f.erased.Workspaces())
}

func (lists answerLists) omitErased(list *erased.List) {
	maps.DeleteFunc(lists, func(folder string, _ []backup.File) bool { return list.HasWorkspace(path.Dir(folder)) })
}

// hasUnerasedRecord reports whether one of the backups has a department that was not erased since. If none has, a later
// backup without a record has lost nothing.
func (r Restore) hasUnerasedRecord(backups []backup.List) bool {
	list, _ := erased.Read(erased.In(r.KeysDir)) // the restore reports a damaged copy
	for _, candidate := range backups {
		for workspace, commits := range candidate.Logs {
			if commits > 0 && !list.HasWorkspace(workspace) {
				return true
			}
		}
	}
	return false
}
