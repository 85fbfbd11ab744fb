package views

import (
	"context"
	"fmt"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/projection"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// BenchmarkSession reads a session with a thousand decisions, as every client does after every change.
func BenchmarkSession(b *testing.B) {
	h := crowded(b, 1000)
	q := &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: h.seq}
	b.ResetTimer()

	for b.Loop() {
		if _, err := h.views.getSession(context.Background(), q); err != nil {
			b.Fatal(err)
		}
	}
}

// crowded is a test server with many closed decisions in one session, each with three voters.
func crowded(t testing.TB, decisions int) *house {
	h := gathered(t)
	rule := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}, Base: eventv1.Base_BASE_CAST}}
	var electors []*eventv1.Elector
	var ballots []*eventv1.BallotCast

	for _, who := range []string{"u1", "u2", "p1"} {
		electors = append(electors, &eventv1.Elector{Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
		ballots = append(ballots, &eventv1.BallotCast{Participant: who, Choice: eventv1.Choice_CHOICE_FOR})
	}

	for i := range decisions {
		d := fmt.Sprintf("csm:s1:d%d", i)
		h.do(
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d, Item: "csm:i1"},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d, Charter: rule},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d, Electors: electors},
			&commandv1.CastBallots{Workspace: "dsm", Decision: d, Ballots: ballots},
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d},
		)
	}

	h.session()
	return h
}

// BenchmarkRoom reads a session while many people vote, as every client does after every change.
func BenchmarkRoom(b *testing.B) {
	for _, voters := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint(voters), func(b *testing.B) {
			h := assembly(b, voters)
			q := &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: h.seq, WithoutLists: true}

			// Projecting a large meeting takes a while.
			for decider.CodeOf(h.views.readyIn(context.Background(), "dsm", h.seq, false)) == projection.CodeNotYet {
			}

			for name, known := range map[string]uint64{"whole": 0, "seats-known": h.seq} {
				b.Run(name, func(b *testing.B) {
					for b.Loop() {
						if _, err := h.views.getSession(bus.WithKnownSequence(b.Context(), known), q); err != nil {
							b.Fatal(err)
						}
					}
					b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/float64(voters), "µs/voter")
				})
			}
		})
	}
}

// assembly is a test server with many people in a meeting. One vote is closed, and half of them have voted in
// another.
func assembly(t testing.TB, voters int) *house {
	h := newHouse(t)
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
	seats := &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	var electors []*eventv1.Elector
	var ballots []*eventv1.BallotCast

	for i := range voters {
		who := fmt.Sprintf("p-%08x", i*2654435761%(1<<32))
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: who, Constituency: []string{"user", "family", "professional"}[i%3]})
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: who})
		electors = append(electors, &eventv1.Elector{Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
		ballots = append(ballots, &eventv1.BallotCast{Participant: who, Choice: eventv1.Choice_CHOICE_FOR})
	}

	h.do(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"}, enrol, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"}, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}}, seats, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"})
	rule := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}, Base: eventv1.Base_BASE_CAST}}
	for i, d := range []string{"csm:s1:d1", "csm:s1:d2"} {
		h.do(&commandv1.PoseDecision{Workspace: "dsm", Decision: d, Item: "csm:i1"}, &commandv1.WriteCharter{Workspace: "dsm", Decision: d, Charter: rule},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d, Electors: electors}, &commandv1.CastBallots{Workspace: "dsm", Decision: d, Ballots: ballots[:voters/(i+1)]})
		if i == 0 {
			h.do(&commandv1.CloseVoting{Workspace: "dsm", Decision: d})
		}
	}

	return h
}
