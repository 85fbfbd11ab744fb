package minutesdraft_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func suggested(parsed *apiv1.ReadDocumentResponse, kind apiv1.Suggestion) (texts []string) {
	for _, unused := range parsed.Unused {
		if unused.Suggestion == kind {
			texts = append(texts, unused.Words)
		}
	}
	return texts
}

func TestDay_NeedsEvidenceAndNoRival(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"Minutes of the meeting of Tuesday 9 June 2026":                              "2026-06-09",
		"Minutes of the meeting of Monday 9 June 2026":                               "",
		"Minutes of the meeting of 1 9 June 2026":                                    "",
		"Riunione del 8 e 9 giugno 2026":                                             "",
		"date: 2026-08-26\nAllotment society":                                        "",
		"Board meeting\nThe minutes of the meeting held on 5 May 2026 were read.":    "",
		"Board meeting\nThe annual meeting will be held on 7 July 2026.":             "",
		"Board meeting, 9 June 2026\nThe fair was held on 5 May 2026 in the square.": "2026-06-09",
		"Board meeting\nNotice: https://example.org/2026/05/20/meeting":              "",
	} {
		parsed := readText(t, text)
		if got := parsed.Day.GetValue(); got != want || got == "" && len(parsed.Days) == 0 {
			t.Errorf("%q: got day %q and offers %v, want day %q or else offers", text, got, parsed.Days, want)
		}
	}
}

func TestPlace_IsWhole(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"Il comitato si è riunito presso la scuola G. Rodari in via Verdi n. 4.": "la scuola G. Rodari in via Verdi n. 4",
		"Si parla a lungo delle feste che il circolo vuole fare durante\nl'estate.\n" +
			"luogo: sede del circolo, in fondo al cortile della biblioteca\npresenti:\n- Ada Riva": "sede del circolo, " +
			"in fondo al cortile della biblioteca",
		"The meeting was held at the Old School on Tuesday 9 June 2026.":     "the Old School",
		"The meeting was held at the office located at 12 Mill Lane.":        "",
		"Il comitato si è riunito presso il Centro per le famiglie.":         "",
		"Il comitato si è riunito presso la sede per discutere il bilancio.": "la sede",
		"Venue: St. Anne's Hall": "St. Anne's Hall",
		"Venue: The Last Drop":   "",
	} {
		if got := readText(t, text).Place.GetValue(); got != want {
			t.Errorf("%q: got place %q, want %q", text, got, want)
		}
	}
}

func TestHour_IsNotTakenFromTheDiscussion(t *testing.T) {
	t.Parallel()

	parsed := readText(t, "Verbale del 9 giugno 2026\n"+
		"Chi si è offerto per il turno passerà a ritirare la verdura alle 19 del mercoledì, con le chiavi.")
	if parsed.From != nil {
		t.Errorf("got start %q, want none", parsed.From.Value)
	}
}

// "Socio" and "member" are also headings of a column of names.
func TestTable_RoleOfMemberIsNotAHeading(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"Presenti\nNome\tRuolo\nAda Riva\tsocia\nLeo Dini\tsocio",
		"Presenti\nN.\tCognome\tNome\tQualifica\n1\tRiva\tAda\tsocia\n2\tDini\tLeo\tsocio",
		"Minutes of the board\nPresent\nName\tRole\nAnn Reed\tMember\nTom Hale\tChair\n1. Fair\nIt went well.",
	} {
		if got := readText(t, text).People; len(got) != 2 {
			t.Errorf("%q: got people %v, want two", text, got)
		}
	}
}

func TestDecision_IncludesTheMotionThatWasSeconded(t *testing.T) {
	t.Parallel()
	const want = "Ann motioned to approve the hedge contract. Tom seconded the motion and the motion passed unanimously."

	parsed := readText(t, "Minutes of the meeting of the board\n1. Hedge\n"+want)
	if got := offersIn(parsed); len(got) != 1 || strings.Join(got[0].pieces, " ") != want {
		t.Errorf("got decisions %v, want one with the words %q", got, want)
	}
}

func TestPeople_AreAllFilledInOrAllOffered(t *testing.T) {
	t.Parallel()
	const title = "Minutes of the meeting of the board\n"

	for list, want := range map[string]string{
		"Present: Ann Reed, Tom McNeill, Mary Ann Shaw, Eve O'Dell":                                  "Ann Reed; Tom McNeill; Mary Ann Shaw; Eve O'Dell",
		"Present:\n- [x] Ann Reed\n- [ ] Tom Hale":                                                   "Ann Reed; Tom Hale (absent)",
		"Present: Ann Reed, Tom HaleY, Eve Moss":                                                     "suggested",
		"Present: Ann Reed, Tom Hale Northfield, Eve Moss":                                           "suggested",
		"Present:\n- Ann Reed\n- Tom Hale (could not come)":                                          "suggested",
		"Present:\n- Ann Reed\n- Bright Futures - Tom Hale":                                          "suggested",
		"Present:\n✓ Ann Reed\n✗ Tom Hale":                                                           "suggested",
		"Present:\nAnn Reed\nKitchen Rota\nThe rota has gaps.":                                       "suggested",
		"Present:\nAnn Reed, Bright Futures\nTom Hale, Green Acres":                                  "suggested",
		"Present: Ann Reed, Tom Hale, Mary Ann\nShaw, Eve Moss, Joe Bell":                            "suggested",
		"Present:\n- [ ] Ann Reed\n- [ ] Tom Hale":                                                   "suggested",
		"Present:\n- Ann Reed*\n- Tom Hale\n- Eve Moss":                                              "suggested",
		"Present:\n- Ann Reed - Y\n- Tom Hale\n- Eve Moss":                                           "suggested",
		"Present:\n- AR Ann Reed\n- TH Tom Hale":                                                     "suggested",
		"- Present\n  - Ann Reed\n  - Tom Hale\n- Spring Fair\n  - it rained":                        "suggested",
		"Apologies\n\nSpring Fair\n\nIt rained.":                                                     "suggested",
		"Present (in bold): Ann Reed, Tom Hale":                                                      "suggested",
		"Present: Ann Reed, Tom Hale\nApologies: Tom Hale":                                           "suggested",
		"Present: Ann Reed, Tom Hale\n\nTom Hale was absent.":                                        "suggested",
		"Present: Ann Reed\nAbsent: Tom Hale\n\nTom joined for the vote.":                            "suggested",
		"Present: Ann Reed, Tom Hale, Eve Moss, Joe Bell, Meg Lowe, Ian":                             "suggested",
		"\nName\tPresent\nAnn Reed\tx\nTom Hale\tabroad\n\nThe fair went well, as it did last year.": "suggested",
		"Present: Alderman Reed, Alderman Hale":                                                      "suggested",
		"Absent: Ann Reed, Tom Hale Guests: Eve Moss":                                                "suggested",
		"Expected attendees: Ann Reed, Tom Hale":                                                     "suggested",
		"Present: Ann Reed\n\n1. Trip\nParticipants: Tom Hale, Eve Moss, Joe Bell":                   "suggested",
	} {
		parsed := readText(t, title+list)

		var got []string
		for _, person := range parsed.People {
			if person.Absent {
				person.Name += " (absent)"
			}
			got = append(got, person.Name)
		}
		if suggested(parsed, apiv1.Suggestion_SUGGESTION_PEOPLE) != nil {
			got = append(got, "suggested")
		}

		if got := strings.Join(got, "; "); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestDecision_IsSuggestedInAnyWords(t *testing.T) {
	t.Parallel()

	for line, want := range map[string]bool{
		"Il comitato affida l'orto ai volontari.":           true,
		"Si sposta la festa a settembre.":                   true,
		"The meeting instructed the clerk to write.":        true,
		"All others present, Ann Reed too, were in favour.": true,
		"Ada Riva: 21":                      true,
		"The fee will be raised in May.":    true,
		"RESHUFFLED":                        true,
		"Il comitato discute a lungo.":      false,
		"Si ricorda la festa di settembre.": false,
		"Letto, approvato e sottoscritto.":  false,
	} {
		parsed := readText(t, opening+"\n1. Sala\nCandidature\n"+line+"\nSe ne riparla con calma in autunno.")
		if got := slices.Contains(suggested(parsed, apiv1.Suggestion_SUGGESTION_DECISION), line); got != want {
			t.Errorf("%q: got suggested = %t, want %t", line, got, want)
		}
	}
}

func TestDecision_IsSuggestedByItsPosition(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		"The members resolved:\n- a new gate\n- blue paint":    "blue paint",
		"Election of officers\nTreasurer: Ann Reed":            "Treasurer: Ann Reed",
		"Ann moved that the\n\nhall opens on Sundays as well.": "hall opens on Sundays as well.",
	} {
		got := suggested(readText(t, "Minutes of the committee\n\n"+text), apiv1.Suggestion_SUGGESTION_DECISION)
		if !slices.Contains(got, want) {
			t.Errorf("%q: got suggestions %q, want %q among them", text, got, want)
		}
	}
}

func TestChosenSentence_OffersItsTotals(t *testing.T) {
	t.Parallel()

	for sentence, want := range map[string]string{
		"Si vota la tenda: 9 a 4.":                     "9-4",
		"La tenda passa per 9 voti a 4":                "9-4",
		"La tenda è respinta 9 a 4.":                   "4-9",
		"The tent is not carried, 4 to 9.":             "4-9",
		"Abbiamo scelto: 5 favorevoli, 2 contrari":     "5-2",
		"La sala apre da 9 a 12.":                      "0-0",
		"Approve the accounts at 31/12/2024":           "0-0",
		"Si approva il rendiconto al 30/04/2026.":      "0-0",
		"Il bilancio è approvato per 31/12/2024.":      "0-0",
		"Approvato il nuovo orario, ore 9-12.":         "0-0",
		"Si vota l'orario: 9-12.":                      "0-0",
		"Approved: opening hours 9-12":                 "0-0",
		"Approvata la gita per 3-4 persone.":           "0-0",
		"Si approva il verbale n. 3/25.":               "0-0",
		"La proposta di aprire alle 9:30 è approvata.": "0-0",
		"Approvato l'orario 9-12 con 5 voti a 2.":      "5-2",
		"The motion was defeated by 5-2.":              "2-5",
	} {
		tally := chosenDecision(sentence).Tally
		if got := fmt.Sprintf("%d-%d", tally.GetFor(), tally.GetAgainst()); got != want {
			t.Errorf("%q: got totals %s, want %s", sentence, got, want)
		}
	}
}

func TestDecision_IsSuggestedWithoutItsWholeWording(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"The committee decided to share the takings among",
		"The committee decided to give the old benches to Saint\nMartin School",
		"The hall is cold.\n\nSome want a stove.\n\nVote taken and passed unanimously",
		"Approved by unanimous consent.",
		"Ann moved to accept the offer. Motion carried.",
		"Ann moved to keep these as they are. Motion carried.",
		"Ann moved to buy a new tent. Motion carried unanimously. Tom abstained.",
		"All agreed to discuss the roof at the next meeting.",
		"The committee approved several locations.",
		"- The hall closes at nine henceforth.\n- Ann Reed brought a cake for everyone.",
	} {
		parsed := readText(t, "Minutes of the committee\n\n"+text)
		if len(parsed.Items) > 0 || len(suggested(parsed, apiv1.Suggestion_SUGGESTION_DECISION)) == 0 {
			t.Errorf("%q: got items %v and unused text %v, want only a suggested decision", text, parsed.Items, parsed.Unused)
		}
	}
}

func TestItem_NeedsATopic(t *testing.T) {
	t.Parallel()

	for _, title := range []string{"Agenda item 4/12", "Meeting ended by Ann", "Doors locked at 21:10", "See you soon!"} {
		items := readText(t, "Minutes\n\n1. Garden\nIt is dry.\n\n2. Library\nIt is full.\n\n3. "+title).Items
		if len(items) != 2 {
			t.Errorf("%q: got items %v, want only Garden and Library", title, items)
		}
	}
}
