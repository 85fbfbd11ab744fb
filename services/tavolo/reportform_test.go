package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A decision that closes at 23:30 UTC of 4 March belongs to 5 March in Italy.
func TestRoles_ReadDaysInItalianTime(t *testing.T) {
	t.Parallel()

	var from, to, at moment
	for m, text := range map[*moment]string{&from: "2026-03-05", &to: "2026-07-05", &at: "2026-03-05T12:00:00Z"} {
		if err := m.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}

	q := (&rolesCmd{From: &from, To: &to}).request()
	if got := q.From.AsTime().Format(
		time.RFC3339,
	) + " " + q.To.AsTime().Format(time.RFC3339); got != "2026-03-04T23:00:00Z 2026-07-05T22:00:00Z" {
		t.Error(got)
	}

	if q = (&rolesCmd{From: &at}).request(); !q.From.AsTime().Equal(at.Time) {
		t.Errorf("a moment is moved to %v", q.From.AsTime())
	}

	scope := scopeFlags{From: &from, To: &to}
	if p := scope.period(); p.From.AsTime().Hour() != 0 || p.To.AsTime().Format(time.RFC3339) != "2026-07-06T00:00:00Z" {
		t.Errorf("files and reports count days in UTC, not %v", p)
	}
}

func TestReport_IsAFirstPageOrOneJSONDocument(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	output(t, "generate", "--data", data, "--departments", "3", "--decisions", "36", "--seed", "3")

	var all map[string]map[string]any
	if err := json.Unmarshal([]byte(output(t, "report", "--data", data, "--format", "document")), &all); err != nil {
		t.Fatal(err)
	}
	if rows, _ := all["departments"]["rows"].([]any); len(rows) != 3 || all["table3"] == nil || all["findings"] == nil {
		t.Errorf("%d departments of 3 in %d parts", len(rows), len(all))
	}

	for _, c := range []struct{ option, value, sentence, address string }{
		{"--to", "2025-12-31", "3 departments that count, users have", " /report?to=2025-12-31 "},
		{"--region", "Piemonte", "In the only department that counts, users have", " /report?place=region%2F01 "},
		{"--workspace", "dsm-001", "of the decisions", " /w/dsm-001/report "},
	} {
		page := output(t, "report", "--data", data, c.option, c.value)
		for _, want := range []string{c.sentence, "Beside the survey", "Three things to act on\n  1. ", c.address} {
			if !strings.Contains(page, want) || strings.Count(page, "\n") > 40 {
				t.Errorf("%s: %q is missing, or the page is too long:\n%s", c.option, want, page)
			}
		}
	}
}
