package evidence

import (
	"cmp"
	"slices"
	"strings"
)

// ThemeComparison compares the themes that two people independently assigned to the same texts.
type ThemeComparison struct {
	// Themes lists the names of all themes that either person used.
	Themes []string
	// Alike maps each theme's index to the index of its first synonym in Themes, or to itself if none comes earlier.
	Alike []int
	// Texts lists the texts to which at least one of the two people assigned a theme.
	Texts []ThemedText
	// Agreement measures how often the two people who assigned the themes chose the same theme. It covers only the
	// texts to which both assigned one.
	Agreement
}

// ThemedText is a text with the themes that two people assigned to it.
type ThemedText struct {
	ID string
	// One is the theme that the first person assigned to the text, and Other the second person's theme. Each is an
	// index into ThemeComparison.Themes, or -1 for no theme.
	One, Other int
}

// Differs reports whether the first person's theme for the text (One) differs from the second person's (Other).
func (t ThemedText) Differs() bool { return t.One != t.Other }

// CompareThemes compares the themes that two people assigned to the same texts. first and second map text ids to theme
// names, whose case is ignored. synonyms lists pairs of theme indexes that the two people later agreed to treat as one
// theme.
func CompareThemes(textIDs []string, first, second map[string]string, synonyms [][2]int) ThemeComparison {
	var comparison ThemeComparison
	indexByName := map[string]int{}
	themeIndex := func(name string) int {
		if name == "" {
			return -1
		}
		key := strings.ToLower(name)
		n, ok := indexByName[key]
		if !ok {
			n = len(comparison.Themes)
			indexByName[key] = n
			comparison.Themes = append(comparison.Themes, name)
			comparison.Alike = append(comparison.Alike, n)
		}
		return n
	}

	for _, id := range textIDs {
		text := ThemedText{ID: id, One: themeIndex(first[id]), Other: themeIndex(second[id])}
		if text.One >= 0 || text.Other >= 0 {
			comparison.Texts = append(comparison.Texts, text)
		}
	}

	for _, pair := range synonyms {
		comparison.mergeSynonyms(pair[0], pair[1])
	}

	// table[i][j] counts the texts that got theme i from one person and theme j from the other.
	table := make([][]int, len(comparison.Themes))
	for i := range table {
		table[i] = make([]int, len(comparison.Themes))
	}

	for i := range comparison.Texts {
		text := &comparison.Texts[i]
		if text.One >= 0 {
			text.One = comparison.Alike[text.One]
		}
		if text.Other >= 0 {
			text.Other = comparison.Alike[text.Other]
		}
		if text.One >= 0 && text.Other >= 0 {
			table[text.One][text.Other]++
		}
	}

	if len(table) > 0 {
		comparison.Agreement = Agree(table)
	}

	return comparison
}

// mergeSynonyms makes the themes with the indexes a and b count as one theme, under the lower index. It ignores indexes
// that are out of range.
func (c *ThemeComparison) mergeSynonyms(a, b int) {
	if min(a, b) < 0 || max(a, b) >= len(c.Themes) {
		return
	}

	// The themes may have been merged before.
	keptIndex, replacedIndex := min(c.Alike[a], c.Alike[b]), max(c.Alike[a], c.Alike[b])
	for i := range c.Alike {
		if c.Alike[i] == replacedIndex {
			c.Alike[i] = keptIndex
		}
	}
}

// ThemeCount is a theme with its number of texts.
type ThemeCount struct {
	Theme string
	Texts int
}

// Count returns the number of texts for each theme, the most frequent first. Two people assigned the themes
// independently. If they disagreed on a text, settledThemes must map its id to the index of the theme that they agreed
// on later. Without an entry, or with -1, that text is not counted.
func (c ThemeComparison) Count(settledThemes map[string]int) (counts []ThemeCount) {
	textsPerTheme := make([]int, len(c.Themes))
	for _, t := range c.Texts {
		themeIndex, haveAgreed := t.One, true
		if t.Differs() {
			themeIndex, haveAgreed = settledThemes[t.ID]
		}
		if haveAgreed && themeIndex >= 0 && themeIndex < len(textsPerTheme) {
			textsPerTheme[themeIndex]++
		}
	}

	for i, n := range textsPerTheme {
		if n > 0 {
			counts = append(counts, ThemeCount{c.Themes[i], n})
		}
	}

	slices.SortStableFunc(counts, func(a, b ThemeCount) int { return cmp.Compare(b.Texts, a.Texts) })
	return counts
}
