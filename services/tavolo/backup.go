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

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/natsfiles"
	"tavolo/pkg/sqlite"
)

// backupCmd copies a data folder while Tavolo uses it. It copies the keys last, so that they are never older than the
// record that they decrypt:
//
//	feeds, published figures, answers without names, … ──► the log, up to its last whole commits ──► photos and PDFs ──► (other folder) keys and accounts
type backupCmd struct {
	Data   string `help:"Data folder, of a running or a stopped Tavolo." default:"./tavolo-data" type:"path"`
	To     string `help:"Folder for the record. Each backup adds only what is new." required:"" type:"path"`
	KeysTo string `name:"keys-to" help:"Folder for the keys of names and texts, on another disk or machine: who has both can read everything." required:"" type:"path"`
	Keep   int    `help:"How many backups to keep; older ones are removed. 0: all." default:"0"`

	NATS        string `name:"nats" help:"Address of the outside NATS server that has the log. It keeps running." placeholder:"URL"`
	NATSSecrets string `name:"nats-secrets" help:"File with the password of the user operator on that server." type:"path"`
}

// excludedFromBackup are entries that backups leave out, because a start creates them again. No backup may have the
// keys of open secret votes (datadir.BallotsFolder): together with the ballots they would reveal how each participant voted. A vote
// that is open when its disk is lost is annulled. The last checkpoints stay out because they must show what a restored
// record lacks.
var excludedFromBackup = []string{
	"views", datadir.BallotsFolder, datadir.CheckpointsFolder, "releases.db-wal", "releases.db-shm",
	datadir.OperatorTokenFile, datadir.MetricsTokenFile, "lock", datadir.ReserveFile,
}

func (c *backupCmd) Run(ctx context.Context, t *terminal) (err error) {
	if !hasData(c.Data) {
		return refuse("tavolo: there is nothing in %s. Name the data folder with --data DIR.", c.Data)
	}
	if foldersOverlap(c.To, c.KeysTo) || foldersOverlap(c.Data, c.To) || foldersOverlap(c.Data, c.KeysTo) {
		return decider.Refuse("backup/same-place", "folder", c.To, "keys", c.KeysTo)
	}
	defer func() {
		if err = explainPermission(err, c.To, c.KeysTo, c.Data); err != nil && decider.CodeOf(err) != "backup/in-use" {
			if noted := writeTimeNote(c.Data, backupFailedNote, time.Now()); noted != nil {
				_, _ = say(t.err, "tavolo: the failed backup could not be noted for the status page: %v\n", noted)
			}
		}
	}()
	defer shareWithService(c.Data, c.To, &err)()
	defer shareWithService(c.Data, c.KeysTo, &err)()

	record, err := backup.Make(c.To)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, record.Close()) }()

	keys, err := backup.Make(c.KeysTo)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, keys.Close()) }()

	report, finished := c.progress(t)
	record.Added, keys.Added, keys.Erase = report, report, true
	began := time.Now().UTC()
	l := backup.List{Name: backup.Name(began), TakenAt: began}

	for _, part := range datadir.Entries {
		if part == datadir.LogFolder || part == datadir.KeysFolder || part == datadir.FilesFolder ||
			slices.Contains(excludedFromBackup, part) {
			continue
		}
		if err := copyPart(ctx, record, &l, c.Data, part); err != nil {
			return err
		}
	}

	l.Logs, err = c.copyLogs(ctx, func(path string, content []byte) error {
		f, err := record.AddBytes(filepath.Join(datadir.LogFolder, path), content)
		l.Files = append(l.Files, f)
		return err
	})
	if err != nil {
		return err
	}

	if err := copyPart(ctx, record, &l, c.Data, filepath.Join(datadir.LogFolder, datadir.ManifestFile)); err != nil {
		return err
	}

	// Copy the photos after the record: a photo is stored before the record names it.
	if err := copyPart(ctx, record, &l, c.Data, datadir.FilesFolder); err != nil {
		return err
	}

	sealed := backup.List{Name: l.Name, TakenAt: began}
	if err := copyKeys(ctx, keys, &sealed, c.Data); err != nil {
		return err
	}

	// The record last, so that it never exists without its keys.
	if err := errors.Join(keys.Finish(sealed), record.Finish(l)); err != nil {
		return err
	}

	finished()
	size, added := megabytes(l.Size()+sealed.Size()), megabytes(record.Written+keys.Written)
	if c.hasLog() {
		if err := writeTimeNote(c.Data, backupNote, began); err != nil {
			_, _ = say(t.err, "tavolo: the backup is made; that it was could not be noted for the status page: %v\n", err)
		}
		_, _ = say(t.out, "Backup %s: %s of %s, %d MB, of which %d MB are new.\n", l.Name,
			count(countCommits(l), "commit"), count(len(l.Logs), "workspace"), size, added)
	} else {
		_, _ = say(t.out, "Backup %s, without the record: %d MB, of which %d MB are new.\n", l.Name, size, added)
		_, _ = say(t.out, "The record is on an outside NATS server. To include it, add --nats URL --nats-secrets FILE.\n")
	}

	if c.Keep > 0 {
		removed, err := record.Prune(c.Keep)
		if _, keysErr := keys.Prune(c.Keep); err != nil || keysErr != nil {
			return errors.Join(err, keysErr)
		}
		if removed > 0 {
			_, _ = say(t.out, "Older backups removed: %d.\n", removed)
		}
	}

	return nil
}

// copyLogs copies the log from the data folder, or from the outside server that has it.
func (c *backupCmd) copyLogs(
	ctx context.Context, put func(path string, content []byte) error,
) (map[string]uint64, error) {
	if c.NATS == "" {
		return natsfiles.CopyLogs(filepath.Join(c.Data, datadir.LogFolder), put)
	}

	secrets, err := readSecrets(c.NATSSecrets)
	if err != nil {
		return nil, err
	}

	nc, err := bus.DialCluster(c.NATS, bus.Operator, secrets[bus.Operator], secrets[bus.CA])
	if err != nil {
		return nil, err
	}
	defer nc.Close()

	log, err := eventlog.New(nc)
	if err != nil {
		return nil, err
	}

	return log.Copy(ctx, put)
}

// hasLog reports whether the backup includes the record. A folder of separate services has no log of its own.
func (c *backupCmd) hasLog() bool {
	_, err := os.Stat(filepath.Join(c.Data, datadir.LogFolder, "jetstream"))
	return err == nil || c.NATS != ""
}

// hasData reports whether a folder has anything that a backup can copy.
func hasData(dir string) bool {
	return slices.ContainsFunc(datadir.Entries, func(part string) bool {
		_, err := os.Stat(filepath.Join(dir, part))
		return err == nil && !slices.Contains(excludedFromBackup, part)
	})
}

// progress shows a progress bar on a terminal and nothing in a log file. Files that are added meanwhile may exceed
// the total.
func (c *backupCmd) progress(t *terminal) (added func(backup.File), finished func()) {
	f, ok := t.err.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return nil, func() {}
	}

	whole := int64(1)
	for _, part := range datadir.Entries {
		if slices.Contains(excludedFromBackup, part) {
			continue
		}

		root, err := filepath.EvalSymlinks(filepath.Join(c.Data, part))
		if err != nil {
			continue
		}

		_ = filepath.WalkDir(root, func(_ string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() {
				if info, err := d.Info(); err == nil {
					whole += info.Size()
				}
			}
			return nil // the total is an estimate
		})
	}

	bar := progressbar.NewOptions64(whole, progressbar.OptionSetWriter(t.err), progressbar.OptionSetDescription("backup"), progressbar.OptionShowBytes(true), progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond))
	return func(f backup.File) { _ = bar.Set64(min(whole, bar.State().CurrentNum+f.Size)) }, func() { _ = bar.Finish() }
}

func megabytes(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }

// foldersOverlap reports whether two folders are the same, or one lies in the other.
func foldersOverlap(a, b string) bool {
	within := func(a, b string) bool {
		below, err := filepath.Rel(a, b)
		return err == nil && (below == "." || filepath.IsLocal(below))
	}
	a, b = resolvePath(a), resolvePath(b)
	return within(a, b) || within(b, a)
}

// resolvePath resolves the links in the part of a path that exists.
func resolvePath(path string) string {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolvePath(parent), filepath.Base(path))
	}
	return path
}

// copyKeys adds the databases before the KEK, and the earlier KEKs last. So the backup has every KEK that its databases
// need, even if the KEK changes meanwhile.
func copyKeys(ctx context.Context, to *backup.Store, l *backup.List, data string) error {
	if err := copyPart(ctx, to, l, data, datadir.KeysFolder); err != nil {
		return err
	}
	if err := copyPart(ctx, to, l, data, datadir.KEKFile); err != nil {
		return err
	}

	retired, err := filepath.Glob(filepath.Join(data, datadir.KEKFile+"-*"))
	for _, path := range retired {
		err = errors.Join(err, copyPart(ctx, to, l, data, filepath.Join(datadir.KeysFolder, filepath.Base(path))))
	}

	return err
}

// copyPart adds a file, or all files of a folder. Of a database it copies the last commit, even during a write.
func copyPart(ctx context.Context, to *backup.Store, l *backup.List, data, part string) error {
	root, err := filepath.EvalSymlinks(filepath.Join(data, part)) // the part may be a link to another disk
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	if err != nil {
		return err
	}

	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if part == datadir.AnswersFolder && errors.Is(err, fs.ErrNotExist) { // the questionnaire closed meanwhile
			return nil
		}
		if err != nil {
			return err
		}
		if !d.Type().IsRegular() || strings.HasSuffix(path, "-wal") || strings.HasSuffix(path, "-shm") {
			return nil
		}
		if part == datadir.KeysFolder && strings.HasPrefix(d.Name(), filepath.Base(datadir.KEKFile)) { // see copyKeys
			return nil
		}

		below, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}

		f, err := to.Add(filepath.Join(part, below), func(copied string) error {
			if filepath.Ext(path) == ".db" {
				return sqlite.Copy(ctx, path, copied)
			}
			content, err := os.ReadFile(path) // keys, and documents of a few megabytes
			if err != nil {
				return err
			}
			return os.WriteFile(copied, content, 0o600)
		})
		// the document or the answers were deleted meanwhile
		if (part == datadir.FilesFolder || part == datadir.AnswersFolder) && errors.Is(err, fs.ErrNotExist) {
			return nil
		}

		l.Files = append(l.Files, f)
		return err
	})
}
