package edge

import (
	"io"
	"net"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// pipeListener accepts the connections that a test sends to it. A pipe has no buffer, and its deadlines follow the
// clock of synctest.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, isOpen := <-l; isOpen {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error   { close(l); return nil }
func (l pipeListener) Addr() net.Addr { return &net.UnixAddr{} }

// download reads a response at a steady speed. It returns how long the handler ran, and its error.
func download(t *testing.T, kbitPerSecond int64, respond func(http.ResponseWriter) error) (took time.Duration, err error) {
	synctest.Test(t, func(t *testing.T) {
		listener, began := make(pipeListener), time.Now()
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			err = respond(&responseWriter{ResponseWriter: w, request: r})
			took = time.Since(began)
		})}
		go func() { _ = server.Serve(listener) }()

		client, conn := net.Pipe()
		listener <- conn
		if _, err := io.WriteString(client, "GET / HTTP/1.0\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		for readErr := error(nil); readErr == nil; time.Sleep(time.Second) {
			_, readErr = io.CopyN(io.Discard, client, kbitPerSecond*1000/8)
		}

		if err := server.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
	})
	return took, err
}

func TestResponse_GivesEachWriteTimeForItsSize(t *testing.T) {
	t.Parallel()

	attachment := make([]byte, 7_500_000)
	inWritesOf := func(size int) func(http.ResponseWriter) error {
		return func(w http.ResponseWriter) error {
			for part := range slices.Chunk(attachment, size) {
				if _, err := w.Write(part); err != nil {
					return err
				}
			}
			return nil
		}
	}
	stream := func(w http.ResponseWriter) error {
		if err := http.NewResponseController(w).SetWriteDeadline(time.Now().Add(10 * time.Second)); err != nil {
			return err
		}
		return inWritesOf(32 << 10)(w)
	}

	for _, test := range []struct {
		name          string
		kbitPerSecond int64
		respond       func(http.ResponseWriter) error
		wantCutAfter  time.Duration // 0 if the download completes
	}{
		{"one write on a slow line", 400, inWritesOf(len(attachment)), 0},
		{"many writes on a slow line", 400, inWritesOf(32 << 10), 0},
		{"one write on a line that is too slow", 100, inWritesOf(len(attachment)), 330 * time.Second},
		{"a client that hardly reads", 1, inWritesOf(25_000), 31 * time.Second},
		{"a stream with its own deadline", 400, stream, 10 * time.Second},
	} {
		var cutAfter time.Duration
		if took, err := download(t, test.kbitPerSecond, test.respond); err != nil {
			cutAfter = took
		}
		if cutAfter != test.wantCutAfter {
			t.Errorf("%s: cut off after %v, want %v", test.name, cutAfter, test.wantCutAfter)
		}
	}
}
