package doc

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/questionnaire"
)

// ParseNumber parses a whole number, allowing the thousands separator of the language. For example, "2.500" is valid in
// Italian but not in English.
func (l Locale) ParseNumber(text string) (number uint32, ok bool) {
	if l.Tag() == "en" {
		return questionnaire.WholeNumber(text, ",")
	}
	return questionnaire.WholeNumber(text, ".")
}

// Decimal formats a number with the language's decimal separator and the fewest digits that represent it exactly.
func (l Locale) Decimal(number float64) string {
	return l.LocalizeDecimal(strconv.FormatFloat(number, 'f', -1, 64))
}

// LocalizeDecimal replaces the point in a formatted number by the decimal separator of the language.
func (l Locale) LocalizeDecimal(formatted string) string {
	if l.Tag() == "en" {
		return formatted
	}
	return strings.ReplaceAll(formatted, ".", ",")
}

// Hundredths formats a number with two decimals.
func (l Locale) Hundredths(v float64) string {
	return l.LocalizeDecimal(strconv.FormatFloat(v, 'f', 2, 64))
}

// Itoa formats a whole number.
func Itoa[T uint32 | uint64 | int](v T) string {
	if v < 0 {
		return strconv.Itoa(int(v))
	}
	return strconv.FormatUint(uint64(v), 10)
}

// GroupByFour inserts a space after every four characters.
func GroupByFour(code string) string {
	var groups []string
	for part := range slices.Chunk([]byte(code), 4) {
		groups = append(groups, string(part))
	}
	return strings.Join(groups, " ")
}
