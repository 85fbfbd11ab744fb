package minutesdraft

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file parses a list of people into entries, each with a name and optional descriptions.

const maxNameWords, maxNameBytes = 5, 80

var (
	// honorificPattern matches the titles before a name, such as "la dott.ssa " or "Cllr ".
	honorificPattern = lazy(`(?i)^(?:(?:i|la|il|lo|le|gli|the) )?(?:(?:signor[aei]?|sig\.?(?:ra|na)?|sigg\.?` +
		`|(?:dott?|dr|prof)\.?(?:ssa)?\.?|avv\.|ing\.|on\.|s\.e\.|miss|mrs?\.?|ms\.?|cllrs?\.?|councill?ors?` +
		`|council ?(?:members?|m[ae]n|wom[ae]n)|mayor|trustees?|commissioners?)\s+)+`)
	// doctorPattern matches the title of a doctor or a professor.
	doctorPattern = lazy(`(?i)\b(?:dott?|dr|prof)\b`)
	// bracketsPattern matches a text in brackets, such as " (chair)", and captures the content.
	bracketsPattern = lazy(`\s*[(\[]([^)\]]*)[)\]]`)
	// conjunctionPattern matches a conjunction between spaces, such as " and " or " e ".
	conjunctionPattern = lazy(`\s+(?:e|ed|and|&)\s+`)

	// nameSuffixPattern matches a description at the end of a name, as in "Ada Riva presidente".
	nameSuffixPattern = lazy(`(?i)[\s,]+(?:delegat[oa]|sindac[oa]|assessor[ea]|presidente|segretari[oa]|assente|presente` +
		`|(?:in)?giustificat[oa]|(?:per|con|anche per|tramite|by) (?:delega|proxy)(?: .*)?|in proprio|di persona` +
		`|in person|absent)$|\s+(?-i:(?:[1-5]|I{1,3}|IV|V)[°^]?[A-H]{1,2})$`)
	// initialedNamePattern matches a name with initials at the end of a description: "del Comitato M. Chiara Trevi".
	initialedNamePattern = lazy(`\s((?:\p{Lu}\.\s?)+(?:\p{Lu}[\pL']+\s?){1,3})$`)

	// votesByProxyPattern matches a note that someone else votes for this person, such as "by proxy" or "per delega".
	votesByProxyPattern = lazy(`(?i)\b(?:per|tramite|con) delega\b|\bdelega a\b|\bha delegato\b|\b(?:by|gave) (?:a )?proxy\b`)
	// holdsProxyPattern matches a note such as "proxy for Ada Riva", and captures the name of the represented person.
	holdsProxyPattern = lazy(`(?i)\b(?:(?:(?:anche )?(?:per|con) )?(?:deleg(?:a|he) (?:di|da|per)|(?:with |holding )?prox(?:y|ies) (?:for|of|from))` +
		`|(?:con|anche per) deleg(?:a|he):?|delegat[oa] da)\s+((?-i:\p{Lu}).*|(?:del|della|sig|dott).+)$`)
	// withoutSayPattern matches a description of a person who attends without a vote.
	withoutSayPattern = lazy(`(?i)\b(?:ospit[ei]|uditor[ei]|uditrice|osservator[ei]|osservatrice|guests?|observers?|visitors?` +
		`|senza (?:diritto (?:di|al) )?voto|non.?voting|without (?:a |the right to )?vote)\b`)
	// absenceNotePattern matches a word for an absence, such as "absent" or "giustificata" (excused).
	absenceNotePattern = lazy(`(?i)\b(?:assente|(?:in)?giustificat[oa]|absent|apologies|excused)\b`)
	// groupLabelPattern matches a word for a group within an attendance list, such as "members" or "guests".
	groupLabelPattern = lazy(`(?i)rappresentant|component|membri|\bsoci\b|delegat|invitat|ospit|in proprio|di persona` +
		`|members|guests`)

	nameParticles = newWordSet("de di da del della dal dalla dei degli delle delli dello dalle la lo",
		"van von der den el al bin")

	// nonNameWords are roles, institutions and heading words, such as "chair", "council" and "agenda". A text that
	// starts with one is not a name, even if it is capitalized. The set omits words that are also surnames.
	nonNameWords = newWordSet("presidente vicepresidente vice segretario segretaria tesoriere tesoriera consigliere",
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

func parseName(text string) string {
	text = honorificPattern().ReplaceAllString(strings.Trim(text, " \t.,;:*_"), "")
	for nameSuffixPattern().MatchString(text) {
		text = nameSuffixPattern().ReplaceAllString(text, "")
	}

	words := strings.Fields(text)
	if len(words) == 0 || len(words) > maxNameWords || len(text) > maxNameBytes {
		return ""
	}
	startsWithArticle := words[0] == "la" || words[0] == "lo" // "la Caposala", unlike "La Rosa"
	if strings.ContainsAny(text, "0123456789:?!@/") || nonNameWords[strings.ToLower(words[0])] || startsWithArticle ||
		officesIn(text) != nil {
		return ""
	}

	// Words in capitals get the usual spelling, unless they are so short that they may be initials.
	isNameInCapitals := text == strings.ToUpper(text) && len(text) > 4
	for i, word := range words {
		isInnerParticle := nameParticles[word] && i+1 < len(words) // the "van" of "Ada van Dijk"
		if !startsUpper(word) && !isInnerParticle && !strings.HasPrefix(word, "d'") {
			return ""
		}
		isWordInCapitals := word == strings.ToUpper(word) && len(word) > 3
		if (isNameInCapitals || isWordInCapitals) && !strings.Contains(word, ".") {
			words[i] = capitalize(word)
		}
	}

	return strings.Join(words, " ")
}

// capitalize converts a word to lower case with a capital at the start and after an apostrophe or a hyphen: "D'Alba".
func capitalize(word string) string {
	letters := []rune(strings.ToLower(word))
	for i := range letters {
		if i == 0 || letters[i-1] == '\'' || letters[i-1] == '-' {
			letters[i] = unicode.ToUpper(letters[i])
		}
	}
	return string(letters)
}

func leadingName(text string) string {
	words := strings.Fields(honorificPattern().ReplaceAllString(strings.TrimSpace(text), ""))

	isPartOfName := func(i int) bool {
		return startsUpper(words[i]) || (nameParticles[words[i]] && startsUpper(stringAt(words, i+1)))
	}
	end := 0
	for end < len(words) && isPartOfName(end) {
		end++
		if strings.HasSuffix(words[end-1], ",") {
			break
		}
	}

	return parseName(strings.Join(words[:end], " "))
}

// splitEntries splits a list at commas, semicolons and conjunctions outside brackets, and between a closing bracket and
// the next name. A list that has several dashes and no commas is split at the dashes.
func splitEntries(list string) (entries []string) {
	list = plainDashes.Replace(list)
	withoutBrackets := bracketsPattern().ReplaceAllString(list, "")
	if !strings.ContainsAny(withoutBrackets, ",;") && strings.Count(withoutBrackets, " - ") > 1 {
		list = strings.ReplaceAll(list, " - ", ";")
	}

	depth, start := 0, 0
	for i, r := range list {
		switch {
		case r == '(' || r == '[':
			depth++
		case r == ')' || r == ']':
			depth--
			if depth == 0 && i >= start && bracketEndsName(list[start:i+1], list[i+1:]) {
				entries, start = append(entries, list[start:i+1]), i+1
			}
		case depth > 0:
		case r == ',' || r == ';' || r == '|':
			entries, start = append(entries, list[start:i]), i+1
		case r == ' ' && i >= start:
			for _, word := range []string{" e ", " ed ", " and ", " & ", " + "} {
				if strings.HasPrefix(list[i:], word) {
					entries, start = append(entries, list[start:i]), i+len(word)
				}
			}
		}
	}

	return append(entries, list[min(start, len(list)):])
}

// bracketEndsName reports whether the words after an entry's closing bracket are the next person. They are not in
// "Robert (Bob) Hale", "(Chair) Tom Hale" and "Ada Riva (utente) Comune di Lodi".
func bracketEndsName(entry, rest string) bool {
	if strings.TrimSpace(bracketsPattern().ReplaceAllString(entry, "")) == "" {
		return false
	}

	next := rest
	if end := strings.IndexAny(rest, "([,;|"); end >= 0 {
		next = rest[:end]
	}
	hasOwnBracket := strings.IndexAny(rest[len(next):], "([") == 0
	next, _, _ = strings.Cut(conjunctionPattern().Split(next, 2)[0], " - ")

	name := parseName(next)
	names, isComplete := namesInProse(name)
	if len(names) != 1 || !isComplete || names[0].name != name {
		return false
	}

	description := entry[strings.LastIndexAny(entry, "([")+1:]
	isRole := constituencyIn(description) != "" || officesIn(description) != nil || startsWithNoun(description)
	person := parsePerson(entry)
	followsWholeName := person != nil && hasSeveralWords(person.Name)
	if isRole && !followsWholeName { // a role never stands between a first name and its surname
		return true
	}
	return followsWholeName && (hasSeveralWords(name) || hasOwnBracket)
}

// parsedList is what one line of an attendance list says.
type parsedList struct {
	// people are the entries that are a name, and inProse the people within the other entries. ProxyHolder is an index
	// into people.
	people, inProse []*apiv1.GuessedPerson
	// proseEntries are the entries of inProse, and unread the parts that may stand for yet other people.
	proseEntries, unread []string
}

func parsePeople(list string) []*apiv1.GuessedPerson { return parseList(list).people }

// parseList reads a one-line list such as "Ada Bianchi (utente), Carlo Neri, presidente; Vera e Piero Lago". A side
// comes only from a person's bracket or from a heading. A role between two names could belong to either of them.
func parseList(list string) (parsed parsedList) {
	headingSide := "" // as in "Genitori: Ada, Bruno"
	var previous *apiv1.GuessedPerson

	for _, entry := range joinHeadings(splitEntries(bracketDescriptions(list))) {
		if heading, rest, ok := cutHeading(entry); ok {
			headingSide = ""
			if standsForUnnamed(heading) && !articles[stringAt(foldedWords(heading), 0)] { // "26 genitori di cui"
				parsed.unread = append(parsed.unread, strings.TrimSpace(heading))
			}
			if constituencyIn(heading) != "" || groupLabelPattern().MatchString(heading) {
				headingSide, entry, previous = certainConstituencyIn(heading), rest, nil
			}
		}

		var proxyGivers []string
		if match := holdsProxyPattern().FindStringSubmatchIndex(entry); match != nil {
			givers, rest, _ := strings.Cut(entry[match[2]:match[3]], ")")
			proxyGivers = splitEntries(givers)
			entry = closeBrackets(entry[:match[0]]) + rest
		}

		parsed.unread = append(parsed.unread, bracketsWithPeople(entry)...)
		if person := parsePerson(entry); person != nil {
			if !mayLeaveHeading(entry, headingSide) {
				person.Constituency = cmp.Or(person.Constituency, headingSide)
			}
			parsed.people, previous = append(parsed.people, person), person
			if rest := textAfterPerson(entry, person.Name); rest != "" {
				parsed.unread = append(parsed.unread, rest)
			}
		} else if parsed.addProse(entry) {
			previous = nil
		} else if previous != nil {
			applyRemark(previous, entry)
		}

		parsed.addProxyGivers(proxyGivers, previous)
	}

	return parsed
}

// addProse reports whether an entry that is not a name has people. Otherwise it is a remark on the person before it.
func (l *parsedList) addProse(entry string) bool {
	people, isComplete := peopleInProse(entry)
	l.inProse = append(l.inProse, people...)

	switch entry = strings.TrimSpace(entry); {
	case !isComplete:
		l.unread = append(l.unread, entry)
	case len(people) > 0:
		l.proseEntries = append(l.proseEntries, entry)
	}

	isDescription := startsWithNoun(entry) && !standsForUnnamed(entry)
	return len(people) > 0 || (!isComplete && !isDescription)
}

func (l *parsedList) addProxyGivers(names []string, holder *apiv1.GuessedPerson) {
	holderIndex := slices.Index(l.people, holder)
	for _, written := range names {
		name := parseName(written)
		if name == "" {
			continue
		}

		giver := &apiv1.GuessedPerson{Name: name, Absent: true, ByProxy: true}
		if holderIndex >= 0 {
			giver.ProxyHolder = new(uint32(holderIndex))
		}
		l.people = append(l.people, giver)
	}
}

// cutHeading cuts an entry at its last colon outside brackets.
func cutHeading(entry string) (heading, rest string, ok bool) {
	colon := strings.LastIndex(bracketsPattern().ReplaceAllStringFunc(entry, blankOut), ":")
	if colon <= 0 {
		return "", entry, false
	}
	return entry[:colon], entry[colon+1:], true
}

// joinHeadings restores a heading of several sides, which splitEntries has cut: "utenti e familiari: Ada".
func joinHeadings(entries []string) (joined []string) {
	for _, entry := range entries {
		_, _, hasHeading := cutHeading(entry)
		for hasHeading && len(joined) > 0 && isBareSide(lastString(joined)) {
			entry, joined = lastString(joined)+" e "+entry, joined[:len(joined)-1]
		}
		joined = append(joined, entry)
	}
	return joined
}

func isBareSide(entry string) bool {
	return wordCount(entry) <= 2 && !strings.ContainsAny(entry, ":(") && constituencyIn(entry) != "" &&
		parsePerson(entry) == nil
}

// mayLeaveHeading reports whether an entry has a role or a title of its own that its heading does not explain, as the
// last one in "Utenti: Ada, Leo e il dott. Bassi".
func mayLeaveHeading(entry, headingSide string) bool {
	ownSide := constituencyIn(bracketsPattern().ReplaceAllString(entry, ""))
	isLaySide := headingSide == "user" || headingSide == "family"
	return (ownSide != "" && ownSide != headingSide) || (isLaySide && doctorPattern().MatchString(entry))
}

// closeBrackets completes an entry that was cut inside its brackets: "Ada (utente, " becomes "Ada (utente)".
func closeBrackets(entry string) string {
	entry = strings.TrimRight(entry, " ,;-(")
	if strings.Count(entry, "(") > strings.Count(entry, ")") {
		return entry + ")"
	}
	return entry
}

// bracketDescriptions puts the descriptions in a semicolon-separated list in brackets, so that they are not mistaken
// for names. "Ada Riva: Parks; Leo Dini: Library" becomes "Ada Riva ( Parks); Leo Dini ( Library)".
func bracketDescriptions(list string) string {
	entries := strings.Split(list, ";")
	hasPairs := isPaired(entries) // commas can take the place of the colons: "Ada Riva, Parks; Leo Dini, Library"
	for i, entry := range entries {
		if name, description, ok := strings.Cut(entry, ","); ok && (hasPairs || isNameAndRole(name, description)) {
			entries[i] = name + " (" + description + ")"
		}
	}

	for i, entry := range entries {
		name, description, ok := strings.Cut(entry, ":")
		isGroup := constituencyIn(name) != "" || groupLabelPattern().MatchString(name)
		looksLikePersonEntry := ok && len(entries) > 1 && !isGroup
		if looksLikePersonEntry && hasSeveralWords(parseName(name)) && !strings.Contains(description, ",") {
			entries[i] = name + " (" + description + ")"
		}
	}
	return strings.Join(entries, ";")
}

// isNameAndRole reports whether a whole entry is one person and their role, as "Ada Riva, infermiera" is.
func isNameAndRole(name, description string) bool {
	names, _ := namesInProse(description)
	hasOtherEntries := strings.ContainsAny(description, ",:(") || conjunctionPattern().MatchString(name+description)
	return parseName(name) != "" && len(names) == 0 && !hasOtherEntries &&
		constituencyIn(stringAt(strings.Fields(description), 0)) != "" && !holdsProxyPattern().MatchString(description)
}

// isPaired reports whether the entries of a semicolon-separated list are pairs of a name and a description, as in "Ada
// Riva, Red Cross; Leo Dini, Public Works".
func isPaired(entries []string) bool {
	pairs := 0
	for _, entry := range entries {
		if strings.ContainsAny(entry, ":(") || strings.Count(entry, ",") > 1 || holdsProxyPattern().MatchString(entry) {
			return false
		}
		pairs += strings.Count(entry, ",")
	}
	return pairs > 1
}

// blankOut returns as many spaces as the text has bytes, so that replacing the text keeps all offsets.
func blankOut(text string) string { return strings.Repeat(" ", len(text)) }

func startsWithNoun(text string) bool { return nonNameWords[stringAt(foldedWords(text), 0)] }

func parsePerson(entry string) *apiv1.GuessedPerson {
	person := &apiv1.GuessedPerson{}
	for _, match := range bracketsPattern().FindAllStringSubmatch(entry, -1) {
		applyDescription(person, match[1])
	}

	withoutBrackets := strings.TrimSpace(bracketsPattern().ReplaceAllString(entry, ""))
	nameText, description, _ := strings.Cut(withoutBrackets, " - ")
	beforeBracket, _, hasBracket := strings.Cut(entry, " (")
	if hasBracket && hasSeveralWords(parseName(beforeBracket)) && strings.HasPrefix(nameText, beforeBracket) {
		// In "Ann Lee (chair) nurse", the name ends at the bracket, and "nurse" belongs to the description.
		nameText, description = beforeBracket, nameText[len(beforeBracket):]+description
	}
	applyDescription(person, description)

	if person.Name = parseName(nameText); person.Name == "" {
		person.Name, description = splitDescribedName(nameText)
		applyRemark(person, description)
	}
	if person.Name == "" {
		return nil
	}

	person.ByProxy = votesByProxyPattern().MatchString(entry)
	person.Absent = person.ByProxy || absenceNotePattern().MatchString(entry)
	person.Excused = statesApology(entry)
	return person
}

// splitDescribedName splits an entry in which the description precedes the name, such as "l'educatrice Carla Neri". If
// the name starts with initials, it drops the description. It returns empty strings for other entries.
func splitDescribedName(text string) (name, description string) {
	if match := initialedNamePattern().FindStringSubmatch(text); match != nil {
		return parseName(match[1]), ""
	}

	start := strings.IndexFunc(text, unicode.IsUpper)
	if start <= 0 {
		return "", ""
	}

	name, description = parseName(text[start:]), text[:start]
	words := foldedWords(description)
	isRole := constituencyIn(description) != "" || officesIn(description) != nil
	isArticleAndNoun := len(words) == 2 && articles[words[0]]
	if !isRole || !isArticleAndNoun || !hasSeveralWords(name) {
		return "", ""
	}

	return name, description
}

// applyDescription applies words that can belong to this person only: a bracket, or what follows the name's dash.
func applyDescription(person *apiv1.GuessedPerson, description string) {
	person.Constituency = cmp.Or(person.Constituency, certainConstituencyIn(description))
	applyRemark(person, description)
}

// applyRemark applies words beside a name, from which no side is taken.
func applyRemark(person *apiv1.GuessedPerson, description string) {
	person.WithoutSay = person.WithoutSay || withoutSayPattern().MatchString(description)
	if !officeElsewherePattern().MatchString(description) { // "Chair, Finance Committee" does not chair this meeting
		person.Offices = append(person.Offices, officesIn(description)...)
	}

	if words := foldedWords(description); len(words) <= 2 && absenceNotePattern().MatchString(description) {
		person.Absent, person.Excused = true, person.Excused || statesApology(description)
	}
}

// The values for the needsSurname parameter of isNameList.
const requireSurname, allowOneWord = true, false

// isNameList reports whether a text starts with a name, and at least a third of its entries are names. If needsSurname
// is set, a text whose only name is a single word does not count.
func isNameList(text string, needsSurname bool) bool {
	people := parsePeople(text)
	isOneWord := len(people) == 1 && !hasSeveralWords(people[0].Name)
	if len(people) == 0 || (needsSurname && isOneWord) {
		return false
	}

	entries := splitEntries(text)
	startsWithName := len(parsePeople(entries[0])) > 0
	return startsWithName && 3*len(people) >= len(entries)
}

// hasCommaList reports whether a text, or its part after a label, is a list of names with at least three
// comma-separated entries. "Ann, Tom, Eve" qualifies: requireSurname affects only a list with a single name.
func hasCommaList(text string) bool {
	return strings.Count(text, ",") > 1 && (isNameList(text, requireSurname) || isNameList(afterLabel(text), requireSurname))
}
