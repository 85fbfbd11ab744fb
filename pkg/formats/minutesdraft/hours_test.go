package minutesdraft_test

import (
	"cmp"
	"strings"
	"testing"
)

// A time after "?" is only offered.
func TestHours_AreFilledInOnlyIfStatedPlainly(t *testing.T) {
	t.Parallel()
	const italian, english = opening, "Minutes of the meeting of the board\n"

	for text, want := range map[string]string{
		italian + "Ora: 15":                              "15:00 to ?",
		italian + "Orario: 15.00-17.30":                  "15:00 to 17:30",
		italian + "Dalle ore 15 alle ore 17":             "15:00 to 17:00",
		italian + "Ora inizio: 15,00    Ora fine: 17,15": "15:00 to 17:15",
		italian + "La seduta è aperta alle ore 15.10.\n\n1. Gita\nPiove.\nNulla più da deliberare, la seduta è tolta alle 17.": "15:10 to 17:00",
		italian + "La riunione termina alle 17; la prossima sarà alle 18.":                                                     "? to 17:00",

		italian + "La riunione è convocata per le ore 15.":                                             "?15:00 to ?",
		italian + "La riunione, prevista alle 15, inizia alle 15.20.":                                  "?15:00,15:20 to ?",
		italian + "Ore 15\nLa seduta è aperta alle 15.20.":                                             "?15:00,15:20 to ?",
		italian + "La riunione inizia alle 3.":                                                         "?03:00,15:00 to ?",
		italian + "La riunione inizia alle 9 e mezza.":                                                 "?09:00 to ?",
		italian + "Il 9 giugno 2026 si riunisce il comitato, fino alle ore 19.":                        "? to ?19:00",
		italian + "Orario: fino alle 18":                                                               "? to ?18:00",
		italian + "Dalle 15 fino alle 18":                                                              "15:00 to 18:00",
		italian + "Andata deserta la convocazione delle ore 16.00, si riunisce il comitato.":           "?16:00 to ?",
		italian + "Ore 17 30":                                                                          "?17:30 to ?",
		italian + "La seduta è tolta alle ore 19 e quindici.":                                          "? to ?19:15",
		italian + "\n1. Orari\nL'incontro inizierà alle 18.\nSi vuole che l'incontro termini alle 19.": "? to ?",
		italian + "\n1. Orari\nL'assemblea chiude il bar alle 22.":                                     "? to ?",
		italian + "Inizio ore 17. 30":                                                                  "?17:30 to ?",
		italian + "Il comitato si riunisce non oltre le ore 19.":                                       "? to ?19:00",
		italian + "\n1. Bus\nRita osserva che la riunione termina alle 19.":                            "? to ?19:00",
		italian + "\n1. Bus\nI lavori terminano alle 17 per non disturbare.":                           "? to ?17:00",
		italian + "\n1. Bus\nPiove.\nAlle ore 19 la seduta è tolta.":                                   "? to 19:00",
		italian + "La riunione termina verso le ore 17.":                                               "? to ?17:00",
		italian + "Inizio ore 17\nLa seduta è tolta alle 16.":                                          "17:00 to ?16:00",
		italian + "La seduta è chiusa alle 16.\nLa seduta è tolta alle 17.":                            "? to ?16:00,17:00",
		italian + "Presenti: Ada Riva, Leo Dini (dalle 16)":                                            "? to ?",
		italian + "\n1. Orari\nIl bar apre alle 9 e la palestra chiude alle 18.":                       "? to ?",

		english + "The meeting opened at 7.30pm.\nThe meeting closed at 9pm.":              "19:30 to 21:00",
		english + "Date and time: 10 June 2026, 13:00":                                     "13:00 to ?",
		english + "The meeting opened at 7:08.\nThe meeting closed at 8:52.":               "?07:08,19:08 to ?08:52,20:52",
		english + "Time: 6:30pm\nThe meeting was called to order at 6:45pm.\nIt rained.":   "?18:30,18:45 to ?",
		english + "The mayor speaks in the park at 7pm":                                    "? to ?",
		english + "The meeting was closed at 8.30pm to allow the public to ask questions.": "? to ?20:30",
	} {
		parsed := readText(t, text)
		from := cmp.Or(parsed.From.GetValue(), "?"+strings.Join(parsed.OfferedFrom, ","))
		until := cmp.Or(parsed.Until.GetValue(), "?"+strings.Join(parsed.OfferedUntil, ","))
		if got := from + " to " + until; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
