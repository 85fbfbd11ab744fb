// Package testkit groups what only tests use: their clock, their ports, and the switch for long runs.
package testkit
