package survey2025_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/survey2025"
)

func TestQuestions_HaveDistinctTextsAndPublishedFigures(t *testing.T) {
	t.Parallel()

	published := 0
	for _, q := range survey2025.Questions() {
		for _, text := range []string{q.It, q.En} {
			if match, ok := survey2025.Match(text + " "); !ok || match.Code != q.Code {
				t.Errorf("%q is the question %q, want %s", text, match.Code, q.Code)
			}
		}

		var it, en, codes []string
		for _, o := range q.Options {
			it, en, codes = append(it, o.It), append(en, o.En), append(codes, o.Code)
			if _, ok := survey2025.Published(q.Code, o.Code); ok {
				published++
			}
		}

		if !slices.Equal(q.MatchOptions(it), codes) || !slices.Equal(q.MatchOptions(en), codes) {
			t.Errorf("%s: the options match %v and %v, want %v", q.Code, q.MatchOptions(it), q.MatchOptions(en), codes)
		}
	}

	if len(survey2025.Questions()) != 25 || published != 104 {
		t.Errorf("%d questions with %d figures, want 25 with 104", len(survey2025.Questions()), published)
	}
}

func TestMatchOptions_ByOrderIfNoWordingFits(t *testing.T) {
	t.Parallel()

	role, _ := survey2025.Find("role")
	if codes := role.MatchOptions([]string{"Nessuno", "Li sentiamo", "Decidono", "Altro"}); codes[1] != "consultative" {
		t.Errorf("two other wordings: got %v, want consultative second", codes)
	}

	for want, options := range map[string][]string{
		"none":     {"Keine", "Beratend", "Entscheidend", "Andere"},
		"decisive": {"Decisivo", "Nessuno"},
		"other":    {"Altro", "Li sentiamo", "Decidono", "Nessuno"},
		"":         {"Keine", "Beratend"},
	} {
		if codes := role.MatchOptions(options); codes[0] != want {
			t.Errorf("MatchOptions(%v) = %v, want %q first", options, codes, want)
		}
	}
}
