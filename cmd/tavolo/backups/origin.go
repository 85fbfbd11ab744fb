package backups

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/pkg/domain/decider"
)

// A restore uses the newest backup, and pruning eventually deletes the older ones. A new backup must therefore come
// from the same, up-to-date installation. It must not come from a fresh installation on a replaced disk.

// installationID identifies the installation that made a key backup, by the SHA-256 of its signing key. It returns ""
// if the backup has no signing key.
func installationID(keys backupstore.List) string {
	return (&archive{info: keys}).checksum(signingKeyPath)
}

func (b Backup) checkSameInstallation(dataBackups, keyBackups []backupstore.List) error {
	hasData := slices.ContainsFunc(dataBackups, func(list backupstore.List) bool { return list.Commits() > 0 })
	if !hasData || len(keyBackups) == 0 || installationID(keyBackups[0]) == "" {
		return nil
	}

	signingKey, err := os.ReadFile(filepath.Join(b.dirForFile(signingKeyPath), signingKeyPath))
	if err != nil { // either the gateway runs separately, or copying the key will report the error
		return nil
	}

	hash := sha256.Sum256(signingKey)
	if hex.EncodeToString(hash[:]) != installationID(keyBackups[0]) {
		return decider.Refuse("backup/other-installation", "folder", b.DataBackupDir, "keys", b.KeysDir)
	}
	return nil
}

// keysOfInstallation returns the key backups that come from the same installation as dataBackup. Key backups of unknown
// origin are included. Earlier versions let two installations back up to the same folders.
func keysOfInstallation(keyBackups []backupstore.List, dataBackup backupstore.List) []backupstore.List {
	pairedIndex := indexByName(keyBackups, dataBackup.Name)
	if pairedIndex < 0 || installationID(keyBackups[pairedIndex]) == "" {
		return keyBackups
	}

	ownInstallationID := installationID(keyBackups[pairedIndex])
	return slices.DeleteFunc(slices.Clone(keyBackups), func(keys backupstore.List) bool {
		return installationID(keys) != ownInstallationID && installationID(keys) != ""
	})
}
