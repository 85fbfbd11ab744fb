package draft

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Reading of minutes in prose, line by line: first the day, the place, the people present and the agenda, then the
// discussion and the decisions of each item.

// upToColon matches text between a key word and its list: "Presenti i signori:".
const upToColon = `(?:[^:,;\t\pL][^:,;\t]{0,40}:|:|$|[^\pL])`

var (
	presentLine = lazy(
		`(?i)^\W*(?:(?:sono|erano|risultano|hanno)\s+)?(presenti|c['’]erano|partecipanti|partecipano|partecipato|partecipa|intervenuti|componenti presenti|in proprio|di persona|in person|present|attendees|in attendance|attended(?: by)?|people present)` + upToColon,
	)
	absentLine = lazy(
		`(?i)^\W*(?:(?:sono|erano|risultano)\s+)?(assenti|assente|giustificati|scusati|apologies|absent)(?:\s+(?:in)?giustificat\pL+)?` + upToColon,
	)
	proxyLine = lazy(
		`(?i)^\W*(?:(?:presenti|rappresentati)\s+)?(?:(?:per|con|tramite)\s+delega|deleghe|by proxy|proxies)` + upToColon,
	)
	presentHere = lazy(
		`(?i)\b(?:(?:sono|erano|risultano)\s+presenti\b[^:.]{0,60}:|si\s+(?:riuniscono|sono riunit[ie])\s+(?:i|le)\s+sig(?:nor[ie]|g\.(?:re)?)(?:\s*:|\s))\s*(.*)$`,
	)
	firstCall  = lazy(`(?i)\bprima\s+convocazione\b`)
	secondCall = lazy(`(?i)\bseconda\s+convocazione\b`)
	minutesOf  = lazy(`(?i)^verbale (?:di|del|dell'|della|degli)\b`)
	agendaPart = lazy(`(?i)^\W*(?:in|per la)\s+(?:via|parte|sede)\s+(?:stra)?ordinaria\W*$`)
	agendaLine = lazy(
		`(?i)^\W*(?:(?:l'|con il seguente |punti all')?ordine del giorno|o\.?\s?d\.?\s?g\.?|agenda|argomenti|punti in discussione)` + upToColon,
	)
	agendaEnd = lazy(`(?i)ordine del giorno\s*:?\s*$`)
	headCount = lazy(
		`(?i)(?:(?:presenti|partecipa\pL*|partecipanti|attended by|present)\s*(?:n\.?|:|circa|in)?\s*([\pL\d]+)(?:\s+(?:persone|soci|componenti|people|members|partecipanti)|\s*[.,;]|\s*$)|([\pL\d]+)\s+(?:persone|soci|partecipanti|presenti|componenti|genitori|familiari|associati|iscritti|people|members)\b)`,
	)
	placeEnd   = `(?:\s+(?:si (?:è|sono|svolge|riunisce)|alle|dalle|con|per|in data|ha luogo|ore)\b|[,.;]|$)`
	placeWords = lazy(`(?i)(?:^\W*(?:luogo|sede|dove|place|venue|location)\s*:\s*(.+)$` +
		`|\bheld\b[^.]*?\bat\s+(the\s+\pL.+?)(?:\s+(?:on|with|from)\b|[,.;]|$)|\bnella\s+(sala\s+.+?)` + placeEnd + `|\b(?:presso|nella sede di|nei locali del?l?a?)\s+(.+?)` + placeEnd + `)`)
	distant     = lazy(`(?i)\b(in videoconferenza|online|da remoto|su zoom|su meet|via zoom|by video)\b`)
	numbered    = lazy(`(?i)^\W{0,4}(?:punto|p\.to|item)?\s*(?:n\.?\s*°?\s*)?(\d{1,2})\s*(?:[.):°-]|\s-)+\s*(\S.*)?$`)
	pointLine   = lazy(`(?i)^\W{0,4}(?:punto|p\.to|item)\s+(?:n\.?\s*°?\s*)?(\d{1,2})\b\W*(.*)$`)
	ordinals    = lazy(`(?i)^\W*(?:sul|al|il|quanto al|on the)?\s*(primo|secondo|terzo|quarto|quinto|sesto|settimo|ottavo|first|second|third|fourth|fifth)\s+(?:punto|item)`)
	inlineList  = lazy(`(?:^|[\s;,.])\(?(\d{1,2})[.)]\s+`)
	headedLine  = lazy(`^#{1,6}\s+(.+)$`)
	meetingWord = lazy(`(?i)verbale|riunion|incontro|seduta|assemblea|data|giorno|minutes|meeting|held|addì|oggi`)
	earlierDay  = lazy(`(?i)precedente|scorso|verbale del\b.*approv|approv.*verbale del|previous|last meeting|prossim|next meeting|entro il`)
	rowPresent  = lazy(`(?i)\bpresent[ei]?\b`)
)

var ordinal = map[string]int{"primo": 1, "secondo": 2, "terzo": 3, "quarto": 4, "quinto": 5, "sesto": 6, "settimo": 7, "ottavo": 8, "first": 1, "second": 2, "third": 3, "fourth": 4, "fifth": 5}

// proseReader is the state of reading a text.
type proseReader struct {
	d      *apiv1.ReadDocumentResponse
	item   int    // index of the current agenda item, -1 before the first one
	listed bool   // the text starts with an agenda, whose items are recognized later
	headed bool   // headings mark the current item
	before string // the previous sentence, with its line number
	line   int

	day    string               // the day to read from an attendance register, see table
	gaps   bool                 // see document
	tables map[int]bool         // lines that belong to tables
	used   map[string]bool      // sentences that contained a decision
	voted  []*apiv1.GuessedItem // votes found in tables
}

// part is the part of the text that a line belongs to.
type part int

const (
	body part = iota
	present
	absent
	byProxy
	agenda
)

func draftFromProse(lines []string, day string, gaps bool) *apiv1.ReadDocumentResponse {
	p := &proseReader{
		d: &apiv1.ReadDocumentResponse{}, item: -1, day: day, gaps: gaps, tables: map[int]bool{}, used: map[string]bool{},
	}
	p.readHead(lines)
	p.readTables(lines)
	at, list := body, 0
	for _, x := range p.split(lines) {
		n, l := x.n, x.text
		if p.tables[n] {
			at, list = body, 0
			continue
		}
		bare := strings.TrimSpace(headedLine().ReplaceAllString(l, "$1"))
		if l == "" {
			if list > 0 {
				at, list = body, 0
			}
			continue
		}
		switch rest := ""; {
		case agendaEnd().MatchString(bare) && !p.listed && p.item < 0:
			at, list = agenda, 0
			continue
		case agendaLine().MatchString(bare) && !p.listed && len(bare) < 400:
			at, list = agenda, 0
			rest = strings.TrimSpace(agendaLine().ReplaceAllString(bare, ""))
			if p.inline(rest, n) {
				list++
			}
			continue
		case proxyLine().MatchString(bare) && p.item < 0:
			at, list = byProxy, 0
			p.readAttendance(proxyLine().ReplaceAllString(bare, ""), n, at, &list)
			continue
		case absentLine().MatchString(bare) && p.item < 0:
			at, list = absent, 0
			p.readAttendance(absentLine().ReplaceAllString(bare, ""), n, at, &list)
			continue
		case presentLine().MatchString(bare) && p.item < 0:
			at, list = present, 0
			p.count(bare)
			p.readAttendance(presentLine().ReplaceAllString(bare, ""), n, at, &list)
			continue
		case presentHere().MatchString(bare) && p.item < 0:
			at, list = present, 0
			p.readAttendance(presentHere().FindStringSubmatch(bare)[1], n, at, &list)
			continue
		}
		switch at {
		case agenda:
			if p.agendaItem(l, n) {
				list++
				continue
			}
			at = body
		case present, absent, byProxy:
			if !headings(l) && !decides().MatchString(l) && !headedLine().MatchString(l) && len(sentences(l)) == 1 &&
				p.readAttendance(l, n, at, &list) {
				p.count(l)
				continue
			}
			at = body
		}
		if at == body && p.item < 0 && p.boxed(bare) { // a list of boxes needs no heading
			at, list = present, 0
			p.readAttendance(bare, n, at, &list)
			continue
		}
		if x.heading && !p.listed {
			if m := pointLine().FindStringSubmatch(bare); m != nil && m[2] != "" { // "Punto 1 - Orari"
				bare = m[2]
			}
			p.begin(strings.TrimRight(bare, ".:"), n)
			continue
		}
		p.readDiscussion(l, n)
	}
	for i, l := range lines[:min(len(lines), 60)] {
		if !p.tables[i+1] {
			officesIn(p.d, l, i+1)
		}
	}
	p.d.Items = append(p.d.Items, p.voted...)
	p.listUnused(lines)
	return p.d
}

// readTables reads the tables in the text that have a column for names.
func (p *proseReader) readTables(lines []string) {
	for from := 0; from < len(lines); from++ {
		to := from
		for to < len(lines) && strings.Contains(lines[to], "\t") {
			to++
		}
		if to-from < 2 {
			continue
		}
		var rows [][]string
		for _, l := range lines[from:to] {
			rows = append(rows, clean(strings.Split(l, "\t")))
		}
		if head := headOf(rows); head >= 0 && head+1 < len(rows) && namesColumns(rows[head]) {
			t := &table{d: p.d, rows: rows, head: head, first: from, day: p.day, gaps: p.gaps}
			p.voted = append(p.voted, t.read()...)
			for n := from; n < to; n++ {
				p.tables[n+1] = true
			}
		}
		from = to
	}
}

// piece is a line, or a sentence from the first paragraphs.
type piece struct {
	n       int
	text    string
	heading bool
}

// split returns the lines of the text. It splits the first paragraphs into sentences, because a single one often has
// the day, the place and the people present.
func (p *proseReader) split(lines []string) (all []piece) {
	at := func(i int) string {
		if i < 0 || i >= len(lines) {
			return ""
		}
		return strings.TrimSpace(strings.ReplaceAll(lines[i], "**", ""))
	}
	for i := range lines {
		l := at(i)
		if i < 25 && !strings.Contains(l, "\t") && !numbered().MatchString(l) {
			for _, s := range sentences(l) {
				all = append(all, piece{i + 1, s, false})
			}
		} else {
			all = append(all, piece{i + 1, l, false})
		}
		// A short separate line above a paragraph is its heading.
		all[len(all)-1].heading = i > 1 && l != "" && at(i-1) == "" && at(i+1) != "" && len(l) <= 80 && !strings.ContainsAny(l, "\t:.,;?!") && !bulleted().MatchString(l) && !decides().MatchString(l) && dayIn(l) == ""
	}
	return all
}

// readHead finds the day, the times, the place and the title. These are mostly in the first lines, and the end time in
// the last ones.
func (p *proseReader) readHead(lines []string) {
	d := p.d
	second := slices.IndexFunc(lines, secondCall().MatchString)
	for i, l := range lines {
		n := uint32(i + 1)
		bare := strings.Trim(headedLine().ReplaceAllString(strings.TrimSpace(l), "$1"), "*_ \t")
		if bare == "" {
			continue
		}
		if firstCall().MatchString(bare) && second >= i { // decisions are only made at the second call
			if second > i {
				continue
			}
			if after := bare[secondCall().FindStringIndex(bare)[0]:]; dayIn(after) != "" {
				bare = after
			}
		}
		if d.Title != nil && i < 8 && minutesOf().MatchString(bare) && !meetingWord().MatchString(d.Title.Value) {
			d.Title = nil
		}
		if d.Title == nil {
			d.Title = &apiv1.Guess{Line: n}
			if len(bare) <= 120 && !strings.Contains(bare, "\t") && !presentLine().MatchString(bare) {
				d.Title.Value = bare
			}
		}
		if day := dayIn(bare); day != "" && !earlierDay().MatchString(bare) && (d.Day == nil || d.Day.Line > 15 && meetingWord().MatchString(bare)) {
			d.Day = &apiv1.Guess{Value: day, Line: n}
		}
		if i < 40 {
			p.hours(bare, n)
			if m := placeWords().FindStringSubmatch(bare); m != nil && d.Place == nil {
				if where := strings.Trim(m[1]+m[2]+m[3]+m[4], " .,;"); len(where) <= 200 {
					d.Place = &apiv1.Guess{Value: where, Line: n}
				}
			} else if m := distant().FindStringSubmatch(bare); m != nil && d.Place == nil {
				d.Place = &apiv1.Guess{Value: strings.ToLower(m[1]), Line: n}
			}
		}
		if m := endedAt().FindStringSubmatch(bare); m != nil && d.Until == nil {
			if until := formatTime(m[1]+m[4]+m[7], m[2]+m[5]+m[8], m[3]+m[6]+m[9]); until != "" {
				d.Until = &apiv1.Guess{Value: until, Line: n}
			}
		}
	}
	if d.Title != nil && d.Title.Value == "" {
		d.Title = nil
	}
}

func (p *proseReader) hours(l string, n uint32) {
	if p.d.From != nil {
		return
	}
	if m := fromUntil().FindStringSubmatch(l); m != nil {
		from, until := formatTime(m[1], m[2], m[3]), formatTime(m[4], m[5], m[6])
		if from != "" && until > from {
			p.d.From, p.d.Until = &apiv1.Guess{Value: from, Line: n}, &apiv1.Guess{Value: until, Line: n}
			return
		}
	}
	if m := beganAt().FindStringSubmatch(l); m != nil && hourWords().MatchString(l) && (!endedAt().MatchString(l) || strings.Contains(strings.ToLower(l), "inizio")) {
		if from := formatTime(m[1], m[2], m[3]); from != "" && from >= "06:00" {
			p.d.From = &apiv1.Guess{Value: from, Line: n}
		}
	}
}

// count reads the number of people present.
func (p *proseReader) count(l string) {
	for _, word := range strings.FieldsFunc(l, func(c rune) bool { return strings.ContainsRune(" :.,;()", c) }) {
		if n, ok := number(word); ok && n > 1 && n < 10_000 && p.d.Present == 0 && headCount().MatchString(l) {
			p.d.Present = uint32(n)
		}
	}
}

// readAttendance reads the names of people who were present, absent or voted by proxy. It reports whether the line is
// such a list.
func (p *proseReader) readAttendance(l string, n int, as part, list *int) bool {
	people := peopleIn(l, n)
	if boxes := optionsIn(l); boxes != nil { // "☒ Ada Riva ☐ Bruno Sasso"
		people = nil
		for _, o := range boxes {
			for _, x := range peopleIn(o.words, n) {
				x.Absent = x.Absent || !o.ticked
				people = append(people, x)
			}
		}
	}
	for _, x := range people {
		x.ByProxy = x.ByProxy || as == byProxy
		x.Absent = x.Absent || as == absent || x.ByProxy
		add(p.d, x)
	}
	if len(people) > 0 {
		*list++
	}
	return len(people) > 0
}

// headings reports whether a table row has only single words, and so no full name.
func headings(l string) bool {
	return strings.Contains(l, "\t") && !slices.ContainsFunc(strings.Split(l, "\t"), func(cell string) bool {
		return len(strings.Fields(cell)) > 1
	})
}

// boxed reports whether a line has only full names with checkboxes.
func (p *proseReader) boxed(l string) bool {
	boxes := optionsIn(l)
	return boxes != nil && !slices.ContainsFunc(boxes, func(o option) bool {
		return len(strings.Fields(cleanName(bracket().ReplaceAllString(o.words, "")))) < 2 || decides().MatchString(o.words)
	})
}

// inline reads an agenda in a single line: "1) verbale; 2) orari".
func (p *proseReader) inline(l string, n int) bool {
	at := inlineList().FindAllStringIndex(l, -1)
	if len(at) == 0 {
		return false
	}
	for i, m := range at {
		end := len(l)
		if i+1 < len(at) {
			end = at[i+1][0]
		}
		p.agendaItem(strings.Trim(l[m[1]:end], " ;,."), n)
	}
	return true
}

func (p *proseReader) agendaItem(l string, n int) bool {
	if agendaPart().MatchString(l) { // a heading between the items
		return true
	}
	if bulleted().MatchString(l) || numbered().MatchString(l) {
		l = bulleted().ReplaceAllString(l, "")
		if m := numbered().FindStringSubmatch(l); m != nil && m[2] != "" {
			l = m[2]
		}
	} else if len(l) > 160 || decides().MatchString(l) || len(sentences(l)) > 1 {
		return false
	}
	title := strings.TrimRight(strings.TrimSpace(l), " ;,.")
	if title == "" || headedLine().MatchString(l) {
		return false
	}
	p.d.Items, p.listed = append(p.d.Items, &apiv1.GuessedItem{Title: title, Line: uint32(n)}), true
	return true
}

// readDiscussion reads a line of the discussion: headings of items, and sentences with decisions.
func (p *proseReader) readDiscussion(l string, n int) {
	// topic, decision, result
	if cells := strings.Split(l, "\t"); len(cells) > 1 && !p.listed && decisionIn(p.d, l, n) != nil {
		p.begin(cells[0], n)
		l = strings.Join(cells[1:], ": ")
	}
	l = dashed().ReplaceAllString(p.heading(l, n), "")
	for _, s := range sentences(l) {
		if s == "" {
			continue
		}
		x := decisionIn(p.d, s, n)
		// The proposal is in the sentence before.
		if x != nil && onlyResult().MatchString(s) && p.before != "" && p.line == n {
			x.Words = p.before + " " + s
		}
		p.before, p.line = s, n
		if x == nil {
			continue
		}
		p.used[s] = true
		if p.listed && !p.headed {
			if about := p.matchingItem(x.Words); about >= 0 {
				p.item = about
			}
		}
		if p.item < 0 {
			p.begin(shortTitle(x.Words), n)
		}
		item := p.d.Items[p.item]
		last := len(item.Decisions) - 1
		if last >= 0 && onlyVotes().MatchString(s) && addVotes(item.Decisions[last], x) {
			item.Decisions[last].Words += " " + s
			continue
		}
		if tally := !decides().MatchString(s); tally && last >= 0 && item.Decisions[last].Tally == nil && len(item.Decisions[last].Ballots) == 0 && n-int(item.Decisions[last].Line) < 4 { // "Favorevoli 12, contrari 1."
			item.Decisions[last].How, item.Decisions[last].Tally, item.Decisions[last].Ballots = x.How, x.Tally, x.Ballots
			continue
		}
		// "La proposta è approvata."
		if last >= 0 && item.Decisions[last].Tally != nil && resultOnly().MatchString(s) && x.Tally == nil &&
			n-int(item.Decisions[last].Line) < 2 {
			if was := item.Decisions[last].Outcome; was != 0 && was != x.Outcome {
				item.Decisions[last].Doubts = append(item.Decisions[last].Doubts, apiv1.Doubt_DOUBT_WORDS_UNCLEAR)
			}
			item.Decisions[last].Outcome = x.Outcome
			continue
		}
		// "Il regolamento è approvato."
		if last >= 0 && tallyOf(item.Decisions[last]) != nil && item.Decisions[last].Outcome == 0 &&
			approvalOnly().MatchString(s) && x.Tally == nil && n-int(item.Decisions[last].Line) < 2 {
			item.Decisions[last].Outcome = x.Outcome
			item.Decisions[last].Words += " " + s
			continue
		}
		item.Decisions = append(item.Decisions, x)
	}
}

// onlyVotes matches a sentence that names more voters of the same vote: "Vota contro: Bruno Sasso."
var onlyVotes = lazy(
	`(?i)^(?:vot\pL+ contro|contrari[oa]?|astenut[oiae]|si (?:è|sono) astenut\pL+|si astien\pL+|against|abstain\pL*)\b`,
)

// addVotes adds the votes against and the abstentions of a later sentence to a vote by name.
func addVotes(to, more *apiv1.GuessedDecision) bool {
	if len(to.Ballots) == 0 || len(more.Ballots) == 0 {
		return false
	}
	for _, b := range more.Ballots {
		at := slices.IndexFunc(to.Ballots, func(o *apiv1.GuessedBallot) bool { return o.Person == b.Person })
		switch {
		case b.Choice == eventv1.Choice_CHOICE_FOR:
		case at >= 0:
			to.Ballots[at].Choice = b.Choice
		default:
			to.Ballots = append(to.Ballots, b)
		}
	}
	slices.SortFunc(to.Ballots, func(a, b *apiv1.GuessedBallot) int { return cmp.Compare(a.Person, b.Person) })
	return true
}

// dashed matches the bullet of a list entry.
var dashed = lazy(`^\s*[-*•·▪◦–—]\s+`)

// approvalOnly matches a sentence that only says that something was approved, after a vote on it.
var approvalOnly = lazy(
	`(?i)^(?:il |lo |la |l['’]|i |le |gli |the )\p{L}+(?: \p{L}+){0,3} (?:è|viene|risulta|sono|is|was|are|were) (?:quindi |dunque )?(?:approvat[oaie]|respint[oaie]|adopted|approved|carried|rejected)\W*$`,
)

// resultOnly matches a sentence that only has the result of a previous vote.
var resultOnly = lazy(
	`(?i)^(?:la proposta|la mozione|il punto|(?:the )?motion|(?:the )?proposal)?\s*(?:è|viene|risulta|is|was)?\s*(?:quindi |dunque )?(?:approvat[oa]|respint[oa]|carried|rejected)\W*$`,
)

// onlyResult matches a sentence with a vote but without its subject.
var onlyResult = lazy(
	`(?i)^(?:carried|rejected|votazione|voti|ok per tutti|tutti d'accordo|approvat[oa]\W|respint[oa]\W|(?:i|gli|le) \pL+ sono tutt[ie] d'accordo|(?:il |la |l')\pL+ esprime parere)|\b(?:lo|la|li|le) (?:approva|respinge|accetta|boccia)\b`,
)

// heading finds the agenda item that starts in a line, and returns the rest of the line.
func (p *proseReader) heading(l string, n int) string {
	if m := ordinals().FindStringSubmatch(l); m != nil && len(p.d.Items) > 0 {
		if k := ordinal[strings.ToLower(m[1])]; k <= len(p.d.Items) {
			p.item, p.headed = k-1, true
		}
		return l
	}
	title, k := "", 0
	if m := pointLine().FindStringSubmatch(l); m != nil {
		k, _ = strconv.Atoi(m[1])
		title = m[2]
	} else if m := numbered().FindStringSubmatch(headedLine().ReplaceAllString(l, "$1")); m != nil {
		k, _ = strconv.Atoi(m[1])
		title = m[2]
	} else if m := headedLine().FindStringSubmatch(l); m != nil {
		title = m[1]
	}
	if p.listed {
		for i, x := range p.d.Items {
			if about := strings.Trim(plain(headedLine().ReplaceAllString(l, "$1")), " .:"); strings.HasPrefix(about, plain(x.Title)) || title != "" && strings.HasPrefix(plain(title), plain(x.Title)) {
				p.item, p.headed = i, true
				return strings.Trim(textAfterTitle(l, x.Title), " .:-–")
			}
		}
		if k >= 1 && k <= len(p.d.Items) {
			p.item, p.headed = k-1, true
			return title
		}
		return l
	}
	if title == "" || n <= 1 {
		return l
	}
	head := sentences(title)
	if colon := strings.Index(head[0], ": "); colon > 0 && colon < 100 {
		p.begin(head[0][:colon], n)
		return head[0][colon+2:] + " " + strings.Join(head[1:], " ")
	}
	if len(head[0]) > 140 || decides().MatchString(head[0]) {
		p.begin(shortTitle(head[0]), n)
		return title
	}
	p.begin(strings.TrimRight(head[0], "."), n)
	return strings.Join(head[1:], " ")
}

// matchingItem returns the index of the agenda item whose words a paragraph repeats most, or -1 if there is none or a
// tie.
func (p *proseReader) matchingItem(l string) int {
	said, best, at := stems(l), 0, -1
	for i, x := range p.d.Items {
		n := 0
		for stem := range stems(x.Title) {
			if said[stem] {
				n++
			}
		}
		if n > best {
			best, at = n, i
		} else if n == best {
			at = -1
		}
	}
	return at
}

// stemLength is the number of letters compared between words, without their endings.
const stemLength = 6

func stems(s string) map[string]bool {
	all := map[string]bool{}
	for _, w := range strings.FieldsFunc(plain(s), func(c rune) bool { return !unicode.IsLetter(c) }) {
		if r := []rune(w); len(r) >= stemLength && !strings.HasPrefix(w, "approv") && !strings.HasPrefix(w, "assemb") {
			all[string(r[:stemLength])] = true
		}
	}
	return all
}

// textAfterTitle returns the text after a title in a line. It ignores case and accents.
func textAfterTitle(l, title string) string {
	r, t := []rune(l), []rune(title)
	for i := 0; i+len(t) <= len(r); i++ {
		if plain(string(r[i:i+len(t)])) == plain(title) {
			return string(r[i+len(t):])
		}
	}
	return ""
}

func (p *proseReader) begin(title string, n int) {
	p.d.Items = append(p.d.Items, &apiv1.GuessedItem{Title: title, Line: uint32(n)})
	p.item = len(p.d.Items) - 1
}

// shortTitle shortens a sentence to a title.
func shortTitle(s string) string {
	words, length := strings.Fields(s), 0
	for i, w := range words {
		if length += len(w) + 1; length > 70 {
			return strings.TrimRight(strings.Join(words[:i], " "), ",;:") + " …"
		}
	}
	return strings.TrimRight(s, " .;")
}
