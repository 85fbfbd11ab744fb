package markedtext

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// A member who is listed as Enzo is often written "Enzo Trabucchi". web/client/src/marks/surnames.ts is the twin of this file.

//go:embed surnames.json
var surnamesJSON []byte

var surnameWords = sync.OnceValue(func() (words struct{ CommonSurnames, NoSurnames, BeforePlaces []string }) {
	_ = json.Unmarshal(surnamesJSON, &words) // the tests read the same file
	return words
})

const capitalised = `\p{Lu}[\pL\pM]*(?:['’-]\p{Lu}[\pL\pM]*)*`

var (
	wordAfter     = regexp.MustCompile(`^(\.?)(?: (?:de|di|van|von|der|den|ben|bin|el))*[ \xA0]{1,2}(?:d['’])?(` + capitalised + `)([\d.'’]?)`)
	wordBefore    = regexp.MustCompile(`(?:^|[\s(«“"])(((?:D[aei]|D[ae]l|D[ae]lla|L[ao]|V[ao]n) )?(` + capitalised + `)(\.?) )$`)
	innerStop     = regexp.MustCompile(`^\.(?:[,;:)]| \p{Ll}| \()`)
	midSentence   = regexp.MustCompile(`(?i)(?:[\pL,;]|\b(?:sig|dott|dr|ssa|ra)\.) $`)
	surnameEnding = regexp.MustCompile(`(?i)^(?:.{4,}i|.{2,}(?:iello|uolo|uccio|ddu))$`)
	clauseEnd     = regexp.MustCompile(`^[.,;:!?)]`)
	nounEnding    = regexp.MustCompile(`(?i)(?:ioni|menti)$`)
)

// WithSurnames returns t with the surname, initial or particle beside each member's name inside its mark. Such a name
// counts as a nickname, so that it is printed as it was typed.
func (n *Names) WithSurnames(t Text) (wide Text) {
	t = slices.Clone(t)
	words := func(i int) *string {
		if i < 0 || i == len(t) || t[i].isMarked() {
			return new(string)
		}
		return &t[i].Typed
	}

	for i, name := range t {
		if len(name.People) == 0 {
			continue
		}

		before, after := words(i-1), words(i+1)
		left, right := "", surnameAfter(name.Typed, *after)
		if right == "" && !strings.Contains(name.Typed, " ") {
			left = surnameBefore(name.Typed, *before, *after)
		}
		*before, *after = strings.TrimSuffix(*before, left), strings.TrimPrefix(*after, right)
		if left+right != "" && name.Typed != "" {
			t[i].Typed, t[i].NicknameFor = left+name.Typed+right, cmp.Or(n.byID[name.People[0]].NameKey, anyName)
		}
	}

	return wide.Append(t)
}

func isCommonSurname(word string) bool {
	return slices.Contains(surnameWords().CommonSurnames, strings.ToLower(word))
}

// readsAsSurname decides where a capital says nothing. Many Italian surnames end in i, and no verb in the third person.
func readsAsSurname(word string) bool {
	return isCommonSurname(word) || surnameEnding.MatchString(word) && !nounEnding.MatchString(word)
}

func mayBeSurname(name, word string) bool {
	isAllCapitals := strings.ToUpper(name+word) == name+word
	return !slices.Contains(surnameWords().NoSurnames, strings.ToLower(word)) && (!isAllCapitals || readsAsSurname(word))
}

func isInitial(word string) bool { return utf8.RuneCountInString(word) == 1 }

func surnameAfter(name, text string) string {
	end, last := 0, ""
	for !strings.HasSuffix(name, ".") {
		match := wordAfter.FindStringSubmatch(text[end:])
		if match == nil {
			break
		}

		stop, word, next := match[1], match[2], match[3]
		belongs := (isCommonSurname(word) || mayBeSurname(name, word)) && !strings.ContainsAny(next, "0123456789")
		if isInitial(word) {
			belongs = next == "." || next == "" && !strings.Contains("AEÈIO", word)
		}
		if !belongs || stop != "" && !(isInitial(last) && readsAsSurname(word)) {
			break
		}
		end, last = end+len(match[0])-len(next), word
	}

	if isInitial(last) && innerStop.MatchString(text[end:]) {
		end++
	}
	return text[:end]
}

func surnameBefore(name, text, after string) string {
	match := wordBefore.FindStringSubmatch(text)
	if match == nil {
		return ""
	}

	whole, particle, word, stop := match[1], match[2], match[3], match[4]
	lead := strings.TrimSuffix(text, whole)
	previous := strings.ToLower(strings.TrimSpace(lead))
	// After a place, the name begins a clause: "A Napoli Ada vede il mare".
	isPlace := !isCommonSurname(word) && !clauseEnd.MatchString(after) &&
		slices.Contains(surnameWords().BeforePlaces, previous[strings.LastIndex(previous, " ")+1:])
	isSurname := mayBeSurname(name, word) && (particle != "" || !isPlace && (midSentence.MatchString(lead) || readsAsSurname(word)))
	if isInitial(word) != (stop != "") || !isInitial(word) && !isSurname {
		return ""
	}
	return whole
}
