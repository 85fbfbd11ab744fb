package backups

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

// backupKind says whether a backup contains the data or the keys. It is inferred from the file paths, so it also works
// for backups made by earlier versions.
type backupKind int

const (
	kindUnknown backupKind = iota // no files
	kindData
	kindKeys
)

// listKind infers from its first file whether a list describes a data backup or a key backup.
func listKind(list backup.List) backupKind {
	switch {
	case len(list.Files) == 0:
		return kindUnknown
	case strings.HasPrefix(list.Files[0].Path, datadir.KeysFolder+"/"):
		return kindKeys
	}
	return kindData
}

// listsOfKind returns the backups that are of the wanted kind (data or keys) or empty. If most backups in dir are of
// the other kind, it returns an error, because the operator has swapped the data and key folders.
func listsOfKind(dir string, lists []backup.List, want backupKind) ([]backup.List, error) {
	matching := slices.DeleteFunc(slices.Clone(lists), func(list backup.List) bool {
		return listKind(list) != want && listKind(list) != kindUnknown
	})

	otherKindCount := len(lists) - len(matching)
	switch {
	case otherKindCount <= len(matching): // tolerate some, because earlier versions accepted swapped folders
		return matching, nil
	case want == kindData:
		return nil, decider.Refuse("backup/has-keys", "folder", dir)
	}
	return nil, decider.Refuse("backup/has-record", "folder", dir)
}

// checkDestinations returns the backups that already exist in the two destination folders. It fails if the folders are
// swapped or belong to another installation.
func (b Backup) checkDestinations(t *terminal.Terminal) ([]backup.List, error) {
	dataLists, dataErr := backup.Read(b.DataBackupDir).Lists()
	keysLists, keysErr := backup.Read(b.KeysDir).Lists()
	if err := errors.Join(dataErr, keysErr); err != nil {
		return nil, err
	}

	earlierData, err := listsOfKind(b.DataBackupDir, dataLists, kindData)
	if err != nil {
		return nil, err
	}
	earlierKeys, err := listsOfKind(b.KeysDir, keysLists, kindKeys)
	if err != nil {
		return nil, err
	}

	// Refuse a backup without the database of encryption keys. A restore would choose it over older, complete backups.
	lastBackupHadKeys := len(earlierKeys) > 0 && (&archive{list: earlierKeys[0]}).hasTextKeys()
	expectsKeyDatabase := len(b.DirsByService) > 0 || lastBackupHadKeys
	peopleDir := b.DirOf(bus.People)
	if expectsKeyDatabase && !localfile.Exists(filepath.Join(peopleDir, datadir.KeysPart)) {
		return nil, decider.Refuse("backup/keys-elsewhere", "folder", peopleDir)
	}

	if err := b.checkSameInstallation(earlierData, earlierKeys); err != nil {
		return nil, err
	}

	dataFolderHasKeyBackups := len(earlierData) < len(dataLists)
	if dataFolderHasKeyBackups { // a risk, because that folder may be archived for years
		t.Warn("cli/backup-keys-in-record", "folder", b.DataBackupDir)
	}

	return slices.Concat(dataLists, keysLists), nil
}
