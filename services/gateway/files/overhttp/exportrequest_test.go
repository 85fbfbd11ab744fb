package overhttp

import (
	"net/http/httptest"
	"testing"

	"tavolo/pkg/domain/decider"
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

func TestExportRequest_HasItalianDays(t *testing.T) {
	t.Parallel()

	const want = "2026-03-04T23:00:00Z 2026-03-29T22:00:00Z"
	for _, query := range []string{"", "&asOf=2026-07-02T10:00:00Z&knownAt=2026-07-02T10:00:00Z"} {
		req, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?from=2026-03-05&to=2026-03-29"+query, nil))
		if err != nil {
			t.Fatal(err)
		}
		if got := files.FormatTime(req.Period.From) + " " + files.FormatTime(req.Period.To); got != want {
			t.Errorf("%q: period %s, want %s", query, got, want)
		}
	}
}

func TestExportRequest_RefusesEarlierFiguresAndSpellings(t *testing.T) {
	t.Parallel()

	for query, want := range map[string]string{
		"knownAt=2026-07-02&figures=5": "gateway/earlier-figures",
		"knownAt=2026-07-02":           "",
		"figures=1":                    "gateway/earlier-figures",
		"known_at=2026-07-02":          "gateway/unknown-parameter",
		"as_of=2026-07-02":             "gateway/unknown-parameter",
	} {
		_, err := files.ParseExportRequest(httptest.NewRequest("GET", "/?"+query, nil))
		if got := decider.CodeOf(err); got != want {
			t.Errorf("%s is refused with %q, want %q", query, got, want)
		}
	}
}
