// Package operations proves on the whole system that backups, restores and clusters work, and that an operator's
// slips lose nothing.
package operations
