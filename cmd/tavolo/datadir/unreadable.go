package datadir

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"

	"tavolo/pkg/storage/atomicfile"
)

// UnreadableFile repeats Manifest.Unreadable beside the keys. The backup of a cluster has no manifest, and its restore
// would take a loss that the operator has accepted for a new one.
const UnreadableFile = KeysFolder + "/unreadable.json"

// ReadUnreadable returns, by workspace, the last commit whose keys the data folder is allowed to lack. manifest may be
// nil. A file that cannot be read accepts no loss.
func ReadUnreadable(dir string, manifest *Manifest) map[string]uint64 {
	upTo := map[string]uint64{}
	if data, err := os.ReadFile(filepath.Join(dir, UnreadableFile)); err != nil || json.Unmarshal(data, &upTo) != nil || upTo == nil {
		upTo = map[string]uint64{}
	}

	if manifest != nil {
		for workspace, sequence := range manifest.Unreadable {
			upTo[workspace] = max(upTo[workspace], sequence)
		}
	}
	return upTo
}

// WriteUnreadable stores upTo in the UnreadableFile of a data folder, unless the file says the same already.
func WriteUnreadable(dir string, upTo map[string]uint64) error {
	if maps.Equal(upTo, ReadUnreadable(dir, nil)) {
		return nil
	}

	data, _ := json.Marshal(upTo) // strings and numbers always encode
	return atomicfile.Write(filepath.Join(dir, UnreadableFile), data)
}
