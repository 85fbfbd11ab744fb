package coding

import (
	"cmp"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Two people find themes in texts (docs/rules/asking.md): each assigns one theme to each text, then they compare and
// record one list.

// maxThemedTexts limits the texts that people can assign by hand here. Other programs are better for more.
const maxThemedTexts = 500

// ThemeSource has the texts in which people find themes.
type ThemeSource struct {
	Title string
	Texts []SourceText
	// Recorded are the themes in the record, or nil.
	Recorded *apiv1.ThemesView
	// Path is the address of the page, and File that of the texts as a file.
	Path, File string
	// QuestionnaireAddress is the address of a new questionnaire about the recorded themes, or "" for readers who cannot
	// open one.
	QuestionnaireAddress string
}

// SourceText is a text. Its id stays the same when another text is removed.
type SourceText struct{ ID, Text string }

// Themes is a page on which people find themes. Each part appears only if it is set.
type Themes struct {
	Kind, Title, Problem, Command string
	Notes                         []string
	// Address is for the second person.
	Address  string
	Links    []doc.Link
	Recorded []string
	// Assign asks for the theme of a text.
	Assign *ThemeForm
	// Texts are the texts with the reader's themes, and Finish ends the assignment.
	Texts  []doc.Link
	Finish bool
	// Alike asks which themes mean the same, and Discuss which theme each disputed text has. Records offers to record the
	// list, and Agreed are its themes so far.
	Alike     []forms.Option
	Discuss   []DisputedText
	CanRecord bool
	Agreed    []string
	// Merged are the themes that mean the same, as hidden fields.
	Merged []string
}

var themesTemplate = doc.NewTemplate(templates, "themes.html")

// Render writes the page.
func (t Themes) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, themesTemplate, doc.Titled(t.Kind, t.Title), t)
}

// ThemeForm is the form for one text.
type ThemeForm struct {
	ID, Position, Text, Typed string
	Themes                    []forms.Option
}

// DisputedText is a text to which two people assigned different themes.
type DisputedText struct {
	Field, Text string
	Options     []forms.Option
}

// themesPage begins a page with what all of them have.
func themesPage(l doc.Locale, in ThemeSource) Themes {
	page := Themes{Kind: l.Say("page/themes"), Title: in.Title}
	if in.Recorded != nil {
		for _, t := range in.Recorded.Themes {
			page.Recorded = append(page.Recorded, t.Text+": "+l.Say("page/themes-texts", "n", doc.Itoa(t.Texts)))
		}
		if in.QuestionnaireAddress != "" {
			page.Links = append(page.Links, doc.Link{l.Say("page/themes-ask"), in.QuestionnaireAddress})
		}
	}

	if len(in.Texts) > 0 {
		page.Links = append(page.Links, doc.Link{l.Say("page/themes-file"), in.File})
	}

	return page
}

// assignThemesPage builds the page with the form for a text. at is its index, or -1 for the first one without a theme.
func assignThemesPage(l doc.Locale, in ThemeSource, own *peoplev1.Coding, at int, typed string) Themes {
	page := themesPage(l, in)
	switch {
	case len(in.Texts) == 0:
		page.Notes = []string{l.Say("page/themes-none")}
		return page
	case len(in.Texts) > maxThemedTexts:
		page.Notes = []string{l.Say("page/themes-too-many", "most", doc.Itoa(maxThemedTexts))}
		return page
	}

	themes, counts := assignedThemes(own), map[string]int{}
	missing := -1
	for i, text := range in.Texts {
		theme, done := themes[text.ID]
		if !done && missing < 0 {
			missing = i
		}

		says := cmp.Or(theme, l.Say("page/themes-leave"))
		if !done {
			says = l.Say("page/themes-missing")
		}
		if theme != "" {
			counts[theme]++
		}

		page.Texts = append(page.Texts, doc.Link{
			l.Say("page/themes-text", "n", doc.Itoa(i+1)) + ": " + says, in.Path + "?text=" + doc.Itoa(i+1),
		})
	}

	page.Finish = missing < 0
	if at < 0 && page.Finish {
		return page
	}
	if at < 0 || at >= len(in.Texts) {
		at = max(missing, 0)
	}
	if len(themes) == 0 {
		page.Notes = []string{l.Say("page/themes-what")}
	}

	text := in.Texts[at]
	page.Assign = &ThemeForm{
		ID: text.ID, Text: text.Text, Typed: typed,
		Position: l.Say("page/ask-place", "n", doc.Itoa(at+1), "all", doc.Itoa(len(in.Texts))),
	}

	for _, name := range sortedThemes(counts) {
		page.Assign.Themes = append(page.Assign.Themes, forms.Option{
			Value: name, Text: name, Chosen: themes[text.ID] == name,
		})
	}

	return page
}

// sortedThemes returns themes, the most used first.
func sortedThemes(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
}

// assignedThemes returns a person's theme for each text, "" for a text without one.
func assignedThemes(own *peoplev1.Coding) map[string]string {
	themes := map[string]string{}
	for _, c := range own.GetCoded() {
		themes[c.Decision] = c.Reason
	}
	return themes
}

// Missing reports whether the person still has to assign a theme to a text.
func (in ThemeSource) Missing(own *peoplev1.Coding) bool {
	themes := assignedThemes(own)
	return slices.ContainsFunc(in.Texts, func(t SourceText) bool {
		_, done := themes[t.ID]
		return !done
	})
}

// waitingPage builds the page for a person who finished first.
func waitingPage(l doc.Locale, base string, in ThemeSource) Themes {
	page := themesPage(l, in)
	page.Notes, page.Address = []string{l.Say("page/themes-waiting")}, base+in.Path
	return page
}

// Compare compares the themes of both people. alike are pairs of themes that mean the same, such as 0-3.
func (in ThemeSource) Compare(both []*peoplev1.Coding, alike []string) evidence.ThemeComparison {
	var ids []string
	for _, t := range in.Texts {
		ids = append(ids, t.ID)
	}

	var pairs [][2]int
	for _, pair := range alike {
		left, right, _ := strings.Cut(pair, "-")
		first, firstErr := strconv.Atoi(left)
		second, secondErr := strconv.Atoi(right)
		if firstErr == nil && secondErr == nil {
			pairs = append(pairs, [2]int{first, second})
		}
	}

	return evidence.CompareThemes(ids, assignedThemes(both[0]), assignedThemes(both[1]), pairs)
}

// discussedField is the name of the field for a disputed text.
func discussedField(id string) string { return "theme-" + id }

// discussedThemes returns the themes that a form gives to the disputed texts. whole is false if one is missing.
func discussedThemes(c evidence.ThemeComparison, form url.Values) (themes map[string]int, whole bool) {
	themes, whole = map[string]int{}, true
	for _, t := range c.Texts {
		if !t.Differs() {
			continue
		}
		theme, err := strconv.Atoi(strings.Join(form[discussedField(t.ID)], ""))
		if err != nil || theme != -1 && theme != t.One && theme != t.Other {
			themes[t.ID], whole = -1, false
			continue
		}
		themes[t.ID] = theme
	}

	return themes, whole
}

// recordedThemesPage builds the page with the recorded list.
func recordedThemesPage(l doc.Locale, in ThemeSource, records bool) Themes {
	page := themesPage(l, in)
	a := in.Recorded.GetAgreement()
	says := l.Say("page/themes-before") + " " +
		l.Say("page/themes-same", "same", doc.Itoa(a.GetSame()), "n", doc.Itoa(a.GetTexts()))

	if a.GetKappa() != "" {
		says += " " + l.Say(
			"page/coding-kappa", "kappa", l.Decimals(a.Kappa), "low", l.Decimals(a.Low), "high", l.Decimals(a.High),
		)
	}

	page.Notes = []string{says}
	if records {
		page.Links = append(page.Links, doc.Link{l.Say("page/themes-change"), in.Path + "?change=yes"})
	}

	return page
}

// comparisonPage builds the page on which two people compare their themes, and record one list if records is true.
func comparisonPage(
	l doc.Locale, in ThemeSource, c evidence.ThemeComparison, alike []string, form url.Values, records bool,
) Themes {
	page := themesPage(l, in)
	page.Merged, page.CanRecord = alike, records
	page.Notes = append(
		page.Notes, l.Say("page/themes-same", "same", doc.Itoa(c.Same), "n", doc.Itoa(c.Cases)), kappaNote(l, c.Agreement),
	)

	text := map[string]string{}
	for _, t := range in.Texts {
		text[t.ID] = t.Text
	}

	name := func(theme int) string {
		if theme < 0 {
			return l.Say("page/themes-leave")
		}
		return c.Themes[theme]
	}

	offered := map[string]bool{}
	for _, t := range c.Texts {
		if !t.Differs() {
			continue
		}

		one := DisputedText{Field: discussedField(t.ID), Text: text[t.ID]}
		chosen := strings.Join(form[one.Field], "")
		options := []int{t.One, t.Other}
		if t.One >= 0 && t.Other >= 0 {
			options = append(options, -1)
			if pair := doc.Itoa(min(t.One, t.Other)) + "-" + doc.Itoa(max(t.One, t.Other)); !offered[pair] {
				offered[pair] = true
				page.Alike = append(page.Alike, forms.Option{Value: pair, Text: name(t.One) + " = " + name(t.Other)})
			}
		}

		for _, theme := range options {
			value := doc.Itoa(theme)
			one.Options = append(one.Options, forms.Option{Value: value, Text: name(theme), Chosen: chosen == value})
		}

		page.Discuss = append(page.Discuss, one)
	}

	for _, t := range c.Count(map[string]int{}) {
		page.Agreed = append(page.Agreed, t.Theme+": "+l.Say("page/themes-texts", "n", doc.Itoa(t.Texts)))
	}

	return page
}

// kappaNote states Cohen's kappa with its interval, and warns if there are too few texts for it.
func kappaNote(l doc.Locale, a evidence.Agreement) string {
	if !a.Defined {
		return l.Say("page/themes-no-kappa")
	}

	text := l.Say(
		"page/coding-kappa", "kappa", l.Hundredths(a.Kappa), "low", l.Hundredths(a.Low), "high", l.Hundredths(a.High),
	)
	if a.High-a.Low > wideInterval {
		text += " " + l.Say("page/themes-few")
	}
	return text
}

// coderAgreement returns how well two people agreed, as the record states it.
func coderAgreement(a evidence.Agreement) *eventv1.CoderAgreement {
	out := &eventv1.CoderAgreement{Texts: uint32(a.Cases), Same: uint32(a.Same)}
	if a.Defined {
		two := func(v float64) string { return strconv.FormatFloat(v, 'f', 2, 64) }
		out.Kappa, out.Low, out.High = two(a.Kappa), two(a.Low), two(a.High)
	}
	return out
}

// numberedTexts returns texts as a file for programs such as QualCoder: each after its number, in a paragraph.
func numberedTexts(texts []SourceText) []byte {
	var b strings.Builder
	for i, t := range texts {
		b.WriteString("[" + doc.Itoa(i+1) + "] " + strings.ReplaceAll(strings.TrimSpace(t.Text), "\n", "\n    ") + "\n\n")
	}
	return []byte(b.String())
}
