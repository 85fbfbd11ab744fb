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

	if got, want := files.FormatTime(req.Period.AsOf), "2026-06-30T21:59:59Z"; got != want {
		t.Errorf("AsOf = %s, want %s", got, want)
	}
	if got, want := files.FormatTime(req.Period.KnownAt), "2026-07-02T10:00:00Z"; got != want {
		t.Errorf("KnownAt = %s, want %s", got, want)
	}
}

func TestExportRequest_HasItalianDaysUnlessCitedEarlier(t *testing.T) {
	t.Parallel()

	const cited = "&asOf=2026-07-02T10:00:00Z&knownAt=2026-07-02T10:00:00Z"
	const italian, utc = "2026-03-04T23:00:00Z 2026-03-29T22:00:00Z", "2026-03-05T00:00:00Z 2026-03-30T00:00:00Z"
	for query, want := range map[string]string{
		"": italian, cited + "&figures=3": italian, cited + "&figures=2": utc, cited: utc,
	} {
		req, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?from=2026-03-05&to=2026-03-29"+query, nil))
		if err != nil {
			t.Fatal(err)
		}
		got := files.FormatTime(req.Period.From) + " " + files.FormatTime(req.Period.To)
		if got != want || req.Period.DaysInUtc != (want == utc) {
			t.Errorf("%q: period %s, days in UTC %t; want %s", query, got, req.Period.DaysInUtc, want)
		}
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

	for query, want := range map[string]bool{
		cited: true, cited + "&figures=3": true, cited + "&figures=4": false, "figures=3": false, "knownAt=2026-07-02": false,
	} {
		req, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?"+query, nil))
		if got := req.GetPeriod().GetBeforeMatters(); err != nil || got != want {
			t.Errorf("%s: BeforeMatters = %t, %v; want %t", query, got, err, want)
		}
	}

	if _, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?"+cited+"&figures=6", nil)); err == nil {
		t.Error("a citation of a later version was accepted, want a refusal")
	}
}
