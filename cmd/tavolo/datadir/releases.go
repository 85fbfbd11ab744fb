package datadir

import (
	"os"
	"path/filepath"
	"slices"

	"tavolo/pkg/domain/decider"
)

// CheckReleases fails with folder/releases-missing if the data folder of the people service has lost its list of
// published counts, or if that file is empty. A start would begin a new list, and forget what was published.
//
// A manifest without the list allows a new one, because version 1 kept none beside an outside NATS server. With such a
// server, keys without any manifest were moved here by hand, and their list was left behind.
func CheckReleases(dir string, hasOutsideLog bool) error {
	path := filepath.Join(dir, ReleasesPart)
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		return nil
	}

	manifest := ReadManifest(filepath.Join(dir, LogFolder, ManifestFile))
	outside := ReadManifest(filepath.Join(dir, OutsideFile))
	if outside != nil && (hasOutsideLog || manifest == nil) { // a restore left the other one, for all folders together
		manifest = outside
	}

	wasListed := slices.Contains(manifest.parts(), ReleasesPart)
	wasLeftBehind := hasOutsideLog && outside == nil && slices.Contains(ExistingParts(dir), KeysPart)
	if wasListed || wasLeftBehind {
		return decider.Refuse("folder/releases-missing", "file", path)
	}
	return nil
}
