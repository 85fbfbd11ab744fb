package systemtest

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// Background is a program that runs until it is stopped, or until the test ends.
type Background struct {
	Out, Err LogBuffer

	t       *testing.T
	process *os.Process
	ended   chan struct{}
	result  error
}

func StartInBackground(t *testing.T, cmd *exec.Cmd) *Background {
	t.Helper()

	b := &Background{t: t, ended: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &b.Out, &b.Err
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	b.process = cmd.Process
	go func() {
		defer close(b.ended)
		b.result = cmd.Wait()
	}()
	t.Cleanup(func() {
		if _ = b.Stop(syscall.SIGTERM); t.Failed() {
			t.Logf("%v printed:\n%s", cmd.Args, &b.Err)
		}
	})
	return b
}

// Await waits until the program has printed a text.
func (b *Background) Await(text string) *Background {
	b.t.Helper()
	Until(b.t, "the program prints "+text, func() bool { return b.Out.Has(text) || b.Err.Has(text) })
	return b
}

// Stop sends a signal, and returns how the program ended.
func (b *Background) Stop(signal os.Signal) error {
	_ = b.process.Signal(signal) // fails if the program has ended
	<-b.ended
	return b.result
}
