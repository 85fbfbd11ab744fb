package localfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadAtMost_RefusesALargerFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte("12345"), 0o600); err != nil {
		t.Fatal(err)
	}

	if data, err := ReadAtMost(name, 5); err != nil || string(data) != "12345" {
		t.Errorf("ReadAtMost(5) = %q, %v; want the whole file", data, err)
	}
	if data, err := ReadAtMost(name, 4); err == nil {
		t.Errorf("ReadAtMost(4) = %q, want a refusal", data)
	}
}
