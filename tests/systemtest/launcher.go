package systemtest

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/bus/call/apipath"
)

// UnprivilegedUID is the id of a user without any permissions.
const UnprivilegedUID = 54321

// Launcher starts servers, as an ordinary user or as root.
type Launcher struct {
	t       *testing.T
	Program string
	uid     int
}

// NewLauncher returns a launcher for the user who runs the tests.
func NewLauncher(t *testing.T) *Launcher { return &Launcher{t: t, Program: ProgramPath(t)} }

// ForTest returns a launcher for the same user that reports to a subtest.
func (l *Launcher) ForTest(t *testing.T) *Launcher { return &Launcher{t, l.Program, l.uid} }

// UnprivilegedLauncher returns a launcher for a user without permissions, and a folder that this user owns.
func UnprivilegedLauncher(t *testing.T) (s *Launcher, dir string) {
	t.Helper()

	if os.Geteuid() != 0 {
		t.Skip("NOT TESTED: only root can start a program as another user")
	}

	dir = t.TempDir()
	for _, d := range []string{dir, filepath.Dir(dir)} {
		if err := os.Chmod(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}

	s = &Launcher{t, filepath.Join(dir, "bin", "tavolo"), UnprivilegedUID}
	home := filepath.Join(dir, "home")
	for _, d := range []string{filepath.Dir(s.Program), home} {
		if err := os.Mkdir(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}

	s.MustRun("cp", ProgramPath(t), s.Program)
	s.MustRun("chmod", "755", s.Program)
	s.MustRun("chown", fmt.Sprint(UnprivilegedUID), home)

	return s, home
}

func (l *Launcher) MustRun(name string, args ...string) {
	l.t.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		l.t.Fatalf("%s %v failed: %v\n%s", name, args, err, out)
	}
}

func (l *Launcher) Command(data string, args ...string) *exec.Cmd {
	cmd := exec.Command(l.Program, append([]string{"serve", "--data", data, "--listen", "127.0.0.1:0"}, args...)...)
	cmd.Env = append(HarnessVariables(),
		WithoutDemoYear+"=true", "GOGC="+os.Getenv("GOGC"), "TAVOLO_LANG=en", "PATH="+os.Getenv("PATH"))
	cmd.Dir = "/"
	if l.uid != 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(l.uid), Gid: uint32(l.uid)}}
	}
	return cmd
}

// ServerProcess is a server that is ready.
type ServerProcess struct {
	t      *testing.T
	cmd    *exec.Cmd
	URL    string
	Data   string
	Stderr *bytes.Buffer
}

func (l *Launcher) Start(data string, args ...string) *ServerProcess {
	l.t.Helper()

	server := &ServerProcess{t: l.t, cmd: l.Command(data, args...), Data: data, Stderr: &bytes.Buffer{}}
	out, err := server.cmd.StdoutPipe()
	if err != nil {
		l.t.Fatal(err)
	}

	server.cmd.Stderr = server.Stderr
	if err := server.cmd.Start(); err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(func() { _ = server.cmd.Process.Kill(); _ = server.cmd.Wait() })

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), "Tavolo is ready") {
			server.URL = ServerAddress.FindString(lines.Text())
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return server
		}
	}

	_ = server.cmd.Wait()
	l.t.Fatalf("the server did not get ready: %s", server.Stderr)
	return nil
}

func (srv *ServerProcess) Stop() {
	srv.t.Helper()
	if err := srv.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		srv.t.Fatal(err)
	}
	if err := srv.cmd.Wait(); err != nil {
		srv.t.Fatalf("the server ended with %v:\n%s", err, srv.Stderr)
	}
}

func (srv *ServerProcess) Kill() { _ = srv.cmd.Process.Kill(); _ = srv.cmd.Wait() }

// OperatorRequest sends a request as the operator, and returns the status and the body of the response.
func (srv *ServerProcess) OperatorRequest(path, body string) (int, string) {
	srv.t.Helper()

	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}

	response, data, err := Send(srv.t.Context(), OperatorClient(srv.t, srv.Data), method, srv.URL+path, body)
	if err != nil {
		return 0, err.Error()
	}

	return response.StatusCode, string(data)
}

// MustPost sends a request as the operator, and returns the response, which must have the status 200.
func (srv *ServerProcess) MustPost(path, request string) string {
	srv.t.Helper()
	status, body := srv.OperatorRequest(path, request)
	if status != http.StatusOK {
		srv.t.Fatalf("%s: status %d, want 200: %s", path, status, body)
	}
	return body
}

// ExpectPage returns a page as the operator reads it, and checks its texts (see ExpectTexts).
func (srv *ServerProcess) ExpectPage(path string, texts ...string) string {
	srv.t.Helper()
	body := srv.MustPost(path, "")
	ExpectTexts(srv.t, path, body, texts...)
	return body
}

// Propose proposes items in the example group.
func (srv *ServerProcess) Propose(items ...string) {
	srv.t.Helper()
	for _, item := range items {
		srv.MustPost(apipath.ItemServiceProposeItem,
			`{"workspace":"dsm-esempio","item":"csm-orari:`+item+`","title":{"clear":"Il posto"}}`)
	}
}

// Workspaces returns the departments as the operator reads them, with their names.
func (srv *ServerProcess) Workspaces() string {
	srv.t.Helper()
	srv.Roles()
	var listing struct{ Workspaces []map[string]any }

	if err := json.Unmarshal([]byte(srv.ExpectPage("/v1/workspaces")), &listing); err != nil {
		srv.t.Fatal(err)
	}

	out, _ := json.Marshal(listing.Workspaces)
	return string(out)
}

// Roles returns who had which role in the example, after the views have read everything.
func (srv *ServerProcess) Roles() string {
	srv.t.Helper()
	body := srv.ExpectPage("/v1/workspaces/dsm-esempio/roles?caught_up=true")

	var roles struct{ Decisions []map[string]any }
	if err := json.Unmarshal([]byte(body), &roles); err != nil || len(roles.Decisions) == 0 {
		srv.t.Fatalf("roles = %s, %v; want decisions", body, err)
	}

	out, _ := json.Marshal(roles.Decisions)
	return string(out)
}

func folderState(t *testing.T, dir string) string {
	t.Helper()

	var listing strings.Builder
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		if d.Name() == monitor.StatusFolder || d.Name() == string(monitor.RefusedStartFile) {
			return nil // a refused start leaves its question there
		}

		info, err := d.Info()
		if err != nil {
			return err
		}

		sum := [32]byte{}
		if info.Mode().IsRegular() {
			data, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			sum = sha256.Sum256(data)
		}

		fmt.Fprintf(&listing, "%s %v %d %x\n", strings.TrimPrefix(path, dir), info.Mode(), datadir.Owner(path), sum[:6])
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	return listing.String()
}

// ExpectRefusal starts a server on a folder. The start must fail with this code and these words, and must not change
// the folder.
func (l *Launcher) ExpectRefusal(data, code string, words ...string) {
	l.t.Helper()
	l.expectRefusal(data, nil, code, words)
}

// ExpectRefusalDespite is ExpectRefusal for a start with a flag.
func (l *Launcher) ExpectRefusalDespite(flag, data, code string) {
	l.t.Helper()
	l.expectRefusal(data, []string{flag}, code, nil)
}

// FailedStart returns what a start prints, and fails the test if the server gets ready.
func (l *Launcher) FailedStart(data string, args ...string) string {
	l.t.Helper()

	start, printed := l.Command(data, args...), &LogBuffer{}
	start.Stdout, start.Stderr = printed, printed
	if err := start.Start(); err != nil {
		l.t.Fatal(err)
	}

	ended := make(chan error, 1)
	go func() { ended <- start.Wait() }()
	for !strings.Contains(printed.String(), "Tavolo is ready") {
		select {
		case err := <-ended:
			if err == nil {
				l.t.Errorf("the start ended without an error: %s", printed)
			}
			return printed.String()
		case <-time.After(PollPause):
		}
	}

	_ = start.Process.Kill()
	l.t.Errorf("the server got ready, and ended with %v; want a refused start", <-ended)
	return printed.String()
}

func (l *Launcher) expectRefusal(data string, args []string, code string, words []string) {
	l.t.Helper()

	before := folderState(l.t, data)
	out := l.FailedStart(data, args...)
	if !strings.Contains(out, "("+code+")") {
		l.t.Errorf("the start printed %s; want the refusal %s", out, code)
		return
	}

	ExpectTexts(l.t, code, out, words...)

	if after := folderState(l.t, data); after != before {
		l.t.Errorf("%s changed the folder:\n%s\nwas\n%s", code, after, before)
	}
}

// Request sends a request with a token and returns the status, the code of a refusal, and the body.
func (srv *ServerProcess) Request(method, path, token, body string) (status int, code, responseBody string) {
	srv.t.Helper()
	response, data := MustSend(srv.t, http.DefaultClient, method, srv.URL+path, body, "Authorization", "Bearer "+token)
	return response.StatusCode, response.Header.Get("Tavolo-Code"), string(data)
}
