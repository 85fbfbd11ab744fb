package questionnaire_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// groupOfTwo has a member who shows her side, and one who may hide hers.
func groupOfTwo(secondShows bool) *initiative.State {
	group := &initiative.State{}
	for i, id := range []string{"first", "second"} {
		initiative.Evolve(group, decider.Fact{Event: eventv1.NewEvent(nil, &eventv1.ParticipantEnrolled{Participant: id})})
		group.RecordConsent(id, person.Consent{Code: initiative.CapacityBesideName, Given: i == 0 || secondShows})
	}
	return group
}

func closedBySides(breakdown eventv1.Breakdown, people map[string]int) *questionnaire.State {
	state := withFollowUp(one, &eventv1.QuestionnaireOpened{Breakdown: breakdown})
	state.ClosesAt = time.Date(2026, time.March, 1, 0, 0, 0, 0, time.UTC)

	var submissions []questionnaire.SealedAnswers
	for _, side := range slices.Sorted(maps.Keys(people)) {
		sixth := people[side] / 6
		submissions = append(submissions, sideAnswers{2 * sixth, sixth, 3 * sixth}.submissions(side, 0)...)
	}
	state.Closing = &eventv1.QuestionnaireClosed{Answered: 12, Results: state.Release(state.AnonymizeAnswers(submissions, everyone))}
	return state
}

func TestWithoutSides_ResultsDependOnNoHiddenSide(t *testing.T) {
	t.Parallel()

	for _, breakdown := range []eventv1.Breakdown{totalFirst, constituenciesOnly} {
		mixed := closedBySides(breakdown, map[string]int{"user": 6, "professional": 6})
		for _, side := range []string{"user", "professional", ""} {
			want := firstOnly(closedBySides(breakdown, map[string]int{side: 12}).WithoutSides(groupOfTwo(false)))
			if d := cmp.Diff(want, firstOnly(mixed.WithoutSides(groupOfTwo(false))), protocmp.Transform()); d != "" {
				t.Errorf("%v (-all %q +mixed):\n%s", breakdown, side, d)
			}
		}

		if got := mixed.WithoutSides(groupOfTwo(true)).Results()[0].Constituencies; len(got) != 2 {
			t.Errorf("%v: got %v where all show their side, want both sides", breakdown, got)
		}

		changed := groupOfTwo(true)
		changed.RecordSide("second", person.Side{Source: person.Source{At: mixed.ClosesAt.Add(time.Hour)}})
		if got := firstOnly(mixed.WithoutSides(changed)); len(got) > 0 && got[0].Constituencies != nil {
			t.Errorf("%v: got %v, which counts a side that is no longer shown", breakdown, got)
		}
	}
}

func firstOnly(state *questionnaire.State) []*eventv1.QuestionResult {
	results := state.Results()
	return results[:min(1, len(results))]
}
