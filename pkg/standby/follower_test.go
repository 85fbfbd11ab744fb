package standby

import (
	"log/slog"
	"net"
	"syscall"
	"testing"
)

// failingListener returns its remaining errors from Accept, one for each call.
type failingListener struct {
	net.Listener
	remaining []error
}

func (l *failingListener) Accept() (net.Conn, error) {
	err := l.remaining[0]
	l.remaining = l.remaining[1:]
	return nil, err
}

func TestFollower_AcceptsAgainAfterRunningOutOfFiles(t *testing.T) {
	t.Parallel()

	listener := &failingListener{remaining: []error{syscall.EMFILE, net.ErrClosed}}
	follower := NewFollower(t.TempDir(), "id", "", nil, slog.New(slog.DiscardHandler))
	follower.acceptConnections(t.Context(), listener)

	if len(listener.remaining) > 0 {
		t.Error("the follower stopped accepting connections, want it to continue until the listener is closed")
	}
}
