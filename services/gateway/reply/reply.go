// Package reply writes responses of the gateway: files and JSON, and refusals with a stable code for programs and a
// sentence in the reader's language. Nothing else of an error reaches the client.
package reply

import (
	"log/slog"
	"net/http"
)

// Replies writes refusals. The gateway sets the fields before the first request.
type Replies struct {
	// Sentence returns the text of a refusal for its code, a language and its arguments, or "" if it has none.
	Sentence func(code, lang string, args map[string]string) string
	Logger   *slog.Logger
	// Refused, unless it is nil, is called for every refusal that Refuse writes.
	Refused func(r *http.Request, err error)
}

// Handler serves a request, or returns the error with which the gateway refuses it.
type Handler = func(http.ResponseWriter, *http.Request) error

// Serve returns an HTTP handler that refuses a request with the error of handle.
func (rp *Replies) Serve(handle Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := handle(w, r); err != nil {
			rp.Refuse(w, r, err)
		}
	})
}
