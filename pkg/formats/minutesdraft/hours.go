package minutesdraft

import (
	"fmt"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// An hour is filled in only if one sentence states it plainly and no other sentence names another. Otherwise the draft
// offers every hour that may be meant.

// clockExpr is the part of a pattern that matches a time. Its groups are the hours, the minutes and am or pm.
const clockExpr = `(\d{1,2})(?:[:.,]([0-5]\d))?(?:\s*([ap]\.?m\b))?`

var (
	// introducedHourPattern matches a number with the words before it that can make it a time: "alle ore 18", "at 6 pm".
	introducedHourPattern = lazy(`(?i)(\b(?:d?alle|ore|h)\b\.?|\b(?:ora|orario|inizi\w*|apert\w*|fine|chiusura|termine` +
		`|at|from|to|until|time|start|end|around|about)\b|(?:19|20)\d\d,|[-–])[:\s]*(?:(?:le|ore|h\.?)\s*)*` + clockExpr + `\b`)
	// hourRangePattern matches a start time and an end time, such as "from 18:00 to 20:00".
	hourRangePattern = lazy(`(?i)\b(?:d?alle|ore|ora|orario|from|time|h)\b[.:]?\s*(?:ore\s+)?` + clockExpr +
		`\s*(?:(?:e chiusa |fino )?alle|-|–|to|until)\s*(?:ore\s+)?` + clockExpr + `\b`)
	// hourMentionPattern matches a sign that a text gives a time of day, such as "alle" or "6 pm".
	hourMentionPattern = lazy(`(?i)\b(?:ore|alle|dalle|inizi\w*)\b|\d\s*[ap]\.?m\b|\d:\d\d`)
	// hourWordPattern matches the Italian words after which even a bare number is a time.
	hourWordPattern = lazy(`(?i)\b(?:d?alle|ore|ora|orario|le|h)\b`)
	// dateRestPattern matches what follows the start of a date, but never a time: "/2026" or ".2026".
	dateRestPattern = lazy(`^[/.-]\d`)

	// startLabelPattern matches the label of a line that gives the start of the meeting, such as "Time:".
	startLabelPattern = lazy(`(?i)^\W*(?:(?:data e |date (?:and|&) |meeting )?(?:start )?(?:ora|orario|time)` +
		`|(?:(?:ora|orario) (?:di )?)?(?:inizio|apertura)(?: \pL+)?|start|data|date|quando|when)\s*:` +
		`|^\W*(?:dalle|ore|inizio (?:alle|ore)|alle ore \S+ sono presenti)\b`)
	// endLabelPattern matches the label of the end of the meeting, such as "Fine:".
	endLabelPattern = lazy(`(?i)\b(?:(?:ora|orario) (?:di )?)?(?:fine|chiusura|termine|end)(?: \pL+)?\s*(?::|(?:alle|ore)\b)`)
	// startWordPattern matches a word that announces the start, such as "inizio" or "opened".
	startWordPattern = lazy(`(?i)\b(?:inizi|apert|apre|cominci|open|start|beg[aiu]n|commenc)`)
	// meetingStartPattern matches the words that open a meeting, such as "la seduta è aperta" or "called to order".
	meetingStartPattern = lazy(`(?i)\b(?:seduta|riunione|assemblea|incontro|lavori|meeting)\s+` +
		`(?:(?:è|viene|si|ha|hanno|was|is)\s+)?(?:inizi|apert|apr[eo]|cominci|opened|started|began|commenced)|\bto order\b` +
		`|\b(?:apert[oai]|apre|aprono|inizia(?:no)?|inizio a\pL*|comincia) (?:(?:la|l'|i)\s?)?` +
		`(?:seduta|riunione|assemblea|incontro|lavori)`)
	// meetingEndPattern matches the words that close a meeting, such as "meeting adjourned" or "la seduta è tolta".
	meetingEndPattern = lazy(`(?i)\b(?:seduta|riunione|assemblea|incontro|lavori|meeting)\s+(?:(?:è|viene|si|was|is)\s+)?` +
		`(?:tolta|sciolt|termin|chiu[ds]|conclu[ds]|scioglie|ended|closed|adjourned)` +
		`|\b(?:chiu[ds]|conclud|sciolt|scioglie|toglie|termin)\pL+ (?:la|l'|i)\s?(?:seduta|riunione|assemblea|incontro|lavori)`)
	// nextMeetingPattern matches the rest of a sentence from where it turns to the next meeting.
	nextMeetingPattern = lazy(`(?i)\b(?:prossim|aggiorna|riconvoca|next\b|until\b).*`)

	// otherActPattern matches an opening or closing verb that is no act of this meeting, because it is in the future or
	// the subjunctive, or has an object: "inizierà", "che termini", "chiude il bar".
	otherActPattern = lazy(`(?i)\b(?:inizi|cominc|termin|apr|chiud|conclud)(?:[ei]r(?:à|anno|ebbe)|i\b|ino\b)` +
		`|\b(?:assemblea|riunione|seduta|incontro) (?:apre|chiude|inizia|termina|conclude) (?:il|lo|le|gli|un[oa]?) `)
	// plainClosingPattern matches a sentence that begins or ends with its hour, and so gives no reason or consequence.
	plainClosingPattern = lazy(`(?i)^\W*(?:alle|ore|at)\b|\d\W*(?:[\pL.]+\W*)?$`)
	// untilPattern matches the words before an hour at which something ends.
	untilPattern = lazy(`(?i)\b(?:fino|sino|entro|oltre)(?: alle| le)?\s*$`)

	// reservationPattern matches a word which shows that an hour may be planned, rough, or that of something else.
	reservationPattern = lazy(`(?i)\b(?:convocat|desert|prima convocazione|indett|previst|programmat|fissat|anzich|invece|circa|verso|ritard|dopo\b` +
		`|entra|esce|arriv|lascia|sospe|ripre|pausa|pubblico|mezz|quarto\b|meno\b|propo[nr]|decid|chied|d'ora|dal mese` +
		`|sera\b|pomeriggio|schedul|planned|around|about|approx|late\b|to allow|public|session|reconven|resum|break)`)
)

// statedHour is a time of day in a sentence about the start or the end of the meeting.
type statedHour struct {
	*apiv1.Guess
	isPlain bool
	isEnd   bool // it follows a word such as "until"
	// inAfternoon is the time twelve hours later, if that may be meant.
	inAfternoon string
}

func (b *draftBuilder) readHours(opening []sentence, doc outline) {
	var starts, ends []statedHour
	add := func(s sentence, isInOpening bool) {
		if meetingEndPattern().MatchString(s.text) { // "Nulla più da deliberare, la seduta è tolta alle 20"
			s.text = nextMeetingPattern().ReplaceAllString(s.text, "")
		} else {
			s, _ = beforeOtherEvent(s)
		}
		s.text = bracketsPattern().ReplaceAllStringFunc(s.text, withoutArrival)
		newStarts, newEnds := b.findStartAndEnd(s, isInOpening)
		starts = append(starts, newStarts...)
		ends = append(ends, newEnds...)
	}

	for _, s := range opening {
		add(s, true)
	}
	for _, part := range doc.sections {
		for _, s := range part.sentences {
			isLater := len(opening) == 0 || s.line > opening[len(opening)-1].line
			if isLater && part.kind != sectionAttendance {
				add(s, false)
			}
		}
	}

	b.draft.From, b.draft.OfferedFrom = chooseHour(starts)
	b.draft.Until, b.draft.OfferedUntil = chooseHour(ends)
	if until := b.draft.Until; until != nil && until.Value <= b.draft.From.GetValue() {
		b.draft.Until, b.draft.OfferedUntil = nil, []string{until.Value}
	}
}

// withoutArrival drops a text in brackets, which mostly says when a person came or left, unless it is a span of hours.
func withoutArrival(brackets string) string {
	if hourRangePattern().MatchString(brackets) {
		return brackets + " circa"
	}
	return ""
}

// findStartAndEnd returns the hours in a sentence at which the meeting may have begun, and those at which it may have
// ended. Outside the opening, only a sentence that opens or closes the meeting has any.
func (b *draftBuilder) findStartAndEnd(s sentence, isInOpening bool) (starts, ends []statedHour) {
	opens, closes := meetingStartPattern().MatchString(s.text), meetingEndPattern().MatchString(s.text)
	endLabel := endLabelPattern().FindStringIndex(s.text)
	isEndLine := endLabel != nil && endLabel[0] == 0
	if (!isInOpening && !opens && !closes && !isEndLine) || otherActPattern().MatchString(s.text) {
		return nil, nil
	}

	hours := b.findHours(s)
	isSpan := len(hours) == 2 && hours[0].Value < hours[1].Value &&
		(hourRangePattern().MatchString(s.text) || endLabel != nil)
	isSure := !reservationPattern().MatchString(s.text)
	statesStart := opens || b.introducesMeeting(s.text)

	switch {
	case isSpan:
		return withPlainness(hours[:1], isSure && statesStart), withPlainness(hours[1:], isSure && statesStart)
	case len(hours) == 1 && hours[0].isEnd && !closes:
		return nil, withPlainness(hours, false)
	case len(hours) > 1 && (closes || endLabel != nil):
		return withPlainness(hours[:len(hours)-1], false), withPlainness(hours[1:], false)
	case closes || isEndLine:
		return nil, withPlainness(hours, isSure && plainClosingPattern().MatchString(s.text) && !strings.Contains(s.text, " che "))
	case statesStart || startWordPattern().MatchString(s.text) || meetingWordPattern().MatchString(s.text):
		return withPlainness(hours, isSure && statesStart && isInOpening), nil
	}
	return nil, nil
}

// introducesMeeting reports whether a sentence has a label such as "Time:", says that the group met, or gives the day.
func (b *draftBuilder) introducesMeeting(text string) bool {
	givesDay := b.draft.Day != nil && firstDayIn(text) == b.draft.Day.Value
	return givesDay || startLabelPattern().MatchString(text) || openingPhrasePattern().MatchString(text)
}

func withPlainness(hours []statedHour, isPlain bool) []statedHour {
	hours = slices.Clone(hours)
	for i := range hours {
		hours[i].isPlain = hours[i].isPlain && isPlain
	}
	return hours
}

// findHours returns the times in a sentence. An English "7:10" is not plain, because it can be in the morning or in the
// evening. Nor is a time at night, which mostly means the afternoon.
func (b *draftBuilder) findHours(s sentence) (hours []statedHour) {
	const maxNumbers = 20 // bounds the work for a text without full stops

	for _, at := range introducedHourPattern().FindAllStringIndex(s.text, maxNumbers) {
		match := introducedHourPattern().FindStringSubmatch(s.text[at[0]:at[1]])
		hour, minutes, meridiem := stringAt(match, 2), stringAt(match, 3), stringAt(match, 4)
		value := formatTime(hour, minutes, meridiem)

		// A bare number, as in "Time: 10 June" or "at 12 High Street", is a time only after "ore" or in a span of hours.
		endsSpan := len(hours) > 0 && hourRangePattern().MatchString(s.text[:at[1]])
		isTime := minutes != "" || meridiem != "" || hourWordPattern().MatchString(stringAt(match, 0)) || endsSpan
		isDate := dateRestPattern().MatchString(s.text[at[1]:]) && !hourRangePattern().MatchString(s.text[at[0]:])
		if value == "" || !isTime || isDate {
			continue
		}

		isEnd := untilPattern().MatchString(s.text[:at[0]]) || strings.EqualFold(match[1], "until")
		stated := statedHour{Guess: newGuess(value, s), isEnd: isEnd}
		if isEarly := value < "07:00" || (b.isEnglish && value < "12:00"); isEarly && meridiem == "" && hour[0] != '0' {
			stated.inAfternoon = formatTime(hour, minutes, "pm")
		}

		isMidnight := hour == "12" && strings.HasPrefix(strings.ToLower(meridiem), "a")
		stated.isPlain = stated.inAfternoon == "" && !isMidnight && value >= "06:00"
		if detached, ok := leadingMinutes(s.text[at[1]:]); ok && minutes == "" {
			stated.Value = formatTime(hour, fmt.Sprintf("%02d", detached), meridiem)
			stated.isPlain = false
		}
		hours = append(hours, stated)
	}
	return hours
}

// leadingMinutes returns the minutes that follow an hour in an unusual way: "19 e quindici", "17 30", "17'30".
func leadingMinutes(text string) (minutes uint64, ok bool) {
	word, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimLeft(text, " .:'"), "e "), " ")
	minutes, ok = parseNumber(word)
	return minutes, ok && minutes < 60
}

// chooseHour returns either the one hour that the document states, or the hours to choose from.
func chooseHour(hours []statedHour) (sure *apiv1.Guess, offered []string) {
	const maxOffered = 6

	for _, hour := range hours {
		for _, value := range []string{hour.Value, hour.inAfternoon} {
			if value != "" && len(offered) < maxOffered && !slices.Contains(offered, value) {
				offered = append(offered, value)
			}
		}
	}

	plain := slices.IndexFunc(hours, func(hour statedHour) bool { return hour.isPlain })
	if len(offered) == 1 && plain >= 0 {
		return hours[plain].Guess, nil
	}

	slices.Sort(offered)
	return nil, offered
}
