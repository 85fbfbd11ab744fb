package decidertest

import (
	"os"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

const (
	casesPerRound = 100 // random cases per call of rapid.Check: the library's default, unless -rapid.checks is set
	maxRounds     = 300
)

// Draws runs a property-based test on randomly drawn cases, for at least minRounds rounds of 100 cases. The environment
// variable TAVOLO_DRAWS can raise the minimum number of cases.
//
// The optional function missingCoverage describes the situations that no case has hit yet, or returns "" if there are
// none. Draws adds rounds until nothing is missing, and fails the test if maxRounds are not enough.
func Draws(t *testing.T, minRounds int, property func(*rapid.T), missingCoverage func() string) {
	t.Helper()
	if minCases, err := strconv.Atoi(os.Getenv("TAVOLO_DRAWS")); err == nil {
		minRounds = max(minRounds, minCases/casesPerRound)
	}
	if missingCoverage == nil {
		missingCoverage = func() string { return "" }
	}

	needsExtraRound := func(round int) bool { return round < maxRounds && missingCoverage() != "" }
	for round := 0; round < minRounds || needsExtraRound(round); round++ {
		rapid.Check(t, property)
	}

	if missing := missingCoverage(); missing != "" {
		t.Errorf("the generated cases never covered these situations: %s", missing)
	}
}

// Few checks a property with only n random cases instead of rapid's default of 100, for properties whose cases are
// expensive. If the environment variable TAVOLO_DRAWS is set, it behaves like Draws.
func Few(t *testing.T, n int, property func(*rapid.T)) {
	t.Helper()

	if os.Getenv("TAVOLO_DRAWS") != "" {
		const minRounds = 1
		Draws(t, minRounds, property, nil)
		return
	}

	// rapid's number of cases is a global flag, so this test cannot lower it. Instead, the calls after n passing cases
	// do nothing. After a failure every call runs, because rapid must repeat and shrink the failing case.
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
