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

// CompareThemes compares the themes of two people, by text. Names that differ only in case are the same theme, and so are
// the pairs in alike, which the two people named after they had finished.
func CompareThemes(texts []string, one, other map[string]string, alike [][2]int) ThemeComparison {
	c, numbers := ThemeComparison{}, map[string]int{}
	number := func(name string) int {
		if name == "" {
			return -1
		}
		key := strings.ToLower(name)
		n, known := numbers[key]
		if !known {
			n = len(c.Themes)
			numbers[key], c.Themes, c.Alike = n, append(c.Themes, name), append(c.Alike, n)
		}
		return n
	}

	for _, id := range texts {
		if t := (ThemedText{id, number(one[id]), number(other[id])}); t.One >= 0 || t.Other >= 0 {
			c.Texts = append(c.Texts, t)
		}
	}

	for _, pair := range alike {
		if min(pair[0], pair[1]) < 0 || max(pair[0], pair[1]) >= len(c.Themes) {
			continue
		}
		a, b := c.Alike[pair[0]], c.Alike[pair[1]]
		for i, n := range c.Alike {
			if n == max(a, b) {
				c.Alike[i] = min(a, b)
			}
		}
	}

	table := make([][]int, len(c.Themes))
	for i := range table {
		table[i] = make([]int, len(c.Themes))
	}

	for i := range c.Texts {
		t := &c.Texts[i]
		for _, n := range []*int{&t.One, &t.Other} {
			if *n >= 0 {
				*n = c.Alike[*n]
			}
		}
		if t.One >= 0 && t.Other >= 0 {
			table[t.One][t.Other]++
		}
	}

	if len(table) > 0 {
		c.Agreement = Agree(table)
	}

	return c
}

// ThemeCount is a theme with its number of texts.
type ThemeCount struct {
	Theme string
	Texts int
}

// Count returns the themes on which the two people agreed, the most frequent first. discussed has the theme of each text
// on which they differed. Texts without an entry, or with -1, have none.
func (c ThemeComparison) Count(discussed map[string]int) (all []ThemeCount) {
	texts := make([]int, len(c.Themes))
	for _, t := range c.Texts {
		n := t.One
		if t.Differs() {
			theme, known := discussed[t.ID]
			if n = theme; !known {
				continue
			}
		}
		if n >= 0 && n < len(texts) {
			texts[n]++
		}
	}

	for i, n := range texts {
		if n > 0 {
			all = append(all, ThemeCount{c.Themes[i], n})
		}
	}

	slices.SortStableFunc(all, func(a, b ThemeCount) int { return cmp.Compare(b.Texts, a.Texts) })
	return all
}
