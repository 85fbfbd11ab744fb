// Package storage groups what keeps files and databases whole: SQLite, atomic writes, locks, shredding, and the watch
// on failed writes. Code belongs here if it knows nothing of what is stored.
package storage
