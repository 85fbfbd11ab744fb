package ballots_test

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
)

// patience is the timeout of eventually.
const patience = time.Minute

func eventually(t *testing.T, is func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it did not happen")
		}
	}
}

// boxesEmpty reports whether no box contains a ballot.
func boxesEmpty(w *world) bool {
	nc, err := w.server.Connect(bus.Box)
	if err != nil {
		return false
	}
	defer nc.Close()

	js, err := jetstream.New(nc)
	if err != nil {
		return false
	}

	s, err := js.Stream(context.Background(), "BOX")
	if err != nil {
		return false
	}

	info, err := s.Info(context.Background(), jetstream.WithSubjectFilter("box.*.b.*"))
	return err == nil && len(info.State.Subjects) == 0
}
