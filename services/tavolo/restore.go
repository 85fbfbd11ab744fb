package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/erase"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/ballots"
	"tavolo/services/people"
)

// restoreCmd restores a backup into an empty folder. The record comes from the chosen backup. The keys always come
// from the newest one, so that people who were forgotten since then stay forgotten.
type restoreCmd struct {
	From           string `help:"Folder with backups of the record, as --to of tavolo backup." required:"" type:"path"`
	KeysFrom       string `name:"keys-from" help:"Folder with backups of the keys, as --keys-to." required:"" type:"path"`
	Data           string `help:"Data folder to make. It must be empty or missing." default:"./tavolo-data" type:"path"`
	Backup         string `help:"Name of the backup, such as 20261220T081200Z. Default: the newest." placeholder:"NAME"`
	WithoutAnswers bool   `name:"without-answers" help:"Leave out the answers to open questionnaires without names, if the backup is too old for them."`
	Drill          bool   `help:"Only prove that the backup can be restored: into a temporary folder. Nothing else is touched."`
}

// restorePrefix is the prefix of folders in which a restore is in progress.
const restorePrefix = ".restoring-"

func (c *restoreCmd) Run(ctx context.Context, t *terminal) (err error) {
	defer func() { err = explainPermission(err, c.From, c.KeysFrom, c.Data) }()

	record, keys := backup.Read(c.From), backup.Read(c.KeysFrom)
	l, sealed, err := c.selectBackups(record, keys)
	if err != nil {
		return err
	}

	if c.WithoutAnswers {
		l.Files = slices.DeleteFunc(l.Files, func(f backup.File) bool { return strings.HasPrefix(f.Path, datadir.AnswersFolder+"/") })
	}
	if c.Drill {
		return c.drill(ctx, t, record, keys, l, sealed)
	}
	if err := prepareFolder(c.Data); err != nil {
		return err
	}

	folder, err := os.MkdirTemp(c.Data, restorePrefix)
	if err != nil {
		return err
	}
	defer removeRestored(folder)

	if err := restoreInto(record, keys, l, sealed, folder); err != nil {
		return err
	}
	if err := chownToOwner(c.Data, folder); err != nil {
		return err
	}

	parts, err := os.ReadDir(folder)
	if err != nil {
		return err
	}

	// The log last: without it a start does not take the folder for complete.
	slices.SortFunc(parts, func(a, b fs.DirEntry) int {
		return int(oneIf(a.Name() == datadir.LogFolder)) - int(oneIf(b.Name() == datadir.LogFolder))
	})

	for _, part := range parts {
		if err := os.Rename(filepath.Join(folder, part.Name()), filepath.Join(c.Data, part.Name())); err != nil {
			return err
		}
	}

	_, _ = say(
		t.out, "Restored the backup of %s into %s: %s of %s.\n", formatMinute(l.TakenAt), c.Data,
		count(countCommits(l), "commit"), count(len(l.Logs), "workspace"),
	)
	accept := ""

	if last, err := history.ReadLast(filepath.Join(c.Data, datadir.CheckpointsFolder)); err != nil {
		return err
	} else if last != nil {
		for ws, signed := range last.Of {
			if signed.Size > l.Logs[ws] { // only the operator can accept this loss
				accept = " --accept-lost-log"
			}
		}
	}

	_, err = say(
		t.out, "What was recorded after that moment is not in it. Start with `tavolo serve --data %s`.\n",
		datadir.ShellQuote(c.Data)+accept,
	)

	return err
}

func oneIf(is bool) uint8 {
	if is {
		return 1
	}
	return 0
}

func formatMinute(at time.Time) string { return at.Local().Format("2006-01-02 15:04") }

func countCommits(l backup.List) (n int) {
	for _, last := range l.Logs {
		n += int(last)
	}
	return n
}

// selectBackups returns the selected backup of the record, and the newest backup of the keys.
func (c *restoreCmd) selectBackups(record, keys *backup.Store) (l, sealed backup.List, err error) {
	all, err := record.Lists()
	if err != nil {
		return l, sealed, err
	}

	if len(all) == 0 {
		return l, sealed, decider.Refuse("backup/none", "folder", c.From)
	}

	l = all[0]
	if c.Backup != "" {
		at := slices.IndexFunc(all, func(l backup.List) bool { return l.Name == c.Backup })
		if at < 0 {
			var names []string
			for _, l := range all {
				names = append(names, l.Name)
			}
			return l, sealed, refuse("tavolo: there is no backup %q in %s. These there are: %s.", c.Backup, c.From, strings.Join(names, ", "))
		}
		l = all[at]
	}

	locked, err := keys.Lists()
	if err != nil {
		return l, sealed, err
	}

	if len(locked) == 0 {
		return l, sealed, decider.Refuse("backup/none", "folder", c.KeysFrom)
	}
	if locked[0].Name < l.Name {
		return l, sealed, decider.Refuse("backup/keys-older", "folder", c.KeysFrom, "keys", locked[0].Name, "backup", l.Name)
	}

	return l, locked[0], nil
}

// prepareFolder creates the folder if needed, and removes what a killed restore left there. It refuses a folder that
// has anything else in it but the last checkpoints, which show what the backup lacks.
func prepareFolder(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	for _, e := range entries {
		switch {
		case strings.HasPrefix(e.Name(), restorePrefix):
			if err := removeRestored(filepath.Join(dir, e.Name())); err != nil {
				return err
			}
		case e.Name() != datadir.CheckpointsFolder && e.Name() != "lost+found": // lost+found exists on a separate disk
			return decider.Refuse("backup/folder-not-empty", "folder", dir)
		}
	}

	return nil
}

// removeRestored removes a folder that restoreInto filled, and overwrites its keys.
func removeRestored(folder string) error {
	return errors.Join(erase.RemoveAll(filepath.Join(folder, datadir.KeysFolder)), os.RemoveAll(folder))
}

// restoreInto restores both halves. It writes a manifest that makes the next start check the folder against the
// backup.
func restoreInto(record, keys *backup.Store, l, sealed backup.List, to string) error {
	if err := errors.Join(record.Restore(l, to), keys.Restore(sealed, to)); err != nil {
		return err
	}

	if hasNameKeys(sealed) { // the keys can be much newer than the answers
		kek, err := people.KEK(filepath.Join(to, datadir.KeysFolder))
		if err != nil {
			return err
		}
		if err := ballots.CheckAnswers(filepath.Join(to, datadir.AnswersFolder), kek); err != nil {
			return err
		}
	}

	path := filepath.Join(to, datadir.LogFolder, datadir.ManifestFile)
	m := datadir.Manifest{Stopped: true, Logs: l.Logs, Parts: datadir.ExistingParts(to)}
	if was := datadir.ReadManifest(path); was != nil {
		m.Unreadable = was.Unreadable
	}
	if len(l.Logs) == 0 {
		return nil
	}
	if err := m.Write(path); err != nil {
		return err
	}

	there, err := datadir.Survey(to, people.HasSealed)
	if err == nil {
		_, err = there.Verify(to, &m, datadir.AcceptedLosses{LostKeys: !hasNameKeys(sealed)})
	}

	return err
}

// hasNameKeys reports whether a backup has the keys of names and texts. With separate services, only the folder of
// people has them.
func hasNameKeys(sealed backup.List) bool {
	return slices.ContainsFunc(sealed.Files, func(f backup.File) bool { return f.Path == datadir.KeysPart })
}

// chownToOwner gives the files that root restored to the owner of the data folder.
func chownToOwner(data, folder string) error {
	uid := datadir.Owner(data)
	if os.Geteuid() != 0 || uid <= 0 {
		return nil
	}

	return filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = os.Lchown(path, uid, -1)
		}
		return err
	})
}

const (
	drillPrefix = ".drill-"
	// maxDrill is the age from which the folder of a drill belongs to one that was killed.
	maxDrill = 24 * time.Hour
)

// drillFolder creates a folder for a drill in the data folder, because the service's user can write only there. Without
// data, as on another machine, it is beside. It removes what killed drills left, since that contains keys.
func drillFolder(data string) (string, error) {
	parent := data
	if _, err := os.Stat(data); errors.Is(err, fs.ErrNotExist) {
		parent = filepath.Dir(data)
	}

	left, err := filepath.Glob(filepath.Join(parent, drillPrefix+"*"))
	if err != nil {
		return "", err
	}

	for _, folder := range left {
		if info, err := os.Stat(folder); err == nil && time.Since(info.ModTime()) > maxDrill {
			if err := removeRestored(folder); err != nil {
				return "", err
			}
		}
	}

	return os.MkdirTemp(parent, drillPrefix)
}

// drill restores into a temporary folder, opens the copy as a start would, reads all of it and removes it. It does not
// start the services that contact other machines.
func (c *restoreCmd) drill(ctx context.Context, t *terminal, record, keys *backup.Store, l, sealed backup.List) (err error) {
	folder, err := drillFolder(c.Data)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeRestored(folder)) }()

	began := time.Now()
	if err := restoreInto(record, keys, l, sealed, folder); err != nil {
		return err
	}

	services := queryServices
	if !hasNameKeys(sealed) { // without names, as the record is in the backup of a gateway of its own
		services = []string{bus.Ledger, bus.Views}
	}

	h, err := startNode(ctx, nodeOptions{Dir: folder, Services: services, Logger: errorLogger(t.err)})
	if err != nil {
		return err
	}

	nc, err := h.dial(bus.Operator)
	if err == nil { // the views respond after they have read everything
		_, err = natsQueries{nc}.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
			Level: apiv1.LedgerLevel_LEDGER_LEVEL_NATION, Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
	}

	if err = errors.Join(err, h.close()); err != nil {
		return err
	}

	// A drill on another machine has no data folder to note it in.
	if _, there := os.Stat(filepath.Join(c.Data, datadir.KeysFolder)); there == nil {
		if err := writeTimeNote(c.Data, drillNote, began.UTC()); err != nil {
			_, _ = say(t.err, "tavolo: the backup is good; that it was tried could not be noted for the status page: %v\n", err)
		}
	}

	_, err = say(
		t.out, "The backup of %s can be restored: %s of %s, read in %d seconds. Nothing was changed.\n",
		formatMinute(l.TakenAt), count(countCommits(l), "commit"), count(len(l.Logs), "workspace"),
		int(time.Since(began).Seconds()+1),
	)

	return err
}
