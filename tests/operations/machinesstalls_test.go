package operations

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	viewquery "tavolo/pkg/bus/call/query"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// What the test prints to explain a long wait.

// positionsInterval is how often a wait prints the positions.
const positionsInterval = 5 * time.Second

// logPositions tells views that lag behind the log from views that are current and still do not answer.
func (s *site) logPositions(nc *nats.Conn, waited time.Duration) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Second)
	defer cancel()

	views := "the views do not respond"
	if progress, err := bus.Call(ctx, nc, viewquery.Progress, &apiv1.StandingRequest{}); err == nil {
		for _, standing := range progress.Standings {
			if standing.Workspace == DSM {
				views = fmt.Sprint("the views are at ", standing.Sequence, " ", standing.Unverified)
			}
		}
	}
	s.t.Logf("after %.0f s: %s; %s", waited.Seconds(), strings.TrimSpace(views), describeLog(ctx, nc))
}

func describeLog(ctx context.Context, nc *nats.Conn) string {
	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		return err.Error()
	}
	stream, err := js.Stream(ctx, eventlog.Stream(DSM))
	if err != nil || stream.CachedInfo().Cluster == nil {
		return fmt.Sprint("the log's leader does not respond: ", err)
	}

	info := stream.CachedInfo()
	text := fmt.Sprintf("the log is at %d on %s", info.State.LastSeq, info.Cluster.Leader)
	for _, replica := range info.Cluster.Replicas {
		text += fmt.Sprintf(", %s lags by %d", replica.Name, replica.Lag)
	}
	return text
}

var ownFunction = regexp.MustCompile(`(?m)^tavolo/(?:\S+/)?(\S+)\(`)

// logGoroutines ends the process of the views, and counts its goroutines by their innermost functions of Tavolo.
func (s *site) logGoroutines() {
	single := s.single
	start := len(single.output.String())
	single.signal(syscall.SIGQUIT)
	single.running.Wait()

	output := single.output.Take()
	_, _ = single.output.Write([]byte(output[:start])) // for showLogs

	counts := map[string]int{}
	for stack := range strings.SplitSeq(output[start:], "\n\n") {
		var functions []string
		for _, match := range ownFunction.FindAllStringSubmatch(stack, 5) {
			functions = append(functions, match[1])
		}
		counts[strings.Join(functions, " < ")]++
	}
	for _, functions := range slices.Sorted(maps.Keys(counts)) {
		s.t.Logf("%4d goroutines: %s", counts[functions], functions)
	}
}
