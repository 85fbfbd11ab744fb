package backups

import (
	"cmp"
	"context"
	"slices"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
)

// sources are the backups on which a restore draws: those in the folders that the operator has named, and those in the
// folders to which the installation has moved since.
type sources struct {
	// data is the chosen backup of the record.
	data *archive
	// records and keys have all backups of the installation, newest first.
	records, keys []*archive
	// recordDir and keysDir have the newest backups.
	recordDir, keysDir string
	// keysDirs has every folder of the keys that was found.
	keysDirs []string
	// newest is the last backup in recordDir.
	newest backupstore.List
}

func (r Restore) findSources(data, keys *archive) (*sources, error) {
	records, err := listBackups(r.DataBackupDir, kindData, data.info.Name)
	if err != nil {
		return nil, err
	}
	keyBackups, err := listBackups(r.KeysDir, kindKeys, keys.info.Name)
	if err != nil {
		return nil, err
	}

	otherKeys := slices.DeleteFunc(keysOfInstallation(keyBackups, keys.info), func(list backupstore.List) bool {
		return list.Name == keys.info.Name
	})
	s := &sources{
		data: data, records: asArchives(data.store, records),
		keys:      append([]*archive{keys}, asArchives(keys.store, otherKeys)...),
		recordDir: r.DataBackupDir, keysDir: r.KeysDir, keysDirs: []string{r.KeysDir}, newest: records[0],
	}

	s.followMove(r.KeysDir)
	for _, dataDir := range []string{r.statusDir(), r.InstalledDir} {
		if last := monitor.ReadBackupFolders(dataDir); dataDir != "" && last.KeysDir != "" && !monitor.IsAway(dataDir) {
			s.addIfNewer(last.DataBackupDir, last.KeysDir)
		}
	}
	return s, nil
}

func asArchives(store *backupstore.Store, lists []backupstore.List) (archives []*archive) {
	for _, list := range lists {
		archives = append(archives, &archive{store: store, info: list})
	}
	return archives
}

func (s *sources) followMove(keysDir string) {
	if move, _ := backupstore.Read(keysDir).Moved(); move.KeysDir != "" {
		s.addIfNewer(move.RecordDir, move.KeysDir)
	}
}

// addIfNewer ignores a folder that is unreadable, or that has the backups of another installation.
func (s *sources) addIfNewer(recordDir, keysDir string) {
	installation := installationID(s.keys[0].info)
	isKnown := slices.ContainsFunc(s.keysDirs, func(dir string) bool { return localfile.IsSame(dir, keysDir) })
	if isKnown || installation == "" || !s.keys[0].hasDecryptionKeys() {
		return
	}

	keys, _ := listBackups(keysDir, kindKeys, "")
	keys = slices.DeleteFunc(keys, func(list backupstore.List) bool {
		return installationID(list) != installation || !(&archive{info: list}).hasDecryptionKeys()
	})
	if len(keys) == 0 {
		return
	}

	s.keysDirs = append(s.keysDirs, keysDir)
	if !isBefore(keys[0], s.keys[0].info) {
		records, _ := listBackups(recordDir, kindData, keys[0].Name)
		records = slices.DeleteFunc(records, func(list backupstore.List) bool { return indexByName(keys, list.Name) < 0 })

		s.keys = append(asArchives(backupstore.Read(keysDir), keys), s.keys...)
		s.records = append(asArchives(backupstore.Read(recordDir), records), s.records...)
		s.recordDir, s.keysDir, s.newest = recordDir, keysDir, keys[0]
	}
	s.followMove(keysDir)
}

// laterRecords returns the backups of the record that were made after the chosen one, newest first.
func (s *sources) laterRecords() []*archive {
	isChosen := func(record *archive) bool { return record.info.Name == s.data.info.Name }
	return s.records[:max(0, slices.IndexFunc(s.records, isChosen))]
}

// otherFolders returns the backup folders that a replacement must remember: the former ones, and later ones that are out
// of reach.
func (s *sources) otherFolders() []backupstore.FormerFolder {
	folders := slices.Clone(s.keys[0].info.Former)
	if move, _ := backupstore.Read(s.keysDir).Moved(); move.KeysDir != "" {
		folders = append(folders, backupstore.FormerFolder{Dir: move.KeysDir, HasKeys: true})
	}
	return folders
}

// reportMove tells the operator if the backups have moved. If their present folder is out of reach, the restore cannot
// know the later erasures, and an operator at a terminal must agree to that.
func (r Restore) reportMove(ctx context.Context, t *terminal.Terminal, s *sources) error {
	if s.keysDir != r.KeysDir {
		_ = t.Say("cli/restore-moved", "folder", s.keysDir)
	}

	move, hasMoved := backupstore.Read(s.keysDir).Moved()
	if !hasMoved {
		return nil
	}

	t.Warn("cli/restore-moved-out-of-reach",
		"folder", s.keysDir, "later", cmp.Or(move.KeysDir, "?"), "time", terminal.Minute(s.keys[0].info.TakenAt))
	if !t.CanAsk() {
		return nil
	}

	agrees, err := t.Confirm(ctx, "cli/restore-ask-anyway")
	if err == nil && !agrees {
		return terminal.Refuse("cli/restore-declined")
	}
	return err
}
