// Package overhttp tests package rpc through a running gateway. Beside the internal tests of rpc, these would make
// Go compile every package that depends on it a second time.
package overhttp
