package minutesdraft_test

import (
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// checkMarkedLines reads a text, and checks that exactly the lines that end in " <" are suggested as one kind.
func checkMarkedLines(t *testing.T, text string, kind apiv1.Suggestion) {
	t.Helper()

	var got, want []int
	for i, line := range strings.Split(text, "\n") {
		if strings.HasSuffix(line, " <") {
			want = append(want, i+1)
		}
	}
	for _, unused := range readText(t, strings.ReplaceAll(text, " <", "")).Unused {
		if unused.Suggestion == kind {
			got = append(got, int(unused.Line))
		}
	}

	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("%q: got suggestions in the lines %v, want %v", text, got, want)
	}
}

func TestSuggestions_CoverAllOfADecisionAndNoMore(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"3. Conclusioni e prossimi passi\nD1 Pulizia del magazzino <\nD2 Turni del bar <\n4. Calendario\nFesta di fine anno",
		"## Summary of key outcomes\n### Garden\n- a new gate <\n## Dates\n- the spring fair",
		"2. Outcomes\n1. A new gate <\n2. Some blue paint <\n3. A longer hose <",
		"Topic\tOutcome\nGarden\tnew gate <\nKitchen\t\n\nThe fair went well.",
		"It was resolved: a) to mend the roof <\nb) to paint the hall <\n\nc) to thank the cook <\n\nThe fair went well.",
		"The hall is cold.\n\n(ii) That the clerk find a plumber. <",
		"The roof was referred to the works committee. <\nThe cook referred to the menu.",
		"Kettle -- yes! <\nA radio? <\nNo, too loud. <\nNo news of the fair.",
		"Should we paint the hall?\nOnly the door. <\nWe are cool with that. <\nAnn is now an officer! <",
		"Per la gita va bene sabato. <\nIl mare era mosso.\nCompreremo due tende. <\nAda sarà la referente. <",
		"Everyone endorses the plan. <\nAnn won the seat. <\nTom won't come to the second fair.",
	} {
		checkMarkedLines(t, "Minutes of the committee\n\n"+text, apiv1.Suggestion_SUGGESTION_DECISION)
	}
}

func TestSuggestions_CoverThePeopleWhoAreNotFilledIn(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"---\nattendees:\n  - Ann Reed <\n  - Tom Hale <\n---\nThe fair went well.",
		"Minutes\n\nTrustees\n- Ann van der Berg <\n- Tom <\n\nThe fair went well.",
		"Minutes\n\nPresent: Ann Reed, Tom Hale <\n\nObservers: Eve, Joe <",
		"Minutes\n\nRoll call\n- Ann Reed <\n- eve Moss <\n- Tom Hale <",
		"Minutes\n\nPresent\nAnn Reed, Tom Hale and <\nP Moss\tClerk J H Cole <",
		"Minutes\n\nPresent: Cllr A Reed, Cllr I Hale <",
		"Minutes\n\nPresent: Ann Reed, Tom Hale, Ann Reed <",
	} {
		checkMarkedLines(t, text, apiv1.Suggestion_SUGGESTION_PEOPLE)
	}
}
