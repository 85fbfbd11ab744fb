// Package wording groups the code that chooses the catalogue's sentences for a fact, once for pages, files, feeds and
// the terminal. A wording that only one service needs belongs in that service.
package wording
