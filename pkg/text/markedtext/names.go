package markedtext

import (
	"cmp"
	"slices"
	"strings"
	"time"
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
	// needsIntroduction is true for a word that is too common to count by itself, such as Li or Papa.
	needsIntroduction bool
	// isRespelled is true for a form that no member has in this spelling. It may need an umlaut, and a capital on its last
	// word, which tells "D'Oria" from "d'ora".
	isRespelled, needsUmlaut, needsFinalCapital bool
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

	for _, person := range people {
		for _, form := range respelledFormsOf(person) {
			names.add(form, person)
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

// Forms returns every form that Mark recognises wherever it stands, in its own spelling. The caller must not modify them.
func (n *Names) Forms() []*Form {
	return slices.DeleteFunc(slices.Clone(n.forms), func(form *Form) bool { return form.needsIntroduction || form.isRespelled })
}

// JoinNames returns the names of the members of several groups.
func JoinNames(groups []*Names) *Names {
	var people []Person
	for _, group := range groups {
		people = append(people, group.people...)
	}
	return NewNames(people)
}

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
	if form.isRespelled && !shared.isRespelled { // Mr Deluca's own spelling does not mean Ms De Luca
		return
	}

	shared.bearers = append(shared.bearers, person.ID)
	shared.needsUmlaut = shared.needsUmlaut && form.needsUmlaut
	shared.NeedsCapital = shared.NeedsCapital && form.NeedsCapital
	shared.needsIntroduction = shared.needsIntroduction && form.needsIntroduction
	if form.words[0].isStressed() {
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
	if !sameWords(form.words, typed) || form.NeedsCapital && !words[0].capital || form.IsNickname && !allCapital(typed) {
		return false
	}
	lacksUmlaut := form.needsUmlaut && !slices.ContainsFunc(typed, func(w word) bool { return w.hasUmlaut })
	if lacksUmlaut || form.needsFinalCapital && !typed[len(typed)-1].capital {
		return false
	}
	return words[0].isIntroduced && words[0].capital || !form.needsIntroduction && !form.isOtherWord(words[0])
}

// isOtherWord reports whether an accent makes an everyday word of a name that stands alone, as "Sarà" of Sara.
func (form *Form) isOtherWord(typed word) bool {
	return len(form.words) == 1 && typed.endsInAccent && stressedWords[typed.folded] && !form.words[0].isStressed()
}

// split is splitWords, but also tells which words are introduced as a name: by a title, as in "la signora Li", or by
// another word of the same member's name, as in "Li Wei" for Wei Li.
func (n *Names) split(text string) []word {
	words := splitWords(text)
	n.capitaliseInAddresses(text, words)

	for i, w := range words {
		isDoubtful := func(form *Form) bool { return form.needsIntroduction || form.isOtherWord(w) }
		doubtful := slices.IndexFunc(n.byFirstWord[w.folded], isDoubtful)
		if doubtful < 0 {
			continue
		}

		form, followsTitle := n.byFirstWord[w.folded][doubtful], endsWithTitle(text[:w.start])
		hasNext := i+1 < len(words) && words[i+1].joint == "" && words[i+1].capital
		if slices.Contains(anyParticle, w.folded) { // "la signora De Rossi" is not Anna De Luca
			words[i].isIntroduced = followsTitle && !hasNext
			continue
		}
		words[i].isIntroduced = followsTitle || hasNext && n.sharesBearer(form, words[i+1]) ||
			i > 0 && w.joint == "" && n.sharesBearer(form, words[i-1])
	}
	return words
}

func (n *Names) sharesBearer(form *Form, neighbour word) bool {
	neighbour.isIntroduced = true
	return neighbour.folded != form.words[0].folded && n.wordsOfSameBearer(form, []word{neighbour}) > 0
}

// A word with fewer letters than minWordLetters needs its capital to count as a name.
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
		if w.letters() < 2 || usesCapitals && !w.capital && i > 0 {
			continue
		}

		// Too many surnames are everyday words to list them.
		form := &Form{Text: name[w.start:w.end], words: []word{w}, NeedsCapital: i > 0 || w.isEveryday()}
		form.needsIntroduction = slices.Contains(spellings.ShortWords, w.folded) || notNames[w.folded]
		if isDoubtful := form.needsIntroduction || w.letters() < minWordLetters; !isDoubtful || !isTitleWord(w) {
			forms = append(forms, form)
		}
	}

	return forms
}

func (w word) isEveryday() bool {
	return w.letters() < minWordLetters || everydayNames[w.folded] || notNames[w.folded]
}

// isTitleWord also holds for the second half of "dott.ssa".
func isTitleWord(w word) bool {
	return slices.ContainsFunc(anyTitle, func(title string) bool {
		return slices.Contains(strings.Split(strings.ToLower(title), "."), w.folded)
	})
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
