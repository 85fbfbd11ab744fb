package catalogue

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"tavolo/pkg/typed"
)

// missingArgument is shown in place of an argument that the caller did not supply.
const missingArgument = "…"

var (
	placeholderPattern = regexp.MustCompile(`\{\{\.([a-z_]+)\}\}`)
	// vowelNumberPattern matches a leading 8 or 11. Their Italian names, "otto" and "undici", start with a vowel.
	vowelNumberPattern = regexp.MustCompile(`^(8|11)\b`)
	// articlePattern matches a trailing Italian article, such as "il" or "dal", that takes an apostrophe before a
	// vowel.
	articlePattern = regexp.MustCompile(`(?i)\b(il|al|dal|del) $`)
)

// text is one translated message, with its singular form if it has one.
type text struct {
	// one is the text for a count of exactly 1, empty if the words do not depend on a count.
	one string
	// other is the text for all other cases.
	other string
	// countArg is the name of the argument whose value selects between one and other.
	countArg string
}

// fill returns the singular or the plural form of the message, with its placeholders replaced by args.
func (t text) fill(args map[string]string) string {
	form := t.other
	if t.one != "" && args[t.countArg] == "1" {
		form = t.one
	}

	var filled strings.Builder
	consumed := 0 // the number of bytes of form that have been processed
	for _, match := range placeholderPattern.FindAllStringSubmatchIndex(form, -1) {
		start, end, name := match[0], match[1], form[match[2]:match[3]]
		argument := cmp.Or(typed.Own(args[name]), missingArgument) // Own isolates right-to-left text
		filled.WriteString(elideArticle(form[consumed:start], argument))
		filled.WriteString(argument)
		consumed = end
	}
	if consumed == 0 { // there are no placeholders
		return form
	}

	filled.WriteString(form[consumed:])
	return filled.String()
}

// elideArticle shortens an Italian article at the end of prefix if the following argument starts with the number 8 or
// 11, which are spoken with an initial vowel. For example, "il 8 marzo" becomes "l'8 marzo". The client has the same
// rule in web/src/words.ts.
func elideArticle(prefix, argument string) string {
	if !vowelNumberPattern.MatchString(argument) {
		return prefix
	}

	return articlePattern.ReplaceAllStringFunc(prefix, func(article string) string {
		switch article {
		case "il ":
			return "l'"
		case "Il ":
			return "L'"
		}
		return strings.TrimSpace(article) + "l'" // for example, "dal " becomes "dall'"
	})
}

// UnmarshalJSON decodes either a string or an object {one, other}. It rejects other plural forms, because Italian and
// English need none for whole numbers below a million.
func (t *text) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &t.other) == nil {
		return nil
	}

	var forms struct{ One, Other *string }
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&forms); err != nil {
		return fmt.Errorf("decode plural forms %s: %w", data, err)
	}
	if forms.One == nil || forms.Other == nil {
		return fmt.Errorf("decode translation %s: want a string, or an object with the plural forms one and other", data)
	}

	firstArgument := placeholderPattern.FindStringSubmatch(*forms.Other) // by convention, this is the count
	if firstArgument == nil {
		return fmt.Errorf("decode translation %s: the plural form has no placeholder for the count", data)
	}

	*t = text{one: *forms.One, other: *forms.Other, countArg: firstArgument[1]}

	return nil
}
