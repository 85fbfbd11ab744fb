// Package docreader reads each uploaded document in a process of its own. If the parser hangs or runs out of memory,
// only that process ends.
package docreader

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/draft"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/localfile"
	"tavolo/services/tavolo/terminal"
)

const (
	readTimeout       = 20 * time.Second // enough for a hundred pages on a busy machine
	maxChildMemory    = 1 << 30          // in bytes
	maxChildProcesses = 2
)

// Subcommand is the command-line argument with which Read starts this program as a child process. The program must call
// RunChild when it receives that argument.
const Subcommand = "read-document"

// childProcessSlots is a semaphore that limits the number of child processes.
var childProcessSlots = make(chan struct{}, maxChildProcesses)

// Read parses an uploaded document in a child process, and returns the draft minutes that it extracts. No part of the
// document is stored or logged, even if parsing fails.
func Read(ctx context.Context, request *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error) {
	if len(request.File) > draft.MaxBytes {
		return nil, draft.TooLarge(len(request.File), draft.MaxBytes)
	}

	select {
	case childProcessSlots <- struct{}{}:
		defer func() { <-childProcessSlots }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	input, err := proto.Marshal(request)
	if err != nil {
		return nil, err
	}

	program := "/proc/self/exe" // this executable, even if its file was replaced meanwhile
	if !localfile.Exists(program) {
		if program, err = os.Executable(); err != nil {
			return nil, err
		}
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	var stdout, stderr bytes.Buffer
	child := exec.CommandContext(ctx, program, Subcommand)
	child.Args[0] = "tavolo"
	child.Env = []string{} // the parser needs no secrets of this process
	child.Stdin, child.Stdout, child.Stderr = bytes.NewReader(input), &stdout, &stderr
	runErr := child.Run()

	// If the child rejects the document, it writes the encoded reason to stderr.
	if refusal := draft.Refusal(strings.TrimSpace(stderr.String())); refusal != nil {
		return nil, refusal
	}
	if runErr != nil {
		return nil, explainFailure(runErr, ctx.Err(), stderr.String())
	}

	response := &apiv1.ReadDocumentResponse{}
	return response, proto.Unmarshal(stdout.Bytes(), response)
}

// If the process ran out of time or memory, the error names that limit, because the document is not necessarily
// damaged.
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

// RunChild is the main function of the child process. It limits the process's memory, reads one document from stdin,
// parses it and writes the result to stdout.
func RunChild(stdin io.Reader, stdout io.Writer) error {
	limitMemory(maxChildMemory)

	input, err := io.ReadAll(io.LimitReader(stdin, 2*draft.MaxBytes)) // room for the file and the request's other fields
	if err != nil {
		return err
	}

	request := &apiv1.ReadDocumentRequest{}
	if err := proto.Unmarshal(input, request); err != nil {
		return err
	}

	response, err := draft.Answer(request)
	if encodedRefusal := draft.Said(err); encodedRefusal != "" {
		return terminal.Refusal(encodedRefusal)
	}
	if err != nil {
		return err
	}

	output, err := proto.Marshal(response)
	if err != nil {
		return err
	}

	_, err = stdout.Write(output)
	return err
}
