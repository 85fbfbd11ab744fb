package durability

import (
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	. "tavolo/tests/systemtest"
)

// A record says that it went on from a copy. The operator explains it; the entry stays, and each reader sees both.
func TestRestoreIsExplained(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	launch.Start(data, "--demo").Stop()
	launch.MustRun("rm", "-r", filepath.Join(data, datadir.CheckpointsFolder))
	server := launch.Start(data)

	server.ExpectPage("/w/dsm-esempio/record?lang=en", "was restored from a backup", "Nobody has explained it yet")

	explain := []string{"explain-copy", "dsm-esempio", "mistake", "--server", server.URL, "--data", data}
	ExpectCommand(t, 0, "Explained.", explain...)
	ExpectCommand(t, 0, "It was so already", explain...)

	for lang, explanation := range map[string]string{
		"en": "This entry was made by mistake. Nothing is missing.", "it": "Questa voce è stata scritta per errore.",
		"it-x-facile": "È stato un errore.",
	} {
		server.ExpectPage("/w/dsm-esempio/record?lang="+lang, explanation)
	}

	history := server.ExpectPage("/v1/workspaces/dsm-esempio/export/history.txt")
	file := WriteFile(t, filepath.Join(dir, "history.txt"), []byte(history))
	if out := ExpectCommand(t, 0, "Nothing is missing.", "verify", file); strings.Count(out, "went on from a copy") != 1 {
		t.Errorf("verify printed %s, want the restore once", out)
	}

	server.Stop()
	launch.Start(data).Stop() // the checkpoint covers the explanation

	if got := RestoreEntries(t, data); len(got) != 2 || got[0].Explanation != 0 || got[1].Explains == 0 {
		t.Errorf("restore entries = %v, want the original one and its explanation", got)
	}
}
