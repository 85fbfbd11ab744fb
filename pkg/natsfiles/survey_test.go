package natsfiles_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/natsfiles"
)

// Survey finds all messages that the server wrote, and locates damage.
func TestSurvey_FindsMessagesAndDamage(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	s, err := bus.Start(bus.Options{StoreDir: dir})
	if err != nil {
		t.Fatal(err)
	}

	nc, err := s.Connect(bus.Ledger)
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

	const many = 40
	for i := range many { // spans several files, since the server begins a new one after 8 MB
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

	for range many { // with MaxMsgs 1, the server deletes the first files
		if _, err := js.Publish(t.Context(), "log.trial", make([]byte, 500_000)); err != nil {
			t.Fatal(err)
		}
	}

	s.Shutdown()

	look := func() natsfiles.Stored {
		t.Helper()
		seen := uint64(0)

		all, err := natsfiles.Survey(dir, func(stream string, seq uint64, body []byte) {
			if seen++; stream != "LOG_w" || seq != seen || len(body) != 500_000 || body[0] != 0 {
				t.Fatalf("message %d of %s, the %d. that was given, has %d bytes", seq, stream, seen, len(body))
			}
		})
		if err != nil || len(all) != 2 || all[0].Last != seen || all[0].Name != "LOG_w" || !all[0].Log || all[1].Log ||
			all[1].Fault != "" {
			t.Fatalf("%+v, %v", all, err)
		}

		return all[0]
	}

	if got := look(); got.Last != many || got.Fault != "" {
		t.Fatalf("untouched: %+v", got)
	}

	files, err := filepath.Glob(filepath.Join(dir, "jetstream/LOG/streams/LOG_w/msgs/*.blk"))
	if err != nil || len(files) < 3 {
		t.Fatalf("%v %v", files, err)
	}

	flip := func(path string, at int64) {
		t.Helper()
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		data[at] ^= 1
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
	if got := look(); got.Fault != "" || got.Last != many-1 {
		t.Errorf("a damaged end is what a crash may leave; it ends before: %+v", got)
	}

	flip(last, info.Size()-100)
	for _, at := range []int64{0, 4, 100} { // the length, the sequence, the message
		flip(last, at)
		if got := look(); got.Fault != last || got.Last >= many {
			t.Errorf("whole messages follow byte %d, which was stored before them: %+v", at, got)
		}
		flip(last, at)
	}

	flip(files[0], 100)
	if got := look(); got.Fault != files[0] {
		t.Errorf("one bit of the first file: %+v", got)
	}

	flip(files[0], 100)
	flip(files[1], 600_000)

	cut := look()
	if cut.Fault != files[1] || cut.Last == 0 {
		t.Fatalf("one bit of the middle: %+v", cut)
	}

	aside := t.TempDir()
	if moved, err := cut.CutOff(aside); err != nil || !moved {
		t.Fatal(moved, err)
	}
	if got := look(); got.Fault != "" || got.Last != cut.Last {
		t.Errorf("cut off: %+v, want everything before the damage, up to %d", got, cut.Last)
	}
	if kept, _ := filepath.Glob(filepath.Join(aside, "LOG_w", "*.blk")); len(kept) != len(files)-1 {
		t.Errorf("put aside: %v", kept)
	}
	if s, err = bus.Start(bus.Options{StoreDir: dir}); err != nil {
		t.Fatal(err)
	}

	if nc, err = s.Connect(bus.Ledger); err != nil {
		t.Fatal(err)
	}
	if js, err = jetstream.NewWithAPIPrefix(nc, bus.LogAPI); err != nil {
		t.Fatal(err)
	}
	if ack, err := js.Publish(t.Context(), "log.w.a.new", []byte("goes on")); err != nil || ack.Sequence != cut.Last+1 {
		t.Errorf("the server goes on with %+v, %v; want %d", ack, err, cut.Last+1)
	}

	s.Shutdown()
	if err := os.Remove(files[0]); err != nil {
		t.Fatal(err)
	}
	if got := look(); got.Fault == "" {
		t.Errorf("a file is missing: %+v", got)
	}
	if none, err := natsfiles.Survey(filepath.Join(dir, "nowhere"), nil); err != nil || len(none) > 0 {
		t.Errorf("%v %v", none, err)
	}
}

// Every start reads the whole log. The lower bound ("floor") is reading the same files without checking them.
func BenchmarkSurvey(b *testing.B) {
	dir := b.TempDir()
	s, err := bus.Start(bus.Options{StoreDir: dir, Temporary: true})
	if err != nil {
		b.Fatal(err)
	}

	nc, err := s.Connect(bus.Ledger)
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
	s.Shutdown()

	files, err := filepath.Glob(filepath.Join(dir, "jetstream/LOG/streams/LOG_w/msgs/*.blk"))
	if err != nil {
		b.Fatal(err)
	}

	b.Run("survey", func(b *testing.B) {
		for b.Loop() {
			if all, err := natsfiles.Survey(dir, nil); err != nil || len(all) != 1 || all[0].Last != commits {
				b.Fatal(all, err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)*1e6/commits, "ms/million")
	})

	b.Run("floor", func(b *testing.B) {
		for b.Loop() {
			for _, f := range files {
				if _, err := os.ReadFile(f); err != nil {
					b.Fatal(err)
				}
			}
		}
		b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)*1e6/commits, "ms/million")
	})
}
