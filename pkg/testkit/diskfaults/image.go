package diskfaults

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

// Mounted creates and mounts an ext4 disk image of the given size for one test. It skips the test if the process may
// not mount the image or mkfs.ext4 is missing.
func Mounted(t testing.TB, megabytes int) *Image {
	t.Helper()

	folder := t.TempDir()
	image := &Image{Dir: filepath.Join(folder, "mounted"), file: filepath.Join(folder, "image")}
	if err := errors.Join(os.Mkdir(image.Dir, 0o700), os.WriteFile(image.file, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	for _, command := range [][]string{
		{"mkfs.ext4", "-q", "-F", image.file, strconv.Itoa(megabytes) + "M"},
		{"mount", "-o", "loop", image.file, image.Dir},
	} {
		if output, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Skipf("mounting a disk image requires root and mkfs.ext4: %s: %v %s", command[0], err, output)
		}
	}

	// Unmount lazily, because the file system can be busy for a moment: a child process that a parallel test is
	// starting briefly holds copies of all open files.
	t.Cleanup(func() {
		if output, err := exec.Command("umount", "--lazy", image.Dir).CombinedOutput(); err != nil {
			t.Errorf("umount: %v %s", err, output)
		}
	})

	return image
}

// Raw syncs the file system and returns the bytes of the whole disk image.
func (i *Image) Raw(t testing.TB) []byte {
	t.Helper()
	if output, err := exec.Command("sync", "--file-system", i.Dir).CombinedOutput(); err != nil {
		t.Fatalf("sync: %v %s", err, output)
	}

	data, err := os.ReadFile(i.file)
	if err != nil {
		t.Fatal(err)
	}

	return data
}
