package markedtext

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Person is a member whose name a text can contain.
type Person struct {
	ID, Name string
	// Distance ranks namesakes: a shared form means only the people with the lowest distance, such as those who attend.
	Distance int
	// NameKey changes with the name. It is empty if it is not known.
	NameKey string `json:",omitempty"`
	// OnlyFullName is true if no single word is recognised as the person's name.
	OnlyFullName bool `json:",omitempty"`

	enrolledAt time.Time
}

// Form is one way of writing a name: the whole name, or one of its words.
type Form struct {
	Text   string
	People []string
	// NeedsCapital is true if the form can also be an everyday word, such as Chiara or Costa.
	NeedsCapital bool
	// IsNickname is true for a form that is no part of the displayed name. Each of its words needs a capital.
	IsNickname bool

	words []word
	// bearers are all people who have the form, at any distance.
	bearers     []string
	distance    int
	nicknameFor string
}

// Names recognises the names of a group's members.
type Names struct {
	forms         []*Form
	byFirstWord   map[string][]*Form
	people        []Person
	byID          map[string]Person
	bearersByPair map[wordPair][]string
}

// NewNames returns the forms of these people's names.
func NewNames(people []Person) *Names {
	names := &Names{
		byFirstWord: map[string][]*Form{}, people: people, byID: map[string]Person{}, bearersByPair: map[wordPair][]string{},
	}
	for _, person := range people {
		names.byID[person.ID] = person
		names.addPairs(person)
		for _, form := range formsOf(person.Name) {
			if len(form.words) > 1 || !person.OnlyFullName {
				names.add(form, person)
			}
		}
	}

	for _, forms := range names.byFirstWord {
		sortLongestFirst(forms)
	}

	return names
}

// ApprovedAt returns the names for minutes that were approved at a time. The result may be n itself.
func (n *Names) ApprovedAt(approval time.Time) *Names {
	if people := peopleAtApproval(n.people, approval); !slices.Equal(people, n.people) {
		return NewNames(people)
	}
	return n
}

// peopleAtApproval keeps a newcomer called Rosa from changing approved minutes, whose writer can no longer say that the
// word is no name. She is recognised only by her full name.
func peopleAtApproval(members []Person, approval time.Time) []Person {
	people := slices.Clone(members)
	for i, person := range people {
		people[i].OnlyFullName = person.enrolledAt.After(approval)
	}
	return people
}

func sortLongestFirst(forms []*Form) {
	slices.SortStableFunc(forms, func(a, b *Form) int { return cmp.Compare(len(b.words), len(a.words)) })
}

// Forms returns every form that Mark recognises. The caller must not modify them.
func (n *Names) Forms() []*Form { return n.forms }

func (n *Names) add(form *Form, person Person) {
	first := form.words[0].folded
	i := slices.IndexFunc(n.byFirstWord[first], func(other *Form) bool { return sameWords(other.words, form.words) })
	if i < 0 {
		form.People, form.bearers, form.distance = []string{person.ID}, []string{person.ID}, person.Distance
		n.forms = append(n.forms, form)
		n.byFirstWord[first] = append(n.byFirstWord[first], form)
		return
	}

	shared := n.byFirstWord[first][i]
	shared.bearers = append(shared.bearers, person.ID)
	shared.NeedsCapital = shared.NeedsCapital && form.NeedsCapital
	if !hasAccentsOf(shared.words, form.words) {
		shared.Text, shared.words = form.Text, form.words
	}
	switch {
	case person.Distance < shared.distance:
		shared.People, shared.distance = []string{person.ID}, person.Distance
	case person.Distance == shared.distance && !slices.Contains(shared.People, person.ID):
		shared.People = append(shared.People, person.ID)
	}
}

func (n *Names) match(words []word) *Form {
	for _, form := range n.byFirstWord[words[0].folded] {
		if form.begins(words) {
			return form
		}
	}
	return nil
}

// begins reports whether the words start with the form.
func (form *Form) begins(words []word) bool {
	typed := words[:min(len(words), len(form.words))]
	return sameWords(form.words, typed) && hasAccentsOf(form.words, typed) &&
		(words[0].capital || !form.NeedsCapital) && (!form.IsNickname || allCapital(typed))
}

// minWordLetters keeps initials and most particles from counting as a name by themselves.
const minWordLetters = 3

func formsOf(name string) (forms []*Form) {
	words := splitWords(name)
	if len(words) == 0 || len(words) == 1 && words[0].letters() < 2 {
		return nil
	}

	forms = append(forms, &Form{
		Text: name[words[0].start:words[len(words)-1].end], words: words,
		NeedsCapital: len(words) == 1 && words[0].isEveryday(),
	})
	if len(words) == 1 {
		return forms
	}

	usesCapitals := slices.ContainsFunc(words, func(w word) bool { return w.capital })
	for i, w := range words {
		if w.letters() < minWordLetters || notNames[w.folded] || usesCapitals && !w.capital && i > 0 {
			continue
		}
		// Too many surnames are everyday words to list them.
		forms = append(forms, &Form{Text: name[w.start:w.end], words: []word{w}, NeedsCapital: i > 0 || w.isEveryday()})
	}

	return forms
}

type word struct {
	start, end int
	folded     string
	capital    bool
	// accents are the positions of the letters that have one.
	accents []int
	// joint is the punctuation between the previous word and this one, without spaces.
	joint string
}

func (w word) letters() int {
	return utf8.RuneCountInString(strings.TrimFunc(w.folded, unicode.IsDigit))
}

func (w word) isEveryday() bool {
	return w.letters() < minWordLetters || everydayNames[w.folded] || notNames[w.folded]
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }

func splitWords(text string) (words []word) {
	for at := 0; ; {
		skipped := strings.IndexFunc(text[at:], inWord)
		if skipped < 0 {
			return words
		}

		start, end := at+skipped, len(text)
		if length := strings.IndexFunc(text[start:], func(r rune) bool { return !inWord(r) }); length >= 0 {
			end = start + length
		}

		first, _ := utf8.DecodeRuneInString(text[start:])
		words = append(words, word{
			start: start, end: end, folded: fold(text[start:end]), capital: !unicode.IsLower(first),
			accents: accentsOf(text[start:end]), joint: jointSpellings.Replace(strings.TrimSpace(text[at:start])),
		})
		at = end
	}
}

var jointSpellings = strings.NewReplacer("’", "'", "-", "")

func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(text))
}

func accentsOf(text string) (positions []int) {
	letters := 0
	for _, r := range norm.NFD.String(text) {
		if unicode.Is(unicode.Mn, r) {
			positions = append(positions, letters)
		} else {
			letters++
		}
	}
	return positions
}

// hasAccentsOf lets "Nicolo" mean Nicolò, but never "Sarà" mean Sara.
func hasAccentsOf(name, typed []word) bool {
	for i, w := range typed {
		if slices.ContainsFunc(w.accents, func(position int) bool { return !slices.Contains(name[i].accents, position) }) {
			return false
		}
	}
	return true
}

func sameWords(a, b []word) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i].folded != b[i].folded || i > 0 && a[i].joint != b[i].joint {
			return false
		}
	}
	return true
}

func wordSet(words string) map[string]bool {
	set := map[string]bool{}
	for w := range strings.FieldsSeq(words) {
		set[w] = true
	}
	return set
}

// notNames are the particles, titles and descriptions that people put into a displayed name.
var notNames = wordSet(`del della dello dei degli delle dal dalla dalle van von der den ben bin the san
	dott dottor dottore dottoressa ssa sig signor signora prof don suor mrs miss
	mamma papa padre madre figlio figlia fratello sorella moglie marito zio zia nonno nonna
	ospite utente persona partecipante operatore operatrice guest user person participant`)

// everydayNames are first names that are also common Italian or English words, without their accents.
var everydayNames = wordSet(`alba amato amore angela angelo assunta aurora azzurra benedetta benedetto bianca bruna
	bruno candida carina celeste chiara corona costante costanza cristiana cristiano diletta domenica donato elettra
	fede felice fiamma fiore fortunato franca franco gaia gemma germano gioia giusto grazia ida innocente iris italia
	lea leone letizia libera libero lina lino luce luna mara marina marino margherita massimo moira natale nera nina
	pace palma pasquale perla pia pio prima primo regina remo rina romana romano rosa rosario salvo santa santo sara
	secondo serena sole speranza stella tina vera vita vittoria viola
	amber april art bill bob carol chase dawn drew faith frank grace grant hazel holly hope iris ivy jack joy june lily
	mark max may pat penny ray rich rob rose ruby sue summer will`)
