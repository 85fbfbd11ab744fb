package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	singleClientWrites = 600
	appendsPerClient   = 40
	latencySamples     = 300
)

// concurrentClients is the number of clients that send commands at once in benchAppend.
const concurrentClients = 64

// benchWorkspace is the workspace of benchmarks that need no meeting.
const benchWorkspace = "bench"

// benchAppend measures how many commands per second are synced to disk and acknowledged, from one client and from many.
// It also measures how soon a command is visible in the read models. The baseline (printed as "floor") appends to a
// plain file and syncs it.
func benchAppend(ctx context.Context, node Node, dir string, rounds int) ([]ResultRow, error) {
	nc, err := node.Dial(bus.Operator)
	if err != nil {
		return nil, err
	}

	send := func(cmd *commandv1.Command) (uint64, error) {
		cmd.Id = NewCommandID()
		return recordCommand(ctx, nc, benchWorkspace, cmd)
	}

	for _, body := range []proto.Message{
		&commandv1.FoundWorkspace{Workspace: benchWorkspace},
		&commandv1.OpenInitiative{Workspace: benchWorkspace, Initiative: "i"},
	} {
		if _, err := send(commandv1.NewCommand(body)); err != nil {
			return nil, err
		}
	}

	sessionCount := 0
	newSessionCommand := func() *commandv1.Command {
		sessionCount++
		return commandv1.NewCommand(&commandv1.PrepareSession{
			Workspace: benchWorkspace, Session: "i:s" + strconv.Itoa(sessionCount),
			Kind: eventv1.SessionKind_SESSION_KIND_MEETING, StartsAt: timestamppb.Now(),
		})
	}

	var fileAppendRates, singleClientRates, concurrentRates []float64
	var fileSyncMillis, untilVisibleP50, untilVisibleP99, libraryLatencies []float64
	for round := range rounds {
		syncMillis, err := appendAndSync(filepath.Join(dir, "floor"), singleClientWrites)
		if err != nil {
			return nil, err
		}

		fileAppendRates = append(fileAppendRates, float64(len(syncMillis))/sum(syncMillis)*millisecondsPerSecond)
		fileSyncMillis = append(fileSyncMillis, median(syncMillis))

		start := time.Now()
		for range singleClientWrites {
			if _, err := send(newSessionCommand()); err != nil {
				return nil, err
			}
		}

		singleClientRates = append(singleClientRates, float64(singleClientWrites)/time.Since(start).Seconds())

		rate, err := measureConcurrentRate(send, newSessionCommand)
		if err != nil {
			return nil, err
		}

		concurrentRates = append(concurrentRates, rate)

		var millisUntilVisible []float64
		for range latencySamples {
			cmd := newSessionCommand()
			start := time.Now()

			sequence, err := send(cmd)
			if err != nil {
				return nil, err
			}

			queryMissingInitiative(ctx, nc, sequence)
			millisUntilVisible = append(millisUntilVisible, millisecondsSince(start))
		}

		untilVisibleP50 = append(untilVisibleP50, median(millisUntilVisible))
		untilVisibleP99 = append(untilVisibleP99, percentile(millisUntilVisible, 0.99))

		// For comparison, time the same path through NATS and SQLite alone.
		libraryMillis, err := appendAndInsert(ctx, filepath.Join(dir, fmt.Sprint("libraries-", round)), latencySamples)
		if err != nil {
			return nil, err
		}

		libraryLatencies = append(libraryLatencies, median(libraryMillis))
	}

	millisBeyondSync := max(0, median(untilVisibleP50)-median(fileSyncMillis)) // Tavolo's own share of the delay
	return []ResultRow{
		compareToBaseline(
			"commands acknowledged and synced, one client", "/s", ">= 0.9 of the floor", "floor: append and fsync of a file",
			fileAppendRates, singleClientRates,
		),
		compareToBaseline(
			fmt.Sprintf("commands acknowledged and synced, %d clients", concurrentClients), "/s", ">= 3 x the floor", "",
			fileAppendRates, concurrentRates,
		),
		compareToBaseline(
			"command to visible in the view, p50", "ms", "<= 2 x the floor",
			fmt.Sprintf("floor: append and fsync; on a disk of any speed it is about that and %.1f ms", millisBeyondSync),
			fileSyncMillis, untilVisibleP50,
		),
		compareToBaseline("command to visible in the view, p99", "ms", "< 2 ms", "", fileSyncMillis, untilVisibleP99),
		compareToBaseline(
			"the libraries alone: commit to row, p50", "ms", "", "append to the log, read it, insert it; no command or query",
			fileSyncMillis, libraryLatencies,
		),
	}, nil
}

// queryMissingInitiative waits until the views have reached a log sequence, with the cheapest possible query: it
// requests an initiative that does not exist, which costs one row lookup.
func queryMissingInitiative(ctx context.Context, nc *nats.Conn, sequence uint64) {
	request := &apiv1.GetInitiativeRequest{Workspace: benchWorkspace, Initiative: "missing", AtLeastSequence: sequence}
	_, _ = bus.Call(ctx, nc, query.GetInitiative, request)
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}

// appendAndSync returns the time for each record in ms.
func appendAndSync(path string, n int) ([]float64, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()

	const typicalCommitBytes = 250
	record := make([]byte, typicalCommitBytes)
	millis := make([]float64, n)
	for i := range n {
		start := time.Now()
		if _, err := f.Write(record); err != nil {
			return nil, err
		}
		if err := f.Sync(); err != nil {
			return nil, err
		}
		millis[i] = millisecondsSince(start)
	}

	return millis, nil
}

func measureConcurrentRate(
	send func(*commandv1.Command) (uint64, error), newCommand func() *commandv1.Command,
) (float64, error) {
	commandsByClient := make([][]*commandv1.Command, concurrentClients)
	for i := range commandsByClient {
		for range appendsPerClient {
			commandsByClient[i] = append(commandsByClient[i], newCommand())
		}
	}

	start := time.Now()
	err := inParallel(concurrentClients, concurrentClients, func(client int) error {
		for _, cmd := range commandsByClient[client] {
			if _, err := send(cmd); err != nil {
				return err
			}
		}
		return nil
	})

	return float64(concurrentClients*appendsPerClient) / time.Since(start).Seconds(), err
}
