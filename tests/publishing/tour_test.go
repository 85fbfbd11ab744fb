package publishing

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/importer"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

var (
	demoLink      = regexp.MustCompile(`/demo/\S+`)
	readmeCommand = regexp.MustCompile("(?s)```console\n\\$ ([^\n]*)\n(.*?)```")
	demoDate      = regexp.MustCompile(`\d{4}-\d\d-\d\d|(on |il |l')\d+°? \pL+ \d{4}`)
)

type demoServer struct {
	*Background
	base  string
	links []string
}

// startDemo uses the default data folder below dir.
func startDemo(t *testing.T, dir, language string, flags ...string) demoServer {
	t.Helper()
	cmd := Program(t, append([]string{"serve", "--listen", "127.0.0.1:0"}, flags...)...)
	cmd.Dir, cmd.Env = dir, append(cmd.Env, "TAVOLO_LANG="+language)

	server := StartInBackground(t, cmd).Await("Ctrl-C")
	return demoServer{server, ServerAddress.FindString(server.Out.String()), demoLink.FindAllString(server.Out.String(), -1)}
}

func TestReadmeShowsTheOutputOfItsCommands(t *testing.T) {
	t.Parallel()

	for language, readme := range map[string]string{"en": "README.md", "it": "README.it.md"} {
		dir := t.TempDir()
		if err := os.Symlink(ProgramPath(t), filepath.Join(dir, "tavolo")); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(filepath.Join(dir, "examples/audit"), os.DirFS("../../examples/audit")); err != nil {
			t.Fatal(err)
		}
		startDemo(t, dir, language, "--tour")

		blocks := readmeCommand.FindAllStringSubmatch(string(ReadFile(t, "../../"+readme)), -1)
		if len(blocks) != 3 {
			t.Errorf("%s has %d commands with output, want 3", readme, len(blocks))
		}
		for _, block := range blocks {
			cmd := exec.Command("sh", "-c", block[1])
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "TAVOLO_LANG="+language)

			got := demoDate.ReplaceAllString(RunAtTerminal(t, cmd, ""), "DATE")
			if diff := cmp.Diff(demoDate.ReplaceAllString(block[2], "DATE"), got); diff != "" {
				t.Errorf("%s: %s (-shown +printed):\n%s", readme, block[1], diff)
			}
		}
	}
}

// open returns the code of a refusal, or else the name of the person who is then signed in.
func (s demoServer) open(t *testing.T, browser *http.Client, link string) string {
	t.Helper()
	response, _ := MustSend(t, browser, http.MethodGet, s.base+link, "")
	if code := response.Header.Get("Tavolo-Code"); code != "" {
		return code
	}

	me := &apiv1.MeView{}
	MustCall(t, browser, s.base, &apiv1.GetMeRequest{}, me)
	return me.Name
}

func TestDemoLinks_OpenOnlyTheInventedDepartments(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	demo, browser := startDemo(t, dir, "en", "--tour"), NewPhone()
	operator := OperatorClient(t, filepath.Join(dir, "tavolo-data"))
	MustCall(t, operator, demo.base, &commandv1.FoundWorkspace{Workspace: "real", Name: importer.ClearText("Real")}, &commandv1.Receipt{})

	for i, name := range []string{"Chiara", "Anna", "Teresa", "Vera"} {
		ExpectCode(t, "a link after another in one browser", demo.open(t, browser, demo.links[i]), name)
		code, _ := Call(browser, demo.base, &apiv1.ListRolesRequest{Workspace: "real"}, &apiv1.ListRolesResponse{})
		ExpectCode(t, name+" reads another department", code, "gateway/not-permitted")
	}

	MustCall(t, browser, demo.base, &apiv1.SignOutRequest{}, &apiv1.MeView{})
	ExpectCode(t, "a link after signing out", demo.open(t, browser, demo.links[3]), "Vera")

	visitor, invitation := NewPhone(), &apiv1.InvitationMade{}
	MustCall(t, operator, demo.base, &apiv1.InviteRequest{Workspace: "real", Grant: apiv1.Grant_GRANT_READ, Uses: 2}, invitation)
	for _, device := range []*http.Client{visitor, browser} {
		MustCall(t, device, demo.base, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Giulia", Id: NewID()}, &apiv1.MeView{})
	}
	ExpectCode(t, "a link over an account of one's own", demo.open(t, visitor, demo.links[0]), "gateway/demo-signed-in")
	ExpectCode(t, "the link of a person with another department", demo.open(t, NewPhone(), demo.links[3]), "gateway/demo-link")
}

func TestDemo_KeepsItsRecordAndRenewsItsLinks(t *testing.T) {
	t.Parallel()

	dir, browser := t.TempDir(), NewPhone()
	readLog := func() string { return RunProgram(t, "log", DSM, "--data", filepath.Join(dir, "tavolo-data")) }
	first := startDemo(t, dir, "en", "--tour")
	first.open(t, browser, first.links[3])
	_ = first.Stop(os.Interrupt)
	recorded := readLog()

	for _, flags := range []string{"--demo", "--tour --trusted-proxy 127.0.0.1", "--tour --public-url http://localhost"} {
		server := startDemo(t, dir, "it", strings.Fields(flags)...)
		if me := (&apiv1.MeView{}); flags == "--demo" {
			if MustCall(t, NewPhone(), server.base, &apiv1.GetMeRequest{}, me); me.Demo {
				t.Error("a server without links sends newcomers to the terminal, want no such advice")
			}
		}
		if err := server.Stop(os.Interrupt); err != nil || len(server.links) > 0 {
			t.Errorf("%s printed the links %q and ended with %v, want neither", flags, server.links, err)
		}
	}

	last := startDemo(t, dir, "it", "--tour")
	ExpectCode(t, "a link of an earlier start", last.open(t, browser, first.links[0]), "gateway/demo-link")
	ExpectCode(t, "a new link", last.open(t, browser, last.links[0]), "Chiara")
	if diff := cmp.Diff(recorded, readLog()); diff != "" {
		t.Errorf("starts in another language changed the log (-before +after):\n%s", diff)
	}
}
