// Package diskfaults simulates disk failures for tests. It records everything that an unmodified program writes below
// a folder, reconstructs what a power cut, a kill or a lying disk would have left at any moment, and can make
// operations fail.
//
//	program ──system calls──► Run (watch.go) ──► Disk: an exact list of what was written, synced, made, renamed, removed
//	                                                     └─► Leave: the folder after a cut at one position of that list
//
// A single run of a program thus yields as many reproducible power cuts as it had disk operations. The package
// needs Linux on amd64, but no privileges and no mount.
//
// A cut follows the rules of ext4 and XFS: synced data stays. The system may have written each other page of 4 KiB
// or not, in any order and any of its versions. Changes of names (made, renamed, removed) stay in order up to some
// moment, which is at least the last one that a sync of a file or folder included.
//
// The tests of a program define what it must not lose (tests/durability/faults_test.go).
package diskfaults

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
)

// pageSize is the size of a disk page in bytes. In a simulated power cut, a page survives or is lost as a whole.
const pageSize = 4096

// Kind is the type of a disk operation.
type Kind uint8

const (
	Write Kind = iota
	Truncate
	Sync   // fsync or fdatasync, of a file or a folder
	Make   // open with O_CREAT, or mkdir
	Rename // replaces an existing target
	Link
	Remove // a file or an empty folder
)

func (k Kind) String() string {
	return [...]string{"write", "truncate", "sync", "make", "rename", "link", "remove"}[k]
}

// Op is one recorded disk operation of the program under test. Operations are atomic and strictly ordered.
type Op struct {
	Kind Kind
	// Path is the file's name at the time of the operation, relative to the recorded folder.
	Path string
	// To is the new name in a Rename or Link.
	To string

	node         *node
	parent       *node
	targetParent *node
	offset       int64 // offset of a Write, length after a Truncate
	data         []byte
	// failed is true for a Sync that returned an injected error.
	failed bool
}

func (o Op) String() string {
	if o.To != "" {
		return fmt.Sprint(o.Kind, " ", o.Path, " to ", o.To)
	}
	return fmt.Sprint(o.Kind, " ", o.Path)
}

// node is a file or folder, independent of its name.
type node struct {
	isFolder bool
	mode     os.FileMode
	initial  []byte // content before the first operation
}

// ErrNowhere is the "unsupported system" error: this operating system cannot record a program's disk operations.
var ErrNowhere = errors.New("recording disk operations requires amd64, seccomp, and Linux 5.19 or newer")

// Disk is a recording of the file operations that the program under test makes in one folder. The function Run starts
// the program and the recording. Disk is safe for concurrent use.
type Disk struct {
	root string

	mu           sync.Mutex // guards the fields below
	ops          []Op
	nodesByInode map[uint64]*node
	initialNames map[string]*node
	injectError  func(Op) syscall.Errno
}

func newDisk(root string) (*Disk, error) {
	root, err := filepath.EvalSymlinks(root)
	if err != nil {
		return nil, fmt.Errorf("simulate disk failures: resolve symlinks in the path of the test folder: %w", err)
	}

	d := &Disk{root: root, nodesByInode: map[uint64]*node{}, initialNames: map[string]*node{}}
	return d, filepath.Walk(root, func(path string, info os.FileInfo, err error) error {
		if err != nil {
			return err
		}

		entry := &node{isFolder: info.IsDir(), mode: info.Mode().Perm()}
		if !entry.isFolder {
			if entry.initial, err = os.ReadFile(path); err != nil {
				return err
			}
		}

		d.nodesByInode[inode(info)] = entry
		d.initialNames[d.relativePath(path)] = entry
		return nil
	})
}

func inode(info os.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

func (d *Disk) relativePath(path string) string {
	relative, err := filepath.Rel(d.root, path)
	if err != nil {
		return path
	}
	return relative
}

// Now returns the number of disk operations recorded so far, which serves as a logical clock. Use it as Cut.At to
// simulate a power cut at this moment.
func (d *Disk) Now() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.ops)
}

// Ops returns all operations so far.
func (d *Disk) Ops() []Op {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ops[:len(d.ops):len(d.ops)]
}

// Refuse makes the simulated disk refuse operations. It calls inject before each operation, and a non-zero result
// becomes the operation's error. Passing nil ends the injection. As on Linux, the data of a failed Sync is lost, even
// if a later Sync succeeds.
func (d *Disk) Refuse(inject func(Op) syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.injectError = inject
}

// Keep is an enum for the amount of unsynced data that survives a simulated power cut: Nothing, Some or All.
type Keep uint8

const (
	// Nothing means that a simulated power cut loses all unsynced data.
	Nothing Keep = iota
	// Some means that a random, but reproducible, part of the unsynced data survives a simulated power cut.
	Some
	// All means that all unsynced data survives the simulated failure, as when only the process is killed.
	All
)

// String names the amount of unsynced data that survives a simulated power cut.
func (k Keep) String() string { return [...]string{"nothing", "some", "all"}[k] }

// Cut describes a simulated power cut: when it happens, and which unsynced data survives it.
type Cut struct {
	// At is the moment of the simulated power cut, given as the number of disk operations that complete before it.
	At   int
	Keep Keep
	// Seed seeds the random choice of which unsynced data survives the power cut. It matters only for a partial loss.
	Seed uint64
	// Lies simulates a faulty disk that confirms an fsync without writing the data. It reports whether that happens to
	// the file at path. If Lies is nil, all syncs work.
	Lies func(path string) bool
}

func (cut Cut) String() string {
	return fmt.Sprintf("power cut after %d operations, unsynced data kept: %s, seed %d", cut.At, cut.Keep, cut.Seed)
}

// Leave writes the files that a simulated power cut would leave behind into the empty folder dir. cut.Keep says whether
// Nothing, Some or All of the unsynced data survives. Files for which skip returns true are omitted; skip may be nil.
func (d *Disk) Leave(powerCut Cut, dir string, skip func(path string) bool) error {
	ops := d.Ops()[:powerCut.At]
	rng := rand.New(rand.NewPCG(powerCut.Seed, uint64(powerCut.At)))

	// The creations, renames and removals among the first durableOpCount operations survive.
	durableOpCount := len(ops)
	if powerCut.Keep != All {
		durableOpCount = countDurableOps(ops, powerCut.Lies)
		if powerCut.Keep == Some {
			durableOpCount += rng.IntN(len(ops) - durableOpCount + 1)
		}
	}

	survivorsByPath := replayDirectoryChanges(d.initialNames, ops[:durableOpCount])
	survivingContentOf := replayFileContents(ops, powerCut, rng)
	for _, path := range slices.Sorted(maps.Keys(survivorsByPath)) { // folders come before their content
		entry := survivorsByPath[path]
		if skip != nil && skip(path) {
			continue
		}

		target := filepath.Join(dir, path)
		var err error
		if !entry.isFolder {
			err = os.WriteFile(target, survivingContentOf(entry), entry.mode)
		} else if path != "." {
			err = os.Mkdir(target, entry.mode|0o700)
		}
		if err != nil {
			return fmt.Errorf("simulate power cut: write surviving file to output folder: %w", err)
		}
	}

	return nil
}

// Same checks that replaying the recorded operations gives the same files as the real folder. If not, it returns an
// error, because the recording is incomplete. It skips the content of files for which ignoreContent returns true.
func (d *Disk) Same(ignoreContent func(path string) bool) error {
	ops := d.Ops()
	nodesByPath := replayDirectoryChanges(d.initialNames, ops)
	replayedContentOf := replayFileContents(ops, Cut{At: len(ops), Keep: All}, nil)

	var errs []error
	seen := map[string]bool{}
	err := filepath.Walk(d.root, func(path string, info os.FileInfo, err error) error {
		if err != nil {
			return err
		}

		path = d.relativePath(path)
		seen[path] = true
		entry := nodesByPath[path]
		if entry == nil || entry.isFolder != info.IsDir() {
			errs = append(errs, fmt.Errorf("%s exists on disk, but no intercepted system call created it", path))
			return nil
		}

		if entry.isFolder || ignoreContent(path) {
			return nil
		}

		want := replayedContentOf(entry)
		got, err := os.ReadFile(filepath.Join(d.root, path))
		if err != nil || string(got) != string(want) {
			errs = append(errs, fmt.Errorf("%s differs from the replayed writes: got %d bytes, want %d (read error: %v)",
				path, len(got), len(want), err))
		}

		return nil
	})

	for path := range nodesByPath {
		if !seen[path] {
			errs = append(errs, fmt.Errorf("%s is missing on disk, but no intercepted system call removed it", path))
		}
	}

	return errors.Join(append(errs, err)...)
}
