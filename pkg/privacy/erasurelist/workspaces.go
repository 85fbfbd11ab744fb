package erasurelist

import "tavolo/pkg/domain/decider"

// Workspace is the kind of a department that the operator has erased. Its ID is the workspace, and it is never undone.
const Workspace Kind = "workspace"

// HasWorkspace reports whether a whole department was erased.
func (l *List) HasWorkspace(workspace string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()

	_, isListed := l.latest[Withdrawal(Workspace, workspace).subject()]
	return isListed
}

// Workspaces returns the ids of the erased departments.
func (l *List) Workspaces() (workspaces []string) {
	for _, entry := range l.Latest(Workspace) {
		workspaces = append(workspaces, entry.IDs[0])
	}
	return workspaces
}

// CheckWorkspace refuses the id of an erased department. The id cannot be used again, because the next start or
// restore would erase the new department too, and because readers of feeds know entries by that id.
func (l *List) CheckWorkspace(workspace string) error {
	if l.HasWorkspace(workspace) {
		return decider.Refuse("workspace/erased", "workspace", workspace)
	}
	return nil
}
