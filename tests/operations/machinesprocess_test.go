package operations

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	. "tavolo/tests/systemtest"
)

// service is a process that is started again by the rules of its unit file, as systemd does.
type service struct {
	t                 *testing.T
	name              string
	args, settings    []string
	restartPause      time.Duration
	preventsRestartAt int
	output            LogBuffer

	mu            sync.Mutex // guards the fields below
	program       string
	cmd           *exec.Cmd
	stopped       bool
	hasBrokenDisk bool
	running       sync.WaitGroup
}

func newService(u *unit, name, unitFile string) *service {
	rule := func(pattern string) int {
		match := regexp.MustCompile(`(?m)^` + pattern + `$`).FindStringSubmatch(unitFile)
		if match == nil {
			u.host.t.Fatalf("the unit %s has no rule %s", name, pattern)
		}
		number, _ := strconv.Atoi(match[1])
		return number
	}

	rule(`Restart=(on-failure)`)
	return &service{
		t: u.host.t, name: name, program: u.host.program, args: u.args,
		settings:     append([]string{"GOTRACEBACK=crash", "TAVOLO_TRUSTED_PROXY=127.0.0.0/8"}, u.host.settings...),
		restartPause: time.Duration(rule(`RestartSec=(\d+)`)) * time.Second, preventsRestartAt: rule(`RestartPreventExitStatus=(\d+)`),
	}
}

func (s *service) start() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.stopped = false
	s.running.Go(func() {
		for cmd := s.launch(); cmd != nil; cmd = s.launch() {
			err := cmd.Wait()
			_, _ = fmt.Fprintln(&s.output, time.Now().Format(time.StampMilli), "ended:", err)

			s.mu.Lock()
			stopped := s.stopped
			s.mu.Unlock()
			if stopped {
				return
			}
			if err == nil || cmd.ProcessState.ExitCode() == s.preventsRestartAt {
				s.t.Errorf("%s ended with %v, so systemd would not restart it", s.name, cmd.ProcessState)
				return
			}
			time.Sleep(s.restartPause)
		}
	})
}

// launch starts the process, or returns nil if the service was stopped.
func (s *service) launch() *exec.Cmd {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return nil
	}

	cmd := exec.Command(s.program, s.args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), s.settings...), &s.output, &s.output
	if err := cmd.Start(); err != nil {
		s.t.Error(err)
		return nil
	}

	s.cmd = cmd
	s.applyDisk()
	return cmd
}

func (s *service) signal(sig syscall.Signal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = s.stopped || sig == syscall.SIGKILL || sig == syscall.SIGTERM || sig == syscall.SIGQUIT
	if s.cmd != nil {
		_ = s.cmd.Process.Signal(sig)
	}
}

func (s *service) stop() {
	s.signal(syscall.SIGTERM)
	s.running.Wait()
}

func (s *service) kill() {
	s.signal(syscall.SIGKILL)
	s.running.Wait()
}

func (s *service) pid() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cmd.Process.Pid
}

// breakDisk lets every write to a file fail, also after a restart, or ends that.
func (s *service) breakDisk(broken bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasBrokenDisk = broken
	s.applyDisk()
}

func (s *service) applyDisk() {
	limit := unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}
	if s.hasBrokenDisk {
		limit.Cur = 0
	}
	if s.cmd.Process.Signal(syscall.Signal(0)) == nil {
		_ = unix.Prlimit(s.cmd.Process.Pid, unix.RLIMIT_FSIZE, &limit, nil)
	}
}
