package draft_test

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTitle_IsOnlyAHeadingThatNamesTheMeeting(t *testing.T) {
	t.Parallel()

	for line, want := range map[string]bool{
		"Board meeting, 9 June 2026":                 true,
		"Verbale del consiglio direttivo":            true,
		"Verbale interno del 9 giugno 2026":          false,
		"Title: Board meeting":                       false,
		"Aurora\nBoard meeting, 9 June 2026":         false,
		"Parish council meeting\nMinutes for 9 June": false,
		"Minutes of the board at\nThe Old School":    false,
		"Forum on meeting times":                     false,
		"Here are the minutes of the board":          false,
		"Convocazione assemblea":                     false,
	} {
		if got := readText(t, line+"\nPresent: Ann Reed").Title; (got != nil) != want {
			t.Errorf("%q: got title %v, want it filled in: %t", line, got, want)
		}
	}
}

func TestHours_AreFilledInOnlyIfCertain(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"The meeting opened at 7.30pm.\nThe meeting closed at 9pm.":              "19:30-21:00",
		"Date and time: 10 June 2026, 13:00":                                     "13:00-",
		"The meeting opened at 7:08.\nThe meeting closed at 8:52.":               "-",
		"Time: 6:30pm\nThe meeting was called to order at 6:45pm.\nIt rained.":   "-",
		"The meeting opened around 3:30pm and ended at 4:25pm.":                  "-",
		"The mayor speaks in the park at 7pm":                                    "-",
		"The meeting was closed at 8.30pm to allow the public to ask questions.": "-",
	} {
		parsed := readText(t, "Minutes of the meeting of the board\n"+text)
		if got := parsed.From.GetValue() + "-" + parsed.Until.GetValue(); got != want {
			t.Errorf("%q: got hours %q, want %q", text, got, want)
		}
	}
}

func TestPlace_IsLeftOutIfItRunsIntoOtherText(t *testing.T) {
	t.Parallel()

	for _, line := range []string{
		"Luogo: sala rossa Data e ora: 9 giugno",
		"Luogo: Centro civico, 52",
		"Il comitato si è riunito in presenza e online.",
	} {
		if got := readText(t, opening+line).Place; got != nil {
			t.Errorf("%q: got place %q, want none", line, got.Value)
		}
	}
}

func TestItems_NeedAnAgendaOrWholeNumbering(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"Ordine del giorno:\n- orto\n- festa":                       "orto; festa",
		"1. Orto\nSe ne parla.\n2. Festa\nSe ne parla.":             "Orto; Festa",
		"1. Orto\nSe ne parla.\n2. Festa\nSe ne parla.\n1. Torte":   "",
		"1. Orto\nSe ne parla.\n2. Il tetto è rotto\nSe ne parla.":  "",
		"Servono queste cose.\n1. Sedie\n2. Tavoli\n3. Ombrelloni":  "",
		"Si comincia.\n\n## Orto\nSe ne parla.\n\n## Ada\nRacconta": "",
	} {
		var titles []string
		for _, item := range readText(t, opening+"\n"+text).Items {
			titles = append(titles, item.Title)
		}
		if got := strings.Join(titles, "; "); got != want {
			t.Errorf("%q: got items %q, want %q", text, got, want)
		}
	}
}

func TestDecision_IsSuggestedIfItsWordingIsUncertain(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"Ann moved to buy a tent. Tom moved an amendment to hire one. It found no support. Motion carried.",
		"Motion made and seconded. Motion carried unanimously.",
		"Distribuito per commenti il mese scorso. Il comitato approva.",
		"12/26 Garden Works It was agreed to buy a tent.",
		"Il bilancio è approvato da tutti i presenti meno uno.",
	} {
		if parsed := readText(t, opening+"\n"+text); len(parsed.Items) > 0 || len(parsed.Unused) == 0 {
			t.Errorf("%q: got items %v and suggestions %v, want only suggestions", text, parsed.Items, parsed.Unused)
		}
	}
}

func TestOffice_NeedsOnePresentHolder(t *testing.T) {
	t.Parallel()

	people := readText(t, opening+"Present: Ann Reed (Chair), Tom Hale (Chair)\nAbsent: Eve Moss (Secretary)").People
	got := formatDraft(&apiv1.ReadDocumentResponse{People: people})
	if want := "- Ann Reed\n- Tom Hale\n- Eve Moss, away\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConstituency_IsNotFilledInFromAVagueRole(t *testing.T) {
	t.Parallel()

	people := readText(t, opening+"Present: Ann Reed (Executive Director), Tom Hale (carer)").People
	if len(people) != 2 || people[0].Constituency != "" || people[1].Constituency != "family" {
		t.Errorf("got people %v, want Ann Reed without a constituency and Tom Hale as family", people)
	}
}
