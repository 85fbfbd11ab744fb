package personroles

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func users(mostly, sometimes, never int) (rows []*apiv1.PersonRoles) {
	add := func(n int, counts *apiv1.PersonRoles) {
		for range n {
			row := proto.CloneOf(counts)
			row.Participant = fmt.Sprint(len(rows))
			rows = append(rows, row)
		}
	}
	add(mostly, &apiv1.PersonRoles{Decisive: 3, Missed: 2, Other: 4})
	add(sometimes, &apiv1.PersonRoles{Decisive: 2, Consultative: 1, Missed: 1})
	add(never, &apiv1.PersonRoles{Consultative: 1, None: 3})
	add(1, &apiv1.PersonRoles{Other: 2, Missed: 2})
	return rows
}

func describe(s *apiv1.Spread) string {
	if s.Users == nil {
		return "withheld"
	}
	return fmt.Sprintf("%d-%d of %d, never %d-%d",
		s.MostlyDecisive.AtLeast, s.MostlyDecisive.AtMost, s.GetUsers(), s.NeverDecisive.AtLeast, s.NeverDecisive.AtMost)
}

func TestSpreadTurnsSmallNumbersIntoLimits(t *testing.T) {
	t.Parallel()

	for people, want := range map[[3]int]string{
		{6, 5, 9}:  "6-6 of 20, never 9-9",
		{6, 1, 13}: "6-6 of 20, never 10-14",
		{12, 0, 0}: "8-12 of 12, never 0-4",
		{0, 0, 12}: "0-4 of 12, never 8-12",
		{6, 0, 5}:  "6-6 of 11, never 0-5",
		{8, 0, 0}:  "5-8 of 8, never 0-3",
		{0, 0, 5}:  "0-2 of 5, never 3-5",
		{3, 0, 3}:  "0-3 of 6, never 0-6",
		{4, 0, 0}:  "withheld",
	} {
		if got := describe(Spread(users(people[0], people[1], people[2]), 5)); got != want {
			t.Errorf("spread of %v = %s, want %s", people, got, want)
		}
	}
}

func TestSpreadAddsUpAPersonsYears(t *testing.T) {
	t.Parallel()

	rows := users(5, 0, 0)
	rows = append(rows, &apiv1.PersonRoles{Participant: "0", None: 4}, &apiv1.PersonRoles{Participant: "1", Missed: 4},
		&apiv1.PersonRoles{Participant: "2", Missed: 1})
	if got, want := describe(Spread(rows, 3)), "0-2 of 5, never 0-2"; got != want {
		t.Errorf("spread = %s, want %s", got, want)
	}
}

// A reader who knows the rule must not be able to work out a count below the threshold, or below half of a few people.
func TestNoSpreadRevealsASmallCount(t *testing.T) {
	t.Parallel()

	const threshold, most = 5, 24
	candidates := map[string][][3]int{}
	for mostly := range most {
		for sometimes := range most - mostly {
			for never := range most - mostly - sometimes {
				spread := Spread(users(mostly, sometimes, never), threshold)
				if spread.Users == nil {
					continue
				}

				for count, limits := range map[*int]*apiv1.PeopleCount{&mostly: spread.MostlyDecisive, &never: spread.NeverDecisive} {
					if *count < int(limits.AtLeast) || *count > int(limits.AtMost) {
						t.Fatalf("%d, %d and %d people are shown as %s", mostly, sometimes, never, describe(spread))
					}
				}
				candidates[describe(spread)] = append(candidates[describe(spread)], [3]int{mostly, sometimes, never})
			}
		}
	}

	for shown, possible := range candidates {
		for cell := range 3 {
			values := map[int]bool{}
			for _, counts := range possible {
				values[counts[cell]] = true
			}
			people := possible[0][0] + possible[0][1] + possible[0][2]
			if open := min(threshold, (people+1)/2); possible[0][cell] < open && len(values) < open {
				t.Errorf("%q leaves only %v for count %d", shown, values, cell)
			}
		}
	}
}
