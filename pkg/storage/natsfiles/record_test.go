package natsfiles_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/natsfiles"
)

// These tests start no server on a damaged file, because a wrong result could take all memory of the machine.

// stoppedStream is a stream that deletes messages, as a server has left it.
type stoppedStream struct {
	dir, folder string
	block       []byte
}

func writeStream(t *testing.T, service, apiPrefix, name, subjectPrefix string, purged ...string) stoppedStream {
	t.Helper()

	dir := t.TempDir()
	server, err := natsserver.Start(natsserver.Options{StoreDir: dir, Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	nc, err := server.Connect(service)
	if err != nil {
		t.Fatal(err)
	}
	js, err := jetstream.NewWithAPIPrefix(nc, apiPrefix)
	if err != nil {
		t.Fatal(err)
	}

	config := jetstream.StreamConfig{Name: name, Subjects: []string{subjectPrefix + ">"}, MaxMsgsPerSubject: 1}
	stream, err := js.CreateStream(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	for _, subject := range []string{"a", "b", "a", "c"} { // the third replaces the first
		// Without headers, the checksum would not cover the length of the subject.
		message := &nats.Msg{Subject: subjectPrefix + subject, Data: []byte("contenuto"), Header: nats.Header{"Kind": {"prova"}}}
		if _, err := js.PublishMsg(t.Context(), message); err != nil {
			t.Fatal(err)
		}
	}
	for _, subject := range purged {
		if err := stream.Purge(t.Context(), jetstream.WithPurgeSubject(subject)); err != nil {
			t.Fatal(err)
		}
	}
	server.Shutdown()

	folders, _ := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", name))
	block, err := os.ReadFile(filepath.Join(folders[0], "msgs", "1.blk"))
	if err != nil {
		t.Fatal(err)
	}
	return stoppedStream{dir, folders[0], block}
}

// withFlippedBit returns a copy of the store. The offset -1 flips none.
func (s stoppedStream) withFlippedBit(t *testing.T, offset int) stoppedStream {
	t.Helper()

	dir := t.TempDir()
	relative, _ := filepath.Rel(s.dir, s.folder)
	copied := stoppedStream{dir, filepath.Join(dir, relative), slices.Clone(s.block)}
	if offset >= 0 {
		copied.block[offset] ^= 1 << (offset % 8)
	}

	if err := os.CopyFS(copied.folder, os.DirFS(s.folder)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(copied.folder, "msgs", "1.blk"), copied.block, 0o600); err != nil {
		t.Fatal(err)
	}
	return copied
}

func (s stoppedStream) has(path string) bool {
	_, err := os.Stat(filepath.Join(s.folder, path))
	return err == nil
}

func (s stoppedStream) lastRecordOffset() (last int) {
	const hasHeaders = 1 << 31
	for offset := 0; offset < len(s.block); offset += int(binary.LittleEndian.Uint32(s.block[offset:]) &^ hasHeaders) {
		last = offset
	}
	return last
}

func TestDropDamaged_FindsEveryFlippedByte(t *testing.T) {
	t.Parallel()

	for name, stream := range map[string]stoppedStream{
		"timers": writeStream(t, bus.Clerk, "$JS.API", "TIMERS", "timer."),
		"trial":  writeStream(t, bus.Ledger, bus.LogAPI, natsfiles.TrialStream, "log.trial."),
	} {
		for offset := -1; offset < len(stream.block); offset++ {
			copied := stream.withFlippedBit(t, offset)
			err := natsfiles.DropDamaged(copied.dir)
			if isKept, want := copied.has("."), offset < 0; err != nil || isKept != want {
				t.Errorf("%s, flipped byte %d: kept %v, error %v; want kept %v", name, offset, isKept, err, want)
			}
		}
	}
}

func TestDamagedBallots_AreNamedOrVerifiedByServer(t *testing.T) {
	t.Parallel()

	stream := writeStream(t, bus.Box, "$JS.API", "BOX", "box.")
	for offset := -1; offset < len(stream.block); offset++ {
		copied := stream.withFlippedBit(t, offset)
		surveyed, err := natsfiles.SurveyStream(copied.folder, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := natsfiles.RepeatLastWrites(copied.dir); err != nil {
			t.Fatal(err)
		}

		isDamaged, canBeTornWrite := offset >= 0, offset >= stream.lastRecordOffset()
		if !canBeTornWrite && (surveyed.Fault != "") != isDamaged {
			t.Errorf("flipped byte %d: got the fault %q, want one: %v", offset, surveyed.Fault, isDamaged)
		}
		if hasIndex, want := copied.has("msgs/index.db"), !isDamaged || surveyed.Fault != ""; hasIndex != want {
			t.Errorf("flipped byte %d: the index is kept: %v, want %v", offset, hasIndex, want)
		}
	}
}

func TestTornLastBallot_IsNoFault(t *testing.T) {
	t.Parallel()

	stream := writeStream(t, bus.Box, "$JS.API", "BOX", "box.")
	for length := len(stream.block) - 1; length > stream.lastRecordOffset(); length-- {
		if err := os.Truncate(filepath.Join(stream.folder, "msgs", "1.blk"), int64(length)); err != nil {
			t.Fatal(err)
		}
		if surveyed, err := natsfiles.SurveyStream(stream.folder, nil); err != nil || surveyed.Fault != "" {
			t.Errorf("a file cut after %d bytes: got %+v, %v; want no fault", length, surveyed, err)
		}
	}
}

func TestTornPurge_IsNoFault(t *testing.T) {
	t.Parallel()

	stream := writeStream(t, bus.Box, "$JS.API", "BOX", "box.", "box.a")
	const tombstoneSize = 30
	tombstone := stream.block[stream.lastRecordOffset():]
	if len(tombstone) != tombstoneSize {
		t.Fatalf("the last record has %d bytes, want a tombstone", len(tombstone))
	}

	lostPage := make([]byte, 100)
	torn := slices.Concat(stream.block, lostPage, tombstone)
	if err := os.WriteFile(filepath.Join(stream.folder, "msgs", "1.blk"), torn, 0o600); err != nil {
		t.Fatal(err)
	}
	if surveyed, err := natsfiles.SurveyStream(stream.folder, nil); err != nil || surveyed.Fault != "" {
		t.Errorf("got %+v, %v; want no fault", surveyed, err)
	}
}

func TestDropDamaged_TrustsNoSchedule(t *testing.T) {
	t.Parallel()

	stream := writeStream(t, bus.Clerk, "$JS.API", "TIMERS", "timer.")
	const schedule = "msgs/sched.db"
	if err := os.WriteFile(filepath.Join(stream.folder, schedule), []byte{1}, 0o600); err != nil {
		t.Fatal(err)
	}

	err := natsfiles.DropDamaged(stream.dir)
	if err != nil || stream.has(schedule) || !stream.has("msgs/1.blk") {
		t.Errorf("error %v, schedule kept %v, timers kept %v; want only the timers", err, stream.has(schedule), stream.has("msgs/1.blk"))
	}
}
