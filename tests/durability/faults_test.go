package durability

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/testkit/diskfaults"
	"tavolo/pkg/testkit/testrace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// The fault laboratory runs the whole program, unchanged, on a disk that forgets, refuses and lies (package diskfaults).
//
//	life (life_test.go): acknowledged requests ──► cut of the disk ──► restart ──► what was acknowledged still holds

// memoryDir creates a folder for data folders. It lies in memory if possible, because the tests start thousands of
// servers.
func memoryDir(t *testing.T) string {
	t.Helper()
	if info, err := os.Stat("/dev/shm"); err == nil && info.IsDir() {
		if dir, err := os.MkdirTemp("/dev/shm", "tavolo-faults-"); err == nil {
			t.Cleanup(func() { _ = os.RemoveAll(dir) })
			return dir
		}
	}

	return t.TempDir()
}

// laboratory starts programs on disks with faults.
type laboratory struct {
	t       *testing.T
	dir     string
	program string // this binary as tavolo
	watched string // this binary as a launcher of programs whose disk is watched
	folders atomic.Int64
}

func openLaboratory(t *testing.T) *laboratory {
	l := &laboratory{
		t: t, dir: memoryDir(t), program: ProgramPath(t), watched: HelperProgram(t, "watched").Path,
	}

	trial := exec.Command(l.watched, "/bin/true")
	if _, err := diskfaults.Run(trial, l.dir); errors.Is(err, diskfaults.ErrNowhere) {
		t.Skip(err)
	} else if err = errors.Join(err, trial.Wait()); err != nil {
		t.Fatal(err)
	}

	return l
}

// labServer is a running program.
type labServer struct {
	cmd    *exec.Cmd
	base   string
	stderr *LogBuffer
}

const readyTimeout = 2 * time.Minute // for a busy machine

// withLimitedMemory keeps a program that misreads a damaged file from taking the machine down.
func withLimitedMemory(program string, args ...string) *exec.Cmd {
	if testrace.Enabled() { // the detector reserves far more
		return exec.Command(program, args...)
	}
	const limitAndRun = `ulimit -d 2097152 && exec "$0" "$@"` // 2 GiB
	return exec.Command("sh", append([]string{"-c", limitAndRun, program}, args...)...)
}

// serve starts a server. With watch, disk records every operation from the start on.
func (l *laboratory) serve(data string, watch bool, args ...string) (server *labServer, disk *diskfaults.Disk, err error) {
	args = append([]string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--data-in-memory"}, args...)
	server = &labServer{cmd: withLimitedMemory(l.program, args...), stderr: &LogBuffer{}}
	if watch {
		server.cmd = exec.Command(l.watched, append([]string{l.program}, args...)...)
	}

	server.cmd.Env = append(os.Environ(), "TAVOLO_LANG=en")
	server.cmd.Stderr = server.stderr
	out, err := server.cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}

	if watch {
		disk, err = diskfaults.Run(server.cmd, filepath.Dir(data))
	} else {
		err = server.cmd.Start()
	}

	if err != nil {
		return nil, nil, err
	}

	watchdog := time.AfterFunc(readyTimeout, func() { _ = server.cmd.Process.Kill() })
	defer watchdog.Stop()

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "Tavolo is ready") {
			server.base = ServerAddress.FindString(lines.Text())
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return server, disk, nil
		}
	}

	err = server.cmd.Wait()
	if !watchdog.Stop() {
		err = fmt.Errorf("%s not ready after %v", timedOut, readyTimeout)
	}
	return nil, disk, fmt.Errorf("%w: %s", err, server.stderr)
}

func (s *labServer) kill() {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
}

// reopened is a server that was restarted after a cut. It caches each response.
type reopened struct {
	dir, base string
	operator  *http.Client
	sequence  uint64 // sequence that the record must have reached

	sessionView    *apiv1.SessionView
	sessionRefusal string
	seatCounts     map[string]int
	sessionCounts  map[string]int // sessions
	historyFile    *logproof.Found
}

// catchUpTimeout is how long the views may take to read the whole record.
const catchUpTimeout = 15 * time.Second

func (r *reopened) session() *apiv1.SessionView {
	if r.sessionView == nil {
		r.sessionView = &apiv1.SessionView{}
		// The views may still be reading the record.
		for end := time.Now().Add(catchUpTimeout); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			var ok bool
			if r.sessionRefusal, ok = Call(r.operator, r.base, &apiv1.GetSessionRequest{
				Workspace: DSM, Session: LifeSession, AtLeastSequence: r.sequence,
			}, r.sessionView); ok || r.sequence == 0 {
				break
			}
		}
	}

	return r.sessionView
}

// isOnlySlow tells views that are late from views that wait for lost commits: a new commit shows how long the record is.
func (r *reopened) isOnlySlow() bool {
	if r.sessionRefusal != "projection/not-yet" && r.sessionRefusal != unansweredCode {
		return false
	}

	receipt := &commandv1.Receipt{}
	propose := &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":" + NewID(), Title: ClearText("Dopo")}
	code, err := TryCall(r.operator, r.base, propose, receipt)

	return os.IsTimeout(err) || code == unansweredCode || receipt.Sequence > r.sequence
}

func (r *reopened) contributions(text string) []*apiv1.ContributionView {
	return ContributionsWithText(r.session(), text)
}

func (r *reopened) sessions() map[string]int {
	r.seats()
	return r.sessionCounts
}

func (r *reopened) seats() map[string]int {
	if r.seatCounts == nil {
		view := &apiv1.InitiativeView{}
		Call(r.operator, r.base, &apiv1.GetInitiativeRequest{
			Workspace: DSM, Initiative: Orari, AtLeastSequence: r.sequence,
		}, view)
		r.seatCounts, r.sessionCounts = map[string]int{}, map[string]int{}
		for _, s := range view.Sessions {
			r.sessionCounts[s.Id]++
		}
		for _, p := range view.Participants {
			r.seatCounts[p.Participant]++
		}
	}

	return r.seatCounts
}

func (r *reopened) history() (logproof.Found, error) {
	if r.historyFile == nil {
		text, _ := Get(r.operator, r.base+"/v1/workspaces/"+DSM+"/export/history.txt")
		found, err := logproof.Find([]byte(text), "")
		if err != nil {
			return found, err
		}
		r.historyFile = &found
	}

	return *r.historyFile, nil
}

// isReserve reports whether a file may be lost in a cut.
func isReserve(path string) bool { return filepath.Base(path) == datadir.ReserveFile }

// checkAfterCut starts the program on what a cut has left, and returns all violations.
func (l *laboratory) checkAfterCut(life *life, c diskfaults.Cut) (violations []string) {
	dir := filepath.Join(l.dir, fmt.Sprint("cut-", l.folders.Add(1)))
	defer func() {
		if len(violations) == 0 {
			_ = os.RemoveAll(dir)
		}
	}()

	if err := errors.Join(os.Mkdir(dir, 0o700), life.disk.Leave(c, dir, isReserve)); err != nil {
		return []string{err.Error()}
	}

	data := filepath.Join(dir, "data")
	server, _, err := l.serve(data, false)
	if err != nil {
		return []string{"start failed: " + err.Error()}
	}
	defer server.kill()

	return l.findViolations(life, c, server, data)
}

func (l *laboratory) findViolations(life *life, c diskfaults.Cut, s *labServer, data string) (violations []string) {
	facts, commands, sequence := life.expectedAfter(c.At)
	restarted := &reopened{
		dir: data, base: s.base, operator: &http.Client{Transport: Bearer(life.token), Timeout: time.Minute},
		sequence: sequence,
	}
	restarted.session() // the checks read this state of the record
	if restarted.isOnlySlow() {
		return []string{fmt.Sprintf("%s the views have not read the record after %v", timedOut, catchUpTimeout)}
	}

	for _, f := range facts {
		if problem := f.check(restarted); problem != "" {
			violations = append(violations, f.description+": "+problem)
		}
	}

	random := rand.New(rand.NewPCG(c.Seed, uint64(c.At)))
	for range min(3, len(commands)) { // like phones that received no response
		if problem := commands[random.IntN(len(commands))].repeat(restarted.base); problem != "" {
			violations = append(violations, problem)
		}
	}

	violations = append(violations, life.repeatEntries(c.At, restarted)...)
	for _, command := range life.unanswered(c.At) {
		if problem := command.retry(restarted.base); problem != "" {
			violations = append(violations, problem)
		}
	}

	if text := s.stderr.String(); strings.Contains(text, "the event log was restored from an older backup") {
		violations = append(violations, "the record reports a loss: "+text)
	}

	return violations
}

// sharedLife is the life that all usual tests use. It ended with a kill. Recording a life costs as much as several
// trials.
var sharedLife struct {
	sync.Mutex
	life *life
}

// sharedOrNewLife returns a life that ended with a kill: in the usual tests always the same one, otherwise a new one
// for this seed.
func (l *laboratory) sharedOrNewLife(seed uint64, rounds int) (*life, error) {
	if *faultsDuration > 0 {
		return l.recordLife(seed, rounds, false)
	}

	sharedLife.Lock()
	defer sharedLife.Unlock()

	if sharedLife.life != nil {
		return sharedLife.life, nil
	}

	life, err := l.recordLife(*faultsSeed, 5, false)
	if err == nil {
		sharedLife.life = life
	}

	return life, err
}

// recordLife lets a group hold meetings on a watched disk, and returns this life. With stopCleanly, the program is
// stopped at the end instead of killed.
func (l *laboratory) recordLife(seed uint64, rounds int, stopCleanly bool) (*life, error) {
	data := filepath.Join(l.dir, fmt.Sprint("life-", l.folders.Add(1)), "data")
	if err := os.Mkdir(filepath.Dir(data), 0o700); err != nil {
		return nil, err
	}
	defer os.RemoveAll(filepath.Dir(data))

	server, disk, err := l.serve(data, true, "--demo")
	if err != nil {
		return nil, err
	}

	life := beginLife(disk, server.base, ReadTokenOrEmpty(data), seed)
	life.arrive(MinSecretVoters + 1) // one participant may leave

	for range rounds {
		life.round()
	}

	life.holdVote(0, seed%2 == 0)
	life.holdVote(1, seed%2 == 1)

	for range rounds {
		life.round()
	}

	life.sendUnchecked()
	if stopCleanly {
		_ = server.cmd.Process.Signal(os.Interrupt)
		_ = server.cmd.Wait()
	}

	server.kill()

	return life, errors.Join(disk.Same(func(path string) bool {
		return strings.HasSuffix(path, "-shm")
	}), life.unexpectedRefusals())
}

// recordRestart restarts the program on what a cut has left, with its disk watched, and kills it when it is ready. The
// returned life can be cut at any point of that start.
func (l *laboratory) recordRestart(before *life, c diskfaults.Cut) (*life, error) {
	dir := filepath.Join(l.dir, fmt.Sprint("again-", l.folders.Add(1)))
	defer os.RemoveAll(dir)

	if err := errors.Join(os.Mkdir(dir, 0o700), before.disk.Leave(c, dir, isReserve)); err != nil {
		return nil, err
	}

	server, disk, err := l.serve(filepath.Join(dir, "data"), true)
	if err != nil {
		return nil, err
	}

	server.kill()
	return before.continueOn(c.At, disk), nil
}
