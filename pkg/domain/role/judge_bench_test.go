package role_test

import (
	"fmt"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// BenchmarkJudge judges a vote with many people. Clients see the close of a vote only after that.
func BenchmarkJudge(b *testing.B) {
	for _, voters := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint(voters), func(b *testing.B) {
			s, d := &session.State{}, &decision.State{Phase: decision.Closed, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Ballots: map[string]decision.Ballot{}, Charter: &eventv1.Charter{
				Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Quorum: &eventv1.Quorum{Count: uint32(voters / 2)}}}}
			for i := range voters {
				who, side := fmt.Sprintf("p-%08x", i), []string{role.User, role.Family, "professional"}[i%3]
				s.Seats = append(s.Seats, session.Seat{Participant: who, Constituency: side})
				d.Electors = append(d.Electors, &eventv1.Elector{Participant: who, Constituency: side, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
				d.Ballots[who] = decision.Ballot{Choice: eventv1.Choice(1 + i%2), Seq: uint64(i + 1)}
			}

			b.ResetTimer()
			for b.Loop() {
				role.Judge(role.NewCase(d, nil, s, time.Time{}))
			}

			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/float64(voters), "µs/voter")
		})
	}
}
