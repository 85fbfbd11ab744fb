package influence

import (
	"net/url"
	"slices"
	"testing"

	"tavolo/services/gateway/site/forms"
)

// A hidden field with an invalid answer would override the button that the person taps next.
func TestQuestionPage_CarriesOnlyValidAnswers(t *testing.T) {
	t.Parallel()

	page, _ := questionPage("en", "Meeting", url.Values{"role": {"1"}, "extent": {"9"}})
	want := []forms.Option{{Name: "role", Value: "1"}}
	if page.Field != "extent" || !slices.Equal(page.EarlierAnswers, want) {
		t.Errorf("the page asks for %q and carries %v, want extent and %v", page.Field, page.EarlierAnswers, want)
	}
}
