package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file reads the details of a meeting: its title, place and number of people.

const (
	maxMeetingTitle = 120 // characters
	maxPlaceLength  = 100 // characters

	// openingPhraseExpr matches the stock phrases with which minutes begin, such as "called to order" or the Italian
	// "si è riunito" (has met).
	openingPhraseExpr = `\bsi (?:è|sono) (?:riunit|tenut|svolt)|\bsi (?:riunisc|tiene|svolge)|\baddì|\bcall(?:ed)? to order` +
		`|^(?:il giorno|l'anno|oggi)\b`

	// placeEndExpr is the part of a pattern that matches the first words after the name of a place. A full stop inside a
	// sentence does not end the name, because it belongs to an abbreviation.
	placeEndExpr = `(?:,?\s+(?:si|alle|dalle|con (?:il|la) seguente|per \pL+r(?:e|si)|in data|in seconda|il giorno|ha luogo` +
		`|ore|sono)\b|;|$)`
	// englishPlaceEndExpr matches the words after an English place name: a day, an hour or ", with".
	englishPlaceEndExpr = `(?:, with\b|,?\s+(?:on|from|at) (?:\pL+day|\pL+ \d` +
		`|(?:the )?\d\d?(?:[:./]\d|st|nd|rd|th| ?[ap]\.?m| \pL+ \d))|;|$)`
)

var (
	// meetingWordPattern matches a word for a meeting or its minutes, such as "riunione" or "minutes".
	meetingWordPattern = lazy(`(?i)verbale|riunion|incontro|seduta|assemblea|adunanza|presenze|minutes|meeting|\bnotes\b`)
	// minutesTitlePattern matches the start of an Italian title such as "Verbale della" (minutes of the).
	minutesTitlePattern = lazy(`(?i)^verbale (?:n\S* ?\d+ )?(?:di|del|dell'|della|degli)\b`)
	// meetingHeldPattern matches the words that introduce the day of the meeting, such as "Meeting held on" or "Date:".
	meetingHeldPattern = lazy(`(?i)` + openingPhraseExpr + `|\b(?:meeting|minutes|agm)\b.*\bheld\b|^\W*held\b` +
		`|^\W*(?-i:Data|DATA|Date|DATE|Giorno|GIORNO)\s*:|seconda convocazione`)
	// openingPhrasePattern matches a phrase such as "called to order", which minutes use only of their own meeting.
	openingPhrasePattern = lazy(`(?i)` + openingPhraseExpr)
	// otherEventPattern matches a word such as "previous" or "next". A date or hour after such a word belongs to
	// another document or meeting.
	otherEventPattern = lazy(`(?i)\b(?:prot|protocollo|avviso|lettera|nota|delibera\pL*|decreto|legge|precedente|scors[oa]` +
		`|prossim[oa]|entro|approva\pL+|previous|last|next|approved|ref|issued|printed|will|updated|revised|posted` +
		`|fondat[oa]|iscritt[oa]|founded|established|registered|since)\b`)
	// firstCallPattern matches "prima convocazione", the first date for which an Italian assembly is called.
	firstCallPattern = lazy(`(?i)\bprima\s+convocazione\b`)
	// secondCallPattern matches "seconda convocazione", the fallback date for an assembly that lacks a quorum.
	secondCallPattern = lazy(`(?i)\bseconda\s+convocazione\b`)

	// placeNamePattern matches and captures a place with its lead-in, such as "Venue: Town Hall" or "presso la sede".
	placeNamePattern = lazy(`(?i)^\W*(?:luogo|sede|dove|place|venue|location)\s*:\s*(.+)$` +
		`|\bheld\b[^.]*?\bat\s+(the\s+\pL.+?)` + englishPlaceEndExpr +
		`|\bnella\s+(sala\s+.+?)` + placeEndExpr + `|\b(?:presso|nella sede di|nei locali del?l?a?)\s+(.+?)` + placeEndExpr)
	// remotePlacePattern matches the Italian words for an online meeting, such as "in videoconferenza".
	remotePlacePattern = lazy(`(?i)\b(in videoconferenza|da remoto)\b`)
	// placeLabelPattern matches a line that starts with a word for the place, such as "Venue" or "Luogo".
	placeLabelPattern = lazy(`(?i)^\W*(?:luogo|sede|dove|place|venue|location|presso)\b`)

	// headCountPattern matches and captures the number of people present, as in "Present: 27".
	headCountPattern = lazy(`(?i)\b(?:presenti|partecipa\pL*|attended by|present)\b(?: di persona)?(?: [oe] per delega)?` +
		`\s*:?\s*(?:n\.?|in)?\s*([\pL\d]+)(?:\s+(?:persone|soci|partecipanti|componenti|genitori|familiari` +
		`|associati|iscritti|people|members)(?:(?: \([^)]*\))?\.?$| su | di cui ))` +
		`|^\W*(?:presenti|partecipanti|present)\s*:?\s*(\d+)\s*\.?$`)
)

func newGuess(value string, source sentence) *apiv1.Guess {
	return &apiv1.Guess{Value: value, Line: uint32(source.line)}
}

func (b *draftBuilder) readDetails(opening []sentence, doc outline) {
	b.readTitle(doc)

	opening = dropFirstCall(opening)
	b.readDay(opening, doc)
	b.readHeadCount(opening)
	b.readHours(opening, doc)

	for _, s := range opening {
		if !doc.continuesBelow[s.line] {
			b.readPlace(beforeOtherEvent(s))
		}
	}
}

// beforeOtherEvent cuts a sentence where it turns to another meeting or document.
func beforeOtherEvent(s sentence) (head sentence, isTruncated bool) {
	span := otherEventPattern().FindStringIndex(s.text)
	if span == nil {
		return s, false
	}
	return sentence{s.line, s.text[:span[0]]}, true
}

func (b *draftBuilder) readTitle(doc outline) {
	if len(doc.allBlocks) == 0 {
		return
	}

	first := doc.allBlocks[0]
	isHeading := (first.kind == blockParagraph || first.kind == blockHeading) && len(first.sentences()) == 1
	fitsOneLine := !doc.isWrapped(first.line) && !hasSecondLine(doc.allBlocks)
	mayBeLetterhead := b.isPDF && firstDayIn(first.text) == "" // PDFs often start with a letterhead, which has no date
	if isHeading && fitsOneLine && !mayBeLetterhead && isPlainTitle(first.text) {
		b.draft.Title = newGuess(first.text, first.asSentence())
	}
}

// dropFirstCall removes the text about the first date of an Italian assembly ("first call") if a fallback date ("second
// call") is also mentioned. Assemblies usually lack a quorum on the first date, and meet on the second.
func dropFirstCall(opening []sentence) (remaining []sentence) {
	fallbackIndex := slices.IndexFunc(opening, func(s sentence) bool { return secondCallPattern().MatchString(s.text) })

	for i, s := range opening {
		if i <= fallbackIndex && firstCallPattern().MatchString(s.text) {
			if i < fallbackIndex {
				continue
			}
			fallbackStart := secondCallPattern().FindStringIndex(s.text)[0] // the sentence mentions both dates
			if fallbackText := s.text[fallbackStart:]; firstDayIn(fallbackText) != "" {
				s.text = fallbackText
			}
		}
		remaining = append(remaining, s)
	}

	return remaining
}

// readPlace sets the place of the meeting from a sentence that has a label such as "Venue:", says that the meeting was
// held, or gave the day or the starting hour. isTruncated is set if the caller removed the end of the sentence.
func (b *draftBuilder) readPlace(s sentence, isTruncated bool) {
	gaveDayOrHour := uint32(s.line) == b.draft.Day.GetLine() || uint32(s.line) == b.draft.From.GetLine()
	mayGivePlace := gaveDayOrHour || placeLabelPattern().MatchString(s.text) || meetingHeldPattern().MatchString(s.text)
	if b.draft.Place != nil || !mayGivePlace {
		return
	}

	if match := placeNamePattern().FindStringSubmatch(s.text); match != nil {
		place := strings.Trim(strings.Join(match[1:], ""), " .,;`") // only one of the groups has matched
		hasPlaceLabel := match[1] != ""                             // group 1 is the text after "Venue:"
		placeMayBeIncomplete := isTruncated && strings.HasSuffix(strings.TrimSpace(s.text), place)
		mayIncludeExtraWords := !hasPlaceLabel && innerLinkWordPattern().MatchString(place)
		if isPlainPlace(place) && !placeMayBeIncomplete && !mayIncludeExtraWords {
			b.draft.Place = newGuess(place, s)
		}
	} else if place := remotePlacePattern().FindString(s.text); place != "" && !mixedAttendancePattern().MatchString(s.text) {
		b.draft.Place = newGuess(strings.ToLower(place), s)
	}
}

// readHeadCount fills in the number of people only if there is one, because several may each count a part of them.
func (b *draftBuilder) readHeadCount(opening []sentence) {
	var counts []uint64
	for _, s := range opening {
		match := headCountPattern().FindStringSubmatch(s.text)
		if count, ok := parseNumber(stringAt(match, 1) + stringAt(match, 2)); ok && count > 1 { // one group is empty
			counts = append(counts, count)
			b.headCounts = append(b.headCounts, s)
		}
	}

	if len(counts) == 1 {
		b.draft.Present = uint32(counts[0])
	}
}
