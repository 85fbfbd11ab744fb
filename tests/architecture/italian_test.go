package architecture

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	codeBlock    = regexp.MustCompile("(?s)```.*?```")
	inlineCode   = regexp.MustCompile("`([^`]+)`")
	shellComment = regexp.MustCompile(`(^|\s)# .*`)
	// translatedCode matches what is in backquotes but differs between languages: a document, or a text to type.
	translatedCode = regexp.MustCompile(`\.md$|^\p{Lu}\p{Ll}[\pL ,.']*$`)
	// markup matches the targets of links, HTML tags and the numbers of a list, none of which state a figure.
	markup       = regexp.MustCompile(`(?m)\]\([^)]*\)|<\w[^>]*>|^ *\d+\. `)
	wordOrNumber = regexp.MustCompile(`\d+(?:[.,]\d+)*|\pL+`)
	// paragraphBreak matches an empty line, or the start of a list's item.
	paragraphBreak = regexp.MustCompile(`\n\n|\n *(?:\*|\d+\.) `)
)

// endOfTranslation stands in an original before a last part to which the translation only links.
const endOfTranslation = "<!-- The translation ends here. -->"

// numberWords lacks one and six, because "una" is also an article and "sei" a verb.
var numberWords = map[string]string{
	"two": "2", "twice": "2", "due": "2", "three": "3", "tre": "3", "four": "4", "quattro": "4", "five": "5", "cinque": "5",
	"seven": "7", "sette": "7", "eight": "8", "otto": "8", "nine": "9", "nove": "9", "ten": "10", "dieci": "10",
	"twelve": "12", "dodici": "12", "twenty": "20", "venti": "20",
}

// section is what a translation must keep of the text from one heading to the next.
type section struct {
	Level   int
	Blocks  []string // lines of code without their comments, in order
	Code    []string // commands, flags, settings and addresses within sentences, sorted
	Figures []string // sorted
}

func TestItalianDocumentsMatchTheirOriginals(t *testing.T) {
	t.Parallel()

	translations := slices.DeleteFunc(manual(t), func(path string) bool { return !strings.HasSuffix(path, ".it.md") })
	if !slices.Contains(translations, "README.it.md") {
		t.Fatalf("found the translations %q, want README.it.md among them", translations)
	}

	for _, path := range translations {
		original := strings.TrimSuffix(path, ".it.md") + ".md"
		italian := readFile(t, path)

		english, _, _ := strings.Cut(readFile(t, original), endOfTranslation)
		headings, want := outline(english)
		_, got := outline(italian)
		if len(got) != len(want) {
			t.Errorf("%s has %d headings, want %d as in %s", path, len(got), len(want), original)
			continue
		}
		for i := range want {
			if diff := cmp.Diff(want[i], got[i]); diff != "" {
				t.Errorf("%s differs under %q (-English +Italian):\n%s", path, headings[i], diff)
			}
		}

		for _, name := range unannouncedEnglish(italian) {
			t.Errorf(`%s cites %s, want its translation, or "in inglese" in the same paragraph`, path, name)
		}
	}
}

// outline returns a document's headings, and the section under each.
func outline(text string) (headings []string, sections []section) {
	var bodies []string
	inBlock := false
	for line := range strings.Lines(text) {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			inBlock = !inBlock
		}
		if len(bodies) == 0 || !inBlock && heading.MatchString(line) {
			headings = append(headings, strings.TrimSpace(line))
			bodies = append(bodies, "")
		}
		bodies[len(bodies)-1] += line
	}

	for _, body := range bodies {
		sections = append(sections, parseSection(body))
	}
	return headings, sections
}

func parseSection(text string) section {
	parsed := section{Level: len(text) - len(strings.TrimLeft(text, "#"))}
	for _, block := range codeBlock.FindAllString(text, -1) {
		for line := range strings.Lines(block) {
			if strings.HasPrefix(block, "```console") && !strings.HasPrefix(line, "$ ") {
				continue // a command's output is translated
			}
			parsed.Blocks = append(parsed.Blocks, strings.TrimSpace(shellComment.ReplaceAllString(line, "")))
		}
	}

	text = codeBlock.ReplaceAllString(text, "")
	for _, match := range inlineCode.FindAllStringSubmatch(text, -1) {
		if code := strings.Join(strings.Fields(match[1]), " "); !translatedCode.MatchString(code) {
			parsed.Code = append(parsed.Code, code)
		}
	}

	text = markup.ReplaceAllString(inlineCode.ReplaceAllString(text, " "), " ")
	for _, word := range wordOrNumber.FindAllString(strings.ToLower(text), -1) {
		if figure, ok := numberWords[word]; ok {
			parsed.Figures = append(parsed.Figures, figure)
		} else if word[0] >= '0' && word[0] <= '9' {
			parsed.Figures = append(parsed.Figures, strings.ReplaceAll(word, ",", ".")) // Italian swaps the separators
		}
	}

	slices.Sort(parsed.Code)
	slices.Sort(parsed.Figures)
	return parsed
}

// unannouncedEnglish returns the English documents that an Italian text cites without saying that they are English.
func unannouncedEnglish(text string) (names []string) {
	for _, paragraph := range paragraphBreak.Split(codeBlock.ReplaceAllString(text, ""), -1) {
		words := strings.ToLower(strings.Join(strings.Fields(paragraph), " "))
		if strings.Contains(words, "in inglese") || strings.HasPrefix(words, "in english") {
			continue
		}

		for _, name := range document.FindAllString(paragraph, -1) {
			if !strings.HasSuffix(name, ".it.md") {
				names = append(names, name)
			}
		}
	}

	return names
}
