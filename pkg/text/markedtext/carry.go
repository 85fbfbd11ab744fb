package markedtext

import (
	"slices"
	"strings"
)

// maxAlignment limits the pairs of changed words that Carry compares. Beyond it a text is a new one, in which only the
// names are looked for.
const maxAlignment = 250_000

// Carry returns a corrected text with the marks of the earlier one on the words that stayed. Each Ellipsis in it, and each
// name without words and people, becomes the earlier name that its writer could not read. The corrected text's own marks
// win. Words that were kept out are not followed, because their replacement must stay out too: the caller decides.
func Carry(earlier, corrected Text) Text { return carry(earlier, corrected, "") }

// carry also knows how the earlier text was shown to the writer, unless shown is empty.
func carry(earlier, corrected Text, shown string) (carried Text) {
	marked := map[string][]string{} // the keys of the marked runs, by their first word
	for _, run := range earlier {
		if key := keyOf(splitWords(run.Typed)); (run.IsName || run.NotAName) && key != "" {
			first, _, _ := strings.Cut(key, " ")
			marked[first] = append(marked[first], key)
		}
	}

	before, after := tokensOf(earlier, marked), tokensOf(corrected, marked)
	for i, was := range before {
		before[i].wasReadable = was.run.IsName && was.run.Typed != "" && strings.Contains(shown, was.run.Typed)
	}

	matches := align(before, after)
	matchMovedNames(before, after, matches)

	var previous Style
	for i, now := range after {
		var was Run
		if matches[i] >= 0 {
			was = before[matches[i]].run
		}
		style := Style{Bold: was.Style.Bold, Link: was.Style.Link}
		if style == previous && now.lead.Style == (Style{}) {
			now.lead.Style = style
		}
		carried, previous = carried.add(now.lead), style

		run := now.run
		switch {
		case now.isGap && was.IsName:
			carried = carried.addHiddenName(before, matches, matches[i])
			continue
		case !run.IsName && !run.NotAName && now.key != "":
			run.IsName, run.People, run.NicknameFor, run.NotAName = was.IsName, was.People, was.NicknameFor, was.NotAName
		}
		if run.Style == (Style{}) {
			run.Style = style
		}
		carried = carried.add(run)
	}
	return carried
}

// addHiddenName also adds the title and the neighbouring names that shared the gap.
func (t Text) addHiddenName(before []token, matches []int, matched int) Text {
	sharesGap := func(i, later int) bool {
		return i >= 0 && i < len(before) && before[i].run.IsName && !slices.Contains(matches, i) &&
			joinsNames(before[later].lead.Typed)
	}

	first, last := matched, matched
	for sharesGap(first-1, first) {
		first--
	}
	for sharesGap(last+1, last+1) {
		last++
	}

	t = t.addTitle(before[first]).add(before[first].run)
	for _, name := range before[first+1 : last+1] {
		t = t.add(name.lead).add(name.run)
	}
	return t
}

// token is a word, a marked run or a gap, with the spaces and punctuation before it. Punctuation at the end of a run is
// a token without a key.
type token struct {
	lead, run   Run
	key         string
	isGap       bool
	wasReadable bool
	// preceding is the text before a marked run.
	preceding Text
}

func keyOf(words []word) string {
	folded := make([]string, len(words))
	for i, w := range words {
		folded[i] = w.folded
	}
	return strings.Join(folded, " ")
}

func tokensOf(t Text, marked map[string][]string) (tokens []token) {
	var lead Run
	add := func(next token) {
		next.lead, lead = lead, Run{}
		tokens = append(tokens, next)
	}
	addLead := func(run Run) {
		if lead.Typed != "" {
			add(token{})
		}
		lead = run
	}

	for at, run := range t {
		if run.IsName || run.NotAName {
			isGap := run.Typed == "" && len(run.People) == 0
			add(token{run: run, key: keyOf(splitWords(run.Typed)), isGap: isGap, preceding: t[:at]})
			continue
		}

		for i, piece := range strings.Split(run.Typed, Ellipsis) {
			if i > 0 {
				add(token{run: run.with(Ellipsis), isGap: true})
			}

			copied := 0
			for words := splitWords(piece); len(words) > 0; {
				some := words[:longestMarked(words, marked)]
				start, end := some[0].start, some[len(some)-1].end
				if start > copied {
					addLead(run.with(piece[copied:start]))
				}
				add(token{run: run.with(piece[start:end]), key: keyOf(some)})
				copied, words = end, words[len(some):]
			}
			if copied < len(piece) {
				addLead(run.with(piece[copied:]))
			}
		}
	}

	addLead(Run{})
	return tokens
}

func longestMarked(words []word, marked map[string][]string) int {
	longest := 1
	for _, key := range marked[words[0].folded] {
		if count := strings.Count(key, " ") + 1; count > longest && count <= len(words) && keyOf(words[:count]) == key {
			longest = count
		}
	}
	return longest
}

// likeness prefers the same words to a gap, so that a gap does not take a name that the correction still has. Nor does it
// take one that the writer has read and deleted, if a hidden one fits.
func likeness(before, after token) int {
	switch {
	case after.isGap && before.wasReadable:
		return 1
	case after.isGap && (before.run.IsName || before.isGap):
		return 2
	case after.key != "" && before.key == after.key:
		return 3
	}
	return 0
}

// align returns, for each token after the correction, the index of the same one before it, or -1.
func align(before, after []token) []int {
	matches := slices.Repeat([]int{-1}, len(after))
	isSame := func(b, a token) bool { return b.key == a.key && !a.isGap }

	start := 0
	for ; start < min(len(before), len(after)) && isSame(before[start], after[start]); start++ {
		matches[start] = start
	}
	n, m := len(before), len(after)
	for ; n > start && m > start && isSame(before[n-1], after[m-1]); n, m = n-1, m-1 {
		matches[m-1] = n - 1
	}
	before, after = before[start:n], after[start:m]
	if len(before)*len(after) > maxAlignment {
		return matches
	}

	// best[i][j] is the greatest sum of likeness between before[i:] and after[j:].
	best := make([][]int, len(before)+1)
	best[len(before)] = make([]int, len(after)+1)
	for i := len(before) - 1; i >= 0; i-- {
		best[i] = make([]int, len(after)+1)
		for j := len(after) - 1; j >= 0; j-- {
			best[i][j] = max(best[i+1][j], best[i][j+1], best[i+1][j+1]+likeness(before[i], after[j]))
		}
	}

	for i, j := 0, 0; i < len(before) && j < len(after); {
		switch alike := likeness(before[i], after[j]); {
		case alike > 0 && best[i][j] == best[i+1][j+1]+alike:
			matches[start+j] = start + i
			i, j = i+1, j+1
		case best[i][j] == best[i+1][j]:
			i++
		default:
			j++
		}
	}
	return matches
}

// matchMovedNames matches the names that the correction has moved or repeated: by their words, and then gaps in order.
func matchMovedNames(before, after []token, matches []int) {
	nameByKey := map[string]int{}
	for i, was := range before {
		if was.run.IsName && was.key != "" {
			nameByKey[was.key] = i
		}
	}

	isMatched := map[int]bool{}
	for j, now := range after {
		if i, isName := nameByKey[now.key]; isName && matches[j] < 0 {
			matches[j] = i
		}
		isMatched[matches[j]] = true
	}

	next := 0
	for j, now := range after {
		for ; now.isGap && matches[j] < 0 && next < len(before); next++ {
			if before[next].run.IsName && !isMatched[next] {
				matches[j] = next
			}
		}
	}
}
