package backups

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/privacy/erasurelist"
)

const erasureListPath = datadir.KeysFolder + "/" + erasurelist.FileName

// copyErasureList reads through and repairs the second copy of the list of erasures. It also tells the people service
// where that copy belongs, so that the service adds each later erasure at once. An empty copy tells a restore that
// nothing was erased.
func (b Backup) copyErasureList(newest string) error {
	dir, copyPath := b.DirOf(bus.People), erasurelist.In(b.KeysDir)
	if dir != b.statusDir() {
		if err := monitor.NoteBackupFolders(dir, b.DataBackupDir, b.KeysDir, newest); err != nil {
			return err
		}
	}

	list, err := erasurelist.Read(monitor.ErasureList(dir))
	saveErr := list.SaveTo(copyPath)
	// On encrypted storage, an interrupted write leaves the file unreadable. The backup just made has the whole list.
	if err == nil && errors.Is(saveErr, syscall.EIO) && os.Remove(copyPath) == nil {
		saveErr = list.SaveTo(copyPath)
	}
	return errors.Join(err, saveErr, localfile.InheritOwner(copyPath, b.KeysDir))
}

// erasures is the union of every copy of the list of erasures that a restore can reach. The first start applies it.
type erasures struct {
	*erasurelist.List
	// damaged has the copies that could not be read in full.
	damaged []string
	// provenAt is the last moment up to which the folder of the newest keys has every erasure. It is zero if that folder
	// has no copy of the list.
	provenAt time.Time
}

func (s *sources) erasureLists() (paths []string) {
	for _, dir := range s.keysDirs {
		paths = append(paths, erasurelist.In(dir))
	}
	return paths
}

// presentErasureLists returns the lists in the destination. An interrupted restore may have moved the newest one aside.
func (r Restore) presentErasureLists() (paths []string) {
	dir := r.DirOf(bus.People)
	if monitor.IsTestCopy(dir) && !r.keepsTestErasures { // what a test has erased still exists in the original
		return nil
	}

	replaced, _ := filepath.Glob(filepath.Join(dir, monitor.ReplacedPrefix+"*"))
	for _, folder := range append(slices.DeleteFunc(replaced, monitor.IsTestCopy), dir) {
		paths = append(paths, monitor.ErasureList(folder))
	}
	return paths
}

// collectErasures also saves the list in the restored folder keysDir.
func (r Restore) collectErasures(s *sources, keysDir string) (erasures, error) {
	e := erasures{List: &erasurelist.List{}}

	for _, path := range append(s.erasureLists(), r.presentErasureLists()...) {
		if e.MergeFile(path) != nil {
			e.damaged = append(e.damaged, path)
		}
	}
	e.provenAt = lastProvenMoment(erasurelist.In(s.keysDir), s.keys[0].info.TakenAt, time.Now())

	// The list only grows, so the newest backup has all of it unless the file was once lost or damaged.
	seen := map[string]bool{}
	for i, keys := range s.keys {
		file, exists := keys.file(erasureListPath)
		if !exists || seen[file.SHA256] {
			continue
		}
		seen[file.SHA256] = true

		content, err := keys.store.Content(file)
		if err == nil {
			err = e.Merge(keys.info.Name, content)
		}
		if err != nil && i == 0 {
			e.damaged = append(e.damaged, keys.info.Name)
		}
	}

	return e, e.SaveTo(erasurelist.In(keysDir))
}

// lastProvenMoment reads only the content of a copy of the list, because copying a folder renews the times of its files.
// Lines are copied in their order, so an intact copy has every erasure before its newest one.
func lastProvenMoment(copyPath string, backedUpAt, now time.Time) time.Time {
	if !localfile.Exists(copyPath) {
		return time.Time{}
	}

	list, err := erasurelist.Read(copyPath)
	if newest := list.NewestTime(); err == nil && newest.After(backedUpAt) && !newest.After(now) {
		return newest
	}
	return backedUpAt
}

// namesAccount is true also if the account was erased in only one workspace, which deletes it unless it has another.
func (e erasures) namesAccount(account string) bool {
	return slices.ContainsFunc(e.People(), func(person erasurelist.Entry) bool { return person.Account == account })
}

func (e erasures) report(t *terminal.Terminal, s *sources) {
	for _, name := range e.damaged {
		t.Warn("cli/restore-list-damaged", "file", name)
	}

	if e.provenAt.IsZero() {
		t.Warn("cli/restore-without-list", "folder", s.keysDir, "time", terminal.Minute(s.keys[0].info.TakenAt))
	} else {
		_ = t.Say("cli/restore-list", "folder", s.keysDir, "time", terminal.Minute(e.provenAt))
	}
}
