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
	// proseWordPattern matches a verb or pronoun that occurs in sentences but not in headings, such as "was" or "we".
	proseWordPattern = lazy(`(?i)(?:^|\s)(?:is|are|was|were|will|has|have|had|we|i'm|it|this|these|here|should|would|please` +
		`|è|e'|sono|si|ha|hanno|viene|vengono|sarà|questi|ieri)(?:\s|$)`)
	// markupPattern matches the remains of HTML, Markdown or links, such as "<b>", and unreadable characters.
	markupPattern = lazy("[<>*`\\[\\]{}\\\\~\\x{fffd}]|://|&\\w+;")

	// notInTitlePattern matches a word or sign that no title of a meeting has, such as "page" or "notice".
	notInTitlePattern = lazy(`(?i)\b(?:page|pagina|held (?:at|in)|tenuta|room|date|time|start\w*|ended|reading|approv\w+` +
		`|next|previous|last|adjourn\w*|oggetto|prossim\w+|precedente|convocazione|notice|agenda|link|id` +
		`|goals?|attend\w+|v\d)\b|\d\pL{3}|\d:\d\d|\d ?[ap]\.?m\b|[!?]|(?:[:,–-]|\s(?:[ae]|at|on))$`)
	// titleWordPattern matches a whole word for a meeting or its minutes, such as "verbale" or "meeting".
	titleWordPattern = lazy(`(?i)\b(?:verbale|riunione|incontro|seduta|assemblea|adunanza|presenze|minutes|meeting|notes)\b`)
)

// isPlainTitle reports whether a line looks like a title: short, not starting in lower case, and not a sentence.
func isPlainTitle(line string) bool {
	const maxWords = 12

	saysWhichMeeting := slices.ContainsFunc(foldedWords(line), func(word string) bool { return !genericTitleWords[word] })
	hasTitleForm := wordCount(line) <= maxWords && !startsLower(line)
	hasOtherText := proseWordPattern().MatchString(line) || markupPattern().MatchString(line) ||
		notInTitlePattern().MatchString(line)
	return saysWhichMeeting && hasTitleForm && !hasOtherText
}

// hasSecondLine reports whether the block at an index is only one line of a longer heading, because the line directly
// above or below it also names the meeting.
func hasSecondLine(blocks []block, index int) bool {
	title := blocks[index]
	neighbours := blocks[max(0, index-1):min(len(blocks), index+2)]

	return slices.ContainsFunc(neighbours, func(other block) bool {
		isAdjacent := other.line == title.line-1 || other.line == title.line+1
		hasSameForm := other.kind == title.kind && other.level == title.level
		isLabel := startsWithLabel(other.text) || leadingLabelPattern().MatchString(other.text)
		isText := isLabel || isProse(other.text) || endsSentence(other.text)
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

		isEntry := listMarkPattern().MatchString(below.text) || oneWordLabelPattern().MatchString(below.text)
		startsMidSentence := !isEntry && (startsLower(below.text) || continuedHeadingPattern().MatchString(below.text))
		continued[above.line] = startsMidSentence || strings.HasSuffix(above.text, ",") ||
			finalLinkingWordPattern().MatchString(above.text)
	}
	return continued
}

// continuedHeadingPattern matches the start of the second line of a heading, such as "Of the Parish Council".
var continuedHeadingPattern = lazy(`(?i)^(?:of|held|and|del|della|dei|tenutasi)\b`)

// namesMeeting reports whether a word for the meeting starts or ends a line, apart from a date. In "Forum on meeting
// times", the meeting is only part of a topic.
func namesMeeting(line string) bool {
	if date, ok := findDate(line); ok {
		return titleWordPattern().MatchString(line[:date.start] + " " + line[date.end:])
	}

	words := foldedWords(line)
	return titleWordPattern().MatchString(stringAt(words, 0) + " " + lastString(words))
}

var (
	// hourLabelPattern matches the label of a line that gives the hours of the meeting, such as "Time:".
	hourLabelPattern = lazy(`(?i)^\W*(?:(?:data e |date (?:and|&) |meeting )?(?:start )?(?:ora|orario|time)` +
		`|(?:ora (?:di )?)?inizio|data|date|quando|when)\s*:|^\W*(?:dalle|ore|alle ore \S+ sono presenti)\b`)
	// anyTimePattern matches a time that cannot be a date or a plain number, such as "18:30" or "6 pm".
	anyTimePattern = lazy(`(?i)\d:\d\d(?: ?[ap]\.?m\b)?|\d ?[ap]\.?m\b`)
	// italianHourWordPattern matches an Italian word that introduces a time, such as "alle" (at).
	italianHourWordPattern = lazy(`(?i)\b(?:ore|alle|dalle)\b`)
	// interruptionPattern matches a sign that a meeting closes only for a while or in part, such as "break".
	interruptionPattern = lazy(`(?i)\b(?:to allow|public|pubblico|session|until|reconven\w+|resum\w+|break` +
		`|pausa|next|prossim\w+)\b`)
)

// statesStart reports whether an hour in a sentence is the start of the meeting. The sentence must have a label, open
// the meeting, or give the meeting's title or day.
func (b *builder) statesStart(s sentence) bool {
	announcesStart := startWordPattern().MatchString(s.text) && meetingWordPattern().MatchString(s.text)
	opensMeeting := announcesStart || openingFormulaPattern().MatchString(s.text)
	givesDay := b.draft.Day != nil && firstDayIn(s.text) == b.draft.Day.Value

	return opensMeeting || givesDay || hourLabelPattern().MatchString(s.text) || b.isTitleLine(s.line)
}

// findHour returns the only time that a pattern matches in a sentence. It returns nil if there are several times, or
// if the time is ambiguous. The pattern must contain clockExpr exactly once.
func (b *builder) findHour(hourPattern pattern, s sentence) *apiv1.Guess {
	var times []string
	for _, match := range hourPattern().FindAllStringSubmatch(s.text, -1) {
		hours, minutes, meridiem := match[1], match[2], match[3]
		// A bare number, as in "Time: 10 June" or "at 12 High Street", is a time only after "ore" or "alle".
		if minutes != "" || meridiem != "" || italianHourWordPattern().MatchString(match[0]) {
			times = append(times, b.certainTime(hours, minutes, meridiem))
		}
	}
	isRange := hourRangePattern().MatchString(s.text) || endTimeLabelPattern().MatchString(s.text)
	hasRivalTime := !isRange && len(anyTimePattern().FindAllString(s.text, 2)) > 1
	if len(times) != 1 || times[0] == "" || hasRivalTime {
		return nil
	}
	return newGuess(times[0], s)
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
	// notInPlacePattern matches a sign that the name of a place has run into other text ("Hall 7pm"), is cut off ("12
	// Main St") or is a placeholder ("TBC").
	notInPlacePattern = lazy(`(?i):|\d ?[ap]\.?m\b|\b(?:19|20)\d\d\b|,\s*\d+$|\b(?:tb[acd]|assemblea|riunione)\b` +
		`|\b(?:st|ste|mt|ft|rd|ave|blvd|rm|bldg|no|co|ss|loc|fraz|located|situated|sit[oa])$|(?-i:\p{Ll}\p{Lu})$`)
	// furtherClausePattern matches a preposition or conjunction that may either continue the name of a place ("il
	// Centro per le famiglie") or start the next part of the sentence ("la sede per il bilancio").
	furtherClausePattern = lazy(`(?i)\s(?:con|per|at|on|with|from|to|for|by|and)\s`)
	// mixedAttendancePattern matches a word which shows that a meeting was not only online, such as "hybrid".
	mixedAttendancePattern = lazy(`(?i)\b(?:presenza|anche|mista|person|hybrid|also|both)\b`)
)

// isPlainPlace reports whether a text is the whole name of a place and nothing else.
func isPlainPlace(place string) bool {
	hasOtherText := notInPlacePattern().MatchString(place) || markupPattern().MatchString(place) ||
		proseWordPattern().MatchString(place)
	isCutOff := finalLinkingWordPattern().MatchString(place)
	return place != "" && utf8.RuneCountInString(place) <= maxPlaceLength && !hasOtherText && !isCutOff
}
