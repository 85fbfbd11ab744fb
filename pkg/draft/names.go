package draft

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file parses a list of people into entries, each with a name and optional descriptions.

const maxNameWords, maxNameBytes = 5, 80

var (
	honorifics = lazy(`(?i)^(?:(?:i|la|il|lo|le|gli|the) )?(?:(?:signor[aei]?|sig\.?(?:ra|na)?|sigg\.?` +
		`|(?:dott?|dr|prof)\.?(?:ssa)?\.?|avv\.|ing\.|on\.|s\.e\.|miss|mrs?\.?|ms\.?|cllrs?\.?|councill?ors?` +
		`|council ?(?:members?|m[ae]n|wom[ae]n)|mayor|trustees?|commissioners?)\s+)+`)
	brackets    = lazy(`\s*[(\[]([^)\]]*)[)\]]`)
	conjunction = lazy(`\s+(?:e|ed|and|&)\s+`)

	// nameSuffix matches a description that follows a name without a comma.
	nameSuffix = lazy(`(?i)[\s,]+(?:delegat[oa]|sindac[oa]|assessor[ea]|presidente|segretari[oa]|assente|presente` +
		`|(?:in)?giustificat[oa]|(?:per|con|anche per|tramite|by) (?:delega|proxy)(?: .*)?|in proprio|di persona` +
		`|in person|absent)$|\s+(?-i:(?:[1-5]|I{1,3}|IV|V)[°^]?[A-H]{1,2})$`) // or the school class of a child
	// initialedName matches a name with initials at the end of a description: "del Comitato M. Chiara Trevi".
	initialedName = lazy(`\s((?:\p{Lu}\.\s?)+(?:\p{Lu}[\pL']+\s?){1,3})$`)

	votesByProxy = lazy(`(?i)\b(?:per|tramite|con) delega\b|\bdelega a\b|\bha delegato\b|\b(?:by|gave) (?:a )?proxy\b`)
	holdsProxy   = lazy(`(?i)\b(?:(?:anche )?(?:per|con) )?(?:delega (?:di|da|per)|proxy (?:for|of))\s+(.+)$`)
	absenceNote  = lazy(`(?i)\b(?:assente|(?:in)?giustificat[oa]|absent|apologies|excused)\b`)
	groupLabel   = lazy(`(?i)rappresentant|component|membri|\bsoci\b|delegat|invitat|ospit|in proprio|di persona` +
		`|members|guests`)

	nameParticles = newWordSet("de di da del della dal dalla dei degli delle delli dello dalle la lo",
		"van von der den el al bin")

	// commonNouns start a description or a heading, even when they are capitalized. Words that are also surnames are
	// left out.
	commonNouns = newWordSet("presidente vicepresidente vice segretario segretaria tesoriere tesoriera consigliere",
		"consigliera sindaco assessore assessora direttore direttrice utente utenti familiare familiari operatore",
		"operatrice operatori infermiere infermiera psichiatra psicologo psicologa educatore educatrice assistente",
		"volontario volontaria comune regione provincia associazione cooperativa azienda servizio centro comitato",
		"consiglio dipartimento università asl ausl ulss csm dsm esp nome cognome nessuno nessuna tutti ordine verbale",
		"il i gli un una si the none nobody all name chair chairman secretary treasurer director manager president",
		"staff carer nurse council committee board minutes agenda membro membri socio soci presente presenti assente",
		"assenti present absent member members guest guests ora data luogo responsabile totale",
		"componente componenti personale docente docenti genitori studenti alunni dirigente town city county clerk",
		"superintendent jr sr phd")

	plainDashes = strings.NewReplacer(" – ", " - ", " — ", " - ")
)

func startsUpper(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	return unicode.IsUpper(first)
}

// parseName returns a name without titles and punctuation, or "" if the text is not a name.
func parseName(text string) string {
	text = honorifics().ReplaceAllString(strings.Trim(text, " \t.,;:*_"), "")
	for nameSuffix().MatchString(text) {
		text = nameSuffix().ReplaceAllString(text, "")
	}

	words := strings.Fields(text)
	if len(words) == 0 || len(words) > maxNameWords || len(text) > maxNameBytes ||
		strings.ContainsAny(text, "0123456789:?!@/") || commonNouns[strings.ToLower(words[0])] || officesIn(text) != nil {
		return ""
	}

	allCapitals := text == strings.ToUpper(text) && len(text) > 4
	for i, word := range words {
		isParticle := nameParticles[word] && i+1 < len(words) || strings.HasPrefix(word, "d'")
		if !startsUpper(word) && !isParticle {
			return ""
		}
		if (allCapitals || len(word) > 3 && word == strings.ToUpper(word)) && !strings.Contains(word, ".") {
			words[i] = capitalize(word)
		}
	}

	return strings.Join(words, " ")
}

// capitalize converts a word to lower case with a capital at the start and after an apostrophe: "D'Alba".
func capitalize(word string) string {
	letters := []rune(strings.ToLower(word))
	for i := range letters {
		if i == 0 || letters[i-1] == '\'' || letters[i-1] == '-' {
			letters[i] = unicode.ToUpper(letters[i])
		}
	}
	return string(letters)
}

// leadingName returns the name at the start of a text, or "" if the text does not start with one.
func leadingName(text string) string {
	words := strings.Fields(honorifics().ReplaceAllString(strings.TrimSpace(text), ""))

	end := 0
	for end < len(words) && (startsUpper(words[end]) || nameParticles[words[end]] && startsUpper(cellAt(words, end+1))) {
		end++
		if strings.HasSuffix(words[end-1], ",") {
			break
		}
	}

	return parseName(strings.Join(words[:end], " "))
}

// splitEntries splits a list at commas, semicolons and conjunctions outside brackets. A list that has several dashes
// and no commas is split at the dashes.
func splitEntries(list string) (entries []string) {
	list = plainDashes.Replace(list)
	if bare := brackets().ReplaceAllString(list, ""); !strings.ContainsAny(bare, ",;") && strings.Count(bare, " - ") > 1 {
		list = strings.ReplaceAll(list, " - ", ";")
	}

	depth, start := 0, 0
	for i, r := range list {
		switch {
		case r == '(' || r == '[':
			depth++
		case r == ')' || r == ']':
			depth--
		case depth > 0:
		case r == ',' || r == ';' || r == '|':
			entries, start = append(entries, list[start:i]), i+1
		case r == ' ' && i >= start:
			for _, word := range []string{" e ", " ed ", " and ", " & "} {
				if strings.HasPrefix(list[i:], word) {
					entries, start = append(entries, list[start:i]), i+len(word)
				}
			}
		}
	}

	return append(entries, list[min(start, len(list)):])
}

// parsePeople returns the people in a one-line list such as "Ada Bianchi (utente), Carlo Neri, infermiere; Vera e Piero
// Lago". An entry that is not a name describes the person before it.
func parsePeople(list string) (people []*apiv1.GuessedPerson) {
	groupConstituency := ""           // the stakeholder group named by a heading, as in "Genitori: Ada, Bruno"
	var previous *apiv1.GuessedPerson // the person to whom the next description would apply

	for _, entry := range splitEntries(bracketDescriptions(list)) {
		if colon := strings.LastIndex(brackets().ReplaceAllStringFunc(entry, blankOut), ":"); colon > 0 {
			if heading := entry[:colon]; constituencyIn(heading) != "" || groupLabel().MatchString(heading) {
				groupConstituency, entry, previous = certainConstituencyIn(heading), entry[colon+1:], nil
			}
		}

		proxyGiver := ""
		if match := holdsProxy().FindStringSubmatchIndex(entry); match != nil {
			proxyGiver = parseName(strings.Trim(entry[match[2]:match[3]], " ()"))
			entry = strings.TrimRight(entry[:match[0]], " (")
		}

		if person := parsePerson(entry); person != nil {
			person.Constituency = cmp.Or(person.Constituency, groupConstituency)
			people, previous = append(people, person), person
		} else if previous != nil && (!fullName().MatchString(entry) || startsWithNoun(entry)) {
			describe(previous, entry)
		} else {
			previous = nil
		}

		if proxyGiver != "" {
			people = append(people, &apiv1.GuessedPerson{Name: proxyGiver, Absent: true, ByProxy: true})
		}
	}

	return people
}

// bracketDescriptions puts the descriptions of a semicolon-separated list in brackets, so that they are not mistaken
// for names. "Ada Riva: Parks and Gardens; Leo Dini: Library" becomes "Ada Riva ( Parks and Gardens); Leo Dini (
// Library)".
func bracketDescriptions(list string) string {
	entries := strings.Split(list, ";")
	if isPaired(entries) {
		for i, entry := range entries {
			if name, description, ok := strings.Cut(entry, ","); ok {
				entries[i] = name + " (" + description + ")"
			}
		}
	}

	for i, entry := range entries {
		name, description, ok := strings.Cut(entry, ":")
		isGroup := constituencyIn(name) != "" || groupLabel().MatchString(name)
		if ok && len(entries) > 1 && !isGroup &&
			strings.Contains(parseName(name), " ") && !strings.Contains(description, ",") {
			entries[i] = name + " (" + description + ")"
		}
	}
	return strings.Join(entries, ";")
}

// isPaired reports whether the entries of a semicolon-separated list are pairs of a name and a description, as in "Ada
// Riva, Red Cross; Leo Dini, Public Works".
func isPaired(entries []string) bool {
	pairs := 0
	for _, entry := range entries {
		if strings.ContainsAny(entry, ":(") || strings.Count(entry, ",") > 1 || holdsProxy().MatchString(entry) {
			return false
		}
		pairs += strings.Count(entry, ",")
	}
	return pairs > 1
}

// blankOut returns as many spaces as the text has bytes, so that replacing the text keeps all offsets.
func blankOut(text string) string { return strings.Repeat(" ", len(text)) }

// startsWithNoun reports whether the first word of a text is a common noun such as "presidente", and so not a name.
func startsWithNoun(text string) bool { return commonNouns[cellAt(foldedWords(text), 0)] }

// parsePerson parses one entry of a list of people, with its descriptions. It returns nil if the entry has no name.
func parsePerson(entry string) *apiv1.GuessedPerson {
	person := &apiv1.GuessedPerson{}
	for _, match := range brackets().FindAllStringSubmatch(entry, -1) {
		describe(person, match[1])
	}

	text, description, _ := strings.Cut(strings.TrimSpace(brackets().ReplaceAllString(entry, "")), " - ")
	head, _, hasBracket := strings.Cut(entry, " (")
	if hasBracket && strings.Contains(parseName(head), " ") && strings.HasPrefix(text, head) {
		text, description = head, text[len(head):]+description // a bracket ends a full name
	}
	describe(person, description)

	if person.Name = parseName(text); person.Name == "" {
		person.Name, description = splitDescribedName(text)
		describe(person, description)
	}
	if person.Name == "" {
		return nil
	}

	person.ByProxy = votesByProxy().MatchString(entry)
	person.Absent = person.ByProxy || absenceNote().MatchString(entry)
	return person
}

// splitDescribedName splits an entry in which the description precedes the name, such as "l'educatrice Carla Neri". It
// returns empty strings for other entries.
func splitDescribedName(text string) (name, description string) {
	if match := initialedName().FindStringSubmatch(text); match != nil {
		return parseName(match[1]), ""
	}

	start := strings.IndexFunc(text, unicode.IsUpper)
	if start <= 0 {
		return "", ""
	}

	name, description = parseName(text[start:]), text[:start]
	words := foldedWords(description)
	isRole := constituencyIn(description) != "" || officesIn(description) != nil
	if !isRole || len(words) != 2 || !articles[words[0]] || !strings.Contains(name, " ") {
		return "", ""
	}

	return name, description
}

// describe sets the stakeholder group, the offices and the absence that the words beside a person's name state.
func describe(person *apiv1.GuessedPerson, description string) {
	person.Constituency = cmp.Or(person.Constituency, certainConstituencyIn(description))
	if !officeElsewhere().MatchString(description) {
		person.Offices = append(person.Offices, officesIn(description)...)
	}

	if words := foldedWords(description); len(words) <= 2 && absenceNote().MatchString(description) {
		person.Absent = true
	}
}

// isNameList reports whether a text starts with a name, and at least a third of its entries are names. If needsSurname
// is set, a text whose only name is a single word does not count.
func isNameList(text string, needsSurname bool) bool {
	people := parsePeople(text)
	if len(people) == 0 || needsSurname && len(people) == 1 && !strings.Contains(people[0].Name, " ") {
		return false
	}

	entries := splitEntries(text)
	startsWithName := len(parsePeople(entries[0])) > 0
	return startsWithName && 3*len(people) >= len(entries)
}

// hasCommaList reports whether a text, or its part after a label, lists at least three comma-separated entries that are
// mostly names. First names are enough.
func hasCommaList(text string) bool {
	return strings.Count(text, ",") > 1 && (isNameList(text, true) || isNameList(afterLabel(text), true))
}
