package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	. "tavolo/tests/systemtest"
)

// A decision that closes at 23:30 UTC of 4 March belongs to 5 March in Italy.
func TestCommands_ReadDaysInItalianTime(t *testing.T) {
	t.Parallel()

	var from, to, at dateOrTime
	for m, text := range map[*dateOrTime]string{&from: "2026-03-05", &to: "2026-07-05", &at: "2026-03-05T12:00:00Z"} {
		if err := m.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}

	request := (&rolesCmd{From: &from, To: &to}).request()
	limits := func(from, to *timestamppb.Timestamp) string {
		return from.AsTime().Format(time.RFC3339) + " " + to.AsTime().Format(time.RFC3339)
	}
	if got, want := limits(request.From, request.To), "2026-03-04T23:00:00Z 2026-07-05T22:00:00Z"; got != want {
		t.Errorf("period of roles = %s, want %s", got, want)
	}

	if request = (&rolesCmd{From: &at}).request(); !request.From.AsTime().Equal(at.Time) {
		t.Errorf("start of a period from a moment = %v, want %v", request.From.AsTime(), at.Time)
	}

	period := (&scopeFlags{From: &from, To: &to}).reportFilter()
	if got, want := limits(period.From, period.To), "2026-03-04T23:00:00Z 2026-07-05T22:00:00Z"; got != want {
		t.Errorf("period of files and reports = %s, want %s", got, want)
	}
}

func TestReport_IsAFirstPageOrOneJSONDocument(t *testing.T) {
	t.Parallel()

	const linesOnAPage = 60
	data := filepath.Join(t.TempDir(), "data")
	RunProgram(t, "generate", "--data", data, "--departments", "3", "--decisions", "36", "--seed", "3")

	var all map[string]map[string]any
	if err := json.Unmarshal([]byte(RunProgram(t, "report", "--data", data, "--format", "document")), &all); err != nil {
		t.Fatal(err)
	}
	if rows, _ := all["departments"]["rows"].([]any); len(rows) != 3 || all["table3"] == nil || all["findings"] == nil {
		t.Errorf("the document has %d departments in %d parts, want 3, with table3 and findings", len(rows), len(all))
	}

	for _, test := range []struct{ option, value, sentence, address string }{
		{"--to", "2025-12-31", "\n3 departments\n", " /report?to=2025-12-31 "},
		{"--region", "Piemonte", "\n1 department\n", " /report?place=region%2F01 "},
	} {
		page := RunProgram(t, "report", "--data", data, test.option, test.value)
		for _, want := range []string{test.sentence, "\n  The department's plans  ", test.address} {
			if !strings.Contains(page, want) {
				t.Errorf("%s: %q is missing:\n%s", test.option, want, page)
			}
		}
	}

	page := RunProgram(t, "report", "--data", data, "--workspace", "dsm-001")
	for _, want := range []string{"\nThe department's plans\n", "\nThe services\n", " /w/dsm-001/report "} {
		if !strings.Contains(page, want) || strings.Count(page, "\n") > linesOnAPage {
			t.Errorf("--workspace: %q is missing, or the page is too long:\n%s", want, page)
		}
	}
}
