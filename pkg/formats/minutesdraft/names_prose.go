package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file reads the entries of an attendance list that are more than a name, such as "Mirto plus Olga as an
// observer". Each person in such an entry is either read or reported, so that no one is dropped unseen.

var (
	// affiliationWords precede the name of an organisation or a place: "Eve from Leeds", "del Comune di Lodi".
	affiliationWords = newWordSet("di del dello della dell dei degli delle in presso of from at via")
	definiteArticles = newWordSet("il lo la i gli le the")
	// exceptionWords say that the people of an entry may not share the attendance of their list.
	exceptionWords = newWordSet("tranne eccetto eccezione escluso esclusa esclusi salvo senza non manca mancano mancava",
		"sostituisce sostituzione posto except excluding but not without behalf instead replacing")
	// companionPattern matches a remark on a person that names another one: "(dalle 17 anche Olga)".
	companionPattern = lazy(`(?:^|\s)(?:anche|con|da|dal|dalla|insieme a|also|plus|with|by) (?:\p{Ll}+\.? ){0,3}\p{Lu}`)
	// quantityWords start an entry that stands for people without names, as numbers do: "alcuni familiari".
	quantityWords = newWordSet("un uno una alcuni alcune altri altre diversi diverse molti molte vari varie",
		"a an some several many other")
	// relativePattern matches a person who is known only by another one: "il marito di Nora", "her son".
	relativePattern = lazy(`(?i)^\W*(?:(?:il|la|i|le|suo|sua|his|her|their) )+` +
		`(?:marito|moglie|figli[aeo]?|madre|padre|sorella|fratello|husband|wife|son|daughter|mother|father|partner)\b`)
	// organisationPattern matches the word before the name of an organisation: "l'associazione Arcobaleno".
	organisationPattern = lazy(`(?i)\b(?:associazione|cooperativa|fondazione|charity)$`)
)

// proseName is a name within an entry, with the words between it and the next name.
type proseName struct{ name, remark string }

// namesInProse returns the runs of capitalized words that can be people. isComplete is false if the text has another
// run that is more than a title or a role.
func namesInProse(text string) (names []proseName, isComplete bool) {
	words := strings.Fields(text)
	isComplete = true

	for start := 0; start < len(words); {
		end := endOfName(words, start)
		if end == start {
			if len(names) > 0 {
				names[len(names)-1].remark += " " + words[start]
			}
			start++
			continue
		}

		run, before := strings.Join(words[start:end], " "), stringAt(words, start-1)
		switch name := parseName(run); {
		case !slices.ContainsFunc(foldedWords(run), func(word string) bool { return !isDescriptionWord(word) }):
		case definiteArticles[strings.ToLower(before)] && !honorificPattern().MatchString(run): // "la Caposala"
			isComplete = false
		case affiliationWords[before]:
			isComplete = isComplete && !hasName(run)
		case name != "" && vocabulary{}.isPlainName(name) && !hasSuspectSpelling(name) &&
			!organisationPattern().MatchString(before):
			names = append(names, proseName{name: name})
		default:
			isComplete = false
		}
		start = end
	}

	return names, isComplete
}

// endOfName returns the index after the run of capitalized words at start, or start if there is none. A word such as
// "Erano" or "Con" has its capital only because it starts the sentence.
func endOfName(words []string, start int) int {
	if first := strings.ToLower(words[start]); isLabelWord(first) && !nameParticles[first] {
		return start
	}

	end := start
	for end < len(words) {
		isInnerParticle := end > start && nameParticles[words[end]] && !affiliationWords[words[end]] &&
			!prepositions[words[end]] && startsUpper(stringAt(words, end+1))
		if !startsUpper(words[end]) && !isInnerParticle {
			break
		}
		end++
	}
	return end
}

// peopleInProse reads an entry that is not a name. The people get no side, because running text does not show to whom
// a role belongs. isComplete is false if the entry may stand for further people.
func peopleInProse(entry string) (people []*apiv1.GuessedPerson, isComplete bool) {
	text := bracketsPattern().ReplaceAllString(entry, "")
	names, isComplete := namesInProse(text)
	words := foldedWords(withoutSayPattern().ReplaceAllString(text, ""))
	if len(names) > 0 && (exceptionWords.anyIn(words) || absentWords.anyIn(words) || proxyWords.anyIn(words)) {
		return nil, false
	}

	for _, found := range names {
		person := &apiv1.GuessedPerson{Name: found.name}
		applyRemark(person, found.remark)
		people = append(people, person)
	}

	// A bracket describes the name that stands directly before it.
	for _, match := range bracketsPattern().FindAllStringSubmatchIndex(entry, -1) {
		for _, person := range people {
			if strings.HasSuffix(foldedKey(entry[:match[0]]), foldedKey(person.Name)) {
				applyDescription(person, entry[match[2]:match[3]])
			}
		}
	}

	isUnknownText := len(people) == 0 && len(words) > 0 && !slices.ContainsFunc(words, isDescriptionWord) &&
		!isNumber(words[0])
	return people, isComplete && !isUnknownText && (len(people) > 0 || !standsForUnnamed(text))
}

// standsForUnnamed reports whether an entry counts people without naming them: "due familiari", "l'infermiera".
func standsForUnnamed(entry string) bool {
	words := strings.Fields(strings.ReplaceAll(entry, "'", " "))
	if len(words) < 2 {
		return false
	}

	first := strings.ToLower(words[0])
	_, isCount := parseNumber(first)
	isQuantity := (isCount || quantityWords[first]) && (startsLower(words[1]) || constituencyIn(entry) != "")
	return (articles[first] && officesIn(entry) == nil) || isQuantity || relativePattern().MatchString(entry)
}

// namesSomeone ignores the first word of a sentence, whose capital letter says nothing.
func namesSomeone(sentence string) bool {
	_, rest, _ := strings.Cut(sentence, " ")
	names, _ := namesInProse(strings.ReplaceAll(rest, ",", " ,"))
	return len(names) > 0
}

// bracketsWithPeople returns the texts in an entry's brackets that name a further person.
func bracketsWithPeople(entry string) (texts []string) {
	for _, match := range bracketsPattern().FindAllStringSubmatch(entry, -1) {
		text := match[1]
		if votesByProxyPattern().MatchString(text) {
			continue
		}

		names, _ := namesInProse(text)
		followsRole := constituencyIn(bracketsPattern().ReplaceAllString(entry, "")) != "" && parsePerson(entry) == nil
		isFullName := len(names) > 0 && hasSeveralWords(names[0].name) && strings.HasPrefix(text, names[0].name)
		if len(names) > 0 && (followsRole || isFullName || companionPattern().MatchString(text)) {
			texts = append(texts, text)
		}
	}
	return texts
}

// textAfterPerson returns the end of a person's entry if it may be the next person, whose comma is missing: "Ada Riva
// (utente) Leo Dini". After a dash, a single word is more likely a town or an organisation.
func textAfterPerson(entry, name string) string {
	_, rest, hasBracket := strings.Cut(entry, ")")
	if !hasBracket {
		_, rest, _ = strings.Cut(entry, " - ")
	}

	names, isComplete := namesInProse(bracketsPattern().ReplaceAllString(rest, " , "))
	isOtherPerson := func(found proseName) bool {
		return (hasBracket || hasSeveralWords(found.name)) && !strings.Contains(name, found.name)
	}
	hasUnreadWords := hasBracket && !isComplete
	if !hasUnreadWords && !slices.ContainsFunc(names, isOtherPerson) {
		return ""
	}
	return strings.Trim(rest, " -")
}
