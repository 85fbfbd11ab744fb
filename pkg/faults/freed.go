package faults

import (
	"bytes"
	"slices"
)

// Freed returns the data that the first opCount operations released by truncating or removing files. Such data can
// still be read from the raw disk until the file system reuses its blocks. The result includes both the cached and the
// on-disk version of the data.
func (d *Disk) Freed(opCount int) [][]byte {
	ops := d.Ops()[:opCount]
	var blocks [][]byte
	collectUnlessZeros := func(data []byte) {
		if len(bytes.Trim(data, "\x00")) > 0 {
			blocks = append(blocks, slices.Clone(data))
		}
	}

	files := filesAfter(ops, Cut{Keep: Nothing}, nil, collectUnlessZeros) // collects the truncated data
	// Drop the files that still have a name, which leaves the removed and the replaced files.
	for _, survivor := range namesAfter(d.initialNames, ops) {
		delete(files, survivor)
	}

	for _, f := range files {
		collectUnlessZeros(f.cached)
		collectUnlessZeros(f.onDisk)
	}

	return blocks
}
