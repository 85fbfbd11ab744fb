package history

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/decider"
)

// A witness is another department, or any outsider, that stores the checkpoints of an installation. A record
// cannot be changed unnoticed without also changing the witness's files.
//
//	DIR/<key>/<workspace>.txt             the public key and all stored checkpoints, as text for `tavolo verify`
//	DIR/<key>/<workspace>.other.txt       a history file with the same key that does not continue them, as evidence
//	DIR/<key>/<workspace>.before-….txt    the checkpoints from before a restore that the witness accepted
const (
	checkpointSuffix, conflictSuffix, beforePart = ".txt", ".other.txt", ".before-"
)

// Kept describes what a witness has stored of one department.
type Kept struct {
	Workspace string
	// Newest is the last stored checkpoint.
	Newest Signed
	// File contains all checkpoints. Other is a later file that does not continue them, or "".
	File, Other string
}

// Keep adds the checkpoint of a history file to the folder of a witness if the file continues the stored ones.
// With anew set it starts over, after a restore that was announced to the witness. more reports whether it stored
// something; an outdated file changes nothing.
//
// Refusals: those of Find and Begins, and history/not-comparable for a file without hashes.
func Keep(dir string, data []byte, anew bool) (k Kept, more bool, err error) {
	f, err := Find(data, "")
	if err == nil && !f.Whole() {
		err = decider.Refuse(CodeNotComparable)
	}

	if err != nil {
		return k, false, err
	}

	// the key's name is the same for all installations, the hash after it is unique
	_, hash, _ := strings.Cut(f.Key, "+")
	hash, _, _ = strings.Cut(hash, "+")

	name := filepath.Base(f.Checkpoint.Workspace)
	// the workspace comes from outside and becomes a file name
	if name != f.Checkpoint.Workspace || strings.HasPrefix(name, ".") {
		return k, false, decider.Refuse(CodeChanged)
	}

	stem := filepath.Join(dir, hash, name)
	k = Kept{Workspace: name, Newest: f.Checkpoint, File: stem + checkpointSuffix}
	was, err := os.ReadFile(k.File)
	if errors.Is(err, fs.ErrNotExist) {
		if err = os.MkdirAll(filepath.Dir(stem), 0o700); err == nil {
			err = WriteWhole(k.File, f.Key+"\n\n"+f.Checkpoint.Text)
		}
		return k, true, err
	}

	if err != nil {
		return k, false, err
	}

	kept, err := Find(was, f.Key)
	if err != nil {
		return k, false, err
	}

	newest := newestOf(kept.All)
	late := f.Checkpoint.Size < newest.Size && f.Checkpoint.At.Before(newest.At) // an outdated file that was sent again
	all := slices.DeleteFunc(slices.Clone(kept.All), func(c Signed) bool { return late && c.Size > f.Checkpoint.Size })
	if other := f.BeginsWith(all); other != nil {
		if !anew {
			k.Newest, k.Other = newest, stem+conflictSuffix
			return k, false, errors.Join(other, WriteWhole(k.Other, string(data)))
		}
		if err := os.Rename(k.File, stem+beforePart+f.Checkpoint.At.Format("20060102T150405")+checkpointSuffix); err != nil {
			return k, false, err
		}
		was = []byte(f.Key + "\n")
	} else if late || f.Checkpoint.Size == newest.Size {
		k.Newest = newest
		return k, false, removeConflict(stem)
	}

	return k, true, errors.Join(WriteWhole(k.File, string(was)+"\n"+f.Checkpoint.Text), removeConflict(stem))
}

// removeConflict removes the conflicting file, because the record continues the stored checkpoints again.
func removeConflict(stem string) error {
	if err := os.Remove(stem + conflictSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func newestOf(all []Signed) Signed {
	return slices.MaxFunc(all, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })
}

// ReadKept returns what a witness has stored, nothing if the folder does not exist.
func ReadKept(dir string) (all []Kept, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*", "*"+checkpointSuffix))
	if err != nil {
		return nil, err
	}

	for _, file := range files {
		if strings.HasSuffix(file, conflictSuffix) || strings.Contains(filepath.Base(file), beforePart) {
			continue
		}

		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}

		f, err := Find(data, "")
		if err != nil {
			return nil, err
		}

		k := Kept{Workspace: f.Checkpoint.Workspace, Newest: newestOf(f.All), File: file}
		if other := strings.TrimSuffix(file, checkpointSuffix) + conflictSuffix; exists(other) {
			k.Other = other
		}

		all = append(all, k)
	}

	return all, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
