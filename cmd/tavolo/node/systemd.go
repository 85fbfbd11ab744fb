package node

import (
	"net"
	"os"
)

// NotifyReady tells systemd that the start has succeeded (sd_notify), so that `systemctl start` returns. It does
// nothing outside a unit of the type notify.
func NotifyReady() {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return
	}

	// After an error, systemd reports a start that timed out.
	if conn, err := net.Dial("unixgram", socket); err == nil {
		_, _ = conn.Write([]byte("READY=1"))
		_ = conn.Close()
	}
}
