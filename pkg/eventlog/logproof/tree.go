package logproof

import (
	"errors"

	"golang.org/x/mod/sumdb/tlog"
)

const (
	// blockBits is the lowest height at which a Tree keeps hashes in memory. Hashes below it are recomputed from the
	// commits when needed, so a million commits take only 250 KB.
	blockBits = 8
	// blockSize is the number of leaves (256) in the smallest subtree whose hash a Tree keeps in memory.
	blockSize = 1 << blockBits
)

// Hash is a SHA-256 hash of a leaf or a node in an RFC 6962 Merkle tree.
type Hash = tlog.Hash

// Leaf returns the Merkle leaf hash of a stored commit. The commit's texts are encrypted, so erasing one later by
// destroying its key does not change the hash.
func Leaf(commit []byte) Hash { return tlog.RecordHash(commit) }

// Tree is the Merkle tree over the commits of one workspace (RFC 6962). The zero value is an empty tree. It is not safe
// for concurrent use.
type Tree struct {
	size uint64
	// levels[h] has the hashes of the complete subtrees at the height blockBits+h, from left to right.
	levels [][]tlog.Hash
	// tail has the newest leaves, which do not yet fill a block of blockSize leaves.
	tail []tlog.Hash
}

// Leaves is a function that returns the leaf hashes of count commits, starting at the sequence after+1.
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

	// The newest leaves now fill a block, so store the block's hash on the lowest level. If that node completes a pair
	// of siblings, store their parent one level up, and so on.
	nodeHash := subtreeHash(t.tail)
	t.tail = t.tail[:0]
	for level := 0; ; level++ {
		if level == len(t.levels) {
			t.levels = append(t.levels, nil)
		}
		t.levels[level] = append(t.levels[level], nodeHash)
		count := len(t.levels[level])
		if count%2 == 1 {
			return
		}
		leftSibling := t.levels[level][count-2]
		nodeHash = tlog.NodeHash(leftSibling, nodeHash)
	}
}

// subtreeHash requires that the number of leaves is a power of two.
func subtreeHash(leaves []tlog.Hash) tlog.Hash {
	if len(leaves) == 1 {
		return leaves[0]
	}
	half := len(leaves) / 2
	return tlog.NodeHash(subtreeHash(leaves[:half]), subtreeHash(leaves[half:]))
}

// Root returns the hash over all commits.
func (t *Tree) Root() (tlog.Hash, error) { return tlog.TreeHash(int64(t.size), t.hashReader(nil)) }

// Prove returns the consistency proof that the tree at newSize commits extends the tree at oldSize commits. It calls
// loadLeaves for the hashes that the Tree does not keep in memory.
func (t *Tree) Prove(newSize, oldSize uint64, loadLeaves Leaves) (tlog.TreeProof, error) {
	if oldSize == 0 || oldSize > newSize || newSize > t.size {
		return nil, errors.New("history: a Merkle consistency proof needs 0 < old size <= new size <= number of commits")
	}
	return tlog.ProveTree(int64(newSize), int64(oldSize), t.hashReader(loadLeaves))
}

// hashReader returns a tlog.HashReader for the tree. The tree stores only the hashes at the height blockBits and above.
// The reader recomputes a lower hash from the leaves of its block, which it gets from loadLeaves.
func (t *Tree) hashReader(loadLeaves Leaves) tlog.HashReader {
	unfinishedBlock := t.size / blockSize
	leavesByBlock := map[uint64][]tlog.Hash{unfinishedBlock: t.tail}
	return tlog.HashReaderFunc(func(indexes []int64) ([]tlog.Hash, error) {
		hashes := make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			height, position := tlog.SplitStoredHashIndex(index)
			if height >= blockBits {
				hashes[i] = t.levels[height-blockBits][position]
				continue
			}

			leafCount := uint64(1) << height
			firstLeaf := uint64(position) * leafCount
			block, offset := firstLeaf/blockSize, firstLeaf%blockSize
			if leavesByBlock[block] == nil {
				if loadLeaves == nil {
					return nil, errors.New("history: a Merkle tree hash is not in memory, and loadLeaves is nil")
				}

				blockCommitHashes, err := loadLeaves(block*blockSize, blockSize)
				if err != nil {
					return nil, err
				}
				if len(blockCommitHashes) != blockSize {
					return nil, errors.New("history: read tree hashes: the log returned fewer commits than requested")
				}
				leavesByBlock[block] = blockCommitHashes
			}

			hashes[i] = subtreeHash(leavesByBlock[block][offset : offset+leafCount])
		}

		return hashes, nil
	})
}
