package backups

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server"
	natsarchive "github.com/nats-io/nats-server/v2/server/archive"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/natsfiles"
)

// encodeLog backs up an event log that is on a remote server. It converts the stream's messages to the files of a
// JetStream store, and calls put with the relative path and content of each file. configJSON is the stream's
// configuration. An unfinished atomic batch at the end is omitted; lastSeq is the sequence of the last included
// message.
//
// encodeLog produces the files by restoring the messages into a temporary server, so the system's temporary directory
// needs space for one log. The same messages always give the same message files.
func encodeLog(
	stream string, configJSON []byte, messages iter.Seq2[eventlog.Message, error],
	put func(path string, content []byte) error,
) (lastSeq uint64, err error) {
	config := &server.StreamConfig{}
	if err := json.Unmarshal(configJSON, config); err != nil {
		return 0, fmt.Errorf("%s: %w", terminal.Text("cli/backup-outside-settings"), err)
	}

	dir, err := os.MkdirTemp("", "tavolo-log-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)

	if err := restoreSnapshot(dir, config, messages); err != nil {
		return 0, err
	}

	return natsfiles.CopyLog(filepath.Join(dir, "jetstream", server.DEFAULT_GLOBAL_ACCOUNT, "streams", stream), put)
}

func restoreSnapshot(dir string, config *server.StreamConfig, messages iter.Seq2[eventlog.Message, error]) error {
	const maxPayload = 8 << 20 // 8 MiB, the same limit as on the source server

	tempServer, err := server.NewServer(&server.Options{
		JetStream: true, StoreDir: dir, MaxPayload: maxPayload, DontListen: true, NoSigs: true, NoLog: true,
	})
	if err != nil {
		return fmt.Errorf("%s: %w", terminal.Text("cli/backup-outside-store"), err)
	}
	tempServer.Start()
	defer tempServer.WaitForShutdown()
	defer tempServer.Shutdown()

	reader, writer := io.Pipe()
	writeResult := make(chan error, 1)
	go func() {
		err := writeSnapshot(writer, messages)
		_ = writer.CloseWithError(err) // always returns nil
		writeResult <- err
	}()

	_, err = tempServer.GlobalAccount().RestoreStreamV2(config, reader)
	_ = reader.Close() // unblocks the goroutine if the restore stopped early
	if writeErr := <-writeResult; writeErr != nil && !errors.Is(writeErr, io.ErrClosedPipe) {
		return writeErr
	}
	if err != nil {
		return fmt.Errorf("%s: %w", terminal.Text("cli/backup-outside-store"), err)
	}

	return nil
}

// writeSnapshot writes the messages in JetStream's snapshot format: the state of an empty stream, then the messages,
// then an empty entry as the terminator.
func writeSnapshot(w io.Writer, messages iter.Seq2[eventlog.Message, error]) error {
	compressor := s2.NewWriter(w, s2.WriterUncompressed(), s2.WriterConcurrency(1))
	snapshot := natsarchive.NewWriter(compressor)
	writeEntry := func(msg eventlog.Message, timestamp int64) error {
		err := snapshot.WriteHeader(&natsarchive.Header{
			Name: msg.Subject, Timestamp: timestamp, Sequence: msg.Seq,
			HeaderSize: int64(len(msg.Header)), PayloadSize: int64(len(msg.Data)),
		})
		if err == nil {
			_, err = snapshot.Write(slices.Concat(msg.Header, msg.Data))
		}
		return err
	}

	const noTimestamp = 0
	emptyState := eventlog.Message{Subject: "state.json", Data: []byte(`{"first_seq":1}`)}
	if err := writeEntry(emptyState, noTimestamp); err != nil {
		return err
	}

	for msg, err := range messages {
		if err == nil {
			err = writeEntry(msg, msg.Time.UnixNano())
		}
		if err != nil {
			return err
		}
	}

	return errors.Join(writeEntry(eventlog.Message{}, noTimestamp), snapshot.Close(), compressor.Close())
}
