package minutesdraft_test

import (
	"testing"

	"tavolo/pkg/formats/minutesdraft"
)

// These invented documents have the forms that departments, schools and associations use. The expected drafts are
// model-labelled, and omit the people and the unlikely passages that the reader suggests.
func TestRead_UnseenForms(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what, name string
		data       []byte
		want       string
	}{
		{"a council copied from a PDF", "a.txt", []byte(`CONSULTA DIPARTIMENTALE PER LA SALUTE
MENTALE
Verbale n. 4 della seduta del 18 novembre
2024

Alle ore 15.10 sono presenti i signori: Marta
Ferro (utenti), Ugo Lanza (familiari), dott.ssa
Rina Bosco, Aldo Testa. Assente giustificato:
Pino Verri.

Punto 1 - Orari della sala prove
La consulta discute a lungo la proposta degli
utenti. Messa ai voti, la proposta è accolta con
3 voti a favore e 1 contrario.

Punto 2 - Varie ed eventuali
Nessuna decisione.
`), `day: 2024-11-18
from: 15:10
- Marta Ferro, user
- Ugo Lanza, family
- Rina Bosco
- Aldo Testa
- Pino Verri, away
* Orari della sala prove
* Varie ed eventuali
? Orari della sala prove > Messa ai voti, la proposta è accolta con 3 voti a favore e 1 contrario. [counted 3-1-0] adopted
`},
		{"a rejected motion", "b.txt", []byte(`Verbale assemblea soci 7 maggio 2024
Presenti: Lia Conte, Remo Dini, Sara Elmi

1) Aumento della quota
La proposta di aumentare la quota a 30 euro non passa: 1 favorevole, 2 contrari.
`), `title: Verbale assemblea soci 7 maggio 2024
day: 2024-05-07
- Lia Conte
- Remo Dini
- Sara Elmi
? Aumento della quota > La proposta di aumentare la quota a 30 euro non passa: 1 favorevole, 2 contrari. [counted 1-2-0] rejected
`},
		{"an English committee", "c.txt", []byte(`PATIENT AND CARER FORUM
Minutes of the meeting held on Tuesday 14 January 2025 at 2.00pm

Present: Joan Reed (Chair), Omar Khan (carer), Lily Shaw
Apologies: Peter Moss

3. Opening hours
It was resolved to open on Saturdays. (For: 2, Against: 0, Abstentions: 1)
`), `day: 2025-01-14
from: 14:00
- Joan Reed, chair
- Omar Khan, family
- Lily Shaw
- Peter Moss, away
? Opening hours > It was resolved to open on Saturdays. (For: 2, Against: 0, Abstentions: 1) [counted 2-0-1] adopted
`},
		{"initials of a class council", "d.txt", []byte(`Riunione dei rappresentanti 10/10/2024
Presenti: G. Riva 1A, S. Motta 2B, L. Sala 3C
Assenti: T. Nava 1B
`), `day: 2024-10-10
- G. Riva
- S. Motta
- L. Sala
- T. Nava, away
`},
		{"a register with dates", "e.csv", []byte("Cognome e nome,05/02/2025,05/03/2025\nRiva Ada,P,AG\nSasso Bruno,A,P\n"),
			`day: 2025-03-05
- Riva Ada, away
- Sasso Bruno
`},
		{"hours beside names", "e2.csv",
			[]byte("Nominativo;Firma entrata;Firma uscita\nAda Riva;A. Riva;A. Riva\nBruno Sasso;;\n"), `- Ada Riva
- Bruno Sasso, away
`},
		{"votes with a title above", "f.xlsx", xlsx(t, nil, []string{"Votazione del 3 giugno 2024 | | ", " | | ",
			"Partecipante | Categoria | Voto",
			"Ada Riva | Utente | SI", "Bruno Sasso | Familiare | NO",
			"Carlo Neri | Operatore | ASTENUTO"}), `day: 2024-06-03
- Ada Riva, user
- Bruno Sasso, family
- Carlo Neri, professional
* Voto
  > Voto [named Ada:+ Bruno:- Carlo:0] unspecified
`},
		{"proxies in a table", "g.docx",
			docx(
				t, wordTable("Socio | Presente | Per delega a", "Ada Riva | X | ", "Bruno Sasso | | Ada Riva", "Carlo Neri | X | "),
			), `- Ada Riva
- Bruno Sasso, by proxy
- Carlo Neri
`},
		{"a tie", "h.txt", []byte(`Verbale del 4 aprile 2024
Presenti: Ada Riva, Bruno Sasso

1. Gita
La proposta ottiene 1 voto favorevole e 1 contrario; si rinvia alla prossima riunione.
`), `day: 2024-04-04
- Ada Riva
- Bruno Sasso
? Gita > La proposta ottiene 1 voto favorevole e 1 contrario; si rinvia alla prossima riunione. [counted 1-1-0] no_decision
`},
		{"second call in words", "i.txt", []byte(`ASSEMBLEA ORDINARIA
L'assemblea, andata deserta in prima convocazione, si riunisce in seconda convocazione oggi 20 marzo 2024 alle ore 21.
Sono presenti 12 soci su 40, di cui 3 per delega.
Si approva all'unanimità il bilancio.
`), `title: ASSEMBLEA ORDINARIA
day: 2024-03-20
from: 21:00
present: 12
?  > Si approva all'unanimità il bilancio. [agreed] adopted
`},
		{"merged side in OpenDocument", "j.ods",
			ods(
				t,
				openTable(
					"Foglio1", "Gruppo | Nome | Presente", "v2:Utenti | Ada Riva | sì", "^ | Bruno Sasso | no",
					"Familiari | Carlo Neri | sì",
				),
			), `- Ada Riva, user
- Bruno Sasso, user, away
- Carlo Neri, family
`},
		{"boxes in a list", "k.docx",
			docx(t, wordText("Foglio presenze del 9 settembre 2024", "☑ Ada Riva", "☐ Bruno Sasso", "☑ Carlo Neri")),
			`day: 2024-09-09
- Ada Riva
- Bruno Sasso, away
- Carlo Neri
`},
		{"a resident council", "l.docx", docx(t, wordText("Verbale del Consiglio degli Ospiti",
			"In data 22/02/2024, alle ore 10:30, si è riunito il Consiglio degli Ospiti della Residenza Le Querce.",
			"Erano presenti: Ada Riva (utente), Bruno Sasso (ospite) e l'educatrice Carla Neri.", "", "1. Uscita al mare",
			"Il Consiglio approva a maggioranza: favorevoli 2, contrario Bruno Sasso.")), `title: Verbale del Consiglio degli Ospiti
day: 2024-02-22
from: 10:30
- Ada Riva, user
- Bruno Sasso
- Carla Neri
? Uscita al mare > Uscita al mare. Il Consiglio approva a maggioranza: favorevoli 2, contrario Bruno Sasso. [counted 2-1-0] adopted
`},
		{"a school form", "m.xlsx",
			xlsx(t, nil, []string{
				"Scuola | IC Manzoni |", "Data | 14/10/2024 |", "N. | Cognome | Nome | Presente", "1 | Riva | Ada | x",
				"2 | Sasso | Bruno | ", "3 | Neri | Carlo | x",
			}), `day: 2024-10-14
- Riva Ada
- Sasso Bruno, away
- Neri Carlo
`},
		{"an online poll", "n.csv",
			[]byte("Timestamp,Name,Should we open on Saturdays?\n2024/05/03 10:12:00 AM,Ann Smith,Yes\n2024/05/03 10:15:00 AM,Bob Jones,No\n"), `- Ann Smith
- Bob Jones
* Should we open on Saturdays
  > Should we open on Saturdays? [named Ann:+ Bob:-] unspecified
`},
		{"lists by group", "o.txt", []byte(`Riunione del tavolo, 3 dicembre 2024, ore 17-19
Presenti
Utenti: Ada Riva, Bruno Sasso
Familiari: Dora Pini
Operatori: Carlo Neri

Decisioni
- Si approva il calendario 2025 all'unanimità.
- La richiesta del pulmino è respinta (1 favorevole, 3 contrari).
`), `title: Riunione del tavolo, 3 dicembre 2024, ore 17-19
day: 2024-12-03
from: 17:00
until: 19:00
- Ada Riva, user
- Bruno Sasso, user
- Dora Pini, family
- Carlo Neri, professional
?  > Si approva il calendario 2025 all'unanimità. [agreed] adopted
?  > La richiesta del pulmino è respinta (1 favorevole, 3 contrari). [counted 1-3-0] rejected
`},
		{"a vote by roll call", "p.txt", []byte(`Verbale 8 agosto 2024
Presenti: Ada Riva, Bruno Sasso, Carlo Neri

1. Regolamento
Votano a favore: Ada Riva, Carlo Neri. Vota contro: Bruno Sasso. Il regolamento è approvato.
`), `day: 2024-08-08
- Ada Riva
- Bruno Sasso
- Carlo Neri
? Regolamento > Regolamento. Votano a favore: Ada Riva, Carlo Neri. Vota contro: Bruno Sasso. Il regolamento è approvato. [named Ada:+ Bruno:- Carlo:+] adopted
`},
		{"signatures and proxies", "q.ods",
			ods(t, openTable("Soci", "Socio | Firma | Delegato", "Ada Riva | Ada Riva | ", "Bruno Sasso | | Ada Riva", "Carlo Neri | | ")), `- Ada Riva
- Bruno Sasso, by proxy
- Carlo Neri, away
`},
		{"a committee in English without votes", "r.docx",
			docx(
				t,
				wordText(
					"Carers' Group", "Notes from 5th June 2024", "Attendees: Ann Smith, Bob Jones, Carol White",
					"Apologies: Dan Brown", "", "Newsletter", "Ann will send the newsletter by Friday.",
				),
			), `day: 2024-06-05
- Ann Smith
- Bob Jones
- Carol White
- Dan Brown, away
`},
		{"names in capitals", "s.txt",
			[]byte(
				"VERBALE DI ASSEMBLEA\nIl giorno 11.11.2024 si riuniscono i signori RIVA ADA, SASSO BRUNO e NERI CARLO.\nASSENTI: PINI DORA\n",
			), `title: VERBALE DI ASSEMBLEA
day: 2024-11-11
`},
		{"head count only", "a.txt", []byte(`Verbale n. 7/2024
Il giorno 30 settembre 2024, alle ore 16:00, presso la Biblioteca civica, si è tenuta la riunione del Gruppo di auto mutuo aiuto.

Presenti: 9 persone (elenco agli atti).

Punto 1: Nuovo orario
Si propone di anticipare alle 17. Votazione: 8 sì, 1 no. Approvato.

Punto 2: Cassa comune
Nessuno è favorevole: proposta ritirata.
`), `day: 2024-09-30
from: 16:00
place: la Biblioteca civica
present: 9
* Nuovo orario
* Cassa comune
? Nuovo orario > Si propone di anticipare alle 17. Votazione: 8 sì, 1 no. Approvato. [counted 8-1-0] adopted
`},
		{"letters for votes", "b.csv",
			[]byte(
				"Nome;Ruolo;Voto punto 1;Voto punto 2\nAda Riva;utente;F;C\nBruno Sasso;familiare;F;A\nCarlo Neri;medico;C;F\n",
			), `- Ada Riva, user
- Bruno Sasso, family
- Carlo Neri, professional
* Voto punto 1
  > Voto punto 1 [named Ada:+ Bruno:+ Carlo:-] unspecified
* Voto punto 2
  > Voto punto 2 [named Ada:- Bruno:0 Carlo:+] unspecified
`},
		{"a motion carried in its own sentence", "c.txt", []byte(`Minutes - Service User Council - 9 Feb 2024
Present: Ann Smith, Bob Jones, Carol White (nurse)
Absent: none

Item 1: Garden
Motion to reopen the garden. 2 in favour, 1 against. Motion carried.
Item 2: Menu
The council voted 3-0 to keep the menu.
`), `title: Minutes - Service User Council - 9 Feb 2024
day: 2024-02-09
- Ann Smith
- Bob Jones
- Carol White, professional
* Garden
* Menu
? Garden > Motion to reopen the garden. 2 in favour, 1 against. Motion carried. [counted 2-1-0] adopted
? Menu > The council voted 3-0 to keep the menu. [counted] unspecified
`},
		{"signatures beside absences", "d.docx",
			docx(t, wordTable("Cognome e nome | Presente (firma) | Assente giustificato", "Riva Ada | Ada Riva | ", "Sasso Bruno | | X", "Neri Carlo | Neri | ")), `- Riva Ada
- Sasso Bruno, away
- Neri Carlo
`},
		{"an election", "e.txt", []byte(`Assemblea del 2 ottobre 2024
Presenti: Ada Riva, Bruno Sasso, Carlo Neri, Dora Pini

1. Elezione del portavoce
Ada Riva 3 voti, Bruno Sasso 1 voto. È eletta Ada Riva.

2. Spese
L'assemblea non raggiunge un accordo e rinvia la decisione.
`), `title: Assemblea del 2 ottobre 2024
day: 2024-10-02
- Ada Riva
- Bruno Sasso
- Carlo Neri
- Dora Pini
* Elezione del portavoce
* Spese
? Elezione del portavoce > Ada Riva 3 voti, Bruno Sasso 1 voto. È eletta Ada Riva. [counted] adopted
? Spese > L'assemblea non raggiunge un accordo e rinvia la decisione. [unspecified] no_decision
`},
		{"a register by month", "f.xlsx",
			xlsx(t, nil, []string{"Nome | gen | feb | mar", "Ada Riva | 1 | 1 | 0", "Bruno Sasso | 0 | 1 | 1"}),
			`- Ada Riva, away
- Bruno Sasso
`},
		{"notes of a small group", "g.txt", []byte(`Incontro del 15/1/25
C'erano Ada, Bruno e Carla.
Abbiamo deciso tutti insieme di fare la gita a marzo.
`), `day: 2025-01-15
?  > Abbiamo deciso tutti insieme di fare la gita a marzo. [agreed] adopted
`},
		{"votes against by name", "h.txt", []byte(`Verbale del 6 giugno 2024
Presenti: Ada Riva, Bruno Sasso, Carlo Neri

1. Bilancio
Il bilancio è approvato con il voto contrario di Carlo Neri.
2. Sede
Il trasferimento è approvato all'unanimità dei presenti, con l'eccezione di Bruno Sasso che si astiene.
`), `day: 2024-06-06
- Ada Riva
- Bruno Sasso
- Carlo Neri
* Bilancio
* Sede
? Bilancio > Il bilancio è approvato con il voto contrario di Carlo Neri. [counted] adopted
? Sede > Il trasferimento è approvato all'unanimità dei presenti, con l'eccezione di Bruno Sasso che si astiene. [counted] unspecified
`},
		{"a table of decisions", "a.docx",
			docx(
				t,
				wordText("Riunione del 12 febbraio 2025", "Presenti: Ada Riva, Bruno Sasso, Carlo Neri")+wordTable(
					"Punto | Decisione | Esito", "Orari | Aprire il sabato | Approvato (2 a favore, 1 contrario)",
					"Menù | Cambiare fornitore | Respinto",
				),
			), `day: 2025-02-12
- Ada Riva
- Bruno Sasso
- Carlo Neri
* Orari
* Menù
? Orari > Aprire il sabato. Approvato (2 a favore, 1 contrario) [counted 2-1-0] adopted
? Menù > Cambiare fornitore. Respinto [unspecified] rejected
`},
		{"quorum missing", "b.txt", []byte(`Assemblea dei soci del 3 marzo 2025
Presenti 8 soci su 40. Manca il numero legale: l'assemblea non può deliberare.
`), `title: Assemblea dei soci del 3 marzo 2025
day: 2025-03-03
present: 8
`},
		{"presence by hour", "c.txt", []byte(`Verbale del 5 maggio 2025, ore 15
Presenti: Ada Riva, Bruno Sasso (dalle 16), Carlo Neri (esce alle 16.30)

1. Gita
Approvata da tutti.
`), `day: 2025-05-05
from: 15:00
- Ada Riva
- Bruno Sasso
- Carlo Neri
? Gita > Gita. Approvata da tutti. [agreed] adopted
`},
		{"votes in a Word table", "d.docx",
			docx(
				t,
				wordTable(
					"Nominativo | Rappresenta | Sì | No | Ast.", "Ada Riva | Utenti | X | |", "Bruno Sasso | Familiari | | X |",
					"Carlo Neri | Operatori | | | X",
				),
			), `- Ada Riva, user
- Bruno Sasso, family
- Carlo Neri, professional
?  > Favorevoli: Ada Riva; Contrari: Bruno Sasso; Astenuti: Carlo Neri [named Ada:+ Bruno:- Carlo:0] unspecified
`},
		{"an amended motion", "e.txt", []byte(`Verbale 20 giugno 2025
Presenti: Ada Riva, Bruno Sasso, Carlo Neri

1) Regolamento
L'emendamento di Sasso è respinto: 1 favorevole, 2 contrari. Il regolamento è poi approvato con 3 voti a favore.
`), `day: 2025-06-20
- Ada Riva
- Bruno Sasso
- Carlo Neri
? Regolamento > Regolamento. L'emendamento di Sasso è respinto: 1 favorevole, 2 contrari. [counted 1-2-0] rejected
? Regolamento > Il regolamento è poi approvato con 3 voti a favore. [counted] adopted
`},
		{"a vote with words for numbers", "f.txt", []byte(`Riunione 7 luglio 2025
Presenti: sei persone

1) Colore della sala
Quattro favorevoli, due astenuti, nessun contrario: si dipinge di giallo.
`), `day: 2025-07-07
present: 6
? Colore della sala > Quattro favorevoli, due astenuti, nessun contrario: si dipinge di giallo. [counted 4-0-2] unspecified
`},
		{"a workbook with comments", "g.xlsx",
			xlsx(t, nil, []string{
				"PRESENZE CONSULTA | | |", "Nominativo | Ente | 10/09 | 08/10", "Ada Riva | Ass. Il Ponte | P | P",
				"Bruno Sasso | CSM Nord | A | P",
			}), `title: PRESENZE CONSULTA
- Ada Riva, association
- Bruno Sasso, professional
`},
		{"an e-mail", "h.txt", []byte(`Ciao a tutti,
ecco il riassunto di ieri (martedì 4 novembre 2025): eravamo in cinque, Ada, Bruno, Carlo, Dora ed Elio.
Abbiamo approvato il volantino, con Carlo contrario.
Prossima volta il 2 dicembre.
`), "?  > Abbiamo approvato il volantino, con Carlo contrario. [counted] adopted\n"},
	} {
		d, err := minutesdraft.Read(c.name, c.data)
		if err != nil {
			t.Errorf("%s: %v", c.what, err)
		} else if got := formatDraft(d); got != c.want {
			t.Errorf("%s is read as\n%s\nand not as\n%s\nunused %v", c.what, got, c.want, d.Unused)
		}
	}
}
