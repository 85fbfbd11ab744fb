package jointdocument_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/jointdocument"
)

// passageHistory is a passage whose texts replace one another. added has the stored words of each.
type passageHistory struct {
	state jointdocument.State
	added []string
}

func (h *passageHistory) wording(number int, erased ...string) jointdocument.FullText {
	return h.state.FullText(uint32(number), func(text jointdocument.Text) string {
		if slices.Contains(erased, text.By) {
			return ""
		}
		return h.added[text.Seq]
	})
}

// write adds a text. whole stores it as earlier versions of Tavolo did.
func (h *passageHistory) write(by, words string, whole bool, erased ...string) {
	var history []jointdocument.FullText
	var replaced jointdocument.FullText
	for i := range h.added {
		replaced = h.wording(i+1, erased...)
		history = append(history, replaced)
	}

	text := jointdocument.Text{By: by, Seq: uint64(len(h.added)), Replaces: uint32(len(h.added))}
	if !whole {
		words, text.Pieces = jointdocument.SplitRevision(words, replaced, history)
	}
	h.state.Texts, h.added = append(h.state.Texts, text), append(h.added, words)
}

func TestErasureRemovesOnlyThePersonsWords(t *testing.T) {
	const original, corrected = "La sala rest aperta il sabato.", "La sala resta aperta il sabato."
	const extended = corrected + " Mia figlia ci viene sempre."

	for name, test := range map[string]struct {
		texts        []string // by a, b, c
		whole        bool
		erased, want string
	}{
		"a corrected letter":       {[]string{original, corrected}, false, "b", "La sala [rest] aperta il sabato."},
		"the first author":         {[]string{original, corrected}, false, "a", "[…] resta […]"},
		"the only author":          {[]string{original}, false, "a", ""},
		"a sentence that lives on": {[]string{original, original + " Mia figlia ci viene sempre.", extended}, false, "b", corrected + " […]"},
		"another text":             {[]string{original, "Il bar chiude la sera."}, false, "a", "Il bar chiude la sera."},
		"an overwritten text":      {[]string{original, "Il bar chiude la sera."}, false, "b", "[" + original + "]"},
		"a restored text":          {[]string{original, "No.", original}, false, "c", original},
		"a deletion":               {[]string{extended, corrected}, false, "b", corrected},
		"a text stored whole":      {[]string{original, corrected}, true, "b", "[" + original + "]"},
		"a moved sentence": {
			[]string{"Si entra alle nove. Poi si beve un caffè insieme.", "Poi si beve un caffè insieme. Si entra alle nove."},
			false, "a", "",
		},
	} {
		var history passageHistory
		for i, text := range test.texts {
			history.write(string(rune('a'+i)), text, test.whole)
		}

		if got := history.wording(len(test.texts), test.erased).Text; got != test.want {
			t.Errorf("%s: after erasing %s, got %q, want %q", name, test.erased, got, test.want)
		}
	}
}

func TestTextsReadAsWrittenUntilAnErasure(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var history passageHistory
		var erased []string
		for number := 1; number <= 8; number++ {
			author := string(rune('A' + number))
			var words []string
			if number > 1 {
				words = strings.Split(history.wording(1+random.IntN(number-1), erased...).Text, " ")
			}
			for range 1 + random.IntN(3) {
				at := random.IntN(len(words) + 1)
				phrase := strings.Repeat("né"+author+", ", random.IntN(4)) + "è" + author
				words = slices.Replace(words, at, min(at+random.IntN(3), len(words)), phrase)
			}

			want := strings.Join(words, " ")
			history.write(author, want, false, erased...)
			if got := history.wording(number, erased...).Text; got != want {
				t.Fatalf("text %d: got %q, want %q", number, got, want)
			}

			if random.IntN(4) == 0 {
				erased = append(erased, author)
				if got := history.wording(number, erased...).Text; strings.Contains(got, author) {
					t.Fatalf("after erasing %s, %q still has their words", author, got)
				}
			}
		}
	}
}

func TestDiffMarksWholeWords(t *testing.T) {
	want := []jointdocument.Edit{
		{Kept: "Apriamo il ", Removed: "sabato mattina", Added: "lunedì sera"},
		{Kept: ", per tutti", Added: " i soci"},
		{Kept: "."},
	}
	got := jointdocument.Diff("Apriamo il sabato mattina, per tutti.", "Apriamo il lunedì sera, per tutti i soci.")
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("Diff (-want +got):\n%s", d)
	}
}
