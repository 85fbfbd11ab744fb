package power

import (
	"encoding/binary"
	"sync"
)

const (
	// maxMemoBytes limits the estimated size of a Memo. It is enough for about 1,600 games of fifteen players. A Memo
	// that grows beyond it is emptied.
	maxMemoBytes = 1 << 20
	// indexBytes is the estimated size of one player's cached Index.
	indexBytes = 40
)

// Memo caches computed voting power. A body that keeps its voting rule and its members has the same Game in every
// decision. Callers must not change the results. A Memo is safe for concurrent use; a nil Memo caches nothing.
type Memo struct {
	mu      sync.Mutex // guards the fields below
	results map[memoKey]memoResult
	bytes   int // estimated size of results
	work    int // total cost of all computations so far, in the unit of MaxWork
}

// memoKey identifies a cached result. It includes the limit of work, so that a call with a low limit never gets the
// result of an earlier call with a high limit.
type memoKey struct {
	game    string // see cacheKey
	method  memoMethod
	player  int // 0 if the method is about all players
	maxWork int
}

// memoMethod identifies the method of Memo that computed a result.
type memoMethod int

const (
	// The cached computations: Memo.AllWithin, Memo.Of, Memo.BanzhafWithin and Memo.Verdicts.
	methodAll memoMethod = iota
	methodOf
	methodBanzhaf
	methodVerdicts
)

// memoResult is the result of any method of Memo.
type memoResult struct {
	indices  []Index
	verdicts []Verdict
	err      error
	work     int // cost of the computation, in the unit of MaxWork
}

// All is the package function All, with cached results.
func (m *Memo) All(g Game) ([]Index, error) { return m.AllWithin(g, MaxWork) }

// AllWithin is like All, but returns power/too-large if the computation would need more than maxWork.
func (m *Memo) AllWithin(g Game, maxWork int) ([]Index, error) {
	result := m.lookup(g, memoKey{method: methodAll, maxWork: maxWork}, func() (r memoResult) {
		r.indices, r.work, r.err = countAll(g, maxWork)
		return r
	})

	return result.indices, result.err
}

// Of is the package function Of, with cached results.
func (m *Memo) Of(g Game, player int) (Index, error) {
	return m.lookupPlayer(g, memoKey{method: methodOf, player: player, maxWork: MaxWork}, withShapley)
}

// BanzhafWithin is like Of, but leaves Index.Shapley nil, which makes a large weighted game many times cheaper. It
// returns power/too-large if the computation would need more than maxWork.
func (m *Memo) BanzhafWithin(g Game, player, maxWork int) (Index, error) {
	return m.lookupPlayer(g, memoKey{method: methodBanzhaf, player: player, maxWork: maxWork}, withoutShapley)
}

// lookupPlayer returns the index of key.player from the cache, or computes it.
func (m *Memo) lookupPlayer(g Game, key memoKey, mode countMode) (Index, error) {
	result := m.lookup(g, key, func() memoResult {
		index, work, err := countOne(g, key.player, key.maxWork, mode)
		return memoResult{indices: []Index{index}, work: work, err: err}
	})

	return result.indices[0], result.err
}

// Verdicts returns for each player whether they can ever change the result. After about maxWork it gives up, and
// returns Unknown for the remaining players. That is rare, even in games that are too large for All. Errors: those of
// [Game.Validate].
func (m *Memo) Verdicts(g Game, maxWork int) ([]Verdict, error) {
	result := m.lookup(g, memoKey{method: methodVerdicts, maxWork: maxWork}, func() (r memoResult) {
		if r.err = g.Validate(); r.err == nil {
			r.verdicts, r.work = findVerdicts(g, maxWork)
		}
		return r
	})

	return result.verdicts, result.err
}

// Work returns the total work of all computations that m has made, in the unit of MaxWork. Cache hits add nothing.
func (m *Memo) Work() int {
	if m == nil {
		return 0
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	return m.work
}

// lookup returns the cached result for g and key, or calls compute and caches its result. Errors are cached too,
// because finding out that a game is too large can take as long as a successful computation.
func (m *Memo) lookup(g Game, key memoKey, compute func() memoResult) memoResult {
	if m == nil {
		return compute()
	}

	key.game = cacheKey(g)
	m.mu.Lock()
	result, isCached := m.results[key]
	m.mu.Unlock()

	if isCached {
		return result
	}

	result = compute()

	m.mu.Lock()
	defer m.mu.Unlock()

	size := len(key.game) + indexBytes*(1+len(result.indices)) + len(result.verdicts)
	m.bytes += size
	if m.results == nil || m.bytes > maxMemoBytes { // first use, or full: start with an empty cache
		m.results, m.bytes = map[memoKey]memoResult{}, size
	}

	m.results[key] = result
	m.work += result.work
	return result
}

// cacheKey encodes a game as a string. Every list is preceded by its length, so that different games get different
// strings.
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
