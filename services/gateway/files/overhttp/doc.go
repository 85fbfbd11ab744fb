// Package overhttp tests package files through a running gateway. Beside the internal tests of files, these would make
// Go compile every package that depends on it a second time.
package overhttp
