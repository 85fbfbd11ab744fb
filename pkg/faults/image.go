package faults

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
)

// Image is an ext4 file system in a file. It gives access to the raw disk, including blocks that no longer belong
// to a file.
type Image struct {
	// Dir is the mount point.
	Dir  string
	file string
}

// Mounted creates an image of the given size for one test. It skips the test if the process may not mount it or
// mkfs.ext4 is missing.
func Mounted(t testing.TB, megabytes int) *Image {
	t.Helper()

	folder := t.TempDir()
	i := &Image{Dir: filepath.Join(folder, "mounted"), file: filepath.Join(folder, "image")}
	if err := errors.Join(os.Mkdir(i.Dir, 0o700), os.WriteFile(i.file, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	for _, do := range [][]string{
		{"mkfs.ext4", "-q", "-F", i.file, strconv.Itoa(megabytes) + "M"},
		{"mount", "-o", "loop", i.file, i.Dir},
	} {
		if said, err := exec.Command(do[0], do[1:]...).CombinedOutput(); err != nil {
			t.Skipf("no disk image can be mounted here, which takes root and mkfs.ext4: %s: %v %s", do[0], err, said)
		}
	}

	t.Cleanup(func() {
		if said, err := exec.Command("umount", i.Dir).CombinedOutput(); err != nil {
			t.Errorf("umount: %v %s", err, said)
		}
	})

	return i
}

// Raw returns the whole disk as it is now.
func (i *Image) Raw(t testing.TB) []byte {
	t.Helper()
	if said, err := exec.Command("sync", "--file-system", i.Dir).CombinedOutput(); err != nil {
		t.Fatalf("sync: %v %s", err, said)
	}

	data, err := os.ReadFile(i.file)
	if err != nil {
		t.Fatal(err)
	}

	return data
}
