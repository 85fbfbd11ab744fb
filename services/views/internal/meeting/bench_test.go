package meeting

import (
	"context"
	"fmt"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

// BenchmarkSession reads a session with a thousand decisions, as every client does after every change.
func BenchmarkSession(b *testing.B) {
	server := viewstest.Meeting(b)
	electors := []*eventv1.Elector{viewstest.Voter("u1", ""), viewstest.Voter("u2", ""), viewstest.Voter("p1", "")}
	for i := range 1000 {
		server.Decide(fmt.Sprint("d", i), viewstest.Majority(), electors, nil)
	}

	req := &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: server.Seq}
	benchmarkSession(b.Context(), b, server, req)
}

func benchmarkSession(ctx context.Context, b *testing.B, server *viewstest.Server, req *apiv1.GetSessionRequest) {
	handle := store.AtSequence(server.Store, getSession)
	for waiting := true; waiting; { // projecting a large meeting takes a while
		_, err := handle(ctx, req)
		waiting = decider.CodeOf(err) == projection.CodeNotYet
	}

	for b.Loop() {
		if _, err := handle(ctx, req); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkRoom reads a session while many people vote, as every client does after every change.
func BenchmarkRoom(b *testing.B) {
	for _, voters := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint(voters), func(b *testing.B) {
			server := viewstest.LargeMeeting(b, voters, features...)
			req := &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: server.Seq, WithoutLists: true}
			for name, callerSeq := range map[string]uint64{"whole": 0, "seats-known": server.Seq} {
				b.Run(name, func(b *testing.B) {
					benchmarkSession(bus.WithKnownSequence(b.Context(), callerSeq), b, server, req)
					b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/float64(voters), "µs/voter")
				})
			}
		})
	}
}

// BenchmarkSessionWithAge reads a meeting with five decisions, in a group that has had four requests and four tasks at
// each earlier monthly meeting. Those of the last meeting are still open.
func BenchmarkSessionWithAge(b *testing.B) {
	for _, years := range []int{3, 30} {
		b.Run(fmt.Sprint(years, "-years"), func(b *testing.B) {
			server, last := viewstest.Meeting(b), 12*years
			server.ServePeople("words")
			for n := 1; n < last; n++ {
				for i := range 4 {
					request := fmt.Sprintf("%s:d%d", sessionID(n), i)
					server.Do(ask(request), takeTask(n, request))
					if n < last-1 {
						server.Do(report(request, n, stepNo), &commandv1.EndTask{
							Workspace: "dsm", Initiative: "csm", Number: uint32(4*n + i - 3), End: eventv1.TaskEnd_TASK_END_DONE,
						})
					}
				}
				beginMeeting(server, n+1)
			}
			for i := range 5 {
				server.Do(ask(fmt.Sprintf("%s:d%d", sessionID(last), i)))
			}

			b.ReportAllocs()
			req := &apiv1.GetSessionRequest{Workspace: "dsm", Session: sessionID(last), AtLeastSequence: server.Seq}
			benchmarkSession(audience.ForMembers(b.Context(), audience.Everywhere), b, server, req)
		})
	}
}
