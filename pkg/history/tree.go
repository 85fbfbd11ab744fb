package history

import (
	"errors"

	"golang.org/x/mod/sumdb/tlog"
)

const (
	// blockBits is the height below which the tree stores no hashes but recomputes them from the commits. A
	// million commits thus need 250 KB of memory and no disk space.
	blockBits = 8
	blockSize = 1 << blockBits
)

// Hash is a SHA-256 hash, combined as RFC 6962 prescribes.
type Hash = tlog.Hash

// Leaf returns the hash of a stored commit. Texts in it are encrypted, so destroying a key later does not change
// the hash.
func Leaf(commit []byte) Hash { return tlog.RecordHash(commit) }

// Tree is the Merkle tree over the commits of one workspace (RFC 6962). The zero value is an empty record. It is
// not safe for concurrent use.
type Tree struct {
	size uint64
	// nodes holds the complete nodes from height blockBits upwards, by height; tail holds the leaves of the
	// incomplete block.
	nodes [][]tlog.Hash
	tail  []tlog.Hash
}

// Leaves returns the hashes of count commits that follow the first `after`, read from storage.
type Leaves func(after, count uint64) ([]tlog.Hash, error)

// Size returns the number of commits.
func (t *Tree) Size() uint64 { return t.size }

// Add appends the leaf of the next commit.
func (t *Tree) Add(leaf tlog.Hash) {
	t.size++
	t.tail = append(t.tail, leaf)
	if len(t.tail) < blockSize {
		return
	}

	node := subtreeHash(t.tail)
	t.tail = t.tail[:0]
	for height := 0; ; height++ {
		if height == len(t.nodes) {
			t.nodes = append(t.nodes, nil)
		}
		t.nodes[height] = append(t.nodes[height], node)
		count := len(t.nodes[height])
		if count%2 == 1 {
			return
		}
		node = tlog.NodeHash(t.nodes[height][count-2], node)
	}
}

// subtreeHash returns the hash over a number of leaves that is a power of two.
func subtreeHash(leaves []tlog.Hash) tlog.Hash {
	if len(leaves) == 1 {
		return leaves[0]
	}
	half := len(leaves) / 2
	return tlog.NodeHash(subtreeHash(leaves[:half]), subtreeHash(leaves[half:]))
}

// Root returns the hash over all commits.
func (t *Tree) Root() (tlog.Hash, error) { return tlog.TreeHash(int64(t.size), t.reader(nil)) }

// Prove returns the proof that the record of `size` commits begins with the record of `earlier` commits.
func (t *Tree) Prove(size, earlier uint64, leaves Leaves) (tlog.TreeProof, error) {
	if earlier == 0 || earlier > size || size > t.size {
		return nil, errors.New("history: prove: size is outside the record")
	}
	return tlog.ProveTree(int64(size), int64(earlier), t.reader(leaves))
}

// reader returns the tree's hashes to tlog. It recomputes those below blockBits from the leaves of their block.
func (t *Tree) reader(leaves Leaves) tlog.HashReader {
	blocks := map[uint64][]tlog.Hash{t.size >> blockBits: t.tail} // leaves by block
	return tlog.HashReaderFunc(func(indexes []int64) ([]tlog.Hash, error) {
		hashes := make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			height, position := tlog.SplitStoredHashIndex(index)
			if height >= blockBits {
				hashes[i] = t.nodes[height-blockBits][position]
				continue
			}

			firstLeaf := uint64(position) << height
			block := firstLeaf >> blockBits
			if blocks[block] == nil {
				if leaves == nil {
					return nil, errors.New("history: read hashes: no source for the leaves of a complete block")
				}

				loaded, err := leaves(block<<blockBits, blockSize)
				if err != nil {
					return nil, err
				}
				if len(loaded) != blockSize {
					return nil, errors.New("history: read hashes: a block lacks commits")
				}
				blocks[block] = loaded
			}

			offset := firstLeaf - block<<blockBits
			leafCount := uint64(1) << height
			hashes[i] = subtreeHash(blocks[block][offset : offset+leafCount])
		}

		return hashes, nil
	})
}
