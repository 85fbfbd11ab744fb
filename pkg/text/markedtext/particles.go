package markedtext

import (
	"slices"
	"strings"
)

// wordPair is two folded words that follow each other in a member's name.
type wordPair [2]string

func (n *Names) addPairs(person Person) {
	words := splitWords(person.Name)
	for i := 1; i < len(words); i++ {
		pair := wordPair{words[i-1].folded, words[i].folded}
		n.bearersByPair[pair] = append(n.bearersByPair[pair], person.ID)
	}
}

// WithParticles returns t with the particles of a member's surname inside its mark. Only her name tells "Di Maio chiede"
// from "Di Anna si parla".
func (n *Names) WithParticles(t Text) (wide Text) {
	for _, run := range t {
		for run.IsName {
			particle := n.ownParticle(wide, run)
			if particle == "" {
				break
			}
			wide, run.Typed = wide.dropEnd(len(particle)), particle+run.Typed
		}
		wide = append(wide, run)
	}
	return wide
}

func (n *Names) ownParticle(before Text, name Run) string {
	if len(before) == 0 {
		return ""
	}
	last := before[len(before)-1]
	rest, found := cutWord(last.Typed, anyParticle...)
	if !found || last.isMarked() || last.Style.KeptOut != name.Style.KeptOut {
		return ""
	}

	particle := last.Typed[len(rest):]
	lead, isAmbiguous := cutWord(particle, titleWords.AmbiguousParticles...)
	// A mark that is searched by itself, as in bearersOf, must be recognised whole.
	beginsText := len(before) == 1 && rest == ""
	if isAmbiguous && lead == "" && !hasCapital(particle) && !beginsText && !endsWithTitle(rest) {
		return ""
	}

	words, count := splitWords(particle+name.Typed), len(splitWords(particle))
	isMeant := func(id string) bool { return len(name.People) == 0 || slices.Contains(name.People, id) }
	if len(words) == count || !slices.ContainsFunc(n.bearersByPair[wordPair{words[count-1].folded, words[count].folded}], isMeant) {
		return ""
	}
	return particle
}

// withoutRepeatedParticle is for a writer who sends "De […]" where the gap stands for "De Santis".
func (t Text) withoutRepeatedParticle(name string) Text {
	words := t.lastWords()
	if rest, _ := cutWord(words, anyParticle...); strings.HasPrefix(name, words[len(rest):]) {
		return t.dropEnd(len(words) - len(rest))
	}
	return t
}
