package search

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// word is a word, an abbreviation or a number of a text.
type word struct {
	// text is the same for all spellings: lower case, without accents and dots, and a number in its plainest form.
	text string
	// start and end are offsets in the text.
	start, end int
	// parts can find the word but are not found by it, such as the year of a date.
	parts []string
}

var (
	dottedLetters = regexp.MustCompile(`^\pL(?:\. ?\pL\b)+`)
	digitGroups   = regexp.MustCompile(`^\d{1,2}[-/]\d{1,2}[-/](?:\d{4}|\d\d)\b|^\d{1,2}/\d{1,2}\b|` +
		`^\d{4}-\d\d-\d\d\b|^\d{1,2}h\d\d\b|^\d{1,3}(?:['’]\d{3})+\b|` +
		`^\d+(?:[.,:]\d+)*(?:(?:st|nd|rd|th)\b|[ºª])?`)
	date      = regexp.MustCompile(`^(\d{1,2})[-/.](\d{1,2})[-/.](\d{4}|\d\d)$|^(\d{1,2})/(\d{1,2})$`)
	thousands = regexp.MustCompile(`^([1-9]\d{0,2}(?:(?:\.\d{3})+|(?:,\d{3})+))(?:[.,](\d{1,2}))?$`)
	decimal   = regexp.MustCompile(`^(\d+)(?:[.,:h](\d+))?$`)
	isoDate   = regexp.MustCompile(`^(\d{4})-(\d\d)-(\d\d)$`)
)

var withoutApostrophes = strings.NewReplacer("'", "", "’", "")

var symbolWords = map[rune]string{'€': "euro", '%': "percento"}

func splitWords(text string) (words []word) {
	for start := 0; start < len(text); {
		first, size := utf8.DecodeRuneInString(text[start:])
		next := word{start: start, end: start + size, text: symbolWords[first]}

		switch rest := text[start:]; {
		case isDigit(first):
			written := digitGroups.FindString(rest)
			next.end = start + len(written)
			next.text, next.parts = plainNumber(written)
		case isLetter(first):
			written := rest[:lengthOfLetters(rest)]
			if len(written) == 1 && strings.HasPrefix(rest[1:], ".") {
				written = cmp.Or(abbreviation(rest), written)
			}
			next.end, next.text = start+len(written), plainLetters(written)
		}

		if next.text != "" {
			words = append(words, next)
		}
		start = next.end
	}

	return words
}

func abbreviation(text string) string {
	letters := dottedLetters.FindString(text)
	// The pattern's word boundary knows only ASCII, and the first letter of "C.S.M. L'orto" is none of the abbreviation.
	after, _ := utf8.DecodeRuneInString(text[len(letters):])
	endsWithAnotherWord := isLetter(after) || (after != '.' && strings.LastIndex(letters, " ") == len(letters)-2)
	if letters != "" && endsWithAnotherWord {
		return letters[:strings.LastIndex(letters, ".")]
	}
	return letters
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

func isLetter(r rune) bool {
	isApostropheLike := 'ʹ' <= r && r <= 'ʿ' // Unicode classifies these as letters
	return !isApostropheLike && !isDigit(r) && unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark)
}

func lengthOfLetters(text string) int {
	if end := strings.IndexFunc(text, func(r rune) bool { return !isLetter(r) }); end >= 0 {
		return end
	}
	return len(text)
}

func plainLetters(written string) string {
	return strings.Map(func(r rune) rune {
		if r == '.' || r == ' ' || unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(written))
}

// plainNumber writes "1.200,50" as "1200.5", "09:30" as "9.3", and "05.03.26" as "5/3/2026".
func plainNumber(written string) (number string, parts []string) {
	written = strings.TrimRightFunc(written, func(r rune) bool { return !isDigit(r) })
	written = isoDate.ReplaceAllString(withoutApostrophes.Replace(written), "$3/$2/$1")
	whole := func(digits string) string { return cmp.Or(strings.TrimLeft(digits, "0"), "0") }
	withFraction := func(integer, fraction string) string {
		return strings.TrimSuffix(integer+"."+strings.TrimRight(fraction, "0"), ".")
	}
	groups := strings.FieldsFunc(written, func(r rune) bool { return !isDigit(r) })

	if match := thousands.FindStringSubmatch(written); match != nil {
		integer := strings.NewReplacer(".", "", ",", "").Replace(match[1])
		return withFraction(integer, match[2]), []string{integer}
	}
	if match := decimal.FindStringSubmatch(written); match != nil {
		return withFraction(whole(match[1]), match[2]), []string{whole(match[1])}
	}

	for _, group := range groups {
		parts = append(parts, whole(group))
	}
	if !date.MatchString(written) {
		return strings.Join(parts, "."), parts
	}
	if len(groups) == 3 && len(groups[2]) == 2 {
		parts[2] = "20" + groups[2]
	}
	return strings.Join(parts, "/"), append(parts, parts[0]+"/"+parts[1])
}

// maxCompoundWords is the most words that others write as one, as in "auto mutuo aiuto".
const maxCompoundWords = 3

// compounds returns what the word at index and those after it are when they are written as one: first with one of
// them, then with two.
func compounds(text string, words []word, index int) (joined []string) {
	written := func(w word) string {
		if isDigit(rune(w.text[0])) {
			return text[w.start:w.end] // the zeros of "10 000" count
		}
		return w.text
	}

	var compound strings.Builder
	compound.WriteString(written(words[index]))
	for i := index + 1; i < min(len(words), index+maxCompoundWords); i++ {
		if !mayBeOneWord(words[i-1], text[words[i-1].end:words[i].start], words[i]) {
			break
		}
		compound.WriteString(written(words[i]))
		joined = append(joined, compound.String())
	}

	return joined
}

func mayBeOneWord(first word, between string, second word) bool {
	isSpace := between == " " || between == "\u00a0" || between == "\u202f"
	firstIsNumber, secondIsNumber := isDigit(rune(first.text[0])), isDigit(rune(second.text[0]))

	switch {
	case firstIsNumber || secondIsNumber:
		return firstIsNumber && secondIsNumber && isSpace && second.end-second.start >= 3
	case isSpace: // "la vanda" is no lavender
		hasStopWord := slices.Contains(stopWords, first.text) || slices.Contains(stopWords, second.text)
		return !hasStopWord || first.text+second.text == "percento"
	}
	return slices.Contains([]string{"-", "‐", "‑", "\u00ad", "."}, between)
}
