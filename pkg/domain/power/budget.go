package power

// setupWork is the cost of preparing one weight of a game, in the unit of MaxWork. A Budget charges it, because many
// games that are cheap to count would otherwise be free.
const setupWork = 64

// RoleTableBytes limits a table of every count that a recorded vote causes. Such a count takes about 100 MiB.
const RoleTableBytes = 16 << 20

// Budget limits several computations together. Each fails with power/too-large if it needs more than is left. A Budget
// is not safe for concurrent use.
type Budget struct {
	// Work is what is left to spend, in the unit of MaxWork.
	Work int
	// TableBytes limits one table of counts, of which a few exist at a time. 0 means the most, which is 64 MiB.
	TableBytes int
	// MayOmitShapley lets All leave Index.Shapley nil if that index would take more than half of Work.
	MayOmitShapley bool
	// Stop is optional. Once it is closed, nothing is left.
	Stop <-chan struct{}
}

// All is like the function [All], and spends from b.
func (b *Budget) All(g Game) ([]Index, error) {
	b.chargeSetup(g)
	share := *b
	if b.MayOmitShapley {
		share.Work /= 2
	}

	indices, work, err := computePowerOfAll(g, share, withShapley)
	b.Work -= work
	if err != nil && b.MayOmitShapley {
		indices, work, err = computePowerOfAll(g, *b, withoutShapley)
		b.Work -= work
	}

	return indices, err
}

// Banzhaf returns the voting power of one player without Index.Shapley, and spends from b.
func (b *Budget) Banzhaf(g Game, player int) (Index, error) {
	b.chargeSetup(g)
	index, work, err := computePowerOfOne(g, player, *b, withoutShapley)
	b.Work -= work
	return index, err
}

func (b *Budget) chargeSetup(g Game) { b.Work -= setupWork * len(g.Players) * (1 + len(g.Quotas)) }

// tableWords returns the limit of one polynomial in 64-bit words.
func (b Budget) tableWords() int {
	const bytesPerWord = 8
	if b.TableBytes == 0 {
		return maxWords
	}
	return min(b.TableBytes/bytesPerWord, maxWords)
}

func (b Budget) isStopped() bool {
	select {
	case <-b.Stop: // a nil channel is never ready
		return true
	default:
		return false
	}
}
