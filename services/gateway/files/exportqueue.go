package files

import (
	"net/http"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/access"
)

// exportQueue runs a few requests at once, queues a few more and refuses the rest at once, because a waiting request
// occupies a slot of the whole gateway.
type exportQueue struct{ slots, waiting chan struct{} }

func newExportQueue(atOnce, waiting int) *exportQueue {
	return &exportQueue{slots: make(chan struct{}, atOnce), waiting: make(chan struct{}, waiting)}
}

// run runs a function when the queue has a free slot. Refusals: gateway/exports-busy.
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

// exportLanguage returns the language of the labels; easy Italian uses the Italian ones.
func exportLanguage(w http.ResponseWriter, r *http.Request) string {
	lang, _, _ := strings.Cut(access.PageLanguage(w, r), "-")
	return lang
}
