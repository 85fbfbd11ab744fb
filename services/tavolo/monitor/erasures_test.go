package monitor

import (
	"os"
	"path/filepath"
	"testing"
)

func TestClusterLeaderWithoutBackupReportsItsErasures(t *testing.T) {
	for _, c := range []struct {
		gateways     int
		list         string
		wantFindings int
	}{{2, "{}\n", 1}, {2, "", 0}, {0, "{}\n", 0}} {
		m := &Monitor{Dir: t.TempDir(), OtherDirs: []string{t.TempDir()}, Gateways: c.gateways}
		path := ErasureList(m.OtherDirs[0])
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(c.list), 0o600); err != nil {
			t.Fatal(err)
		}

		if got := m.checkBackupFolders(); len(got) != c.wantFindings {
			t.Errorf("findings with %d gateways and the list %q = %v, want %d", c.gateways, c.list, got, c.wantFindings)
		}
	}
}
