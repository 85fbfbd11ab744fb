// Package storage groups what keeps files and databases whole: SQLite, atomic writes, locks, shredding, the watch on
// failed writes, and caches in memory. Code belongs here if it knows nothing of what is stored.
package storage
