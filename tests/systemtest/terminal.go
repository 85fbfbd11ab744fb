package systemtest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// RunAtTerminal runs a command that must succeed, types a text, and returns what the terminal shows.
func RunAtTerminal(t *testing.T, cmd *exec.Cmd, typed string) string {
	t.Helper()

	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer keyboard.Close()

	number, numberErr := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	unlockErr := unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err = errors.Join(numberErr, unlockErr, err); err != nil {
		t.Fatalf("open a terminal: %v", err)
	}

	cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, terminal
	_, typeErr := io.WriteString(keyboard, typed)
	err = errors.Join(typeErr, cmd.Start(), terminal.Close())

	printed, _ := io.ReadAll(keyboard) // ends with an error, when the command has closed the terminal
	if err = errors.Join(err, cmd.Wait()); err != nil {
		t.Fatalf("%v: %v: %s", cmd.Args, err, printed)
	}
	return strings.ReplaceAll(string(printed), "\r\n", "\n")
}
