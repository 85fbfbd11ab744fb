package operations

import (
	"net"
	"sync"
	"testing"
	"time"
)

// wire forwards connections from one machine to an address on another. While it is cut, nothing passes,
// and connections stay open, as when a cable is pulled.
type wire struct {
	// from is nil for the proxy.
	from, to *machine
	listener net.Listener

	mu     sync.Mutex // guards the fields below
	change *sync.Cond
	isCut  bool
	ended  bool
}

// newWire listens at the address of the machine to, so that this machine's certificate fits.
func newWire(t *testing.T, from, to *machine, port string) *wire {
	t.Helper()

	listener, err := net.Listen("tcp", to.address+":0")
	if err != nil {
		t.Fatal(err)
	}

	w := &wire{from: from, to: to, listener: listener}
	w.change = sync.NewCond(&w.mu)
	t.Cleanup(func() {
		_ = listener.Close()
		w.update(func() { w.ended = true })
	})

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go w.forward(conn, net.JoinHostPort(to.address, port))
		}
	}()
	return w
}

func (w *wire) address() string { return w.listener.Addr().String() }

func (w *wire) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
	w.change.Broadcast()
}

func (w *wire) cut() { w.update(func() { w.isCut = true }) }

func (w *wire) heal() { w.update(func() { w.isCut = false }) }

// passes waits until bytes pass. It returns false if the test ends first.
func (w *wire) passes() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.isCut && !w.ended {
		w.change.Wait()
	}
	return !w.ended
}

func (w *wire) forward(in net.Conn, target string) {
	defer in.Close()
	if !w.passes() {
		return
	}

	out, err := net.DialTimeout("tcp", target, time.Second)
	if err != nil {
		return
	}
	defer out.Close()

	ended := make(chan struct{}, 2)
	relay := func(source, destination net.Conn) {
		defer func() { ended <- struct{}{} }()
		for buffer := make([]byte, 32<<10); ; {
			n, readErr := source.Read(buffer)
			if !w.passes() {
				return
			}
			if _, err := destination.Write(buffer[:n]); err != nil || readErr != nil {
				return
			}
		}
	}

	go relay(in, out)
	go relay(out, in)
	<-ended
}
