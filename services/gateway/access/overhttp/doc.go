// Package overhttp tests package access through a running gateway. Beside the internal tests of access, these would make
// Go compile every package that depends on it a second time.
package overhttp
