package files

import (
	"net/http"
	"regexp"
	"sync"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	"tavolo/services/gateway/reply"
)

// exportProgress tracks the progress of running exports. A client passes an unguessable id of its choice as ?progress=,
// and polls with that id while the file is being built.
type exportProgress struct {
	mu      sync.Mutex
	running map[string]exportSteps // keyed by the client's progress id
}

// exportSteps counts the finished steps and the total steps of an export.
type exportSteps struct {
	Done int `json:"done"`
	All  int `json:"all"`
}

// progressIDPattern matches the id, in the form of a UUID, that a client chooses to poll an export's progress.
var progressIDPattern = regexp.MustCompile(`^[0-9a-f-]{36}$`)

// track registers an export under the id in its ?progress= parameter, until end is called. It returns the request
// without that parameter, and with a context that reports the export's steps. A request without a valid id is returned
// unchanged.
func (p *exportProgress) track(r *http.Request) (stripped *http.Request, end func()) {
	id := r.URL.Query().Get("progress")
	if !progressIDPattern.MatchString(id) {
		return r, func() {}
	}

	onProgress := func(done, all int) { p.set(id, exportSteps{Done: done, All: all}) }
	r = r.WithContext(export.WithProgress(r.Context(), onProgress))
	p.set(id, exportSteps{})

	return WithoutParameters(r, "progress"), func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.running, id)
	}
}

func (p *exportProgress) set(id string, steps exportSteps) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running == nil {
		p.running = map[string]exportSteps{}
	}
	p.running[id] = steps
}

// show serves the number of finished and total steps of a running export. It refuses an unknown id with
// gateway/not-found.
func (p *exportProgress) show(w http.ResponseWriter, r *http.Request) error {
	p.mu.Lock()
	steps, running := p.running[r.PathValue("id")]
	p.mu.Unlock()

	if !running {
		return decider.Refuse("gateway/not-found")
	}

	reply.WriteJSON(w, http.StatusOK, steps)
	return nil
}
