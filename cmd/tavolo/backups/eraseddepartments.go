package backups

import (
	"context"
	"maps"
	"path"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/departmenterasure"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/privacy/erasurelist"
)

// erasureList returns the intact lines of the installation's list of erasures. The start and the checks report damage.
func (l Layout) erasureList() *erasurelist.List {
	list, _ := erasurelist.Read(monitor.ErasureList(l.DirOf(bus.People)))
	return list
}

// omitErased lets a backup continue one that still had an erased department.
func (c checkpoints) omitErased(list *erasurelist.List) {
	maps.DeleteFunc(c, func(workspace string, _ logproof.Checkpoint) bool { return list.HasWorkspace(workspace) })
}

// eraseDepartments removes the erased departments from the extracted backup, and from what the restore says it has.
// It also covers those that the chosen record lacks, because the keys and accounts can be newer.
func (f *filler) eraseDepartments(ctx context.Context) error {
	f.data.info.Logs = maps.Clone(f.data.info.Logs)
	maps.DeleteFunc(f.data.info.Logs, func(workspace string, _ uint64) bool { return f.erased.HasWorkspace(workspace) })

	return departmenterasure.Finish(ctx, f.dir, f.erased.Workspaces())
}

func (lists answerLists) omitErased(list *erasurelist.List) {
	maps.DeleteFunc(lists, func(folder string, _ []backupstore.File) bool { return list.HasWorkspace(path.Dir(folder)) })
}

// hasUnerasedRecord reports whether one of the backups has a department that was not erased since. If none has, a later
// backup without a record has lost nothing.
func (r Restore) hasUnerasedRecord(backups []backupstore.List) bool {
	list, _ := erasurelist.Read(erasurelist.In(r.KeysDir)) // the restore reports a damaged copy
	for _, candidate := range backups {
		for workspace, commits := range candidate.Logs {
			if commits > 0 && !list.HasWorkspace(workspace) {
				return true
			}
		}
	}
	return false
}
