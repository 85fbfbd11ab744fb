package power

import (
	"encoding/binary"
	"strconv"
	"sync"
)

// memoBytes limits the estimated size of a Memo, which then holds about 1,600 games of fifteen players. Beyond it the
// Memo is emptied. indexBytes is the estimate for one player.
const (
	memoBytes  = 1 << 20
	indexBytes = 40
)

// Memo caches the power of games: a group that decides by one rule, with the same participants, has the same game
// again and again. All and Of return the same results as the functions. Callers must not change these results. A Memo
// is safe for concurrent use; a nil Memo caches nothing.
type Memo struct {
	mu      sync.Mutex // guards what follows
	results map[string][]Index
	bytes   int
}

// All is the package function All, with cached results.
func (m *Memo) All(g Game) ([]Index, error) {
	return m.lookup(g, "", func() ([]Index, error) { return All(g) })
}

// Of is the package function Of, with cached results.
func (m *Memo) Of(g Game, player int) (Index, error) {
	indices, err := m.lookup(g, strconv.Itoa(player), func() ([]Index, error) {
		index, err := Of(g, player)
		return []Index{index}, err
	})
	if err != nil {
		return Index{}, err
	}

	return indices[0], nil
}

// lookup returns a cached result, or computes and caches it. It does not cache refusals.
func (m *Memo) lookup(g Game, player string, compute func() ([]Index, error)) ([]Index, error) {
	if m == nil {
		return compute()
	}

	key := cacheKey(g) + player
	m.mu.Lock()
	indices, ok := m.results[key]
	m.mu.Unlock()

	if ok {
		return indices, nil
	}

	indices, err := compute()
	if err != nil {
		return nil, err
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	size := len(key) + indexBytes*len(indices)
	m.bytes += size
	if m.results == nil || m.bytes > memoBytes {
		m.results, m.bytes = map[string][]Index{}, size
	}

	m.results[key] = indices
	return indices, nil
}

// cacheKey encodes a game. Every list begins with its length, so that keys are unique whatever text follows.
func cacheKey(g Game) string {
	key := make([]byte, 0, 4+2*len(g.Quotas)*(1+len(g.Players)))
	add := func(n int64) { key = binary.AppendVarint(key, n) }
	if g.Any {
		add(1)
	} else {
		add(0)
	}

	add(int64(len(g.Quotas)))
	add(int64(len(g.Players)))

	for _, q := range g.Quotas {
		add(q)
	}

	for _, p := range g.Players {
		add(int64(len(p.Weights)))
		for _, w := range p.Weights {
			add(w)
		}
	}

	return string(key)
}
