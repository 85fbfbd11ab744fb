package store

import "sync"

// maxResults is the maximum number of cached results of one workspace. Each has a few KB.
const maxResults = 256

// resultCache keeps results of queries about one workspace until its tables contain another commit. A page of an
// evaluator sends several requests that count the same decisions.
type resultCache struct {
	mu      sync.Mutex // guards the fields below
	seq     uint64
	results map[string]any
}

func (c *resultCache) get(seq uint64, key string) (any, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	result, found := c.results[key]
	return result, found && c.seq == seq
}

func (c *resultCache) put(seq uint64, key string, result any) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.seq > seq {
		return
	}
	if c.results == nil || c.seq < seq || len(c.results) >= maxResults {
		c.seq, c.results = seq, map[string]any{}
	}
	c.results[key] = result
}

// Cached returns the result of read, or the one that an earlier call with the same key returned since the last commit.
// Callers share it and must not change it. The result must depend only on the key and the tables of the workspace.
func Cached[Result any](ws *Workspace, key string, read func() (Result, error)) (Result, error) {
	if ws.Reader.IsPast() {
		return read()
	}

	// The tables contain at least this commit. If they already contain a later one, the next call reads again.
	seq := ws.Sequence()
	if result, found := ws.database.results.get(seq, key); found {
		return result.(Result), nil
	}

	result, err := read()
	if err == nil {
		ws.database.results.put(seq, key, result)
	}

	return result, err
}
