package backups

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A key store does not say why a key was destroyed, and earlier versions listed only erased people. So a restore brings
// back a destroyed key only if a later record proves that a correction destroyed it.

// laterChanges has the corrections and erasures in the records that followed the restored one.
type laterChanges struct {
	// successors maps the id of a corrected text's key to the keys of the texts that replaced it.
	successors map[string][]string
	erasedKeys map[string]bool
	// erasedPeople has workspace and pseudonym.
	erasedPeople map[[2]string]bool
}

func newLaterChanges() laterChanges {
	return laterChanges{map[string][]string{}, map[string]bool{}, map[[2]string]bool{}}
}

// readLaterChanges reads the last backup of each line of history, or the one before it if that is damaged.
func readLaterChanges(s *sources) laterChanges {
	changes, known := newLaterChanges(), map[string]bool{}
	for _, file := range s.data.info.Files {
		known[file.SHA256] = true
	}

	isCovered := false
	for _, record := range s.laterRecords() {
		isCovered = (isCovered || changes.read(record, known)) && !record.info.NewLine
	}
	return changes
}

// read skips the commits in files with a known checksum, and adds to known.
func (c laterChanges) read(record *archive, known map[string]bool) (isWhole bool) {
	var reader natsfiles.CopyReader
	for _, file := range record.info.Files {
		if !strings.HasPrefix(file.Path, datadir.LogFolder+"/") {
			continue
		}
		content, err := record.store.Content(file)
		if err != nil {
			return false
		}

		isNew := !known[file.SHA256]
		known[file.SHA256] = true
		reader.Read(file.Path, content, func(workspace string, _ uint64, encoded []byte) {
			if commit := new(eventv1.Commit); isNew && proto.Unmarshal(encoded, commit) == nil {
				for _, event := range commit.Events {
					c.add(workspace, commit.Actor, event)
				}
			}
		})
	}
	return record.info.Commits() > 0
}

func (c laterChanges) add(workspace string, actor *eventv1.Actor, event *eventv1.Event) {
	if forgotten := event.GetParticipantForgotten(); forgotten != nil {
		c.erasedPeople[[2]string{workspace, forgotten.Participant}] = true
	}

	for _, key := range event.DestroyedKeys() {
		successors := erasurelist.Successors(actor, event)
		if len(successors) == 0 {
			c.erasedKeys[string(key)] = true
		}
		for _, successor := range successors {
			c.successors[string(key)] = append(c.successors[string(key)], string(successor))
		}
	}
}

// isOnlyCorrected reports whether a correction destroyed a key, and no later wording of its text is gone. isListed and
// isDestroyed describe the list of everything erased and the newest keys.
func (c laterChanges) isOnlyCorrected(key string, isListed, isDestroyed func(key string) bool) bool {
	pending, seen := []string{key}, map[string]bool{}
	for len(pending) > 0 {
		wording := pending[0]
		if pending = pending[1:]; seen[wording] {
			continue
		}
		seen[wording] = true

		successors := c.successors[wording]
		if c.erasedKeys[wording] || isListed(wording) || len(successors) == 0 && isDestroyed(wording) {
			return false
		}
		pending = append(pending, successors...)
	}
	return len(c.successors[key]) > 0
}

// erasedKeyIDs includes the earlier wordings of the erased texts.
func (c laterChanges) erasedKeyIDs() (ids [][]byte) {
	predecessors := map[string][]string{}
	for key, successors := range c.successors {
		for _, successor := range successors {
			predecessors[successor] = append(predecessors[successor], key)
		}
	}

	for pending := slices.Collect(maps.Keys(c.erasedKeys)); len(pending) > 0; {
		key := pending[0]
		ids, pending = append(ids, []byte(key)), append(pending[1:], predecessors[key]...)
		delete(predecessors, key)
	}
	return ids
}
