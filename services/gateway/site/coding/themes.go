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
	// Alike asks which themes mean the same, and Discuss which theme each disputed text has. CanRecord offers to record
	// the list, and Agreed are its themes so far.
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

// themesPage returns a page with the parts that all steps share.
func themesPage(loc doc.Locale, source ThemeSource) Themes {
	page := Themes{Kind: loc.Say("page/themes"), Title: source.Title}
	if source.Recorded != nil {
		for _, t := range source.Recorded.Themes {
			page.Recorded = append(page.Recorded, t.Text+": "+loc.Say("page/themes-texts", "n", t.Texts))
		}
		if source.QuestionnaireAddress != "" {
			page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-ask"), Href: source.QuestionnaireAddress})
		}
	}

	if len(source.Texts) > 0 {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-file"), Href: source.File})
	}

	return page
}

// assignThemesPage builds the page with the form for the text at index. A negative index selects the first text
// without a theme.
func assignThemesPage(loc doc.Locale, source ThemeSource, own *peoplev1.Coding, index int, typedTheme string) Themes {
	page := themesPage(loc, source)
	switch {
	case len(source.Texts) == 0:
		page.Notes = []string{loc.Say("page/themes-none")}
		return page
	case len(source.Texts) > maxThemedTexts:
		page.Notes = []string{loc.Say("page/themes-too-many", "most", maxThemedTexts)}
		return page
	}

	themes, counts := assignedThemes(own), map[string]int{}
	firstUnassigned := -1
	for i, text := range source.Texts {
		theme, isAssigned := themes[text.ID]
		if !isAssigned && firstUnassigned < 0 {
			firstUnassigned = i
		}

		label := cmp.Or(theme, loc.Say("page/themes-leave"))
		if !isAssigned {
			label = loc.Say("page/themes-missing")
		}
		if theme != "" {
			counts[theme]++
		}

		page.Texts = append(page.Texts, doc.Link{
			Text: loc.Say("page/themes-text", "n", i+1) + ": " + label, Href: source.Path + "?text=" + doc.Itoa(i+1),
		})
	}

	page.Finish = firstUnassigned < 0
	if index < 0 && page.Finish {
		return page
	}
	if index < 0 || index >= len(source.Texts) {
		index = max(firstUnassigned, 0)
	}
	if len(themes) == 0 {
		page.Notes = []string{loc.Say("page/themes-what")}
	}

	text := source.Texts[index]
	page.Assign = &ThemeForm{
		ID: text.ID, Text: text.Text, Typed: typedTheme,
		Position: loc.Say("page/ask-place", "n", index+1, "all", len(source.Texts)),
	}

	for _, themeName := range sortedThemes(counts) {
		page.Assign.Themes = append(page.Assign.Themes, forms.Option{
			Value: themeName, Text: themeName, Chosen: themes[text.ID] == themeName,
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

// assignedThemes returns a person's theme by text id, or "" for a text that they left without one. Themes are stored
// like judgements: Decision has the id of the text, and Reason the theme.
func assignedThemes(own *peoplev1.Coding) map[string]string {
	themes := map[string]string{}
	for _, c := range own.GetCoded() {
		themes[c.Decision] = c.Reason
	}
	return themes
}

// hasUnassignedText reports whether the person still has to assign a theme to a text.
func (in ThemeSource) hasUnassignedText(own *peoplev1.Coding) bool {
	themes := assignedThemes(own)
	return slices.ContainsFunc(in.Texts, func(t SourceText) bool {
		_, isAssigned := themes[t.ID]
		return !isAssigned
	})
}

// waitingPage builds the page for a person who finished first.
func waitingPage(loc doc.Locale, base string, source ThemeSource) Themes {
	page := themesPage(loc, source)
	page.Notes, page.Address = []string{loc.Say("page/themes-waiting")}, base+source.Path
	return page
}

// Compare compares the codings of two people. alike are pairs of theme indexes that mean the same, such as "0-3".
func (in ThemeSource) Compare(codings []*peoplev1.Coding, alike []string) evidence.ThemeComparison {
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

	return evidence.CompareThemes(ids, assignedThemes(codings[0]), assignedThemes(codings[1]), pairs)
}

// noTheme is the theme index of a text without a theme.
const noTheme = -1

func discussedField(id string) string { return "theme-" + id }

// discussedThemes returns the themes that a form gives to the disputed texts. complete is false if one is missing.
func discussedThemes(comparison evidence.ThemeComparison, form url.Values) (themes map[string]int, complete bool) {
	themes, complete = map[string]int{}, true
	for _, text := range comparison.Texts {
		if !text.Differs() {
			continue
		}
		theme, err := strconv.Atoi(strings.Join(form[discussedField(text.ID)], ""))
		isOffered := theme == noTheme || theme == text.One || theme == text.Other
		if err != nil || !isOffered {
			themes[text.ID], complete = noTheme, false
			continue
		}
		themes[text.ID] = theme
	}

	return themes, complete
}

func recordedThemesPage(loc doc.Locale, source ThemeSource, canRecord bool) Themes {
	page := themesPage(loc, source)
	agreement := source.Recorded.GetAgreement()
	text := loc.Say("page/themes-before") + " " +
		loc.Say("page/themes-same", "same", agreement.GetSame(), "n", agreement.GetTexts())

	if agreement.GetKappa() != "" {
		text += " " + loc.Say(
			"page/coding-kappa", "kappa", loc.Decimals(agreement.Kappa), "low", loc.Decimals(agreement.Low),
			"high", loc.Decimals(agreement.High),
		)
	}

	page.Notes = []string{text}
	if canRecord {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-change"), Href: source.Path + "?change=yes"})
	}

	return page
}

// comparisonPage builds the page on which two people compare their themes, and with canRecord record one list.
func comparisonPage(
	loc doc.Locale, source ThemeSource, comparison evidence.ThemeComparison, alike []string, form url.Values,
	canRecord bool,
) Themes {
	page := themesPage(loc, source)
	page.Merged, page.CanRecord = alike, canRecord
	page.Notes = []string{
		loc.Say("page/themes-same", "same", comparison.Same, "n", comparison.Cases), kappaNote(loc, comparison.Agreement),
	}

	textsByID := map[string]string{}
	for _, t := range source.Texts {
		textsByID[t.ID] = t.Text
	}

	themeName := func(theme int) string {
		if theme < 0 {
			return loc.Say("page/themes-leave")
		}
		return comparison.Themes[theme]
	}

	offered := map[string]bool{}
	for _, text := range comparison.Texts {
		if !text.Differs() {
			continue
		}

		disputed := DisputedText{Field: discussedField(text.ID), Text: textsByID[text.ID]}
		chosen := strings.Join(form[disputed.Field], "")
		options := []int{text.One, text.Other}
		if text.One >= 0 && text.Other >= 0 {
			options = append(options, noTheme)
			pair := doc.Itoa(min(text.One, text.Other)) + "-" + doc.Itoa(max(text.One, text.Other))
			if !offered[pair] {
				offered[pair] = true
				label := themeName(text.One) + " = " + themeName(text.Other)
				page.Alike = append(page.Alike, forms.Option{Value: pair, Text: label})
			}
		}

		for _, theme := range options {
			value := doc.Itoa(theme)
			option := forms.Option{Value: value, Text: themeName(theme), Chosen: chosen == value}
			disputed.Options = append(disputed.Options, option)
		}

		page.Discuss = append(page.Discuss, disputed)
	}

	for _, t := range comparison.Count(map[string]int{}) {
		page.Agreed = append(page.Agreed, t.Theme+": "+loc.Say("page/themes-texts", "n", t.Texts))
	}

	return page
}

// kappaNote states Cohen's kappa with its interval, and warns if there are too few texts for it.
func kappaNote(loc doc.Locale, agreement evidence.Agreement) string {
	if !agreement.Defined {
		return loc.Say("page/themes-no-kappa")
	}

	text := kappaText(loc, agreement)
	if agreement.High-agreement.Low > wideInterval {
		text += " " + loc.Say("page/themes-few")
	}
	return text
}

// coderAgreement converts the agreement of two coders to its form in the record.
func coderAgreement(measured evidence.Agreement) *eventv1.CoderAgreement {
	agreement := &eventv1.CoderAgreement{Texts: uint32(measured.Cases), Same: uint32(measured.Same)}
	if measured.Defined {
		twoDecimals := func(v float64) string { return strconv.FormatFloat(v, 'f', 2, 64) }
		agreement.Kappa = twoDecimals(measured.Kappa)
		agreement.Low, agreement.High = twoDecimals(measured.Low), twoDecimals(measured.High)
	}
	return agreement
}

// numberedTexts returns texts as a file for programs such as QualCoder: each after its number, in a paragraph.
func numberedTexts(texts []SourceText) []byte {
	var b strings.Builder
	for i, t := range texts {
		b.WriteString("[" + doc.Itoa(i+1) + "] " + strings.ReplaceAll(strings.TrimSpace(t.Text), "\n", "\n    ") + "\n\n")
	}
	return []byte(b.String())
}
