package live

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A document that reuses values of the previous one must equal one decoded
// from scratch, even after lines were added, removed, moved or duplicated.
func TestReusedDocumentValuesEqualFreshOnes(t *testing.T) {
	t.Parallel()

	people := rapid.SliceOfN(rapid.StringMatching("[a-e]"), 0, 5)
	meeting := rapid.Custom(func(t *rapid.T) *apiv1.SessionView {
		session := &apiv1.SessionView{Sequence: rapid.Uint64Range(0, 3).Draw(t, "sequence")}
		if rapid.Bool().Draw(t, "summary") {
			session.Session = &apiv1.SessionSummary{Id: "i:s", OpenedAt: &timestamppb.Timestamp{Seconds: 3600}}
		}

		for _, participant := range people.Draw(t, "seats") {
			session.Seats = append(session.Seats, &apiv1.ParticipantView{
				Participant: participant, Present: rapid.Bool().Draw(t, "present"),
			})
		}

		for i := range rapid.IntRange(0, 2).Draw(t, "items") {
			decision := &apiv1.DecisionView{Id: "i:s:d", Sequence: session.Sequence}
			for _, participant := range people.Draw(t, "ballots") {
				decision.Ballots = append(decision.Ballots, &eventv1.BallotCast{
					Participant: participant, Choice: eventv1.Choice(rapid.IntRange(0, 3).Draw(t, "choice")),
				})
			}
			item := &apiv1.ItemView{Id: fmt.Sprint("i:", i), Decisions: []*apiv1.DecisionView{decision}}
			session.Items = append(session.Items, item)
		}

		return session
	})

	rapid.Check(t, func(t *rapid.T) {
		before, after := meeting.Draw(t, "before"), meeting.Draw(t, "after")
		if proto.Equal(before, after) {
			return
		}

		reused, fresh, err := valueAfter(before, after)
		if err != nil {
			t.Fatal(err)
		}

		before.Sequence, after.Sequence = 0, 0
		if diff := cmp.Diff(fresh, reused); diff != "" && !sameButForSequences(before, after) {
			t.Errorf("values based on the previous document (-want +got):\n%s", diff)
		}
	})
}

// sameButForSequences reports whether two sessions have the same content. If
// so, the topic keeps the previous one with its sequences.
func sameButForSequences(a, b *apiv1.SessionView) bool {
	for _, s := range []*apiv1.SessionView{a, b} {
		for _, i := range s.Items {
			for _, d := range i.Decisions {
				d.Sequence = 0
			}
		}
	}

	return proto.Equal(a, b)
}

// BenchmarkChange measures the gateway's work for one more ballot among many voters, from the response of the
// views to the shared frame.
func BenchmarkChange(b *testing.B) {
	for _, voters := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint(voters), func(b *testing.B) {
			view := func(voted int) *apiv1.SessionView {
				decision := &apiv1.DecisionView{Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}
				session := &apiv1.SessionView{
					Session: &apiv1.SessionSummary{Id: "orari:s"},
					Items:   []*apiv1.ItemView{{Id: "orari:i", Decisions: []*apiv1.DecisionView{decision}}}, Sequence: uint64(voted),
				}

				for i := range voters {
					participant := fmt.Sprintf("p-%08x", i)
					session.Seats = append(session.Seats, &apiv1.ParticipantView{
						Participant: participant, Name: fmt.Sprint("Persona ", i), Present: true,
					})
					decision.Electors = append(decision.Electors, &eventv1.Elector{
						Participant: participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
					})
					if i < voted {
						decision.Ballots = append(decision.Ballots, &eventv1.BallotCast{
							Participant: participant, Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED,
						})
					}
				}

				return session
			}

			before, err := newQueryResult(view(voters/2), nil)
			if err != nil {
				b.Fatal(err)
			}

			response := view(voters/2 + 1)
			var patch []byte
			for b.Loop() {
				after, err := newQueryResult(response, before)
				if err != nil {
					b.Fatal(err)
				}
				if patch, err = before.patchTo(after, true); err != nil {
					b.Fatal(err)
				}
			}

			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/float64(voters), "µs/voter")
			b.ReportMetric(float64(len(patch)), "bytes")
		})
	}
}

// valueAfter returns the decoded JSON of after twice: based on before, and from scratch.
func valueAfter(before, after proto.Message) (reused, fresh map[string]any, err error) {
	from, err := newQueryResult(before, nil)
	if err != nil {
		return nil, nil, err
	}

	to, err := newQueryResult(after, from)
	if err != nil {
		return nil, nil, err
	}

	whole, err := newQueryResult(after, nil)
	return to.jsonValue, whole.jsonValue, err
}
