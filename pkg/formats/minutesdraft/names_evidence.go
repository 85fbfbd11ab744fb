package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file checks attendance lists. One doubtful line shows that a whole list may be misread, so all its lines are
// then only suggested, and the user can accept them with one tap.

// isReliableList reports whether an attendance list is clear enough to add its people to the draft without asking the
// user. Every line must be understood, and the rest of the document must not contradict the list.
func (b *draftBuilder) isReliableList(list *section, style listStyle) bool {
	if list.isInSentence || !b.isListOfMeeting(list) || repeatsName(list) || countsOthers(list, style) {
		return false
	}

	for i, entry := range list.sentences {
		if entry.text != "" && (b.mayBeHeading(list, i) || breaksName(list, i) || !b.understands(list, entry.text, style)) {
			return false
		}
	}
	return true
}

// understands reports whether a line of a list has people, and nothing that may stand for anyone else.
func (b *draftBuilder) understands(list *section, line string, style listStyle) bool {
	parsed := parseLine(line)
	hasOtherText := len(parsed.proseEntries) > 0 || len(slices.DeleteFunc(parsed.unread, isAffiliation)) > 0
	hasOnlyEmptyBoxes := strings.ContainsAny(line, emptyBoxes) && !b.attendance.hasTickedBox
	if len(parsed.people) == 0 || hasOtherText || hasOnlyEmptyBoxes {
		return false
	}

	nameFragments := style.findNameFragments(line, parsed.people)
	isDoubtful := func(person *apiv1.GuessedPerson) bool {
		name := person.Name
		mayBeNoName := nameFragments[name] || b.mayBePlaceholder(person, line, style)
		mayBeMisread := hasSuspectSpelling(name) || mayIncludeAffiliation(name) || sharesSurname(name, line)
		return mayBeNoName || mayBeMisread || b.attendance.contradicts(name, list.isAbsent(person))
	}
	return !slices.ContainsFunc(parsed.people, isDoubtful) && b.isReliableLine(line, parsed.people, style) &&
		!b.hasUnclearParts(list, line, style)
}

// labelCountPattern matches and captures the number in a label such as "Presenti (12):" or "Sono presenti 12 soci:".
var labelCountPattern = lazy(`(?i)\b(?:(?:pre|as|ab)sent[ei]?|partecipanti)\W+(?:n\W+|i |in )?([\pL\d]+)[^:]*:`)

// countsOthers reports whether the label of a list gives another number of people than the list names.
func countsOthers(list *section, style listStyle) bool {
	count, ok := parseNumber(stringAt(labelCountPattern().FindStringSubmatch(list.label.text), 1))
	return ok && int(count) != style.people
}

// repeatsName reports whether a list has the same name twice. Only the user knows if that is a mistake or two people.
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

// isReliableLine reports whether a line of an attendance list has only names of people and known notes such as "chair".
// Nothing in the line may put a person's attendance in doubt.
func (b *draftBuilder) isReliableLine(line string, people []*apiv1.GuessedPerson, style listStyle) bool {
	for _, person := range people {
		if !b.lowerCaseWords.isPlainName(person.Name) {
			return false
		}
	}
	if strings.HasSuffix(line, ":") || !hasOnlyExpectedWords(line) || hasUnparsedPresenceNote(line, style) {
		return false
	}

	isOneDescribedPerson := len(people) == 1 && leadingName(line) == people[0].Name && len(titledSurnames(line)) <= 1
	return style.fits(line, people) && (isOneDescribedPerson || hasOnlyPeople(line))
}

// nameNoteWords are titles and notes that can stand beside the name of an attendee, such as "dr", "late" or "zoom".
var nameNoteWords = newWordSet("dott dr ssa prof sig ra avv ing op ed cui classe rappresentanti persone miss mayor jr",
	"councilmember dalle ore entra esce arriva late arrived joined left until part am pm via zoom phone remote",
	"remotely virtual virtually teams skype telematica minutes minuting notes chairing acting ex officio large",
	"delayed early candidate delegata guest observer uditore uditrice osservatore osservatrice")

// listSigns are the signs that separate the entries of a list, or that belong to a name or a checkbox.
const listSigns = ",;.:()[]-–—&/|" + emptyBoxes + ticks + crosses

// hasOnlyExpectedWords reports whether a line has only list punctuation, capitalized words, numbers and known notes
// such as "chair". Any other word or symbol could say that a person did not come.
func hasOnlyExpectedWords(line string) bool {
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

func isDescriptionWord(word string) bool {
	return nameNoteWords[word] || isLabelWord(word) || nonNameWords[word] || jobWords[word] || nameParticles[word] ||
		constituencyIn(word) != "" || officesIn(word) != nil
}

// isListOfMeeting reports whether a list records the attendance of the meeting itself. A further list under a later
// agenda item usually belongs to a vote, an event or another meeting.
func (b *draftBuilder) isListOfMeeting(list *section) bool {
	if firstItem, ok := b.firstItemByPresence[list.presence]; ok && list.item != firstItem && list.item != noItem {
		return false
	}

	if guestLabelPattern().MatchString(list.label.text) {
		return true
	}

	textBeforeNames, namesFollowLabel := strings.CutSuffix(list.label.text, list.sentences[0].text)
	if !namesFollowLabel { // the label is a table cell, in which parseLabel accepts only the words of a label
		return true
	}

	words := foldedWords(textBeforeNames)
	includesIntroduction := openingPhrasePattern().MatchString(textBeforeNames) ||
		hourMentionPattern().MatchString(textBeforeNames)
	if includesIntroduction { // "Called to order at 6 pm, present:" is checked only from "present" on
		labelStart := slices.IndexFunc(words, func(word string) bool { return presentWords[word] })
		words = words[max(0, labelStart):]
	}

	followsOthers := len(b.draft.People) == 0 && list.presence == present && additionWords.anyIn(words)
	if followsOthers { // "Sono presenti inoltre:" shows that an earlier list was not recognized
		return false
	}

	isUnexpected := func(word string) bool { return !isLabelWord(word) && !isNumber(word) && !extraLabelWords[word] }
	return !slices.ContainsFunc(words, isUnexpected) &&
		!phrase{words: words}.hasAny("to present", "non voting") // these labels introduce speakers or observers
}

var additionWords = newWordSet("inoltre anche altresi also")

// extraLabelWords are further words allowed in the label of an attendance list: "those present", "apologies sent". They
// are not in labelFillers, because parseLabel would then mistake too many sentences for labels.
var extraLabelWords = newWordSet("those following member director executive sent s hanno stati totale accepted")

// attendanceEvidence holds what the lists and the sentences of a document say about who came.
type attendanceEvidence struct {
	// listedPresent and listedAbsent hold the names of the people listed as present or absent, normalized by foldedKey.
	listedPresent, listedAbsent wordSet
	// arrivalWords and absenceWords have all words of sentences such as "Ann arrived late" and "Tom was absent".
	arrivalWords, absenceWords wordSet
	// hasTickedBox is set if a line of an attendance list has a tick or a cross.
	hasTickedBox bool
}

// arrivalWordPattern matches a word which says that someone came after the start, such as "arrived".
var arrivalWordPattern = lazy(`(?i)\b(?:raggiung\pL+|arriva\pL*|entra(?:no)?|arrive[ds]|join(?:ed|s)|entered|late(?:ness)?)\b`)

// findAttendanceEvidence collects the names in a document's attendance lists, and the words of sentences about arrivals
// and absences. It skips an arrival noted in the list of those present, because that person is known to have come.
func findAttendanceEvidence(doc outline) attendanceEvidence {
	evidence := attendanceEvidence{
		listedPresent: wordSet{}, listedAbsent: wordSet{}, arrivalWords: wordSet{}, absenceWords: wordSet{},
	}

	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAttendance {
				evidence.hasTickedBox = evidence.hasTickedBox || strings.ContainsAny(s.text, ticks+crosses)
				for _, person := range parseEntries(s.text) {
					listedNames := evidence.listedNames(part.isAbsent(person))
					listedNames[foldedKey(person.Name)] = true
				}
			}

			isArrival := part.presence != present && arrivalWordPattern().MatchString(s.text)
			isAbsence := part.kind != sectionAttendance && absenceNotePattern().MatchString(s.text)
			if !isArrival && !isAbsence {
				continue
			}
			for _, word := range foldedWords(s.text) {
				evidence.arrivalWords[word] = evidence.arrivalWords[word] || isArrival
				evidence.absenceWords[word] = evidence.absenceWords[word] || isAbsence
			}
		}
	}

	return evidence
}

func (e attendanceEvidence) listedNames(isAbsent bool) wordSet {
	if isAbsent {
		return e.listedAbsent
	}
	return e.listedPresent
}

// contradicts reports whether the document disagrees with isAbsent for a person. For example, an absent person is also
// listed as present, or a sentence says that the person arrived.
func (e attendanceEvidence) contradicts(name string, isAbsent bool) bool {
	if e.listedNames(!isAbsent)[foldedKey(name)] {
		return true
	}

	isShortOrParticle := func(word string) bool { return len(word) < 3 || nameParticles[word] }
	nameWords := slices.DeleteFunc(foldedWords(name), isShortOrParticle)
	if isAbsent {
		return e.arrivalWords.anyIn(nameWords)
	}
	// To doubt that a person was present, every word of the name must occur in sentences about an absence.
	notInAbsenceText := func(word string) bool { return !e.absenceWords[word] }
	return len(nameWords) > 0 && !slices.ContainsFunc(nameWords, notInAbsenceText)
}

// mayBeHeading reports whether the line at an index is the last of a list, and may be the heading of the text below it.
// An English heading in title case looks like a name.
func (b *draftBuilder) mayBeHeading(list *section, index int) bool {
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
	nextLineMayEndName := wordCount(below[0]) == 1 && len(parsePeople(line)) > 1
	return nextLineMayEndName && !strings.ContainsAny(line[len(line)-1:], ",;.)")
}

// hasUnclearParts reports whether a line of an attendance list can be split into people in more than one way.
func (b *draftBuilder) hasUnclearParts(list *section, line string, style listStyle) bool {
	// In a list of absent people or proxies, a second label such as "Guests:" introduces people who were present.
	if list.presence != present && strings.Contains(line, ":") {
		return true
	}

	// In "Red Cross - Ada Riva", the person comes second.
	_, afterDash, _ := strings.Cut(plainDashes.Replace(line), " - ")
	isDescription := constituencyIn(afterDash) != "" || !b.lowerCaseWords.isPlainName(afterDash)
	people := parsePeople(line)
	if len(people) == 1 && hasSeveralWords(parseName(afterDash)) && !isDescription {
		return true
	}

	hasOneInnerComma := strings.Count(line, ",") == 1 && !strings.HasSuffix(line, ",")
	isPair := len(people) == 2 && hasOneInnerComma && !strings.ContainsAny(line, "(:") // may be one person: "Riva, Ada"
	isListOfPairs := style.lines > 1 && style.mostInOneLine == 2
	isExtraPresentList := list.presence == present && len(b.draft.People) > 0
	mayListGuests := b.isEnglish && isExtraPresentList && style.lines == 1 // guests come with their organisation
	return isPair && (isListOfPairs || mayListGuests)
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
	// presenceRemarkPattern matches a note beside a name that may say whether the person came, such as "ill" or "(A)".
	presenceRemarkPattern = lazy(`(?i)\b(?:not|non|no|unable|away|ill|sick|leave|regrets?|missing|vacant|replac\pL+|represented` +
		`|substitut\pL+|behalf|sostitu\pL+|rappresentat[oa]|ass|giust|exc|scusat\pL|assenti|giustificati` +
		`|absence|apology|except|eccetto|tranne|invited|vacation|sabbatical|holiday|conflict|out|yes|here|present[ei]?)\b` +
		`|[-–:,] ?[PAYNEXpx]$|[(\[](?:\pL|ag|ab|abs|ex|n/a)[)\]]`)
	// simpleAbsenceNotePattern matches a note of absence after a name, without other words: " (excused)".
	simpleAbsenceNotePattern = lazy(
		`(?i)[\s(,–-]+(?:(?:assente|(?:in)?giustificat[oa]|absent|apologies|excused) ?)+(?:[),;.]|$)`)
)

// hasUnparsedPresenceNote reports whether a line of a list has a note on attendance that the parser cannot interpret.
func hasUnparsedPresenceNote(line string, style listStyle) bool {
	withoutSimpleNotes := simpleAbsenceNotePattern().ReplaceAllString(line, ",") // "(excused)" is understood
	hasOtherAbsenceNote := absenceNotePattern().MatchString(withoutSimpleNotes)
	hasCrossAmongTicks := style.hasTicks && strings.ContainsAny(line, crosses)
	return presenceRemarkPattern().MatchString(line) || hasOtherAbsenceNote || hasCrossAmongTicks
}

// nameWordPattern matches one word of a name: an initial, a particle, or a word with capitals only where names have
// them ("McNeill", "D'Alba", "Walters-Coker").
var nameWordPattern = lazy(`^(?:(?:\p{Lu}\.-?){0,3}\p{Lu}?|\p{Ll}+|(?:\p{Lu}\.)*` +
	`(?:(?:Ma?c|D[aeiu]|L[aeo]|Van|Fitz|\pL+')?\p{Lu}\p{Ll}+'?(?:-\p{Ll}+)?(?:-|$))+)$`)

// hasSuspectSpelling reports whether a name has a symbol or a capital letter in an unusual position, as when a PDF
// glues two words together or mixes their letters. A name entirely in capitals is suspect too, as it may be initials.
func hasSuspectSpelling(name string) bool {
	isNotNameShaped := func(word string) bool { return !nameWordPattern().MatchString(word) }
	isAllCapitals := name == strings.ToUpper(name)
	return strings.HasSuffix(name, "-") || isAllCapitals || slices.ContainsFunc(strings.Fields(name), isNotNameShaped)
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

// mayBePlaceholder reports whether a list's only name is a single word that may be no name, as in "Apologies: Nil". It
// reports false if the line has a further word, such as a title, or if the draft already has a one-word name.
func (b *draftBuilder) mayBePlaceholder(person *apiv1.GuessedPerson, line string, style listStyle) bool {
	isOneWord := func(other *apiv1.GuessedPerson) bool { return !hasSeveralWords(other.Name) }
	listHasOneWord := style.people == 1 && len(foldedWords(line)) == 1
	return listHasOneWord && isOneWord(person) && !slices.ContainsFunc(b.draft.People, isOneWord)
}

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
