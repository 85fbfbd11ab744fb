package erasure

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// listFile is the file name of the list of erased people. The file is in the same folder as the keys, so backups of the
// keys include it.
const listFile = "forgotten"

// List is the append-only list of erased people. It has one line per erasure and contains only ids and pseudonyms. A
// restored backup would bring back the people who were erased after it was made, so every start repeats all erasures in
// the list.
//
// A second copy of the list should be on another disk or machine. If both copies are lost together with the data
// folder, a restore silently brings back the people who were erased since the last backup of the keys.
type List struct {
	filePaths []string      // the main file that lists erased people, then the optional backup file
	mirror    sqlite.Mirror // copies the list to the standby machine; nil without a standby

	mu      sync.Mutex
	lines   []string
	entries []erasedPerson
}

// erasedPerson is one line of the list of erased people. It holds the person's account id and pseudonyms.
type erasedPerson struct {
	Account   string     `json:"account,omitempty"`
	Workspace string     `json:"workspace,omitempty"` // empty means all workspaces
	Seats     [][]string `json:"seats,omitempty"`     // one {workspace, initiative, pseudonym} for each group joined
}

func (e erasedPerson) participants() (participants []*peoplev1.Seat) {
	for _, ids := range e.Seats {
		participants = append(participants, &peoplev1.Seat{Workspace: ids[0], Initiative: ids[1], Participant: ids[2]})
	}
	return participants
}

// OpenList reads the list of erased people in dir and, if copyPath is not empty, its second copy. It appends to each
// file the lines that only the other file has. It fails with people/forgotten-damaged if a file has an invalid line.
func OpenList(dir, copyPath string, mirror sqlite.Mirror) (*List, error) {
	list := &List{filePaths: []string{filepath.Join(dir, listFile)}, mirror: mirror}
	if copyPath != "" {
		list.filePaths = append(list.filePaths, copyPath)
	}

	linesByPath := map[string][]string{}
	for _, path := range list.filePaths {
		var err error
		if linesByPath[path], err = list.load(path); err != nil {
			return nil, err
		}
	}

	for _, path := range list.filePaths {
		isInFile := func(line string) bool { return slices.Contains(linesByPath[path], line) }
		missingLines := slices.DeleteFunc(slices.Clone(list.lines), isInFile)
		// Open the second copy even if it lacks nothing, to find out at startup whether it is writable.
		if len(missingLines) == 0 && path != copyPath {
			continue
		}
		if err := appendLines(path, missingLines...); err != nil {
			return nil, err
		}
	}

	return list, nil
}

// load ignores an incomplete last line, which a power failure can leave. The interrupted erasure will run again and
// rewrite that line.
func (l *List) load(path string) (lines []string, err error) {
	content, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("people: read list of erased people: %w", err)
	}

	for line := range strings.Lines(string(completeLines(content))) {
		line = strings.TrimSpace(line)
		lines = append(lines, line)
		if line == "" || slices.Contains(l.lines, line) {
			continue
		}

		var entry erasedPerson
		err := json.Unmarshal([]byte(line), &entry)
		isMalformedTriple := func(ids []string) bool { return len(ids) != 3 } // workspace, initiative, pseudonym
		if err != nil || slices.ContainsFunc(entry.Seats, isMalformedTriple) {
			return nil, decider.Refuse("people/forgotten-damaged", "file", path)
		}
		l.lines, l.entries = append(l.lines, line), append(l.entries, entry)
	}

	return lines, nil
}

func completeLines(content []byte) []byte { return content[:bytes.LastIndexByte(content, '\n')+1] }

// appendLines removes an incomplete last line from a file and appends lines. They are on disk when it returns.
func appendLines(path string, lines ...string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("people: open list of erased people: %w", err)
	}

	content, err := io.ReadAll(file)
	completeLength := len(completeLines(content))
	if err == nil && completeLength < len(content) {
		err = file.Truncate(int64(completeLength))
	}
	if err == nil && len(lines) > 0 {
		_, err = file.WriteString(strings.Join(lines, "\n") + "\n")
	}

	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("people: append to list of erased people: %w", err)
	}

	return nil
}

// Has reports whether a participant was erased.
func (l *List) Has(workspace, participant string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, entry := range l.entries {
		for _, ids := range entry.Seats {
			erasedInWorkspace, pseudonym := ids[0], ids[2]
			if participant != "" && pseudonym == participant && erasedInWorkspace == workspace {
				return true
			}
		}
	}
	return false
}

func (l *List) snapshot() []erasedPerson {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

// add durably appends a person to the list of erased people, in all of its files. participants holds the person's
// pseudonym in each initiative. Call add before deleting any of the person's data.
func (l *List) add(account, workspace string, participants []*peoplev1.Seat) error {
	var entry erasedPerson
	if account != "" {
		entry.Account, entry.Workspace = account, workspace
	}
	for _, p := range participants {
		entry.Seats = append(entry.Seats, []string{p.Workspace, p.Initiative, p.Participant})
	}

	encoded, err := json.Marshal(entry)
	if err != nil {
		return err
	}
	line := string(encoded)

	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.lines, line) {
		return nil
	}

	for _, path := range l.filePaths {
		if err := appendLines(path, line); err != nil {
			return err
		}
	}
	if l.mirror != nil {
		if err := l.mirror.File(l.filePaths[0]); err != nil {
			return err
		}
	}

	l.lines, l.entries = append(l.lines, line), append(l.entries, entry)
	return nil
}
