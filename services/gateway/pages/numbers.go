package pages

import (
	"strconv"
	"strings"

	"tavolo/pkg/domain/questionnaire"
)

// ParseNumber reads a number as people type it.
func ParseNumber(text string) (number uint32, ok bool) {
	text = strings.NewReplacer(" ", "", ".", "", "'", "").Replace(strings.TrimSpace(text))
	parsed, err := strconv.ParseUint(text, 10, 32)
	return uint32(parsed), err == nil && parsed <= questionnaire.MostNumber
}

// decimal formats a number with as many decimals as it has.
func (l locale) decimal(number float64) string {
	return l.decimals(strconv.FormatFloat(number, 'f', -1, 64))
}
