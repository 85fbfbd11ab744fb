// Package testport reserves TCP ports for tests whose servers start later, or start again on the same port.
package testport

import (
	"math/rand/v2"
	"net"
	"strconv"
	"syscall"
	"testing"
)

// The ports lie below 32768, where Linux begins to assign ports to connections and to listeners on port 0.
const (
	lowestPort    = 10_000
	portCount     = 18_000
	maxPortsToTry = 100
)

// Reserve returns an unused port of 127.0.0.1 that no other test receives until this test ends. It also reserves
// port+offset for each of the offsets.
func Reserve(t testing.TB, offsets ...int) int {
	t.Helper()

	for range maxPortsToTry {
		port := lowestPort + rand.N(portCount)
		reserved := tryReserve(t, port)
		for _, offset := range offsets {
			reserved = reserved && tryReserve(t, port+offset)
		}
		if reserved {
			return port
		}
	}

	t.Fatalf("found no unused port in %d tries", maxPortsToTry)
	return 0
}

// Address returns the address of a newly reserved port, as host:port.
func Address(t testing.TB) string {
	t.Helper()
	return loopbackAddress(Reserve(t))
}

// tryReserve reserves a TCP port for this test, and reports whether the port was free. The reservation is an open UDP
// socket with the same port number: tests in all processes see it, and the TCP port stays available.
func tryReserve(t testing.TB, port int) bool {
	reservation, err := net.ListenPacket("udp", loopbackAddress(port))
	if err != nil {
		return false
	}
	t.Cleanup(func() { _ = reservation.Close() })

	// Check that the TCP port is free by listening briefly. Block forks meanwhile, because a child process would
	// inherit the listener and occupy the port for a moment.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()

	listener, err := net.Listen("tcp", loopbackAddress(port))
	return err == nil && listener.Close() == nil
}

func loopbackAddress(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
