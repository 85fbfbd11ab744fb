package audience

import (
	"testing"

	"tavolo/internal/privacy/markedtext"
	"tavolo/pkg/domain/aggregate"
)

func TestOutsidersGetNoPlaceWithWebAddress(t *testing.T) {
	t.Parallel()

	source := Source{Kind: aggregate.Session, Field: "place"}
	for place, isShown := range map[string]bool{
		"Sala blu": true, "V.le Roma 3/b, Osp.Civile/pad. 2": true,
		"https://meet.example/a?pwd=1": false, "Codice 4711 (Http://meet.example)": false,
		"meet.example.org/abc, codice 4711": false, "www.example.org 4711": false,
		"meet.example.cloud/abc": false, "EXAMPLE.ORG/J/1": false,
	} {
		want := ""
		if isShown {
			want = place
		}
		if got := (Audience{}).ShowOutside(markedtext.Plain(place), source, markedtext.NewNames(nil)); got != want {
			t.Errorf("ShowOutside(%q) = %q, want %q", place, got, want)
		}
	}
}

func TestPassagesAndOptionsLoseTitles(t *testing.T) {
	t.Parallel()

	members := markedtext.NewNames([]markedtext.Person{{ID: "luca", Name: "Luca Di Maio"}})
	for source, want := range map[Source]string{
		{Kind: aggregate.JointDocument, Field: "text"}:        "Le chiavi a […]",
		{Kind: aggregate.Decision, Field: "title", Option: 2}: "Le chiavi a candidate 2",
	} {
		shown := Audience{}.ShowOutside(markedtext.Plain("Le chiavi al dott. Di Maio"), source, members)
		if got := FinishPassage(shown); got != want {
			t.Errorf("%s: got %q, want %q", source.Kind, got, want)
		}
	}
}
