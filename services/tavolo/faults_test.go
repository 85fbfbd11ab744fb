package main

import (
	"bufio"
	"bytes"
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

	"tavolo/pkg/datadir"
	"tavolo/pkg/faults"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/node"
)

// The fault laboratory runs the whole program, unchanged, on a disk that forgets, refuses and lies (package faults).
//
//	life (life_test.go): acknowledged requests ──► cut of the disk ──► restart ──► what was acknowledged still holds

// benchDir creates a folder for data folders. It lies in memory if possible, because the tests start thousands of
// servers.
func benchDir(t *testing.T) string {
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
	n       atomic.Int64
}

func openLaboratory(t *testing.T) *laboratory {
	l := &laboratory{
		t: t, dir: benchDir(t), program: testBinaryAs(t, "tavolo").Path, watched: testBinaryAs(t, "watched").Path,
	}

	trial := exec.Command(l.watched, "/bin/true")
	if _, err := faults.Run(trial, l.dir); errors.Is(err, faults.ErrNowhere) {
		t.Skipf("no power cut can be made here: it takes Linux 5.19 or newer on amd64, and a container that allows seccomp (%v)", err)
	} else if err = errors.Join(err, trial.Wait()); err != nil {
		t.Fatal(err)
	}

	return l
}

// started is a running program.
type started struct {
	cmd  *exec.Cmd
	base string
	said *bytes.Buffer
}

const readyWithin = 2 * time.Minute // for a busy machine

// serveOn starts a server. With watch, disk records every operation from the start on.
func (l *laboratory) serveOn(data string, watch bool, args ...string) (s *started, disk *faults.Disk, err error) {
	args = append([]string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--data-in-memory"}, args...)
	s = &started{cmd: exec.Command(l.program, args...), said: &bytes.Buffer{}}
	if watch {
		s.cmd = exec.Command(l.watched, append([]string{l.program}, args...)...)
	}

	s.cmd.Env = append(os.Environ(), "TAVOLO_LANG=en")
	s.cmd.Stderr = s.said
	out, err := s.cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}

	if watch {
		disk, err = faults.Run(s.cmd, filepath.Dir(data))
	} else {
		err = s.cmd.Start()
	}

	if err != nil {
		return nil, nil, err
	}

	late := time.AfterFunc(readyWithin, func() { _ = s.cmd.Process.Kill() })
	defer late.Stop()

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "Tavolo is ready") {
			s.base = address.FindString(lines.Text())
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return s, disk, nil
		}
	}

	err = s.cmd.Wait()
	return nil, disk, fmt.Errorf("%w: %s", err, s.said)
}

func (s *started) kill() {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
}

// reopened is a server that was restarted after a cut. It caches each response.
type reopened struct {
	dir, base string
	operator  *http.Client
	sequence  uint64 // sequence that the record must have reached

	seen    *apiv1.SessionView
	members map[string]int
	held    map[string]int // sessions
	found   *history.Found
}

// caughtUpWithin is how long the views may take to read the whole record.
const caughtUpWithin = 15 * time.Second

func (r *reopened) room() *apiv1.SessionView {
	if r.seen == nil {
		r.seen = &apiv1.SessionView{}
		// The views may still be reading the record.
		for end := time.Now().Add(caughtUpWithin); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			if _, ok := call(r.operator, r.base, &apiv1.GetSessionRequest{Workspace: dsm, Session: lifeSession, AtLeastSequence: r.sequence}, r.seen); ok || r.sequence == 0 {
				break
			}
		}
	}

	return r.seen
}

func (r *reopened) said(text string) []*apiv1.ContributionView {
	return contributionsWithText(r.room(), text)
}

func (r *reopened) sessions() map[string]int {
	r.seats()
	return r.held
}

func (r *reopened) seats() map[string]int {
	if r.members == nil {
		view := &apiv1.InitiativeView{}
		call(r.operator, r.base, &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari, AtLeastSequence: r.sequence}, view)
		r.members, r.held = map[string]int{}, map[string]int{}
		for _, s := range view.Sessions {
			r.held[s.Id]++
		}
		for _, p := range view.Participants {
			r.members[p.Participant]++
		}
	}

	return r.members
}

func (r *reopened) history() (history.Found, error) {
	if r.found == nil {
		text, _ := get(r.operator, r.base+"/v1/workspaces/"+dsm+"/export/history.txt")
		found, err := history.Find([]byte(text), "")
		if err != nil {
			return found, err
		}
		r.found = &found
	}

	return *r.found, nil
}

func tokenIn(data string) string {
	// on an error the token is empty, and the comparison fails
	token, _ := node.ReadToken(filepath.Join(data, datadir.OperatorTokenFile))
	return token
}

// reserved reports whether a file may be lost in a cut.
func reserved(path string) bool { return filepath.Base(path) == datadir.ReserveFile }

// after starts the program on what a cut has left, and returns all violations.
func (l *laboratory) after(life *life, c faults.Cut) (wrong []string) {
	dir := filepath.Join(l.dir, fmt.Sprint("cut-", l.n.Add(1)))
	defer func() {
		if len(wrong) == 0 {
			_ = os.RemoveAll(dir)
		}
	}()

	if err := errors.Join(os.Mkdir(dir, 0o700), life.disk.Leave(c, dir, reserved)); err != nil {
		return []string{err.Error()}
	}

	data := filepath.Join(dir, "data")
	s, _, err := l.serveOn(data, false)
	if err != nil {
		return []string{"start failed: " + err.Error()}
	}
	defer s.kill()

	return l.wrongWith(life, c, s, data)
}

func (l *laboratory) wrongWith(life *life, c faults.Cut, s *started, data string) (wrong []string) {
	facts, told, sequence := life.at(c.At)
	r := &reopened{dir: data, base: s.base, operator: &http.Client{Transport: apiclient.Bearer(life.token), Timeout: time.Minute}, sequence: sequence}
	r.room() // the checks read this state of the record

	for _, f := range facts {
		if problem := f.holds(r); problem != "" {
			wrong = append(wrong, f.what+": "+problem)
		}
	}

	draw := rand.New(rand.NewPCG(c.Seed, uint64(c.At)))
	for range min(3, len(told)) { // like phones that received no response
		if problem := told[draw.IntN(len(told))].again(r.base); problem != "" {
			wrong = append(wrong, problem)
		}
	}

	wrong = append(wrong, life.entersAgain(c.At, r)...)
	for _, u := range life.unanswered(c.At) {
		if problem := u.retried(r.base); problem != "" {
			wrong = append(wrong, problem)
		}
	}

	if text := s.said.String(); strings.Contains(text, "goes on from a copy") {
		wrong = append(wrong, "the record reports a loss: "+text)
	}

	return wrong
}

// sharedLife is the life that all usual tests use. It ended with a kill. Recording a life costs as much as several
// trials.
var sharedLife struct {
	sync.Mutex
	life *life
}

// recorded returns a life that ended with a kill: in the usual tests always the same one, otherwise a new one for
// this seed.
func (l *laboratory) recorded(seed uint64, rounds int) (*life, error) {
	if *faultsFor > 0 {
		return l.record(seed, rounds, false)
	}

	sharedLife.Lock()
	defer sharedLife.Unlock()

	if sharedLife.life != nil {
		return sharedLife.life, nil
	}

	life, err := l.record(*faultsSeed, 5, false)
	if err == nil {
		sharedLife.life = life
	}

	return life, err
}

// record lets a group hold meetings on a watched disk, and returns this life. With gently, the program is stopped at
// the end instead of killed.
func (l *laboratory) record(seed uint64, rounds int, gently bool) (*life, error) {
	data := filepath.Join(l.dir, fmt.Sprint("life-", l.n.Add(1)), "data")
	if err := os.Mkdir(filepath.Dir(data), 0o700); err != nil {
		return nil, err
	}
	defer os.RemoveAll(filepath.Dir(data))

	s, disk, err := l.serveOn(data, true, "--demo")
	if err != nil {
		return nil, err
	}

	life := begin(disk, s.base, tokenIn(data), seed)
	life.arrive(leastInBox + 1) // one participant may leave

	for range rounds {
		life.round()
	}

	life.votes(0, seed%2 == 0)
	life.votes(1, seed%2 == 1)

	for range rounds {
		life.round()
	}

	life.sendUnchecked()
	if gently {
		_ = s.cmd.Process.Signal(os.Interrupt)
		_ = s.cmd.Wait()
	}

	s.kill()

	return life, errors.Join(disk.Same(func(path string) bool {
		return strings.HasSuffix(path, "-shm")
	}), life.unexpectedRefusals())
}

// again restarts the program on what a cut has left, with its disk watched, and kills it when it is ready. The
// returned life can be cut at any point of that start.
func (l *laboratory) again(before *life, c faults.Cut) (*life, error) {
	dir := filepath.Join(l.dir, fmt.Sprint("again-", l.n.Add(1)))
	defer os.RemoveAll(dir)

	if err := errors.Join(os.Mkdir(dir, 0o700), before.disk.Leave(c, dir, reserved)); err != nil {
		return nil, err
	}

	s, disk, err := l.serveOn(filepath.Join(dir, "data"), true)
	if err != nil {
		return nil, err
	}

	s.kill()
	return before.continueOn(c.At, disk), nil
}
