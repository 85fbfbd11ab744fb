package live

import (
	"fmt"
	"runtime/debug"
)

// runRecovered recovers from a panic in f, so that one document or socket does not end
// the program. It reports whether f returned normally.
func (h *Hub) runRecovered(what string, f func()) (well bool) {
	defer func() {
		if p := recover(); p != nil {
			well = false
			h.Logger.Error("gateway: panicked", "while", what, "panic", fmt.Sprintf("%T", p), "stack", string(debug.Stack()))
		}
	}()

	f()
	return true
}
