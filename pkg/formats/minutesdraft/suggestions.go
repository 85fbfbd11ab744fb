package minutesdraft

import (
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// removedWord marks the place of a word that withoutKnownValues has removed from a text.
const removedWord = "·"

// unreadable is the character that replaces each character or page that could not be read.
const unreadable = "\ufffd"

var (
	// fullNamePattern matches two capitalized words, or an initial and a surname: "Ada Riva", "A. Riva".
	fullNamePattern = lazy(`\p{Lu}(?:\.\s?|[\pL']+\s+)\p{Lu}[\pL']+`)
	// titledNamePattern matches a name after a title, such as "Mrs Reed".
	titledNamePattern = lazy(`(?i:\b(?:dott|prof|sig|avv|ing|dr|mr|mrs|ms)[\pL.]*)\s+\p{Lu}\p{Ll}`)
	// nameWithInitialPattern matches a surname with an initial: "Riva A.", "J Reed". A bare "A" or "I" is a word.
	nameWithInitialPattern = lazy(`\p{Lu}\p{Ll}+ \p{Lu}\.|(?:^|\s)[B-HJ-Z] \p{Lu}\p{Ll}`)
	// anyHourPattern matches anything that could be a time of day, from "6:30 pm" to a bare "18".
	anyHourPattern = lazy(`(?i)\b` + clockExpr)

	// attendanceWordPattern matches a word for attending or missing a meeting, such as "present" or "apologies".
	attendanceWordPattern = lazy(`(?i)\b(?:(?:pre|as)sent[ei]?|presenza d\pL+|presenze` +
		`|partecipa(?:no|nt[ei]|to|van?o?)?|con la partecipazione|intervenuti|absent` +
		`|absence|attend\pL+|apologies|regrets|guests?|participants|roll call)\b`)
)

const (
	decisionSuggestion = apiv1.Suggestion_SUGGESTION_DECISION
	peopleSuggestion   = apiv1.Suggestion_SUGGESTION_PEOPLE
)

func (b *draftBuilder) suggest(s sentence) { b.suggestAs(apiv1.Suggestion_SUGGESTION_UNSPECIFIED, s) }

func (b *draftBuilder) suggestPeopleIn(s sentence) { b.suggestAs(peopleSuggestion, s) }

// suggestAs skips a sentence that is empty, or is already suggested.
func (b *draftBuilder) suggestAs(kind apiv1.Suggestion, s sentence) {
	if !b.isHandled[s] && strings.TrimSpace(s.text) != "" {
		b.isHandled[s] = true
		b.draft.Unused = append(b.draft.Unused, &apiv1.UnusedText{Line: uint32(s.line), Words: s.text, Suggestion: kind})
	}
}

func hasInformation(text string) bool {
	isCount := func(word string) bool {
		count, ok := parseNumber(word)
		return ok && count > 1
	}
	hasNumber := strings.ContainsAny(text, "0123456789") || slices.ContainsFunc(strings.Fields(text), isCount)
	return hasNumber || strings.Contains(text, unreadable) || decidingWordPattern().MatchString(text) || hasName(text)
}

func hasName(text string) bool {
	startsLikeName := func(words string) bool {
		first := stringAt(foldedWords(words), 0)
		return !nonNameWords[first] && !jobWords[first] && !articles[first]
	}
	return titledNamePattern().MatchString(text) || nameWithInitialPattern().MatchString(text) ||
		slices.ContainsFunc(fullNamePattern().FindAllString(text, -1), startsLikeName)
}

func (b *draftBuilder) suggestRemainder(doc outline) {
	hasPeople := b.linesOfSuggestedPeople()
	for _, part := range doc.sections {
		for _, s := range part.sentencesWithLabel() {
			// The title line counts as fully used, unless it has a date and the day of the meeting is still unknown.
			isUsedAsTitle := int(b.draft.Title.GetLine()) == s.line && (b.draft.Day != nil || firstDayIn(s.text) == "")
			isOffered := b.isInPassage[s.line] || hasPeople[s.line]
			if !isOffered && !isUsedAsTitle && hasInformation(b.withoutKnownValues(s.text)) {
				b.suggest(s)
			}
		}
	}

	for _, title := range doc.items {
		if strings.Contains(title.text, unreadable) { // the user has to correct the damaged title
			b.suggest(title)
		}
	}
}

// withoutKnownValues removes from a text the day, hours and place that the draft already has. It replaces known names
// and the head count with the placeholder removedWord.
func (b *draftBuilder) withoutKnownValues(text string) string {
	if found, ok := findDate(text); ok && found.day == b.draft.Day.GetValue() {
		text = text[:found.start] + text[found.end:]
	}
	if place := b.draft.Place.GetValue(); place != "" {
		text = strings.ReplaceAll(text, place, " ")
	}

	text = anyHourPattern().ReplaceAllStringFunc(text, func(hour string) string {
		match := anyHourPattern().FindStringSubmatch(hour)
		value := formatTime(match[1], match[2], match[3])
		equalsThisHour := func(known *apiv1.Guess) bool { return known != nil && known.Value == value }
		if equalsThisHour(b.draft.From) || equalsThisHour(b.draft.Until) {
			return " "
		}
		return hour
	})

	words := strings.Fields(text)
	for i, word := range words {
		parts := foldedWords(word)
		isListedName := len(parts) > 0 && len(b.roster.byWord[lastString(parts)]) > 0
		isHeadCount := b.draft.Present > 0 && stringAt(parts, 0) == strconv.Itoa(int(b.draft.Present))
		if isListedName || isHeadCount {
			words[i] = removedWord
		}
	}

	return strings.Join(words, " ")
}
