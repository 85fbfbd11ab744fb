package minutesdraft_test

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
