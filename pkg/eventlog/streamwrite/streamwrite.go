// Package streamwrite reports failed writes to JetStream to package failedwrites.
//
// After a failed write, nats-server keeps that one stream read-only until its restart, and tells no client. A record
// takes no test message either, so recovery is inferred.
package streamwrite

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/failedwrites"
)

// minSilence is how long the server must withhold an acknowledgement. A shorter wait shows only an impatient caller.
const minSilence = 2 * time.Second

var errNotRecovered = errors.New("the stream has stored nothing since a write failed")

// Attempt is one write to a stream.
type Attempt struct {
	service, writer *nats.Conn
	stream          string
	startedAt       time.Time
	reconnects      uint64
}

// Begin precedes a write over the connection writer. service is the connection that failedwrites.Watch was given.
func Begin(service, writer *nats.Conn, stream string) Attempt {
	return Attempt{service, writer, stream, time.Now(), writer.Stats().Reconnects}
}

// End takes the result of the write.
func (a Attempt) End(err error) {
	if err != nil && a.isStorageFailure(err) {
		failedwrites.NoteStream(a.service, a.stream, a.checkRecovered)
	}
}

func (a Attempt) isStorageFailure(err error) bool {
	if code := decider.CodeOf(err); code != "" && code != eventlog.CodeUnknownOutcome {
		return code == eventlog.CodeStorage || code == eventlog.CodeNoRoom
	}
	if rejection, ok := errors.AsType[*jetstream.APIError](err); ok {
		return rejection.Code >= http.StatusInternalServerError
	}
	return !errors.Is(err, context.Canceled) && time.Since(a.startedAt) >= minSilence
}

func (a Attempt) checkRecovered(ctx context.Context) error {
	js, err := jetstream.New(a.writer)
	if err != nil {
		return err
	}

	elapsed := time.Since(a.startedAt)
	stream, err := js.Stream(ctx, a.stream)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil // a loss needs other advice than a full disk, and the stream's service gives it
	}
	if err != nil {
		return err
	}

	info := stream.CachedInfo()
	hasStoredSince := info.TimeStamp.Sub(info.State.LastTime) < elapsed // durations, because the two clocks may differ
	mayHaveRestarted := a.writer.Stats().Reconnects != a.reconnects
	// A replica that cannot write gives up the lead.
	hasWorkingLeader := info.Config.Replicas > 1 && info.Cluster != nil && info.Cluster.Leader != ""
	if hasStoredSince || mayHaveRestarted || hasWorkingLeader {
		return nil
	}
	return errNotRecovered
}
