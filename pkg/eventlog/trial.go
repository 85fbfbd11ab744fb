package eventlog

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/natsfiles"
)

// This file implements a write probe: one message in its own stream, on the same server and disk as the event logs. It
// shows whether a commit could be stored now. A read cannot show that, because the server answers reads even while its
// disk rejects writes.

// testWriteSubject is the NATS subject of the trial writes that check the disk. It has only two tokens, so it does not
// match the subjects of any workspace's log.
const testWriteSubject = "log.trial"

// Try makes a test write to check that the event log's disk accepts writes. The test message replaces the previous one.
// Try fails with CodeStorage or CodeUnavailable.
func (l *Log) Try(ctx context.Context) error {
	sendProbe := func() error {
		_, err := l.js.PublishMsg(ctx, nats.NewMsg(testWriteSubject), jetstream.WithRetryAttempts(0))
		return err
	}

	err := sendProbe()
	if errors.Is(err, jetstream.ErrNoStreamResponse) || errors.Is(err, nats.ErrNoResponders) { // no probe stream yet
		_, err = l.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: natsfiles.TrialStream, Subjects: []string{testWriteSubject}, Storage: jetstream.FileStorage,
			Replicas: l.replicas, MaxMsgs: 1, Discard: jetstream.DiscardOld,
		})
		if err == nil {
			err = sendProbe()
		}
	}

	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, nats.ErrTimeout):
		return storageError(err, "no-acknowledgement")
	}

	err = l.translateError(noWorkspace, err)
	if decider.CodeOf(err) == "" { // an unexpected error, after which the state of the disk is unknown
		return storageError(err, "not-tried") // the reason means that the test write could not be made
	}
	return err
}
