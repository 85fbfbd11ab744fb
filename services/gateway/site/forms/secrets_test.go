package forms

import (
	"net/url"
	"strings"
	"testing"
)

func TestSecretFormsLeaveNothingToRestore(t *testing.T) {
	t.Parallel()

	address := &url.URL{Path: "/ask"}
	opts := RewriteOptions{Lang: "en", RequestURL: address, PageURL: address}
	for attribute, isSecret := range map[string]bool{"": false, " data-secret": true} {
		source := `<body><form method="post"` + attribute + `><textarea name="words"></textarea></form></body>`
		page := RewriteForms([]byte(source), opts)
		form := parseMarkup(page).forms[0]

		for claim, holds := range map[string]bool{
			"has no draft":         !strings.Contains(string(page), "data-draft"),
			"is not restored":      form.attr("autocomplete") == "off",
			"hides its body":       strings.Contains(string(page), passwordField),
			"has a text for waits": strings.Contains(form.attr("data-secret"), "Keep this page open"),
		} {
			if holds != isSecret {
				t.Errorf("form%s %s: got %t, want %t in %s", attribute, claim, holds, isSecret, page)
			}
		}
	}
}
