package operations

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/italy"
	. "tavolo/tests/systemtest"
)

// A sample year is recorded, backed up, and restored in a drill. The status page shows both dates. No metric has a
// label, which could contain an id.
func TestStatusShowsBackupsAndMetricsHaveNoIDs(t *testing.T) {
	t.Parallel()

	launch, dir := NewLauncher(t), t.TempDir()
	data, record, keys := filepath.Join(dir, "data"), filepath.Join(dir, "record"), filepath.Join(dir, "keys")
	ExpectCommand(t, 0, "", "generate", "--departments", "3", "--decisions", "120", "--data", data)
	printed := ExpectCommand(t, 0, "", "backup", "--data", data, "--to", record, "--keys-to", keys, "--drill")
	if count := strings.Count(printed, "No backup has the keys"); count != 1 {
		t.Errorf("backup --drill printed its caveat %d times, want once:\n%s", count, printed)
	}

	server := launch.Start(data)
	defer server.Stop()

	dayOf := func(file monitor.StatusFile) string {
		return file.ReadTime(data).In(italy.Zone).Format("2 January 2006")
	}
	server.ExpectPage("/status", "The last backup was on "+dayOf(monitor.LastBackup), "succeeded on "+dayOf(monitor.LastDrill))

	token := strings.TrimSpace(string(ReadFile(t, filepath.Join(data, datadir.MetricsTokenFile))))
	status, _, body := server.Request(http.MethodGet, "/metrics", token, "")
	if status != http.StatusOK {
		t.Fatalf("/metrics: status %d, want 200", status)
	}

	const figure = `^(tavolo|process)_[a-z_]+(\{check="[a-z_-]+",code="upkeep/[a-z-]+"\})? [0-9.e+-]+$`
	figures := regexp.MustCompile(`(?m)^[^#].*$`).FindAllString(body, -1)
	for _, line := range figures {
		// Pkg/upkeep tests the names, and the gateway the labels of requests.
		if !strings.HasPrefix(line, "tavolo_request") && !regexp.MustCompile(figure).MatchString(line) {
			t.Errorf("%q is no figure, or has other labels than a check and its code", line)
		}
	}

	if len(figures) < 15 || strings.Contains(body, "_backup_timestamp_seconds 0") {
		t.Errorf("metrics:\n%s\nwant at least 15, with the time of the backup", body)
	}

	var workspaces struct{ Workspaces []struct{ ID string } }
	if _, list := server.OperatorRequest("/v1/workspaces", ""); json.Unmarshal([]byte(list), &workspaces) != nil ||
		len(workspaces.Workspaces) != 3 {
		t.Fatalf("workspaces = %s, want 3", list)
	}

	for _, w := range workspaces.Workspaces {
		if strings.Contains(body, w.ID) {
			t.Errorf("the metrics contain the id %s", w.ID)
		}
	}
}
