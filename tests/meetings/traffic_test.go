package meetings

import (
	"io"
	"testing"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/pkg/testkit/longrun"
	. "tavolo/tests/systemtest"
)

// What one participant does sends less than a kilobyte to each other phone, however many participants there are and
// however long the record is.
func TestGestureSendsUnderOneKilobytePerPhone(t *testing.T) {
	t.Parallel()

	server, err := benchhost.Program{Version: Version}.Start(t.Context(), t.TempDir(), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})

	// A list of these people, or of their contributions, would already exceed the limit.
	medium := bench.MeetingSizes[len(bench.MeetingSizes)-1]
	medium.Name, medium.People, medium.Contributions = "60 people, 200 contributions", 60, 200

	for i, g := range longrun.Choose([]bench.MeetingSize{medium}, bench.MeetingSizes) {
		costs, err := bench.MeasureActions(t.Context(), server, i, g)
		if err != nil {
			t.Fatalf("measure %s: %v", g.Name, err)
		}
		for _, c := range costs {
			if c.Bytes >= c.Limit() {
				t.Errorf("%s: %s costs %d bytes, want fewer than %d", g.Name, c.Action, c.Bytes, c.Limit())
			}
		}
	}
}
