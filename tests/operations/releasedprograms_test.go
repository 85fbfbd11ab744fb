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

// frozenSets has the checksum of the last release's programs. Only an upgrade step of the changelog changes
// them: if a program fails otherwise, the build has broken a promise.
var frozenSets = map[string]string{
	"2.0.0": "a4ec088c7e7cec0c77a7b4bc",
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
		"MACHINE="+absolute(releasedPrograms+"/machine.sh"), "CLIENT="+absolute("../../web/client"),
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
		t.Errorf("checksums of the sets (-frozen +found); undo an edit, or name the new release in frozenSets:\n%s", diff)
	}
}

// Another test finds the program's version in the changelog.
func TestReleasedPrograms_AreOfTheLastRelease(t *testing.T) {
	t.Parallel()

	heading := regexp.MustCompile(`(?m)^## ([1-9]\S*)`).FindSubmatch(ReadFile(t, "../../CHANGELOG.md"))
	if heading == nil {
		t.Fatal("found no version in the changelog")
	}

	for _, script := range []string{"test-backup.sh", "test-examples.sh", "test-meeting.sh"} {
		if _, err := os.Stat(filepath.Join(releasedPrograms, string(heading[1]), script)); err != nil {
			t.Errorf("version %s lacks a program (see \"Make a release\" in CONTRIBUTING.md): %v", heading[1], err)
		}
	}
}
