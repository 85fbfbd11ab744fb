package locale

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// This file says where a sentence ends. The web client has a twin (src/record/sentences.ts), which reads the same
// abbreviations and is tested with the same cases (pkg/text/markedtext/testdata/cases.json).

//go:embed abbreviations.json
var abbreviationsFile []byte

var abbreviations = func() (words []string) {
	if err := json.Unmarshal(abbreviationsFile, &words); err != nil {
		panic(err) // the file is embedded and tested
	}
	return words
}()

// SentenceBreaks returns the offset of each sentence but the first. It does not break when in doubt, so that the minutes
// withhold more rather than less.
func SentenceBreaks(text string) (offsets []int) {
	start, ended, inSpace := 0, false, false
	for i, r := range text {
		isSpace := unicode.IsSpace(r)
		switch {
		case isSpace && !inSpace:
			ended = EndsSentence(text[start:i])
		case !isSpace && inSpace && ended && !unicode.IsLower(r):
			offsets, start = append(offsets, i), i
		}
		inSpace = isSpace
	}
	return offsets
}

// EndsSentence reports whether a text stops at the end of a sentence. The full stop of an initial or an abbreviation is none.
func EndsSentence(text string) bool {
	text = strings.TrimRight(text, `"'»”’)`)
	stem, hasStop := strings.CutSuffix(text, ".")
	if !hasStop {
		return strings.HasSuffix(text, "!") || strings.HasSuffix(text, "?") || strings.HasSuffix(text, "…")
	}

	lastWord := stem[len(strings.TrimRightFunc(stem, unicode.IsLetter)):]
	letters := strings.Map(func(r rune) rune {
		if unicode.IsMark(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(lastWord))
	return len([]rune(letters)) != 1 && !slices.Contains(abbreviations, letters)
}
