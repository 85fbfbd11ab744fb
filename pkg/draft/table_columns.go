package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// kind is the content of a table column.
type kind int

const (
	kindOther kind = iota
	kindName
	kindSide
	kindOffice
	kindPresent // also signatures, because people who signed were present
	kindAbsent
	kindHolder // who votes for an absent person by proxy
	kindDay    // attendance on one day
	kindChoice // a tick under an answer, such as "favorevole"
	kindVote   // each person's vote on one question
)

var (
	officeHead    = lazy(`(?i)^\W*(?:carica|incarico|office|position)\W*$`)
	holderHead    = lazy(`(?i)\b(?:delega a|delegat[oa]|rappresentat[oa] da|represented by|proxy)\b`)
	signatureHead = lazy(`(?i)\bfirm[ae]\b|\bsignatures?\b|\bsigned\b`)
	noteHead      = lazy(
		`(?i)^\W*(?:note?s?\b.*|reason|motivo|n\.?|nr\.?|num\.?|#|e-?mail|tel\.?|telefono|cell\.?|phone)\W*$`,
	)
	rowNumber = lazy(`(?i)^\W*(?:n\.?|nr\.?|num\.?|#)\W*$`)
	shortDate = lazy(`(?i)^\W*(?:(?:lun|mar|mer|gio|ven|sab|dom|mon|tue|wed|thu|fri|sat|sun)\pL*\W+)?` +
		`(?:\d{1,2}[./-]\d{1,2}(?:[./-]\d{2,4})?|\d{1,2}[\s-]\pL{3,9}(?:[\s-]\d{2,4})?|\pL{3,9}[\s-]\d{2,4}` +
		`|gen|feb|mar|apr|mag|giu|lug|ago|set|ott|nov|dic|jan|may|jun|jul|aug|sep|oct|dec)\W*$`)
	questionHead = lazy(`(?i)\?|\b(?:voto|votazione|decisione|decision|proposta|proposal|mozione|motion|delibera` +
		`|approva\pL*|vote|bilancio)\b` +
		`|^\W*(?:\pL+[aei]r(?:e|si|lo|la|li|le)|apertura|chiusura|acquisto)\b`)
	choiceHead = lazy(`(?i)^\W*(?:vot[oi]\s+)?(?:(favorevol[ei]|a favore|sì|si|for|in favou?r|yes)` +
		`|(contrari[oae]?|against|no)|(ast\.?|astenut[oiae]|astensioni?|abstain(?:ed)?|abstentions?))\W*$`)
)

// clearVotes has words that only stand for votes, shortVotes those that can also mean something else.
var clearVotes, shortVotes = map[string]eventv1.Choice{}, map[string]eventv1.Choice{}

func init() {
	add := func(to map[string]eventv1.Choice, c eventv1.Choice, words string) {
		for _, w := range strings.Fields(words) {
			to[w] = c
		}
	}
	add(clearVotes, eventv1.Choice_CHOICE_FOR, "favorevole favorevoli favor for agree accordo consent")
	add(clearVotes, eventv1.Choice_CHOICE_AGAINST,
		"contrario contraria contrari against disagree disaccordo block objection obiezione blocco")
	add(clearVotes, eventv1.Choice_CHOICE_ABSTAIN, "astenuto astenuta astenuti astensione abstain abstained abstention")
	add(shortVotes, eventv1.Choice_CHOICE_FOR, "f sì si s yes y ok true vero")
	add(shortVotes, eventv1.Choice_CHOICE_AGAINST, "c no n false falso")
	add(shortVotes, eventv1.Choice_CHOICE_ABSTAIN, "a")
}

// parseBallot reads a vote from a column heading or a cell that contains nothing else.
func parseBallot(cell string) (eventv1.Choice, bool) {
	cell = strings.ToLower(strings.Trim(cell, " .!"))
	if c, ok := clearVotes[cell]; ok {
		return c, true
	}
	c, ok := shortVotes[cell]
	return c, ok
}

// column is one column of a table.
type column struct {
	kind   kind
	title  string // without a heading shared with other columns
	group  string // the shared heading
	choice eventv1.Choice
	cells  []string
	marks  []mark
}

// table has one row for each person, and columns for their details, their attendance and their votes.
type table struct {
	d       *apiv1.ReadDocumentResponse
	rows    [][]string
	head    int    // index of the row with the headings
	first   int    // number of document lines above the table
	day     string // the day to read from an attendance register; "" = the last one
	gaps    bool   // see document
	columns []*column
	// hasAttendance is true if a column shows who was present.
	hasAttendance bool
}

func cellAt(r []string, i int) string {
	if i < 0 || i >= len(r) {
		return ""
	}
	return r[i]
}

func (t *table) line(row int) uint32 { return uint32(t.first + row + 1) }

// read adds the people in the table to the draft, and returns the questions that they voted on.
func (t *table) read() (items []*apiv1.GuessedItem) {
	t.classify()
	t.chooseDay()
	people := t.people()
	t.listLostColumns()
	var votes []*column
	for i, c := range t.columns {
		switch {
		case c.kind == kindVote:
			votes = append(votes, c)
		case c.kind == kindChoice && (i == 0 || t.columns[i-1].kind != kindChoice || t.columns[i-1].group != c.group):
			votes = append(votes, t.mergeChoices(i))
		}
	}
	voted, missing := map[int]bool{}, map[int]bool{}
	for _, c := range votes {
		letters := slices.ContainsFunc(c.cells, func(s string) bool {
			return strings.EqualFold(s, "f") || strings.EqualFold(s, "c")
		})
		x := &apiv1.GuessedDecision{Words: c.title, Line: t.line(t.head), How: apiv1.HowDecided_HOW_DECIDED_NAMED}
		for row, who := range people {
			choice, ok := parseVote(c.cells[row])
			switch {
			case who < 0:
			// Without these, "a" may mean "assente".
			case ok && (letters || !strings.EqualFold(strings.Trim(c.cells[row], " ."), "a")):
				x.Ballots, voted[who] = append(x.Ballots, &apiv1.GuessedBallot{Person: uint32(who), Choice: choice}), true
			case absentWord().MatchString(c.cells[row]) || absentHead().MatchString(c.cells[row]):
				missing[who] = true
			case strings.Trim(c.cells[row], dashes+emptyBoxes+" ") != "":
				t.unused(row, t.d.People[who].Name+": "+c.cells[row])
			}
		}
		if len(x.Ballots) > 0 { // a column without any vote has other content
			items = append(items, &apiv1.GuessedItem{
				Title: strings.TrimRight(c.title, "?"), Line: x.Line, Decisions: []*apiv1.GuessedDecision{x},
			})
		}
	}
	for _, who := range people {
		if who >= 0 && voted[who] && t.d.People[who].Absent && !t.d.People[who].ByProxy && t.hasAttendance {
			t.d.Unused = append(t.d.Unused, &apiv1.UnusedText{Line: t.d.People[who].Line, Words: t.d.People[who].Name})
		}
		if who >= 0 {
			t.d.People[who].Absent = !voted[who] && (t.d.People[who].Absent || missing[who]) || t.d.People[who].ByProxy
		}
	}
	return items
}

// parseVote reads a vote from a cell. A single tick or cross is a vote for, and an empty box or a dash is no vote.
func parseVote(cell string) (eventv1.Choice, bool) {
	if c, ok := parseBallot(cell); ok {
		return c, true
	}
	bare := strings.ToLower(strings.Trim(cell, " ()[]"))
	return eventv1.Choice_CHOICE_FOR, bare != "" && strings.Trim(bare, "x"+ticks+"☒") == ""
}

// classify determines the content of each column from its heading and its cells.
func (t *table) classify() {
	width := 0
	for _, r := range t.rows {
		width = max(width, len(r))
	}
	group := ""
	for i := range width {
		c := &column{title: cellAt(t.rows[t.head], i)}
		// With two rows of headings, an upper heading also covers the columns to its right.
		if t.head > 0 && namesColumns(t.rows[t.head-1]) {
			if above := cellAt(t.rows[t.head-1], i); above != "" {
				group = above
			}
			if c.group = group; c.title == "" || c.title == group {
				c.title, c.group = group, ""
			}
		}
		for _, r := range t.rows[t.head+1:] {
			c.cells = append(c.cells, ticked(cellAt(r, i)))
		}
		c.marks = marksOf(c.cells)
		c.kind, c.choice = c.classify()
		t.columns = append(t.columns, c)
	}
	if !slices.ContainsFunc(t.columns, func(c *column) bool { return c.kind == kindName }) && width > 0 {
		t.columns[0].kind = kindName
	}
	choices := 0
	for _, c := range t.columns {
		if c.kind == kindChoice {
			choices++
		}
	}
	for _, c := range t.columns {
		if c.kind == kindChoice && choices < 2 { // "Sì" alone is not a set of answers
			c.kind = kindOther
		}
	}
}

func (c *column) classify() (kind, eventv1.Choice) {
	switch title := c.title; {
	case strings.Join(c.cells, "") == "" && title == "":
		return kindOther, 0
	case nameHead().MatchString(title):
		return kindName, 0
	case officeHead().MatchString(title):
		return kindOffice, 0
	case sideHead().MatchString(title):
		return kindSide, 0
	case noteHead().MatchString(title):
		return kindOther, 0
	case presentHead().MatchString(title), strings.EqualFold(title, "p"):
		return kindPresent, 0
	case absentHead().MatchString(title), strings.EqualFold(title, "a") && presentHead().MatchString(c.group):
		return kindAbsent, 0
	case signatureHead().MatchString(title):
		return kindPresent, 0
	case holderHead().MatchString(title):
		return kindHolder, 0
	}
	clear, short, attendance, other, said := 0, 0, 0, 0, map[string]bool{}
	for i, cell := range c.cells {
		bare := strings.ToLower(strings.Trim(cell, " .!"))
		_, isClear := clearVotes[bare]
		_, isShort := shortVotes[bare]
		switch {
		case c.marks[i] == markNone:
		case isClear:
			clear++
		case absentHead().MatchString(cell):
		case bare == "p", rowPresent().MatchString(cell):
			attendance++
		case isShort, c.marks[i] == markYes, c.marks[i] == markNo:
			short++
			said[bare] = true
		default:
			other++
		}
	}
	dated := dayIn(c.title) != "" || shortDate().MatchString(c.title)
	switch m := choiceHead().FindStringSubmatch(c.title); {
	case m != nil && clear == 0:
		for i := range 3 {
			if m[i+1] != "" {
				return kindChoice, eventv1.Choice(i + 1)
			}
		}
	case clear > 0 && attendance == 0:
		return kindVote, 0
	case dated && short+attendance > 0 && other <= short+attendance:
		return kindDay, 0
	case attendance > 0 && other == 0:
		return kindPresent, 0
	case other == 0 && short > 0 && (questionHead().MatchString(c.title+" "+c.group) || said["f"] && said["c"]):
		return kindVote, 0
	case other > 0 && c.namesSides():
		return kindSide, 0
	}
	return kindOther, 0
}

// namesSides reports whether every cell with text names a constituency and nothing longer, whatever the heading says.
func (c *column) namesSides() bool {
	return !slices.ContainsFunc(c.cells, func(cell string) bool {
		return cell != "" && (constituencyIn(cell) == "" || len(strings.Fields(cell)) > 3)
	})
}

// chooseDay selects one day of a register with several meetings. It lists the others, so that a person can choose
// another one.
func (t *table) chooseDay() {
	var days []*column
	name := func(c *column) string {
		if day := dayIn(c.title); day != "" {
			return day
		}
		return c.title
	}
	for _, c := range t.columns {
		if c.kind == kindDay {
			days = append(days, c)
		}
	}
	if len(days) == 0 {
		return
	}
	chosen := -1
	for i, c := range days {
		marked := slices.ContainsFunc(c.marks, func(m mark) bool { return m == markYes || m == markProxy })
		switch {
		case t.day != "":
			if name(c) == t.day {
				chosen = i
			}
		case t.d.Day != nil && slices.ContainsFunc(days, func(o *column) bool { return name(o) == t.d.Day.Value }):
			if name(c) == t.d.Day.Value {
				chosen = i
			}
		case marked:
			chosen = i
		}
	}
	if chosen < 0 {
		chosen = len(days) - 1
	}
	day := name(days[chosen])
	for i, c := range days {
		if len(days) > 1 {
			t.d.Days = append(t.d.Days, name(c))
		}
		if c.kind = kindOther; i == chosen {
			c.kind = kindPresent
		}
		c.title = "" // it belongs to another meeting, so it is not missing from this draft
	}
	if dayIn(day) != "" {
		t.d.Day = &apiv1.Guess{Value: day, Line: t.line(t.head)}
	} else if len(days) > 1 {
		t.d.Day = nil
	}
	if len(days) > 1 { // the selected day comes first
		t.d.Days = slices.Insert(slices.Delete(t.d.Days, chosen, chosen+1), 0, day)
	}
}

// people adds the person of each row, and returns their indexes in the draft, or -1 for rows without a person.
func (t *table) people() []int {
	places := make([]int, len(t.rows)-t.head-1)
	attended := t.attendanceFilled()
	t.hasAttendance = attended
	for row := range places {
		places[row] = -1
		p := &apiv1.GuessedPerson{Line: t.line(t.head + 1 + row)}
		var names []string
		for _, c := range t.columns {
			cell := c.cells[row]
			switch {
			case cell == "":
			case c.kind == kindName:
				one, side, held := nameAndRole(cell)
				names = append(names, one)
				p.Offices = append(p.Offices, held...)
				if side != "" {
					p.Constituency = side
				}
			case c.kind == kindSide, c.kind == kindOffice:
				if side := constituencyIn(cell); side != "" {
					p.Constituency = side
				}
				p.Offices = append(p.Offices, officesOf(cell)...)
			}
		}
		p.Name = strings.Join(names, " ")
		if p.Name == "" || totalRow().MatchString(p.Name) {
			if hasInformation(strings.Join(t.rows[t.head+1+row], " ")) {
				t.unused(row, strings.Join(strings.Fields(strings.Join(t.rows[t.head+1+row], " ")), " "))
			}
			continue
		}
		if constituencyIn(p.Constituency+" "+p.Name) != "" && p.Constituency == "" {
			p.Constituency = constituencyIn(p.Name)
		}
		t.setAttendance(p, row, attended)
		// One name merged over several rows.
		if row > 0 && places[row-1] >= 0 && t.d.People[places[row-1]].Name == p.Name {
			places[row] = places[row-1]
			continue
		}
		// A second table in the text may list the same people.
		if i := slices.IndexFunc(t.d.People, func(o *apiv1.GuessedPerson) bool {
			return o.Line < t.line(0) && samePerson(o.Name, p.Name)
		}); i >= 0 {
			places[row] = i
			continue
		}
		places[row] = len(t.d.People)
		t.d.People = append(t.d.People, p)
	}
	return places
}

// listLostColumns lists each column with text that the draft does not use, with its first values.
func (t *table) listLostColumns() {
	for _, c := range t.columns {
		if c.kind != kindOther || c.title == "" || noteHead().MatchString(c.title) ||
			slices.ContainsFunc(c.cells, hasInformation) {
			continue // the rows with a number or a name are listed one by one
		}
		var values []string
		for _, cell := range c.cells {
			if strings.Trim(cell, dashes+emptyBoxes+" ") != "" && !slices.Contains(values, cell) && len(values) < 3 {
				values = append(values, cell)
			}
		}
		if len(values) > 0 {
			t.d.Unused = append(t.d.Unused, &apiv1.UnusedText{
				Line: t.line(t.head), Words: c.title + ": " + strings.Join(values, ", "),
			})
		}
	}
}

// attendanceFilled reports whether a column for presence has entries. A printed list without any tick says nothing.
func (t *table) attendanceFilled() (attended bool) {
	for _, c := range t.columns {
		if c.kind != kindPresent && c.kind != kindAbsent {
			continue
		}
		if slices.ContainsFunc(c.marks, func(m mark) bool { return m != markNone }) {
			attended = attended || c.kind == kindPresent
		} else if c.kind == kindPresent && c.title != "" {
			t.d.Unused = append(t.d.Unused, &apiv1.UnusedText{Line: t.line(t.head), Words: c.title})
		}
	}
	return attended
}

// setAttendance determines a person's attendance from all columns about it. If they contradict each other, it lists the
// row as not understood.
func (t *table) setAttendance(p *apiv1.GuessedPerson, row int, attended bool) {
	here, away := false, false
	for _, c := range t.columns {
		switch m := c.marks[row]; {
		case c.kind == kindPresent && (m == markYes || m == markUnclear && signatureHead().MatchString(c.title)):
			here = true
		case c.kind == kindPresent && m == markNo, c.kind == kindAbsent && (m == markYes || m == markUnclear):
			away = true
		case (c.kind == kindPresent || c.kind == kindAbsent) && m == markProxy,
			c.kind == kindHolder && m != markNone && m != markNo:
			away, p.ByProxy = true, true
		case c.kind == kindPresent && m == markUnclear:
			here = true
			t.unused(row, p.Name+": "+c.cells[row])
		case c.kind == kindOther && c.title != "" && !rowNumber().MatchString(c.title) && hasInformation(c.cells[row]),
			c.kind == kindOther && m == markUnclear && proxied().MatchString(c.cells[row]):
			t.unused(row, strings.Trim(c.title+": "+c.cells[row], ": "))
		}
	}
	if r := t.rows[t.head+1+row]; t.gaps && filled(r) < filled(t.rows[t.head]) { // a cross may stand under another heading
		t.unused(row, strings.Join(strings.Fields(strings.Join(r, " ")), " "))
	}
	p.Absent = away || !here && attended
	if here && away {
		p.Absent = false
		t.unused(row, strings.Join(strings.Fields(strings.Join(t.rows[t.head+1+row], " ")), " "))
	}
	p.ByProxy = p.ByProxy && p.Absent
}

func (t *table) unused(row int, words string) {
	t.d.Unused = append(t.d.Unused, &apiv1.UnusedText{Line: t.line(t.head + 1 + row), Words: words})
}

// mergeChoices combines columns with ticks under "favorevole", "contrario" or "astenuto" into one column of votes.
func (t *table) mergeChoices(first int) *column {
	c := &column{kind: kindVote, title: t.columns[first].group, cells: make([]string, len(t.columns[first].cells))}
	words := map[eventv1.Choice]string{1: "for", 2: "against", 3: "abstain"}
	var heads []string
	for _, one := range t.columns[first:] {
		if one.kind != kindChoice || one.group != t.columns[first].group {
			break
		}
		heads = append(heads, one.title)
		for row, m := range one.marks {
			switch {
			case m != markYes:
			case c.cells[row] != "": // two answers are not a vote
				c.cells[row] += " + " + one.title
			default:
				c.cells[row] = words[one.choice]
			}
		}
	}
	if c.title == "" {
		c.title = strings.Join(heads, " / ")
	}
	return c
}
