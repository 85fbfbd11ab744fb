package main

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/datadir"
)

// A record says that it went on from a copy. The operator explains it; the entry stays, and each reader sees both.
func TestRestoreIsExplained(t *testing.T) {
	t.Parallel()

	s := &starter{t, program(t).Path, 0}
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	s.start(data, "--demo").stop()
	s.must("rm", "-r", filepath.Join(data, datadir.CheckpointsFolder))
	r := s.start(data)

	tavolo := func(lang string, args ...string) string {
		t.Helper()
		cmd := exec.Command(s.program, args...)
		cmd.Env = append(os.Environ(), "TAVOLO_LANG="+lang)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return string(out)
	}

	_, before := r.ask("/w/dsm-esempio/record?lang=en", "")
	if !strings.Contains(before, "went on from a copy") || !strings.Contains(before, "Nobody has explained it yet") {
		t.Fatalf("the page does not show the entry: %s", before)
	}

	explain := []string{"explain-copy", "dsm-esempio", "mistake", "--server", r.url, "--data", data}
	if said := tavolo("en", explain...); !strings.HasPrefix(said, "Explained.") {
		t.Error(said)
	}
	if said := tavolo("en", explain...); !strings.HasPrefix(said, "It was so already") {
		t.Error("the same explanation again:", said)
	}

	for lang, why := range map[string]string{
		"en": "This entry was made by mistake. Nothing is missing.", "it": "Questa voce è stata scritta per errore.",
		"it-x-facile": "È stato un errore.",
	} {
		if _, page := r.ask("/w/dsm-esempio/record?lang="+lang, ""); !strings.Contains(page, why) {
			t.Errorf("%s: the page has no explanation: %s", lang, page)
		}
	}

	status, history := r.ask("/v1/workspaces/dsm-esempio/export/history.txt", "")
	file := filepath.Join(dir, "history.txt")
	if err := os.WriteFile(file, []byte(history), 0o600); err != nil || status != http.StatusOK {
		t.Fatal(status, err)
	}

	said := tavolo("en", "verify", file)
	if strings.Count(said, "went on from a copy") != 1 || !strings.Contains(said, "Nothing is missing.") {
		t.Errorf("verify says: %s", said)
	}

	r.stop()
	s.start(data).stop() // the checkpoint covers the explanation

	if got := restoresIn(t, data); len(got) != 2 || got[0].Explanation != 0 || got[1].Explains == 0 {
		t.Errorf("the record says %v", got)
	}
}
