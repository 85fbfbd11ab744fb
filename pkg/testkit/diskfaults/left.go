package diskfaults

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// countDurableOps returns how many of the first operations are safe from a power cut, as far as directory changes
// (creations, renames, links and removals) are concerned. Syncing a file or folder persists its latest directory change
// and every change before that. A sync has no effect if ignoresSync returns true for its path.
func countDurableOps(ops []Op, ignoresSync func(string) bool) (count int) {
	lastChange := map[*node]int{}
	for i, op := range ops {
		switch op.Kind {
		case Make, Rename, Link, Remove:
			for _, affected := range []*node{op.node, op.parent, op.targetParent} {
				lastChange[affected] = i + 1
			}
		case Sync:
			if op.failed {
				continue
			}
			if ignoresSync == nil || !ignoresSync(op.Path) {
				count = max(count, lastChange[op.node])
			}
		}
	}

	return count
}

func replayDirectoryChanges(initial map[string]*node, ops []Op) map[string]*node {
	nodesByPath := maps.Clone(initial)
	for _, op := range ops {
		switch op.Kind {
		case Make:
			nodesByPath[op.Path] = op.node
		case Link:
			nodesByPath[op.To] = op.node
		case Remove:
			delete(nodesByPath, op.Path)
		case Rename:
			delete(nodesByPath, op.Path)
			nodesByPath[op.To] = op.node
			if op.node.isFolder {
				for path, child := range maps.Clone(nodesByPath) {
					if pathInFolder, inside := strings.CutPrefix(path, op.Path+"/"); inside {
						delete(nodesByPath, path)
						nodesByPath[op.To+"/"+pathInFolder] = child
					}
				}
			}
		}
	}

	return nodesByPath
}

// simulatedFile holds two versions of a file: the one in the page cache, which the program sees, and the one on the
// disk.
type simulatedFile struct {
	cached, onDisk []byte
	// dirty holds the numbers of the pages for which the disk has an older version.
	dirty map[int64]bool
	// pendingTruncation is the length to which the on-disk file must still be truncated, or -1 if there is none.
	pendingTruncation int64
	// writebackChance is the probability that the system writes a page to disk without a sync.
	writebackChance float64
}

func replayFileContents(ops []Op, powerCut Cut, rng *rand.Rand) func(*node) []byte {
	files := filesAfter(ops, powerCut, rng, func([]byte) {})
	return func(n *node) []byte {
		f := files[n]
		switch {
		case f == nil:
			return n.initial
		case powerCut.Keep == All:
			return f.cached
		default:
			return f.onDisk
		}
	}
}

// filesAfter replays ops, and returns the cached and the on-disk content of each file that they changed. powerCut says
// which syncs the disk ignores, and whether random unsynced pages reach the disk; rng picks those pages. onTruncated is
// called with the data that each truncation removes.
func filesAfter(ops []Op, powerCut Cut, rng *rand.Rand, onTruncated func([]byte)) map[*node]*simulatedFile {
	files := map[*node]*simulatedFile{}
	for _, op := range ops {
		isFileSync := op.Kind == Sync && !op.node.isFolder
		changesContent := op.Kind == Write || op.Kind == Truncate || isFileSync
		if !changesContent {
			continue
		}

		f := files[op.node]
		if f == nil {
			f = &simulatedFile{
				cached: slices.Clone(op.node.initial), onDisk: slices.Clone(op.node.initial),
				dirty: map[int64]bool{}, pendingTruncation: -1,
			}
			if powerCut.Keep == Some {
				chances := []float64{0, 0.1, 0.5, 0.9}
				f.writebackChance = chances[rng.IntN(len(chances))]
			}
			files[op.node] = f
		}

		switch op.Kind {
		case Write:
			f.write(op.offset, op.data)
			if powerCut.Keep == Some {
				f.writeBackRandomly(op, rng)
			}
		case Truncate:
			newSize := op.offset
			onTruncated(f.cached[min(newSize, int64(len(f.cached))):])
			onTruncated(f.onDisk[min(newSize, int64(len(f.onDisk))):])
			f.resize(newSize)
		case Sync:
			switch {
			case op.failed: // Linux then considers the pages written and does not retry
				clear(f.dirty)
			case powerCut.Lies == nil || !powerCut.Lies(op.Path):
				f.sync()
			}
		}
	}

	return files
}

func (f *simulatedFile) writeBackRandomly(write Op, rng *rand.Rand) {
	end := write.offset + int64(len(write.data))
	for page := write.offset / pageSize; page*pageSize < end; page++ {
		if rng.Float64() < f.writebackChance {
			f.writeBack(page)
		}
	}
}

func (f *simulatedFile) write(offset int64, data []byte) {
	end := offset + int64(len(data))
	if end > int64(len(f.cached)) {
		f.cached = resized(f.cached, end)
	}
	copy(f.cached[offset:], data)
	for page := offset / pageSize; page*pageSize < end; page++ {
		f.dirty[page] = true
	}
}

// resize changes only the simulated page cache. The disk changes at the next writeback or sync.
func (f *simulatedFile) resize(size int64) {
	shrinks := size < int64(len(f.cached))
	isSmallestTruncation := f.pendingTruncation < 0 || size < f.pendingTruncation // negative: none is pending
	if shrinks && isSmallestTruncation {
		f.pendingTruncation = size
	}

	f.cached = resized(f.cached, size)
	maps.DeleteFunc(f.dirty, func(page int64, _ bool) bool { return page*pageSize >= size })
}

// writeBack first applies any pending truncation.
func (f *simulatedFile) writeBack(page int64) {
	if f.pendingTruncation >= 0 {
		f.onDisk = resized(f.onDisk, min(f.pendingTruncation, int64(len(f.onDisk))))
		f.pendingTruncation = -1
	}

	start, end := page*pageSize, min((page+1)*pageSize, int64(len(f.cached)))
	if end > int64(len(f.onDisk)) {
		f.onDisk = resized(f.onDisk, end)
	}

	copy(f.onDisk[start:end], f.cached[start:end])
	delete(f.dirty, page)
}

func (f *simulatedFile) sync() {
	for _, page := range slices.Sorted(maps.Keys(f.dirty)) {
		f.writeBack(page)
	}
	f.onDisk = resized(f.onDisk, int64(len(f.cached)))
	f.pendingTruncation = -1
}

func resized(data []byte, size int64) []byte {
	if size <= int64(len(data)) {
		return data[:size:size]
	}
	return append(data, make([]byte, size-int64(len(data)))...)
}
