package files

import (
	"net/http"
	"strings"

	"tavolo/pkg/domain/decider"
)

// exportQueue limits how many expensive requests run concurrently. A few more may wait. The rest are refused
// immediately, because a waiting request occupies one of the gateway's shared request slots.
type exportQueue struct{ slots, waiting chan struct{} }

func newExportQueue(maxRunning, maxWaiting int) *exportQueue {
	return &exportQueue{slots: make(chan struct{}, maxRunning), waiting: make(chan struct{}, maxWaiting)}
}

// run calls export as soon as a slot is free. If too many requests are waiting already, it refuses with
// gateway/exports-busy.
func (q *exportQueue) run(w http.ResponseWriter, r *http.Request, export func() error) error {
	select {
	case q.slots <- struct{}{}:
	default:
		select {
		case q.waiting <- struct{}{}:
		default:
			w.Header().Set("Retry-After", exportRetryAfter)
			return decider.Refuse("gateway/exports-busy")
		}

		select {
		case q.slots <- struct{}{}:
			<-q.waiting
		case <-r.Context().Done():
			<-q.waiting
			return r.Context().Err()
		}
	}

	defer func() { <-q.slots }()
	return export()
}

// exportLanguage returns the language for the labels in an export: the user's language without its variant. For
// example, easy-to-read Italian becomes "it".
func (fl *Files) exportLanguage(r *http.Request) string {
	lang, _, _ := strings.Cut(fl.language(r), "-")
	return lang
}
