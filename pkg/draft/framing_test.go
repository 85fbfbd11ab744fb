package draft_test

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestOutcome_IsNotFilledInFromRulesOpinionsOrProposals(t *testing.T) {
	t.Parallel()

	for _, discussion := range []string{
		"Proposta di delibera: il comitato approva il regolamento.",
		"Ada legge il quesito:\n- l'assemblea approva la vendita del forno",
		"Lo statuto prevede: l'assemblea approva il bilancio entro aprile.",
		"Ogni anno l'assemblea approva il bilancio.",
		"Secondo il regolamento, il bilancio è approvato a maggioranza.",
		"Le domande sono respinte quando manca la firma.",
		"Rossi: per me si decide di chiudere.",
		"Nel 2019 il comitato ha deciso di vendere il pulmino.",
		"Il progetto è stato approvato con delibera di Giunta n. 12 all'unanimità.",
		"Il sondaggio tra i genitori ha dato 120 favorevoli e 45 contrari.",
		"Il bilancio non è stato approvato all'unanimità ma a maggioranza.",
		"Il comitato approva la spesa per",
		"Everyone agreed that the lunch went well.",
		"Si conviene che è presto.",
		"Ada Riva: approved",
		"Stato: approvato",
		"The bid went to the county. It was approved.",
		"Motion to adjourn passes.",
		"Il comitato adotta le proprie deliberazioni a maggioranza.",
		"Si passa, quindi, al punto sulla proposta.",
		"Si rimanda al sito per ogni altro punto.",
		"Oggetto: scelta di nome e logo.",
		"Serve il verbale della seduta nella quale è stata approvata la proposta.",
		"Visto il parere, la proposta è stata approvata in Regione.",
		"Nella seduta del 3 marzo,\nSi è deciso di vendere il forno.",
		"Il comitato ha deciso di vendere il forno\n\nnella seduta del 3 marzo.",
		"RECOMMENDATION: It is resolved that the fee be raised.",

		// Habits, conditions and other occasions.
		"Di norma il consiglio approva i rimborsi a fine anno.",
		"Il consiglio approva il preventivo nella prossima seduta.",
		"Di solito il comitato approva le spese all'unanimità.",
		"Il comitato, di regola, approva i rimborsi.",
		"Il comitato approva sempre le richieste dei soci.",
		"Il comitato approva annualmente il bilancio.",
		"Il comitato approva il bilancio ogni primavera.",
		"Il comitato approva il bilancio entro aprile.",
		"Il comitato approva il preventivo a settembre.",
		"Il comitato approva il preventivo domani.",
		"Il comitato approva il preventivo giovedì.",
		"Il comitato approva il preventivo dopo le ferie.",
		"Il comitato approva il preventivo in una seduta successiva.",
		"Il comitato approva il preventivo la settimana ventura.",
		"Il comitato approva le spese oltre i 500 euro.",
		"Il comitato approva i rimborsi su richiesta scritta.",
		"Il comitato approva i rimborsi caso per caso.",
		"Il comitato approva la spesa previo parere del revisore.",
		"Il comitato approva la spesa a condizione che arrivi il contributo.",
		"Il comitato approva la spesa quando arriva la fattura.",
		"Qualora manchi il tesoriere, il comitato approva le spese.",
		"Per statuto, l'assemblea approva il bilancio.",
		"In autunno, l'assemblea elegge il presidente.",
		"A maggio si approva il bilancio.",
		"Domani si decide di comprare la tenda.",
		"Nella scorsa seduta il comitato approva il bilancio.",
		"Tradizionalmente si approva il calendario della festa.",
		"Forse si decide di chiudere il bar.",
		"Si decide di comprare la tenda se arriva il contributo.",
		"In caso di pioggia si rinvia la gita.",
		"I rimborsi sono approvati a maggioranza.",
		"Il bilancio viene approvato a fine anno.",
		"Il bilancio è approvato con almeno 5 voti favorevoli.",
		"Di norma il comitato ha approvato i rimborsi all'unanimità.",
		"Di solito sono tutti d'accordo.",
		"Il comitato approva i rimborsi d'abitudine.",
		"Il comitato approva il bilancio il 30 aprile.",
		"Il comitato rinvia le pratiche incomplete normalmente.",
		"Dopo l'estate il comitato approva il preventivo.",
		"Dopo le elezioni, il comitato approva il bilancio.",
		"Il comitato approva il preventivo per Natale.",
		"Il comitato approva i rimborsi ogniqualvolta servano.",
		"The budget is usually approved in March.",
		"The budget is approved each spring.",
		"The budget is approved at the next meeting.",
		"The budget is approved unanimously in most years.",
		"The proposal is approved subject to funding.",
		"A motion passes with a majority.",
		"A motion is carried when most hands are raised.",
		"Expenses are approved by majority.",
		"As a rule, the motion is approved by consensus.",

		// Open outcomes.
		"Non si approva né si respinge la proposta, mancando il numero legale.",
		"Non si approva né si respinge la proposta.",
		"Non si approva la proposta, mancando il numero legale.",
		"Si approva il bilancio e si respinge la proposta.",
		"The motion was neither carried nor lost.",
		"The motion to buy a van failed for lack of a quorum.",

		// What may be the decision of another body.
		"Il presidente riferisce dell'incontro in Consulta. Si è deciso di fare un convegno in ottobre.",
		"Ada racconta la riunione in Comune.\n\nÈ stato deciso di fare un convegno.",
		"The chair reported on the forum. It was agreed to hold a conference.",
	} {
		if got := results(t, discussion); got != "suggested" {
			t.Errorf("%q: got %q, want only a suggestion", discussion, got)
		}
	}
}

func TestVote_IsOneDecision(t *testing.T) {
	t.Parallel()
	const points = "DELIBERA\n- di approvare il piano;\n- di dare atto che la spesa è coperta;\n- di comprare i banchi."

	for discussion, want := range map[string]string{
		"Con voti favorevoli n. 8, contrari n. 3, astenuti n. 1\n" + points:                  "8-3-1 adopted",
		"Il comitato delibera\n- di comprare i banchi;\n- di incaricare Riva dell'acquisto.": "adopted",
		"Motion to buy a van. Ayes: 4; Nays: 1; Absent: 1. Motion carried.":                  "4-1-0 adopted",
		"Resolved, that the fee be raised.\nThe motion failed.":                              "unspecified",
		"Il comitato approva all'unanimità il rinvio del punto.":                             "unspecified",
		"Riva moved to table the item. Motion carried.":                                      "suggested",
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
		"Presenti: Ada Riva, Croce Rossa; Ugo Bassi, Casa Aurora":          both,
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

	parsed := readText(t, "Presenti: Fire Captain Dini, Ada Riva, Parish Clerk, Ugo X")
	if got, want := formatDraft(&apiv1.ReadDocumentResponse{People: parsed.People}), "- Dini\n- Ada Riva\n- Ugo\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
