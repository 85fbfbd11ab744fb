package operations

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"tavolo/cmd/tavolo/backups"
	. "tavolo/tests/systemtest"
)

// On a packaged installation, the service's user can write to the data folder and to the folder of the backups, not
// beside them. Root makes the first backup, and each night the user makes another one and tries it.
func TestBackup_WorksAsServiceUserAfterRoot(t *testing.T) {
	t.Parallel()

	launch, home := UnprivilegedLauncher(t)
	data, record, keys := filepath.Join(home, "data"), filepath.Join(home, "record"), filepath.Join(home, "keys")
	launch.Start(data, "--demo").Stop()

	if err := os.Chown(home, 0, 0); err != nil { // like /var/lib
		t.Fatal(err)
	}

	backup := []string{"backup", "--data", data, "--to", record, "--keys-to", keys, "--keep", "30"}
	drill := []string{"restore", "--from", record, "--keys-from", keys, "--data", data, "--drill"}

	asUser := func(args ...string) (string, error) {
		cmd := exec.Command(launch.Program, args...)
		cmd.Env = append(HarnessVariables(), "TAVOLO_LANG=en", WithoutDemoYear+"=true")
		cmd.Dir = "/"
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: UnprivilegedUID, Gid: UnprivilegedUID}}
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	ExpectCommand(t, 0, "", backup...)

	if printed, err := asUser(backup...); err != nil {
		t.Fatalf("the user's backup after one by root failed: %v %s", err, printed)
	}

	if printed, err := asUser(drill...); err != nil {
		t.Errorf("the user's drill failed: %v %s", err, printed)
	}
	if leftovers, _ := filepath.Glob(filepath.Join(data, backups.DrillPrefix+"*")); len(leftovers) > 0 {
		t.Errorf("the drill left %v, want nothing", leftovers)
	}

	lists, err := filepath.Glob(filepath.Join(record, "*.json"))
	if err != nil || len(lists) != 2 {
		t.Fatalf("backups = %v, %v; want two", lists, err)
	}

	if err := os.Chown(lists[0], 0, 0); err != nil {
		t.Fatal(err)
	}

	printed, err := asUser(drill...)
	namesOwner := strings.Contains(printed, lists[0]) && strings.Contains(printed, "belongs to root")
	if err == nil || !namesOwner || strings.Contains(printed, "damaged:") {
		t.Errorf("drill with a file of root = %v, %s; want a refusal that names the owner", err, printed)
	}
}
