package power

import (
	"encoding/binary"
	"slices"
	"sync"
)

const (
	// maxMemoBytes limits the estimated size of a cache of voting power (a Memo). It is enough for about 1,600 voting
	// rules with fifteen voters each. A cache that grows beyond the limit is emptied.
	maxMemoBytes = 1 << 20
	// powerIndexBytes is the estimated memory that the cached voting power of one voter takes.
	powerIndexBytes = 40
)

// The memos of a process count one large weighted game at a time, because each can take a hundred MiB. Counts with
// MaxWork have a lock of their own, so that a caller in a hurry never waits for one.
var fullCount, limitedCount sync.Mutex

// mayTakeMuchMemory is false for few players, and for equal votes with a casting vote, whose weights are 2 and 3.
func mayTakeMuchMemory(g Game) bool {
	const fewPlayers, smallWeight = 16, 3
	isHeavy := func(weight int64) bool { return weight > smallWeight }
	heavyPlayers := 0
	for _, player := range g.Players {
		if slices.ContainsFunc(player.Weights, isHeavy) {
			heavyPlayers++
		}
	}
	return len(g.Players) > fewPlayers && heavyPlayers > 1 // a side that votes as one is a single heavy player
}

// Memo is a cache of computed voting power. It pays off because a committee usually decides many times with the same
// rule and members. Callers must not change the results. A Memo is safe for concurrent use; a nil Memo caches nothing.
type Memo struct {
	mu            sync.Mutex // guards the fields below
	results       map[memoKey]memoResult
	bytes         int // estimated size of results
	wordsComputed int // in machine words
}

// memoKey identifies a cached result. It includes the budget, so that a call with a low limit never gets the
// result of an earlier call with a high limit.
type memoKey struct {
	encodedGame string
	computation computationKind
	player      int // index of the voter whose power is cached; 0 if the result covers all voters
	budget      Budget
}

// computationKind says which computation a cached result comes from.
type computationKind int

const (
	kindPowerOfAll   computationKind = iota
	kindBanzhafOfOne                 // the voting power of one voter, without the Shapley-Shubik index
	kindHasAnyPower                  // for every voter, whether they can ever change the result
)

// memoResult is a cache entry. Depending on the computation, it holds power indices, verdicts or an error.
type memoResult struct {
	indices       []Index
	verdicts      []Verdict
	err           error
	wordsComputed int // the cost, in machine words
}

// AllWithin returns the voting power of all voters of g, or power/too-large if that exceeds budget.
func (m *Memo) AllWithin(g Game, budget Budget) ([]Index, error) {
	result := m.lookup(g, memoKey{computation: kindPowerOfAll, budget: budget}, func() (r memoResult) {
		r.indices, r.wordsComputed, r.err = computePowerOfAll(g, budget, withShapley)
		return r
	})

	return result.indices, result.err
}

// BanzhafWithin returns the voting power of one voter. It leaves Index.Shapley nil, which makes a large weighted game
// many times cheaper. It returns power/too-large if it would exceed budget.
func (m *Memo) BanzhafWithin(g Game, player int, budget Budget) (Index, error) {
	key := memoKey{computation: kindBanzhafOfOne, player: player, budget: budget}
	result := m.lookup(g, key, func() memoResult {
		powerIndex, wordsComputed, err := computePowerOfOne(g, player, budget, withoutShapley)
		return memoResult{indices: []Index{powerIndex}, wordsComputed: wordsComputed, err: err}
	})

	return result.indices[0], result.err
}

// Verdicts returns for each voter of g whether they can ever change the result. It gives up after computing about
// maxWork machine words, and returns Unknown for the remaining voters. That is rare, even if g is too large to compute
// the voters' exact power. It returns the errors of [Game.Validate].
func (m *Memo) Verdicts(g Game, maxWork int) ([]Verdict, error) {
	result := m.lookup(g, memoKey{computation: kindHasAnyPower, budget: Budget{Work: maxWork}}, func() (r memoResult) {
		if r.err = g.Validate(); r.err == nil {
			r.verdicts, r.wordsComputed = findVerdicts(g, maxWork)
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
	return m.wordsComputed
}

// lookup returns the cached result for g and key, or calls compute and caches its result. Errors are cached too,
// because finding out that a game is too large can take as long as a successful computation.
func (m *Memo) lookup(g Game, key memoKey, compute func() memoResult) memoResult {
	if m == nil {
		return compute()
	}

	key.encodedGame = cacheKey(g)
	if result, isCached := m.cached(key); isCached {
		return result
	}
	if mayTakeMuchMemory(g) {
		turn := &limitedCount
		if key.budget.Work == MaxWork {
			turn = &fullCount
		}
		turn.Lock()
		defer turn.Unlock()

		if result, isCached := m.cached(key); isCached {
			return result
		}
	}

	result := compute()

	m.mu.Lock()
	defer m.mu.Unlock()

	size := len(key.encodedGame) + powerIndexBytes*(1+len(result.indices)) + len(result.verdicts)
	m.bytes += size
	if m.results == nil || m.bytes > maxMemoBytes {
		m.results, m.bytes = map[memoKey]memoResult{}, size
	}

	m.results[key] = result
	m.wordsComputed += result.wordsComputed
	return result
}

func (m *Memo) cached(key memoKey) (result memoResult, isCached bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	result, isCached = m.results[key]
	return result, isCached
}

// cacheKey writes each list's length before the list, so that different games get different keys.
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
