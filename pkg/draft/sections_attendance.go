package draft

import (
	"slices"
	"strings"
)

// presence is what the label of a list says about its people: present, absent, or represented by proxy.
type presence int

const (
	unstated presence = iota
	present
	absent
	byProxy
)

var (
	presentWords = newWordSet("presenti presente presenze presenza partecipanti partecipano partecipa partecipato",
		"intervenuti proprio persona present attendees attendance attended attending participants person",
		"riuniscono riuniti riunite")
	absentWords = newWordSet("assenti assente assenze giustificati giustificato giustificata scusati apologies absent",
		"absence regrets excused")
	proxyWords = newWordSet("delega deleghe proxy proxies")

	// labelFillers are the neutral words that a label may also contain. Any other word could make the label refer to
	// another occasion.
	labelFillers = newWordSet(articleList, prepositionList, "sono è erano c risultano risulta hanno si anche inoltre",
		"altresì e o seguenti signori signore sigg sig ri soci associati membri componenti consiglieri invitati ospiti",
		"elenco lista foglio riunione seduta incontro assemblea collegamento remoto videoconferenza online tramite",
		"rappresentati ingiustificati ingiustificato non not also were was are members people others guests meeting",
		"received board committee directors councillors staff list and officers trustees commissioners council",
		"visitors voting consiglio direttivo comitato interni esterni")
)

// isLabelWord reports whether a word states a presence, or is neutral in the label of a list.
func isLabelWord(word string) bool {
	return labelFillers[word] || presentWords[word] || absentWords[word] || proxyWords[word]
}

// label is a text that introduces a list of people, such as "Presenti:".
type label struct {
	presence presence
	rest     string // the text after the label
}

// parseLabel parses the label of an attendance list at the start of a text, and reports whether there is one. If
// inOpening is set, any clause that ends like "sono presenti i signori:" counts. Otherwise the label may have only
// neutral words, because "alla gita partecipano:" is not about the meeting.
func parseLabel(text string, inOpening bool) (label, bool) {
	p := newPhrase(text)

	// The label ends at its colon, or where the first name or number starts.
	end := 0
	for end < len(p.words) && (isLabelWord(p.at(end)) || isSign(p.at(end)) && p.at(end) != ":") {
		end++
	}
	words := p.words[:end]

	if p.at(end) != ":" && end < len(p.words) {
		for end > 0 && !presentWords[p.at(end-1)] && !absentWords[p.at(end-1)] && startsUpper(text[p.spans[end-1][0]:]) {
			end-- // the word belongs to the first name of the list, as in "Di Maio"
		}

		colon := slices.Index(p.words, ":")
		switch {
		case inOpening && colon > 0 && labelPresence(lastClause(p.words[:colon])) != unstated:
			end, words = colon, lastClause(p.words[:colon])
		case inOpening && convenedList().MatchString(text):
			return label{present, text[convenedList().FindStringIndex(text)[1]:]}, true
		case !inOpening || !isNameList(text[p.spans[end][0]:], false):
			return label{}, false
		}
	}

	found := label{presence: labelPresence(words)}
	if end < len(p.words) {
		found.rest = strings.TrimLeft(text[p.spans[end][0]:], ": ")
	}

	return found, found.presence != unstated
}

// convenedList matches a label that has no colon, such as "sono presenti i signori".
var convenedList = lazy(`(?i)\b(?:si riuniscono|si sono riunit[ie]|sono presenti) (?:i|le) sig(?:nor[ie]|g\.(?:re)?) `)

// maxLabelWords is how many words before a colon are searched for a word such as "presenti".
const maxLabelWords = 10

// lastClause returns the last maxLabelWords words.
func lastClause(words []string) []string { return words[max(0, len(words)-maxLabelWords):] }

// labelPresence returns the presence that the words of a label state. It returns unstated if the label mentions both
// the present and the absent.
func labelPresence(words []string) presence {
	p := phrase{words: words}
	isPresent, isAbsent := presentWords.anyIn(words) || p.has("c erano"), absentWords.anyIn(words)
	if p.has("persona", "person", "proprio") && !p.has("di persona", "in person", "in proprio", "presenti") {
		isPresent = false
	}

	switch {
	case isPresent && isAbsent:
		return unstated
	case proxyWords.anyIn(words) && !p.has("o per delega", "e per delega", "or by proxy"):
		return byProxy
	case isAbsent, isPresent && p.has("non", "not"):
		return absent
	case isPresent:
		return present
	}

	return unstated
}

// takeAttendance consumes the attendance lists that start in a block, and reports whether there were any. A list may
// stand anywhere in the document.
func (o *outliner) takeAttendance(start block) bool {
	inOpening := o.item == noItem
	if inOpening && isCheckedList(start.text) {
		o.addList(present, sentence{start.line, start.text}, sentence{start.line, start.text})
		return true
	}

	sentences := splitAtLabels(start.sentences())
	labels := make([]label, len(sentences))
	for i, s := range sentences {
		labels[i], _ = parseLabel(s.text, inOpening)
	}
	if !slices.ContainsFunc(labels, func(l label) bool { return l.presence != unstated }) {
		return false
	}
	if vote := parseVotes(newPhrase(start.text), nil); !inOpening && vote.isVote() { // "Ayes: 4; Nays: 1; Absent: 1"
		return false
	}

	for i, s := range sentences {
		if labels[i].presence == unstated {
			o.addText(s)
			continue
		}
		o.addList(labels[i].presence, s, sentence{s.line, labels[i].rest})
	}

	if last := labels[len(labels)-1]; last.presence != unstated {
		o.continueList(last, start)
	}

	return true
}

// takeLabelledRow consumes an attendance list that is aligned with tabs and starts in the row of its label, as in
// "Presenti: Ada Riva | Comune". It reports whether the next row starts such a list.
func (o *outliner) takeLabelledRow() bool {
	row := o.blocks[0]
	labelCell := parseBlock(joinFilled(row.cells[:1], "")).text
	if labelCell == "" && len(row.cells) > 2 { // the first cell holds only an item number
		labelCell = row.cells[1]
	}

	rowLabel, ok := parseLabel(labelCell, false)
	hasSecondLabel := slices.ContainsFunc(row.cells[1:], func(cell string) bool {
		_, isLabel := parseLabel(cell, false)
		return isLabel && cell != labelCell
	})
	if !ok || hasSecondLabel || !strings.Contains(labelCell, ":") {
		return false
	}

	cells := append([]string{rowLabel.rest}, row.cells[slices.IndexFunc(row.cells, func(cell string) bool {
		return strings.HasSuffix(cell, labelCell)
	})+1:]...)
	if rowLabel.rest = rowAsEntry(cells); rowLabel.rest == "" {
		return false
	}

	o.take()
	o.addList(rowLabel.presence, row.asSentence(), sentence{row.line, rowLabel.rest})
	o.continueList(rowLabel, row)
	return true
}

// innerLabel matches a second label within a sentence: "Presenti: Ada Riva; assenti: Carla Neri".
var innerLabel = lazy(`(?i)(?:[;,.(–-]|\se|\sand)?\s+((?:sono |risultano )?` +
	`(?:assent[ei](?: (?:in)?giustificat\pL)?|absent|apologies|per delega)\s*:|(?:sono |risultano )?assenti\s)`)

// splitAtLabels splits each sentence before every further label, so that each part holds one list.
func splitAtLabels(sentences []sentence) (parts []sentence) {
	for _, s := range sentences {
		start := 0
		for _, match := range innerLabel().FindAllStringSubmatchIndex(s.text, -1) {
			if before := s.text[start:match[0]]; strings.Contains(before, ":") {
				parts, start = append(parts, sentence{s.line, before}), match[2]
			}
		}
		parts = append(parts, sentence{s.line, s.text[start:]})
	}
	return parts
}

// addList starts a new attendance section with a label and its first entries.
func (o *outliner) addList(stated presence, label sentence, entries ...sentence) {
	o.sections = append(o.sections, &section{
		kind: sectionAttendance, item: o.item, presence: stated, label: label, sentences: entries,
	})
}

// continueList adds the table or the lines of names below a label to the latest attendance section. The list ends at an
// empty line, at another label, or where the formatting of the lines changes.
func (o *outliner) continueList(above label, labelBlock block) {
	if above.rest == "" && len(o.blocks) > 0 && o.blocks[0].kind == blockRow {
		o.takeTable(above.presence)
		return
	}

	list := o.sections[len(o.sections)-1]
	previous := block{text: above.rest}
	if above.rest == "" {
		previous.bullet = labelBlock.bullet
	}

	for isFirst := above.rest == ""; len(o.blocks) > 0; isFirst = false {
		next := o.blocks[0]
		if next.kind == blockRow && !hasNameColumn(next.cells) && !next.afterGap && !isFirst {
			next.kind, next.text = previous.kind, rowAsEntry(next.cells)
		}
		startsGroup := above.presence != present && labelMark().MatchString(next.text) // "Guests:" are not absent
		if _, isLabel := parseLabel(next.text, false); isLabel || startsGroup || !continuesList(previous, next, isFirst) {
			isBeforeText := !isLabel && !next.afterGap && (next.kind == blockBullet || len(next.text) > maxPlainHeading ||
				endsSentence(next.text) && !strings.HasSuffix(next.text, ":"))
			// A single line after a gap may be the heading that follows an empty list. The first sentence is the label's.
			isOnlyLine := above.rest == "" && len(list.sentences) == 2 && previous.afterGap
			list.mayEndInHeading = previous.line > 0 && previous.kind != blockBullet && (isBeforeText || isOnlyLine)
			return
		}

		o.take()
		previous = next
		list.sentences = append(list.sentences, sentence{next.line, next.text})
	}
}

// continuesList reports whether the next block is a further line of an attendance list. isFirst is set if the list has
// no entry yet; previous then has the bullet of the label.
func continuesList(previous, next block, isFirst bool) bool {
	if next.kind == blockHeading || next.kind == blockItem || next.kind == blockRow ||
		agendaLabel().MatchString(next.text) {
		return false
	}
	if isFirst {
		isNextTopic := next.number > 1 || next.kind == blockBullet && next.bullet == previous.bullet
		return !isNextTopic && (isNameList(next.text, next.kind == blockParagraph) || isCheckedList(next.text))
	}

	sameForm := next.kind == previous.kind && next.bullet == previous.bullet &&
		(next.number == 0 || next.number == previous.number+1)
	if next.afterGap && next.kind != blockBullet || !sameForm || len(next.sentences()) > 1 {
		return false
	}

	// After a line with several names, a line with one name may be a heading. It continues the list only if the line
	// above ends in a separator, or if the name has a description.
	if len(parsePeople(previous.text)) > 1 && len(parsePeople(next.text)) == 1 && next.kind == blockParagraph {
		endsInSeparator := strings.HasSuffix(previous.text, ",") || strings.HasSuffix(previous.text, ";")
		return endsInSeparator || strings.ContainsAny(next.text, ":(") && isNameList(next.text, true)
	}

	return isNameList(next.text, next.kind == blockParagraph) || isCheckedList(next.text)
}

// listsByColumn converts a table with headings such as "Presenti | Assenti" into one attendance list per column. It
// returns nil for other tables.
func listsByColumn(rows []block) (lists []*section) {
	for column, heading := range rows[0].cells {
		found, ok := parseLabel(heading, false)
		if heading == "" && !slices.ContainsFunc(rows, func(row block) bool { return cellAt(row.cells, column) != "" }) {
			continue
		}
		if !ok {
			return nil
		}

		line := rows[0].line
		list := &section{kind: sectionAttendance, item: noItem, presence: found.presence, label: sentence{line, heading}}
		list.sentences = []sentence{{line, found.rest}}
		for _, row := range rows[1:] {
			list.sentences = append(list.sentences, sentence{row.line, cellAt(row.cells, column)})
		}
		lists = append(lists, list)
	}

	if len(lists) < 2 {
		return nil
	}
	return lists
}

// rowAsEntry converts a table row to a list entry of the form "name (other cells)". It drops empty cells and numbers.
func rowAsEntry(cells []string) string {
	cells = slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" || isNumber(cell) })
	if len(cells) < 2 {
		return cellAt(cells, 0)
	}
	return cells[0] + " (" + strings.Join(cells[1:], ", ") + ")"
}
