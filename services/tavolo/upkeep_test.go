package main

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/datadir"
)

// A sample year is recorded, backed up, and restored in a drill. The status page shows both dates. No metric has a
// label, which could contain an id.
func TestStatusShowsBackupsAndMetricsHaveNoLabels(t *testing.T) {
	t.Parallel()

	s, dir := &starter{t, program(t).Path, 0}, t.TempDir()
	data, record, keys := filepath.Join(dir, "data"), filepath.Join(dir, "record"), filepath.Join(dir, "keys")
	for _, args := range [][]string{
		{"generate", "--departments", "3", "--decisions", "120", "--data", data},
		{"backup", "--data", data, "--to", record, "--keys-to", keys},
		{"restore", "--from", record, "--keys-from", keys, "--data", data, "--drill"},
	} {
		if status, said := runCommand(args...); status != 0 {
			t.Fatalf("%v: %d %s", args, status, said)
		}
	}

	r := s.start(data)
	defer r.stop()

	today := time.Now().Format("2 January 2006")
	if status, body := r.ask("/status", ""); status != http.StatusOK || !strings.Contains(body, "The last backup is of "+today) || !strings.Contains(body, "went well on "+today) {
		t.Errorf("%d %s", status, body)
	}

	token, err := os.ReadFile(filepath.Join(data, datadir.MetricsTokenFile))
	if err != nil {
		t.Fatal(err)
	}

	q, err := http.NewRequestWithContext(t.Context(), http.MethodGet, r.url+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}

	q.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	answer, err := http.DefaultClient.Do(q)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()

	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatal(answer.Status, err)
	}

	figures := regexp.MustCompile(`(?m)^[^#].*$`).FindAllString(string(body), -1)
	for _, line := range figures {
		// Pkg/upkeep tests the names.
		if !regexp.MustCompile(`^(tavolo|process)_[a-z_]+ [0-9.e+-]+$`).MatchString(line) {
			t.Errorf("%q is no figure without a label", line)
		}
	}

	if len(figures) < 15 || strings.Contains(string(body), "_backup_timestamp_seconds 0") {
		t.Errorf("%s", body)
	}

	var all struct{ Workspaces []struct{ ID string } }
	if _, list := r.ask("/v1/workspaces", ""); json.Unmarshal([]byte(list), &all) != nil || len(all.Workspaces) != 3 {
		t.Fatal(list)
	}

	for _, w := range all.Workspaces {
		if strings.Contains(string(body), w.ID) {
			t.Errorf("%s stands in the figures", w.ID)
		}
	}
}
