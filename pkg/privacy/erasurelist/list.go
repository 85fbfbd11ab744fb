package erasurelist

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/failedwrites"
)

// FileName is the name of the list, in a data folder's keys/ and at the top of the backup folder of the keys.
const FileName = "forgotten"

// CodeDamaged is the code of the error for a file with a damaged line.
const CodeDamaged = "people/forgotten-damaged"

// In returns the path of the list in a folder of keys, or in the backup folder of the keys.
func In(dir string) string { return filepath.Join(dir, FileName) }

// List is the union of some copies of the list. Its zero value is empty, and it is safe for concurrent use.
type List struct {
	mu       sync.RWMutex
	lines    []string
	hasLine  map[string]bool
	people   []Entry
	keys     map[string]bool
	accounts map[inWorkspace]bool
	seats    map[inWorkspace]bool
	files    map[inWorkspace]bool
	latest   map[string]Entry          // by subject
	names    map[string][]NamePosition // by the id of the text's key
	newest   int64                     // the highest Entry.At
}

type inWorkspace struct{ workspace, id string }

// Read returns the union of the lists at some paths. A missing file is an empty list. The result has every intact line
// even if there is an error.
func Read(paths ...string) (list *List, err error) {
	list = &List{}
	for _, path := range paths {
		err = errors.Join(err, list.MergeFile(path))
	}
	return list, err
}

// MergeFile is Merge for the file at path, which may be missing.
func (l *List) MergeFile(path string) error {
	content, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read list of erasures: %w", err)
	}
	return l.Merge(path, content)
}

// Merge adds the intact lines of a copy, and fails with CodeDamaged if it has others. It ignores an incomplete last
// line, because the erasure of that line has not begun.
func (l *List) Merge(name string, content []byte) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, line := range completeLines(content) {
		if l.hasLine[line] {
			continue
		}
		if entry, isIntact := decode(line); isIntact {
			l.insert(line, entry)
		} else {
			err = decider.Refuse(CodeDamaged, "file", name)
		}
	}
	return err
}

func completeLines(content []byte) (lines []string) {
	for line := range strings.Lines(string(content[:bytes.LastIndexByte(content, '\n')+1])) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

func (l *List) insert(line string, entry Entry) {
	if l.hasLine == nil {
		l.hasLine, l.keys, l.latest = map[string]bool{}, map[string]bool{}, map[string]Entry{}
		l.accounts, l.seats, l.files = map[inWorkspace]bool{}, map[inWorkspace]bool{}, map[inWorkspace]bool{}
		l.names = map[string][]NamePosition{}
	}
	l.lines, l.hasLine[line] = append(l.lines, line), true
	l.newest = max(l.newest, entry.At)

	for _, id := range entry.Keys {
		l.keys[string(id)] = true
	}
	if text := string(entry.Name.Key); text != "" {
		l.names[text] = append(l.names[text], entry.Name)
	}

	if entry.isPerson() {
		l.people = append(l.people, entry)
		l.accounts[inWorkspace{entry.Workspace, entry.Account}] = true
		for _, seat := range entry.Seats {
			l.seats[inWorkspace{seat[0], seat[2]}] = true
		}
	}

	if entry.Kind == File {
		l.files[inWorkspace{entry.IDs[0], entry.IDs[2]}] = true
	}
	if latest, isListed := l.latest[entry.subject()]; entry.Kind != "" && (!isListed || entry.At > latest.At) {
		l.latest[entry.subject()] = entry
	}
}

// HasKey reports whether a key was destroyed by an erasure, of a text or of its owner. A corrected text is not listed.
func (l *List) HasKey(id []byte) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.keys[string(id)]
}

// NamesIn returns the listed names of the text that has this key. The caller must not modify them.
func (l *List) NamesIn(keyID []byte) []NamePosition {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.names[string(keyID)]
}

// HasFile reports whether a meeting's document was erased. The documents of an erased person are listed by their keys.
func (l *List) HasFile(workspace, name string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.files[inWorkspace{workspace, name}]
}

// HasAnswers reports whether a questionnaire without names has ended, and its answers were erased.
func (l *List) HasAnswers(workspace, questionnaire string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()

	_, isListed := l.latest[Withdrawal(Answers, workspace, questionnaire).subject()]
	return isListed
}

// HasAccount reports whether an account was erased in a workspace or everywhere. An empty workspace asks for the latter.
func (l *List) HasAccount(workspace, account string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return account != "" && (l.accounts[inWorkspace{workspace, account}] || l.accounts[inWorkspace{"", account}])
}

// HasParticipant reports whether the person with a pseudonym was erased.
func (l *List) HasParticipant(workspace, participant string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return participant != "" && l.seats[inWorkspace{workspace, participant}]
}

// People returns the entries of the erased people.
func (l *List) People() []Entry {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return slices.Clone(l.people)
}

// Latest returns the latest entry of each subject of some kinds, the oldest first.
func (l *List) Latest(kinds ...Kind) (entries []Entry) {
	l.mu.RLock()
	defer l.mu.RUnlock()

	for _, entry := range l.latest {
		if slices.Contains(kinds, entry.Kind) {
			entries = append(entries, entry)
		}
	}

	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(a.IDs, b.IDs)) })
	return entries
}

// NewestTime returns the latest time that an entry states, or the Unix epoch if none does.
func (l *List) NewestTime() time.Time {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return time.UnixMicro(l.newest)
}

func (l *List) allLines() []string {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return slices.Clip(l.lines)
}

// IsBehind reports whether the copy at copyPath lacks a line of the list at path. It reads both only if the copy is the
// smaller file, and reports false if it may not.
func IsBehind(copyPath, path string) bool {
	original, err := os.Stat(path)
	if err != nil {
		return false
	}
	if copied, err := os.Stat(copyPath); errors.Is(err, fs.ErrPermission) || err == nil && copied.Size() >= original.Size() {
		return false
	}

	list, _ := Read(path)
	copied, _ := Read(copyPath)
	return copied.Lacks(list)
}

// Lacks reports whether another list has a line that l does not.
func (l *List) Lacks(other *List) bool {
	lines := other.allLines()

	l.mu.RLock()
	defer l.mu.RUnlock()
	return slices.ContainsFunc(lines, func(line string) bool { return !l.hasLine[line] })
}

// SaveTo durably adds to the file at path the lines that it lacks. It keeps the file's other intact lines, and drops
// damaged ones. It creates the file, but not its folder.
func (l *List) SaveTo(path string) error { return save(path, l.allLines()) }

func save(path string, lines []string) error {
	content, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read list of erasures: %w", err)
	}
	exists := err == nil

	var stored List
	isDamaged := stored.Merge(path, content) != nil
	isTorn := len(content) > 0 && content[len(content)-1] != '\n'
	missing := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return stored.hasLine[line] })

	switch {
	case isDamaged || isTorn:
		return atomicfile.Write(path, joinLines(append(stored.lines, missing...)))
	case exists && len(missing) == 0:
		return nil
	}

	if err := appendLines(path, missing); err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(path))
}

func joinLines(lines []string) (content []byte) {
	for _, line := range lines {
		content = append(append(content, line...), '\n')
	}
	return content
}

func appendLines(path string, lines []string) (err error) {
	defer func() { failedwrites.NoteFile(path, 0, err) }()

	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("open list of erasures: %w", err)
	}

	_, err = file.Write(joinLines(lines))
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("append to list of erasures: %w", err)
	}
	return nil
}
