package natsfiles_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/natsfiles"
)

const logFolder = "jetstream/LOG/streams/LOG_w"

// appendCommit starts a server on a store, creates the log if the server lacks it, and returns the new sequence.
func appendCommit(t *testing.T, dir string) (seq uint64, wasCreated bool) {
	t.Helper()

	server, err := natsserver.Start(natsserver.Options{StoreDir: dir, Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Shutdown()

	nc, err := server.Connect(bus.Ledger)
	if err != nil {
		t.Fatal(err)
	}
	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	_, err = js.Stream(t.Context(), "LOG_w")
	if wasCreated = errors.Is(err, jetstream.ErrStreamNotFound); wasCreated {
		_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_w", Subjects: []string{"log.w.>"}})
	}
	if err != nil {
		t.Fatal(err)
	}

	ack, err := js.Publish(t.Context(), "log.w.a", []byte("acknowledged"))
	if err != nil {
		t.Fatal(err)
	}
	return ack.Sequence, wasCreated
}

func copyLogs(dir, to string) error {
	_, err := natsfiles.CopyLogs(dir, func(path string, content []byte) error {
		path = filepath.Join(to, path)
		return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600))
	})
	return err
}

func expectNoFault(t *testing.T, dir string) {
	t.Helper()
	if stream, err := natsfiles.SurveyStream(filepath.Join(dir, logFolder), nil); err != nil || stream.Fault != "" {
		t.Fatalf("SurveyStream = %+v, %v; want no fault", stream, err)
	}
}

// interruptedUpdates leave a stream's folder as a crash does while the server replaces the metadata.
var interruptedUpdates = map[string]func(meta string) error{
	"before the checksum": func(meta string) error { return os.WriteFile(meta+".new", []byte("{}"), 0o600) },
	"after the checksum": func(meta string) error {
		return errors.Join(os.Rename(meta, meta+".new"), os.WriteFile(meta, []byte("{}"), 0o600))
	},
}

func TestStagedMetadata_IsNoDamage(t *testing.T) {
	t.Parallel()

	for name, interrupt := range interruptedUpdates {
		t.Run(name, func(t *testing.T) {
			dir, backup := t.TempDir(), t.TempDir()
			appendCommit(t, dir)
			if err := interrupt(filepath.Join(dir, logFolder, "meta.inf")); err != nil {
				t.Fatal(err)
			}

			expectNoFault(t, dir)
			if err := copyLogs(dir, backup); err != nil {
				t.Fatal(err)
			}

			for store, path := range map[string]string{"original": dir, "backup": backup} {
				if seq, wasCreated := appendCommit(t, path); seq != 2 || wasCreated {
					t.Errorf("%s: next sequence %d, log created again: %t; want 2 in the same log", store, seq, wasCreated)
				}
			}
		})
	}
}

func TestDropDamaged_KeepsStreamWithStagedMetadata(t *testing.T) {
	t.Parallel()

	for name, interrupt := range interruptedUpdates {
		stream := writeStream(t, bus.Clerk, "$JS.API", "TIMERS", "timer.")
		err := errors.Join(interrupt(filepath.Join(stream.folder, "meta.inf")), natsfiles.DropDamaged(stream.dir))
		if isKept := stream.has("msgs/1.blk"); err != nil || !isKept {
			t.Errorf("%s: timers kept: %t, error %v; want them kept", name, isKept, err)
		}
	}
}

// Before 2.15.4, nats-server wrote meta.inf first, so a crash could leave a new stream without its checksum.
func TestInterruptedCreation_LosesNoLaterCommit(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	appendCommit(t, dir)
	folder := filepath.Join(dir, logFolder)
	if err := errors.Join(os.Remove(filepath.Join(folder, "meta.sum")), os.RemoveAll(filepath.Join(folder, "msgs"))); err != nil {
		t.Fatal(err)
	}

	expectNoFault(t, dir)
	appendCommit(t, dir)

	expectNoFault(t, dir)
	if seq, wasCreated := appendCommit(t, dir); seq != 2 || wasCreated {
		t.Errorf("after a restart: next sequence %d, log created again: %t; want 2 in the same log", seq, wasCreated)
	}
}

// The server would start without that log.
func TestLogWithoutChecksum_IsDamaged(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	appendCommit(t, dir)
	folder := filepath.Join(dir, logFolder)
	if err := os.Remove(filepath.Join(folder, "meta.sum")); err != nil {
		t.Fatal(err)
	}

	if stream, err := natsfiles.SurveyStream(folder, nil); err != nil || stream.Fault != filepath.Join(folder, "meta.inf") {
		t.Errorf("SurveyStream = %+v, %v; want a fault in the metadata", stream, err)
	}
	if err := copyLogs(dir, t.TempDir()); decider.CodeOf(err) != "folder/log-damaged" {
		t.Errorf("CopyLogs = %v, want folder/log-damaged", err)
	}
}
