package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Reading of tables with a row for each person and a column for each decision, with the day above them, and of polls
// exported from Loomio.

var (
	nameHead = lazy(
		`(?i)^\W*(?:cognome e nome|nome e cognome|nome|cognome|nominativo|componenti|soci[oa]?|iscritt[oaie]|members?|partecipant[ei]s?|chi|person[ae]|name|participant|voter_name|surname|first name|last name)\W*$`,
	)
	sideHead = lazy(
		`(?i)^\W*(?:per chi (?:siede|è qui)|siede per|componente|ruolo|funzione|rappresentanza|rappresenta|qualifica|categoria|gruppo|ente|organizzazione|organi[sz]ation|category|side|role|group|constituency)\W*$`,
	)
	absentHead  = lazy(`(?i)\bassent[ei]?\b|\babsent\b|giustificat`)
	presentHead = lazy(`(?i)^\W*(?:presen(?:te|ti|za|ze|t)|c'era|attended)\W*$`)
	absentWord  = lazy(`(?i)^\W*(?:assente|assenti|a\.?g\.?|ass\.?|absent|no|giustificat[oa]|0)\W*$`)
	totalRow    = lazy(`(?i)^\W*(?:totale|totali|total|somma)\b`)
	labelled    = lazy(`(?i)^\W*(giorno|data|day|date|luogo|dove|sede|place|incontro|titolo|title|meeting)\W*$`)
)

func draftFromTable(rows [][]string, day string) *apiv1.ReadDocumentResponse {
	d := &apiv1.ReadDocumentResponse{}
	for i, r := range rows[:min(len(rows), 8)] { // saving the file again may have added a title above
		if strings.EqualFold(r[0], "poll") && filled(r) == 1 && poll(d, rows, i) {
			return d
		}
	}
	head := headOf(rows)
	for i, r := range rows[:max(head, 0)] {
		readAboveTable(d, r, i+1)
	}
	if head < 0 {
		for i, r := range rows {
			readAboveTable(d, r, i+1)
		}
		return d
	}
	t := &table{d: d, rows: rows, head: head, day: day}
	d.Items = t.read()
	return d
}

// headOf returns the index of the row with the column headings: the first one with a heading for names, or the last
// such row if the headings take several rows. Without one, it is the first row with several cells.
func headOf(rows [][]string) int {
	for i, r := range rows {
		if !namesColumns(r) {
			continue
		}
		for i+1 < len(rows) && namesColumns(rows[i+1]) {
			i++
		}
		return i
	}
	for i, r := range rows {
		if filled(r) > 1 && !labelled().MatchString(r[0]) {
			return i
		}
	}
	return -1
}

func namesColumns(r []string) bool {
	return filled(r) > 1 && slices.ContainsFunc(r, nameHead().MatchString)
}

func filled(r []string) (n int) {
	for _, c := range r {
		if c != "" {
			n++
		}
	}
	return n
}

// readAboveTable reads the title, the day and the place above a table.
func readAboveTable(d *apiv1.ReadDocumentResponse, r []string, line int) {
	if filled(r) == 0 {
		return
	}
	label, value := "", strings.TrimSpace(strings.Join(r, " "))
	if labelled().MatchString(r[0]) {
		label, value = strings.ToLower(strings.Trim(r[0], " :")), strings.TrimSpace(strings.Join(r[1:], " "))
	} else if before, rest, ok := strings.Cut(r[0], ":"); ok && labelled().MatchString(before) {
		label, value = strings.ToLower(before), strings.TrimSpace(rest+" "+strings.Join(r[1:], " "))
	}
	if value == "" {
		return
	}
	g := &apiv1.Guess{Value: value, Line: uint32(line)}
	switch label {
	case "luogo", "dove", "sede", "place":
		d.Place = g
		return
	case "incontro", "titolo", "title", "meeting":
		d.Title = g
	case "":
		if d.Title == nil && len(value) <= 120 {
			d.Title = g
		}
	}
	if day := dayIn(value); day != "" && d.Day == nil {
		d.Day = &apiv1.Guess{Value: day, Line: uint32(line)}
	}
}

// poll reads a table that Loomio exported: the poll's details, its options, and a row for each vote. Votes for one
// of several options are not ballots for or against, so such polls only give the question and the result.
func poll(d *apiv1.ReadDocumentResponse, rows [][]string, at int) bool {
	if len(rows) < at+3 {
		return false
	}
	meta := map[string]string{}
	for i, key := range rows[at+1] {
		if i < len(rows[at+2]) {
			meta[strings.ToLower(key)] = rows[at+2][i]
		}
	}
	line := uint32(at + 3)
	if meta["title"] == "" {
		return false
	}
	x := &apiv1.GuessedDecision{Words: meta["title"], Line: line, How: apiv1.HowDecided_HOW_DECIDED_NAMED}
	d.Title = &apiv1.Guess{Value: meta["title"], Line: line}
	for _, key := range []string{"closed_at", "created_at"} {
		if day := dayIn(meta[key]); day != "" && d.Day == nil {
			d.Day = &apiv1.Guess{Value: day, Line: line}
		}
	}
	d.Items = []*apiv1.GuessedItem{{Title: meta["title"], Line: line, Decisions: []*apiv1.GuessedDecision{x}}}
	var head []string
	for i, r := range rows {
		switch {
		case len(r) > 0 && strings.EqualFold(r[0], "votes") && i+1 < len(rows):
			head = rows[i+1]
		case head != nil && i > 0 && !strings.EqualFold(rows[i-1][0], "votes"):
			name := ""
			var chosen []eventv1.Choice
			for c, key := range head {
				if c >= len(r) {
					break
				}
				if strings.EqualFold(key, "voter_name") {
					name = r[c]
				} else if choice, ok := parseBallot(key); ok && r[c] != "" && r[c] != "0" {
					chosen = append(chosen, choice)
				}
			}
			if name == "" {
				continue
			}
			if len(chosen) == 1 {
				x.Ballots = append(x.Ballots, &apiv1.GuessedBallot{Person: uint32(len(d.People)), Choice: chosen[0]})
			}
			d.People = append(d.People, &apiv1.GuessedPerson{Name: name, Line: uint32(i + 1)})
		}
	}
	if len(x.Ballots) == 0 {
		x.How = apiv1.HowDecided_HOW_DECIDED_UNSPECIFIED
		if said := meta["outcome_statement"]; said != "" {
			x.Words += ": " + said
		}
	}
	return true
}
