package systemtest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/formats/minutesfile"
)

// Program returns a command that runs tavolo.
func Program(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.Command(ProgramPath(t), args...)
	cmd.Env = append(os.Environ(), "TAVOLO_LANG=en")
	return cmd
}

// HelperProgram returns a command that runs this test binary as one of the helper programs of Main.
func HelperProgram(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	link := filepath.Join(t.TempDir(), name)
	if err := os.Symlink(self, link); err != nil {
		t.Fatal(err)
	}

	return exec.Command(link, args...)
}

func RunProgram(t *testing.T, args ...string) string {
	t.Helper()
	var out, stderr bytes.Buffer
	cmd := Program(t, args...)

	cmd.Stdout, cmd.Stderr = &out, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("tavolo %s: %v\n%s", strings.Join(args[:min(3, len(args))], " "), err, stderr.String())
	}

	return out.String()
}

// NormalizeRoles normalizes a JSON response. It removes what differs between runs: the time of the request, and
// positions in the log.
func NormalizeRoles(t *testing.T, raw string) string {
	t.Helper()

	var roles minutesfile.Answer
	if err := json.Unmarshal([]byte(raw), &roles); err != nil {
		t.Fatal(err)
	}

	roles.AsOf = time.Time{}
	for d := range roles.Decisions {
		for r := range roles.Decisions[d].Roles {
			if len(roles.Decisions[d].Roles[r].Evidence) == 0 {
				t.Errorf("%s %s: no evidence", roles.Decisions[d].ID, roles.Decisions[d].Roles[r].Who)
			}
			roles.Decisions[d].Roles[r].Evidence = nil
		}
	}

	slices.SortFunc(roles.Decisions, func(x, y minutesfile.AnswerDecision) int {
		return strings.Compare(x.Initiative+x.Session+x.ID, y.Initiative+y.Session+y.ID)
	})

	var b bytes.Buffer
	if err := roles.WriteJSON(&b); err != nil {
		t.Fatal(err)
	}

	return b.String()
}

var ServerAddress = regexp.MustCompile(`http://[0-9.:]+`)

// MustReadToken reads the operator's token of a data folder.
func MustReadToken(t *testing.T, data string) string {
	t.Helper()
	token, err := node.ReadToken(filepath.Join(data, datadir.OperatorTokenFile))
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// ClockAt returns the flag that starts a program at another moment than the other test servers.
func ClockAt(moment time.Time) string { return "--clock-behind=" + time.Since(moment).String() }

// Serve starts a server, and returns its address once it is ready.
func Serve(t *testing.T, args ...string) (cmd *exec.Cmd, url string) {
	t.Helper()

	cmd = Program(t, append([]string{"serve"}, args...)...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})

	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if strings.Contains(lines.Text(), "Tavolo is ready") {
			return cmd, ServerAddress.FindString(lines.Text())
		}
	}

	t.Fatalf("the server did not get ready: %s", stderr.String())
	return nil, ""
}
