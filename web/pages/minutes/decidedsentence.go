package minutes

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/locale"
)

// typedLabel matches the bullet or number of a point in plain text.
var typedLabel = regexp.MustCompile(`^\s*(?:[-*•–]|\d{1,3}[.)]|[a-zA-Z]\))\s+`)

// withDecided takes out the last sentence of the notes that became a wording. A point stays, with the wording that
// stands, because the notes may refer to its number; only minutes that an earlier version approved lack it. Tables stay
// whole, because an empty cell would say something else.
func (b builder) withDecided(paragraphs []doc.TypedLine, wording, standing string) []doc.TypedLine {
	for i, paragraph := range slices.Backward(paragraphs) {
		text, label := typedText(paragraph.Line), 0
		if b.saysOnlyAgreed() && !strings.HasPrefix(text, wording) {
			label = len(typedLabel.FindString(text))
		}
		start, end, found := findLastSentence(text[label:], wording)
		if !found || paragraph.Kind == doc.TypedRow {
			continue
		}

		if b.saysOnlyAgreed() && (paragraph.IsPoint() || typedLabel.MatchString(text)) {
			if wording != standing {
				paragraphs[i].Line = withSentence(paragraph.Line, label+start, label+end, standing)
			}
			break
		}

		paragraphs[i].Line = trimmed(append(slice(paragraph.Line, 0, start), slice(paragraph.Line, end, len(text))...))
		if paragraphs[i].Line == nil {
			return withoutParagraph(paragraphs, i)
		}
		break
	}
	return paragraphs
}

func withSentence(line doc.Line, start, end int, text string) doc.Line {
	rest := slice(line, end, len(typedText(line)))
	if rest != nil {
		text = asSentence(text) + " "
	}
	return slices.Concat(slice(line, 0, start), doc.Line{{Text: text, Verbatim: true}}, rest)
}

// findLastSentence includes the blanks after the sentence.
func findLastSentence(text, wording string) (start, end int, found bool) {
	isEndMark := func(r rune) bool { return locale.EndsSentence(string(r)) }
	wording = strings.TrimRightFunc(strings.TrimSpace(wording), isEndMark)
	start = strings.LastIndex(text, wording)
	if wording == "" || start < 0 || !isSentenceStart(text[:start]) {
		return 0, 0, false
	}

	after := strings.TrimLeftFunc(text[start+len(wording):], isEndMark)
	rest := strings.TrimLeftFunc(after, unicode.IsSpace)
	end = len(text) - len(rest)
	return start, end, rest == "" || rest != after && isSentenceStart(text[start:end])
}

// withoutParagraph moves the sub-points of a point up, because they would seem to belong to the point before it.
func withoutParagraph(paragraphs []doc.TypedLine, i int) []doc.TypedLine {
	removed, following := paragraphs[i], paragraphs[i+1:]
	below := removed.Below(following)
	if below < len(following) && following[below].Follows(removed) {
		following[below].FirstNumber = removed.FirstNumber
	}
	for n := range below {
		following[n].Depth--
	}

	// The paragraph may have been all that parted two lists or two tables.
	if len(following) > 0 {
		next := &following[0]
		next.BlankLines = max(next.BlankLines, removed.BlankLines)
		if i > 0 && removed.Kind == doc.TypedText && removed.Depth == 0 && next.Kind != doc.TypedText &&
			paragraphs[i-1].Kind != doc.TypedText {
			next.BlankLines = max(next.BlankLines, 1)
		}
	}

	return slices.Delete(paragraphs, i, i+1)
}
