package publishing

import (
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/importer"
	"tavolo/pkg/testkit/testport"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// buildExample returns a function that starts a program of examples/ in a folder of its own.
func buildExample(t *testing.T, name string, env ...string) (start func(args ...string) *Background, dir string) {
	t.Helper()
	dir = t.TempDir()
	NewLauncher(t).MustRun("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", dir, "../../examples/"+name)
	ForEachFile(t, "../../examples/"+name, func(string, []byte) {}) // so that Go reuses no result after a change

	return func(args ...string) *Background {
		cmd := exec.Command(filepath.Join(dir, name), args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
		return StartInBackground(t, cmd)
	}, dir
}

func TestAssociationExample_ResumesAfterEitherRestart(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	restart := func() { server.Stop(); server.Start() }
	server.Options.FeedsNATS = testport.Address(t)
	restart()
	server.Publish(true)

	subscription := server.Subscribe(`{}`)
	start, dir := buildExample(t, "association", "FEED_ID="+subscription.Subscription.ID, "FEED_TOKEN="+subscription.Token)
	awaitCursor := func(n int) {
		Until(t, fmt.Sprint("the cursor is ", n), func() bool {
			cursor, _ := os.ReadFile(filepath.Join(dir, "feed.cursor"))
			return string(cursor) == fmt.Sprintln(n)
		})
	}

	const inExampleMinutes = 4
	first := start("-nats", server.Options.FeedsNATS).Await("Chiedere una navetta")
	awaitCursor(inExampleMinutes)
	_ = first.Stop(os.Kill)

	server.Decide()
	second := start("-nats", server.Options.FeedsNATS)
	awaitCursor(inExampleMinutes + 1)

	restart()
	server.Decide()
	awaitCursor(inExampleMinutes + 2)
	if err := second.Stop(os.Interrupt); err != nil {
		t.Errorf("Ctrl-C ended the program with %v, want no error", err)
	}

	numbers := regexp.MustCompile(`(?m)^\d+`).FindAllString(first.Out.String()+second.Out.String(), -1)
	if diff := cmp.Diff(strings.Fields("1 2 3 4 5 6"), numbers); diff != "" {
		t.Errorf("printed entries (-want +got):\n%s", diff)
	}
}

func TestLog_FollowsTheFolderOfARunningServer(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	args := func(more ...string) []string { return append([]string{"log", "--data", server.Options.Dir}, more...) }
	inGuide := func(start string) []string {
		return args(strings.Fields(strings.Replace(guideLine(t, "events.md", start), "dsm-valle", DSM, 1))[2:]...)
	}
	follower := StartInBackground(t, Program(t, inGuide("./tavolo log dsm-valle --follow")...)).Await("open ballots")

	server.Stop()
	server.Start()
	server.Record(&commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":later", Title: importer.ClearText("Una gita")})
	if err := follower.Await(Orari + ":later").Stop(os.Interrupt); err != nil {
		t.Errorf("Ctrl-C ended the command with %v, want no error", err)
	}

	ExpectTexts(t, "the log", follower.Out.String(), "ballotCast", "ciphertext", "!Una gita", `!"Bruno"`)
	expectEachCommitOnce(t, follower.Out.String())
	cited := inGuide("./tavolo log dsm-valle --from")
	for _, sequence := range []string{"7", "8"} {
		cited[slices.Index(cited, "--from")+1] = sequence
		if got := RunProgram(t, cited...); !strings.HasPrefix(got, `{"sequence":`+sequence+",") || strings.Count(got, "\n") != 1 {
			t.Errorf("%v printed %s, want that one commit", cited, got)
		}
	}
	ExpectCommand(t, 2, "ends at commit", args(DSM, "--from", "9999", "--follow")...)
	ExpectCommand(t, 2, "no department", args("nowhere")...)
}

func expectEachCommitOnce(t *testing.T, log string) {
	t.Helper()
	for i, line := range strings.Split(strings.TrimSpace(log), "\n") {
		if want := fmt.Sprintf(`{"sequence":%d,"commit":{"id":`, i+1); !strings.HasPrefix(line, want) {
			t.Fatalf("got the line %s, want %s…", line, want)
		}
	}
}

func TestSeparateProcesses_ServeReadersAndStopTogether(t *testing.T) {
	t.Parallel()

	dir, port := t.TempDir(), strconv.Itoa(testport.Reserve(t))
	script := exec.Command("../../deploy/run-services.sh", "--listen", "127.0.0.1:0")
	script.Env = append(os.Environ(), "SERVICES_DIR="+dir, "NATS_PORT="+port, "PROGRAM="+ProgramPath(t))
	services := StartInBackground(t, script).Await("gateway").Await("Ctrl-C")

	demo := demoServer{base: ServerAddress.FindString(services.Out.String())}
	ExpectCode(t, "the first link", demo.open(t, NewPhone(), demoLink.FindString(services.Out.String())), "Chiara")

	url, secretsFile := "nats://127.0.0.1:"+port, filepath.Join(dir, "secrets.yaml")
	here := strings.NewReplacer("dsm-valle", DSM, "nats://127.0.0.1:4222", url, "tavolo-services/secrets.yaml", secretsFile)
	inGuide := func(start string) string { return here.Replace(guideLine(t, "events.md", start)) }
	password := guideShell{t: t}.run(guideBlock{code: inGuide("export NATS_PASSWORD") + `; printf %s "$NATS_PASSWORD"` + "\n"})

	follower := StartInBackground(t, Program(t, append(strings.Fields(inGuide("./tavolo log dsm-valle --nats"))[1:], "--follow")...))
	project, projectionDir := buildExample(t, "projection", "NATS_PASSWORD="+password)
	flags := strings.Fields(inGuide("go run ./examples/projection"))[3:]
	_ = project(append(flags, "-nats", url)...).Await("up to date").Stop(os.Kill)

	receipt := &commandv1.Receipt{}
	MustCall(t, OperatorClient(t, filepath.Join(dir, "gateway")), demo.base,
		&commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":later", Title: importer.ClearText("Una gita")}, receipt)
	_ = project("-nats", url, "-workspace", DSM).Await(fmt.Sprint("up to date at commit ", receipt.Sequence)).Stop(os.Kill)
	_ = follower.Await(Orari + ":later").Stop(os.Interrupt)

	expectEachCommitOnce(t, follower.Out.String())
	if got, want := countedEvents(t, projectionDir), strings.Count(follower.Out.String(), `{"occurredAt"`); got != want {
		t.Errorf("the projection counted %d events, want the log's %d", got, want)
	}
	project("-nats", url, "-workspace", "dsm-valle").Await("does not continue this database")

	pids := regexp.MustCompile(`pid (\d+)`).FindAllStringSubmatch(services.Out.String(), -1)
	if err := services.Stop(syscall.SIGTERM); err != nil || len(pids) != 7 {
		t.Errorf("the script started %d processes and ended with %v, want 7 and no error", len(pids), err)
	}
	for _, pid := range pids {
		if _, err := os.Stat("/proc/" + pid[1]); err == nil {
			t.Errorf("process %s outlived the script", pid[1])
		}
	}
}

func countedEvents(t *testing.T, dir string) (n int) {
	t.Helper()
	db, err := sql.Open("sqlite3", filepath.Join(dir, "activity.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	if err := db.QueryRow(`SELECT sum(count) FROM activity`).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}
