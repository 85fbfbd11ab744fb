package faults

import (
	"bytes"
	"slices"
)

// Freed returns the content of the blocks that truncating or removing files released, up to the given operation.
// A raw disk image contains it until the file system reuses the blocks. If the disk may hold an older version of a
// page than the program wrote, the result contains both. A file that was removed and created again counts as
// removed.
func (d *Disk) Freed(operations int) [][]byte {
	ops := d.Ops()[:operations]
	var blocks [][]byte
	free := func(data []byte) {
		if len(bytes.Trim(data, "\x00")) > 0 {
			blocks = append(blocks, slices.Clone(data))
		}
	}

	files := filesAfter(ops, Cut{}, nil, free)
	for _, n := range namesAfter(d.initialNames, ops) {
		delete(files, n)
	}

	for _, f := range files {
		free(f.cached)
		free(f.onDisk)
	}

	return blocks
}
