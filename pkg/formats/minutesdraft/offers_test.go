package minutesdraft_test

import (
	"strings"
	"testing"

	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// offer is a suggested decision with all its pieces.
type offer struct {
	item     string
	pieces   []string
	isLikely bool
}

func offersIn(parsed *apiv1.ReadDocumentResponse) (offers []offer) {
	for _, unused := range parsed.Unused {
		switch {
		case unused.Suggestion != apiv1.Suggestion_SUGGESTION_DECISION:
		case unused.Continues:
			last := &offers[len(offers)-1]
			last.pieces = append(last.pieces, unused.Words)
		default:
			offers = append(offers, offer{unused.Item.GetValue(), []string{unused.Words}, unused.Likely})
		}
	}
	return offers
}

// take reads an offer as the client does once a person has said that it is a decision.
func take(chosen offer, from *apiv1.ReadDocumentResponse) *apiv1.GuessedDecision {
	request := &apiv1.ReadDocumentRequest{
		Text: strings.Join(chosen.pieces, "\n"), ReadAs: apiv1.Suggestion_SUGGESTION_DECISION,
	}
	for _, person := range from.People {
		request.Voters = append(request.Voters, person.Name)
	}

	parsed, err := minutesdraft.Answer(request)
	if err != nil {
		panic(err)
	}
	return parsed.Items[0].Decisions[0]
}

func chosenDecision(text string) *apiv1.GuessedDecision {
	return take(offer{pieces: []string{text}}, &apiv1.ReadDocumentResponse{})
}

func chosenPeople(t *testing.T, text string) *apiv1.ReadDocumentResponse {
	t.Helper()

	parsed, err := minutesdraft.Answer(&apiv1.ReadDocumentRequest{Text: text, ReadAs: apiv1.Suggestion_SUGGESTION_PEOPLE})
	if err != nil {
		t.Fatalf("read %q as people: %v", text, err)
	}
	return parsed
}

func TestChosenDecisionOffersItsUnlistedVoters(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"Favorevoli: Ada Riva, Leo Conti. Contrari: Ugo Neri.": "Leo Conti, Ugo Neri",
		"Favorevoli: Ada Riva. Contrari: nessuno.":             "",
		"Si decide una raccolta a favore di Emergency.":        "",
	} {
		parsed, err := minutesdraft.Answer(&apiv1.ReadDocumentRequest{
			Text: text, ReadAs: apiv1.Suggestion_SUGGESTION_DECISION, Voters: []string{"Ada Riva"},
		})
		if err != nil {
			t.Fatal(err)
		}

		var names []string
		for _, unused := range parsed.Unused {
			names = append(names, unused.Words)
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("people offered in %q = %q, want %q", text, got, want)
		}
	}
}
