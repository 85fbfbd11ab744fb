// Package faults simulates disk failures for tests. It records everything that an unmodified program writes below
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
// The tests of a program define what it must not lose (services/tavolo/faults_test.go).
package faults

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

// pageSize is the unit, in bytes, that a disk keeps or loses.
const pageSize = 4096

// Kind is the type of a disk operation.
type Kind uint8

const (
	Write Kind = iota
	Truncate
	Sync   // fsync or fdatasync, of a file or a folder
	Make   // creates a file or folder
	Rename // renames a file or folder, replacing an existing target
	Link   // creates a hard link
	Remove // removes a file or an empty folder
)

func (k Kind) String() string {
	return [...]string{"write", "truncate", "sync", "make", "rename", "link", "remove"}[k]
}

// Op is one operation of a program. Operations are atomic and strictly ordered.
type Op struct {
	Kind Kind
	// Path is the file's name at the time of the operation, relative to the recorded folder.
	Path string
	// To is the new name in a Rename or Link.
	To string

	node         *node
	parent       *node // the folder that contains Path
	targetParent *node // the folder that contains To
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

// ErrNowhere is returned on systems where disk operations cannot be recorded.
var ErrNowhere = errors.New("faults: recording disk operations requires Linux 5.19 or newer")

// Disk records all operations on a folder since Run. It is safe for concurrent use.
type Disk struct {
	root string

	mu           sync.Mutex // guards the fields below
	ops          []Op
	nodesByInode map[uint64]*node
	initialNames map[string]*node // initial files by path
	injectError  func(Op) syscall.Errno
}

// newDisk returns a Disk whose initial state is the current content of the folder root.
func newDisk(root string) (*Disk, error) {
	root, err := filepath.EvalSymlinks(root)
	if err != nil {
		return nil, fmt.Errorf("faults: resolve path of recorded folder: %w", err)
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

// Refuse injects disk errors. inject is called before each operation, and a non-zero result makes the operation fail.
// Passing nil ends the injection. As on Linux, the data of a failed Sync is lost, even if a later Sync succeeds.
func (d *Disk) Refuse(inject func(Op) syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.injectError = inject
}

// Keep selects how much unsynced data survives a simulated power cut.
type Keep uint8

const (
	// Nothing keeps only synced data.
	Nothing Keep = iota
	// Some keeps a random part of the unsynced data, chosen by Cut.Seed.
	Some
	// All keeps all data, as when only the process is killed.
	All
)

func (k Keep) String() string { return [...]string{"nothing", "some", "all"}[k] }

// Cut describes a simulated power cut: when it happens, and which unsynced data survives it.
type Cut struct {
	// At is the number of disk operations that complete before the power cut.
	At   int
	Keep Keep
	// Seed determines which unsynced data survives if Keep is Some.
	Seed uint64
	// Lies reports whether the disk only pretends to sync the file at path. If Lies is nil, all syncs work.
	Lies func(path string) bool
}

func (cut Cut) String() string {
	return fmt.Sprintf("cut %d, %s kept, seed %d", cut.At, cut.Keep, cut.Seed)
}

// Leave simulates a power cut, and writes the files that would survive it into the empty folder dir. Files for which
// skip returns true are omitted; skip may be nil.
func (d *Disk) Leave(cut Cut, dir string, skip func(path string) bool) error {
	ops := d.Ops()[:cut.At]
	rng := rand.New(rand.NewPCG(cut.Seed, uint64(cut.At)))

	// The creations, renames and removals among the first durableOps operations survive.
	durableOps := len(ops)
	if cut.Keep != All {
		durableOps = durableNameChanges(ops, cut.Lies)
		if cut.Keep == Some { // a random number of the unsynced operations survives too
			unsyncedOps := len(ops) - durableOps
			durableOps += rng.IntN(unsyncedOps + 1)
		}
	}

	nodesByPath := namesAfter(d.initialNames, ops[:durableOps])
	contentOf := contentAfter(ops, cut, rng)
	for _, path := range slices.Sorted(maps.Keys(nodesByPath)) { // folders come before their content
		entry := nodesByPath[path]
		if skip != nil && skip(path) {
			continue
		}

		target := filepath.Join(dir, path)
		var err error
		if !entry.isFolder {
			err = os.WriteFile(target, contentOf(entry), entry.mode)
		} else if path != "." {
			err = os.Mkdir(target, entry.mode|0o700)
		}
		if err != nil {
			return fmt.Errorf("faults: write the disk's state after a simulated power cut: %w", err)
		}
	}

	return nil
}

// Same returns an error if replaying the recorded operations does not reproduce the real folder, which means that the
// recording is incomplete. It does not compare the content of files for which ignoreContent returns true.
func (d *Disk) Same(ignoreContent func(path string) bool) error {
	ops := d.Ops()
	nodesByPath := namesAfter(d.initialNames, ops)
	contentOf := contentAfter(ops, Cut{At: len(ops), Keep: All}, nil)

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
			errs = append(errs, fmt.Errorf("%s exists, but its creation was not recorded", path))
			return nil
		}

		if entry.isFolder || ignoreContent(path) {
			return nil
		}

		want := contentOf(entry)
		got, err := os.ReadFile(filepath.Join(d.root, path))
		if err != nil || string(got) != string(want) {
			errs = append(errs, fmt.Errorf("%s differs from the recording: got %d bytes, want %d (read error: %v)",
				path, len(got), len(want), err))
		}

		return nil
	})

	for path := range nodesByPath {
		if !seen[path] {
			errs = append(errs, fmt.Errorf("%s is missing, but its removal was not recorded", path))
		}
	}

	return errors.Join(append(errs, err)...)
}
