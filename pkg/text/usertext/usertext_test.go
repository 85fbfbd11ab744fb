package usertext_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"tavolo/pkg/text/usertext"
)

func TestText_RemovesControlCharacters(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]string{
		"": "", "Ada": "Ada", "a\tb\r\nc": "a\tb\r\nc", "\x1b[31mrosso\x1b[0m": "[31mrosso[0m", "a\x00b\x7f\u009bc": "abc",
		"אבג.": "אבג.", "😀\u200d": "😀\u200d",
	} {
		if got := usertext.Text(input); got != want {
			t.Errorf("Text(%q) = %q, want %q", input, got, want)
		}
	}

	if got := usertext.Line(" Ada\tNeri\r\n\x07"); got != "Ada Neri" {
		t.Errorf("Line() = %q, want Ada Neri", got)
	}
}

func TestText_ReplacesSoftLineBreaks(t *testing.T) {
	t.Parallel()
	for _, soft := range []string{"\v", "\x0b", "\f", "\u0085", "\u2028", "\u2029"} {
		if got := usertext.Text("aprire" + soft + "il sabato"); got != "aprire\nil sabato" {
			t.Errorf("Text() with %q = %q, want a line feed", soft, got)
		}
		if got := usertext.Line("Ada" + soft + "Neri" + soft); got != "Ada Neri" {
			t.Errorf("Line() with %q = %q, want Ada Neri", soft, got)
		}
	}
}

func TestCount_CountsVisibleCharacters(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]int{
		"": 0, "perché": 6, "perche\u0301": 6, "👩‍👩‍👧": 1, "🇮🇹🇮🇹": 2, "👍🏽": 1,
		"שָׁלוֹם": 4, "a\r\nb": 3, "a" + strings.Repeat("\u0301", 99): 10,
	} {
		if got := usertext.Count(text); got != want {
			t.Errorf("Count(%q) = %d, want %d", text, got, want)
		}
	}

	for _, c := range []struct {
		text        string
		limit, over int
	}{{"abc", 3, 0}, {"abcd", 3, 1}, {strings.Repeat("👩‍👩‍👧", 80), 80, 0}, {strings.Repeat("👩‍👩‍👧", 82), 80, 2}} {
		if got := usertext.Excess(c.text, c.limit); got != c.over {
			t.Errorf("Over(%d characters, %d) = %d, want %d", usertext.Count(c.text), c.limit, got, c.over)
		}
	}
}

// The isolation ends exactly at the end of the text, whatever it contains, and isolating a text twice changes
// nothing.
func TestOwn_IsolatesRightToLeftText(t *testing.T) {
	t.Parallel()

	for _, unchanged := range []string{"", "Ada", "Perché? 3/4", "Ада", "心", "Ada, \u2068סרה\u2069 e Bruno"} {
		if got := usertext.Isolate(unchanged); got != unchanged {
			t.Errorf("Own(%q) = %q, want it unchanged", unchanged, got)
		}
	}

	alphabet := []rune{'a', 'é', '1', ' ', '.', 'א', 'ب', '٣', 0x200e,
		0x200f, 0x202a, 0x202b, 0x202c, 0x202d, 0x202e, 0x2066, 0x2067, 0x2068, 0x2069}
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.StringOf(rapid.SampledFrom(alphabet)).Draw(t, "name")
		isolated := usertext.Isolate(name)
		if again := usertext.Isolate(isolated); again != isolated {
			t.Fatalf("second Own(%q) = %q, want it unchanged", isolated, again)
		}

		depth := 0
		for _, c := range isolated {
			switch {
			case c == 0x2066 || c == 0x2067 || c == 0x2068:
				depth++
			case c == 0x2069:
				depth--
			case depth == 0 && (c >= 0x590 && c < 0x900 || c == 0x200f || c >= 0x202a && c <= 0x202e):
				t.Fatalf("Own(%q) = %q, want all right-to-left characters inside an isolate", name, isolated)
			}

			if depth < 0 {
				t.Fatalf("Own(%q) = %q, want no unmatched end of an isolate", name, isolated)
			}
		}

		if depth != 0 || !utf8.ValidString(isolated) {
			t.Fatalf("Own(%q) = %q, want valid UTF-8 with all isolates closed", name, isolated)
		}
	})
}

// The web client isolates texts for the same characters.
func TestOwn_MatchesWebClient(t *testing.T) {
	t.Parallel()

	source, err := os.ReadFile("../../../web/client/src/typed.ts")
	if err != nil {
		t.Fatal(err)
	}

	class := regexp.MustCompile(`const turns = /\[(.+)\]/u;`).FindSubmatch(source)
	if class == nil {
		t.Fatal("typed.ts has no character class `const turns`")
	}

	goClass := regexp.MustCompile(`\\u\{?([0-9a-f]+)\}?`).ReplaceAllString(string(class[1]), `\x{$1}`)
	clientPattern := regexp.MustCompile("[" + goClass + "]")
	for c := rune(1); c <= utf8.MaxRune; c++ {
		if s := string(c); utf8.ValidRune(c) && clientPattern.MatchString(s) != (usertext.Isolate(s) != s) {
			t.Fatalf("Own isolates %U: %t, want %t as in the client", c, usertext.Isolate(s) != s, clientPattern.MatchString(s))
		}
	}
}
