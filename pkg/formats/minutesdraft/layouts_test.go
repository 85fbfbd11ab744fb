package minutesdraft_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The layouts are those of real minutes. Names and texts are invented.

func TestPeople_InAlignedLists(t *testing.T) {
	t.Parallel()
	const oneAway = "- Ugo Bassi\n- Leo Dini\n- Pia Conti, away\n"

	for name, text := range map[string]string{
		"label in the first row":    "Presenti: ...... Ugo Bassi\tCircolo Aurora\nLeo Dini (LD) Circolo Aurora\n\nAssenti:\tPia Conti",
		"no heading over names":     "\tPresente\tAssente\nUgo Bassi\tX\t\nLeo Dini\tin videoconferenza\t\nPia Conti\t\tX",
		"descriptions after colons": "Present: Ugo Bassi: Parks and Gardens; Leo Dini: Library\nAbsent: Pia Conti",
		"loose Markdown list":       "## Roll call\n### Officers Present\n- Ugo Bassi\n\n- Leo Dini\n### Officers Absent\n- Pia Conti",
	} {
		if got := formatDraft(&apiv1.ReadDocumentResponse{People: readText(t, opening+text).People}); got != oneAway {
			t.Errorf("%s: got\n%swant\n%s", name, got, oneAway)
		}
	}
}

func TestPeople_InParagraphsOfOneCellStayApart(t *testing.T) {
	t.Parallel()
	const want = "- Ugo Bassi\n- Leo Dini\n- Pia Conti, away\n- Ivo Sala, away\n"

	wordCell := func(lines ...string) string { return "<w:tc>" + wordText(lines...) + "</w:tc>" }
	wordRow := func(cells ...string) string { return "<w:tr>" + strings.Join(cells, "") + "</w:tr>" }
	openRow := func(left, right string) string {
		const cell = "<l:table-cell><t:p>%s</t:p></l:table-cell>"
		return fmt.Sprintf("<l:table-row>"+cell+cell+"</l:table-row>", left, right)
	}

	for name, file := range map[string][]byte{
		"Word, labels above": docx(t, "<w:tbl>"+wordRow(wordCell("Present"), wordCell("Apologies"))+
			wordRow(wordCell("Ugo Bassi", "Leo Dini"), wordCell("Pia Conti", "", "Ivo Sala"))+"</w:tbl>"),
		"Word, labels within": docx(t, "<w:tbl>"+
			wordRow(wordCell("Presenti:", "Ugo Bassi", "Leo Dini"), wordCell("Assenti:", "Pia Conti", "Ivo Sala"))+"</w:tbl>"),
		"OpenDocument": odt(t, "<l:table>"+openRow("Presenti", "Assenti")+
			openRow("Ugo Bassi</t:p><t:p>Leo Dini", "Pia Conti<t:line-break/>Ivo Sala")+"</l:table>"),
	} {
		parsed, err := minutesdraft.Read("x", file)
		if got := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.GetPeople()}); err != nil || got != want {
			t.Errorf("%s: got\n%s%v; want\n%s", name, got, err, want)
		}
	}
}

func TestPeople_InTheRestOfABrokenListAreSuggested(t *testing.T) {
	t.Parallel()
	const rest = "(IS), Lia Tosco (LT), Ada Riva (AR), Mia Neri (MN)"

	parsed := readText(t, opening+"Attendees: Ugo Bassi (UB), Leo Dini (LD), Pia Conti (PC), Eva Lago (EL), Ivo Sala\n"+rest)
	isRest := func(unused *apiv1.UnusedText) bool {
		return unused.Words == rest && unused.Suggestion == apiv1.Suggestion_SUGGESTION_PEOPLE
	}
	if !slices.ContainsFunc(parsed.Unused, isRest) {
		t.Errorf("got suggestions %v, want %q as people", parsed.Unused, rest)
	}
}

func TestResolutionsFollowTheirVerb(t *testing.T) {
	t.Parallel()

	discussion := "Il comitato all'unanimità\n\nDELIBERA\n1) di approvare il conto allegato al presente verbale;\n" +
		"2) di rinviare la gita."
	if got, want := results(t, discussion), "adopted; no_decision"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAbstentionsAreUnknownUnlessStated(t *testing.T) {
	t.Parallel()

	for discussion, want := range map[string]bool{
		"La tenda è approvata con 2 favorevoli e 1 contrario.":                 true,
		"La tenda è approvata con 2 favorevoli e nessun contrario.":            true,
		"La tenda è approvata con 2 favorevoli, 0 contrari e nessun astenuto.": false,
		"Ugo moved to buy a tent. Leo seconded. Motion carried 2-0.":           true,
	} {
		if got := chosenDecision(discussion).Tally; got.GetFor() != 2 || got.AbstainUnknown != want {
			t.Errorf("%q: got %v, want 2 in favour and abstain_unknown %t", discussion, got, want)
		}
	}
}

func TestIncompleteTotalsAreOffered(t *testing.T) {
	t.Parallel()

	got := chosenDecision("La tenda è approvata con 17 favorevoli e un astenuto.")
	if partial := got.PartialTally; got.Tally != nil || partial.GetFor() != 17 || partial.Against != nil {
		t.Errorf("got %v, want no tally, 17 in favour and unknown votes against", got)
	}
}

func TestSuggestionsSayWhatTheyMayBe(t *testing.T) {
	t.Parallel()

	parsed := readText(t, opening+"Presenti:\tUgo Bassi\tLeo Dini\n\n## Conti\nLa cassa ha 300 euro.\n"+
		"Il Circolo ha scelto il giallo.\nFine.\n## Decisioni prese\n- Tende nuove in sala\n- Chiavi a chi apre")

	got := map[string]string{}
	for _, unused := range parsed.Unused {
		got[unused.Words] = strings.TrimPrefix(unused.Suggestion.String(), "SUGGESTION_")
	}
	want := map[string]string{
		"Ugo Bassi (Leo Dini)":            "PEOPLE",
		"La cassa ha 300 euro.":           "UNSPECIFIED",
		"Il Circolo ha scelto il giallo.": "DECISION",
		"Tende nuove in sala":             "DECISION",
		"Chiavi a chi apre":               "DECISION",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("suggestions (-want +got):\n%s", diff)
	}
}
