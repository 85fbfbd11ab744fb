package audience_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestTodaysConsentDecidesWhoHasANumber(t *testing.T) {
	const research = initiative.Research

	for name, test := range map[string]struct {
		facts facts
		want  []string
	}{
		"no one has an entry":             {nil, nil},
		"one agrees":                      {facts{agrees("allows", research)}, []string{"allows"}},
		"one agrees, and one refuses":     {facts{agrees("allows", research), refuses("no-name", research)}, []string{"allows"}},
		"one takes her consent back":      {facts{agrees("allows", research), refuses("allows", research)}, nil},
		"one has yet to be asked":         {facts{notAsked("allows", research)}, nil},
		"one agreed, and was erased":      {facts{agrees("allows", research), erased("allows")}, nil},
		"a no under the first seat":       {facts{refuses("first", research), agrees("second", research)}, nil},
		"a no under the second seat":      {facts{agrees("first", research), refuses("second", research)}, nil},
		"no answer under the second seat": {facts{agrees("first", research), notAsked("second", research)}, []string{"first", "second"}},
	} {
		got := slices.Sorted(maps.Keys(audience.ResearchNumbers(withTwoSeats(test.facts))))
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

// Evaluators keep numbers in their own data, so every later version must give these.
func TestNumbersIgnoreOrderAndNeverChange(t *testing.T) {
	ada, bea := &eventv1.ParticipantEnrolled{Participant: "ada"}, &eventv1.ParticipantEnrolled{Participant: "bea"}
	for _, joined := range []facts{{ada, bea}, {bea, ada}, {bea, erased("allows"), ada}} {
		if got := audience.Numbers(newGroup(joined...)); got["ada"] != 2845 || got["bea"] != 9755 {
			t.Errorf("numbers after %v = %v, want 2845 for Ada and 9755 for Bea", joined, got)
		}
	}
}

func TestNewcomersTakeNoOnesNumber(t *testing.T) {
	group := &initiative.State{}
	var earlier map[string]uint32
	for _, size := range []int{300, 10_000} {
		for len(group.Members) < size {
			group.Members = append(group.Members, initiative.Member{Participant: fmt.Sprint("p", len(group.Members))})
		}

		numbers := audience.Numbers(group)
		if distinct := slices.Compact(slices.Sorted(maps.Values(numbers))); len(distinct) != size {
			t.Errorf("%d people have %d numbers, want one each", size, len(distinct))
		}
		for participant, number := range earlier {
			if numbers[participant] != number {
				t.Errorf("%s has the number %d, want still %d", participant, numbers[participant], number)
			}
		}
		earlier = numbers
	}
}
