package backups

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
)

// A backup is always structured like a single data folder, even if the services have separate folders. It can therefore
// be restored into any layout.

// signingKeyPath is the path of the key that signs checkpoints. It is in the keys folder, but belongs to the gateway.
const signingKeyPath = datadir.KeysFolder + "/" + datadir.SigningKeyFile

// Layout says where an installation stores its data.
type Layout struct {
	// DataDir is the data folder of every service that is not in DirsByService.
	DataDir string
	// DirsByService holds the data folders of the services that run separately, by service name.
	DirsByService map[string]string
	// NATS is the URL of the external NATS server or cluster that stores the event log, and NATSSecrets is the file
	// with its passwords. If NATS is empty, the event log is in DataDir.
	NATS, NATSSecrets string
}

// DirOf returns the data folder of a service.
func (l Layout) DirOf(service string) string { return cmp.Or(l.DirsByService[service], l.DataDir) }

// Dirs returns all data folders, each once.
func (l Layout) Dirs() []string {
	dirs := append(slices.Collect(maps.Values(l.DirsByService)), l.DataDir)
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

func (l Layout) dirForFile(path string) string {
	path = filepath.ToSlash(path)
	if path == signingKeyPath {
		return l.DirOf(bus.Gateway)
	}

	switch topFolder, _, _ := strings.Cut(path, "/"); topFolder {
	case datadir.KeysFolder, datadir.AnswersFolder, datadir.ReleasesPart:
		return l.DirOf(bus.People)
	case filepath.Dir(datadir.FeedsPart):
		return l.DirOf(bus.Feeds)
	case datadir.FiguresFolder:
		return l.DirOf(bus.Views)
	}
	return l.DirOf(bus.Gateway)
}

// statusDir returns the folder that stores the times of the last backup and test restore. It is the gateway's folder,
// because the gateway shows these times on the status page.
func (l Layout) statusDir() string { return l.DirOf(bus.Gateway) }
