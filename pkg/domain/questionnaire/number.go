package questionnaire

import (
	"regexp"
	"strconv"
	"strings"
)

var (
	digitsPattern = regexp.MustCompile(`^\d{1,9}$`)
	// groupedNumberPattern matches a number with thousands separators, and captures the separators.
	groupedNumberPattern = regexp.MustCompile(`^[1-9]\d{0,2}(\D)\d{3}(?:(\D)\d{3})?$`)
)

// commonSeparators lists the thousands separators that are accepted in every language: spaces and apostrophes.
const commonSeparators = " \u00a0\u202f'’"

// WholeNumber parses an integer from 0 to 999,999,999. Thousands may be separated by a space, an apostrophe or a
// character in extraSeparators. It rejects decimals and irregular groups, such as "1.5" and "12 34".
func WholeNumber(text, extraSeparators string) (number uint32, ok bool) {
	text = strings.TrimSpace(text)
	if match := groupedNumberPattern.FindStringSubmatch(text); match != nil {
		separator, secondSeparator := match[1], match[2]
		isAllowed := strings.Contains(commonSeparators+extraSeparators, separator)
		if isAllowed && (secondSeparator == "" || secondSeparator == separator) {
			text = strings.ReplaceAll(text, separator, "")
		}
	}
	if !digitsPattern.MatchString(text) {
		return 0, false
	}

	parsed, err := strconv.ParseUint(text, 10, 32)
	return uint32(parsed), err == nil
}
