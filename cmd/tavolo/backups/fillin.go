package backups

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/shred"
	"tavolo/services/people"
)

// filler extracts a backup with the newest keys and accounts, and takes from other backups what the record needs and
// they lack. It never takes what was erased.
type filler struct {
	*sources
	dir string
	// base is the backup of the keys that was extracted: the newest, unless that is damaged.
	base   *archive
	later  laterChanges
	erased erasures
	// answers has those of the chosen backup, also if they were not extracted.
	answers answerLists

	// texts, files and accounts count what other backups have given, and lost what none has.
	texts, files, accounts, lost int
	endedSeats                   int
}

// extractAndFillIn writes a whole data folder into dir.
func (r Restore) extractAndFillIn(ctx context.Context, s *sources, dir string) (f *filler, err error) {
	f = &filler{sources: s, dir: dir, base: s.keys[0]}
	if !f.base.hasDecryptionKeys() {
		return f, extract(s.data, f.base, dir)
	}

	if err := s.data.store.Restore(s.data.info, dir); err != nil {
		return nil, err
	}
	if err := f.extractKeys(); err != nil {
		return nil, err
	}
	if f.erased, err = r.collectErasures(s, f.keysFolder()); err != nil {
		return nil, err
	}

	f.later = readLaterChanges(s)
	if err := people.DestroyKeys(ctx, f.keysFolder(), f.later.erasedKeyIDs()); err != nil {
		return nil, err
	}
	if err := f.fillInAccounts(ctx); err != nil {
		return nil, err
	}
	if err := f.eraseDepartments(ctx); err != nil {
		return nil, err
	}
	if err := checkExtracted(s.data, f.base, dir); err != nil {
		return nil, err
	}
	return f, f.fillInTextsAndFiles(ctx)
}

func (f *filler) keysFolder() string { return filepath.Join(f.dir, datadir.KeysFolder) }

// isDamage tells a fault of one backup, for which another can stand in, from a failure such as a full disk.
func isDamage(err error) bool {
	code := decider.CodeOf(err)
	return code != "" && code != "sqlite/no-room"
}

// extractKeys extracts the newest key store that opens and is not older than the record. The accounts and the list of
// everything erased follow later, because other backups can make up for them.
func (f *filler) extractKeys() (firstErr error) {
	for i, keys := range f.keys {
		if i > 0 && (isBefore(keys.info, f.data.info) || !keys.hasDecryptionKeys()) {
			continue
		}

		leftOut := []string{datadir.AccountsPart, erasureListPath, datadir.KEKFile}
		err := keys.restoreOnly(f.dir, func(path string) bool { return !slices.Contains(leftOut, path) })
		if err == nil {
			err = f.extractKEK(f.keys[i:])
		}
		if !isDamage(err) {
			f.base = keys
			return err
		}

		firstErr = cmp.Or(firstErr, err)
		if err := shred.RemoveAll(f.keysFolder()); err != nil {
			return err
		}
	}
	return firstErr
}

// extractKEK extracts the first key-encryption key that opens the key store. It stays the same for a month, so an older
// backup can stand in for a damaged one.
func (f *filler) extractKEK(candidates []*archive) (firstErr error) {
	tried := map[string]bool{}
	for _, keys := range candidates {
		if tried[keys.checksum(datadir.KEKFile)] {
			continue
		}
		tried[keys.checksum(datadir.KEKFile)] = true

		err := keys.restoreOnly(f.dir, func(path string) bool { return path == datadir.KEKFile })
		if err == nil {
			err = checkKeys(f.keysFolder())
		}
		if !isDamage(err) {
			return err
		}

		firstErr = cmp.Or(firstErr, err)
		if err := shred.RemoveAll(filepath.Join(f.dir, datadir.KEKFile)); err != nil {
			return err
		}
	}
	return firstErr
}

func checkKeys(dir string) error {
	keys, err := people.InspectKeys(dir)
	if err != nil {
		return err
	}
	return keys.Close()
}

// withOtherKeys calls use for each other backup that has a different version of the database part, newest first, until
// use returns true. The folder has that database and its key-encryption keys. Damaged backups are skipped.
func (f *filler) withOtherKeys(part string, use func(keysDir string) (isDone bool, err error)) error {
	seen := map[string]bool{"": true, f.base.checksum(part): true}
	isNeeded := func(path string) bool { return path == part || strings.HasPrefix(path, datadir.KEKFile) }
	dir := filepath.Join(f.dir, "other")

	for _, keys := range f.keys {
		if seen[keys.checksum(part)] {
			continue
		}

		isDone, err := false, keys.restoreOnly(dir, isNeeded)
		if err == nil {
			isDone, err = use(filepath.Join(dir, datadir.KeysFolder))
		}
		if isDamage(err) {
			err = nil
		} else {
			seen[keys.checksum(part)] = true
		}
		if err := errors.Join(err, removeRestored(dir)); err != nil || isDone {
			return err
		}
	}
	return nil
}

func (f *filler) fillInAccounts(ctx context.Context) error {
	path := filepath.Join(f.dir, datadir.AccountsPart)
	damage := f.base.restoreOnly(f.dir, func(path string) bool { return path == datadir.AccountsPart })
	if damage == nil && f.base.has(datadir.AccountsPart) {
		damage = people.CheckAccounts(ctx, f.keysFolder())
	}
	if damage != nil && !isDamage(damage) {
		return damage
	}
	if damage != nil {
		if err := shred.RemoveAll(path); err != nil {
			return err
		}
	}

	isErased := func(account, workspace, participant string) bool {
		return f.erased.namesAccount(account) || f.isErasedPerson(workspace, participant)
	}
	err := f.withOtherKeys(datadir.AccountsPart, func(otherDir string) (bool, error) {
		accounts, values, err := people.FillInAccounts(ctx, f.keysFolder(), otherDir, isErased)
		if err == nil {
			f.accounts, f.texts, damage = f.accounts+accounts, f.texts+values, nil
		}
		return false, err
	})
	return cmp.Or(err, damage)
}

func (f *filler) isErasedPerson(workspace, participant string) bool {
	return f.erased.HasParticipant(workspace, participant) || f.later.erasedPeople[[2]string{workspace, participant}]
}

func (f *filler) isErased(gap inventory.Gap) bool {
	isErasedPerson := func(owner string) bool { return f.isErasedPerson(gap.Workspace, owner) }
	return gap.IsErased(f.erased.List) || f.later.erasedKeys[string(gap.KeyID)] ||
		slices.ContainsFunc(gap.Owners, isErasedPerson)
}

// fillInTextsAndFiles works in rounds, because the keys of a text's names and of a file show only once the text opens.
func (f *filler) fillInTextsAndFiles(ctx context.Context) error {
	soughtKeys, erasedKeys, triedVersions := map[string]bool{}, map[string]bool{}, map[backupstore.File]bool{}
	replacedFiles := map[string]bool{}

	for hasChanged := true; hasChanged; {
		gaps, err := f.findGaps(ctx)
		if err != nil {
			return err
		}
		gaps = slices.DeleteFunc(gaps, func(gap inventory.Gap) bool { return erasedKeys[string(gap.KeyID)] })

		var keyIDs [][]byte
		hasChanged, f.lost = false, len(gaps)
		for _, gap := range gaps {
			if gap.Cause != inventory.FileMissing && gap.Cause != inventory.FileDamaged {
				if !soughtKeys[string(gap.KeyID)] {
					keyIDs, soughtKeys[string(gap.KeyID)] = append(keyIDs, gap.KeyID), true
				}
				continue
			}

			isReplaced, err := f.tryOtherVersion(gap.File, triedVersions)
			if err != nil {
				return err
			}
			if isReplaced {
				replacedFiles[gap.File], hasChanged = true, true
			} else {
				delete(replacedFiles, gap.File)
			}
		}

		filled, err := f.fillInKeys(ctx, keyIDs, erasedKeys)
		if err != nil {
			return err
		}
		f.texts, f.files, hasChanged = f.texts+filled, len(replacedFiles), hasChanged || filled > 0
	}
	return nil
}

// findGaps returns what the record needs, does not open, and was not erased.
func (f *filler) findGaps(ctx context.Context) (gaps []inventory.Gap, err error) {
	if f.data.info.Commits() == 0 {
		return nil, nil
	}

	found, err := inventory.Take(ctx, f.dir)
	if err != nil || len(found.Gaps) == 0 {
		return nil, err
	}
	keys, err := people.InspectKeys(f.keysFolder())
	if err != nil {
		return nil, err
	}

	isListed := func(key string) bool { return f.erased.HasKey([]byte(key)) }
	isDestroyed := func(key string) bool {
		at, readErr := keys.DestroyedAt(ctx, []byte(key))
		err = cmp.Or(err, readErr)
		return !at.IsZero()
	}
	gaps = slices.DeleteFunc(found.Gaps, func(gap inventory.Gap) bool {
		key := string(gap.KeyID)
		if f.isErased(gap) {
			return true
		}

		wasDestroyed := gap.Cause == inventory.KeyDestroyed || len(f.later.successors[key]) > 0
		return wasDestroyed && !f.later.isOnlyCorrected(key, isListed, isDestroyed)
	})
	return gaps, errors.Join(err, keys.Close())
}

// fillInKeys takes each key from the newest backup that has it intact. If a backup before that one has destroyed the key
// without a correction, an earlier version erased it, and fillInKeys adds it to erased instead.
func (f *filler) fillInKeys(ctx context.Context, ids [][]byte, erased map[string]bool) (count int, err error) {
	if len(ids) == 0 {
		return 0, nil
	}

	err = f.withOtherKeys(datadir.KeysPart, func(otherDir string) (isDone bool, err error) {
		filled, destroyed, err := people.FillInKeys(ctx, f.keysFolder(), otherDir, ids)
		if err != nil {
			return false, err
		}

		isSettled := map[string]bool{}
		for _, id := range filled {
			isSettled[string(id)] = true
		}
		for _, id := range destroyed {
			if len(f.later.successors[string(id)]) == 0 {
				isSettled[string(id)], erased[string(id)], f.lost = true, true, f.lost-1
			}
		}

		count += len(filled)
		ids = slices.DeleteFunc(ids, func(id []byte) bool { return isSettled[string(id)] })
		return len(ids) == 0, nil
	})
	return count, err
}

// tryOtherVersion replaces a file with the oldest version that was not tried yet. A file never changes, so that one is
// the least likely to be damaged.
func (f *filler) tryOtherVersion(path string, tried map[backupstore.File]bool) (isReplaced bool, err error) {
	for _, record := range slices.Backward(f.records) {
		file, exists := record.file(path)
		if !exists || tried[file] || file.SHA256 == f.data.checksum(path) {
			continue
		}

		tried[file] = true
		if record.store.Verify(backupstore.List{Files: []backupstore.File{file}}) != nil {
			continue
		}
		if err := os.RemoveAll(filepath.Join(f.dir, path)); err != nil {
			return false, err
		}
		return true, record.store.Restore(backupstore.List{Name: record.info.Name, Files: []backupstore.File{file}}, f.dir)
	}
	return false, nil
}

func (f *filler) report(t *terminal.Terminal) {
	f.erased.report(t, f.sources)
	f.reportEndedSeats(t)
	if f.base != f.keys[0] {
		t.Warn("cli/restore-older-keys", "name", f.keys[0].info.Name, "time", terminal.Minute(f.base.info.TakenAt))
	}
	if f.texts+f.files+f.accounts > 0 {
		_ = t.Say("cli/restore-filled-in", "texts", f.texts, "files", f.files, "accounts", f.accounts)
	}
	if f.lost > 0 {
		t.Warn("cli/restore-gaps", "n", f.lost)
	}
}
