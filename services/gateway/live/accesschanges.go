package live

import (
	"maps"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus/call/announce"
)

// handleAccessChange handles two kinds of NATS message from the people service. A change notification says that a
// device signed out or that its rights changed, so the hub closes the device's sockets. A count message says how many
// notifications the service has sent, so that the hub can detect a lost one.
//
// Only the NATS subscription's goroutine calls this method.
func (h *Hub) handleAccessChange(m *nats.Msg) {
	if m.Subject != announce.AccessCount {
		h.accessChangeCount++
		h.Guard.ForgetCallers()
		h.closeDeviceSockets(announce.ParseAccessChanged(m.Subject))
		return
	}

	sentCount, err := strconv.ParseUint(string(m.Data), 10, 64)
	if err == nil && sentCount == h.accessChangeCount {
		return
	}

	// A notification was lost, so all sockets must be rechecked.
	h.accessChangeCount = sentCount
	h.Guard.ForgetCallers()
	signal(h.missedAccessChange)
}

// awaitAnnouncements returns once the hub has handled the announcements that have already arrived. On a busy machine,
// that of a sign-in could otherwise close the socket which the device opened afterwards.
func (h *Hub) awaitAnnouncements() {
	handled := make(chan struct{})
	if err := h.Conn.Barrier(func() { close(handled) }); err != nil {
		return // the connection is closed, so no announcement is handled any more
	}

	select {
	case <-handled:
	case <-h.ctx.Done():
	}
}

// closeDeviceSockets closes all sockets of a device. The device's pages then reconnect with the current account and
// rights.
func (h *Hub) closeDeviceSockets(device string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for s := range h.sockets {
		if s.caller.Device == device {
			s.startClosing(closeAccessChanged, "")
		}
	}
}

func (h *Hub) recheckSockets() {
	h.mu.Lock()
	sockets := slices.Collect(maps.Keys(h.sockets))
	h.mu.Unlock()
	for _, s := range sockets {
		s.closeIfAccessChanged(h.ctx)
	}
}
