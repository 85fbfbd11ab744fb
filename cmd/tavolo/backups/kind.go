package backups

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
)

// backupKind says whether a backup contains the data or the keys. It is inferred from the file paths, so it also works
// for backups made by earlier versions.
type backupKind int

const (
	kindUnknown backupKind = iota // the backup has no files from which to infer its kind
	kindData                      // a backup of the event log and the other stores
	kindKeys
)

func kindOf(b backupstore.List) backupKind {
	switch {
	case len(b.Files) == 0:
		return kindUnknown
	case strings.HasPrefix(b.Files[0].Path, datadir.KeysFolder+"/"):
		return kindKeys
	}
	return kindData
}

// backupsOfKind drops the backups that are not of the wanted kind (data or keys). Backups without files are kept. If
// most backups in dir are of the wrong kind, it fails, because the operator has swapped the data and key folders.
func backupsOfKind(dir string, backups []backupstore.List, want backupKind) ([]backupstore.List, error) {
	matching := slices.DeleteFunc(slices.Clone(backups), func(b backupstore.List) bool {
		return kindOf(b) != want && kindOf(b) != kindUnknown
	})

	otherKindCount := len(backups) - len(matching)
	switch {
	case otherKindCount <= len(matching): // tolerate some, because earlier versions accepted swapped folders
		return matching, nil
	case want == kindData:
		return nil, decider.Refuse("backup/has-keys", "folder", dir)
	}
	return nil, decider.Refuse("backup/has-record", "folder", dir)
}

func (b Backup) checkDestinations(t *terminal.Terminal) (map[string][]backupstore.List, error) {
	backupsInDataDir, _, dataErr := backupstore.Read(b.DataBackupDir).ReadableLists()
	backupsInKeysDir, _, keysErr := backupstore.Read(b.KeysDir).ReadableLists()
	if err := errors.Join(dataErr, keysErr); err != nil {
		return nil, err
	}

	dataBackups, err := backupsOfKind(b.DataBackupDir, backupsInDataDir, kindData)
	if err != nil {
		return nil, err
	}
	keyBackups, err := backupsOfKind(b.KeysDir, backupsInKeysDir, kindKeys)
	if err != nil {
		return nil, err
	}

	// If the last backup had the database of encryption keys, this backup needs it too. Otherwise a restore would
	// choose this incomplete backup over older, complete backups.
	lastBackupHadKeyDB := len(keyBackups) > 0 && (&archive{info: keyBackups[0]}).hasDecryptionKeys()
	expectsKeyDatabase := len(b.DirsByService) > 0 || lastBackupHadKeyDB
	peopleDir := b.DirOf(bus.People)
	if expectsKeyDatabase && !localfile.Exists(filepath.Join(peopleDir, datadir.KeysPart)) {
		return nil, decider.Refuse("backup/keys-elsewhere", "folder", peopleDir)
	}

	if err := b.checkSameInstallation(dataBackups, keyBackups); err != nil {
		return nil, err
	}

	// If backupsOfKind dropped anything from the folder for data, that folder also holds key backups.
	dataFolderHasKeyBackups := len(dataBackups) < len(backupsInDataDir)
	if dataFolderHasKeyBackups { // a risk, because that folder may be archived for years
		t.Warn("cli/backup-keys-in-record", "folder", b.DataBackupDir)
	}

	return map[string][]backupstore.List{b.DataBackupDir: dataBackups, b.KeysDir: keyBackups}, nil
}
