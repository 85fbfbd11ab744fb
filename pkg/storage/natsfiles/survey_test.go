package natsfiles_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/natsfiles"
)

// Survey finds all messages that the server wrote, and locates damage.
func TestSurvey_FindsMessagesAndDamage(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	server, err := natsserver.Start(natsserver.Options{StoreDir: dir})
	if err != nil {
		t.Fatal(err)
	}

	nc, err := server.Connect(bus.Ledger)
	if err != nil {
		t.Fatal(err)
	}

	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "LOG_w", Subjects: []string{"log.w.>"}, DenyDelete: true,
	}); err != nil {
		t.Fatal(err)
	}

	const messages = 40
	for i := range messages { // spans several files, since the server begins a new one after 8 MB
		if _, err := js.Publish(
			t.Context(), fmt.Sprintf("log.w.a.%d", i), make([]byte, 500_000), jetstream.WithMsgID(fmt.Sprint(i)),
		); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "TRIAL", Subjects: []string{"log.trial"}, MaxMsgs: 1,
	}); err != nil {
		t.Fatal(err)
	}

	for range messages { // with MaxMsgs 1, the server deletes the first files
		if _, err := js.Publish(t.Context(), "log.trial", make([]byte, 500_000)); err != nil {
			t.Fatal(err)
		}
	}

	server.Shutdown()

	survey := func() natsfiles.Stored {
		t.Helper()
		seen := uint64(0)

		streams, err := natsfiles.Survey(dir, func(stream string, seq uint64, body []byte) {
			if seen++; stream != "LOG_w" || seq != seen || len(body) != 500_000 || body[0] != 0 {
				t.Fatalf("got message %d of %s with %d bytes, want message %d of LOG_w with 500000", seq, stream, len(body), seen)
			}
		})
		if err != nil || len(streams) != 2 || streams[0].Last != seen || streams[0].Name != "LOG_w" || !streams[0].Log || streams[1].Log ||
			streams[1].Fault != "" {
			t.Fatalf("Survey = %+v, %v; want the log and an intact TRIAL", streams, err)
		}

		return streams[0]
	}

	if got := survey(); got.Last != messages || got.Fault != "" {
		t.Fatalf("undamaged log = %+v, want all messages and no fault", got)
	}

	files, err := filepath.Glob(filepath.Join(dir, "jetstream/LOG/streams/LOG_w/msgs/*.blk"))
	if err != nil || len(files) < 3 {
		t.Fatalf("message files = %v, %v; want at least 3", files, err)
	}

	flip := func(path string, offset int64) {
		t.Helper()
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		data[offset] ^= 1
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	last := files[len(files)-1]
	info, err := os.Stat(last)
	if err != nil {
		t.Fatal(err)
	}

	flip(last, info.Size()-100)
	if got := survey(); got.Fault != "" || got.Last != messages-1 {
		t.Errorf("log with a damaged end = %+v, want one message less and no fault, as after a crash", got)
	}

	flip(last, info.Size()-100)
	for _, offset := range []int64{0, 4, 100} { // the length, the sequence, the message
		flip(last, offset)
		if got := survey(); got.Fault != last || got.Last >= messages {
			t.Errorf("log damaged at byte %d of its last file = %+v, want a fault there", offset, got)
		}
		flip(last, offset)
	}

	flip(files[0], 100)
	if got := survey(); got.Fault != files[0] {
		t.Errorf("log damaged in its first file = %+v, want a fault there", got)
	}

	flip(files[0], 100)
	flip(files[1], 600_000)

	damaged := survey()
	if damaged.Fault != files[1] || damaged.Last == 0 {
		t.Fatalf("log damaged in its second file = %+v, want a fault there", damaged)
	}

	aside := t.TempDir()
	if moved, err := damaged.CutOff(aside); err != nil || !moved {
		t.Fatalf("CutOff = %v, %v; want true", moved, err)
	}
	if got := survey(); got.Fault != "" || got.Last != damaged.Last {
		t.Errorf("log after CutOff = %+v, want everything before the damage, up to %d", got, damaged.Last)
	}
	if moved, _ := filepath.Glob(filepath.Join(aside, "LOG_w", "*.blk")); len(moved) != len(files)-1 {
		t.Errorf("moved files = %v, want all but the first", moved)
	}

	if server, err = natsserver.Start(natsserver.Options{StoreDir: dir}); err != nil {
		t.Fatal(err)
	}
	if nc, err = server.Connect(bus.Ledger); err != nil {
		t.Fatal(err)
	}
	if js, err = jetstream.NewWithAPIPrefix(nc, bus.LogAPI); err != nil {
		t.Fatal(err)
	}
	if ack, err := js.Publish(t.Context(), "log.w.a.new", []byte("goes on")); err != nil || ack.Sequence != damaged.Last+1 {
		t.Errorf("the next Publish = %+v, %v; want %d", ack, err, damaged.Last+1)
	}

	server.Shutdown()
	if err := os.Remove(files[0]); err != nil {
		t.Fatal(err)
	}

	if got := survey(); got.Fault == "" {
		t.Errorf("log without its first file = %+v, want a fault", got)
	}
	if streams, err := natsfiles.Survey(filepath.Join(dir, "nowhere"), nil); err != nil || len(streams) > 0 {
		t.Errorf("Survey of a missing folder = %v, %v; want nothing", streams, err)
	}
}

// Every start reads the whole log. The lower bound ("floor") is reading the same files without checking them.
func BenchmarkSurvey(b *testing.B) {
	dir := b.TempDir()
	server, err := natsserver.Start(natsserver.Options{StoreDir: dir, Temporary: true})
	if err != nil {
		b.Fatal(err)
	}

	nc, err := server.Connect(bus.Ledger)
	if err != nil {
		b.Fatal(err)
	}

	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI, jetstream.WithPublishAsyncMaxPending(1000))
	if err != nil {
		b.Fatal(err)
	}

	if _, err := js.CreateStream(b.Context(), jetstream.StreamConfig{
		Name: "LOG_w", Subjects: []string{"log.w.>"}, DenyDelete: true,
	}); err != nil {
		b.Fatal(err)
	}

	const commits, size = 50_000, 500 // bytes of a typical commit
	for i := range commits {
		if _, err := js.PublishAsync(
			fmt.Sprintf("log.w.a.%d", i%1000), make([]byte, size), jetstream.WithStallWait(time.Minute),
		); err != nil {
			b.Fatal(err)
		}
	}

	<-js.PublishAsyncComplete()
	server.Shutdown()

	files, err := filepath.Glob(filepath.Join(dir, "jetstream/LOG/streams/LOG_w/msgs/*.blk"))
	if err != nil {
		b.Fatal(err)
	}

	b.Run("survey", func(b *testing.B) {
		for b.Loop() {
			if streams, err := natsfiles.Survey(dir, nil); err != nil || len(streams) != 1 || streams[0].Last != commits {
				b.Fatalf("Survey = %v, %v; want one log with %d commits", streams, err, commits)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)*1e6/commits, "ms/million")
	})

	b.Run("floor", func(b *testing.B) {
		for b.Loop() {
			for _, file := range files {
				if _, err := os.ReadFile(file); err != nil {
					b.Fatal(err)
				}
			}
		}
		b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)*1e6/commits, "ms/million")
	})
}
