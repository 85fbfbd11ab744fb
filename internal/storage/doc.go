// Package storage groups what services need to keep files and databases: atomic writes, locks, SQL, the watch on failed
// writes, and the list of erasures.
package storage
