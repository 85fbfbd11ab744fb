package minutesdraft

import (
	"strconv"
	"strings"
)

// numberWords maps Italian number words up to 99, English ones up to 12, and words for "none" to their values.
var numberWords = func() map[string]uint64 {
	valueByWord := map[string]uint64{"un": 1, "una": 1}
	for word := range strings.FieldsSeq("nessuno nessuna nessun none nobody nil no") {
		valueByWord[word] = 0
	}

	belowTwenty := strings.Fields("zero uno due tre quattro cinque sei sette otto nove dieci " +
		"undici dodici tredici quattordici quindici sedici diciassette diciotto diciannove")
	for i, word := range belowTwenty {
		valueByWord[word] = uint64(i)
	}
	for i, tensWord := range strings.Fields("venti trenta quaranta cinquanta sessanta settanta ottanta novanta") {
		tens := uint64(10 * (i + 2))
		valueByWord[tensWord] = tens
		for units := 1; units < 10; units++ {
			tensPrefix := tensWord
			if units == 1 || units == 8 { // the final vowel is dropped: "ventuno", "ventotto"
				tensPrefix = tensWord[:len(tensWord)-1]
			}
			valueByWord[tensPrefix+belowTwenty[units]] = tens + uint64(units)
		}
	}
	for i, word := range strings.Fields("one two three four five six seven eight nine ten eleven twelve") {
		valueByWord[word] = uint64(i + 1)
	}
	return valueByWord
}()

func parseNumber(text string) (n uint64, ok bool) {
	text = strings.ToLower(strings.Trim(text, " .,;:()"))
	if n, err := strconv.ParseUint(text, 10, 32); err == nil && n <= 100_000 {
		return n, true
	}
	n, ok = numberWords[strings.ReplaceAll(text, "é", "e")]
	return n, ok
}

func isNumber(text string) bool {
	_, ok := parseNumber(text)
	return ok
}
