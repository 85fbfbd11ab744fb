package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file reads the details of a meeting: its title, hours, place and number of people.

const (
	maxMeetingTitle = 120 // characters
	maxPlace        = 100

	// opensMeeting is the part of a pattern that matches the verbs and first words of an opening formula.
	opensMeeting = `\bsi (?:è|sono) (?:riunit|tenut|svolt)|\bsi (?:riunisc|tiene|svolge)|\baddì|\bcall(?:ed)? to order` +
		`|^(?:il giorno|l'anno|oggi)\b`

	// clock is the part of a pattern that matches a time. Its groups are the hours, the minutes and am or pm.
	clock = `(\d{1,2})(?:[:.,]([0-5]\d))?(?:\s*([ap]\.?m\b))?`
	// placeEnd is the part of a pattern that matches the first words after the name of a place. A full stop inside a
	// sentence does not end the name, because it belongs to an abbreviation.
	placeEnd = `(?:,?\s+(?:si|alle|dalle|con (?:il|la) seguente|per \pL+r(?:e|si)|in data|in seconda|il giorno|ha luogo` +
		`|ore|sono)\b|;|$)`
	// englishPlaceEnd is the same for English, where only a day, an hour or ", with" certainly ends the name.
	englishPlaceEnd = `(?:, with\b|,?\s+(?:on|from|at) (?:\pL+day|\pL+ \d` +
		`|(?:the )?\d\d?(?:[:./]\d|st|nd|rd|th| ?[ap]\.?m| \pL+ \d))|;|$)`
)

var (
	meetingWord = lazy(`(?i)verbale|riunion|incontro|seduta|assemblea|adunanza|presenze|minutes|meeting|\bnotes\b`)
	minutesOf   = lazy(`(?i)^verbale (?:n\S* ?\d+ )?(?:di|del|dell'|della|degli)\b`)
	// convening matches the opening formula of minutes: "Il giorno 14 aprile si è riunito …".
	convening = lazy(`(?i)` + opensMeeting + `|\b(?:meeting|minutes|agm)\b.*\bheld\b|^\W*held\b` +
		`|^\W*(?-i:Data|DATA|Date|DATE|Giorno|GIORNO)\s*:|seconda convocazione`)
	// meetingOpens matches the opening formulas that cannot refer to an earlier meeting.
	meetingOpens = lazy(`(?i)` + opensMeeting)
	// otherOccasion matches words which show that a date or hour after them belongs to another document or meeting.
	otherOccasion = lazy(`(?i)\b(?:prot|protocollo|avviso|lettera|nota|delibera\pL*|decreto|legge|precedente|scors[oa]` +
		`|prossim[oa]|entro|approva\pL+|previous|last|next|approved|ref|issued|printed|will|updated|revised|posted` +
		`|fondat[oa]|iscritt[oa]|founded|established|registered|since)\b`)
	firstCall  = lazy(`(?i)\bprima\s+convocazione\b`)
	secondCall = lazy(`(?i)\bseconda\s+convocazione\b`)

	startHour = lazy(`(?i)(?:\b(?:alle|dalle|ore|inizi\w*|apert\w*|at|from|time)|(?:19|20)\d\d,)[:\s]+` +
		`(?:ore\s+|h\.?\s*)?` + clock + `\b`)
	hourRange = lazy(`(?i)\b(?:d?alle|ore|from|h\.?)\s+(?:ore\s+)?` + clock +
		`\s*(?:(?:e chiusa )?alle|-|–|to|until)\s*(?:ore\s+)?` + clock)
	hourWords  = lazy(`(?i)\b(?:ore|alle|dalle|inizi\w*)\b|\d\s*[ap]\.?m\b|\d:\d\d`)
	endLabel   = lazy(`(?i)\bfine\s*:\s*` + clock)
	meetingEnd = lazy(`(?i)\b(?:seduta|riunione|assemblea|incontro|meeting)\s+(?:(?:è|viene|si|was|is)\s+)?` +
		`(?:tolta|sciolt|termin|chiu[ds]|conclu[ds]|scioglie|ended|closed|adjourned)` +
		`|\b(?:chiu[ds]|conclud|sciolt|scioglie|toglie)\pL+ (?:la|l')\s?(?:seduta|riunione|assemblea|incontro)`)

	// calledToOrder matches the English formulas that give the real start of a meeting.
	calledToOrder = lazy(`(?i)\bto order\b|\bmeeting (?:was )?(?:opened|started|began|commenced)`)

	// startWord matches the words that announce the starting hour.
	startWord = lazy(`(?i)\b(?:inizi|apert|apre|cominci|open|start|beg[aiu]n|commenc|to order)`)

	placeName = lazy(`(?i)^\W*(?:luogo|sede|dove|place|venue|location)\s*:\s*(.+)$` +
		`|\bheld\b[^.]*?\bat\s+(the\s+\pL.+?)` + englishPlaceEnd +
		`|\bnella\s+(sala\s+.+?)` + placeEnd + `|\b(?:presso|nella sede di|nei locali del?l?a?)\s+(.+?)` + placeEnd)
	remotePlace = lazy(`(?i)\b(in videoconferenza|da remoto)\b`)
	placeLabel  = lazy(`(?i)^\W*(?:luogo|sede|dove|place|venue|location|presso)\b`)

	headCount = lazy(`(?i)\b(?:presenti|partecipa\pL*|attended by|present)\b(?: di persona)?(?: [oe] per delega)?` +
		`\s*:?\s*(?:n\.?|in)?\s*([\pL\d]+)(?:\s+(?:persone|soci|partecipanti|componenti|genitori|familiari` +
		`|associati|iscritti|people|members)(?:\.?$| \(| su | di cui ))` +
		`|^\W*(?:presenti|partecipanti|present)\s*:?\s*(\d+)\s*\.?$`)
)

// newGuess returns a value for the draft, with the line of the sentence from which it was read.
func newGuess(value string, source sentence) *apiv1.Guess {
	return &apiv1.Guess{Value: value, Line: uint32(source.line)}
}

// readDetails fills in the title, day, hours, place and number of people from the opening sentences. The closing hour
// can stand anywhere outside an annex.
func (b *builder) readDetails(opening []sentence, doc outline) {
	b.readTitle(doc)

	opening = dropFirstCall(opening)
	b.readDay(opening, doc)

	for _, s := range opening {
		b.readHeadCount(s.text)
		other := otherOccasion().FindStringIndex(s.text)
		if other != nil {
			s.text = s.text[:other[0]]
		}
		b.readHours(s)
		if !doc.continuedLines[s.line] {
			b.readPlace(s, other != nil)
		}
	}

	if b.draft.Until == nil {
		b.readClosingHour(doc)
	}
	b.dropContradictedStart(doc)
}

// dropContradictedStart clears the starting hour if a sentence calls the meeting to order at another hour. The first
// hour was then only the planned one.
func (b *builder) dropContradictedStart(doc outline) {
	for _, next := range doc.allBlocks {
		if b.draft.From == nil || next.line == int(b.draft.From.Line) || !calledToOrder().MatchString(next.text) {
			continue
		}
		if anyTime().MatchString(next.text) && b.findHour(startHour, next.asSentence()).GetValue() != b.draft.From.Value {
			b.draft.From = nil
		}
	}
}

// readClosingHour fills in the end of the meeting if exactly one sentence closes the meeting at a certain hour.
func (b *builder) readClosingHour(doc outline) {
	var closings []*apiv1.Guess
	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAnnex || !meetingEnd().MatchString(s.text) || interruption().MatchString(s.text) {
				continue
			}
			if hour := b.findHour(startHour, s); hour != nil {
				closings = append(closings, hour)
			}
		}
	}

	if len(closings) == 1 && closings[0].Value > b.draft.From.GetValue() {
		b.draft.Until = closings[0]
	}
}

// readTitle fills in the title from the first line that names the meeting. Below the first line, and anywhere in a PDF,
// only a date shows that a line is the whole title, and not a letterhead, a topic or part of a longer heading.
func (b *builder) readTitle(doc outline) {
	const maxLetterheadLines = 4

	for i, next := range doc.allBlocks[:min(len(doc.allBlocks), maxLetterheadLines)] {
		s, hasDate := next.asSentence(), dayIn(next.text) != ""
		isHeading := (next.kind == blockParagraph || next.kind == blockHeading) && len(next.sentences()) == 1
		isWhole := !doc.continuedLines[s.line] && !doc.continuedLines[s.line-1] && (hasDate || i == 0 && !b.isPDF)
		_, isLabel := parseLabel(s.text, false)
		if !isHeading || !isWhole || isLabel || isProse(s.text) || !isPlainTitle(s.text) {
			continue
		}

		// A first line such as "Comitato genitori" names the meeting by its body, unless a later line is more exact.
		if namesMeeting(s.text) && (i == 0 || !endsSentence(s.text) && !labelMark().MatchString(s.text)) {
			if !hasSecondLine(doc.allBlocks, i) {
				b.draft.Title = newGuess(s.text, s)
			}
			return
		}
		if b.draft.Title == nil && startsWithBody(s.text) && (hasDate || isNameOfBody(s.text)) {
			b.draft.Title = newGuess(s.text, s)
		}
	}
}

// isProse reports whether a line says something about the meeting, such as its hour or its place, instead of naming it.
// A line with a date is prose only if it states a result.
func isProse(line string) bool {
	isSentence := strings.HasSuffix(line, ".") && !minutesOf().MatchString(line) || finalLinkingWord().MatchString(line)
	statesStart := startWord().MatchString(line) && hourWords().MatchString(line) || meetingOpens().MatchString(line)
	return isResult(line) || (isSentence || statesStart) && dayIn(line) == ""
}

// isNameOfBody reports whether a line starts or ends with the word for a deciding group, as "Gruppo orto" and "Garden
// committee" do. In "Funding committee applicant", the group is only part of a topic.
func isNameOfBody(line string) bool {
	words := foldedWords(line)
	if articles[cellAt(words, 0)] {
		words = words[1:]
	}
	return isGroupNoun(cellAt(words, 0)) || isGroupNoun(cellAt(words, len(words)-1))
}

// startsWithBody reports whether one of the first words of a line names a deciding group: "Direttivo del 9 giugno".
func startsWithBody(line string) bool {
	const leadingWords = 3

	words := foldedWords(line)
	return slices.ContainsFunc(words[:min(len(words), leadingWords)], isGroupNoun)
}

// dropFirstCall removes the text about the first call (prima convocazione) if the opening also mentions a second call.
// Italian assemblies usually lack a quorum at the first call, and really meet at the second.
func dropFirstCall(opening []sentence) (remaining []sentence) {
	secondCallIndex := slices.IndexFunc(opening, func(s sentence) bool { return secondCall().MatchString(s.text) })

	for i, s := range opening {
		if i <= secondCallIndex && firstCall().MatchString(s.text) {
			if i < secondCallIndex {
				continue
			}
			if fromSecondCall := s.text[secondCall().FindStringIndex(s.text)[0]:]; dayIn(fromSecondCall) != "" {
				s.text = fromSecondCall
			}
		}
		remaining = append(remaining, s)
	}

	return remaining
}

// readHours fills in the start and the end of the meeting from a sentence, unless they are already known.
func (b *builder) readHours(s sentence) {
	if b.draft.Until == nil {
		b.draft.Until = b.findHour(endLabel, s)
	}
	if b.draft.From != nil || meetingEnd().MatchString(s.text) || !b.statesStart(s) {
		return
	}

	// Hours in brackets say when a person came or left.
	s.text = brackets().ReplaceAllString(s.text, "")
	if match := hourRange().FindStringSubmatch(s.text); match != nil {
		from, until := b.certainTime(match[1], match[2], match[3]), b.certainTime(match[4], match[5], match[6])
		if from != "" && until > from && (match[3] == "") == (match[6] == "") {
			b.draft.From, b.draft.Until = newGuess(from, s), newGuess(until, s)
		}
		return
	}

	b.draft.From = b.findHour(startHour, s)
}

// readPlace fills in the place of the meeting. It reads only a labelled line, the opening formula, or the line that
// gave the day or the starting hour. isCut is set if the end of the sentence was removed.
func (b *builder) readPlace(s sentence, isCut bool) {
	isDated := uint32(s.line) == b.draft.Day.GetLine() || uint32(s.line) == b.draft.From.GetLine()
	if b.draft.Place != nil || !isDated && !placeLabel().MatchString(s.text) && !convening().MatchString(s.text) {
		return
	}

	if match := placeName().FindStringSubmatch(s.text); match != nil {
		place, isLabelled := strings.Trim(strings.Join(match[1:], ""), " .,;`"), match[1] != ""
		mayBeCut := isCut && strings.HasSuffix(strings.TrimSpace(s.text), place)
		mayRunOn := !isLabelled && furtherClause().MatchString(place)
		if isPlainPlace(place) && !mayBeCut && !mayRunOn {
			b.draft.Place = newGuess(place, s)
		}
	} else if place := remotePlace().FindString(s.text); place != "" && !mixedAttendance().MatchString(s.text) {
		b.draft.Place = newGuess(strings.ToLower(place), s)
	}
}

// readHeadCount fills in the number of people present from a text such as "Sono presenti 27 soci".
func (b *builder) readHeadCount(text string) {
	match := headCount().FindStringSubmatch(text)
	if match == nil || b.draft.Present > 0 {
		return
	}

	if count, ok := parseNumber(match[1] + match[2]); ok && count > 1 {
		b.draft.Present = uint32(count)
	}
}
