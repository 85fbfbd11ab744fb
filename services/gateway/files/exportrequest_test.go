package files_test

import (
	"net/http/httptest"
	"testing"

	"tavolo/services/gateway/files"
)

// A department can belong to another region from the next midnight on.
func TestExportRequest_ReadsADayBeforeMidnight(t *testing.T) {
	t.Parallel()
	req, err := files.ParseExportRequest(
		httptest.NewRequest("GET", "/?asOf=2026-06-30&knownAt=2026-07-02T10:00:00Z", nil))
	if err != nil {
		t.Fatal(err)
	}

	if got, want := files.FormatTime(req.Period.AsOf), "2026-06-30T23:59:59Z"; got != want {
		t.Errorf("AsOf = %s, want %s", got, want)
	}
	if got, want := files.FormatTime(req.Period.KnownAt), "2026-07-02T10:00:00Z"; got != want {
		t.Errorf("KnownAt = %s, want %s", got, want)
	}
}

func TestExportRequest_KnowsTheRulesOfACitation(t *testing.T) {
	t.Parallel()

	const cited = "asOf=2026-07-02T10:00:00Z&knownAt=2026-07-02T10:00:00Z"
	for query, want := range map[string]bool{
		cited: true, cited + "&figures=2": false, "asOf=2026-07-02&knownAt=2026-07-02": false,
		"knownAt=2026-07-02T10:00:00Z": false, "knownAt=2026-07-02&figures=1": true,
	} {
		req, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?"+query, nil))
		if got := req.GetPeriod().GetLatestLabels(); err != nil || got != want {
			t.Errorf("%s: LatestLabels = %t, %v; want %t", query, got, err, want)
		}
	}

	if _, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?"+cited+"&figures=3", nil)); err == nil {
		t.Error("a citation of a later version was accepted, want a refusal")
	}
}
