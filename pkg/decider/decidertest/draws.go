package decidertest

import (
	"os"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

const (
	drawsPerRound = 100 // rapid's default, unless -rapid.checks is set
	maxRounds     = 300
)

// Draws checks a property in rounds of 100 random cases. It runs at least the given number of rounds and continues
// until uncovered returns "", which means that the cases so far have covered everything required. Rare cases thus do
// not need a large fixed number of rounds. uncovered may be nil. The environment variable TAVOLO_DRAWS raises the
// number of cases for long searches.
func Draws(t *testing.T, rounds int, property func(*rapid.T), uncovered func() string) {
	t.Helper()
	if n, err := strconv.Atoi(os.Getenv("TAVOLO_DRAWS")); err == nil {
		rounds = max(rounds, n/drawsPerRound)
	}
	if uncovered == nil {
		uncovered = func() string { return "" }
	}

	for n := 0; n < rounds || (n < maxRounds && uncovered() != ""); n++ {
		rapid.Check(t, property)
	}

	if gap := uncovered(); gap != "" {
		t.Errorf("the random cases do not cover enough: %s", gap)
	}
}

// Few checks a property with n random cases instead of rapid's 100, for properties whose cases are large. With the
// environment variable TAVOLO_DRAWS it draws as many as Draws does.
func Few(t *testing.T, n int, property func(*rapid.T)) {
	t.Helper()

	if os.Getenv("TAVOLO_DRAWS") != "" {
		Draws(t, 1, property, nil)
		return
	}

	// rapid's number of cases is a global flag, so this property returns at once after n cases. After a failure it runs
	// every call, because rapid repeats and shrinks the failing case.
	casesStarted, casesPassed := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		if casesStarted == n && casesPassed == n {
			return
		}
		casesStarted++
		property(t)
		if !t.Failed() {
			casesPassed++
		}
	})
}
