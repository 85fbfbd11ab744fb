package minutesdraft_test

import (
	"testing"

	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTable_FillsInOnlyCertainPeople(t *testing.T) {
	t.Parallel()

	const ann, tomAway = "- Ann Reed\n", "- Tom Hale, away\n"
	for _, c := range []struct{ name, text, want string }{
		{"no name", "Name\tPresent\nAnn Reed\tx\n4.\tx\nBring more chairs\tx", ""},
		{"no capitals", "Name\tPresent\nann reed\tx\ntom hale\tno", "- ann reed\n- tom hale, away\n"},
		{"no attendance heading", "Name\tRole\nAnn Reed\tChair\nTom Hale\tSecretary", ""},
		{"no headings", "Spring Fair\tMay\nSummer Camp\tJuly\nHarvest Supper\tOctober", ""},
		{
			"letters under any heading",
			"Name\tMorning\nAnn Reed\tP\nTom Hale\tA\nIan Moss\tP\nJoy Ford\tP",
			ann + tomAway + "- Ian Moss\n- Joy Ford\n",
		},
		{"unknown marks", "Partecipante\tMorning\nAnn Reed\tx\nTom Hale\t\nEve Lund\tq\nIan Moss\tx\nJoy Ford\tx", ""},
		{"a note", "Partecipante\tNotes\nAnn Reed\t\nTom Hale\tabroad\nEve Lund\tin hospital\nIan Moss\tat sea", ""},
		{"a remark for a signature", "Name\tSignature\nAnn Reed\tA. Reed\nTom Hale\tabroad", ""},
		{"a vote of a suggested row", "Name\tBuy a tent?\nAnn Reed\tfor\nthe two others\tagainst",
			"?  > Buy a tent? Votazione [counted] unspecified\n"},
	} {
		parsed := readText(t, c.text)
		if got := formatDraft(parsed); got != c.want {
			t.Errorf("%s: got draft %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTable_IndentedTextIsNoTable(t *testing.T) {
	t.Parallel()

	parsed := readText(t, "1.\tGarden\n\tSpring Fair\n\tThe purchase of a hose was approved.\n2.\tLibrary\n\tBook Swap")
	if len(parsed.People) > 0 || parsed.Title != nil {
		t.Errorf("got people %v and title %v, want neither", parsed.People, parsed.Title)
	}

	isFilledIn := len(parsed.Items) > 0 && len(parsed.Items[0].Decisions) > 0
	if !isFilledIn && len(suggested(parsed, apiv1.Suggestion_SUGGESTION_DECISION)) == 0 {
		t.Errorf("got draft %v, want the decision filled in or suggested", parsed)
	}
}

func TestTable_TakesOnlyTheMeetingsDay(t *testing.T) {
	t.Parallel()

	for above, want := range map[string]string{
		"Exported: 2025-02-04":                           "",
		"Stampa del 04/02/2025":                          "",
		"Presenze esportate il 04/02/2025":               "",
		"Exported: 2025-02-04;\nRiunione del 15/01/2025": "2025-01-15",
		"15 gennaio 2025":                                "2025-01-15",
	} {
		parsed, err := minutesdraft.Read("tabella.csv", []byte(above+";\nNome;Presente\nAda Riva;x\nPia Conti;x"))
		if err != nil {
			t.Fatal(err)
		}
		if got := parsed.Day.GetValue(); got != want {
			t.Errorf("%q above a table: got the day %q, want %q", above, got, want)
		}
	}
}
