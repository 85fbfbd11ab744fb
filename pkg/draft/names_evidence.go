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
func (b *builder) isPlainList(list *section, style listStyle) bool {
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
		if slices.ContainsFunc(people, isContradicted) || !b.isPlainLine(entry.text, people, style) {
			return false
		}
		if b.hasUnclearParts(list, entry.text, style) || breaksName(list, i) {
			return false
		}

		oddInLine := len(b.findOddNames(entry.text, people, style))
		if oddInLine > 0 && wordCount(entry.text) == 1 { // the word may be a heading over other people
			return false
		}
		oddNames += oddInLine
	}

	const namesPerOddName = 6 // a list may have one doubtful name for every six names
	return oddNames <= style.people/namesPerOddName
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

// findOddNames returns the names in a line that may be misread, because they are oddly spelt or a single word.
func (b *builder) findOddNames(line string, people []*apiv1.GuessedPerson, style listStyle) wordSet {
	odd := style.findFragments(line, people)
	for _, person := range people {
		isOrdinaryWord := b.vocabulary[strings.ToLower(person.Name)]
		if isOrdinaryWord || hasSuspectSpelling(person.Name) || b.isLoneWord(person, line, style) {
			odd[person.Name] = true
		}
	}
	return odd
}

// isPlainLine reports whether a line of an attendance list holds only plain names and harmless descriptions.
func (b *builder) isPlainLine(line string, people []*apiv1.GuessedPerson, style listStyle) bool {
	for _, person := range people {
		isOneOrdinaryWord := b.vocabulary[strings.ToLower(person.Name)] // such as "Will"; findOddNames judges it
		if !b.vocabulary.isPlainName(person.Name) && !isOneOrdinaryWord {
			return false
		}
	}
	if strings.HasSuffix(line, ":") || !explainsEveryWord(line) || mayQualifyPresence(line, style) {
		return false
	}

	isOneDescribedPerson := len(people) == 1 && leadingName(line) == people[0].Name && len(titledSurnames(line)) <= 1
	return style.fits(line, people) && (isOneDescribedPerson || hasOnlyPeople(line))
}

// harmlessWords can stand beside a name without denying that the person came, such as "dr", "late" or "zoom".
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
		isUnknownSign := isPunctuation(word) && !strings.Contains(listSigns, word)
		continuesName := strings.HasSuffix(p.textBefore(i), "-") // as in "Eti-mfon"
		isUnknownWord := startsLower(p.textFrom(i)) && !continuesName && !isDescriptionWord(word)
		if isUnknownSign || isUnknownWord {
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
	if firstItem, ok := b.firstItemByPresence[list.presence]; ok && list.item != firstItem && list.item != noItem {
		return false
	}

	labelText, isSentence := strings.CutSuffix(list.label.text, list.sentences[0].text)
	if !isSentence { // the label is a table cell, in which parseLabel accepts only the words of a label
		return true
	}

	words := foldedWords(labelText)
	endsOpeningFormula := openingFormulaPattern().MatchString(labelText) || hourMentionPattern().MatchString(labelText)
	if endsOpeningFormula { // the label starts at its word for presence
		labelStart := slices.IndexFunc(words, func(word string) bool { return presentWords[word] })
		words = words[max(0, labelStart):]
	}

	isOtherWord := func(word string) bool { return !isLabelWord(word) && !isNumber(word) && !memberWords[word] }
	return !slices.ContainsFunc(words, isOtherWord) && !phrase{words: words}.hasAny("to present", "non voting")
}

// memberWords are harmless further words in the label of an attendance list, as in "those present". They are not in
// labelFillers, because parseLabel would then mistake too many sentences for labels.
var memberWords = newWordSet("those following member director executive sent s hanno stati totale accepted")

// presenceClaims holds what the lists and the sentences of a document say about who came.
type presenceClaims struct {
	// listedPresent and listedAbsent have the names of all attendance lists, as foldedKey returns them.
	listedPresent, listedAbsent wordSet
	// nearArrival and nearAbsence have the words of the other sentences that mention an arrival or an absence.
	nearArrival, nearAbsence wordSet
	// hasTickedBox is set if a line of an attendance list has a tick or a cross.
	hasTickedBox bool
}

// arrivalWordPattern matches a word which says that someone came after the start, such as "arrived".
var arrivalWordPattern = lazy(`(?i)\b(?:raggiung\pL+|arriva\pL*|entra(?:no)?|arrive[ds]|join(?:ed|s)|entered|late(?:ness)?)\b`)

// findClaims collects what the sections of a document say about who came.
func findClaims(doc outline) presenceClaims {
	claims := presenceClaims{listedPresent: wordSet{}, listedAbsent: wordSet{}, nearArrival: wordSet{}, nearAbsence: wordSet{}}

	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAttendance {
				claims.hasTickedBox = claims.hasTickedBox || strings.ContainsAny(s.text, ticks+crosses)
				for _, person := range parseEntries(s.text) {
					names := claims.listed(part.isAbsent(person))
					names[foldedKey(person.Name)] = true
				}
			}

			isArrival := part.presence != present && arrivalWordPattern().MatchString(s.text)
			isAbsence := part.kind != sectionAttendance && absenceNotePattern().MatchString(s.text)
			if !isArrival && !isAbsence {
				continue
			}
			for _, word := range foldedWords(s.text) {
				claims.nearArrival[word] = claims.nearArrival[word] || isArrival
				claims.nearAbsence[word] = claims.nearAbsence[word] || isAbsence
			}
		}
	}

	return claims
}

// listed returns the set of the names that are listed as absent if isAbsent is set, and otherwise as present.
func (c presenceClaims) listed(isAbsent bool) wordSet {
	if isAbsent {
		return c.listedAbsent
	}
	return c.listedPresent
}

// contradict reports whether another list or a sentence says the opposite about a person's presence.
func (c presenceClaims) contradict(name string, isAbsent bool) bool {
	if c.listed(!isAbsent)[foldedKey(name)] {
		return true
	}

	isIndistinct := func(word string) bool { return len(word) < 3 || nameParticles[word] }
	nameWords := slices.DeleteFunc(foldedWords(name), isIndistinct)
	if isAbsent {
		return c.nearArrival.anyIn(nameWords)
	}
	// A present person is contradicted only if every word of the name occurs in sentences about an absence.
	isNotMentioned := func(word string) bool { return !c.nearAbsence[word] }
	return len(nameWords) > 0 && !slices.ContainsFunc(nameWords, isNotMentioned)
}

// mayBeHeading reports whether the line at an index is the last of a list, and may be the heading of the text below it.
// An English heading in title case looks like a name.
func (b *builder) mayBeHeading(list *section, index int) bool {
	line := list.sentences[index].text
	hasHeadingCase := b.isEnglish || line == strings.ToUpper(line)
	isDoubtfulLastLine := index+1 == len(list.sentences) && list.mayEndInHeading
	return isDoubtfulLastLine && hasHeadingCase && parseName(line) == capitalizeWords(line)
}

// breaksName reports whether the line at an index of a list may end in the middle of a name. That is so if the line
// has several people and no final punctuation, and the first entry of the next line is a single word.
func breaksName(list *section, index int) bool {
	if index+1 == len(list.sentences) {
		return false
	}

	line, below := list.sentences[index].text, splitEntries(list.sentences[index+1].text)
	startsWithFragment := wordCount(below[0]) == 1 && len(parsePeople(line)) > 1
	return startsWithFragment && !strings.ContainsAny(line[len(line)-1:], ",;.)")
}

// hasUnclearParts reports whether a line of an attendance list can be split into people in more than one way.
func (b *builder) hasUnclearParts(list *section, line string, style listStyle) bool {
	// In a list of the absent, a further label such as "Guests:" starts people who were present.
	if list.presence != present && strings.Contains(line, ":") {
		return true
	}

	// In "Red Cross - Ada Riva", the person comes second.
	_, afterDash, _ := strings.Cut(plainDashes.Replace(line), " - ")
	isDescription := constituencyIn(afterDash) != "" || !b.vocabulary.isPlainName(afterDash)
	people := parsePeople(line)
	if len(people) == 1 && hasSeveralWords(parseName(afterDash)) && !isDescription {
		return true
	}

	// "Ada Riva, Red Cross" and "Riva, Ada" look like two people, but are one.
	hasOneInnerComma := strings.Count(line, ",") == 1 && !strings.HasSuffix(line, ",")
	isPair := len(people) == 2 && hasOneInnerComma && !strings.ContainsAny(line, "(:")
	isListOfPairs := style.lines > 1 && style.mostInOneLine == 2
	isFurtherPresentList := list.presence == present && len(b.draft.People) > 0
	isListOfGuests := b.isEnglish && isFurtherPresentList && style.lines == 1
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
	// presenceRemarkPattern matches a remark on a name that may override its list's label: "ill", "(A)".
	presenceRemarkPattern = lazy(`(?i)\b(?:not|non|no|unable|away|ill|sick|leave|regrets?|missing|vacant|replac\pL+|represented` +
		`|substitut\pL+|behalf|sostitu\pL+|rappresentat[oa]|ass|giust|exc|scusat\pL|assenti|giustificati` +
		`|absence|apology|except|eccetto|tranne|invited|vacation|sabbatical|holiday|conflict|out|yes|here|present[ei]?)\b` +
		`|[-–:,] ?[PAYNEXpx]$|[(\[](?:\pL|ag|ab|abs|ex|n/a)[)\]]`)
	// plainAbsencePattern matches a note of absence after a name, without other words: " (excused)".
	plainAbsencePattern = lazy(`(?i)[\s(,–-]+(?:(?:assente|(?:in)?giustificat[oa]|absent|apologies|excused) ?)+(?:[),;.]|$)`)
)

// mayQualifyPresence reports whether a line of a list has a remark about presence that the parser does not understand.
func mayQualifyPresence(line string, style listStyle) bool {
	withoutPlainAbsences := plainAbsencePattern().ReplaceAllString(line, ",")
	hasOtherAbsenceNote := absenceNotePattern().MatchString(withoutPlainAbsences)
	hasCrossAmongTicks := style.hasTicks && strings.ContainsAny(line, crosses)
	return presenceRemarkPattern().MatchString(line) || hasOtherAbsenceNote || hasCrossAmongTicks
}

// nameWordPattern matches one word of a name: an initial, a particle, or a word with capitals only where names have
// them ("McNeill", "D'Alba", "Walters-Coker").
var nameWordPattern = lazy(`^(?:(?:\p{Lu}\.-?){0,3}\p{Lu}?|\p{Ll}+|(?:\p{Lu}\.)*` +
	`(?:(?:Ma?c|D[aeiu]|L[aeo]|Van|Fitz|\pL+')?\p{Lu}\p{Ll}+'?(?:-\p{Ll}+)?(?:-|$))+)$`)

// hasSuspectSpelling reports whether a name has a sign or a capital letter in an unusual position. The spacing of a
// PDF produces such names when it glues two words together or mixes their letters. Initials alone are no name.
func hasSuspectSpelling(name string) bool {
	isMisspelt := func(word string) bool { return !nameWordPattern().MatchString(word) }
	isOnlyCapitals := name == strings.ToUpper(name)
	return strings.HasSuffix(name, "-") || isOnlyCapitals || slices.ContainsFunc(strings.Fields(name), isMisspelt)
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
	if hasSeveralWords(name) {
		return false
	}

	_, afterName, _ := strings.Cut(line, name)
	conjunction := conjunctionPattern().FindString(afterName)
	afterConjunction, followsDirectly := strings.CutPrefix(afterName, conjunction)
	return conjunction != "" && followsDirectly && hasSeveralWords(leadingName(afterConjunction))
}

// isLoneWord reports whether a list consists of a single word, as in "Apologies: Nil". Such a word counts as a name
// only if it has a title or a description, or if an earlier list also names a person by one word.
func (b *builder) isLoneWord(person *apiv1.GuessedPerson, line string, style listStyle) bool {
	isOneWord := func(other *apiv1.GuessedPerson) bool { return !hasSeveralWords(other.Name) }
	isWholeList := style.people == 1 && len(foldedWords(line)) == 1
	return isWholeList && isOneWord(person) && !slices.ContainsFunc(b.draft.People, isOneWord)
}

// isMostlyNames reports whether a text has at least three full names, and these make up at least half of it.
func isMostlyNames(text string) bool {
	names := fullNamePattern().FindAllString(text, -1)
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
