package draft

import (
	"slices"
	"strings"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file decides whether a title, an hour or a place is certain enough to be filled in. A detail that fails its
// check is left to the person, who sees the whole document.

var (
	// proseWord matches verbs and pronouns that occur in sentences, but not in headings.
	proseWord = lazy(`(?i)(?:^|\s)(?:is|are|was|were|will|has|have|had|we|i'm|it|this|these|here|should|would|please` +
		`|è|e'|sono|si|ha|hanno|viene|vengono|sarà|questi|ieri)(?:\s|$)`)
	// markup matches the remains of HTML, Markdown, links and unreadable characters.
	markup = lazy("[<>*`\\[\\]{}\\\\~\\x{fffd}]|://|&\\w+;")

	// notInTitle matches the words and signs of a line that mentions the meeting without being its title, such as a
	// page header, a notice or an agenda item.
	notInTitle = lazy(`(?i)\b(?:page|pagina|held (?:at|in)|tenuta|room|date|time|start\w*|ended|reading|approv\w+` +
		`|next|previous|last|adjourn\w*|oggetto|prossim\w+|precedente|convocazione|notice|agenda|link|id` +
		`|goals?|attend\w+|v\d)\b|\d\pL{3}|\d:\d\d|\d ?[ap]\.?m\b|[!?]|(?:[:,–-]|\s(?:[ae]|at|on))$`)
	// titleWord matches a whole word for a meeting or for its minutes.
	titleWord = lazy(`(?i)\b(?:verbale|riunione|incontro|seduta|assemblea|adunanza|presenze|minutes|meeting|notes)\b`)
)

// isPlainTitle reports whether a line has the form of a title: it is short, starts with a capital letter or a digit,
// and has nothing of a sentence.
func isPlainTitle(line string) bool {
	const maxWords = 12

	saysWhichMeeting := slices.ContainsFunc(foldedWords(line), func(word string) bool { return !genericTitleWords[word] })
	return saysWhichMeeting && len(strings.Fields(line)) <= maxWords && !startsLower(line) &&
		!proseWord().MatchString(line) && !markup().MatchString(line) && !notInTitle().MatchString(line)
}

// hasSecondLine reports whether the block at an index is only one line of a longer heading, because the line directly
// above or below it also names the meeting.
func hasSecondLine(blocks []block, index int) bool {
	title := blocks[index]
	neighbours := blocks[max(0, index-1):min(len(blocks), index+2)]

	return slices.ContainsFunc(neighbours, func(other block) bool {
		isAdjacent := other.line == title.line-1 || other.line == title.line+1
		_, isLabel := parseLabel(other.text, false)
		hasSameForm := other.kind == title.kind && other.level == title.level
		isText := isLabel || labelMark().MatchString(other.text) || isProse(other.text) || endsSentence(other.text)
		return isAdjacent && hasSameForm && !isText && namesMeeting(other.text)
	})
}

// genericTitleWords make up the headings that fit any minutes, and so name no particular meeting.
var genericTitleWords = newWordSet(articleList, prepositionList,
	"minutes meeting notes draft official final verbale riunione incontro seduta bozza")

// findContinuedLines returns the numbers of the lines whose text may continue in the line directly below. Such a line
// has no final punctuation, and either it ends in a linking word or the next line starts in the middle of a sentence.
func findContinuedLines(blocks []block) map[int]bool {
	continued := map[int]bool{}
	for i := 1; i < len(blocks); i++ {
		above, below := blocks[i-1], blocks[i]
		if below.kind != blockParagraph || endsSentence(above.text) || strings.HasSuffix(above.text, ";") {
			continue
		}

		isEntry := listMark().MatchString(below.text) || oneWordLabel().MatchString(below.text)
		startsMidSentence := !isEntry && (startsLower(below.text) || continuingWord().MatchString(below.text))
		continued[above.line] = startsMidSentence || strings.HasSuffix(above.text, ",") ||
			finalLinkingWord().MatchString(above.text)
	}
	return continued
}

// continuingWord matches the start of a line that continues a heading in capitals or in title case.
var continuingWord = lazy(`(?i)^(?:of|held|and|del|della|dei|tenutasi)\b`)

// namesMeeting reports whether a word for the meeting starts or ends a line, apart from a date. In "Forum on meeting
// times", the meeting is only part of a topic.
func namesMeeting(line string) bool {
	if date, ok := findDate(line); ok {
		return titleWord().MatchString(line[:date.start] + " " + line[date.end:])
	}

	words := foldedWords(line)
	return titleWord().MatchString(cellAt(words, 0) + " " + cellAt(words, len(words)-1))
}

var (
	// hourLabel matches the label of a line that gives the hours of the meeting.
	hourLabel = lazy(`(?i)^\W*(?:(?:data e |date (?:and|&) |meeting )?(?:start )?(?:ora|orario|time)` +
		`|(?:ora (?:di )?)?inizio|data|date|quando|when)\s*:|^\W*(?:dalle|ore|alle ore \S+ sono presenti)\b`)
	// anyTime matches a time that cannot be a date or a plain number.
	anyTime         = lazy(`(?i)\d:\d\d(?: ?[ap]\.?m\b)?|\d ?[ap]\.?m\b`)
	italianHourWord = lazy(`(?i)\b(?:ore|alle|dalle)\b`)
	// interruption matches the words which show that a meeting is closed only for a while or only in part.
	interruption = lazy(`(?i)\b(?:to allow|public|pubblico|session|until|reconven\w+|resum\w+|break` +
		`|pausa|next|prossim\w+)\b`)
)

// statesStart reports whether an hour in a sentence is the start of the meeting. The sentence must have a label, open
// the meeting, or give the meeting's title or day.
func (b *builder) statesStart(s sentence) bool {
	opensMeeting := meetingOpens().MatchString(s.text) ||
		startWord().MatchString(s.text) && meetingWord().MatchString(s.text)
	givesDay := b.draft.Day != nil && dayIn(s.text) == b.draft.Day.Value

	return opensMeeting || givesDay || hourLabel().MatchString(s.text) || uint32(s.line) == b.draft.Title.GetLine()
}

// findHour returns the only time that a pattern matches in a sentence. It returns nil if there are several times, or
// if the time is ambiguous. The pattern must contain the clock expression exactly once.
func (b *builder) findHour(hour pattern, s sentence) *apiv1.Guess {
	var times [][]string
	for _, match := range hour().FindAllStringSubmatch(s.text, -1) {
		// A bare number, as in "Time: 10 June" or "at 12 High Street", is a time only after "ore" or "alle".
		if match[2] != "" || match[3] != "" || italianHourWord().MatchString(match[0]) {
			times = append(times, match)
		}
	}
	isRange := hourRange().MatchString(s.text) || endLabel().MatchString(s.text)
	if len(times) != 1 || !isRange && len(anyTime().FindAllString(s.text, 2)) > 1 {
		return nil
	}

	value := b.certainTime(times[0][1], times[0][2], times[0][3])
	if value == "" {
		return nil
	}
	return newGuess(value, s)
}

// certainTime formats a time as hh:mm. It returns "" for a time at night, which is usually a mistake, and for an
// English time such as "7:10", which can be in the morning or in the evening.
func (b *builder) certainTime(hours, minutes, meridiem string) string {
	value := formatTime(hours, minutes, meridiem)
	isAmbiguous := b.isEnglish && meridiem == "" && value < "13:00" && !strings.HasPrefix(hours, "0")
	isMidnight := hours == "12" && strings.HasPrefix(strings.ToLower(meridiem), "a")

	if value < "06:00" || isAmbiguous || isMidnight {
		return ""
	}
	return value
}

var (
	// notInPlace matches what shows that the name of a place has run into other text, or is cut off or a placeholder.
	notInPlace = lazy(`(?i):|\d ?[ap]\.?m\b|\b(?:19|20)\d\d\b|,\s*\d+$|\b(?:tb[acd]|assemblea|riunione)\b` +
		`|\b(?:st|ste|mt|ft|rd|ave|blvd|rm|bldg|no|co|ss|loc|fraz|located|situated|sit[oa])$|(?-i:\p{Ll}\p{Lu})$`)
	// furtherClause matches the words that can either continue the name of a place in a sentence, or start another part
	// of the sentence: "il Centro per le famiglie", "la sede per il bilancio".
	furtherClause = lazy(`(?i)\s(?:con|per|at|on|with|from|to|for|by|and)\s`)
	// mixedAttendance matches the words which show that a meeting was not only online.
	mixedAttendance = lazy(`(?i)\b(?:presenza|anche|mista|person|hybrid|also|both)\b`)
)

// isPlainPlace reports whether a text is the whole name of a place and nothing else.
func isPlainPlace(place string) bool {
	return place != "" && utf8.RuneCountInString(place) <= maxPlace && !notInPlace().MatchString(place) &&
		!markup().MatchString(place) && !proseWord().MatchString(place) && !finalLinkingWord().MatchString(place)
}
