package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	appendsEach = 600 // per round, for the floor and for one client
	appendsMany = 40  // per round and client, for many clients
	latencies   = 300 // per round: commands that are timed until the view shows them
)

const clients = 64

// benchAppend measures how many commands are acknowledged and synced per second, from one client and from many, and
// how soon the view shows a command.
func benchAppend(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	h, err := p.Start(ctx, filepath.Join(dir, "append"), progress, queryServices...)
	if err != nil {
		return nil, err
	}

	nc, err := h.Dial(bus.Operator)
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}

	send := func(c *commandv1.Command) (uint64, error) {
		c.Id = uuid.Must(uuid.NewV7()).String()
		r := &commandv1.Receipt{}
		err := bus.Request(ctx, nc, "cmd.bench", &commandv1.CommandBatch{Commands: []*commandv1.Command{c}}, r)
		return r.Sequence, err
	}

	figures, err := measureAppends(ctx, dir, rounds, nc, send)
	return figures, errors.Join(err, h.Close())
}

func measureAppends(
	ctx context.Context, dir string, rounds int, nc *nats.Conn, send func(*commandv1.Command) (uint64, error),
) ([]Figure, error) {
	if _, err := send(&commandv1.Command{Of: &commandv1.Command_FoundWorkspace{
		FoundWorkspace: &commandv1.FoundWorkspace{Workspace: "bench"},
	}}); err != nil {
		return nil, err
	}

	if _, err := send(&commandv1.Command{Of: &commandv1.Command_OpenInitiative{
		OpenInitiative: &commandv1.OpenInitiative{Workspace: "bench", Initiative: "i"},
	}}); err != nil {
		return nil, err
	}

	n := 0
	next := func() *commandv1.Command {
		n++
		return &commandv1.Command{Of: &commandv1.Command_PrepareSession{
			PrepareSession: &commandv1.PrepareSession{
				Workspace: "bench", Session: "i:s" + strconv.Itoa(n), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
				StartsAt: timestamppb.Now(),
			},
		}}
	}

	var floorRate, oneRate, manyRate, floorLatency, seenP50, seenP99, libraries []float64
	for round := range rounds {
		took, err := appendAndSync(filepath.Join(dir, "floor"), appendsEach)
		if err != nil {
			return nil, err
		}

		floorRate, floorLatency = append(floorRate, float64(len(took))/sum(took)*1000), append(floorLatency, median(took))

		start := time.Now()
		for range appendsEach {
			if _, err := send(next()); err != nil {
				return nil, err
			}
		}

		oneRate = append(oneRate, float64(appendsEach)/time.Since(start).Seconds())

		rate, err := manyClients(send, next)
		if err != nil {
			return nil, err
		}

		manyRate = append(manyRate, rate)

		var seen []float64
		for range latencies {
			c := next()
			start := time.Now()

			seq, err := send(c)
			if err != nil {
				return nil, err
			}

			ask := &apiv1.GetInitiativeRequest{Workspace: "bench", Initiative: "missing", AtLeastSequence: seq}
			// The initiative does not exist, so the views refuse the query. They do so only after they have read the
			// sequence, and the refusal itself costs next to nothing.
			_ = bus.Request(ctx, nc, "query.get_initiative", ask, &apiv1.InitiativeView{})
			seen = append(seen, float64(time.Since(start).Microseconds())/1000)
		}

		seenP50, seenP99 = append(seenP50, median(seen)), append(seenP99, percentile(seen, 0.99))

		if took, err = appendAndInsert(ctx, filepath.Join(dir, fmt.Sprint("libraries-", round)), latencies); err != nil {
			return nil, err
		}

		libraries = append(libraries, median(took))
	}

	return []Figure{
		pair(
			"commands acknowledged and synced, one client", "/s", ">= 0.9 of the floor", "floor: append and fsync of a file",
			floorRate, oneRate,
		),
		pair(
			fmt.Sprintf("commands acknowledged and synced, %d clients", clients), "/s", ">= 3 x the floor", "", floorRate,
			manyRate,
		),
		pair(
			"command to visible in the view, p50", "ms", "<= 2 x the floor",
			fmt.Sprintf(
				"floor: append and fsync; on a disk of any speed it is about that and %.1f ms",
				max(0, median(seenP50)-median(floorLatency)),
			),
			floorLatency, seenP50,
		),
		pair("command to visible in the view, p99", "ms", "< 2 ms", "", floorLatency, seenP99),
		pair(
			"the libraries alone: commit to row, p50", "ms", "", "append to the log, read it, insert it; no command or query",
			floorLatency, libraries,
		),
	}, nil
}

func sum(x []float64) (s float64) {
	for _, v := range x {
		s += v
	}
	return s
}

// appendAndSync appends n records of a commit's size to a file, syncs each, and returns how long each took, in ms.
func appendAndSync(name string, n int) ([]float64, error) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()

	record := make([]byte, 250)
	took := make([]float64, n)
	for i := range n {
		start := time.Now()
		if _, err := f.Write(record); err != nil {
			return nil, err
		}
		if err := f.Sync(); err != nil {
			return nil, err
		}
		took[i] = float64(time.Since(start).Nanoseconds()) / 1e6
	}

	return took, nil
}

func manyClients(send func(*commandv1.Command) (uint64, error), next func() *commandv1.Command) (float64, error) {
	var mu sync.Mutex
	var failed error
	commands := make([][]*commandv1.Command, clients)
	for i := range commands {
		for range appendsMany {
			commands[i] = append(commands[i], next())
		}
	}

	var wg sync.WaitGroup
	start := time.Now()

	for _, mine := range commands {
		wg.Go(func() {
			for _, c := range mine {
				if _, err := send(c); err != nil {
					mu.Lock()
					failed = err
					mu.Unlock()
				}
			}
		})
	}

	wg.Wait()
	return float64(clients*appendsMany) / time.Since(start).Seconds(), failed
}
