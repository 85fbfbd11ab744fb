package backups

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/backup"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/services/tavolo/internal/terminal"
)

// selectArchives chooses the two halves to restore: the data backup named r.Name (by default the newest), and the
// newest key backup. It fails if the keys are older than the data.
func (r Restore) selectArchives() (data, keys *archive, err error) {
	data, keys = &archive{store: backup.Read(r.DataBackupDir)}, &archive{store: backup.Read(r.KeysDir)}
	dataLists, err := readLists(r.DataBackupDir, kindData)
	if err != nil {
		return nil, nil, err
	}
	keysLists, err := readLists(r.KeysDir, kindKeys)
	if err != nil {
		return nil, nil, err
	}

	chosenIndex := 0 // the newest
	if r.Name != "" {
		chosenIndex = indexByName(dataLists, r.Name)
	}
	if chosenIndex < 0 {
		return nil, nil, terminal.Refuse("cli/restore-backup-unknown",
			"name", strconv.Quote(r.Name), "folder", r.DataBackupDir, "names", joinNames(dataLists))
	}

	data.list = dataLists[chosenIndex]
	sameInstallationKeys := keysOfInstallation(keysLists, data.list)
	keys.list = newestKeys(sameInstallationKeys, dataLists)
	if keysAreOlder(keys.list, dataLists, chosenIndex) {
		return nil, nil, decider.Refuse("backup/keys-older",
			"folder", r.KeysDir, "keys", keys.list.Name, "backup", data.list.Name)
	}

	if r.WithoutAnswers { // omit the anonymous answers to open questionnaires
		data.list.Files = slices.DeleteFunc(data.list.Files, func(file backup.File) bool {
			return strings.HasPrefix(file.Path, datadir.AnswersFolder+"/")
		})
	}

	return data, keys, nil
}

// readLists returns the file lists of the data backups or the key backups in dir, newest first. It fails if dir has no
// backup.
func readLists(dir string, want backupKind) ([]backup.List, error) {
	lists, err := backup.Read(dir).Lists()
	if err != nil {
		return nil, err
	}
	if len(lists) == 0 {
		return nil, decider.Refuse("backup/none", "folder", dir)
	}

	return listsOfKind(dir, lists, want)
}

// newestKeys returns the newest key backup. Both lists are sorted newest first.
func newestKeys(keysLists, dataLists []backup.List) backup.List {
	for _, keys := range keysLists {
		// Backups from earlier versions have no Rank (a sort key), so a wrong clock may have sorted an old one first.
		// Detect that by the position of the data backup that was made together with it.
		isSortedReliably := keys.Rank > 0
		isPairedWithOlderData := indexByName(dataLists, keys.Name) > 0
		if isSortedReliably || !isPairedWithOlderData {
			return keys
		}
	}
	return keysLists[0]
}

// keysAreOlder reports whether the key backup was made before the data backup dataLists[chosen]. dataLists is
// sorted newest first.
func keysAreOlder(keys backup.List, dataLists []backup.List, chosen int) bool {
	// The two halves of a backup have the same name, so use the position of the keys' other half if it still exists.
	if pairedIndex := indexByName(dataLists, keys.Name); pairedIndex >= 0 {
		return pairedIndex > chosen
	}

	data := dataLists[chosen]
	if keys.Rank > 0 && data.Rank > 0 { // Rank orders backups; earlier versions have only the time in Name
		return keys.Rank < data.Rank
	}
	return keys.Name < data.Name
}

// indexByName returns the index of the backup with the given name, or -1.
func indexByName(lists []backup.List, name string) int {
	return slices.IndexFunc(lists, func(list backup.List) bool { return list.Name == name })
}

func joinNames(lists []backup.List) string {
	var names []string
	for _, list := range lists {
		names = append(names, list.Name)
	}
	return strings.Join(names, ", ")
}
