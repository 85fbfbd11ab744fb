package lists

import (
	"math"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestFilteredFeedHearsOfAStrike(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, Endpoints)
	server.ServePeople("Un pulmino il sabato")
	server.Do(viewstest.Publish(true))
	server.Decide("d1", viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("u1", "user")},
		map[string]eventv1.Choice{"u1": viewstest.Yes})
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	server.Do(&commandv1.StrikeDecision{Workspace: "dsm", Decision: "csm:s1:d1", Reason: viewstest.Sealed("r")})
	viewstest.Call(server, query.ListGroupDecisions,
		&apiv1.ListGroupDecisionsRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq})

	for name, test := range map[string]struct {
		filter *feedv1.PublicFilter
		want   []uint64
	}{
		"its word":  {&feedv1.PublicFilter{Words: "pulmino"}, []uint64{server.Seq}},
		"its label": {&feedv1.PublicFilter{Label: "decided"}, []uint64{server.Seq}},
		// Otherwise a reader could try out what the struck decision said.
		"another word":  {&feedv1.PublicFilter{Words: "orto"}, []uint64{server.Seq}},
		"another group": {&feedv1.PublicFilter{Words: "pulmino", Initiative: "orto"}, nil},
	} {
		test.filter.Workspace = "dsm"
		found := viewstest.Call(server, query.FindEntries,
			&feedv1.FindEntriesRequest{Filter: test.filter, Limit: 10, UpToReleased: math.MaxInt32})
		viewstest.Equal(t, "entries for "+name, found.Sequences, test.want)
	}
}
