package people

import (
	"bufio"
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

// The list of erased people has one line per erasure, with pseudonyms only. Lines are never removed. A backup does
// not know about later erasures, so every start repeats all erasures in the list. A second copy should be on
// another disk or machine (Options.Forgotten). If both copies are lost together with the data folder, a restore
// brings back the people erased since the last backup of the keys, unnoticed.

// listFile is the name of the list. It is in the folder of the keys, and in their backups.
const listFile = "forgotten"

// listedErasure is a line of the list: an erased account with its seats.
type listedErasure struct {
	Account   string     `json:"account,omitempty"`
	Workspace string     `json:"workspace,omitempty"` // empty means all workspaces
	Seats     [][]string `json:"seats,omitempty"`     // workspace, initiative, pseudonym
}

func (f listedErasure) seats() (all []*peoplev1.Seat) {
	for _, s := range f.Seats {
		all = append(all, &peoplev1.Seat{Workspace: s[0], Initiative: s[1], Participant: s[2]})
	}
	return all
}

// erasureList is the list with its one or two files.
type erasureList struct {
	mu       sync.Mutex
	paths    []string
	mirror   sqlite.Mirror // nil: no second machine has the list
	lines    []string
	erasures []listedErasure
}

// openList reads both copies and adds to each the lines that only the other has. It refuses a copy with an invalid
// line (people/forgotten-damaged).
func openList(dir, outside string, mirror sqlite.Mirror) (*erasureList, error) {
	l := &erasureList{paths: []string{filepath.Join(dir, listFile)}, mirror: mirror}
	if outside != "" {
		l.paths = append(l.paths, outside)
	}

	had := make([][]string, len(l.paths))
	for i, path := range l.paths {
		var err error
		if had[i], err = readLines(path); err != nil {
			return nil, err
		}

		for _, line := range had[i] {
			if slices.Contains(l.lines, line) {
				continue
			}
			var f listedErasure
			if err := json.Unmarshal([]byte(line), &f); err != nil || slices.ContainsFunc(f.Seats, func(s []string) bool { return len(s) != 3 }) {
				return nil, decider.Refuse("people/forgotten-damaged", "file", path)
			}
			l.lines, l.erasures = append(l.lines, line), append(l.erasures, f)
		}
	}

	for i, path := range l.paths {
		missing := slices.DeleteFunc(slices.Clone(l.lines), func(line string) bool { return slices.Contains(had[i], line) })
		// create the outside copy now, to find out at once whether it is writable
		if err := appendLines(path, missing, i > 0); err != nil {
			return nil, err
		}
	}

	return l, nil
}

// readLines returns the complete lines of a file. It ignores an incomplete last line, left by a power failure: the
// erasure runs again and writes it.
func readLines(path string) (lines []string, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("people: the list of who was forgotten: %w", err)
	}
	defer f.Close()

	r := bufio.NewReader(f)
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			return lines, nil
		}
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
}

// appendLines appends lines, which are on disk when it returns.
// Without lines it creates the file only if wanted is set.
func appendLines(path string, lines []string, wanted bool) error {
	if len(lines) == 0 && !wanted {
		return nil
	}

	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("people: the list of who was forgotten: %w", err)
	}

	if err := dropIncompleteLine(f); err != nil {
		return errors.Join(err, f.Close())
	}

	text := ""
	for _, line := range lines {
		text += line + "\n"
	}

	_, err = f.WriteString(text)
	return errors.Join(err, f.Sync(), f.Close())
}

// dropIncompleteLine removes an incomplete last line, left by a power failure.
func dropIncompleteLine(f *os.File) error {
	content, err := io.ReadAll(f)
	if err != nil || len(content) == 0 || content[len(content)-1] == '\n' {
		return err
	}
	return f.Truncate(int64(bytes.LastIndexByte(content, '\n') + 1))
}

// has reports whether a participant was erased.
func (l *erasureList) has(workspace, participant string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return participant != "" && slices.ContainsFunc(l.erasures, func(f listedErasure) bool {
		return slices.ContainsFunc(f.Seats, func(s []string) bool { return s[2] == participant && s[0] == workspace })
	})
}

func (l *erasureList) all() []listedErasure {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.erasures)
}

// add writes an erasure to both copies. It must return before any data is deleted.
func (l *erasureList) add(account, workspace string, seats []*peoplev1.Seat) error {
	f := listedErasure{Account: account, Workspace: workspace}
	if account == "" {
		f.Workspace = ""
	}

	for _, s := range seats {
		f.Seats = append(f.Seats, []string{s.Workspace, s.Initiative, s.Participant})
	}

	text, err := json.Marshal(f)
	if err != nil {
		return err
	}

	line := string(text)
	l.mu.Lock()
	defer l.mu.Unlock()

	if slices.Contains(l.lines, line) {
		return nil
	}

	for _, path := range l.paths {
		if err := appendLines(path, []string{line}, true); err != nil {
			return err
		}
	}

	if l.mirror != nil {
		if err := l.mirror.File(l.paths[0]); err != nil {
			return err
		}
	}

	l.lines, l.erasures = append(l.lines, line), append(l.erasures, f)
	return nil
}
