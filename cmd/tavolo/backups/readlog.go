package backups

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// followInterval is how often a LogReader that follows looks for new commits.
const followInterval = 200 * time.Millisecond

// LogReader reads a workspace's commits where a backup does: in the data folder, or on the outside NATS server.
type LogReader struct {
	Layout
	Workspace string
	// From is the first sequence to read, 1 or more.
	From   uint64
	Follow bool
	// Each gets the commits in order. Its error ends Run.
	Each func(seq uint64, commit *eventv1.Commit) error
}

// Run reads to the end of the log, or with Follow until ctx ends.
func (r LogReader) Run(ctx context.Context) error {
	read := r.readFiles
	if r.NATS != "" {
		read = r.readServer
	}

	err := read(ctx)
	if errors.Is(err, natsfiles.ErrReplaced) {
		return terminal.Refuse("cli/log-replaced")
	}
	return err
}

func (r LogReader) readFiles(ctx context.Context) error {
	tail := natsfiles.Tail{Dir: filepath.Join(r.DataDir, datadir.LogFolder), Workspace: r.Workspace}
	switch workspaces, err := natsfiles.StoredLogs(tail.Dir); {
	case errors.Is(err, fs.ErrPermission):
		return terminal.Refuse("cli/needs-sudo", "folder", r.DataDir)
	case err != nil:
		return err
	case len(workspaces) == 0:
		return terminal.Refuse("cli/log-not-here", "folder", r.DataDir)
	case !slices.Contains(workspaces, r.Workspace):
		return terminal.Refuse("cli/department-unknown", "workspace", r.Workspace)
	}

	return r.poll(ctx, func() error {
		last, err := tail.Read(r.passOn)
		if err != nil {
			return err
		}
		return r.checkFrom(last)
	})
}

func (r LogReader) passOn(seq uint64, data []byte) error {
	if seq < r.From {
		return nil
	}

	// Decode refuses the fields of a later version, which JSON would drop, but it needs the commit's subject.
	var head eventv1.Commit
	_ = proto.Unmarshal(data, &head) // Decode reports the error
	commit, err := eventlog.Decode("log."+r.Workspace+"."+head.Aggregate+"."+head.AggregateId, data)
	if err != nil {
		return err
	}
	return r.Each(seq, commit)
}

func (r LogReader) readServer(ctx context.Context) error {
	secrets, err := natsconfig.ReadSecrets(r.NATSSecrets)
	if err != nil {
		return err
	}
	nc, err := r.dial(bus.Operator, secrets)
	if err != nil {
		return err
	}
	defer nc.Close()

	log, err := eventlog.New(nc)
	if err != nil {
		return err
	}
	last, err := log.Last(ctx, r.Workspace)
	if decider.CodeOf(err) == eventlog.CodeNoWorkspace {
		return terminal.Refuse("cli/department-unknown", "workspace", r.Workspace)
	}
	if err != nil {
		return err
	}
	if err := r.checkFrom(last); err != nil {
		return err
	}

	var previous eventlog.Recorded
	return r.poll(ctx, func() error {
		for recorded, err := range log.Read(ctx, r.Workspace, max(r.From, previous.Seq), 0) {
			switch {
			case err != nil && r.Follow && !nc.IsClosed() && isOutage(err):
				return nil
			case err != nil:
				return err
			case recorded.Seq > previous.Seq:
				previous = recorded
				if err := r.Each(recorded.Seq, recorded.Commit); err != nil {
					return err
				}
			case !bytes.Equal(recorded.Data, previous.Data):
				return natsfiles.ErrReplaced
			}
		}
		return nil
	})
}

// isOutage reports whether the server may only be restarting, or the cluster electing a leader.
func isOutage(err error) bool {
	code := decider.CodeOf(err)
	return code == "" || code == eventlog.CodeUnavailable
}

func (r LogReader) checkFrom(last uint64) error {
	if r.From > last+1 {
		return terminal.Refuse("cli/log-ends-earlier", "workspace", r.Workspace, "last", last)
	}
	return nil
}

func (r LogReader) poll(ctx context.Context, readNew func() error) error {
	for {
		if err := readNew(); err != nil || !r.Follow {
			return err
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(followInterval):
		}
	}
}
