package streamwrite

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
)

// A write that waits for a restarting server looks like one that a disk has refused, also if the stream is lost.
func TestOnlyAStreamThatExistsCountsAsUnwritable(t *testing.T) {
	t.Parallel()

	for _, exists := range []bool{true, false} {
		server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true})
		noError(t, err)
		t.Cleanup(server.Shutdown)

		conn, err := server.Connect(bus.Box)
		noError(t, err)

		if exists {
			js, err := jetstream.New(conn)
			noError(t, err)
			_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "BOX", Subjects: []string{"box.>"}})
			noError(t, err)
		}

		retestErr := Begin(conn, conn, "BOX").checkRecovered(t.Context())
		if isFailing := retestErr != nil; isFailing != exists {
			t.Errorf("the stream exists: %v; retest = %v", exists, retestErr)
		}
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
