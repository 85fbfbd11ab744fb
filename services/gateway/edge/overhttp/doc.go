// Package overhttp tests package edge through a running gateway. Beside the internal tests of edge, these would make
// Go compile every package that depends on it a second time.
package overhttp
