package sandbox

import (
	"bufio"
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/pkg/domain/decider"
)

const (
	readTimeout       = 45 * time.Second // a long PDF takes ten seconds of a processor; proxies mostly wait for sixty
	maxChildMemory    = 1 << 30          // in bytes
	maxChildProcesses = 1                // two could fill the 2 GB of a department's machine
)

// Subcommand is the command-line argument with which this package starts the program as a child process. The program
// must call RunChild when it receives that argument.
const Subcommand = "read-document"

// childProcessSlots is a semaphore that limits the number of child processes.
var childProcessSlots = make(chan struct{}, maxChildProcesses)

// reply is the output of the child process.
type reply struct {
	Result  result
	Refusal *decider.Refusal
}

func runInChild(ctx context.Context, j job, file []byte) (result, error) {
	select {
	case childProcessSlots <- struct{}{}:
		defer func() { <-childProcessSlots }()
	case <-ctx.Done():
		return result{}, ctx.Err()
	}

	var encodedJob, stdout, stderr bytes.Buffer
	if err := gob.NewEncoder(&encodedJob).Encode(j); err != nil {
		return result{}, err
	}
	program, err := ownProgram()
	if err != nil {
		return result{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	child := exec.CommandContext(ctx, program, Subcommand)
	child.Args[0] = "tavolo"
	child.Env = []string{} // the parser needs no secrets of this process
	child.Stdin, child.Stdout, child.Stderr = io.MultiReader(&encodedJob, bytes.NewReader(file)), &stdout, &stderr
	if err := child.Run(); err != nil {
		return result{}, explainFailure(err, ctx.Err(), stderr.String())
	}

	var output reply
	if err := gob.NewDecoder(&stdout).Decode(&output); err != nil {
		return result{}, err
	}
	if output.Refusal != nil {
		return result{}, output.Refusal
	}
	return output.Result, nil
}

func ownProgram() (string, error) {
	const running = "/proc/self/exe" // this executable, even if its file was replaced meanwhile
	if localfile.Exists(running) {
		return running, nil
	}
	return os.Executable()
}

// If the process ran out of time or memory, the error names that limit, because the file is not necessarily damaged.
func explainFailure(runErr, contextErr error, stderr string) error {
	var exitErr *exec.ExitError
	switch {
	case errors.Is(contextErr, context.DeadlineExceeded):
		return decider.Refuse("draft/too-slow", "seconds", strconv.Itoa(int(readTimeout.Seconds())))
	case contextErr != nil:
		return contextErr
	case !errors.As(runErr, &exitErr):
		return runErr
	case strings.Contains(stderr, "out of memory"), strings.Contains(stderr, "cannot allocate memory"):
		return decider.Refuse("draft/too-complex", "megabytes", strconv.Itoa(maxChildMemory>>20))
	}
	return decider.Refuse("draft/broken")
}

// RunChild is the main function of the child process. It limits the process's memory, reads a job and its file from
// stdin, and writes the result or the refusal to stdout.
func RunChild(stdin io.Reader, stdout io.Writer) error {
	limitMemory(maxChildMemory)
	debug.SetMemoryLimit(maxChildMemory * 2 / 3) // so that garbage alone does not reach the limit

	var j job
	input := bufio.NewReader(stdin) // gob reads no further than the job only from a buffered reader
	if err := gob.NewDecoder(input).Decode(&j); err != nil {
		return err
	}
	file, err := io.ReadAll(input)
	if err != nil {
		return err
	}

	read, err := j.run(file)
	refusal, isRefused := errors.AsType[*decider.Refusal](err)
	if err != nil && !isRefused {
		return err
	}
	return gob.NewEncoder(stdout).Encode(reply{Result: read, Refusal: refusal})
}
