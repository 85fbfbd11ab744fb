package minutesdraft_test

import (
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// formatAttendance returns the people in alphabetical order, and then the texts that are only suggested.
func formatAttendance(parsed *apiv1.ReadDocumentResponse) string {
	var parts []string
	for _, person := range parsed.People {
		part := strings.TrimSpace(person.Name + " " + person.Constituency)
		if person.WithoutSay {
			part += " guest"
		}
		parts = append(parts, part)
	}
	slices.Sort(parts)

	for _, text := range suggested(parsed, apiv1.Suggestion_SUGGESTION_PEOPLE) {
		parts = append(parts, "?"+text)
	}
	return strings.Join(parts, "; ")
}

func TestChosenList_GuessesNoSideAndDropsNoOne(t *testing.T) {
	t.Parallel()

	for list, want := range map[string]string{
		// A side comes only from a bracket or a heading.
		"Ada (non utente), Leo (responsabile utenti)":             "Ada; Leo",
		"Kim Lowe (carer support worker), Tom (carer)":            "Kim Lowe; Tom family",
		"la psicologa, Ada Riva, l'utente, Leo Dini":              "Ada Riva; Leo Dini; ?la psicologa, l'utente",
		"Ada Riva, infermiera, Leo Dini, utente, Pia Conti":       "Ada Riva; Leo Dini; Pia Conti",
		"Ada Riva, gli utenti Leo Dini e Pia Conti":               "Ada Riva; Leo Dini; Pia Conti",
		"Ada Riva (madre di un utente), Leo Dini (utente)":        "Ada Riva family; Leo Dini user",
		"Ada Riva (operatrice gruppo utenti)":                     "Ada Riva professional",
		"Tom Hale (carer of a service user)":                      "Tom Hale family",
		"Ada Riva, utente; Leo Dini - infermiere":                 "Ada Riva user; Leo Dini professional",
		"utenti e familiari: Ada Riva, Leo Dini":                  "Ada Riva; Leo Dini",
		"utenti: Ada Riva, Leo Dini e il dott. Ugo Bassi":         "Ada Riva user; Leo Dini user; Ugo Bassi",
		"utenti: Ada Riva; altri: Leo Dini, Ugo Bassi":            "Ada Riva user; Leo Dini; Ugo Bassi",
		"utenti: Ada Riva, Leo Dini, l'educatrice Carla Neri":     "Ada Riva user; Carla Neri; Leo Dini user",
		"utenti: Ada Riva, Leo Dini; operatori: Pia Conti e Lino": "Ada Riva user; Leo Dini user; Lino professional; Pia Conti professional",

		// Everyone is read or reported.
		"il responsabile del centro, Sig. Fonte, e gli utenti Sig.ra Valle, Sig. Selva": "Fonte; Selva; Valle; ?il responsabile del centro",

		"Ada, Mirto plus Olga Fonte as an observer":               "Ada; Mirto; Olga Fonte guest",
		"Ada Riva insieme a Leo Dini e alla dott.ssa Conti":       "Ada Riva; Conti; Leo Dini",
		"Ada, Leo e la signora Valle del Comune":                  "Ada; Leo; Valle",
		"Ada Riva / Leo Dini":                                     "Ada Riva; Leo Dini",
		"Ann Reed with Tom from Leeds, also Eve (carer)":          "Ann Reed; Eve family; Tom",
		"Ada Riva, la Caposala, il Primario":                      "Ada Riva; ?la Caposala, il Primario",
		"La Caposala, Ada La Rosa":                                "Ada La Rosa; ?La Caposala",
		"Ugo Bassi (Leo Dini)":                                    "Ugo Bassi; ?Leo Dini",
		"26 genitori di cui 2 rappresentanti: Ada Riva, Leo Dini": "Ada Riva family; Leo Dini family; ?26 genitori di cui 2 rappresentanti",
		"Ann, Tom and two carers":                                 "Ann; Tom; ?two carers",
		"Ada Riva (utente) Leo Dini (infermiere)":                 "Ada Riva user; Leo Dini professional",
		"Ann, Tom, three students, a guest":                       "Ann; Tom; ?three students, a guest",
		"Ada, una tirocinante, il marito di Ada":                  "Ada; ?una tirocinante, il marito di Ada",
		"Ada, Leo + 2 volontari":                                  "Ada; Leo; ?2 volontari",
		"Ada Riva, Leo Dini. Alle 16 arriva Tea.":                 "Ada Riva; Leo Dini; ?Alle 16 arriva Tea.",
		"Ada per l'associazione Arcobaleno":                       "Ada; ?Ada per l'associazione Arcobaleno",
		"Ada Riva - Leo Dini":                                     "Ada Riva; ?Leo Dini",
		"Ada Riva, leo dini":                                      "Ada Riva; ?leo dini",
		"Ada Riva, Leo Dini, tranne Pia Conti":                    "Ada Riva; Leo Dini; ?tranne Pia Conti",
		"Ada Riva, Leo non è potuto venire":                       "Ada Riva; ?Leo non è potuto venire",
		"Ada, Mirto (dalle 17 anche Olga)":                        "Ada; Mirto; ?dalle 17 anche Olga",
	} {
		if got := formatAttendance(chosenPeople(t, "Presenti: "+list)); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestClosingBracket_EndsAName(t *testing.T) {
	t.Parallel()

	for list, want := range map[string]string{
		"Ada Monte (Manager), Bice Rovere (Deputy) Carla Fonte (Chair) Dino Prato (Deputy) Ezio Valle, Fede Bosco.": "" +
			"Ada Monte; Bice Rovere; Carla Fonte; Dino Prato; Ezio Valle; Fede Bosco",
		"Ada (utente) Leo (infermiere) Pia (familiare)":        "Ada user; Leo professional; Pia family",
		"(utente) Ada Riva, (infermiere) Leo Dini":             "Ada Riva user; Leo Dini professional",
		"Ada Riva, (ospite) Leo Dini":                          "Ada Riva; Leo Dini guest",
		"Ugo (utente) Teo, Lia Neri":                           "Lia Neri; Teo; Ugo user",
		"Ada Riva [utente]Leo Dini e Pia Conti":                "Ada Riva user; Leo Dini; Pia Conti",
		"Ada Riva (utente) dott. Ugo De Bassi (psichiatra)":    "Ada Riva user; Ugo De Bassi professional",
		"Ada Riva (utente) (ospite) Leo Dini":                  "Ada Riva user guest; Leo Dini",
		"Ann Reed (Chair) Treasurer, Tom Hale":                 "Ann Reed; Tom Hale",
		"Ada Riva (utente) Comune di Lodi, Leo Dini":           "Ada Riva user; Leo Dini",
		"Robert (Bob) Hale (carer), Ann Reed":                  "Ann Reed; Robert Hale family",
		"Ada Riva (utente) Leo, Pia Conti":                     "Ada Riva user; Pia Conti; ?Leo",
		"Ada Riva (utente) Leo Dini Pia Conti Ugo Bassi, Tea":  "Ada Riva user; Tea; ?Leo Dini Pia Conti Ugo Bassi",
		"Ada Riva (utente) Leo Dini - infermiere, Pia Conti":   "Ada Riva user; Leo Dini professional; Pia Conti",
		"Ada Riva (utente) con Leo Dini (infermiere) Pia Neri": "Ada Riva user; Pia Neri; ?con Leo Dini (infermiere)",
	} {
		if got := formatAttendance(chosenPeople(t, "Presenti: "+list)); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestDocument_SuggestsPeopleItDidNotRead(t *testing.T) {
	t.Parallel()

	for list, want := range map[string]string{
		"Presenti: Ada Riva e gli utenti del centro":                 "?Ada Riva e gli utenti del centro",
		"Presenti: Ada Riva, Leo Dini. Per l'ASL Ugo Bassi":          "?Ada Riva, Leo Dini.; ?Per l'ASL Ugo Bassi",
		"Present: Ann Reed, Tom Hale. Staff: Kim, Joe.":              "?Ann Reed, Tom Hale.; ?Staff: Kim, Joe.",
		"Utenti: Ada Riva, Leo Dini\nOperatori: Tea Lodi":            "?Utenti: Ada Riva, Leo Dini; ?Operatori: Tea Lodi",
		"Hanno partecipato Ada e Mirto, con Olga in collegamento":    "?Ada e Mirto, con Olga in collegamento",
		"Present: Ann Reed, Tom Hale\nIn attendance: Eve for item 3": "?Ann Reed, Tom Hale; ?Eve for item 3",
	} {
		if got := formatAttendance(readText(t, openingOfMinutes+list)); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestUnanimity_WithALimitIsDoubted(t *testing.T) {
	t.Parallel()

	for _, sentence := range []string{
		"Approvata quasi all'unanimità.", "Approvato, ma non all'unanimità.", "Carried almost unanimously.",
		"Approvato all'unanimità dei votanti; Lidia Monte non partecipa al voto.",
	} {
		if decision := chosenDecision(sentence); len(decision.Doubts) == 0 {
			t.Errorf("%q: got no doubt, want one", sentence)
		}
	}
}
