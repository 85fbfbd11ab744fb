package markedtext

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// This file has the spellings of a name that folding does not make equal: offices write "MUELLER" for Müller, and
// "DALESSIO" for D'Alessio. The list of members and a text can each have either.

// respelling is another way to write the words between start and end of a name.
type respelling struct {
	span
	text string
	// needsUmlaut keeps Noemi from being found in "Nomi".
	needsUmlaut bool
}

const (
	// minRestLetters and minJoinedLetters keep "Dare" from being found for Da Re, and the other way round.
	minRestLetters   = 3
	minJoinedLetters = 5
	// minRunTogetherLetters is the length from which a name without its space, as in an e-mail address, is no everyday word.
	minRunTogetherLetters = 8
)

var (
	withoutUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue")
	withUmlauts    = strings.NewReplacer("ae", "ä", "oe", "ö", "ue", "ü")
)

func hasUmlaut(typed string) bool {
	const combiningDiaeresis = "\u0308"
	return strings.ContainsAny(typed, "äöüÄÖÜ"+combiningDiaeresis)
}

func respellingsOf(name string) (found []respelling) {
	words := splitWords(name)
	// In "Li Wei" for Wei Li, the search would take "Li" for a particle.
	if len(words) == 2 && slices.Contains(anyParticle, words[1].folded) {
		found = append(found, respelling{span: span{0, len(name)}, text: words[1].folded + " " + words[0].folded})
	}

	for _, text := range runTogether(name) {
		if len(text) >= minRunTogetherLetters {
			found = append(found, respelling{span: span{0, len(name)}, text: text})
		}
	}

	for i, w := range words {
		own, typed := span{w.start, w.end}, strings.ToLower(norm.NFC.String(name[w.start:w.end]))
		if text := withoutUmlauts.Replace(typed); text != typed {
			found = append(found, respelling{span: own, text: text})
		}
		if text := withUmlauts.Replace(typed); text != typed {
			found = append(found, respelling{span: own, text: text, needsUmlaut: true})
		}

		for _, particle := range spellings.JoinedParticles {
			if rest, ok := strings.CutPrefix(w.folded, particle); ok && len(rest) >= minRestLetters {
				found = append(found, respelling{span: own, text: particle + " " + rest})
			}
		}
		if i+1 < len(words) && slices.Contains(spellings.JoinedParticles, w.folded) {
			if joined := w.folded + words[i+1].folded; len(joined) >= minJoinedLetters {
				found = append(found, respelling{span: span{w.start, words[i+1].end}, text: joined})
			}
		}
	}
	return found
}

// runTogether returns the letters of a name of several words, beginning with each word in turn: "ritaneri" and "neririta".
func runTogether(name string) (found []string) {
	parts := lettersOf(name)
	if len(parts) < 2 {
		return nil
	}

	for first := range parts {
		found = append(found, strings.Join(slices.Concat(parts[first:], parts[:first]), ""))
	}
	return found
}

func (r respelling) applyTo(name string) string { return name[:r.start] + r.text + name[r.end:] }

// respelledFormsOf returns the whole name in each other spelling, and the respelled part by itself.
func respelledFormsOf(person Person) (forms []*Form) {
	name := person.Name
	for _, r := range respellingsOf(name) {
		whole := r.applyTo(name)
		if whole != r.text {
			forms = append(forms, &Form{Text: whole, words: splitWords(whole), isRespelled: true, needsUmlaut: r.needsUmlaut})
		}
		if !person.OnlyFullName {
			forms = append(forms, &Form{
				Text: r.text, words: splitWords(r.text), isRespelled: true, needsUmlaut: r.needsUmlaut, needsFinalCapital: true,
			})
		}
	}
	return forms
}

// hasWords reports whether a name has these words in a row, in one of its spellings.
func hasWords(name, words string) bool {
	wanted := keyOf(splitWords(words))
	contains := func(spelled string) bool {
		own := " " + keyOf(splitWords(spelled)) + " "
		return strings.Contains(own, " "+wanted+" ") || strings.Contains(own, " "+withoutNumber(wanted)+" ")
	}
	return contains(name) || slices.ContainsFunc(respellingsOf(name), func(r respelling) bool { return contains(r.applyTo(name)) })
}
