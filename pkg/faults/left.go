package faults

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Reconstruction of the disk after a cut: first the names, then the content of each file.

// namesKept returns the number of operations whose changes of names survive a cut. Syncing a file or folder
// preserves its last change of names and all earlier ones.
func namesKept(ops []Op, lies func(string) bool) (kept int) {
	touched := map[*node]int{} // last change of a file's names, or of the names in a folder
	for i, o := range ops {
		switch o.Kind {
		case Make, Rename, Link, Remove:
			touched[o.node], touched[o.in], touched[o.into] = i+1, i+1, i+1
		case Sync:
			if !o.failed && (lies == nil || !lies(o.Path)) {
				kept = max(kept, touched[o.node])
			}
		}
	}

	return kept
}

// namesAfter returns the files by path after some operations.
func namesAfter(begin map[string]*node, ops []Op) map[string]*node {
	names := maps.Clone(begin)
	for _, o := range ops {
		switch o.Kind {
		case Make:
			names[o.Path] = o.node
		case Link:
			names[o.To] = o.node
		case Remove:
			delete(names, o.Path)
		case Rename:
			delete(names, o.Path)
			names[o.To] = o.node
			if o.node.folder {
				for path, n := range maps.Clone(names) {
					if rest, inside := strings.CutPrefix(path, o.Path+"/"); inside {
						delete(names, path)
						names[o.To+"/"+rest] = n
					}
				}
			}
		}
	}

	return names
}

// inOrder sorts folders before their content.
func inOrder(names map[string]*node) []string { return slices.Sorted(maps.Keys(names)) }

// file holds two versions of a file: seen by the program, and kept on the disk.
type file struct {
	seen, kept      []byte
	dirty           map[int64]bool // pages for which the disk has an older version
	shortest        int64          // shortest length since the disk last recorded the length, -1 for none
	writebackChance float64        // probability that a page is written without a sync
}

// contentAfter returns the content of all files that were written.
func contentAfter(ops []Op, c Cut, draw *rand.Rand) map[*node][]byte {
	all := map[*node][]byte{}
	for n, f := range filesAfter(ops, c, draw, func([]byte) {}) {
		all[n] = f.kept
		if c.Keep == All {
			all[n] = f.seen
		}
	}

	return all
}

// filesAfter returns both versions of each written file. It calls freed with the data that truncating removes.
func filesAfter(ops []Op, c Cut, draw *rand.Rand, freed func([]byte)) map[*node]*file {
	files := map[*node]*file{}
	for _, o := range ops {
		if o.Kind != Write && o.Kind != Truncate && (o.Kind != Sync || o.node.folder) {
			continue
		}

		f := files[o.node]
		if f == nil {
			f = &file{seen: slices.Clone(o.node.before), kept: slices.Clone(o.node.before), dirty: map[int64]bool{}, shortest: -1}
			if c.Keep == Some {
				f.writebackChance = []float64{0, 0.1, 0.5, 0.9}[draw.IntN(4)]
			}
			files[o.node] = f
		}

		switch o.Kind {
		case Write:
			f.write(o.at, o.data)
			for p := o.at / page; c.Keep == Some && p*page < o.at+int64(len(o.data)); p++ {
				if draw.Float64() < f.writebackChance {
					f.writeBack(p)
				}
			}
		case Truncate:
			freed(f.seen[min(o.at, int64(len(f.seen))):])
			freed(f.kept[min(o.at, int64(len(f.kept))):])
			f.resize(o.at)
		case Sync:
			switch {
			case o.failed: // Linux then considers the pages written and does not retry
				clear(f.dirty)
			case c.Lies == nil || !c.Lies(o.Path):
				f.sync()
			}
		}
	}

	return files
}

func (f *file) write(at int64, data []byte) {
	if end := at + int64(len(data)); end > int64(len(f.seen)) {
		f.seen = resized(f.seen, end)
	}
	copy(f.seen[at:], data)
	for p := at / page; p*page < at+int64(len(data)); p++ {
		f.dirty[p] = true
	}
}

func (f *file) resize(size int64) {
	if size < int64(len(f.seen)) && (f.shortest < 0 || size < f.shortest) {
		f.shortest = size
	}

	f.seen = resized(f.seen, size)
	for p := range f.dirty {
		if p*page >= size {
			delete(f.dirty, p)
		}
	}
}

// writeBack writes a page in its current state to the disk, after applying an earlier truncation.
func (f *file) writeBack(p int64) {
	if f.shortest >= 0 {
		f.kept, f.shortest = resized(f.kept, min(f.shortest, int64(len(f.kept)))), -1
	}

	from, to := p*page, min((p+1)*page, int64(len(f.seen)))
	if to > int64(len(f.kept)) {
		f.kept = resized(f.kept, to)
	}

	copy(f.kept[from:to], f.seen[from:to])
	delete(f.dirty, p)
}

func (f *file) sync() {
	for _, p := range slices.Sorted(maps.Keys(f.dirty)) {
		f.writeBack(p)
	}
	f.kept, f.shortest = resized(f.kept, int64(len(f.seen))), -1
}

func resized(data []byte, size int64) []byte {
	if size <= int64(len(data)) {
		return data[:size:size]
	}
	return append(data, make([]byte, size-int64(len(data)))...)
}
