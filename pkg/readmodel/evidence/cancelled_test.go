package evidence_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Evaluators see a cancelled vote as a finding, but no figure includes it.
func TestACancelledVoteIsAFindingAndInNoFigure(t *testing.T) {
	t.Parallel()

	d := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d1"})
	for i, fact := range []*eventv1.Event{
		decidertest.At(decidertest.Now, &eventv1.DecisionPosed{Item: "csm:i1"}),
		decidertest.At(decidertest.Now, &eventv1.VotingOpened{Electors: []*eventv1.Elector{{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}}}),
		decidertest.At(decidertest.Now, &eventv1.VotingCancelled{Reason: &eventv1.Sealed{}}),
	} {
		d.Evolve(decider.Fact{Seq: uint64(i + 1), Event: fact})
	}

	r := evidencetest.NewRecord("dsm", decidertest.Now.AddDate(0, 1, 0), []*aggregate.Aggregate{d})
	if len(r.Decisions) != 0 {
		t.Errorf("got %d decisions, want none", len(r.Decisions))
	}

	stored, err := evidence.ReadPart(evidence.OfUndecided(d).Append(nil))
	if err != nil {
		t.Fatal(err)
	}

	want := []evidence.Finding{{Code: evidence.VoteCancelled, Decisions: []string{"csm:s1:d1"}, Item: "csm:i1", Initiative: "csm", At: decidertest.Now, Evidence: []uint64{2, 3}}}
	for name, reading := range map[string]*evidence.Reading{"of the record": r.Reading(nil), "of what is stored": evidence.Assemble([]evidence.Part{stored})} {
		if diff := decidertest.Differ(want, reading.Findings(decidertest.Now.AddDate(0, 0, -1), decidertest.Now.AddDate(0, 0, 1), r.AsOf)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// Striking a vote drops all of its ballots, but evaluators still see that it took place, even if the question is
// posed again under the same id.
func TestAVoteThatIsStruckIsAFinding(t *testing.T) {
	t.Parallel()

	voter := []*eventv1.Elector{{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}}
	posed, opened, struck := &eventv1.DecisionPosed{Item: "csm:i1"}, &eventv1.VotingOpened{Electors: voter}, &eventv1.DecisionStruck{Reason: &eventv1.Sealed{}}
	closed := &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_REJECTED}
	for name, c := range map[string]struct {
		facts []proto.Message
		by    eventv1.Capacity
		want  []uint64
	}{
		"while it was open":                  {facts: []proto.Message{posed, opened, struck}, want: []uint64{2, 3}},
		"once its result was known":          {facts: []proto.Message{posed, opened, closed, struck}, want: []uint64{2, 4}},
		"and begun again":                    {facts: []proto.Message{posed, opened, struck, posed}, want: []uint64{2, 3}},
		"and decided again":                  {facts: []proto.Message{posed, opened, struck, posed, opened, closed}, want: []uint64{2, 3}},
		"when nobody was asked":              {facts: []proto.Message{posed, struck}},
		"of a file that leaves it out again": {facts: []proto.Message{posed, opened, closed, struck}, by: eventv1.Capacity_CAPACITY_IMPORT},
	} {
		d := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d1"})
		for i, fact := range c.facts {
			d.Evolve(decider.Fact{Seq: uint64(i + 1), Actor: &eventv1.Actor{Capacity: c.by}, Event: decidertest.At(decidertest.Now, fact)})
		}

		r := evidencetest.NewRecord("dsm", decidertest.Now.AddDate(0, 1, 0), []*aggregate.Aggregate{d})
		var got []uint64
		for _, f := range r.Findings(nil, decidertest.Now.AddDate(0, 0, -1), decidertest.Now.AddDate(0, 0, 1)) {
			if f.Code == evidence.VoteCancelled {
				got = append(got, f.Evidence...)
			}
		}

		if !slices.Equal(got, c.want) {
			t.Errorf("a vote struck %s: found %v, want %v", name, got, c.want)
		}
	}
}

func TestFindings_ReportVotesClosedEarly(t *testing.T) {
	t.Parallel()

	closes := decidertest.Now.Add(time.Hour)
	for name, c := range map[string]struct {
		closed time.Time
		want   int
	}{"before the announced time": {decidertest.Now, 1}, "at the announced time": {closes, 0}} {
		d := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d1"})
		voter := []*eventv1.Elector{{
			Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		}}

		for i, fact := range []*eventv1.Event{
			decidertest.At(decidertest.Now, &eventv1.DecisionPosed{Item: "csm:i1"}),
			decidertest.At(decidertest.Now, &eventv1.VotingOpened{Electors: voter, ClosesAt: timestamppb.New(closes)}),
			decidertest.At(c.closed, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_REJECTED}),
		} {
			d.Evolve(decider.Fact{Seq: uint64(i + 1), Event: fact})
		}

		r := evidencetest.NewRecord("dsm", closes.AddDate(0, 1, 0), []*aggregate.Aggregate{d})
		found := 0
		for _, f := range r.Reading(nil).Findings(decidertest.Now.AddDate(0, 0, -1), closes.AddDate(0, 0, 1), r.AsOf) {
			if f.Code == evidence.ClosedEarly {
				found++
			}
		}

		if found != c.want {
			t.Errorf("closed %s: %d findings, want %d", name, found, c.want)
		}
	}
}
