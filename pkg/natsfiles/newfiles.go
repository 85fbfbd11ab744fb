package natsfiles

import (
	"os"
	"path/filepath"
	"sync"

	"tavolo/internal/storage/atomicfile"
)

// NewFiles makes the names of the logs' new files durable. nats-server 2.15.3 syncs a file's content but not its folder,
// and only some file systems then save the name too. Version 2.15.4 does this itself.
type NewFiles struct {
	dir     string
	syncDir func(paths ...string) error

	mu sync.Mutex
	// lastSynced has the number of each workspace's newest message file whose name is durable.
	lastSynced map[string]int
}

// WatchNewFiles returns the NewFiles of a JetStream store directory.
func WatchNewFiles(dir string) *NewFiles {
	return &NewFiles{dir: dir, syncDir: atomicfile.SyncDir, lastSynced: map[string]int{}}
}

// Sync returns once every message file of a workspace has a durable name. Call it between a write and its confirmation.
// It costs one stat unless there is a new file.
func (f *NewFiles) Sync(workspace string) error {
	account := filepath.Join(f.dir, "jetstream", LogAccount)
	stream := filepath.Join(account, "streams", logStreamPrefix+workspace)

	f.mu.Lock()
	defer f.mu.Unlock()

	if last, isKnown := f.lastSynced[workspace]; isKnown {
		if _, err := os.Stat(filepath.Join(stream, blockFile(last+1))); os.IsNotExist(err) {
			return nil
		}
	}

	blocks, err := listBlocks(stream)
	if err != nil || len(blocks) == 0 {
		return err
	}
	err = f.syncDir(filepath.Join(stream, "msgs"), stream, filepath.Dir(stream), account, filepath.Dir(account), f.dir)
	if err == nil {
		f.lastSynced[workspace] = blocks[len(blocks)-1]
	}
	return err
}
