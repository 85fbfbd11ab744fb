package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestFailedWriteKeepsOldContent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	if err := Write(path, []byte("old")); err != nil {
		t.Fatal(err)
	}

	diskFull := errors.New("disk full")
	err := WriteFunc(path, func(file *os.File) error {
		if name := filepath.Base(file.Name()); !IsTemporary(name) {
			t.Errorf("IsTemporary(%q) = false, want true", name)
		}
		_, err := file.WriteString("half")
		return errors.Join(err, diskFull)
	})

	if !errors.Is(err, diskFull) {
		t.Errorf("WriteFunc returned %v, want %v", err, diskFull)
	}
	checkOnlyFile(t, path, "old")
}

func TestWriteIfMissingKeepsFirstContent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	for _, content := range []string{"first", "second"} {
		if err := WriteIfMissing(path, []byte(content)); err != nil {
			t.Fatal(err)
		}
	}

	checkOnlyFile(t, path, "first")
}

// checkOnlyFile checks that path is the only file in its folder, is private, and has the wanted content.
func checkOnlyFile(t *testing.T, path, want string) {
	t.Helper()

	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("content = %q, %v; want %q", got, err, want)
	}
	if info, err := os.Stat(path); err == nil && info.Mode().Perm() != 0o600 {
		t.Errorf("mode = %v, want -rw-------", info.Mode())
	}
	if files, err := os.ReadDir(filepath.Dir(path)); err != nil || len(files) != 1 {
		t.Errorf("folder has %v, %v; want one file", files, err)
	}
}
