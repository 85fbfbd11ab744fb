package jointdocument

import (
	"slices"
	"strings"
	"unicode"
)

const (
	// maxDiffCells limits the dynamic-programming table of a comparison to 16 MB. If more than about 1,000 words lie
	// between the first and the last change, all of them count as changed.
	maxDiffCells = 4 << 20
	// minSharedWords is how many words a shared phrase needs to count as copied, rather than as a coincidence.
	minSharedWords = 3
)

// Edit is one step of a diff: Kept stays unchanged, and then Removed is replaced by Added. Each field can be empty.
type Edit struct{ Kept, Removed, Added string }

// Diff returns the edits that turn before into after, comparing whole words. If the unchanged text between two changes
// is too short to be meaningful, such as a single space, the two changes are merged into one.
func Diff(before, after string) []Edit {
	edits := align(tokenize(before), tokenize(after))

	keptBytes := 0
	for _, edit := range edits {
		keptBytes += len(edit.Kept)
	}
	isMostlyRewritten := 2*keptBytes < min(len(before), len(after))
	minKeptWords := 1
	if isMostlyRewritten { // short matches are then coincidences
		minKeptWords = minSharedWords
	}

	var mergedEdits []Edit
	for i, edit := range edits {
		hasOnlyKeptText := edit.Removed == "" && edit.Added == ""
		// Keep text that ends both versions, such as a full stop, even if it has too few words.
		keepCommonSuffix := i == len(edits)-1 && hasOnlyKeptText && !isMostlyRewritten
		if countWords(edit.Kept) >= minKeptWords || keepCommonSuffix {
			mergedEdits = append(mergedEdits, edit)
			continue
		}

		// Too little is kept. Treat it as removed and added again, as part of the previous edit.
		if i == 0 {
			mergedEdits = append(mergedEdits, Edit{})
		}
		previous := &mergedEdits[len(mergedEdits)-1]
		previous.Removed += edit.Kept + edit.Removed
		previous.Added += edit.Kept + edit.Added
	}

	return mergedEdits
}

func align(before, after []string) (edits []Edit) {
	matches := matchTokens(before, after)
	var position indexPair
	end := indexPair{len(before), len(after)}
	for position != end {
		// Each edit keeps a run of matching tokens, and then replaces everything up to the next match.
		unchangedStart := position.before
		for len(matches) > 0 && matches[0] == position {
			position = indexPair{position.before + 1, position.after + 1}
			matches = matches[1:]
		}

		nextMatch := end
		if len(matches) > 0 {
			nextMatch = matches[0]
		}
		edits = append(edits, Edit{
			Kept:    strings.Join(before[unchangedStart:position.before], ""),
			Removed: strings.Join(before[position.before:nextMatch.before], ""),
			Added:   strings.Join(after[position.after:nextMatch.after], ""),
		})
		position = nextMatch
	}

	return edits
}

// indexPair is a position in two token lists: before is an index in the old list, and after an index in the new list.
type indexPair struct{ before, after int }

// matchTokens returns the positions of the tokens that two texts share, in order. It matches their common prefix and
// suffix directly, and runs the expensive commonTokens only on the middle.
func matchTokens(before, after []string) (matches []indexPair) {
	shorterLen := min(len(before), len(after))
	prefixLen := 0
	for prefixLen < shorterLen && before[prefixLen] == after[prefixLen] {
		matches = append(matches, indexPair{prefixLen, prefixLen})
		prefixLen++
	}
	suffixLen := 0
	for prefixLen+suffixLen < shorterLen && before[len(before)-1-suffixLen] == after[len(after)-1-suffixLen] {
		suffixLen++
	}

	suffixStart := indexPair{len(before) - suffixLen, len(after) - suffixLen}
	for _, m := range commonTokens(before[prefixLen:suffixStart.before], after[prefixLen:suffixStart.after]) {
		matches = append(matches, indexPair{prefixLen + m.before, prefixLen + m.after})
	}
	for i := range suffixLen {
		matches = append(matches, indexPair{suffixStart.before + i, suffixStart.after + i})
	}

	return matches
}

// commonTokens returns the common subsequence with the most bytes, or nil if the token lists are too long to compare.
func commonTokens(before, after []string) (matches []indexPair) {
	height, width := len(before)+1, len(after)+1
	if height*width > maxDiffCells {
		return nil
	}

	// sharedBytes[cell(i, j)] is the length in bytes of the longest common subsequence of before[i:] and after[j:].
	sharedBytes := make([]int32, height*width)
	cell := func(i, j int) int { return i*width + j }
	for i := range slices.Backward(before) {
		for j := range slices.Backward(after) {
			if before[i] == after[j] {
				sharedBytes[cell(i, j)] = sharedBytes[cell(i+1, j+1)] + int32(len(before[i]))
			} else {
				sharedBytes[cell(i, j)] = max(sharedBytes[cell(i+1, j)], sharedBytes[cell(i, j+1)])
			}
		}
	}

	for i, j := 0, 0; i < len(before) && j < len(after); {
		switch {
		case before[i] == after[j]:
			matches = append(matches, indexPair{i, j})
			i, j = i+1, j+1
		case sharedBytes[cell(i+1, j)] >= sharedBytes[cell(i, j+1)]:
			i++
		default:
			j++
		}
	}

	return matches
}

func tokenize(text string) (tokens []string) {
	tokenStart, previousIsInWord := 0, false
	for i, r := range text {
		continuesWord := previousIsInWord && isInWord(r)
		if i > 0 && !continuesWord {
			tokens = append(tokens, text[tokenStart:i])
			tokenStart = i
		}
		previousIsInWord = isInWord(r)
	}

	if text != "" {
		tokens = append(tokens, text[tokenStart:])
	}

	return tokens
}

func isInWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) || unicode.IsMark(r) }

func countWords(text string) int {
	return len(strings.FieldsFunc(text, func(r rune) bool { return !isInWord(r) }))
}
