package operations

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// restartPause is RestartSec of the package's unit.
const restartPause = 2 * time.Second

// service is a process that is started again after a failure, as systemd does.
type service struct {
	t       *testing.T
	name    string
	program string
	args    []string
	output  LogBuffer

	mu            sync.Mutex // guards the fields below
	cmd           *exec.Cmd
	stopped       bool
	hasBrokenDisk bool
	running       sync.WaitGroup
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
			if err == nil || cmd.ProcessState.ExitCode() == terminal.ExitRefused {
				s.t.Errorf("%s ended with %v, so systemd would not restart it", s.name, cmd.ProcessState)
				return
			}
			time.Sleep(restartPause)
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
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "GOTRACEBACK=crash"), &s.output, &s.output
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
