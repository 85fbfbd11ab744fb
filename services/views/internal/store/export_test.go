package store

const MaxFoldBytes = maxSmallAggregateBytes

// ForgetAggregates does what a query about many other decisions would do to the cache.
func (w *Workspace) ForgetAggregates() { w.database.aggregates.Purge() }
