package operations

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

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

// The test runs the backup container's script with the real program. Each of its pauses moves a clock to the next time.
func TestContainer_BacksUpEachNightLikeThePackage(t *testing.T) {
	t.Parallel()

	var compose struct {
		Services struct{ Backup struct{ Entrypoint []string } }
	}
	if err := yaml.Unmarshal(ReadFile(t, "../../deploy/container/compose.yaml"), &compose); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	script := strings.NewReplacer("$$", "$", "/var/tmp", dir).Replace(compose.Services.Backup.Entrypoint[2])

	data, record, keys, _ := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	settings := WriteFile(t, filepath.Join(dir, "settings"),
		fmt.Appendf(nil, "TAVOLO_DATA=%s\nTAVOLO_RECORD_BACKUP=%s\nTAVOLO_KEYS_BACKUP=%s\n", data, record, keys))
	if err := os.Symlink(ProgramPath(t), filepath.Join(dir, "tavolo")); err != nil {
		t.Fatal(err)
	}

	const clock = `read -r now
		sleep() { read -r now && echo "at $now"; }
		date() { command date -d "$now $2" "$3"; }
	`
	backupsAt := func(times ...string) (got []string) {
		container := exec.Command("sh", "-c", clock+script)
		container.Stdin = strings.NewReader(strings.Join(times, "\n") + "\n")
		container.Env = append(Program(t).Env, "PATH="+dir+":"+os.Getenv("PATH"), "TAVOLO_SETTINGS="+settings, "TAVOLO_DATA="+data)
		output, err := container.CombinedOutput()
		if err != nil {
			t.Fatalf("run the script: %v: %s", err, output)
		}

		for round := range strings.SplitSeq("\n"+string(output), "\nat ") {
			if now, printed, _ := strings.Cut(round, "\n"); strings.Contains(printed, "can be restored") {
				got = append(got, now)
			}
		}
		return got
	}

	got := backupsAt("2030-01-10 12:00", "2030-01-10 12:10", "2030-01-11 02:29", "2030-01-11 02:39", "2030-01-11 02:49")
	got = append(got, backupsAt("2030-01-11 09:00", "2030-01-11 09:10")...) // after a restart
	got = append(got, backupsAt("2030-01-13 09:00", "2030-01-13 09:10")...) // after two nights off
	if d := cmp.Diff([]string{"2030-01-11 02:39", "2030-01-13 09:10"}, got); d != "" {
		t.Errorf("times of the backups (-want +got):\n%s", d)
	}

	_, flags, _ := strings.Cut(string(ReadFile(t, "../../deploy/package/tavolo-backup.service")), "--keys-to ${TAVOLO_KEYS_BACKUP}")
	flags, _, _ = strings.Cut(flags, "\n")
	ExpectTexts(t, "the script", script, " tavolo backup"+flags+"\n")
	ExpectTexts(t, "the timer", string(ReadFile(t, "../../deploy/package/tavolo-backup.timer")), " 02:30\n")
}
