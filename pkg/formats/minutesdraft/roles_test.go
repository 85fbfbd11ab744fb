package minutesdraft_test

import (
	"fmt"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const openingOfMinutes = "Consulta del Centro\nVerbale del 12 marzo 2026\n"

func TestAttendance_NamesProxyHoldersAndGuests(t *testing.T) {
	t.Parallel()

	for list, want := range map[string]string{
		"Presenti: Leo Dini, Ada Riva (con delega Bruno Sasso)":                  "Leo Dini; Ada Riva; Bruno Sasso by Ada Riva",
		"Presenti: Ada Riva (utente, con delega di Bruno Sasso), Leo Dini":       "Ada Riva user; Bruno Sasso by Ada Riva; Leo Dini",
		"Presenti: Ada Riva (con deleghe di Bruno Sasso e Tina Bosco), Leo Dini": "Ada Riva; Bruno Sasso by Ada Riva; Tina Bosco by Ada Riva; Leo Dini",
		"Presenti: Ada Riva, Leo Dini (per delega), Tina Bosco":                  "Ada Riva; Leo Dini absent; Tina Bosco",
		"Presenti: Ada Riva, Leo Dini (con delega a Ada Riva), Tina Bosco":       "Ada Riva; Leo Dini absent; Tina Bosco",
		"Present: Ada Riva (proxy for Bruno Sasso), Leo Dini (observer)":         "Ada Riva; Bruno Sasso by Ada Riva; Leo Dini guest",

		"Presenti: Ada Riva, Leo Dini\nOspite, senza diritto di voto: Lidia Monte (utente)": "Ada Riva; Leo Dini; Lidia Monte user guest",
		"Presenti: Ada Riva, Leo Dini (uditore), Tina Bosco":                                "Ada Riva; Leo Dini guest; Tina Bosco",
		"Presenti soci e ospiti: Ada Riva, Leo Dini":                                        "Ada Riva; Leo Dini",
	} {
		people := readText(t, openingOfMinutes+list+"\n").People

		var got []string
		for _, p := range people {
			text := strings.TrimSpace(p.Name + " " + p.Constituency)
			switch {
			case p.ProxyHolder != nil && p.Absent:
				text += " by " + people[*p.ProxyHolder].Name
			case p.Absent:
				text += " absent"
			case p.WithoutSay:
				text += " guest"
			}
			got = append(got, text)
		}
		if got := strings.Join(got, "; "); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestChosenSentence_SuggestsTheLastWord(t *testing.T) {
	t.Parallel()

	const advice, management = eventv1.LastWord_LAST_WORD_ADVICE, eventv1.LastWord_LAST_WORD_MANAGEMENT
	for sentence, want := range map[string]eventv1.LastWord{
		"La consulta esprime all'unanimità parere favorevole. La scelta spetta al direttore.": advice,
		"The committee unanimously gives a favourable opinion; the director will decide":      advice,
		"Si approva il nuovo orario. La decisione finale spetta alla direzione.":              advice,
		"Si approva la gita, salvo approvazione della direzione.":                             management,
		"Agreed to open on Saturdays, subject to the director's approval.":                    management,
		"Si approva la gita proposta dal direttore.":                                          0,
		"Sentito il parere del medico, si approva la gita.":                                   0,
	} {
		decision := chosenDecision(sentence)
		if decision.SuggestedLastWord != want || (decision.LastWordBecause != "") != (want != 0) {
			t.Errorf("%q: got %v because of %q, want %v", sentence, decision.SuggestedLastWord, decision.LastWordBecause, want)
		}
	}
}

func TestSuggestions_AreJoinedAndRanked(t *testing.T) {
	t.Parallel()

	for discussion, want := range map[string]string{
		"Si approva il rendiconto al 30/04/2026. La scelta finale spetta al direttore.":   "[2 likely]",
		"Si chiede al Comune una pensilina.":                                              "[1 likely]",
		"The group asks the trust to reopen the garden.":                                  "[1 likely]",
		"Nora Pini chiede che la sala resti aperta.":                                      "[1 likely]",
		"Raj asked that sessions last two hours.":                                         "[1 likely]",
		"We noted the director's decision to end the bus.":                                "[1 likely]",
		"We take note of the director's decision to end the bus.":                         "[1 likely]",
		"Prendiamo atto della decisione del direttore.":                                   "[1 likely]",
		"Olga Fonte ha deciso di chiudere il laboratorio.":                                "[1 likely]",
		"La direzione comunica che il bus del sabato è soppresso.":                        "[1 likely]",
		"I consiglieri approvano il bilancio.":                                            "[1 likely]",
		"Dopo la pausa, i membri decidono di comprare una tenda.":                         "[1 likely]",
		"I familiari concordano di aprire il sabato.":                                     "[1 likely]",
		"Tutti i presenti approvano la gita.":                                             "[1 likely]",
		"I componenti della Consulta hanno deciso per la tenda.":                          "[1 likely]",
		"Via libera per i grembiuli nuovi.":                                               "[1 quiet]",
		"Leo propone una gita al lago.\nFavorevoli 6.\nAda propone di cambiare le sedie.": "[2 likely] [1 quiet]",
	} {
		var pieces []int
		var likely []bool
		text := openingOfMinutes + "Presenti: Ada Riva, Leo Dini\n\n1. Orari\n" + discussion + "\n"
		for _, u := range readText(t, text).Unused {
			switch {
			case u.Suggestion != apiv1.Suggestion_SUGGESTION_DECISION:
			case u.Continues:
				pieces[len(pieces)-1]++
			default:
				pieces, likely = append(pieces, 1), append(likely, u.Likely)
			}
		}

		var got []string
		for i, count := range pieces {
			got = append(got, fmt.Sprintf("[%d %s]", count, map[bool]string{true: "likely", false: "quiet"}[likely[i]]))
		}
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%q: got the suggestions %s, want %s", discussion, got, want)
		}
	}
}
