package files

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// stepQueries answers for two departments, and notes the progress that a reader sees during each request for findings.
type stepQueries struct {
	export.Asker
	progress func() string
	seen     chan string
}

func (q stepQueries) ListRoleLedger(
	context.Context, *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	return &apiv1.ListRoleLedgerResponse{
		AsOf: timestamppb.New(testclock.Now()), Rows: []*apiv1.LedgerRow{{Key: "dsm-a"}, {Key: "dsm-b"}},
	}, nil
}

func (q stepQueries) ListFindings(context.Context, *apiv1.ListFindingsRequest) (*apiv1.ListFindingsResponse, error) {
	q.seen <- q.progress()
	return &apiv1.ListFindingsResponse{}, nil
}

func (q stepQueries) ListWorkspaces(
	context.Context, *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	q.seen <- q.progress()
	return &apiv1.ListWorkspacesResponse{}, nil
}

func TestExportProgressCountsAnsweredRequests(t *testing.T) {
	t.Parallel()

	const id = "0198a7c2-1111-7abc-8def-0123456789ab"
	tracker := &exportProgress{}

	progress := func() string {
		r := httptest.NewRequest(http.MethodGet, "/v1/export/progress/"+id, nil)
		r.SetPathValue("id", id)

		w := httptest.NewRecorder()
		if err := tracker.show(w, r); err != nil {
			return err.Error()
		}

		var steps exportSteps
		if err := json.Unmarshal(w.Body.Bytes(), &steps); err != nil {
			return err.Error()
		}

		return fmt.Sprintf("%d of %d", steps.Done, steps.Total)
	}

	unknown := progress()
	r, end := tracker.track(httptest.NewRequest(http.MethodGet, "/v1/export/findings.csv?place=nation&progress="+id, nil))
	if r.URL.RawQuery != "place=nation" {
		t.Errorf("query of the file = %q, want place=nation", r.URL.RawQuery)
	}

	queries := stepQueries{progress: progress, seen: make(chan string, 3)}
	req := &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{}}
	if _, err := export.GatherFor(r.Context(), queries, req, "findings"); err != nil {
		t.Fatal(err)
	}

	end()
	close(queries.seen)

	var seen []string
	for step := range queries.seen {
		seen = append(seen, step)
	}

	// Two requests run at the same time, so the second may begin before or after the first is answered.
	if len(seen) != 3 || seen[0] != "0 of 2" || seen[1] != "0 of 2" && seen[1] != "1 of 2" || seen[2] != "2 of 2" {
		t.Errorf("progress = %q, want 0 of 2, then 0 or 1 of 2, then 2 of 2", seen)
	}
	if after := progress(); after != unknown || after == "0 of 0" {
		t.Errorf("progress after the file = %q, want %q as before it", after, unknown)
	}
}
