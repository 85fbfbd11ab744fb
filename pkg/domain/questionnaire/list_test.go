package questionnaire_test

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/questionnaire"
)

func splitRows(text string) (rows [][]string) {
	for line := range strings.Lines(text) {
		rows = append(rows, strings.Split(strings.TrimSuffix(line, "\n"), "|"))
	}
	return rows
}

func TestReadList_WithAndWithoutHeadings(t *testing.T) {
	t.Parallel()

	want := []questionnaire.Listed{
		{Name: "DSM Perugia", Address: "dsm@usl1.example.it", Region: "Umbria", Residents: 234414},
		{Name: "Ospedale San Carlo", Region: "Lazio", WithoutTerritory: true},
		{Name: "DSM Trento", Address: "dsm@tn.example.it", WithoutTerritory: true},
	}

	for name, text := range map[string]string{
		"headings": "Direttore|E-mail|Dipartimento|Abitanti|Regione|Ha un territorio?\n" +
			"Ada|dsm@usl1.example.it|DSM Perugia|234.414|umbria|sì\n\n|| Ospedale San Carlo||LAZIO|no\n" +
			"|dsm@tn.example.it|DSM Trento|||",
		"title, notes and total": "Elenco dei dipartimenti\n\nAggiornato|2026\n" +
			"Nome direttore|Indirizzo|Dipartimento|E-mail|Regione|Abitanti\n" +
			"Ada|Via Roma 1|DSM Perugia|Ada <dsm@usl1.example.it>|Umbria|234414\n||Ospedale San Carlo||Lazio\n" +
			"||DSM Trento|mailto:dsm@tn.example.it\n||Totale:|||234414",
		"no headings": "DSM Perugia|dsm@usl1.example.it|Umbria|234414\nOspedale San Carlo|Lazio|no\n" +
			"DSM Trento||dsm@tn.example.it",
	} {
		if got, problems := questionnaire.ReadList(splitRows(text)); !slices.Equal(got, want) || problems != nil {
			t.Errorf("%s: ReadList = %+v, %+v; want %+v", name, got, problems, want)
		}
	}

	first := []questionnaire.Listed{{Name: "Azienda USL Bologna", Address: "a@example.it", Region: "Emilia-Romagna", Residents: 9}}
	got, _ := questionnaire.ReadList(splitRows("Azienda USL Bologna|a@example.it|Regione Emilia-Romagna|9"))
	if !slices.Equal(got, first) {
		t.Errorf("ReadList of a row that resembles headings = %+v, want %+v", got, first)
	}
}

// One wrong row refuses the whole list, so that nothing is half recorded.
func TestReadList_NamesEveryWrongRow(t *testing.T) {
	t.Parallel()

	got, problems := questionnaire.ReadList(splitRows(`Nome|Indirizzo|Regione|Residenti|Territorio
A|a@example.it|Umbria|100|sì
B|b.example.it|Umbria|100|sì
C||Ombria|100|sì
D|||1,5|sì
E||||forse
F||||sì
|g@example.it|||
 a |||9|`))

	want := []questionnaire.ListProblem{
		{Row: 2, Name: "B", Found: "b.example.it", Fault: questionnaire.WrongAddress},
		{Row: 3, Name: "C", Found: "Ombria", Fault: questionnaire.WrongRegion},
		{Row: 4, Name: "D", Found: "1,5", Fault: questionnaire.WrongResidents},
		{Row: 5, Name: "E", Found: "forse", Fault: questionnaire.WrongTerritory},
		{Row: 6, Name: "F", Fault: questionnaire.ResidentsMissing},
		{Row: 7, Fault: questionnaire.NameMissing},
		{Row: 8, Name: "a", Fault: questionnaire.NameTwice},
	}
	if got != nil || !slices.Equal(problems, want) {
		t.Errorf("ReadList = %+v, %+v; want only the problems %+v", got, problems, want)
	}

	for text, fault := range map[string]questionnaire.ListFault{
		"DSM A|qualcosa": questionnaire.UnknownCell, "a@example.it": questionnaire.NameMissing,
		"DSM A a@example.it": questionnaire.NameHasAddress,
	} {
		if _, problems := questionnaire.ReadList(splitRows(text)); len(problems) != 1 || problems[0].Fault != fault {
			t.Errorf("problems of %q = %+v, want %s", text, problems, fault)
		}
	}
}

func TestReadList_TakesOnlyTheOrganisationsName(t *testing.T) {
	t.Parallel()

	want := []questionnaire.Listed{{Name: "DSM A", Address: "a@example.it", Residents: 9}}
	for _, text := range []string{
		"Dipartimento|Nome direttore|E-mail|N. residenti|Territorio\nDSM A|Ada Riva|a@example.it|9|SI'",
		"Nome|Cognome|Nome dell'ente|PEC|E-mail referente|Abitanti\nAda|Riva|DSM A|p@example.it|a@example.it|9",
		"Provincia|Nome|Email|Popolazione residente al 1° gennaio 2025\nPG|DSM A|a@example.it|9",
		"Ente|Email|Abitanti al 31-12-2024 (dati ISTAT)\nDSM A|a@example.it|9",
		"Organico|Denominazione|Mail|Popolazione\n40|DSM A|a@example.it|9\n40|Totale complessivo||9",
	} {
		if got, problems := questionnaire.ReadList(splitRows(text)); !slices.Equal(got, want) {
			t.Errorf("ReadList(%q) = %+v, %+v; want %+v", text, got, problems, want)
		}
	}
}

func TestReadList_RefusesDoubtfulHeadingsAndNotes(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]questionnaire.ListProblem{
		"Elenco\nNome direttore|E-mail|Regione\nAda Riva||Umbria": {Row: 1, Fault: questionnaire.NameColumnMissing},
		"Nome|Dipartimento\nAda Riva|DSM A":                       {Name: "Nome", Found: "Dipartimento", Fault: questionnaire.HeadingTwice},
		"ASL|Nome|Email\nRoma 1|Ada Riva|a@example.it":            {Fault: questionnaire.NameColumnMissing},
		"Nome|Email|Servizio\nAda Riva|a@example.it|SPDC":         {Fault: questionnaire.NameColumnMissing},
		"Presidio|Nome|Email\nNord|Ada Riva|a@example.it":         {Fault: questionnaire.NameColumnMissing},
		"Ente|Residenti minori|Totale\nDSM A|8|90":                {Found: "Residenti minori", Fault: questionnaire.PartOfResidents},
		"Ente|Residenti|Note\nDSM A|8|\nFonte: ISTAT||agg. 2025":  {Row: 2, Name: "Fonte: ISTAT", Fault: questionnaire.OnlyName},
		"Nome|ASL di appartenenza\nAda Riva|Roma 1":               {Fault: questionnaire.NameColumnMissing},
		"ASL|Centro di salute mentale\nRoma 1|CSM A":              {Name: "ASL", Found: "Centro di salute mentale", Fault: questionnaire.HeadingTwice},
		"Ente|Popolazione 0-17\nDSM A|8":                          {Found: "Popolazione 0-17", Fault: questionnaire.PartOfResidents},
		"Ente|Residenti 2024|Residenti 2025\nDSM A|8|9": {
			Name: "Residenti 2024", Found: "Residenti 2025", Fault: questionnaire.HeadingTwice,
		},
		"Ente|Regione|Contatto\nDSM A|Umbria|a@example.it": {
			Row: 1, Name: "DSM A", Found: "a@example.it", Fault: questionnaire.UnknownCell,
		},
		"Ente|Regione\nDSM A|Umbria\nFonte: ISTAT": {Row: 2, Name: "Fonte: ISTAT", Fault: questionnaire.OnlyName},
		"Elenco 2026\nDSM A|Umbria":                {Name: "Elenco 2026", Fault: questionnaire.OnlyName},
		"Nome\nDSM A\nDSM B":                       {Name: "Nome", Fault: questionnaire.OnlyName},
	} {
		if got, problems := questionnaire.ReadList(splitRows(text)); len(problems) != 1 || problems[0] != want {
			t.Errorf("ReadList(%q) = %+v, %+v; want only the problem %+v", text, got, problems, want)
		}
	}
}
