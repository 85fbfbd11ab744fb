package live_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	. "tavolo/tests/gatewaytest"
)

// clientCount is the number of concurrent clients.
const clientCount = 1000

// BenchmarkPatchOnEveryScreen measures the time from the notification of a change to its patch on every screen.
// The floor is a loop that writes one prepared frame to the same number of sockets. Both run together, because
// only their ratio is meaningful on a shared machine.
func BenchmarkPatchOnEveryScreen(b *testing.B) {
	b.Run("floor", func(b *testing.B) {
		var mu sync.Mutex
		var conns []*websocket.Conn

		floor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			conns = append(conns, conn)
		}))
		defer floor.Close()

		waitForAll := openScreens(b, "ws"+strings.TrimPrefix(floor.URL, "http"), "")
		for connected := false; !connected; time.Sleep(time.Millisecond) { // a handler may start after its client connects
			mu.Lock()
			connected = len(conns) == clientCount
			mu.Unlock()
		}

		for i := range b.N {
			message := fmt.Sprintf(`{"patch":{"workspace":"dsm","topic":%q,"sequence":"%d","data":%s}}`,
				SessionTopic, i, SessionPatch(fmt.Sprint(i), i))
			prepared, err := websocket.NewPreparedMessage(websocket.TextMessage, []byte(message))
			if err != nil {
				b.Fatal(err)
			}

			start := time.Now()
			for _, conn := range conns {
				if err := conn.WritePreparedMessage(prepared); err != nil {
					b.Fatal(err)
				}
			}

			waitForAll(start)
		}
	})

	b.Run("gateway", func(b *testing.B) {
		server := Start(b, pause(0))
		server.SetSession("0", 1)
		waitForAll := openScreens(
			b, "ws://"+server.Gateway.Addr()+"/v1/live", `{"subscribe":{"workspace":"dsm","topic":"session:orari:s"}}`,
		)
		waitForAll(time.Now()) // the snapshots
		b.ResetTimer()

		for i := range b.N {
			server.SetSession(fmt.Sprint(i+1), uint64(i+2))
			start := time.Now()
			server.Announce("dsm", "orari", uint64(i+2))
			waitForAll(start)
		}
	})
}

// openScreens connects the clients. waitForAll waits for one more message on each, and
// reports the 50th and 99th percentile of the time since start.
func openScreens(b *testing.B, url, subscription string) (waitForAll func(start time.Time)) {
	arrivals := make(chan time.Time, clientCount)
	for range clientCount {
		conn, response, err := websocket.DefaultDialer.DialContext(b.Context(), url, Header())
		if err != nil {
			b.Fatal(err)
		}

		_ = response.Body.Close()
		b.Cleanup(func() { _ = conn.Close() })

		if subscription != "" {
			if err := conn.WriteMessage(websocket.TextMessage, []byte(subscription)); err != nil {
				b.Fatal(err)
			}
		}

		go func() {
			for {
				if _, _, err := conn.ReadMessage(); err != nil {
					return
				}
				arrivals <- time.Now()
			}
		}()
	}

	var medians, tails []time.Duration
	b.Cleanup(func() {
		slices.Sort(medians)
		slices.Sort(tails)
		b.ReportMetric(float64(medians[len(medians)/2].Microseconds()), "p50-µs")
		b.ReportMetric(float64(tails[len(tails)/2].Microseconds()), "p99-µs")
	})

	return func(start time.Time) {
		delays := make([]time.Duration, clientCount)
		for i := range delays {
			delays[i] = (<-arrivals).Sub(start)
		}
		slices.Sort(delays)
		medians, tails = append(medians, delays[clientCount/2]), append(tails, delays[clientCount*99/100])
	}
}
