package main

import (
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

	r.expectPage("/w/dsm-esempio/record?lang=en", "went on from a copy", "Nobody has explained it yet")

	explain := []string{"explain-copy", "dsm-esempio", "mistake", "--server", r.url, "--data", data}
	expectCommand(t, 0, "Explained.", explain...)
	expectCommand(t, 0, "It was so already", explain...)

	for lang, why := range map[string]string{
		"en": "This entry was made by mistake. Nothing is missing.", "it": "Questa voce è stata scritta per errore.",
		"it-x-facile": "È stato un errore.",
	} {
		r.expectPage("/w/dsm-esempio/record?lang="+lang, why)
	}

	history := r.expectPage("/v1/workspaces/dsm-esempio/export/history.txt")
	file := writeFile(t, filepath.Join(dir, "history.txt"), []byte(history))
	if out := expectCommand(t, 0, "Nothing is missing.", "verify", file); strings.Count(out, "went on from a copy") != 1 {
		t.Errorf("verify printed %s, want the restore once", out)
	}

	r.stop()
	s.start(data).stop() // the checkpoint covers the explanation

	if got := restoresIn(t, data); len(got) != 2 || got[0].Explanation != 0 || got[1].Explains == 0 {
		t.Errorf("restore entries = %v, want the original one and its explanation", got)
	}
}
