package minutesdraft

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Capital letters alone do not make a person: attendance lists also hold job titles, organisations and places. A line
// is plain only if all its entries are plain names in the form that the rest of its list has.

// maxReliableNameWords is the most words in one name, not counting particles such as "de". More may be two people.
const maxReliableNameWords = 3

var (
	// presenceMarks are the entries of an attendance column. In a table copied as plain text, they look like part of
	// the name: "Ada Riva X".
	presenceMarks = newWordSet("si sì no x p a ag y n yes")

	// capitalsWordPattern matches a word of two or more capital letters, such as "RIVA".
	capitalsWordPattern = lazy(`(?:^|[^\pL.])\p{Lu}{2,}(?:$|[^\pL.])`)
	// abbreviationPattern matches an abbreviated word that is longer than an initial, such as "Dept.".
	abbreviationPattern = lazy(`\pL\p{Ll}+\.`)
)

// vocabulary has the words that a document writes in lower case. Such words are probably not names.
type vocabulary wordSet

// newVocabulary collects the words of a document that start in lower case and are longer than two bytes.
func newVocabulary(blocks []block) vocabulary {
	words := vocabulary{}
	for _, next := range blocks {
		for word := range strings.FieldsSeq(next.text) {
			if word = strings.TrimFunc(word, unicode.IsPunct); startsLower(word) && len(word) > 2 {
				words[word] = true
			}
		}
	}
	return words
}

// isPlainName reports whether a name has no word that suggests a job title, an organisation, a heading or a second
// person. Many surnames are also ordinary words, so a two-word name may contain one ordinary word.
func (v vocabulary) isPlainName(name string) bool {
	isParticle := func(word string) bool { return nameParticles[word] }
	words := slices.DeleteFunc(strings.Fields(strings.ToLower(name)), isParticle)
	hasOddSpelling := abbreviationPattern().MatchString(name) || strings.ContainsAny(name, unreadable+"()<>")
	if len(words) == 0 || len(words) > maxReliableNameWords || hasOddSpelling {
		return false
	}
	endsInPresenceMark := len(words) > 2 && presenceMarks[lastString(words)] // "Ada Riva X"
	hasNonNameWord := nonNameWords.anyIn(words) || jobWords.anyIn(words) || headingWords.anyIn(words)
	if endsInPresenceMark || hasNonNameWord {
		return false
	}

	everydayWordCount := 0
	for _, word := range words {
		if v[word] {
			everydayWordCount++
		}
	}
	return everydayWordCount == 0 || (everydayWordCount == 1 && len(words) == 2)
}

// listStyle counts how the entries of one attendance list are written, in order to detect unusual entries.
type listStyle struct {
	firstLine              string // the first line that names a person
	lines, singleNameLines int    // the lines that name people, and the lines that name exactly one person
	people, fullNames      int    // all names, and the names of more than one word
	mostInOneLine          int
	hasTicks               bool // a line has a tick, so a cross in another line can mean an absence
	withCapitals           int  // people with a word in capitals, as in "Ada RIVA"
}

func newListStyle(list *section) (style listStyle) {
	for _, entry := range list.sentences {
		style.add(entry.text, parseEntries(entry.text))
	}
	return style
}

func (f *listStyle) add(line string, people []*apiv1.GuessedPerson) {
	if len(people) > 0 {
		f.lines, f.firstLine = f.lines+1, cmp.Or(f.firstLine, line)
	}
	if len(people) == 1 {
		f.singleNameLines++
	}
	f.mostInOneLine = max(f.mostInOneLine, len(people))
	f.hasTicks = f.hasTicks || strings.ContainsAny(line, ticks)

	capitals := wordsInCapitals(line)
	for _, person := range people {
		f.people++
		if hasSeveralWords(person.Name) {
			f.fullNames++
		}
		if capitals.anyIn(foldedWords(person.Name)) {
			f.withCapitals++
		}
	}
}

// fits reports whether a line is written like most lines of its list. A line does not fit if it has several names in a
// list of one name per line, or if it has a word in capitals that may be an acronym.
func (f *listStyle) fits(line string, people []*apiv1.GuessedPerson) bool {
	hasProxy := slices.ContainsFunc(people, func(p *apiv1.GuessedPerson) bool { return p.ByProxy })
	mostLinesHaveOneName := f.lines > 2 && 2*f.singleNameLines > f.lines
	mayHaveSeveralNames := hasProxy || leadingLabelPattern().MatchString(line)
	if len(people) > 1 && mostLinesHaveOneName && !mayHaveSeveralNames {
		return false // the words after the name probably describe the person
	}
	mostNamesHaveCapitals := f.people > 1 && 2*f.withCapitals > f.people
	if line == strings.ToUpper(line) || mostNamesHaveCapitals {
		return true
	}

	acronyms := wordsInCapitals(line)
	return !slices.ContainsFunc(people, func(p *apiv1.GuessedPerson) bool { return acronyms.anyIn(foldedWords(p.Name)) })
}

// findNameFragments returns the suspect one-word names of a line in a list that mostly has full names. Such a word can
// be a place, or part of a name that a comma or a line break cut off. A word is not suspect if it has a title ("Mrs
// Reed"), a stakeholder group or a shared surname, or if it starts the list and a full name follows.
func (f *listStyle) findNameFragments(line string, people []*apiv1.GuessedPerson) wordSet {
	nameFragments := wordSet{}
	isSurnameFirst := isPaired(strings.Split(line, ";")) // "Riva, Ada; Dini, Leo"
	mostNamesAreOneWord := 2*f.fullNames < f.people
	if !isSurnameFirst && mostNamesAreOneWord {
		return nameFragments
	}

	knownNames := titledSurnames(line)
	if len(people) > 1 && line == f.firstLine && hasSeveralWords(people[1].Name) {
		knownNames[people[0].Name] = true
	}

	for _, person := range people {
		isRealName := knownNames[person.Name] || person.Constituency != "" || sharesSurname(person.Name, line)
		if !hasSeveralWords(person.Name) && !isRealName {
			nameFragments[person.Name] = true
		}
	}
	return nameFragments
}

func wordsInCapitals(line string) wordSet {
	words := wordSet{}
	for word := range strings.FieldsSeq(bracketsPattern().ReplaceAllString(line, "")) {
		if capitalsWordPattern().MatchString(word) {
			for _, part := range foldedWords(word) {
				words[part] = true
			}
		}
	}
	return words
}

// titledSurnames returns the names of a line that follow a title, as in "Mrs Reed".
func titledSurnames(line string) wordSet {
	names := wordSet{}
	for _, entry := range splitEntries(line) {
		if entry = strings.TrimSpace(entry); honorificPattern().MatchString(entry) {
			names[leadingName(entry)] = true
		}
	}
	return names
}

// hasOnlyPeople reports false if an entry of a line looks like a full name but could not be parsed as a person. Such an
// entry is an organisation or a job, so the other entries may not be people either.
func hasOnlyPeople(line string) bool {
	entries, colons := strings.Count(line, ";")+1, strings.Count(line, ":")
	mostEntriesHaveColon := entries > 2 && 2*colons > entries
	if mostEntriesHaveColon && colons < entries {
		return false
	}

	return !slices.ContainsFunc(splitEntries(bracketDescriptions(line)), func(entry string) bool {
		bare := strings.TrimSpace(bracketsPattern().ReplaceAllString(entry, ""))
		looksLikeName := fullNamePattern().MatchString(bare) || honorificPattern().MatchString(bare)
		return looksLikeName && officesIn(bare) == nil && len(parseEntries(entry)) == 0
	})
}

// withoutJobs removes the job titles before names, as in "Fire Captain Hurr", and the organisations after them, as in
// "Valle del Comune". It returns the entries of which nothing remains as jobs.
func withoutJobs(entries []*apiv1.GuessedPerson) (people []*apiv1.GuessedPerson, jobs []string) {
	for _, person := range entries {
		words := strings.Fields(person.Name)
		for i, word := range slices.Backward(words) {
			if word = strings.ToLower(word); !nonNameWords[word] && !jobWords[word] {
				continue
			}
			if affiliationWords[stringAt(words, i-1)] {
				words = words[:i-1]
			} else {
				words = words[i+1:]
			}
			break
		}

		if len(words) == 0 {
			jobs = append(jobs, person.Name)
			continue
		}
		person.Name = strings.Join(words, " ")
		people = append(people, person)
	}

	return people, jobs
}

// jobWords show that a text names a job, a title or an organisation, such as "officer", "mrs" or "society".
var jobWords = newWordSet("officer councillor councilor engineer captain lieutenant sergeant attorney administrator",
	"assistant coordinator representative rep liaison chief advisor adviser consultant professor student executive",
	"public parish borough district department association society club group team services trust school university",
	"mr mrs ms dr cr clr cllr rev revd sir fr chairwoman chairperson alderman aldermen alderperson supervisor supervisors",
	"senator selectman selectmen deputy interim acting vp ceo marshal planner librarian principal maestra maestro",
	"pastor elder judge coach delegate governor regent police ltd inc person ambasciatore console professore dottore",
	"revisore referente delegato rappresentante caposala primario primaria tirocinante dottoressa professoressa preside",
	"coordinatore coordinatrice ministero fondazione consorzio circolo gruppo istituto ufficio società srl spa onlus")
