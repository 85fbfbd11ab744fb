package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/url"
	"os"
	"runtime/debug"
	"strings"

	"tavolo/pkg/bus"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// source says where a command reads the record: from a stopped data folder or a running server.
type source struct {
	Data   string `help:"Data folder of a stopped Tavolo." default:"./tavolo-data" type:"path"`
	Server string `help:"Address of a running Tavolo, such as http://127.0.0.1:8420. It is asked instead of the data folder."`
	Token  string `help:"The operator's token of that server. Default: the file operator-token of the data folder, for a server on this machine."`
}

// recordAccess answers queries and records minutes, in a data folder or through a server.
type recordAccess struct {
	queries queryClient
	record  func(ctx context.Context, in input) (*commandv1.Receipt, error)
	close   func() error
}

// open opens the source. It refuses a missing data folder unless create is set.
func (s source) open(ctx context.Context, t *terminal, create bool) (*recordAccess, error) {
	if s.Server != "" {
		if u, err := url.Parse(s.Server); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return nil, refuse("tavolo: %s is no address of a server. Write one such as http://127.0.0.1:8420.", s.Server)
		}
		token, err := s.token()
		return openServerRecord(strings.TrimRight(s.Server, "/"), token), err
	}

	if _, err := os.Stat(s.Data); err != nil && !create {
		return nil, refuse(
			"tavolo: there is nothing in %s. Name the data folder with --data DIR, or a running server with --server URL.",
			s.Data,
		)
	}

	collectMoreOften()
	return openLocalRecord(ctx, nodeOptions{Dir: s.Data, Services: queryServices, Logger: errorLogger(t.err)})
}

// commandGCPercent is the GC percentage (GOGC) of a command that opens a data folder itself. Right after a start most
// memory in use is the ends of the logs, up to 4 MiB each, which NATS caches for 10 s. A server releases them; a
// command ends before that. With this value an export of 61 departments peaks at 330 MB instead of 540, for a tenth
// more work.
const commandGCPercent = 50

// collectMoreOften makes garbage collections more frequent, unless the operator has set GOGC.
func collectMoreOften() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(commandGCPercent)
	}
}

func openLocalRecord(ctx context.Context, p nodeOptions) (*recordAccess, error) {
	h, err := startNode(ctx, p)
	if err != nil {
		return nil, err
	}

	nc, err := h.dial(bus.Operator)
	if err != nil {
		return nil, errors.Join(err, h.close())
	}

	record := func(ctx context.Context, in input) (*commandv1.Receipt, error) {
		r, err := importer{nc: nc}.file(ctx, in, permitAll)
		var place fileRefusal
		if errors.As(err, &place) {
			return nil, place.forTerminal()
		}
		return r, err
	}

	return &recordAccess{queries: natsQueries{nc}, record: record, close: h.close}, nil
}

// errorLogger logs errors only, because the output of a command is for people and pipes.
func errorLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelError}))
}
