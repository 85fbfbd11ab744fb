package operations

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

// The image has the package's settings, and also names the data folder in its environment.
func TestContainer_RestoresWithoutFlags(t *testing.T) {
	t.Parallel()

	ExpectTexts(t, "the image", string(ReadFile(t, "../../deploy/container/Dockerfile")), "\nENV TAVOLO_DATA=/var/lib/tavolo ")
	data, record, keys, otherData := BackupFolders(t)
	settings := WriteFile(t, filepath.Join(t.TempDir(), "tavolo"),
		fmt.Appendf(nil, "TAVOLO_DATA=%s\nTAVOLO_RECORD_BACKUP=%s\nTAVOLO_KEYS_BACKUP=%s\n", data, record, keys))
	inContainer := func(data string, args ...string) *exec.Cmd {
		command := Program(t, args...)
		command.Env = append(command.Env, "TAVOLO_SETTINGS="+settings, "TAVOLO_DATA="+data)
		return command
	}
	expect := func(command *exec.Cmd, wantSuccess bool, texts ...string) {
		t.Helper()
		output, err := command.CombinedOutput()
		if (err == nil) != wantSuccess {
			t.Fatalf("%v = %v, want success = %t:\n%s", command.Args, err, wantSuccess, output)
		}
		ExpectTexts(t, strings.Join(command.Args, " "), string(output), texts...)
	}

	backUpExample(t, firstExample, data, record, keys)
	expect(inContainer(data, "backup"), true)
	roles := NormalizeRoles(t, RunProgram(t, "roles", "--data", data, "--format", "json"))
	if err := os.RemoveAll(data); err != nil {
		t.Fatal(err)
	}

	expect(inContainer(data, "serve", "--listen", "127.0.0.1:0"), false, "`tavolo restore`")
	expect(inContainer(otherData, "restore", "--replacement"), false, "--keys-from") // these are not its backups
	expect(inContainer(data, "restore", "--replacement"), true, "start the container")

	if got := NormalizeRoles(t, RunProgram(t, "roles", "--data", data, "--format", "json")); got != roles {
		t.Errorf("roles after the restore:\n%s\nwant:\n%s", got, roles)
	}
}
