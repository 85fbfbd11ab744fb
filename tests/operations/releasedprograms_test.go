package operations

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	. "tavolo/tests/systemtest"
)

var programsAgainst = flag.String("programs-against", "", "run the programs of the releases against this tavolo")

const releasedPrograms = "../testdata/programs"

// frozenSets has the checksum of each release's programs. A release adds a line, and nothing changes one: if a program
// fails, the build has broken a promise.
var frozenSets = map[string]string{
	"0.1.0-dev-3d4d703":  "bc778dae773787ce5d22ef6d",
	"0.1.0-dev-af741f1":  "2151c5ad55a45954a5644992",
	"0.1.0-dev-b7d9d42e": "7060dae160e1ff60bdd9a0d7",
	"0.1.0-dev-c8db4010": "2b3bb269d7aaf72284f127fb",
	"1.0.0":              "0c2bc02d297dc94b58e07fc1",
	"1.1.0":              "daf980bc4dafc4eef7bcdf1e",
	"1.2.0":              "82866fde9bd667c6a3309748",
	"1.3.0":              "40a060ce5c7de8ae58271b97",
	"1.4.0":              "ce737a0f1817126d42015e96",
	"1.5.0":              "fd9846a0898d9408813b9a9b",
	"1.6.0":              "4a1ce098cf9aae7e770fc18e",
	"1.7.0":              "f5b1771c3ed4e52ce8907317",
	"1.8.0":              "7619620356c9940ef50f0054",
}

func TestReleasedPrograms_Run(t *testing.T) {
	t.Parallel()

	program := *programsAgainst
	if program == "" {
		program = ProgramPath(t)
	}

	scripts, _ := filepath.Glob(releasedPrograms + "/*/test-*.sh")
	for _, script := range scripts {
		t.Run(strings.TrimPrefix(script, releasedPrograms+"/"), func(t *testing.T) {
			t.Parallel()
			runReleasedProgram(t, script, program)
		})
	}
}

func runReleasedProgram(t *testing.T, script, program string) {
	root, bin := t.TempDir(), t.TempDir()
	absolute := func(path string) string {
		path, err := filepath.Abs(path)
		if err != nil {
			t.Fatal(err)
		}
		return path
	}

	received, err := os.OpenFile(filepath.Join(root, "received"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err := errors.Join(err, os.Symlink(absolute(program), filepath.Join(bin, "tavolo"))); err != nil {
		t.Fatal(err)
	}
	defer received.Close()

	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			_, _ = received.Write(body) // the script reports what is missing
		}
	}))
	defer receiver.Close()

	cmd := exec.Command("sh", filepath.Base(script))
	cmd.Dir = filepath.Dir(script)
	cmd.Env = append(HarnessVariables(),
		"PATH="+bin+":"+os.Getenv("PATH"), "TAVOLO_LANG=en",
		"ROOT="+root, "HOST="+newSubnet()+"1", "WEBHOOK="+receiver.URL, "RECEIVED="+received.Name(),
		"MACHINE="+absolute(releasedPrograms+"/machine.sh"), "CLIENT="+absolute("../../services/gateway/web"),
	)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the program ended with %v, want success:\n%s\nThe webhook received: %s",
			err, output, ReadFile(t, received.Name()))
	}
}

func TestReleasedPrograms_AreUnchanged(t *testing.T) {
	t.Parallel()

	listings := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(releasedPrograms), ".", func(path string, entry fs.DirEntry, err error) error {
		if release, name, isInSet := strings.Cut(path, "/"); err == nil && isInSet && !entry.IsDir() {
			sum := sha256.Sum256(ReadFile(t, filepath.Join(releasedPrograms, path)))
			listings[release] = fmt.Appendf(listings[release], "%x  %s\n", sum, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]string{}
	for release, listing := range listings {
		got[release] = fmt.Sprintf("%.12x", sha256.Sum256(listing))
	}
	if diff := cmp.Diff(frozenSets, got); diff != "" {
		t.Errorf("checksums of the sets (-frozen +found); undo an edit, or add a new release to frozenSets:\n%s", diff)
	}
}

// Another test finds the program's version in the changelog.
func TestReleasedPrograms_ExistForEveryVersion(t *testing.T) {
	t.Parallel()

	headings := regexp.MustCompile(`(?m)^## ([1-9]\S*)`).FindAllSubmatch(ReadFile(t, "../../CHANGELOG.md"), -1)
	if len(headings) == 0 {
		t.Fatal("found no version in the changelog, want 1.0.0 and the later ones")
	}
	for _, heading := range headings {
		for _, script := range []string{"test-backup.sh", "test-examples.sh", "test-meeting.sh"} {
			if _, err := os.Stat(filepath.Join(releasedPrograms, string(heading[1]), script)); err != nil {
				t.Errorf("version %s lacks a program (see \"Make a release\" in CONTRIBUTING.md): %v", heading[1], err)
			}
		}
	}
}
