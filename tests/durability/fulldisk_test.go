package durability

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

func smallDisk(t *testing.T, size int) string {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%dm", size)); err != nil {
		t.Skipf("NOT TESTED: a full disk needs a small one, and nothing can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	return dir
}

func fillDisk(t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()

	for _, size := range []int{1 << 20, 4 << 10} {
		for block := make([]byte, size); err == nil; _, err = f.Write(block) {
		}
		err = nil
	}
}

// On a full disk the server refuses new records with an explanation. The record can still be read, even after a kill
// and a restart. Once there is space, everything continues by itself.
func TestFullDiskRefusesCommandsAndRecovers(t *testing.T) {
	t.Parallel()

	disk := smallDisk(t, 128)
	data, filler := filepath.Join(disk, "data"), filepath.Join(disk, "filler")
	launch := NewLauncher(t)
	server := launch.Start(data, "--data-in-memory", "--demo")

	propose := func(id string) (int, string) {
		return server.OperatorRequest(
			apipath.ItemServiceProposeItem,
			fmt.Sprintf(`{"workspace":"dsm-esempio","item":"csm-orari:%s","title":{"clear":"Il cortile"}}`, id),
		)
	}

	isShown := func(id string) bool {
		status, body := server.OperatorRequest("/v1/workspaces/dsm-esempio/initiatives/csm-orari", "")
		return status == http.StatusOK && strings.Contains(body, "csm-orari:"+id)
	}

	server.Propose("prima")
	Until(t, "the views have the item, which they cannot store on a full disk", func() bool { return isShown("prima") })

	expectDiskFull := func(what string, status int, body string) {
		t.Helper()
		if status != http.StatusServiceUnavailable || !strings.Contains(body, "disk is full, so nothing new") {
			t.Errorf("%s = %d, %s; want 503 that names the full disk", what, status, body)
		}
	}

	for round, restart := range []bool{false, true} {
		fillDisk(t, filler)
		id := fmt.Sprint("durante-", round)
		status, body := propose(id)
		expectDiskFull("first command", status, body)

		if restart {
			for range 2 { // the second start needs the space that the first one has left over
				server.Kill()
				fillDisk(t, filler+"2")
				server = launch.Start(data, "--data-in-memory")
				Until(t, "the reserve exists", func() bool {
					_, err := os.Stat(filepath.Join(data, datadir.ReserveFile))
					return err == nil
				})
			}
		}

		if !isShown("prima") {
			t.Error("the record cannot be read on a full disk")
		}
		status, body = propose(id)
		expectDiskFull("second command", status, body)
		status, body = server.OperatorRequest("/readyz", "")
		expectDiskFull("/readyz", status, body)

		for _, f := range []string{"", "2"} {
			_ = os.Remove(filler + f)
		}

		Until(t, "the command is recorded", func() bool { status, _ := propose(id); return status == http.StatusOK })
		Until(t, "the item is shown", func() bool { return isShown(id) })
		Until(t, "Tavolo is ready", func() bool {
			status,
				_ := server.OperatorRequest("/readyz", "")
			return status == http.StatusOK
		})

		Until(t, "the reserve is whole", func() bool {
			info, err := os.Stat(filepath.Join(data, datadir.ReserveFile))
			return err == nil && info.Size() == datadir.ReserveBytes
		})
	}

	server.Stop()
}
