package minutesdraft

import (
	"strings"
	"unicode/utf8"
)

// This file decides whether a title or a place is certain enough to be filled in.

var (
	// proseWordPattern matches a verb or pronoun that occurs in sentences but not in headings, such as "was" or "we".
	proseWordPattern = lazy(`(?i)(?:^|\s)(?:is|are|was|were|will|has|have|had|we|i'm|it|this|these|here|should|would|please` +
		`|è|e'|sono|si|ha|hanno|viene|vengono|sarà|questi|ieri)(?:\s|$)`)
	// markupPattern matches the remains of HTML, Markdown or links, such as "<b>", and unreadable characters.
	markupPattern = lazy("[<>*`\\[\\]{}\\\\~\\x{fffd}]|://|&\\w+;")

	// notInTitlePattern matches a word or sign that no title of a meeting has, such as "page" or "notice".
	notInTitlePattern = lazy(`(?i)\b(?:page|pagina|held (?:at|in)|tenuta|room|date|time|start\w*|ended|reading|approv\w+` +
		`|next|previous|last|adjourn\w*|oggetto|prossim\w+|precedente|convocazione|notice|agenda|link|id` +
		`|estratto|meetings|goals?|attend\w+|v\d)\b|\d\pL{3}|\d ?[ap]\.?m\b|[!?:=|]|(?:[,–-]|\s(?:[ae]|at|on|of|del))$`)
	// groupWordPattern matches a word for a group or its general meeting, such as "board" or "annual".
	groupWordPattern = lazy(`(?i)\b(?:assemblea|consiglio|direttivo|comitato|consulta|collegio|commissione|giunta|tavolo|cda` +
		`|coordinamento|board|committee|council|forum|panel|trustees?|association|club|society|group|general|annual)\b`)
)

func isPlainTitle(line string) bool {
	const maxWords = 12

	titleWords := foldedWords(line)
	firstAndLastWord := stringAt(titleWords, 0) + " " + lastString(titleWords)
	isAboutMeeting := meetingWordPattern().MatchString(firstAndLastWord) || // excludes "Forum on meeting times"
		(meetingWordPattern().MatchString(line) && firstDayIn(line) != "")

	hasTitleForm := wordCount(line) <= maxWords && !startsLower(line) && !endsSentence(line)
	hasNonTitleText := proseWordPattern().MatchString(line) || markupPattern().MatchString(line) ||
		notInTitlePattern().MatchString(line) || openingPhrasePattern().MatchString(line) || statesResult(line)
	return isAboutMeeting && groupWordPattern().MatchString(line) && hasTitleForm && !hasNonTitleText
}

// hasSecondLine reports whether the heading in the first block goes on below, as in "Parish Council Meeting" above
// "Minutes for 9 June".
func hasSecondLine(blocks []block) bool {
	if len(blocks) < 2 {
		return false
	}

	first, second := blocks[0], blocks[1]
	isSameParagraph := !second.afterGap && second.kind == first.kind && second.level == first.level
	isProseOrLabel := leadingLabelPattern().MatchString(second.text) || proseWordPattern().MatchString(second.text) ||
		endsSentence(second.text)
	return isSameParagraph && !isProseOrLabel && meetingWordPattern().MatchString(second.text)
}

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

var (
	// badPlaceNamePattern matches a place name that includes other text ("Hall 7pm"), is a placeholder ("TBC"), or may
	// have been cut at the full stop of an abbreviation ("Church of St").
	badPlaceNamePattern = lazy(`(?i):|\d ?[ap]\.?m\b|\b(?:19|20)\d\d\b|,\s*\d+$|\b(?:tb[acd]|assemblea|riunione)\b` +
		`|\b(?:st|ste|mt|ft|rd|ave|blvd|rm|bldg|no|co|ss|loc|fraz|located|situated|sit[oa])$|(?-i:\p{Ll}\p{Lu})$`)
	// innerLinkWordPattern matches a word such as "for" or "and". The word may belong to the name of a place ("the
	// Centre for Families") or start the next part of the sentence ("the office for the budget talks").
	innerLinkWordPattern = lazy(`(?i)\s(?:con|per|at|on|with|from|to|for|by|and)\s`)
	// mixedAttendancePattern matches a word which shows that a meeting was not only online, such as "hybrid".
	mixedAttendancePattern = lazy(`(?i)\b(?:presenza|anche|mista|person|hybrid|also|both)\b`)
)

func isPlainPlace(place string) bool {
	hasOtherText := badPlaceNamePattern().MatchString(place) || markupPattern().MatchString(place) ||
		proseWordPattern().MatchString(place)
	isCutOff := finalLinkingWordPattern().MatchString(place)
	return place != "" && utf8.RuneCountInString(place) <= maxPlaceLength && !hasOtherText && !isCutOff
}
