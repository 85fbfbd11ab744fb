package edge

import (
	"bufio"
	"net"
	"net/http"
	"time"
)

// A client must read each write within writeTimeout, plus timePerByte for its size. One deadline for the whole response
// would end a large download on a slow line.
const (
	writeTimeout = 30 * time.Second
	timePerByte  = 8 * time.Second / 200_000 // 200 kbit/s
)

// responseWriter records whether the response headers were sent, and sets the deadline of each write.
type responseWriter struct {
	http.ResponseWriter
	request        *http.Request
	held           holdings
	headersSent    bool
	hasOwnDeadline bool
}

// WriteHeader sends the status and starts the write deadline.
func (w *responseWriter) WriteHeader(status int) {
	if !w.headersSent {
		w.headersSent = true
		w.allowTimeFor(0)
		if w.held.hasUnreadBody { // or net/http would wait for the body before it responds
			w.Header().Set("Connection", "close")
		}
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write sends the status first if that has not happened.
func (w *responseWriter) Write(p []byte) (int, error) {
	if !w.headersSent {
		w.WriteHeader(http.StatusOK)
	}
	w.allowTimeFor(len(p))
	return w.ResponseWriter.Write(p)
}

func (w *responseWriter) allowTimeFor(bytes int) {
	if w.hasOwnDeadline {
		return
	}

	timeout := writeTimeout + time.Duration(bytes)*timePerByte
	// Ignore the error, which occurs only with test writers that do not support deadlines.
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(timeout))
}

// SetWriteDeadline lets a stream choose its deadlines through http.ResponseController. Later writes do not move them.
func (w *responseWriter) SetWriteDeadline(deadline time.Time) error {
	w.hasOwnDeadline = true
	return http.NewResponseController(w.ResponseWriter).SetWriteDeadline(deadline)
}

// Hijack takes over the connection for a WebSocket.
func (w *responseWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.headersSent, w.held.hasUnreadBody = true, false
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// Unwrap supports http.ResponseController.
func (w *responseWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
