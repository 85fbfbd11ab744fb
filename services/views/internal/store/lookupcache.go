package store

// A page runs dozens of small SQL lookups to find its aggregates, and most pages of a group run the same lookups. Their
// results are therefore cached until the workspace's next commit.
//
// Unlike Cached, this cache never returns a result that differs from what the SQL statement would return at that
// moment. Queries can thus mix cached lookups with other statements.

// cachedLookup returns the cached result for key, or else calls read and caches its result until the next commit. It
// bypasses the cache while commits are being written, so that a cached result always equals a fresh one.
func cachedLookup[Result any](
	w *Workspace, cache *resultCache, key string, read func() (result Result, mayCache bool, err error),
) (Result, error) {
	seqBefore, isExact := w.exactSequence()
	if result, isCached := cache.get(seqBefore, key); isCached && isExact {
		return result.(Result), nil
	}

	result, mayCache, err := read()
	seqAfter, isStillExact := w.exactSequence()
	tablesUnchanged := isStillExact && seqAfter == seqBefore
	if err == nil && mayCache && tablesUnchanged {
		cache.put(seqBefore, key, result)
	}

	return result, err
}

// exactSequence returns the sequence of the last commit that an SQL statement would see now. If isExact is false, the
// statement might see other commits, so its result must not be cached.
func (w *Workspace) exactSequence() (seq uint64, isExact bool) {
	switch {
	case w.Reader.IsPast(): // lookups in the tables of an earlier time are not worth caching
		return 0, false
	case w.snapshotSeq > 0: // inside a read transaction
		return w.snapshotSeq, true
	}

	seq = w.Sequence()
	isWritingLaterCommits := w.database.writingUpTo.Load() > seq
	return seq, !isWritingLaterCommits
}
