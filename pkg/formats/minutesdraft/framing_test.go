package minutesdraft_test

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestVote_IsOneDecision(t *testing.T) {
	t.Parallel()
	const points = "DELIBERA\n- di approvare il piano;\n- di dare atto che la spesa è coperta;\n- di comprare i banchi."

	for discussion, want := range map[string]string{
		"Con voti favorevoli n. 8, contrari n. 3, astenuti n. 1\n" + points:                  "8-3-1 adopted",
		"Il comitato delibera\n- di comprare i banchi;\n- di incaricare Riva dell'acquisto.": "adopted; unspecified",
		"Motion to buy a van. Ayes: 4; Nays: 1; Absent: 1. Motion carried.":                  "4-1-0 adopted",
		"Resolved, that the fee be raised.\nThe motion failed.":                              "rejected",
		"Il comitato approva all'unanimità il rinvio del punto.":                             "unspecified",
		"Riva moved to table the item. Motion carried.":                                      "unspecified",
	} {
		if got := results(t, discussion); got != want {
			t.Errorf("%q: got %q, want %q", discussion, got, want)
		}
	}
}

func TestPeople_AreOnlySuggestedWhereAListIsUnclear(t *testing.T) {
	t.Parallel()
	const both = "- Ada Riva\n- Ugo Bassi\n"

	for list, want := range map[string]string{
		"Presenti: Ada Riva, Croce Rossa; Ugo Bassi, Casa Aurora":          "",
		"Present: Mayor Ada Riva, Councilmember Ugo Bassi, Jr.":            both,
		"Present: Ada Riva: Hill; Leo Dini Lakeside; Ugo Bassi: Riverside": "",
		"Presenti: tutti tranne Ada Riva e Ugo Bassi":                      "",
		"Assenti: Pia Conti; Ivo Sala e Lia Tosco arrivano alle 18.":       "",
		"Presenti: Riva, Ada; Bassi, Ugo":                                  "",
		"Presenti: Ada Riva Ugo Bassi":                                     "",
		"Present: Fire Captain Dini, Ada Riva, Town Forester Sala":         "",
		"Present: Ada Riva, Parish Clerk, Ugo Bassi":                       "",
		"Presenti: Associazione Il Ponte, Casa Aurora, Ada Riva":           "",
		"Presenti: Orto Comune, Ada Riva\nL'orto comune riapre.":           "",
		"Presenti:\nAda Riva\nUgo Bassi\nLeo Dini ACLI":                    "",
		"Presenti:\nAda Riva\nUgo Bassi\nLeo Dini, Casa Aurora":            "",
		"Presenti: Ada Riva, Ugo Bassi, Lodi":                              "",
		"Present:\nAda Riva (proxy for Ugo Bassi)\nUgo Bassi (from 5 pm)":  "",
		"Presenti: Ada Riva, Ugo Be\ue03cini":                              "",
		"Nome\tPresente/Assente\nAda Riva\tP\nUgo Bassi\tpresente":         both,
		"Docenti\n2. RIVA ADA\tX":                                          "",
		"Attending:\nGarden Circle:":                                       "",
		"Versione\tNome\tRuolo\n1.0\tAda Riva\tredazione":                  "",
		"Presenti:\nRiva Ada SI\nBassi Ugo NO":                             "",
	} {
		parsed := readText(t, opening+list)
		if got := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.People}); got != want || want == "" && parsed.Unused == nil {
			t.Errorf("%q: got %q and %d suggestions, want %q or else a suggestion", list, got, len(parsed.Unused), want)
		}
	}
}

func TestChosenList_OffersDoubtfulNames(t *testing.T) {
	t.Parallel()

	parsed := chosenPeople(t, "Presenti: Fire Captain Dini, Ada Riva, Parish Clerk, Ugo X")
	if got, want := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.People}), "- Dini\n- Ada Riva\n- Ugo\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
