package monitor

import (
	"fmt"
)

// VersionFile holds the Version of the newest program that has run on a data folder, as JSON. Backups include it.
const VersionFile StatusFile = "version"

// Version identifies a program by what it may store.
type Version struct {
	Release string `json:"release"`
	// Contract counts the fields and enum values of the events. Stored events never lose one, so it orders the builds of
	// one release.
	Contract int `json:"contract"`
}

func (v Version) String() string { return fmt.Sprintf("%s+%d", v.Release, v.Contract) }

// ReadVersion returns the version stored in a data folder, or the zero value if there is none.
func ReadVersion(dataDir string) Version { return VersionFile.readJSON[Version](dataDir) }

// Write stores the version in a data folder.
func (v Version) Write(dataDir string) error { return VersionFile.writeJSON(dataDir, v) }
