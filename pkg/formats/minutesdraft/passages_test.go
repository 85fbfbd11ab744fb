package minutesdraft_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestPassage_IsOfferedOnceAndNeverFilledIn(t *testing.T) {
	t.Parallel()
	const presentLine = "Presenti: Ada Riva, Leo Dini, Pia Conti"

	for _, c := range []struct {
		name, body string
		want       []string
	}{
		{
			name: "a plain decision",
			body: wordText("Punto 1: Gita", "Si decide all'unanimità di andare al lago."),
			want: []string{"Gita > Si decide all'unanimità di andare al lago. [agreed] adopted"},
		},
		{
			name: "a vote among options",
			body: wordText("Punto 1: Gita", "Si vota: 5 per il mare, 2 per la montagna."),
			want: []string{"Gita > Si vota: 5 per il mare, 2 per la montagna. [counted] unspecified"},
		},
		{
			name: "dissent in the next sentence",
			body: wordText("Punto 1: Gita", "Si decide di andare al lago. Dini è contrario."),
			want: []string{"Gita > Si decide di andare al lago. Dini è contrario. [counted] adopted"},
		},
		{
			name: "everyone but one in favour",
			body: wordText("Punto 1: Gita", "Si decide di andare al lago. Favorevoli tutti tranne Dini."),
			want: []string{"Gita > Si decide di andare al lago. Favorevoli tutti tranne Dini. [counted] unspecified"},
		},
		{
			name: "a vote and its result in one cell",
			body: wordTable("Argomento | Decisione", "Pranzo | Votazione: 4 lasagne, 2 risotto. Si fanno le lasagne."),
			want: []string{"Pranzo > Votazione: 4 lasagne, 2 risotto. Si fanno le lasagne. [counted] unspecified"},
		},
		{
			name: "a vote against in the next sentence",
			body: wordText("Punto 1: Bar", "Si decide di aprire il bar. Dini vota contro."),
			want: []string{"Bar > Si decide di aprire il bar. Dini vota contro. [counted] adopted"},
		},
		{
			name: "nearly everyone in favour",
			body: wordText("Punto 1: Orto", "Si decide di fare l'orto. Quasi tutti favorevoli."),
			want: []string{"Orto > Si decide di fare l'orto. Quasi tutti favorevoli. [counted] unspecified"},
		},
		{
			name: "an agreement with an exception",
			body: wordText("Punto 1: Gita", "Si decide di andare al lago. Tutti d'accordo tranne Dini."),
			want: []string{"Gita > Si decide di andare al lago. Tutti d'accordo tranne Dini. [counted] unspecified"},
		},
		{
			name: "a request where a title would be",
			body: wordText("1. Si chiede al Comune una pensilina"),
			want: []string{"Si chiede al Comune una pensilina > Si chiede al Comune una pensilina [unspecified] unspecified"},
		},
		{
			name: "totals below their headings",
			body: wordText("Punto 1: Tenda", "Si vota la tenda.") + wordTable("Favorevoli | Contrari | Astenuti", "2 | 1 | 0") +
				wordText("La proposta è approvata."),
			want: []string{
				"Tenda > Si vota la tenda. Favorevoli: 2 Contrari: 1 Astenuti: 0 La proposta è approvata. [counted 2-1-0] adopted",
			},
		},
		{
			name: "totals beside their labels",
			body: wordText("Punto 1: Tenda", "Ada propone una tenda.") + wordTable("Favorevoli | 1", "Contrari | 2"),
			want: []string{"Tenda > Ada propone una tenda. Favorevoli: 1 Contrari: 2 [counted 1-2-0] unspecified"},
		},
		{
			name: "a vote in each row",
			body: wordTable("Proposta | Favorevoli | Contrari | Esito",
				"Tenda nuova | 2 | 1 | Approvata", "Gita al lago | 0 | 3 | Respinta"),
			want: []string{
				"Tenda nuova > Tenda nuova. Favorevoli: 2 Contrari: 1 Approvata [counted 2-1-0] adopted",
				"Gita al lago > Gita al lago. Favorevoli: 0 Contrari: 3 Respinta [counted 0-3-0] rejected",
			},
		},
		{
			name: "a ballot in each row",
			body: wordText("Punto 1: Tenda", "Si vota la tenda.") +
				wordTable("Nome | Voto", "Ada Riva | favorevole", "Leo Dini | contrario", "Pia Conti | favorevole"),
			want: []string{
				"Tenda > Si vota la tenda. Favorevoli: Ada Riva, Pia Conti; Contrari: Leo Dini [named Ada:+ Leo:- Pia:+] unspecified",
			},
		},
		{
			name: "a row with a topic, a discussion and a decision",
			body: wordTable("Giornalino | Mancano i fondi. | Si decide di uscire ogni due mesi."),
			want: []string{"Giornalino > Si decide di uscire ogni due mesi. [unspecified] adopted"},
		},
		{
			name: "a column of decisions in any words",
			body: wordTable("N. | Argomento | Discussione | Decisione", "1 | Giornalino | Mancano i fondi. | Due numeri all'anno",
				"2 | Orto | Piove. | "),
			want: []string{"Giornalino > Due numeri all'anno [unspecified] unspecified"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			parsed, err := minutesdraft.Read("verbale.docx", docx(t, wordText("Verbale del 9 giugno 2026", presentLine)+c.body))
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, offer := range offersIn(parsed) {
				got = append(got, offer.item+" > "+formatDecision(take(offer, parsed), parsed.People))
				if !offer.isLikely {
					t.Errorf("got %q among the weak suggestions", offer.pieces)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("offers (-want +got):\n%s", diff)
			}
			if filled := formatDraft(&apiv1.ReadDocumentResponse{Items: parsed.Items}); strings.Contains(filled, ">") {
				t.Errorf("got a decision filled in:\n%s", filled)
			}
			if len(parsed.People) != 3 {
				t.Errorf("got people %v and suggestions %v, want the three who are present", parsed.People, parsed.Unused)
			}
		})
	}
}

func TestSheetOfDecisions_IsOfferedLikeATableInAText(t *testing.T) {
	t.Parallel()

	parsed, err := minutesdraft.Read("a.csv", []byte("Argomento;Decisione\nGiornalino;Due numeri\nOrto;Si decide di seminare.\n"))
	const want = "* Giornalino\n* Orto\n? Giornalino > Due numeri [unspecified] unspecified\n" +
		"? Orto > Si decide di seminare. [unspecified] adopted\n"
	if err != nil || formatDraft(parsed) != want {
		t.Errorf("got %v, %v; want\n%s", parsed, err, want)
	}
}

func TestLoomioVoteWithoutVoter_LeavesTheTotalsUnknown(t *testing.T) {
	t.Parallel()

	parsed, err := minutesdraft.Read("a.csv", []byte("poll\nid,title\n1,Tenda\nvotes\nvoter_name,agree,disagree\nAda Riva,1,\n,,1\n"))
	if want := "> Tenda [counted] unspecified"; err != nil || !strings.Contains(formatDraft(parsed), want) {
		t.Errorf("got %v, %v; want %s", parsed, err, want)
	}
}

func TestChosenDecision_ReadsItsOutcomeOrDoubtsIt(t *testing.T) {
	t.Parallel()

	for words, want := range map[string]string{
		"Si decide di comprare la tenda.":                     "adopted",
		"Si decide di non comprare la tenda.":                 "adopted",
		"Il comitato non approva la tenda.":                   "rejected",
		"La consulta esprime parere contrario.":               "rejected",
		"Si decide di rinviare la scelta.":                    "no_decision",
		"Non si è deciso nulla.":                              "no_decision",
		"La tenda, quella blu.":                               "unspecified",
		"Si decide di respingere la richiesta.":               "doubted",
		"Si approva il bilancio e si respinge la proposta.":   "doubted",
		"Non si approva né si respinge la proposta.":          "doubted",
		"La tenda non è approvata, mancando il numero legale": "doubted",
		"Non è approvata all'unanimità ma a maggioranza.":     "doubted",
	} {
		decision := chosenDecision(words)
		got := strings.ToLower(strings.TrimPrefix(decision.Outcome.String(), "OUTCOME_"))
		if len(decision.Doubts) > 0 && got == "unspecified" {
			got = "doubted"
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", words, got, want)
		}
	}
}

func TestChosenDecision_WithUnreadVotesIsNoAgreement(t *testing.T) {
	t.Parallel()

	for _, words := range []string{
		"Si vota: 5 per il mare, 2 per la montagna.",
		"Si approva il volantino, con Carlo contrario.",
		"Favorevoli: Ugo Bassi; contraria Lia Tosco.",
		"Tenda: 5 favorevoli, 1 contrario. Gita: 2 favorevoli, 4 contrari.",
	} {
		if got := chosenDecision(words); got.How != apiv1.HowDecided_HOW_DECIDED_COUNTED || got.Tally != nil {
			t.Errorf("%q: got %v, want a vote with unknown totals", words, got)
		}
	}
}
