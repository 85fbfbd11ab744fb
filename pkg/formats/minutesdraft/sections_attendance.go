package minutesdraft

import (
	"slices"
	"strings"
)

// presence is what the label of a list says about its people: present, absent, excused, or represented by proxy.
type presence int

const (
	presenceUnstated presence = iota
	present
	absent
	excused
	byProxy
)

func (p presence) isAway() bool { return p == absent || p == excused || p == byProxy }

var (
	presentWords = newWordSet("presenti presente presenze presenza partecipanti partecipano partecipa partecipato",
		"intervenuti proprio persona present attendees attendance attended attending participants person",
		"riuniscono riuniti riunite")
	absentWords = newWordSet("assenti assente assenze giustificati giustificato giustificata scusati apologies absent",
		"absence regrets excused")
	proxyWords = newWordSet("delega deleghe proxy proxies")

	// labelFillers may accompany "present" or "absent" in the label of an attendance list: "Board members present".
	// Other words may refer to another event: "Present at the fair".
	labelFillers = newWordSet(articleList, prepositionList, "sono è erano c risultano risulta hanno si anche inoltre",
		"altresì e o seguenti signori signore sigg sig ri soci associati membri componenti consiglieri invitati ospiti",
		"elenco lista foglio riunione seduta incontro assemblea collegamento remoto videoconferenza online tramite",
		"rappresentati ingiustificati ingiustificato non not also were was are members people others guests meeting",
		"received board committee directors councillors staff list and officers trustees commissioners council",
		"visitors voting consiglio direttivo comitato interni esterni")
)

func isLabelWord(word string) bool {
	return labelFillers[word] || presentWords[word] || absentWords[word] || proxyWords[word]
}

// label is a text that introduces a list of people, such as "Presenti:".
type label struct {
	presence presence
	rest     string
}

// parseLabel accepts only the usual words of attendance labels, such as "Present:".
func parseLabel(text string) (label, bool) { return parseAttendanceLabel(text, false) }

func startsWithLabel(text string) bool {
	_, ok := parseLabel(text)
	return ok
}

// parseAttendanceLabel parses a label such as "Present:" at the start of a text, and reports whether there is one.
// Before the first agenda item, a whole sentence can be a label: "At 6 pm the following were present:". Later, every
// word must pass isLabelWord, because a label such as "Attending the trip:" is not about the meeting.
func parseAttendanceLabel(text string, beforeFirstItem bool) (label, bool) {
	if match := guestLabelPattern().FindStringIndex(text); match != nil && beforeFirstItem {
		return label{presence: present, rest: text[match[1]:]}, true
	}
	p := newPhrase(text)

	// The label ends at its colon, or where the first name or number starts.
	end := 0
	for end < len(p.words) && p.at(end) != ":" && (isLabelWord(p.at(end)) || isPunctuation(p.at(end))) {
		end++
	}
	labelWords := p.words[:end]

	if p.at(end) != ":" && end < len(p.words) {
		statesPresence := func(word string) bool { return presentWords[word] || absentWords[word] }
		for end > 0 && !statesPresence(p.at(end-1)) && startsUpper(p.textFrom(end-1)) {
			end-- // the word belongs to the first name of the list, as in "Di Maio"
		}

		colon := slices.Index(p.words, ":")
		switch {
		case !beforeFirstItem:
			return label{}, false
		case colon > 0 && labelPresence(lastLabelWords(p.words[:colon])) != presenceUnstated:
			end, labelWords = colon, lastLabelWords(p.words[:colon])
		case labelWithoutColonPattern().MatchString(text):
			labelEnd := labelWithoutColonPattern().FindStringIndex(text)[1]
			return label{presence: present, rest: text[labelEnd:]}, true
		case !isNameList(p.textFrom(end), allowOneWord):
			return label{}, false
		}
	}

	found := label{presence: labelPresence(labelWords)}
	if end < len(p.words) {
		found.rest = strings.TrimLeft(p.textFrom(end), ": ")
	}

	return found, found.presence != presenceUnstated
}

// guestLabelPattern matches a label that says of its people that they attend without a vote.
var guestLabelPattern = lazy(`(?i)^\W*(?:ospit[ei]|invitat[oaie]|present[ei]|guests?|observers?)[ ,(]+` +
	`(?:senza diritto (?:di|al) voto|non.?voting|without (?:a |the right to )?vote)\)?: *`)

// labelWithoutColonPattern matches an Italian attendance label that has no colon, such as "sono presenti i signori ".
var labelWithoutColonPattern = lazy(`(?i)\b(?:si riuniscono|si sono riunit[ie]|sono presenti) (?:i|le) sig(?:nor[ie]|g\.(?:re)?) `)

// maxLabelWords is how many words before a colon are searched for a word such as "presenti".
const maxLabelWords = 10

func lastLabelWords(words []string) []string { return words[max(0, len(words)-maxLabelWords):] }

// A label with both "present" and "absent" yields presenceUnstated.
func labelPresence(words []string) presence {
	p := phrase{words: words}
	isPresent, isAbsent := presentWords.anyIn(words) || p.hasAny("c erano"), absentWords.anyIn(words) // "there were"
	if p.hasAny("persona", "person", "proprio") && !p.hasAny("di persona", "in person", "in proprio", "presenti") {
		isPresent = false // "person" and its Italian equivalents mean presence only in phrases such as "in person"
	}

	switch {
	case isPresent && isAbsent:
		return presenceUnstated
	case proxyWords.anyIn(words) && !p.hasAny("o per delega", "e per delega", "or by proxy"):
		return byProxy // but "in person or by proxy" introduces everyone, and counts as present
	case isAbsent && statesApology(strings.Join(words, " ")):
		return excused
	case isAbsent, isPresent && p.hasAny("non", "not"):
		return absent
	case isPresent:
		return present
	}

	return presenceUnstated
}

func (o *outliner) takeAttendance(firstBlock block) bool {
	beforeFirstItem := o.item == noItem
	if beforeFirstItem && isCheckedList(firstBlock.text) { // names with checkboxes serve as both label and entries
		o.addList(present, sentence{firstBlock.line, firstBlock.text}, sentence{firstBlock.line, firstBlock.text})
		return true
	}

	sentences := splitAtLabels(firstBlock.sentences())
	labels := make([]label, len(sentences))
	for i, s := range sentences {
		labels[i], _ = parseAttendanceLabel(s.text, beforeFirstItem)
	}
	if !slices.ContainsFunc(labels, func(l label) bool { return l.presence != presenceUnstated }) {
		return false
	}
	if !beforeFirstItem && parseTotals(newPhrase(firstBlock.text)).isVote() { // "Ayes: 4; Nays: 1; Absent: 1"
		return false
	}

	followsList := false
	for i, s := range sentences {
		if labels[i].presence == presenceUnstated {
			if followsList && beforeFirstItem {
				o.afterLists = append(o.afterLists, s)
			}
			o.addText(s)
			continue
		}
		followsList = true
		o.addList(labels[i].presence, s, sentence{s.line, labels[i].rest})
		hasColon := strings.Contains(strings.TrimSuffix(s.text, labels[i].rest), ":")
		o.sections[len(o.sections)-1].isInSentence = labels[i].rest != "" && !hasColon
	}

	if last := labels[len(labels)-1]; last.presence != presenceUnstated {
		o.continueList(last, firstBlock)
	}

	return true
}

// takeLabelledRow consumes an attendance list whose first table row holds both the label and the first person, as in
// "Present: | Ada Riva | Town council". It reports whether the next row starts such a list.
func (o *outliner) takeLabelledRow() bool {
	row := o.blocks[0]
	labelCell := parseBlock(row.cells[0]).text
	if labelCell == "" && len(row.cells) > 2 { // the first cell holds only an item number
		labelCell = row.cells[1]
	}

	listLabel, ok := parseLabel(labelCell)
	hasSecondLabel := slices.ContainsFunc(row.cells[1:], func(cell string) bool {
		return cell != labelCell && startsWithLabel(cell)
	})
	if !ok || hasSecondLabel || !strings.Contains(labelCell, ":") {
		return false
	}

	labelColumn := slices.IndexFunc(row.cells, func(cell string) bool { return strings.HasSuffix(cell, labelCell) })
	entryCells := append([]string{listLabel.rest}, row.cells[labelColumn+1:]...)
	listLabel.rest = rowAsEntry(entryCells)
	if listLabel.rest == "" {
		return false
	}

	o.takeBlock()
	o.addList(listLabel.presence, row.asSentence(), sentence{row.line, listLabel.rest})
	o.continueList(listLabel, row)
	return true
}

// innerLabelPattern matches a second label within a sentence: "Presenti: Ada Riva; assenti: Carla Neri".
var innerLabelPattern = lazy(`(?i)(?:[;,.(–-]|\se|\sand)?\s+((?:sono |risultano )?` +
	`(?:assent[ei](?: (?:in)?giustificat\pL)?|absent|apologies|per delega)\s*:|(?:sono |risultano )?assenti\s)`)

func splitAtLabels(sentences []sentence) (parts []sentence) {
	for _, s := range sentences {
		start := 0
		for _, match := range innerLabelPattern().FindAllStringSubmatchIndex(s.text, -1) {
			separatorStart, labelStart := match[0], match[2]
			if before := s.text[start:separatorStart]; strings.Contains(before, ":") {
				parts, start = append(parts, sentence{s.line, before}), labelStart
			}
		}
		parts = append(parts, sentence{s.line, s.text[start:]})
	}
	return parts
}

func (o *outliner) addList(stated presence, label sentence, entries ...sentence) {
	o.sections = append(o.sections, &section{
		kind: sectionAttendance, item: o.item, presence: stated, label: label, sentences: entries,
	})
}

// continueList ends the list at an empty line, at another label, or where the formatting of the lines changes.
func (o *outliner) continueList(listLabel label, labelBlock block) {
	labelStandsAlone := listLabel.rest == ""
	if labelStandsAlone && len(o.blocks) > 0 && o.blocks[0].kind == blockRow {
		o.takeTable(listLabel.presence)
		return
	}

	list := o.sections[len(o.sections)-1]
	previousEntry := block{text: listLabel.rest}
	if labelStandsAlone {
		previousEntry.bullet = labelBlock.bullet
	}

	for isFirstEntry := labelStandsAlone; len(o.blocks) > 0; isFirstEntry = false {
		next := o.blocks[0]
		isEntryWithTabs := next.kind == blockRow && !hasNameColumn(next.cells)
		if isEntryWithTabs && !next.afterGap && !isFirstEntry {
			next.kind, next.text = previousEntry.kind, rowAsEntry(next.cells)
		}
		isLabel := startsWithLabel(next.text)
		// Below absent people or proxies, a label such as "Guests:" introduces people who were present.
		hasOtherGroupLabel := listLabel.presence != present && leadingLabelPattern().MatchString(next.text)
		if isLabel || hasOtherGroupLabel || !continuesList(previousEntry, next, isFirstEntry) {
			bodyTextFollows := !isLabel && !next.afterGap && looksLikeBodyText(next)
			isOnlyLine := labelStandsAlone && len(list.sentences) == 2 && previousEntry.afterGap
			// In both cases, the last line of the list may really be a heading.
			list.mayEndInHeading = previousEntry.line > 0 && previousEntry.kind != blockBullet &&
				(bodyTextFollows || isOnlyLine)
			if !isLabel && mayContinueList(previousEntry, next) {
				o.belowLists = append(o.belowLists, next.asSentence())
			}
			return
		}

		o.takeBlock()
		previousEntry = next
		list.sentences = append(list.sentences, sentence{next.line, next.text})
	}
}

// mayContinueList reports whether the block below a list may be one of its lines, although it is no list of names.
func mayContinueList(previous, next block) bool {
	if next.afterGap || next.kind == blockHeading || next.kind == blockItem || agendaLabelPattern().MatchString(next.text) {
		return false
	}

	hasSameMark := previous.line > 0 && next.kind == previous.kind && next.bullet == previous.bullet &&
		(next.kind == blockBullet || next.number == previous.number+1)
	if hasSameMark || startsLower(next.text) || strings.HasSuffix(previous.text, ",") {
		return true
	}

	isShort := wordCount(next.text) <= maxListLineWords && next.number == 0 && !proseWordPattern().MatchString(next.text)
	mentionsPeople := constituencyIn(next.text) != "" || jobWords.anyIn(foldedWords(next.text)) || standsForUnnamed(next.text)
	return isShort && mentionsPeople && !statesResult(next.text) && !placeLabelPattern().MatchString(next.text)
}

func looksLikeBodyText(b block) bool {
	isSentence := endsSentence(b.text) && !strings.HasSuffix(b.text, ":")
	return b.kind == blockBullet || len(b.text) > maxBareHeadingLength || isSentence
}

var (
	// fullStopAfterWordPattern matches the end of a sentence, but not that of an initial.
	fullStopAfterWordPattern = lazy(`(?:\pL\pL|\))\.$`)
	// officeVerbPattern matches the first word of a sentence such as "Presiede Ada Riva", which would pass for a name.
	officeVerbPattern = lazy(`(?i)^(?:presiede\pL*|verbalizza|facilita|conduce|modera|coordina|redige|funge|assume|apre)\b`)
)

// continuesList reports whether the next block is a further line of an attendance list. isFirst is set if the list has
// no entry yet; previous then has the bullet of the label.
func continuesList(previous, next block, isFirst bool) bool {
	isHeadingOrRow := next.kind == blockHeading || next.kind == blockItem || next.kind == blockRow
	endsInLabelLine := previous.line == 0 && fullStopAfterWordPattern().MatchString(previous.text)
	if isHeadingOrRow || endsInLabelLine || agendaLabelPattern().MatchString(next.text) || officeVerbPattern().MatchString(next.text) {
		return false
	}

	needsSurname := next.kind == blockParagraph
	listsPeople := func() bool { return isNameList(next.text, needsSurname) || isCheckedList(next.text) }
	if isFirst {
		hasSameBullet := next.kind == blockBullet && next.bullet == previous.bullet // so it is not nested
		return next.number <= 1 && !hasSameBullet && listsPeople()
	}

	keepsNumbering := next.number == 0 || next.number == previous.number+1
	hasSameForm := next.kind == previous.kind && next.bullet == previous.bullet && keepsNumbering
	followsEmptyLine := next.afterGap && next.kind != blockBullet
	if followsEmptyLine || !hasSameForm || len(next.sentences()) > 1 {
		return false
	}

	// After a line with several names, a line with one name may be a heading. It continues the list only if the line
	// above ends in a separator, or if the name has a description.
	if len(parsePeople(previous.text)) > 1 && len(parsePeople(next.text)) == 1 && next.kind == blockParagraph {
		endsInSeparator := strings.HasSuffix(previous.text, ",") || strings.HasSuffix(previous.text, ";")
		isDescribedName := strings.ContainsAny(next.text, ":(") && isNameList(next.text, requireSurname)
		return endsInSeparator || isDescribedName
	}

	return listsPeople()
}

// listsByColumn returns one attendance list per column of a table such as "Present | Absent", or else nil.
func listsByColumn(rows []block) (lists []*section) {
	for column, heading := range rows[0].cells {
		found, ok := parseLabel(heading)
		hasText := func(row block) bool { return stringAt(row.cells, column) != "" }
		if heading == "" && !slices.ContainsFunc(rows, hasText) {
			continue
		}
		if !ok {
			return nil
		}

		line := rows[0].line
		list := &section{kind: sectionAttendance, item: noItem, presence: found.presence, label: sentence{line, heading}}
		list.sentences = []sentence{{line, found.rest}}
		for _, row := range rows[1:] {
			list.sentences = append(list.sentences, sentence{row.line, stringAt(row.cells, column)})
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
		return stringAt(cells, 0)
	}
	return cells[0] + " (" + strings.Join(cells[1:], ", ") + ")"
}
