package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// An attendance list is filled in only as a whole: its label must be about this meeting, every word of every line must
// be explained, and nothing else in the document may contradict it. One odd line shows that the list may be misread,
// so all its lines are then suggested, and a person can accept them with one tap.

// isPlainList reports whether an attendance list is certain enough to be filled in.
func (b *builder) isPlainList(list *section, form listForm) bool {
	if !b.isListOfMeeting(list) || repeatsName(list) {
		return false
	}

	oddNames := 0
	for i, entry := range list.sentences {
		if entry.text == "" || b.mayBeHeading(list, i) {
			continue
		}
		if strings.ContainsAny(entry.text, emptyBoxes) && !b.claims.hasTickedBox { // nobody filled in the form
			return false
		}

		people := parseEntries(entry.text)
		isContradicted := func(p *apiv1.GuessedPerson) bool { return b.claims.contradict(p.Name, list.isAbsent(p)) }
		if slices.ContainsFunc(people, isContradicted) || !b.isPlainLine(entry.text, people, form) ||
			b.hasUnclearParts(list, entry.text, form) || breaksName(list, i) {
			return false
		}

		oddInLine := len(b.findOddNames(entry.text, people, form))
		if oddInLine > 0 && len(strings.Fields(entry.text)) == 1 { // the word may be a heading over other people
			return false
		}
		oddNames += oddInLine
	}

	const namesPerOddName = 6 // in so long a list, one odd name says nothing about the others
	return oddNames <= form.people/namesPerOddName
}

// repeatsName reports whether a list has the same name twice. Only a person can tell a slip from two namesakes.
func repeatsName(list *section) bool {
	seen := wordSet{}
	for _, entry := range list.sentences {
		for _, person := range parseEntries(entry.text) {
			key := foldedKey(person.Name)
			if seen[key] {
				return true
			}
			seen[key] = true
		}
	}
	return false
}

// findOddNames returns the names in a line that may be misread, because of their spelling or because they are a single
// word. They are never filled in.
func (b *builder) findOddNames(line string, people []*apiv1.GuessedPerson, form listForm) wordSet {
	odd := form.findFragments(line, people)
	for _, person := range people {
		isOrdinaryWord := b.vocabulary[strings.ToLower(person.Name)]
		if isOrdinaryWord || hasSuspectSpelling(person.Name) || b.isLoneWord(person, line, form) {
			odd[person.Name] = true
		}
	}
	return odd
}

// isPlainLine reports whether a line of an attendance list holds only plain names and harmless descriptions.
func (b *builder) isPlainLine(line string, people []*apiv1.GuessedPerson, form listForm) bool {
	for _, person := range people {
		isOneOrdinaryWord := b.vocabulary[strings.ToLower(person.Name)] // such as "Will"; findOddNames judges it
		if !b.vocabulary.isPlainName(person.Name) && !isOneOrdinaryWord {
			return false
		}
	}
	if strings.HasSuffix(line, ":") || !explainsEveryWord(line) || mayQualifyPresence(line, form) {
		return false
	}

	isOneDescribedPerson := len(people) == 1 && leadingName(line) == people[0].Name && len(titledSurnames(line)) <= 1
	return form.fits(line, people) && (isOneDescribedPerson || hasOnlyPeople(line))
}

// harmlessWords can stand beside a name without changing whether the person came: titles, and notes on how or when the
// person attended.
var harmlessWords = newWordSet("dott dr ssa prof sig ra avv ing op ed cui classe rappresentanti persone miss mayor jr",
	"councilmember dalle ore entra esce arriva late arrived joined left until part am pm via zoom phone remote",
	"remotely virtual virtually teams skype telematica minutes minuting notes chairing acting ex officio large",
	"delayed early candidate delegata")

// listSigns are the signs that separate the entries of a list, or that belong to a name or a checkbox.
const listSigns = ",;.:()[]-–—&/|" + emptyBoxes + ticks + crosses

// explainsEveryWord reports whether a line has only the signs of a list, capitalized words, numbers and known
// descriptions. Any other word or sign could say that a person did not come.
func explainsEveryWord(line string) bool {
	p := newPhrase(line)
	for i, word := range p.words {
		isKnownSign := strings.Contains(listSigns, word)
		continuesName := strings.HasSuffix(line[:p.spans[i][0]], "-") // as in "Eti-mfon"
		isUnknownWord := startsLower(line[p.spans[i][0]:]) && !continuesName && !isDescriptionWord(word)
		if isSign(word) && !isKnownSign || isUnknownWord {
			return false
		}
	}
	return true
}

// isDescriptionWord reports whether a word is known from the labels of lists or from the descriptions of people.
func isDescriptionWord(word string) bool {
	return harmlessWords[word] || isLabelWord(word) || commonNouns[word] || jobWords[word] || nameParticles[word] ||
		constituencyIn(word) != "" || officesIn(word) != nil
}

// isListOfMeeting reports whether a list records the attendance of the meeting itself. A further list under a later
// agenda item usually belongs to a vote, an event or another meeting.
func (b *builder) isListOfMeeting(list *section) bool {
	if firstItem, ok := b.firstListItem[list.presence]; ok && list.item != firstItem && list.item != noItem {
		return false
	}

	labelText, isSentence := strings.CutSuffix(list.label.text, list.sentences[0].text)
	if !isSentence { // the label is a table cell, in which parseLabel accepts only the words of a label
		return true
	}

	words := foldedWords(labelText)
	endsOpeningFormula := meetingOpens().MatchString(labelText) || hourWords().MatchString(labelText)
	if endsOpeningFormula { // the label starts at its word for presence
		words = words[max(0, slices.IndexFunc(words, func(word string) bool { return presentWords[word] })):]
	}

	isOtherWord := func(word string) bool { return !isLabelWord(word) && !isNumber(word) && !memberWords[word] }
	return !slices.ContainsFunc(words, isOtherWord) && !phrase{words: words}.has("to present", "non voting")
}

// memberWords can also stand in the label of a list that is filled in. parseLabel does not know them, because they
// would make it mistake too many sentences for labels.
var memberWords = newWordSet("those following member director executive sent s hanno stati totale accepted")

// claims holds what the lists and the sentences of a document say about who came.
type claims struct {
	// listedPresent and listedAbsent have the names of all attendance lists, as foldedKey returns them.
	listedPresent, listedAbsent wordSet
	// nearArrival and nearAbsence have the words of the other sentences that mention an arrival or an absence.
	nearArrival, nearAbsence wordSet
	// hasTickedBox is set if a line of an attendance list has a tick or a cross.
	hasTickedBox bool
}

// arrivalWord matches the words which say that someone came after the start.
var arrivalWord = lazy(`(?i)\b(?:raggiung\pL+|arriva\pL*|entra(?:no)?|arrive[ds]|join(?:ed|s)|entered|late(?:ness)?)\b`)

// findClaims collects what the sections of a document say about who came.
func findClaims(doc outline) claims {
	found := claims{listedPresent: wordSet{}, listedAbsent: wordSet{}, nearArrival: wordSet{}, nearAbsence: wordSet{}}

	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAttendance {
				found.hasTickedBox = found.hasTickedBox || strings.ContainsAny(s.text, ticks+crosses)
				for _, person := range parseEntries(s.text) {
					found.listed(part.isAbsent(person))[foldedKey(person.Name)] = true
				}
			}

			isArrival := part.presence != present && arrivalWord().MatchString(s.text)
			isAbsence := part.kind != sectionAttendance && absenceNote().MatchString(s.text)
			if !isArrival && !isAbsence {
				continue
			}
			for _, word := range foldedWords(s.text) {
				found.nearArrival[word] = found.nearArrival[word] || isArrival
				found.nearAbsence[word] = found.nearAbsence[word] || isAbsence
			}
		}
	}

	return found
}

// listed returns the names that a list gives as absent, or as present.
func (c claims) listed(isAbsent bool) wordSet {
	if isAbsent {
		return c.listedAbsent
	}
	return c.listedPresent
}

// contradict reports whether another list or a sentence says the opposite about a person's presence.
func (c claims) contradict(name string, isAbsent bool) bool {
	if c.listed(!isAbsent)[foldedKey(name)] {
		return true
	}

	words := slices.DeleteFunc(foldedWords(name), func(word string) bool { return len(word) < 3 || nameParticles[word] })
	if isAbsent {
		return c.nearArrival.anyIn(words)
	}
	return len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool { return !c.nearAbsence[word] })
}

// mayBeHeading reports whether the line at an index is the last of a list, and may be the heading of the text below it.
// An English heading in title case looks like a name.
func (b *builder) mayBeHeading(list *section, index int) bool {
	line := list.sentences[index].text
	hasHeadingCase := b.isEnglish || line == strings.ToUpper(line)
	return index+1 == len(list.sentences) && list.mayEndInHeading && hasHeadingCase &&
		parseName(line) == capitalizeWords(line)
}

// breaksName reports whether a line break may have split the last name of the line at an index of a list.
func breaksName(list *section, index int) bool {
	if index+1 == len(list.sentences) {
		return false
	}

	line, below := list.sentences[index].text, splitEntries(list.sentences[index+1].text)
	startsWithFragment := len(strings.Fields(below[0])) == 1 && len(parsePeople(line)) > 1
	return startsWithFragment && !strings.ContainsAny(line[len(line)-1:], ",;.)")
}

// hasUnclearParts reports whether the parts of a line may be something other than people of the list. "Ada Riva, Red
// Cross" and "Riva, Ada" are one person, and in "Red Cross - Ada Riva" the person comes second. In a list of the absent,
// a further label ("Guests:") starts people who were present.
func (b *builder) hasUnclearParts(list *section, line string, form listForm) bool {
	if list.presence != present && strings.Contains(line, ":") {
		return true
	}

	_, afterDash, _ := strings.Cut(plainDashes.Replace(line), " - ")
	isDescription := constituencyIn(afterDash) != "" || !b.vocabulary.isPlainName(afterDash)
	people := parsePeople(line)
	if len(people) == 1 && strings.Contains(parseName(afterDash), " ") && !isDescription {
		return true
	}

	isPair := len(people) == 2 && strings.Count(line, ",") == 1 && !strings.ContainsAny(line, "(:") &&
		!strings.HasSuffix(line, ",")
	isListOfPairs := form.lines > 1 && form.mostInOneLine == 2
	isListOfGuests := b.isEnglish && list.presence == present && len(b.draft.People) > 0 && form.lines == 1
	return isPair && (isListOfPairs || isListOfGuests)
}

// capitalizeWords converts a line in capital letters to the spelling of a name. It returns other lines unchanged.
func capitalizeWords(line string) string {
	if line != strings.ToUpper(line) {
		return line
	}

	words := strings.Fields(line)
	for i, word := range words {
		words[i] = capitalize(word)
	}
	return strings.Join(words, " ")
}

var (
	// presenceRemark matches words and signs beside a name that can deny the presence which the list's label states.
	presenceRemark = lazy(`(?i)\b(?:not|non|no|unable|away|ill|sick|leave|regrets?|missing|vacant|replac\pL+|represented` +
		`|substitut\pL+|behalf|sostitu\pL+|rappresentat[oa]|ass|giust|exc|scusat\pL|assenti|giustificati` +
		`|absence|apology|except|eccetto|tranne|invited|vacation|sabbatical|holiday|conflict|out|yes|here|present[ei]?)\b` +
		`|[-–:,] ?[PAYNEXpx]$|[(\[](?:\pL|ag|ab|abs|ex|n/a)[)\]]`)
	// plainAbsence matches a note of absence that holds no other words, so it applies to the name before it.
	plainAbsence = lazy(`(?i)[\s(,–-]+(?:(?:assente|(?:in)?giustificat[oa]|absent|apologies|excused) ?)+(?:[),;.]|$)`)
)

// mayQualifyPresence reports whether a line of a list has a remark about presence that the parser does not understand.
func mayQualifyPresence(line string, form listForm) bool {
	return presenceRemark().MatchString(line) ||
		absenceNote().MatchString(plainAbsence().ReplaceAllString(line, ",")) ||
		form.hasTicks && strings.ContainsAny(line, crosses)
}

// wellSpeltWord matches a word of a name: an initial, a particle, or a word with capitals only where names have them
// ("McNeill", "D'Alba", "Walters-Coker").
var wellSpeltWord = lazy(`^(?:(?:\p{Lu}\.-?){0,3}\p{Lu}?|\p{Ll}+|(?:\p{Lu}\.)*` +
	`(?:(?:Ma?c|D[aeiu]|L[aeo]|Van|Fitz|\pL+')?\p{Lu}\p{Ll}+'?(?:-\p{Ll}+)?(?:-|$))+)$`)

// hasSuspectSpelling reports whether a name has a sign or a capital letter in an unusual position. The spacing of a
// PDF produces such names when it glues two words together or mixes their letters. Initials alone are no name.
func hasSuspectSpelling(name string) bool {
	return strings.HasSuffix(name, "-") || name == strings.ToUpper(name) ||
		slices.ContainsFunc(strings.Fields(name), func(word string) bool { return !wellSpeltWord().MatchString(word) })
}

// doubleNameStarts are the given names that commonly start a double given name, as in "Anna Maria".
var doubleNameStarts = newWordSet("anna maria rosa pier gian giovanni carlo mary ann anne jean marie jose josé juan ana")

// mayIncludeAffiliation reports whether a name has more words than a given name and a surname. The further word is
// often a town or an organisation whose comma is missing. Initials and particles such as "De" do not count.
func mayIncludeAffiliation(name string) bool {
	words := strings.Fields(strings.ToLower(name))
	isParticleOrInitial := func(word string) bool { return nameParticles[word] || len(strings.Trim(word, ".")) == 1 }
	words = slices.DeleteFunc(words, isParticleOrInitial)
	return len(words) > 2 && !doubleNameStarts[words[0]] && !doubleNameStarts[words[1]]
}

// sharesSurname reports whether a one-word name is joined to a full name by "and", as in "Tino and Franca West".
func sharesSurname(name, line string) bool {
	if strings.Contains(name, " ") {
		return false
	}

	_, rest, _ := strings.Cut(line, name)
	and := conjunction().FindString(rest)
	return and != "" && strings.HasPrefix(rest, and) && strings.Contains(leadingName(rest[len(and):]), " ")
}

// isLoneWord reports whether a list consists of a single word, as in "Apologies: Nil". Such a word counts as a name
// only if it has a title or a description, or if an earlier list also names a person by one word.
func (b *builder) isLoneWord(person *apiv1.GuessedPerson, line string, form listForm) bool {
	isOneWord := func(other *apiv1.GuessedPerson) bool { return !strings.Contains(other.Name, " ") }
	return form.people == 1 && isOneWord(person) && len(foldedWords(line)) == 1 &&
		!slices.ContainsFunc(b.draft.People, isOneWord)
}

// isMostlyNames reports whether a text has several full names, and these make up at least half of it.
func isMostlyNames(text string) bool {
	names := fullName().FindAllString(text, -1)
	return len(names) > 2 && 2*len(strings.Join(names, "")) >= len(text)
}

// headingWords occur in the headings of minutes and in the names of organisations, but hardly in the names of people.
var headingWords = newWordSet("business report reports matters arising approval welcome opening remarks order quorum",
	"meeting meetings action actions items update updates discussion correspondence finance financial introductions",
	"announcements declarations interest apologies attendance attendees visitors observers others nil vacancy vacant",
	"residents officers directors trustees general community health centre center office college company foundation",
	"institute network project support management development works national international zoom online remote",
	"treasurer's president's chair's chairman's secretary's",
	"approvazione comunicazioni varie eventuali apertura discussione argomenti relazione bilancio riunione seduta",
	"assemblea ospiti invitati esterni interni progetto direttivo")
