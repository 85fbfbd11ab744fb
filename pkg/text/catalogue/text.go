package catalogue

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"tavolo/pkg/text/usertext"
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
	// singular is the message for a count of exactly 1. It is empty if the message contains no count.
	singular string
	// pluralOrOnly is the plural form of the message, or its only form if the message contains no count.
	pluralOrOnly string
	// countArg is the name of the argument that holds the count. A count of 1 selects the singular form.
	countArg string
}

func (t text) fill(args map[string]string) string {
	template := t.pluralOrOnly
	if t.singular != "" && args[t.countArg] == "1" {
		template = t.singular
	}

	var filled strings.Builder
	consumed := 0
	for _, match := range placeholderPattern.FindAllStringSubmatchIndex(template, -1) {
		start, end, name := match[0], match[1], template[match[2]:match[3]]
		argument := cmp.Or(usertext.Isolate(args[name]), missingArgument)
		filled.WriteString(lengthenPreposition(elideArticle(template[consumed:start], argument), argument))
		filled.WriteString(argument)
		consumed = end
	}
	if consumed == 0 {
		return template
	}

	filled.WriteString(template[consumed:])
	return filled.String()
}

// elideArticle shortens an Italian article at the end of prefix if the following argument starts with the number 8 or
// 11, which are spoken with an initial vowel. For example, "il 8 marzo" becomes "l'8 marzo". The client has the same
// rule in web/client/src/words.ts.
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

// lengthenPreposition turns the Italian "a Anna" into "ad Anna", but keeps "a Ada". No English text has "a" before a
// name.
func lengthenPreposition(prefix, argument string) string {
	if strings.HasSuffix(prefix, " a ") && strings.HasPrefix(argument, "A") && !strings.HasPrefix(argument, "Ad") {
		return strings.TrimSuffix(prefix, " ") + "d "
	}
	return prefix
}

// UnmarshalJSON decodes either a string or an object {one, other}. It rejects other plural forms, because Italian and
// English need none for whole numbers below a million.
func (t *text) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &t.pluralOrOnly) == nil {
		return nil
	}

	var pluralForms struct{ One, Other *string }
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&pluralForms); err != nil {
		return fmt.Errorf("decode plural forms %s: %w", data, err)
	}
	if pluralForms.One == nil || pluralForms.Other == nil {
		return fmt.Errorf("decode translation %s: want a string, or an object with the plural forms one and other", data)
	}

	firstArgument := placeholderPattern.FindStringSubmatch(*pluralForms.Other) // by convention, this is the count
	if firstArgument == nil {
		return fmt.Errorf("decode translation %s: the plural form has no placeholder for the count", data)
	}

	*t = text{singular: *pluralForms.One, pluralOrOnly: *pluralForms.Other, countArg: firstArgument[1]}

	return nil
}
