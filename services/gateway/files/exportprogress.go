package files

import (
	"net/http"
	"regexp"
	"sync"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/export"
	"tavolo/services/gateway/reply"
)

// exportProgress tracks the progress of running exports. A client passes an unguessable id of its choice as ?progress=,
// and polls with that id while the file is being built.
type exportProgress struct {
	mu              sync.Mutex
	stepsByExportID map[string]exportSteps // only running exports; the client chooses the id
}

// exportSteps counts the finished steps and the total steps of an export.
type exportSteps struct {
	Done  int `json:"done"`
	Total int `json:"all"`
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

	onProgress := func(done, total int) { p.set(id, exportSteps{Done: done, Total: total}) }
	r = r.WithContext(export.WithProgress(r.Context(), onProgress))
	p.set(id, exportSteps{})

	return WithoutParameters(r, "progress"), func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.stepsByExportID, id)
	}
}

func (p *exportProgress) set(id string, steps exportSteps) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stepsByExportID == nil {
		p.stepsByExportID = map[string]exportSteps{}
	}
	p.stepsByExportID[id] = steps
}

func (p *exportProgress) show(w http.ResponseWriter, r *http.Request) error {
	p.mu.Lock()
	stepCounts, isRunning := p.stepsByExportID[r.PathValue("id")]
	p.mu.Unlock()

	if !isRunning {
		return decider.Refuse("gateway/not-found")
	}

	reply.WriteJSON(w, http.StatusOK, stepCounts)
	return nil
}
