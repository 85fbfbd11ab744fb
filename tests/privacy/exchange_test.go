package privacy

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The test of docs/rules/promises.md. Two servers start from copies of one data folder and hold the same meeting, except
// that two people exchange their secrets. A reader without the right to these secrets must get the same from both.
// exchangerecord_test.go holds the meeting, and exchangeread_test.go reads everything.

var exchangeSeeds = flag.Int("exchanges", 0, "exchange secrets in so many further records, with every kind of reader")

// secrets has what each person of the meeting would keep to themselves, by their position.
type secrets struct {
	sides         []string
	openBallots   []eventv1.Choice
	secretBallots []eventv1.Choice
	answers       []string
	// speaker is the position of the person who proposes the item and speaks.
	speaker int
}

// The two people who exchange their secrets have these positions. The third keeps theirs.
const firstPerson, secondPerson, thirdPerson = 0, 1, 2

// drawSecrets returns secrets in which the two people differ. A single family member keeps the totals by side from
// being published, because an exchange would change them.
func drawSecrets(seed uint64, people int) secrets {
	const yes, no = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST
	random := rand.New(rand.NewPCG(seed, 0))
	drawn := secrets{
		sides:       []string{"user", "professional", "family", "user", "professional"},
		openBallots: []eventv1.Choice{no, yes}, secretBallots: []eventv1.Choice{yes, no}, answers: []string{"1", "2"},
	}

	for len(drawn.sides) < people {
		drawn.sides = append(drawn.sides, []string{"user", "professional"}[random.IntN(2)])
	}
	for len(drawn.answers) < people {
		drawn.openBallots = append(drawn.openBallots, []eventv1.Choice{yes, yes, no}[random.IntN(3)])
		drawn.secretBallots = append(drawn.secretBallots, []eventv1.Choice{yes, no}[random.IntN(2)])
		drawn.answers = append(drawn.answers, []string{"1", "1", "2"}[random.IntN(3)])
	}

	return drawn
}

func exchanged[T any](values []T) []T {
	values = slices.Clone(values)
	values[firstPerson], values[secondPerson] = values[secondPerson], values[firstPerson]
	return values
}

// exchanges has the columns of the table that a meeting exchanges. Secret ballots and answers are exchanged in each,
// because no reader may learn them.
var exchanges = []struct {
	column   string
	exchange func(*secrets)
	speaker  int
	// usualReaders are tested in every run. The table's other readers without the right are tested with -exchanges.
	usualReaders []string
}{
	{sideColumn, exchangeSides, firstPerson, []string{notifiedReader}},
	{sideColumn, exchangeSides, thirdPerson, nil},
	{openBallotColumn, exchangeOpenBallots, firstPerson, []string{"evaluator", "association", "figures token", "evaluating token"}},
	{secretBallotColumn, func(*secrets) {}, firstPerson, []string{"administrator", "facilitating token"}},
}

func exchangeSides(s *secrets)       { s.sides = exchanged(s.sides) }
func exchangeOpenBallots(s *secrets) { s.openBallots = exchanged(s.openBallots) }

func TestExchangedSecretsChangeNothingForReaders(t *testing.T) {
	t.Parallel()

	table, group := readPromises(t), prepareGroup(t)
	t.Run("corrected ballots", func(t *testing.T) {
		t.Parallel()
		group.compareCorrectedBallots(t)
	})
	t.Run("what follows a decision", func(t *testing.T) {
		t.Parallel()
		group.compareSequels(t)
	})
	for seed := range uint64(1 + *exchangeSeeds) {
		for _, promise := range exchanges {
			readers := table.readersWithoutRight(promise.column, promise.speaker == thirdPerson)
			if *exchangeSeeds == 0 {
				readers = slices.DeleteFunc(readers, func(r string) bool { return !slices.Contains(promise.usualReaders, r) })
			}
			if len(readers) == 0 {
				continue
			}

			t.Run(fmt.Sprint(promise.column, " ", seed), func(t *testing.T) {
				t.Parallel()

				original := drawSecrets(seed, len(group.people))
				original.speaker = promise.speaker
				other := original
				other.secretBallots, other.answers = exchanged(other.secretBallots), exchanged(other.answers)
				promise.exchange(&other)

				first, second := group.holdMeeting(t, original), group.holdMeeting(t, other)
				if !slices.Equal(original.sides, other.sides) || !slices.Equal(original.openBallots, other.openBallots) {
					if first.openVote() == second.openVote() {
						t.Fatal("the operator reads the same open vote in both records, want the exchange to show")
					}
				}

				for _, reader := range readers {
					expectSameReading(t, reader, first.readAll(reader), second.readAll(reader))
				}
				expectSameNotices(t, readers, first, second)

				first.closeMeeting()
				second.closeMeeting()
				for _, reader := range readers {
					if slices.Contains([]string{"public", "association", "feeds token"}, reader) {
						expectSameReading(t, reader+" after the close", first.readAll(reader), second.readAll(reader))
					}
				}
			})
		}
	}
}

func expectSameReading(t *testing.T, reader string, first, second map[string]string) {
	t.Helper()

	answered := 0
	for _, source := range slices.Sorted(maps.Keys(first)) {
		if strings.HasPrefix(first[source], statusOK) {
			answered++
		}
		if got, want := withoutRandomParts(second[source], first[source], maskShortParts); got != want {
			got, want = firstDifference(got, want)
			t.Errorf("%s, %s:\nafter the exchange %q\nwant, as before it %q", reader, source, got, want)
		}
	}

	if t.Logf("%s: %d requests, %d answered", reader, len(first), answered); answered == 0 {
		t.Errorf("%s: every request was refused, want something to compare", reader)
	}
}

func firstDifference(a, b string) (string, string) {
	const around = 120
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}

	return a[max(0, at-around):min(len(a), at+around)], b[max(0, at-around):min(len(b), at+around)]
}
