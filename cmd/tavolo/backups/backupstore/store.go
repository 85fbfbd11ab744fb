// Package backupstore stores backups in a content-addressed folder, so that unchanged files take no additional space. It
// verifies the files when it restores them.
//
//	<folder>/20261220T081200Z.json   the List of one backup: path, size and checksum of each file
//	<folder>/20261220T081200Z.drill  the result of its last test restore, if there was one
//	<folder>/moved                   where the backups go now, if no longer here
//	<folder>/parts/3f/3f9a…          the content with that SHA-256, stored once for all backups
//
// cmd/tavolo/backups defines which files belong to a backup, and in which order they are read.
package backupstore

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/filelock"
	"tavolo/pkg/storage/shred"
)

// Format is the version of the file format of a List.
const Format = "tavolo-backup/1"

const (
	// contentFolder is the subfolder (named "parts" on disk) that stores each backed-up file under its SHA-256.
	contentFolder   = "parts"
	lockFile        = "lock"
	manifestSuffix  = ".json"
	damagedSuffix   = ".damaged"
	temporaryPrefix = ".new-" // a killed process leaves such files behind
	// nameLayout is the time format of a backup's name.
	nameLayout = "20060102T150405Z"
)

var (
	formatPattern   = regexp.MustCompile(`^tavolo-backup/\d+$`)
	checksumPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// Name returns the name of a backup that began at the given time.
func Name(start time.Time) string { return start.UTC().Format(nameLayout) }

// File describes one file in a backup.
type File struct {
	// Path is relative to the data folder, with slashes.
	Path   string `json:"path"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// List is a backup's manifest: the backup's name, its time, and the list of its files.
type List struct {
	Format  string    `json:"format"`
	Name    string    `json:"name"`
	TakenAt time.Time `json:"taken_at"`
	// Rank is the backup's sort key: a later backup has a higher Rank, even if the system clock was wrong. It is 0 in
	// backups from earlier versions of Tavolo.
	Rank int64 `json:"rank,omitempty"`
	// Logs records how far each event log was backed up: the sequence number of its last commit, by workspace id.
	Logs map[string]uint64 `json:"logs,omitempty"`
	// Checkpoints has a signed checkpoint of each event log as it was backed up, by workspace id. The next backup must
	// continue them. A backup of the keys has those of the record that was backed up with it.
	Checkpoints map[string]string `json:"checkpoints,omitempty"`
	// Address is the host under which the installation last ran.
	Address string `json:"address,omitempty"`
	// NewLine is true for the first backup after a deliberate restore, which need not continue the one before.
	NewLine bool `json:"new_line,omitempty"`
	// Former has the installation's former backup folders, so that a replacement remembers them. Only a backup of the
	// keys has it.
	Former []FormerFolder `json:"former,omitempty"`
	Files  []File         `json:"files"`
}

// Size returns the total size of the files in bytes.
func (list List) Size() (bytes int64) {
	for _, file := range list.Files {
		bytes += file.Size
	}
	return bytes
}

// Commits returns the total number of commits in the backup's event logs.
func (list List) Commits() (commits uint64) {
	for _, lastSeq := range list.Logs {
		commits += lastSeq // sequences start at 1 and have no gaps
	}
	return commits
}

// NextRank returns the sort key (List.Rank) for a new backup. It is normally the start time in Unix seconds, so that
// backups in different folders can be compared. It always exceeds the ranks of the earlier backups.
func NextRank(start time.Time, earlier []List) int64 {
	sortKey := max(1, start.Unix()) // normally the start time; 0 is reserved for old backups
	for _, list := range earlier {
		sortKey = max(sortKey, list.Rank+1)
	}
	return sortKey
}

// newestFirst compares two backup manifests, to sort them from newest to oldest. It compares their sort keys (Rank),
// and then their numbers of commits. The name comes last, because it is a timestamp and the clock may have been wrong.
func newestFirst(a, b List) int {
	return cmp.Or(cmp.Compare(b.Rank, a.Rank), cmp.Compare(b.Commits(), a.Commits()), cmp.Compare(b.Name, a.Name))
}

// Store is an open folder with backups. To write backups, get a Store from Make, which locks the folder. To restore a
// backup, get a Store from Read.
type Store struct {
	dir  string
	lock *os.File
	// Written is the number of bytes of new content that this Store has added.
	Written int64
	// Added, if not nil, is called for each added file to report progress, even if its content was already stored.
	Added func(File)
	// Erase makes the Store overwrite files before it removes them. Set it for backups that contain keys.
	Erase bool
}

func (s *Store) remove(path string) error {
	if s.Erase {
		return shred.Remove(path)
	}
	return os.Remove(path)
}

// reportAdded always returns file and a nil error.
func (s *Store) reportAdded(file File) (File, error) {
	if s.Added != nil {
		s.Added(file)
	}
	return file, nil
}

// Make returns a Store for writing backups to dir. It creates the folder if necessary, locks it until Close, and erases
// leftover temporary files. It fails with the code backup/in-use if another process holds the lock.
func Make(dir string) (*Store, error) {
	if err := os.MkdirAll(filepath.Join(dir, contentFolder), 0o700); err != nil {
		return nil, fmt.Errorf("backup: create folder: %w", err)
	}

	lock, err := filelock.Acquire(filepath.Join(dir, lockFile))
	if errors.Is(err, filelock.ErrInUse) {
		return nil, decider.Refuse("backup/in-use", "folder", dir)
	}
	if err != nil {
		return nil, fmt.Errorf("backup: lock folder: %w", err)
	}

	store := &Store{dir: dir, lock: lock}
	for _, path := range store.Leftovers() {
		_ = shred.RemoveAll(path) // overwrites the files, which may contain keys
	}
	return store, nil
}

// Leftovers returns the temporary folders of interrupted backups. After Make, these are the ones that cannot be removed,
// as when network storage failed during a rename. They stop no backup, but may contain keys.
func (s *Store) Leftovers() (paths []string) {
	entries, _ := os.ReadDir(filepath.Join(s.dir, contentFolder)) // the next write reports a folder that is out of reach
	for _, entry := range entries {
		if isTemporary(entry) {
			paths = append(paths, filepath.Join(s.dir, contentFolder, entry.Name()))
		}
	}
	return paths
}

func isTemporary(entry fs.DirEntry) bool { return strings.HasPrefix(entry.Name(), temporaryPrefix) }

// Read opens the backup folder dir for restoring. It takes no lock, so the folder may be read-only.
func Read(dir string) *Store { return &Store{dir: dir} }

// IsBeingWritten reports whether a process has the folder open for a backup.
func (s *Store) IsBeingWritten() bool {
	held, _ := filelock.IsHeld(filepath.Join(s.dir, lockFile))
	return held
}

// Close releases the lock.
func (s *Store) Close() error {
	if s.lock == nil {
		return nil
	}
	return filelock.Release(s.lock)
}

func (s *Store) contentPath(sum string) string {
	return filepath.Join(s.dir, contentFolder, sum[:2], sum)
}

// Add stores a file in the backup under the name path. It calls write, which must create the file at the given
// temporary path. That temporary path is on the same disk as the store.
func (s *Store) Add(path string, write func(to string) error) (File, error) {
	file := File{Path: filepath.ToSlash(path)}
	tempFolder, err := os.MkdirTemp(filepath.Join(s.dir, contentFolder), temporaryPrefix)
	if err != nil {
		return File{}, fmt.Errorf("backup: create temporary folder: %w", err)
	}
	defer os.RemoveAll(tempFolder)

	tempFile := filepath.Join(tempFolder, "new")
	defer s.remove(tempFile) // fails harmlessly if the file was moved into the store

	err = write(tempFile)
	if err == nil {
		file.SHA256, file.Size, err = hashAndSync(tempFile)
	}
	if err == nil && !s.isStored(file) {
		err = s.moveIntoStore(file, tempFile)
	}
	if err != nil {
		return File{}, fmt.Errorf("backup: add %s: %w", file.Path, err)
	}

	return s.reportAdded(file)
}

func hashAndSync(path string) (sum string, size int64, err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", 0, err
	}

	hash := sha256.New()
	size, err = io.Copy(hash, file)
	if err == nil {
		err = file.Sync()
	}

	return hex.EncodeToString(hash.Sum(nil)), size, errors.Join(err, file.Close())
}

// AddBytes is like Add for content in memory. It writes nothing if the same content is already stored.
func (s *Store) AddBytes(path string, content []byte) (File, error) {
	sum := sha256.Sum256(content)
	file := File{Path: filepath.ToSlash(path), Size: int64(len(content)), SHA256: hex.EncodeToString(sum[:])}
	if s.isStored(file) {
		return s.reportAdded(file)
	}
	return s.Add(path, func(to string) error { return os.WriteFile(to, content, 0o600) })
}

// isStored reports whether the store has the file's content intact. A damaged part counts as missing, so that it is
// written again, which also repairs the earlier backups that share it.
func (s *Store) isStored(file File) bool { return s.copyContent(file, io.Discard) == nil }

func (s *Store) moveIntoStore(file File, temporary string) error {
	folder := filepath.Dir(s.contentPath(file.SHA256))
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if s.Erase {
		_ = shred.Remove(s.contentPath(file.SHA256))
	}
	if err := os.Rename(temporary, s.contentPath(file.SHA256)); err != nil {
		return err
	}

	s.Written += file.Size
	return atomicfile.SyncDir(folder, filepath.Dir(folder))
}

// Finish completes a backup by writing its manifest (the list of its files). It fails with the code backup/in-use if a
// backup with the same name exists, which means that both started in the same second.
func (s *Store) Finish(manifest List) error {
	manifest.Format = Format
	data, err := json.MarshalIndent(manifest, "", " ")
	if err != nil {
		return fmt.Errorf("backup: encode manifest: %w", err)
	}

	path := s.manifestPath(manifest.Name)
	if _, err := os.Stat(path); err == nil {
		return decider.Refuse("backup/in-use", "folder", s.dir)
	}

	if err := atomicfile.Write(path, data); err != nil {
		return fmt.Errorf("backup: write manifest: %w", err)
	}

	return nil
}

// Lists returns each backup's manifest (the list of its files), newest first. An unreadable manifest fails with the
// code backup/damaged, because nobody could tell which stored files that backup needs. An unknown format fails with
// backup/newer.
func (s *Store) Lists() ([]List, error) {
	lists, damaged, err := s.ReadableLists()
	if err == nil && len(damaged) > 0 {
		return nil, s.Damaged(damaged[0])
	}
	return lists, err
}

// Damaged returns the error for a backup whose manifest is unreadable.
func (s *Store) Damaged(name string) error {
	return decider.Refuse("backup/damaged", "file", s.manifestPath(name))
}

func (s *Store) manifestPath(name string) string { return filepath.Join(s.dir, name+manifestSuffix) }

// Names returns the sorted names of the backups, without reading them. A missing folder has none.
func (s *Store) Names() (names []string, err error) {
	entries, err := os.ReadDir(s.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("backup: read folder: %w", err)
	}

	for _, entry := range entries {
		name, isJSON := strings.CutSuffix(entry.Name(), manifestSuffix)
		if _, err := time.Parse(nameLayout, name); isJSON && err == nil {
			names = append(names, name)
		}
	}

	return names, nil
}

// ReadableLists is like Lists, but returns the names of the unreadable manifests instead of failing.
func (s *Store) ReadableLists() (lists []List, damaged []string, err error) {
	names, err := s.Names()
	if err != nil {
		return nil, nil, err
	}

	for _, name := range names {
		data, err := os.ReadFile(s.manifestPath(name))
		if errors.Is(err, fs.ErrPermission) {
			return nil, nil, fmt.Errorf("backup: read manifest: %w", err)
		}

		var list List
		switch {
		case err != nil || json.Unmarshal(data, &list) != nil || list.Name != name:
			damaged = append(damaged, name)
		case list.Format == Format:
			lists = append(lists, list)
		case formatPattern.MatchString(list.Format):
			return nil, nil, decider.Refuse("backup/newer", "file", s.manifestPath(name), "format", list.Format)
		default:
			damaged = append(damaged, name)
		}
	}

	slices.SortFunc(lists, newestFirst)
	return lists, damaged, nil
}

// SetAside renames an unreadable manifest, so that it no longer counts as a backup.
func (s *Store) SetAside(name string) error {
	return os.Rename(s.manifestPath(name), filepath.Join(s.dir, name+damagedSuffix))
}

// Restore writes the files of a backup below a folder and verifies their checksums. It stops at the first missing
// or damaged file (backup/damaged).
func (s *Store) Restore(list List, dir string) error {
	for _, file := range list.Files {
		relativePath := filepath.FromSlash(file.Path)
		if !filepath.IsLocal(relativePath) || !checksumPattern.MatchString(file.SHA256) {
			return s.Damaged(list.Name)
		}
		if err := s.restoreFile(file, filepath.Join(dir, relativePath)); err != nil {
			return err
		}
	}

	return nil
}

// Verify reads every file of a backup, and fails with backup/damaged at the first that is missing or damaged.
func (s *Store) Verify(list List) error {
	for _, file := range list.Files {
		if err := s.copyContent(file, io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// VerifyUntil is a Verify that ends in time. It finds every file that is missing or has another size, but compares
// checksums only until the deadline.
func (s *Store) VerifyUntil(list List, deadline time.Time) error {
	for _, file := range list.Files {
		if time.Now().Before(deadline) || !s.hasSize(file) {
			if err := s.copyContent(file, io.Discard); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Store) hasSize(file File) bool {
	if !checksumPattern.MatchString(file.SHA256) {
		return false
	}
	info, err := os.Stat(s.contentPath(file.SHA256))
	return err == nil && info.Size() == file.Size
}

// Content returns the verified content of a file.
func (s *Store) Content(file File) ([]byte, error) {
	var content bytes.Buffer
	err := s.copyContent(file, &content)
	return content.Bytes(), err
}

// restoreFile copies the stored content of a file to path, which must not exist.
func (s *Store) restoreFile(file File, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("backup: create folder: %w", err)
	}

	target, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("backup: create restored file: %w", err)
	}

	if err = s.copyContent(file, target); err == nil {
		err = target.Sync()
	}
	return errors.Join(err, target.Close())
}

func (s *Store) copyContent(file File, w io.Writer) error {
	if !checksumPattern.MatchString(file.SHA256) {
		return decider.Refuse("backup/damaged", "file", file.Path)
	}

	source, err := os.Open(s.contentPath(file.SHA256))
	if errors.Is(err, fs.ErrNotExist) {
		return decider.Refuse("backup/damaged", "file", s.contentPath(file.SHA256))
	}
	if err != nil {
		return fmt.Errorf("backup: open stored file: %w", err)
	}
	defer source.Close()

	hash := sha256.New()
	if _, err := io.Copy(io.MultiWriter(w, hash), source); err != nil {
		return fmt.Errorf("backup: copy %s: %w", file.Path, err)
	}
	if hex.EncodeToString(hash.Sum(nil)) != file.SHA256 {
		return decider.Refuse("backup/damaged", "file", s.contentPath(file.SHA256))
	}

	return nil
}

// Prune keeps the given number of newest backups and removes the others. It returns the number of removed backups.
func (s *Store) Prune(keep int) (removed int, err error) {
	manifests, err := s.Lists()
	if err != nil || len(manifests) <= keep {
		return 0, err
	}
	return len(manifests) - keep, s.Remove(manifests[keep:])
}

// Remove removes backups, together with the content that no remaining backup needs.
func (s *Store) Remove(backups []List) error {
	for _, manifest := range backups { // remove the manifests first, so that none refers to missing content
		if err := os.Remove(s.manifestPath(manifest.Name)); err != nil {
			return fmt.Errorf("backup: remove manifest: %w", err)
		}
		_ = os.Remove(s.drillPath(manifest.Name))
	}

	remaining, err := s.Lists()
	if err != nil {
		return err
	}
	neededChecksums := map[string]bool{}
	for _, manifest := range remaining {
		for _, file := range manifest.Files {
			neededChecksums[file.SHA256] = true
		}
	}

	contentDir := filepath.Join(s.dir, contentFolder)
	return filepath.WalkDir(contentDir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && isTemporary(entry) {
			return fs.SkipDir
		}
		if err == nil && !entry.IsDir() && !neededChecksums[entry.Name()] {
			err = s.remove(path)
		}
		return err
	})
}
