package minutesdraft_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestAttendance_IsOfferedWholeIfAnyLineIsUnclear(t *testing.T) {
	t.Parallel()

	for text, want := range map[string][]string{
		"Presenti: Ada Riva, Leo Dini, la Caposala\nAssenti: Pia Conti": {
			"PRESENT Ada Riva, Leo Dini, la Caposala", "ABSENT Pia Conti",
		},
		"Presenti: Ada Riva, Leo Dini e l'infermiera": {"PRESENT Ada Riva, Leo Dini e l'infermiera"},
		"Presenti:\n- Ada Riva\n- due operatori del centro\n- Leo Dini": {
			"PRESENT Ada Riva", "UNSPECIFIED due operatori del centro", "UNSPECIFIED Leo Dini",
		},
		"Presenti: Ada Riva, Leo Dini\nUna tirocinante del CSM": {
			"PRESENT Ada Riva, Leo Dini", "UNSPECIFIED Una tirocinante del CSM",
		},
		"Docenti: Ada Riva, Leo Dini\nSono presenti inoltre: Pia Conti": {"UNSPECIFIED Docenti: Ada Riva, Leo Dini", "PRESENT Pia Conti"},
		"Presenti: Ada Riva, Leo Dini\n\nSi collega da casa Pia Conti.": {
			"PRESENT Ada Riva, Leo Dini", "UNSPECIFIED Si collega da casa Pia Conti.",
		},
		"Presiede Pia Conti.\nPresenti: Ada Riva, Leo Dini":                              {"UNSPECIFIED Presiede Pia Conti.", "PRESENT Ada Riva, Leo Dini"},
		"C'eravamo io, Ada, Leo e Pia.":                                                  {"UNSPECIFIED C'eravamo io, Ada, Leo e Pia."},
		"Inizio ore 10\tFine ore 11\nPresenti\tAssenti\nAda Riva, la Caposala\tLeo Dini": {"ABSENT Leo Dini", "PRESENT Ada Riva, la Caposala"},
		"Presenti: Ada Riva, Leo Dini\nPia Conti si collega da casa.": {
			"PRESENT Ada Riva, Leo Dini", "UNSPECIFIED Pia Conti si collega da casa.",
		},
		"Docenti: Riva, Dini\nSono altresì presenti: Pia Conti":     {"UNSPECIFIED Docenti: Riva, Dini", "PRESENT Pia Conti"},
		"Presenti (3): Ada Riva, Leo Dini":                          {"PRESENT Ada Riva, Leo Dini"},
		"Presenti: 12 persone.\nPresenti: Ada Riva, Leo Dini":       {"UNSPECIFIED Presenti: 12 persone.", "PRESENT Ada Riva, Leo Dini"},
		"Sono presenti Ada Riva e Leo Dini.\nPer delega: Pia Conti": {"PRESENT Ada Riva e Leo Dini.", "PROXY Pia Conti"},
		"Presenti\tAssenti giustificati\nAlderman Reed\tEva Neri\nUgo Bassi\tLia Tosco": {
			"EXCUSED Eva Neri", "PRESENT Alderman Reed", "EXCUSED Lia Tosco", "PRESENT Ugo Bassi",
		},
		"Nome\tRuolo\tPresente\nAda Riva\tutente\tsì\nLeo Dini\t\tno\n\nPresenti anche: due uditori del quartiere.": {
			"PRESENT Ada Riva (utente)", "ABSENT Leo Dini", "PRESENT due uditori del quartiere.",
		},
	} {
		parsed := readText(t, opening+text+"\n\nSi comincia a parlare delle feste che il circolo vuole fare durante la prossima estate.")

		var got []string
		for _, unused := range parsed.Unused {
			if unused.Suggestion == apiv1.Suggestion_SUGGESTION_PEOPLE {
				got = append(got, strings.TrimPrefix(unused.ListedAs.String(), "LISTED_AS_")+" "+unused.Words)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || len(parsed.People) > 0 || parsed.Present > 0 {
			t.Errorf("%q: got %d people of %d filled in, want none; offers (-want +got):\n%s",
				text, len(parsed.People), parsed.Present, diff)
		}
	}
}

func TestAttendance_InTwoHalvesOfATableIsRead(t *testing.T) {
	t.Parallel()

	const intro = "All'appello dei componenti del comitato, fatto dalla presidente in apertura dei lavori, risultano:\n"
	const rows = "1\tRiva Ada\tX\t\t3\tConti Pia\t\tX\t\n2\tDini Leo\tX\t\t\t\t\t\t"

	for _, half := range []string{"N.\tCognome e nome\tPres.\tAss.\t", "N.\tConsigliere\tP\tA\t"} {
		parsed := readText(t, opening+intro+half+half+"\n"+rows)
		got := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.People})
		if want := "- Riva Ada\n- Conti Pia, away\n- Dini Leo\n"; got != want {
			t.Errorf("%q: got %q and suggestions %v, want %q", half, got, parsed.Unused, want)
		}
	}
}

func TestAttendance_EndsBeforeTheSentenceAboutTheChair(t *testing.T) {
	t.Parallel()
	const want = "- Ada Riva, chair\n- Leo Dini\n- Ugo Serra, away\n"

	for _, chair := range []string{".\nPresiede Ada Riva, e scrive Leo Dini.", "\nPresiede Ada Riva"} {
		parsed := readText(t, opening+"Presenti: Ada Riva, Leo Dini.\nAssenti: Ugo Serra"+chair)
		if got := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.People}); got != want {
			t.Errorf("%q: got %q and suggestions %v, want %q", chair, got, parsed.Unused, want)
		}
	}
}

func TestHeadCount_IsFilledInOnlyIfItCountsEveryone(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]uint32{
		"Sono presenti 27 soci.":                              27,
		"Presenti 2 soci: Ada Riva, Leo Dini":                 0,
		"Sono presenti 16 soci.\nSono presenti 11 familiari.": 0,
		"Sono presenti 16 soci (in sala) e 11 familiari.":     0,
	} {
		if got := readText(t, opening+text).Present; got != want {
			t.Errorf("%q: got %d present, want %d", text, got, want)
		}
	}
}

func TestArrival_IsOfferedAndLeavesTheListFilledIn(t *testing.T) {
	t.Parallel()

	parsed := readText(t, opening+"Presenti: Ada Riva, Leo Dini\n\n1. Gita\nAlle 16 entra Olga Fonte.\nArriva anche Leo Dini.")
	if got, want := formatAttendance(parsed), "Ada Riva; Leo Dini; ?Alle 16 entra Olga Fonte."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
