package minutesdraft_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const opening = "Verbale del comitato del 9 giugno 2026\n"

func readText(t *testing.T, text string) *apiv1.ReadDocumentResponse {
	t.Helper()

	parsed, err := minutesdraft.Text(text)
	if err != nil {
		t.Fatalf("Text(%q): %v", text, err)
	}
	return parsed
}

// results returns the totals and outcomes that are read in the likely passages of a discussion.
func results(t *testing.T, discussion string) string {
	t.Helper()
	return formatResults(readText(t, opening+"\n1. Sala\n"+discussion))
}

// formatResults is like results, for a whole draft.
func formatResults(parsed *apiv1.ReadDocumentResponse) string {
	var all []string
	for _, offer := range offersIn(parsed) {
		if !offer.isLikely {
			continue
		}

		decision := take(offer, parsed)
		result := strings.ToLower(strings.TrimPrefix(decision.Outcome.String(), "OUTCOME_"))
		if tally := decision.Tally; tally != nil {
			result = fmt.Sprintf("%d-%d-%d %s", tally.For, tally.Against, tally.Abstain, result)
		}
		all = append(all, result)
	}
	return strings.Join(all, "; ")
}

func TestVote_HasAllItsTotalsOrNone(t *testing.T) {
	t.Parallel()

	for discussion, want := range map[string]string{
		"Si vota la tenda.\nFavorevoli: 3\nContrari: 8\nAstenuti: 2":                            "3-8-2 unspecified",
		"In favour: 2\nAgainst: 6\nAbstained: 1\nThe motion was lost.":                          "2-6-1 rejected",
		"For: 5\nAgainst: 7\nAbstentions: 1\nThe motion was lost.":                              "5-7-1 rejected",
		"Si vota la tenda.\nSì: 3\nNo: 8\nAstenuti: 2":                                          "3-8-2 unspecified",
		"The motion to sell the van failed, 4 in favor, 5 opposed.":                             "4-5-0 rejected",
		"Si vota la tenda.\n| Favorevoli | Astenuti | Contrari |\n|---|---|---|\n| 4 | 2 | 1 |": "4-1-2 unspecified",
		"Motion to buy a van.\nCarried 7-2-1.":                                                  "7-2-1 adopted",
		"Ada riferisce dei costi. Il comitato approva la spesa.":                                "adopted",
		"Si vota la tenda.\nSI 5 NO 3 AST. 1":                                                   "5-3-1 unspecified",
		"Decisione: SI 5 NO 3 AST. 1":                                                           "5-3-1 unspecified",
		"Si vota la tenda: 5 si, 3 no, 1 si astiene.":                                           "5-3-1 unspecified",
		"Presenti 9 favorevoli 5 contrari 3 astenuti 1":                                         "5-3-1 unspecified",
		"La tenda è approvata con 6 voti favorevoli.":                                           "adopted",
		"La tenda è approvata con due astenuti.":                                                "adopted",
		"Tenda: 5 favorevoli, 1 contrario.\nBilancio: 2 favorevoli, 4 contrari.":                "5-1-0 unspecified; 2-4-0 unspecified",
		"La tenda è approvata con 5 favorevoli e 1 contrario.\nÈ eletta Ada Riva.":              "5-1-0 adopted; adopted",
	} {
		if got := results(t, discussion); got != want {
			t.Errorf("%q: got %q, want %q", discussion, got, want)
		}
	}
}

func TestVote_OnSeveralLinesIsOnePassage(t *testing.T) {
	t.Parallel()

	for start, lines := range map[string][]string{
		"Minutes of the committee\nDate: 5 March 2026\n\n1. Van\nMotion to buy a van.": {
			"In favour: 2", "Against: 6", "Abstained: 1",
		},
		opening + "\n1. Furgone\nProposta di comprare un furgone.": {"Favorevoli: 2", "Contrari: 6", "Astenuti: 1"},
	} {
		for _, separator := range []string{"\n", "\n\n", "\n- ", "\n\n- ", "\n• "} {
			text := start + separator + strings.Join(lines, separator)
			parsed := readText(t, text)
			if got, want := formatResults(parsed), "2-6-1 unspecified"; got != want || len(offersIn(parsed)) != 1 {
				t.Errorf("%q: got %q and suggestions %v, want only %q", text, got, parsed.Unused, want)
			}
		}
	}
}

func TestVote_TakesNoTotalFromTheAttendance(t *testing.T) {
	t.Parallel()
	three := readText(t, opening+"Presenti: Ada Riva, Ugo Bassi, Leo Dini")
	voteWith := func(rest string) *apiv1.GuessedDecision {
		return take(offer{pieces: []string{"La tenda è approvata con 2 favorevoli e " + rest}}, three)
	}

	if got := voteWith("1 contrario.").Tally; !got.GetAbstainUnknown() {
		t.Errorf("got the totals %v, want unknown abstentions", got)
	}
	if got := voteWith("1 astenuto."); got.Tally != nil || got.PartialTally.Against != nil {
		t.Errorf("got %v, want unknown votes against", got)
	}
}

func TestMinutesFile_IsRefusedWithTheLineOfItsMistake(t *testing.T) {
	t.Parallel()

	_, err := minutesdraft.Read("a.yaml", []byte("format: tavolo-minutes/1\nsession:\n  title: 'L'orto'\n"))
	var got *decider.Refusal
	if !errors.As(err, &got) || got.Code != "draft/mistake-in-line" || got.Args["line"] != "3" {
		t.Errorf("got %v, want draft/mistake-in-line in line 3", err)
	}
}

func TestPeople_ComeOnlyFromAttendanceLists(t *testing.T) {
	t.Parallel()
	const oneAway = "- Ugo Bassi\n- Pia Conti, away\n"

	for text, want := range map[string]string{
		"Presenti: Ugo Bassi\n\nApologies\nName\tTown\nPia Conti\tLodi":          oneAway,
		"Presenti\tAssenti\nUgo Bassi\tPia Conti":                                oneAway,
		"Presenti: Ugo Bassi; assenti: Pia Conti.":                               oneAway,
		"\n1. Sala\nSe ne parla.\n\nPresenti\n- Ugo Bassi\nAssenti\n- Pia Conti": oneAway,
		"Presenti: Anna Rita Serra, Rita Serra, Medici Ivo":                      "- Anna Rita Serra\n- Rita Serra\n- Medici Ivo\n",
		"Presenti: Ada, Ugo Bassi, Leo (utente)":                                 "- Ada\n- Ugo Bassi\n- Leo, user\n",
		"Presenti: Ugo Bassi\nHa telefonato il presidente Leo Dini.":             "- Ugo Bassi\n",
		"Presenti: Ugo Bassi\n\n1. Gita\nAlla gita partecipano: Leo Dini":        "- Ugo Bassi\n",
	} {
		if got := formatDraft(&apiv1.ReadDocumentResponse{People: readText(t, opening+text).People}); got != want {
			t.Errorf("%q: got\n%swant\n%s", text, got, want)
		}
	}
}

func TestDay_IsFilledInOrOffered(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ name, text, want string }{
		{"a.txt", "Circolo Aurora\nProt. 8 del 30/06/2026\nRiunione del 9 giugno 2026", "2026-06-09 []"},
		{"a.txt", "Lodi, 30 giugno 2026\nIl 9 giugno 2026 si è riunito il circolo.", "2026-06-09 []"},
		{"a.txt", "Minutes of the meeting of 11-15-2026", "2026-11-15 []"},
		{"a.txt", "Circolo Aurora\nLodi, 30 giugno 2026", " [2026-06-30]"},
		{"a.txt", "Minutes of the meeting of 03/04/2026", " [2026-04-03 2026-03-04]"},
		{"a.txt", "Data: 30/06/2026\nRiunione del 9 giugno 2026", " [2026-06-30 2026-06-09]"},
		{"a.txt", "Circolo Aurora\nData: 30/06/2026", "2026-06-30 []"},
		{"a.txt", "slug: agm\ndate: 2026-08-26 12:03:03\nMinutes of 9 June 2026", "2026-06-09 []"},
		{"a.txt", "Circolo Aurora, fondato il 12 marzo 2019\nRiunione mensile\n9 giugno 2026", "2026-06-09 []"},
		{"a.txt", "Circolo Aurora - dal 12 marzo 2019\nDirettivo del 9 giugno 2026", " [2019-03-12 2026-06-09]"},
		{"a.txt", "Spring 2026\nMarch 19 Minutes", " [2026-03-19]"},
		{"a.txt", "Approved 4 July 2026\nPresent: Ada Riva\nMeeting of 6 June 2026", " [2026-07-04 2026-06-06]"},
		{"verbale20260619.txt", "Circolo Aurora", " [2026-06-19]"},
		{"verbale20260619.txt", "Circolo Aurora\nLodi, 19 giugno 2026", "2026-06-19 []"},
		{"2026-06-30-resoconto.txt", "Circolo Aurora", " [2026-06-30]"},
		{"verbale 2026-07-14.txt", "Riunione del 9 giugno 2026", " [2026-06-09 2026-07-14]"},
	} {
		parsed, err := minutesdraft.Read(c.name, []byte(c.text))
		if got := fmt.Sprint(parsed.GetDay().GetValue(), " ", parsed.GetDays()); err != nil || got != c.want {
			t.Errorf("%s with %q: got day and offers %q, %v; want %q", c.name, c.text, got, err, c.want)
		}
	}
}

func TestLongListsAreReadWhole(t *testing.T) {
	t.Parallel()
	const count = 3_000

	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("Ada Z%c%c%c", 'a'+i%26, 'a'+i/26%26, 'a'+i/676)
	}

	for form, text := range map[string]string{
		"table": "Nome\tPresente\n" + strings.Join(names, "\tsì\n") + "\tsì",
		"list":  opening + "Presenti: " + strings.Join(names, ", "),
	} {
		if got := len(readText(t, text).People); got != count {
			t.Errorf("%s: got %d people, want %d", form, got, count)
		}
	}
}
