package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Replicas is a key in the secrets file. Its value is the number of servers that store each stream.
const Replicas = "replicas"

// RaiseReplicas increases the replica count of all streams to at least replicas, and returns the number of event logs.
// The streams are in three NATS accounts, each with its own admin user (a Keeper). dial must connect as the admin user
// that it is given.
func RaiseReplicas(
	ctx context.Context, dial func(adminUser string) (*nats.Conn, error), replicas int,
) (logs int, err error) {
	raise := func(adminUser string, list streamLister) (int, error) {
		return raiseStreams(ctx, dial, adminUser, list, replicas)
	}
	if _, err := raise(TimersKeeper, fixedList("TIMERS")); err != nil {
		return 0, err
	}
	if _, err := raise(BoxKeeper, fixedList("BOX", "LEASE")); err != nil {
		return 0, err
	}

	listLogs := func(js jetstream.JetStream) (streams []string, err error) {
		names := js.StreamNames(ctx, jetstream.WithStreamListSubject("log.>"))
		for name := range names.Name() {
			streams = append(streams, name)
		}
		return streams, names.Err()
	}
	return raise(Keeper, listLogs)
}

// streamLister returns the names of the streams in one NATS account.
type streamLister func(jetstream.JetStream) ([]string, error)

func fixedList(names ...string) streamLister {
	return func(jetstream.JetStream) ([]string, error) { return names, nil }
}

// raiseStreams connects as adminUser, and increases the replica count of each stream that listStreams returns. It
// returns the number of event logs among those streams.
func raiseStreams(
	ctx context.Context, dial func(string) (*nats.Conn, error), adminUser string, listStreams streamLister, replicas int,
) (logs int, err error) {
	nc, err := dial(adminUser)
	if err != nil {
		return 0, err
	}
	defer nc.Close()

	js, err := jetstream.New(nc)
	if err != nil {
		return 0, fmt.Errorf("bus: open JetStream: %w", err)
	}
	names, err := listStreams(js)
	if err != nil {
		return 0, fmt.Errorf("bus: list streams: %w", err)
	}

	for _, name := range names {
		if err := raiseStream(ctx, js, name, replicas); err != nil {
			return 0, err
		}
		if strings.HasPrefix(name, "LOG_") { // the stream of the write probe is also under log.>, but is no event log
			logs++
		}
	}

	return logs, nil
}

// raiseStream increases the replica count of one stream to replicas, unless it is already that high or the stream does
// not exist.
func raiseStream(ctx context.Context, js jetstream.JetStream, name string, replicas int) error {
	stream, err := js.Stream(ctx, name)
	if errors.Is(err, jetstream.ErrStreamNotFound) { // its service has not started yet and will create it
		return nil
	}
	if err != nil {
		return fmt.Errorf("bus: look up stream %s: %w", name, err)
	}

	config := stream.CachedInfo().Config
	if config.Replicas >= replicas {
		return nil
	}

	config.Replicas = replicas
	if _, err := js.UpdateStream(ctx, config); err != nil {
		return fmt.Errorf("bus: raise the replicas of stream %s to %d: %w", name, replicas, err)
	}

	return nil
}
