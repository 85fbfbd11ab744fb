package localfile

import (
	"os"
	"path/filepath"
	"testing"
)

func filledScratch(t *testing.T, parent string) *Scratch {
	t.Helper()

	s, err := NewScratch(parent, "scratch-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Remove)

	if err := os.MkdirAll(filepath.Join(s.Dir, "keys"), 0o700); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestScratch_IsRemovedWhenItsProcessEnds(t *testing.T) {
	s := filledScratch(t, t.TempDir())

	_ = s.removerStdin.Close() // as the system does for a killed process
	if err := s.remover.Wait(); err != nil {
		t.Fatal(err)
	}

	if root := filepath.Dir(s.Dir); Exists(root) {
		t.Errorf("%s exists, want it removed", root)
	}
}

func TestScratch_RemovesOnlyAbandonedFolders(t *testing.T) {
	parent := t.TempDir()
	inUse, abandoned := filledScratch(t, parent), filledScratch(t, parent)
	_ = abandoned.root.Close()

	usersOwn := filepath.Join(parent, "scratch-2026", "data")
	if err := os.MkdirAll(usersOwn, 0o700); err != nil {
		t.Fatal(err)
	}

	filledScratch(t, parent)

	if !Exists(usersOwn) {
		t.Errorf("%s was removed, want a user's folder kept", usersOwn)
	}
	if Exists(abandoned.Dir) || !Exists(inUse.Dir) {
		t.Errorf("the abandoned folder exists: %t, the one in use: %t; want false, true",
			Exists(abandoned.Dir), Exists(inUse.Dir))
	}
}
