package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/draft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Each uploaded document is read in a process of its own. If the parser hangs or runs out of memory, only that
// process ends.

const (
	readTimeout   = 20 * time.Second // for a hundred pages on a busy machine
	readMemory    = 1 << 30          // limit of the process in bytes
	parallelReads = 2
)

// readDocumentCmd reads one document from standard input. The program calls it itself.
type readDocumentCmd struct{}

func (readDocumentCmd) Run(t *terminal) error {
	limitMemory(readMemory)
	q := &apiv1.ReadDocumentRequest{}

	in, err := io.ReadAll(io.LimitReader(os.Stdin, 2*draft.MaxBytes))
	if err == nil {
		err = proto.Unmarshal(in, q)
	}

	if err != nil {
		return err
	}

	d, err := draft.Answer(q)
	if said := draft.Said(err); said != "" {
		return refused{said}
	}
	if err != nil {
		return err
	}

	out, err := proto.Marshal(d)
	if err == nil {
		_, err = t.out.Write(out)
	}

	return err
}

var readSlots = make(chan struct{}, parallelReads)

// readDocument reads an uploaded document for the gateway. Nothing of the document is stored or logged, even if
// reading fails.
func readDocument(ctx context.Context, q *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error) {
	if len(q.File) > draft.MaxBytes {
		return nil, draft.TooLarge(len(q.File), draft.MaxBytes)
	}

	select {
	case readSlots <- struct{}{}:
		defer func() { <-readSlots }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	in, err := proto.Marshal(q)
	if err != nil {
		return nil, err
	}

	self := "/proc/self/exe" // this executable, even if its file was replaced meanwhile
	if _, err := os.Stat(self); err != nil {
		if self, err = os.Executable(); err != nil {
			return nil, err
		}
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	var out, errs bytes.Buffer
	c := exec.CommandContext(ctx, self, "read-document")
	c.Args[0], c.Env = "tavolo", []string{} // the parser needs no secrets of this process
	c.Stdin, c.Stdout, c.Stderr = bytes.NewReader(in), &out, &errs
	err = c.Run()
	var exit *exec.ExitError

	switch because := draft.Refusal(strings.TrimSpace(errs.String())); {
	case because != nil:
		return nil, because
	case errors.As(err, &exit): // the process exceeded its time or its memory
		return nil, decider.Refuse("draft/broken")
	case err != nil:
		return nil, err
	}

	d := &apiv1.ReadDocumentResponse{}
	return d, proto.Unmarshal(out.Bytes(), d)
}
