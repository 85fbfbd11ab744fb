package datadir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestReadUnreadable_JoinsFileAndManifest(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	if err := WriteUnreadable(dir, nil); err != nil {
		t.Fatalf("WriteUnreadable without a loss or a folder of keys: %v, want nothing written", err)
	}
	if err := os.Mkdir(filepath.Join(dir, KeysFolder), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := WriteUnreadable(dir, map[string]uint64{"nord": 7, "sud": 2}); err != nil {
		t.Fatal(err)
	}

	got := ReadUnreadable(dir, &Manifest{Unreadable: map[string]uint64{"nord": 3, "sud": 5, "est": 1}})
	if d := cmp.Diff(map[string]uint64{"nord": 7, "sud": 5, "est": 1}, got); d != "" {
		t.Errorf("ReadUnreadable (-want +got):\n%s", d)
	}
}
