// Package reply writes the gateway's HTTP responses: files, JSON and errors. A client sees only an error's stable code
// and a translated message, never the underlying Go error.
package reply

import (
	"log/slog"
	"net/http"
)

// Replies is the gateway's error writer: it turns Go errors into translated HTTP error responses. Its fields must be
// set before the first request.
type Replies struct {
	// Sentence returns the translated message for an error code and its arguments, or "" if there is no translation.
	Sentence func(code, lang string, args map[string]string) string
	Logger   *slog.Logger
	// OnRefusal is an optional hook that is called for every error that Refuse writes.
	OnRefusal func(r *http.Request, err error)
}

// Handler is an HTTP handler that returns an error instead of writing it to the response.
type Handler = func(http.ResponseWriter, *http.Request) error

// Serve adapts handle to an http.Handler. If handle returns an error, Serve writes it with Refuse.
func (rp *Replies) Serve(handle Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := handle(w, r); err != nil {
			rp.Refuse(w, r, err)
		}
	})
}
