package node

import (
	"context"

	"tavolo/cmd/tavolo/departmenterasure"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/privacy/erasurelist"
)

func (o Options) erasesDepartments() bool { return o.embedsNATS() && !o.Temporary }

// finishErasedDepartments completes the erasures that were interrupted, or that a copy of older files has undone.
func (o Options) finishErasedDepartments(ctx context.Context) error {
	if !o.erasesDepartments() {
		return nil
	}

	list, err := erasurelist.Read(monitor.ErasureList(o.Dir))
	if err != nil { // the people service repairs the list, or refuses it
		return nil
	}

	unfinished := departmenterasure.Unfinished(o.Dir, list)
	for _, workspace := range unfinished {
		o.Logger.Info("serve: completing the erasure of a department", "workspace", workspace)
	}
	return departmenterasure.Finish(ctx, o.Dir, unfinished)
}

// checkErasedDepartments ends a start that has learnt of an erased department from a copy of the list of erasures. The
// people service has saved that entry, so Start begins again, and erases the department before it opens any store.
func (n *Node) checkErasedDepartments() error {
	if !n.options.erasesDepartments() {
		return nil
	}

	list := n.people.Erased().List
	if unfinished := departmenterasure.Unfinished(n.options.Dir, list); len(unfinished) > 0 {
		return unfinishedErasureError{list.CheckWorkspace(unfinished[0])}
	}
	return nil
}

type unfinishedErasureError struct{ error }

// checkNewWorkspace refuses the id of an erased department. A ledger in a process of its own has no list, but the people
// service still refuses every name and text for that id.
func (n *Node) checkNewWorkspace(workspace string) error {
	if n.people == nil {
		return nil
	}
	return n.people.Erased().CheckWorkspace(workspace)
}
