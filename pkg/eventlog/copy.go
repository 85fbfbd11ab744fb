package eventlog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// responseHeaders are the headers that the server adds to a stored message when it returns it.
var responseHeaders = []string{
	jetstream.StreamHeader, jetstream.SubjectHeader, jetstream.SequenceHeader, jetstream.TimeStampHeaer,
	jetstream.LastSequenceHeader, "Nats-Num-Pending", "Nats-UpTo-Sequence",
}

// Message is one message of an event log's stream, as the server stores it.
type Message struct {
	Seq     uint64
	Time    time.Time
	Subject string
	// Header has the headers in NATS wire format, including the final empty line. It is nil if there are none.
	Header []byte
	Data   []byte
}

// Copy reads the event logs of all workspaces from a running server, and needs only read access. It calls store with the
// name, the JSON configuration and the messages of each stream, and returns the last sequences that store reports.
func (l *Log) Copy(
	ctx context.Context, store func(stream string, config []byte, messages iter.Seq2[Message, error]) (uint64, error),
) (copiedUpTo map[string]uint64, err error) {
	// Look up each stream by name, because a cluster omits a stream from its list while it elects the stream's leader.
	lastSeqs, err := l.LastSeqsByName(ctx)
	if err != nil {
		return nil, err
	}

	copiedUpTo = map[string]uint64{}
	for _, workspace := range slices.Sorted(maps.Keys(lastSeqs)) {
		streamConfig, err := l.encodeStreamConfig(ctx, workspace)
		if err != nil {
			return nil, err
		}

		messages := l.messages(ctx, workspace, lastSeqs[workspace])
		copiedUpTo[workspace], err = store(Stream(workspace), streamConfig, messages)
		if err != nil {
			return nil, fmt.Errorf("eventlog: copy workspace %s: %w", workspace, err)
		}
	}

	return copiedUpTo, nil
}

// encodeStreamConfig returns the JSON configuration of a workspace's stream, adapted for a single server: one replica
// and no placement constraints.
func (l *Log) encodeStreamConfig(ctx context.Context, workspace string) ([]byte, error) {
	stream, err := l.js.Stream(ctx, Stream(workspace))
	if err != nil {
		return nil, l.translateError(workspace, err)
	}

	config := stream.CachedInfo().Config
	config.Replicas, config.Placement = 1, nil
	return json.Marshal(config)
}

func (l *Log) messages(ctx context.Context, workspace string, lastSeq uint64) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		err := l.readMessages(ctx, workspace, 1, lastSeq, func(seq uint64, msg *nats.Msg) error {
			storedAt, err := time.Parse(time.RFC3339Nano, lastHeaderValue(msg.Header, jetstream.TimeStampHeaer))
			if err != nil {
				return unknownEventError("a message without a timestamp")
			}

			stored := Message{
				Seq: seq, Time: storedAt, Subject: lastHeaderValue(msg.Header, jetstream.SubjectHeader),
				Header: encodeStoredHeaders(msg.Header), Data: msg.Data,
			}
			if !yield(stored, nil) {
				return errStopIteration
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopIteration) {
			yield(Message{}, err)
		}
	}
}

// encodeStoredHeaders encodes a message's headers in the NATS wire format. It omits the headers that the server adds
// when it returns a message, because they are not stored. It sorts the headers, so that every backup has the same
// bytes.
func encodeStoredHeaders(header nats.Header) []byte {
	var text bytes.Buffer
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if slices.Contains(responseHeaders, name) {
			continue
		}
		for _, value := range header[name] {
			fmt.Fprintf(&text, "%s: %s\r\n", name, value)
		}
	}

	if text.Len() == 0 {
		return nil
	}

	return slices.Concat([]byte("NATS/1.0\r\n"), text.Bytes(), []byte("\r\n"))
}
