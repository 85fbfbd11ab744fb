package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Replicas is the name of an entry in the secrets file. The entry says how many servers store each stream.
const Replicas = "replicas"

// RaiseReplicas makes sure that each JetStream stream is stored on at least replicas servers. It returns how many of
// the streams are event logs.
//
// The timers, the ballot box and the event logs are in three NATS accounts. Each account has its own admin user, called
// a Keeper. dial must connect as the admin user that it is given.
func RaiseReplicas(
	ctx context.Context, dial func(adminUser string) (*nats.Conn, error), replicas int,
) (eventLogCount int, err error) {
	raiseAccountReplicas := func(adminUser string, list streamLister) (int, error) {
		return raiseStreams(ctx, dial, adminUser, list, replicas)
	}
	if _, err := raiseAccountReplicas(TimersKeeper, fixedList("TIMERS")); err != nil {
		return 0, err
	}
	if _, err := raiseAccountReplicas(BoxKeeper, fixedList("BOX")); err != nil {
		return 0, err
	}

	listLogs := func(js jetstream.JetStream) (streams []string, err error) {
		names := js.StreamNames(ctx, jetstream.WithStreamListSubject("log.>"))
		for name := range names.Name() {
			streams = append(streams, name)
		}
		return streams, names.Err()
	}
	return raiseAccountReplicas(Keeper, listLogs)
}

// streamLister returns the names of the streams in one NATS account.
type streamLister func(jetstream.JetStream) ([]string, error)

func fixedList(names ...string) streamLister {
	return func(jetstream.JetStream) ([]string, error) { return names, nil }
}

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
		if strings.HasPrefix(name, "LOG_") { // excludes the stream for test writes, whose subject also matches log.>
			logs++
		}
	}

	return logs, nil
}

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
