package apiinput

import (
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
)

func TestDescribe_SendsNoProgramToAScreen(t *testing.T) {
	t.Parallel()

	forScreens := regexp.MustCompile(`(?i)reload|\btap\b|\btabs\b|open your invitation|back to the list|` +
		`ricaric|aggiorna(re)? la pagina|tocca «|tornare all'elenco`)
	replaced := 0
	for _, lang := range []string{"en", "it"} {
		say := func(key string, args map[string]string) string { return catalogue.Sentence(key, lang, args) }
		for _, code := range catalogue.Codes(lang) {
			general := say(code, nil)
			if forScreens.MatchString(general) {
				replaced++
			}

			got, _ := Describe(decider.Refuse(code), nil, general, say)
			if forScreens.MatchString(got) || strings.Contains(got, "program/") {
				t.Errorf("%s in %s tells a program %q; want a row in advice.go, with its text", code, lang, got)
			}
		}
	}

	if replaced < 30 {
		t.Errorf("found %d sentences with advice for a screen, want at least 30", replaced)
	}
}
