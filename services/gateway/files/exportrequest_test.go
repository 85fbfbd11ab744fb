package files_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"tavolo/services/gateway/files"
)

// A department can belong to another region from the next midnight on.
func TestExportRequest_ReadsADayBeforeMidnight(t *testing.T) {
	t.Parallel()
	q, err := files.ExportRequest(httptest.NewRequest("GET", "/?asOf=2026-06-30&knownAt=2026-07-02T10:00:00Z", nil))
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ got, want string }{
		{q.Period.AsOf.AsTime().Format(time.RFC3339), "2026-06-30T23:59:59Z"},
		{q.Period.KnownAt.AsTime().Format(time.RFC3339), "2026-07-02T10:00:00Z"},
	} {
		if c.got != c.want {
			t.Errorf("%s, want %s", c.got, c.want)
		}
	}
}
