package minutesdraft

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The day of a meeting is filled in only if the document states it and no other date competes with it. Otherwise the
// draft offers the dates that it found. Choosing an offered date takes one tap, as does confirming a filled-in day.

// maxOfferedDays is the most dates that the user is offered when the day is unclear. More are hard to compare.
const maxOfferedDays = 4

var (
	// dateLabelPattern matches a label such as "Date:". It skips labels in lower case, which are usually file metadata.
	dateLabelPattern = lazy(`^\W*(?:Data|DATA|Date|DATE|Giorno|GIORNO)\s*:`)
	// linkPattern matches part of a web address or a file name, such as "www." or ".pdf".
	linkPattern = lazy(`://|www\.|\]\(|\.(?:pdf|md|html?|docx?)\b`)
	// timestampPattern matches a time with seconds after a date, such as "T18:30:00". Only programs write such times.
	timestampPattern = lazy(`^[ T]\d\d:\d\d:\d\d`)
	// letterheadTownPattern matches the town that precedes the date of a letter, such as "Lodi, ".
	letterheadTownPattern = lazy(`^\p{Lu}[\pL' ]{1,30}, (?:l[iì] )?$`)
	// earlierMinutesPattern matches a sentence about another meeting's minutes: "The minutes of 3 May were read."
	earlierMinutesPattern = lazy(`(?i)\b(?:minutes|verbale)\b.*\b(?:read|circulated|signed|confirmed|accepted|agreed|adopted` +
		`|approv\pL+|lett[oi])\b`)
	// precedingNumberPattern matches a number just before a date, such as the "14-" of "14-15 March". Such a number
	// shows a range of days, or a day whose digits were split by the spacing of a PDF.
	precedingNumberPattern = lazy(`(?:^|\s)\d{1,2}(?:st|nd|rd|th)?(?: |\s?[-–/&]\s?| (?:e|and|to) )$`)
)

// readDay needs a sentence that clearly states the day, as "Date: 3 May 2026" does. The day stays empty if two days
// are stated, or if a different date comes first.
func (b *draftBuilder) readDay(opening []sentence, doc outline) {
	firstList := slices.IndexFunc(doc.sections, func(s *section) bool { return s.kind == sectionAttendance })

	var statedDay *apiv1.Guess
	possibleMeetingDays, hasDateAboveList := map[string]bool{}, false
	for i, s := range opening {
		// Dates below the attendance list usually belong to other meetings.
		isBelowList := firstList >= 0 && s.line > doc.sections[firstList].label.line
		if isBelowList && hasDateAboveList {
			break
		}

		date, ok := findDate(s.text)
		if ok && !isBelowList {
			hasDateAboveList = true
		}
		if !ok || isDateOfOtherEvent(s.text, date) {
			continue
		}

		switch {
		case b.statesMeetingDay(opening[:i+1], date):
			if isAmbiguousDate(s.text, date, b.isEnglish) {
				return
			}
			statedDay = cmp.Or(statedDay, newGuess(date.day, s))
			possibleMeetingDays[date.day] = true
		case statedDay == nil && !letterheadTownPattern().MatchString(s.text[:date.start]):
			possibleMeetingDays[date.day] = true
		}
	}

	if len(possibleMeetingDays) == 1 {
		b.draft.Day = statedDay
	}
}

func isDateOfOtherEvent(text string, mentioned date) bool {
	before, after := text[:mentioned.start], text[mentioned.end:]
	if otherEventPattern().MatchString(before) || timestampPattern().MatchString(after) {
		return true
	}
	return earlierMinutesPattern().MatchString(text) && endsSentence(text) && !openingPhrasePattern().MatchString(text)
}

// statesMeetingDay requires that the date follows "Date:" or words like "meeting held on", is in the title, or starts
// a line just below the title.
func (b *draftBuilder) statesMeetingDay(sentences []sentence, mentioned date) bool {
	last := len(sentences) - 1
	text, before := sentences[last].text, sentences[last].text[:mentioned.start]
	isMeetingTitle := func(s sentence) bool {
		isShortHeading := len(s.text) <= maxMeetingTitle && !endsSentence(s.text)
		return minutesTitlePattern().MatchString(s.text) || (isShortHeading && meetingWordPattern().MatchString(s.text))
	}

	if linkPattern().MatchString(text) { // the address of a page often has the day of its publication
		return false
	}
	if dateLabelPattern().MatchString(text) || meetingHeldPattern().MatchString(text) ||
		isMeetingTitle(sentences[last]) {
		return true
	}

	const linesBelowTitle = 2
	startsLine := len(foldedWords(before)) == 0 || weekdayOnlyPattern().MatchString(before)
	return startsLine && slices.ContainsFunc(sentences[max(0, last-linesBelowTitle):last], isMeetingTitle)
}

func isAmbiguousDate(text string, mentioned date, isEnglish bool) bool {
	before := text[:mentioned.start]
	mayBeAmerican := isEnglish && mentioned.mayBeMonthFirst // 03/04/2026 is in March or in April
	return mayBeAmerican || precedingNumberPattern().MatchString(before) || contradictsWeekday(before, mentioned.day)
}

// contradictsWeekday reports whether the weekday written before a date is wrong for that day (yyyy-mm-dd). Such a
// mistake remains when a secretary overwrites the minutes of an earlier meeting.
func contradictsWeekday(before, day string) bool {
	italian := strings.Fields("domenica lunedi martedi mercoledi giovedi venerdi sabato") // as time.Weekday counts
	wordBeforeDate := lastString(foldedWords(before))
	parsed, _ := time.Parse(time.DateOnly, day) // findDate has validated the day

	for weekday := time.Sunday; weekday <= time.Saturday; weekday++ {
		if wordBeforeDate == italian[weekday] || strings.EqualFold(wordBeforeDate, weekday.String()) {
			return weekday != parsed.Weekday()
		}
	}
	return false
}

func isEnglish(doc outline) bool {
	english, italian := newWordSet("the of and to was minutes meeting"), newWordSet("il la di del della e verbale")

	englishMinusItalian := 0
	for _, part := range doc.sections {
		for _, s := range part.sentences[:min(len(part.sentences), maxOpeningSentences)] {
			for _, word := range foldedWords(s.text) {
				if english[word] {
					englishMinusItalian++
				} else if italian[word] {
					englishMinusItalian--
				}
			}
		}
	}

	return englishMinusItalian > 0
}

var (
	// compactDatePattern matches a date without separators, such as "20260314".
	compactDatePattern = lazy(`\b((?:19|20)\d\d)(\d\d)(\d\d)\b`)
	// gluedYearPattern matches a year directly after a letter, as in "verbale2026".
	gluedYearPattern = lazy(`(\pL)((?:19|20)\d\d)`)
	// anyYearPattern matches a year from 1900 to 2099, such as "2026".
	anyYearPattern = lazy(`\b(?:19|20)\d\d\b`)
	// dayAndMonthPattern matches what may be a date without a year, such as "14 marzo" or "March 14th".
	dayAndMonthPattern = lazy(`(?i)\b\d{1,2}(?:°|st|nd|rd|th)? ?[a-z]{3,9}\b|\b[a-z]{3,9}\.? \d{1,2}(?:st|nd|rd|th)?\b`)
)

// checkDayAgainstFileName compares the draft's day with the date in the file name. It clears the day if the two
// disagree. If the draft has no day, the file name can confirm the first date of the text. If the day remains
// unknown, the draft offers the dates found in the file name and in the first lines.
func checkDayAgainstFileName(draft *apiv1.ReadDocumentResponse, fileName string) {
	if len(draft.Days) > 0 { // an attendance register already offers the days of its columns
		return
	}

	name := strings.ReplaceAll(strings.TrimSuffix(fileName, filepath.Ext(fileName)), "_", " ")
	name = gluedYearPattern().ReplaceAllString(name, "$1 $2")      // "verbale2026" becomes "verbale 2026"
	name = compactDatePattern().ReplaceAllString(name, "$1-$2-$3") // "20260314" becomes "2026-03-14"
	daysInName, dayInText := possibleDays(name), draft.Day.GetValue()
	if dayInText != "" && (len(daysInName) == 0 || slices.Contains(daysInName, dayInText)) {
		return
	}

	daysInText := daysAtStart(draft.Text, name)
	nameStatesDay := len(daysInName) == 1 && hasMeetingWordBeforeDate(name)
	if dayInText == "" && nameStatesDay && stringAt(daysInText, 0) == daysInName[0] {
		draft.Day = &apiv1.Guess{Value: daysInName[0]}
		return
	}

	draft.Day = nil
	for _, day := range slices.Concat([]string{dayInText}, daysInName, daysInText) {
		if day != "" && !slices.Contains(draft.Days, day) && len(draft.Days) < maxOfferedDays {
			draft.Days = append(draft.Days, day)
		}
	}
}

// A date at the start of a file name is often only the day of publication.
func hasMeetingWordBeforeDate(fileName string) bool {
	found, _ := findDate(fileName) // without a date, found.start is 0 and nothing matches
	return meetingWordPattern().MatchString(fileName[:found.start])
}

// A day without a year gets the first year that occurs in the text or in the file name.
func daysAtStart(text, fileName string) (days []string) {
	const maxBytes = 3_000

	text = text[:min(len(text), maxBytes)]
	year := anyYearPattern().FindString(text + " " + fileName)

	for line := range strings.Lines(text) {
		daysInLine := possibleDays(line)
		if len(daysInLine) == 0 {
			for _, partial := range dayAndMonthPattern().FindAllString(line, -1) {
				daysInLine = append(daysInLine, possibleDays(partial+" "+year)...)
			}
		}
		days = append(days, daysInLine...)
	}

	return days
}

// possibleDays returns the dates in a text as yyyy-mm-dd. An ambiguous date such as 03/04/2026 is returned twice: first
// with the day before the month, then in the American order.
func possibleDays(text string) (days []string) {
	for {
		found, ok := findDate(text)
		if !ok {
			return days
		}

		days, text = append(days, found.day), text[found.end:]
		if found.mayBeMonthFirst {
			year, month, day := found.day[:4], found.day[5:7], found.day[8:]
			days = append(days, year+"-"+day+"-"+month)
		}
	}
}
