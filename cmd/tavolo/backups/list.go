package backups

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
)

// List prints the backups of the record, newest first, with their day, their content and their last drill.
func (r Restore) List(t *terminal.Terminal) error {
	_, err := r.printList(t)
	return explainFileError(err, r.DataBackupDir)
}

func (r Restore) printList(t *terminal.Terminal) ([]backupstore.List, error) {
	store := backupstore.Read(r.DataBackupDir)
	lists, damaged, err := store.ReadableLists()
	if err != nil {
		return nil, err
	}
	if len(lists)+len(damaged) == 0 {
		return nil, decider.Refuse("backup/none", "folder", r.DataBackupDir)
	}
	if lists, err = backupsOfKind(r.DataBackupDir, lists, kindData); err != nil {
		return nil, err
	}

	table := terminal.NewTable(t.Out)
	_, _ = fmt.Fprintln(table, "\t"+terminal.Text("cli/backups-heading"))
	for i, list := range lists {
		_, _ = fmt.Fprintf(table, "%d\t%s\t%s\t%s\t%s\n",
			i+1, list.Name, terminal.Minute(list.TakenAt), describeContent(list), describeDrill(store.LastDrill(list.Name)))
	}
	for _, name := range damaged {
		_, _ = fmt.Fprintf(table, "\t%s\t\t%s\t\n", name, terminal.Text("cli/backups-unreadable"))
	}

	return lists, table.Flush()
}

func describeContent(list backupstore.List) string {
	commits, workspaces := (&archive{info: list}).countsAsText()
	size := megabytes(list.Size())
	switch {
	case list.Commits() == 0:
		return terminal.Text("cli/backups-no-record", "size", size)
	case list.NewLine:
		return terminal.Text("cli/backups-content-new-line", "commits", commits, "workspaces", workspaces, "size", size)
	}
	return terminal.Text("cli/backups-content", "commits", commits, "workspaces", workspaces, "size", size)
}

func describeDrill(drill backupstore.Drill) string {
	switch {
	case drill.At.IsZero():
		return terminal.Text("cli/backups-drill-none")
	case drill.Passed:
		return terminal.Text("cli/backups-drill-passed", "time", terminal.Minute(drill.At))
	}
	return terminal.Text("cli/backups-drill-failed", "time", terminal.Minute(drill.At))
}

func (r *Restore) askForBackup(ctx context.Context, t *terminal.Terminal) error {
	if err := askForFolder(ctx, t, &r.DataBackupDir, "cli/restore-ask-record-folder"); err != nil {
		return err
	}
	if err := askForFolder(ctx, t, &r.KeysDir, "cli/restore-ask-keys-folder"); err != nil || r.Name != "" {
		return err
	}

	lists, err := r.printList(t)
	for err == nil && len(lists) > 0 {
		var answer string
		if answer, err = t.Ask(ctx, "cli/restore-ask-backup"); answer == "" {
			break
		}

		if number, _ := strconv.Atoi(answer); number >= 1 && number <= len(lists) {
			answer = lists[number-1].Name
		}
		if indexByName(lists, answer) >= 0 {
			r.Name = answer
			break
		}
		_ = t.Say("cli/restore-no-such-number")
	}
	return err
}

func askForFolder(ctx context.Context, t *terminal.Terminal, dir *string, question string) error {
	for {
		if names, err := backupstore.Read(*dir).Names(); len(names) > 0 || err != nil {
			return err
		}

		_ = t.Say("cli/restore-none-here", "folder", *dir)
		answer, err := t.Ask(ctx, question)
		if err == nil && answer != "" {
			*dir, err = filepath.Abs(answer)
		}
		if err != nil {
			return err
		}
	}
}
