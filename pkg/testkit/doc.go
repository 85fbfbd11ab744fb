// Package testkit groups what only tests use: their clock, ports, simulated disks and the switch for long runs. A
// helper belongs here if the tests of several packages need it, and it starts no service.
package testkit
