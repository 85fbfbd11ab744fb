package views

import "sync"

// maxCommitResults is the maximum number of cached results of one workspace. Each has a few KB.
const maxCommitResults = 256

// commitCache keeps results of queries about one workspace until its tables contain another commit. A page of an
// evaluator sends several requests that count the same decisions.
type commitCache struct {
	mu      sync.Mutex // guards the fields below
	seq     uint64
	results map[string]any
}

func (c *commitCache) get(seq uint64, key string) (any, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seq != seq {
		return nil, false
	}
	x, found := c.results[key]
	return x, found
}

func (c *commitCache) put(seq uint64, key string, x any) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.seq > seq {
		return
	}
	if c.seq < seq || len(c.results) >= maxCommitResults {
		c.seq, c.results = seq, nil
	}
	if c.results == nil {
		c.results = map[string]any{}
	}

	c.results[key] = x
}

// cached returns the result of read, or the one that an earlier call with the same key returned since the last commit.
// Callers share it and must not change it. The result must depend only on the key and the tables of the workspace.
func cached[T any](v *Views, ws, key string, read func() (T, error)) (T, error) {
	v.mu.RLock()
	s := v.stores[ws]
	v.mu.RUnlock()

	if s.runner == nil { // an earlier state of knowledge, which exists for one request
		return read()
	}

	// The tables contain at least this commit. If they already contain a later one, the next call reads again.
	seq, _ := s.runner.Position(ws)
	if x, found := s.results.get(seq, key); found {
		return x.(T), nil
	}

	x, err := read()
	if err == nil {
		s.results.put(seq, key, x)
	}

	return x, err
}
