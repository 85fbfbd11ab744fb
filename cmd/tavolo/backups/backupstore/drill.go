package backupstore

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"tavolo/pkg/storage/atomicfile"
)

// Drill is the result of a test restore. The zero value means that there was none.
type Drill struct {
	At     time.Time `json:"at"`
	Passed bool      `json:"passed"`
}

// NoteDrill stores the result of a backup's latest test restore beside the backup, and returns the path of that note.
func (s *Store) NoteDrill(name string, drill Drill) (path string, err error) {
	text, err := json.Marshal(drill)
	if err != nil {
		return "", err
	}
	return s.drillPath(name), atomicfile.Write(s.drillPath(name), append(text, '\n'))
}

// LastDrill returns what NoteDrill stored. An unreadable note counts as none.
func (s *Store) LastDrill(name string) (drill Drill) {
	if text, err := os.ReadFile(s.drillPath(name)); err != nil || json.Unmarshal(text, &drill) != nil {
		return Drill{}
	}
	return drill
}

func (s *Store) drillPath(name string) string { return filepath.Join(s.dir, name+".drill") }
