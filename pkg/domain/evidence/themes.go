package evidence

import (
	"cmp"
	"slices"
	"strings"
)

// ThemeComparison compares the themes that two people independently assigned to the same texts.
type ThemeComparison struct {
	// Themes are the names of all themes. Alike has, for each, the first theme with the same meaning: mostly itself.
	Themes []string
	Alike  []int
	// Texts are those to which at least one person assigned a theme.
	Texts []ThemedText
	// Agreement covers the texts to which both did.
	Agreement
}

// ThemedText is a text with the themes of both people, as numbers of ThemeComparison.Themes. -1 is no theme.
type ThemedText struct {
	ID         string
	One, Other int
}

// Differs reports whether the two people have to discuss the text.
func (t ThemedText) Differs() bool { return t.One != t.Other }

// CompareThemes compares the themes of two people, by text. Names that differ only in case are the same theme, and so
// are the pairs in alike, which the two people named after they had finished.
func CompareThemes(texts []string, first, second map[string]string, alike [][2]int) ThemeComparison {
	var comparison ThemeComparison
	numbers := map[string]int{}
	themeNumber := func(name string) int {
		if name == "" {
			return -1
		}
		key := strings.ToLower(name)
		n, ok := numbers[key]
		if !ok {
			n = len(comparison.Themes)
			numbers[key] = n
			comparison.Themes = append(comparison.Themes, name)
			comparison.Alike = append(comparison.Alike, n)
		}
		return n
	}

	for _, id := range texts {
		t := ThemedText{ID: id, One: themeNumber(first[id]), Other: themeNumber(second[id])}
		if t.One >= 0 || t.Other >= 0 {
			comparison.Texts = append(comparison.Texts, t)
		}
	}

	for _, pair := range alike { // merge each pair into the theme with the lower number
		if min(pair[0], pair[1]) < 0 || max(pair[0], pair[1]) >= len(comparison.Themes) {
			continue
		}
		a, b := comparison.Alike[pair[0]], comparison.Alike[pair[1]]
		for i, n := range comparison.Alike {
			if n == max(a, b) {
				comparison.Alike[i] = min(a, b)
			}
		}
	}

	table := make([][]int, len(comparison.Themes))
	for i := range table {
		table[i] = make([]int, len(comparison.Themes))
	}

	for i := range comparison.Texts {
		t := &comparison.Texts[i]
		if t.One >= 0 {
			t.One = comparison.Alike[t.One]
		}
		if t.Other >= 0 {
			t.Other = comparison.Alike[t.Other]
		}
		if t.One >= 0 && t.Other >= 0 {
			table[t.One][t.Other]++
		}
	}

	if len(table) > 0 {
		comparison.Agreement = Agree(table)
	}

	return comparison
}

// ThemeCount is a theme with its number of texts.
type ThemeCount struct {
	Theme string
	Texts int
}

// Count returns the themes on which the two people agreed, the most frequent first. discussed has the theme of each
// text on which they differed. Texts without an entry, or with -1, have none.
func (c ThemeComparison) Count(discussed map[string]int) (counts []ThemeCount) {
	texts := make([]int, len(c.Themes))
	for _, t := range c.Texts {
		n, ok := t.One, true
		if t.Differs() {
			n, ok = discussed[t.ID]
		}
		if ok && n >= 0 && n < len(texts) {
			texts[n]++
		}
	}

	for i, n := range texts {
		if n > 0 {
			counts = append(counts, ThemeCount{c.Themes[i], n})
		}
	}

	slices.SortStableFunc(counts, func(a, b ThemeCount) int { return cmp.Compare(b.Texts, a.Texts) })
	return counts
}
