package backups

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
)

// selectArchives chooses the data backup and the key backup to restore. It takes the data backup named r.Name, or by
// default the newest. It always takes the newest key backup, and fails if those keys are older than the data.
func (r Restore) selectArchives() (dataArchive, keyArchive *archive, err error) {
	dataArchive, keyArchive = &archive{store: backupstore.Read(r.DataBackupDir)}, &archive{store: backupstore.Read(r.KeysDir)}
	dataBackups, err := listBackups(r.DataBackupDir, kindData, r.Name)
	if err != nil {
		return nil, nil, err
	}
	keyBackups, err := listBackups(r.KeysDir, kindKeys, "")
	if err != nil {
		return nil, nil, err
	}

	chosenIndex := 0
	if r.Name != "" {
		chosenIndex = indexByName(dataBackups, r.Name)
	}
	if chosenIndex < 0 {
		return nil, nil, terminal.Refuse("cli/restore-backup-unknown",
			"name", strconv.Quote(r.Name), "folder", r.DataBackupDir, "names", joinNames(dataBackups))
	}

	dataArchive.info, dataArchive.isNewest = dataBackups[chosenIndex], chosenIndex == 0

	// Earlier versions also backed up a folder whose log was lost.
	lostRecord := dataArchive.info.Commits() == 0 && !dataArchive.info.NewLine && r.hasUnerasedRecord(dataBackups)
	if lostRecord && r.Name == "" {
		return nil, nil, decider.Refuse("backup/without-record", "name", dataArchive.info.Name)
	}

	keyArchive.info = newestKeyBackup(keysOfInstallation(keyBackups, dataArchive.info), dataBackups)
	if keysAreOlder(keyArchive.info, dataBackups, chosenIndex) {
		return nil, nil, decider.Refuse("backup/keys-older",
			"folder", r.KeysDir, "keys", keyArchive.info.Name, "backup", dataArchive.info.Name)
	}

	if r.WithoutAnswers {
		dataArchive.omitAnswers()
	}

	return dataArchive, keyArchive, nil
}

// listBackups describes the data backups or the key backups in dir, newest first. It fails if dir has no backup, or if
// the list of the needed backup is unreadable. An empty name stands for the newest.
func listBackups(dir string, want backupKind, needed string) ([]backupstore.List, error) {
	store := backupstore.Read(dir)
	backups, damaged, err := store.ReadableLists()
	if err != nil {
		return nil, err
	}

	for _, name := range damaged {
		if name == needed || needed == "" && (len(backups) == 0 || name > backups[0].Name) {
			return nil, store.Damaged(name)
		}
	}
	if len(backups) == 0 {
		return nil, decider.Refuse("backup/none", "folder", dir)
	}

	return backupsOfKind(dir, backups, want)
}

func newestKeyBackup(keyBackups, dataBackups []backupstore.List) backupstore.List {
	for _, keyBackup := range keyBackups {
		// A backup from an earlier version has no Rank. A wrong clock may have sorted it first although it is old. Skip
		// such a key backup if the data backup with the same name is not the newest.
		isSortedReliably := keyBackup.Rank > 0
		isPairedWithOlderData := indexByName(dataBackups, keyBackup.Name) > 0
		if isSortedReliably || !isPairedWithOlderData {
			return keyBackup
		}
	}
	return keyBackups[0]
}

func keysAreOlder(keyBackup backupstore.List, dataBackups []backupstore.List, chosen int) bool {
	// One run makes a key backup and a data backup with the same name. If that data backup exists, compare positions.
	if pairedIndex := indexByName(dataBackups, keyBackup.Name); pairedIndex >= 0 {
		return pairedIndex > chosen
	}

	return isBefore(keyBackup, dataBackups[chosen])
}

func isBefore(a, b backupstore.List) bool {
	if a.Rank > 0 && b.Rank > 0 { // Rank orders backups; earlier versions have only the time in Name
		return a.Rank < b.Rank
	}
	return a.Name < b.Name
}

func indexByName(backups []backupstore.List, name string) int {
	return slices.IndexFunc(backups, func(b backupstore.List) bool { return b.Name == name })
}

func joinNames(backups []backupstore.List) string {
	var names []string
	for _, b := range backups {
		names = append(names, b.Name)
	}
	return strings.Join(names, ", ")
}
