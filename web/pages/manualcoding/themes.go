package manualcoding

import (
	"cmp"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the pages for thematic coding (see docs/rules/asking.md). Two people independently assign one theme
// to each text. They then compare their results and record one agreed list of themes.

// maxThemedTexts is the maximum number of texts to which themes can be assigned in Tavolo. Larger sets need dedicated
// software.
const maxThemedTexts = 500

// ThemeSource is a set of texts to which people assign themes: the answers to a question or the contributions in a
// focus group.
type ThemeSource struct {
	Title string
	Texts []SourceText
	// Recorded is the final list of themes from the event log, or nil if none has been recorded yet.
	Recorded *apiv1.ThemesView
	// Path is the URL path of the themes page, and DownloadPath is that of the text file with all texts.
	Path, DownloadPath string
	// QuestionnaireAddress is the URL of the form that creates a questionnaire from the recorded themes. It is empty if
	// the user may not create questionnaires.
	QuestionnaireAddress string
}

// SourceText is one text to which a theme is assigned. Its ID stays the same when other texts are removed.
type SourceText struct{ ID, Text string }

// ThemesPageData is the template data for the pages on which people assign and compare themes. The template shows only
// the parts that are set.
type ThemesPageData struct {
	Kind, Title, Problem, Command string
	Notes                         []string
	// Address is the page's URL. The first person to assign themes sends it to a second person, who does the same.
	Address string
	Links   []doc.Link
	// Recorded lists the final themes from the event log, each with its number of texts.
	Recorded []string
	// Assign is the form in which the user assigns a theme to one text, or nil.
	Assign *ThemeForm
	// Texts is the navigation list. It has a link to each text, labelled with the theme that the user gave the text.
	Texts []doc.Link
	// Finish is true if the page shows the "finish" button, which submits all of the user's theme assignments.
	Finish bool
	// SynonymPairs has a checkbox for each pair of themes that the user can mark as synonyms.
	SynonymPairs []forms.Option
	// DisputedTexts lists the texts to which the two people gave different themes.
	DisputedTexts []DisputedText
	// CanRecord shows the button that records the final list of themes.
	CanRecord bool
	// Agreed has a line for each theme that both people gave to the same texts, with the number of those texts.
	Agreed []string
	// Merged lists the pairs of themes that were merged as synonyms, such as "0-3". The forms resubmit them as hidden
	// fields.
	Merged []string
}

var themesTemplate = doc.NewTemplate(templates, "themes.html")

// Render writes the page.
func (t ThemesPageData) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, themesTemplate, doc.Titled(t.Kind, t.Title), t)
}

// ThemeForm is the form that assigns a theme to one text.
type ThemeForm struct {
	// ID and Text are the id and the content of the text. Position is a label such as "2 of 5".
	ID, Position, Text string
	// Typed is the name of a new theme that the user has typed. It prefills the input after an error.
	Typed string
	// Themes lists the themes that the coder has used so far.
	Themes []forms.Option
}

// DisputedText is a text to which two people assigned different themes.
type DisputedText struct {
	// Field is the name of the radio buttons that choose the final theme. Text is the disputed text.
	Field, Text string
	Options     []forms.Option
}

func themesPage(loc doc.Locale, source ThemeSource) ThemesPageData {
	page := ThemesPageData{Kind: loc.Say("page/themes"), Title: source.Title}
	if source.Recorded != nil {
		for _, theme := range source.Recorded.Themes {
			page.Recorded = append(page.Recorded, theme.Text+": "+loc.Say("page/themes-texts", "n", theme.Texts))
		}
		if source.QuestionnaireAddress != "" {
			page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-ask"), Href: source.QuestionnaireAddress})
		}
	}

	if len(source.Texts) > 0 {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-file"), Href: source.DownloadPath})
	}

	return page
}

// A negative index selects the first text without a theme. ownCoding contains the coder's assignments so far, and
// typedTheme prefills the input for a new theme.
func assignThemesPage(
	loc doc.Locale, source ThemeSource, ownCoding *peoplev1.Coding, index int, typedTheme string,
) ThemesPageData {
	page := themesPage(loc, source)
	switch {
	case len(source.Texts) == 0:
		page.Notes = []string{loc.Say("page/themes-none")}
		return page
	case len(source.Texts) > maxThemedTexts:
		page.Notes = []string{loc.Say("page/themes-too-many", "most", maxThemedTexts)}
		return page
	}

	themesByTextID := assignedThemes(ownCoding)
	textsPerTheme := map[string]int{}
	firstUnassigned := -1
	for i, text := range source.Texts {
		theme, isAssigned := themesByTextID[text.ID]
		if !isAssigned && firstUnassigned < 0 {
			firstUnassigned = i
		}

		themeLabel := cmp.Or(theme, loc.Say("page/themes-leave"))
		if !isAssigned {
			themeLabel = loc.Say("page/themes-missing")
		}
		if theme != "" {
			textsPerTheme[theme]++
		}

		page.Texts = append(page.Texts, doc.Link{
			Text: loc.Say("page/themes-text", "n", i+1) + ": " + themeLabel, Href: source.Path + "?text=" + doc.Itoa(i+1),
		})
	}

	allAssigned := firstUnassigned < 0
	page.Finish = allAssigned
	if index < 0 && allAssigned {
		return page // only the finish button remains
	}
	if index < 0 || index >= len(source.Texts) {
		index = max(firstUnassigned, 0)
	}
	if len(themesByTextID) == 0 {
		page.Notes = []string{loc.Say("page/themes-what")}
	}

	text := source.Texts[index]
	page.Assign = &ThemeForm{
		ID: text.ID, Text: text.Text, Typed: typedTheme,
		Position: loc.Say("page/ask-place", "n", index+1, "all", len(source.Texts)),
	}

	for _, themeName := range sortedThemes(textsPerTheme) {
		page.Assign.Themes = append(page.Assign.Themes, forms.Option{
			Value: themeName, Text: themeName, Chosen: themesByTextID[text.ID] == themeName,
		})
	}

	return page
}

func sortedThemes(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
}

// A skipped text maps to "".
func assignedThemes(personsWork *peoplev1.Coding) map[string]string {
	themes := map[string]string{}
	for _, assignment := range personsWork.GetCoded() {
		// Theme assignments reuse the message for judging decisions, so the field names do not fit.
		textID, theme := assignment.Decision, assignment.Reason
		themes[textID] = theme
	}
	return themes
}

func (s ThemeSource) hasUnassignedText(personsWork *peoplev1.Coding) bool {
	themes := assignedThemes(personsWork)
	return slices.ContainsFunc(s.Texts, func(t SourceText) bool {
		_, isAssigned := themes[t.ID]
		return !isAssigned
	})
}

func waitingPage(loc doc.Locale, serverURL string, source ThemeSource) ThemesPageData {
	page := themesPage(loc, source)
	page.Notes, page.Address = []string{loc.Say("page/themes-waiting")}, serverURL+source.Path
	return page
}

// Compare compares the themes that two people assigned to the same texts. workByPerson has one element for each person.
// mergedPairs lists the themes to treat as synonyms, as pairs of theme indexes such as "0-3". Malformed pairs are
// ignored.
func (s ThemeSource) Compare(workByPerson []*peoplev1.Coding, mergedPairs []string) evidence.ThemeComparison {
	var textIDs []string
	for _, text := range s.Texts {
		textIDs = append(textIDs, text.ID)
	}

	var pairs [][2]int
	for _, pair := range mergedPairs {
		left, right, _ := strings.Cut(pair, "-")
		first, firstErr := strconv.Atoi(left)
		second, secondErr := strconv.Atoi(right)
		if firstErr == nil && secondErr == nil {
			pairs = append(pairs, [2]int{first, second})
		}
	}

	return evidence.CompareThemes(textIDs, assignedThemes(workByPerson[0]), assignedThemes(workByPerson[1]), pairs)
}

// noTheme is the theme index of a text without a theme.
const noTheme = -1

func finalThemeField(id string) string { return "theme-" + id }

// parseResolvedThemes returns the index of each final theme by text id. complete is false if a choice is missing or
// invalid.
func parseResolvedThemes(comparison evidence.ThemeComparison, form url.Values) (themes map[string]int, complete bool) {
	themes, complete = map[string]int{}, true
	for _, text := range comparison.Texts {
		if !text.Differs() {
			continue
		}
		theme, err := strconv.Atoi(strings.Join(form[finalThemeField(text.ID)], ""))
		themeA, themeB := text.One, text.Other
		isValidChoice := theme == noTheme || theme == themeA || theme == themeB
		if err != nil || !isValidChoice {
			themes[text.ID], complete = noTheme, false
			continue
		}
		themes[text.ID] = theme
	}

	return themes, complete
}

func recordedThemesPage(loc doc.Locale, source ThemeSource, canRecord bool) ThemesPageData {
	page := themesPage(loc, source)
	agreement := source.Recorded.GetAgreement()
	agreementText := loc.Say("page/themes-before") + " " +
		loc.Say("page/themes-same", "same", agreement.GetSame(), "n", agreement.GetTexts())

	if agreement.GetKappa() != "" {
		kappa, low, high := loc.LocalizeDecimal(agreement.Kappa),
			loc.LocalizeDecimal(agreement.Low), loc.LocalizeDecimal(agreement.High)
		agreementText += " " + loc.Say("page/coding-kappa", "kappa", kappa, "low", low, "high", high)
	}

	page.Notes = []string{agreementText}
	if canRecord {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/themes-change"), Href: source.Path + "?change=yes"})
	}

	return page
}

func comparisonPage(
	loc doc.Locale, source ThemeSource, comparison evidence.ThemeComparison, mergedPairs []string, form url.Values,
	canRecord bool,
) ThemesPageData {
	page := themesPage(loc, source)
	page.Merged, page.CanRecord = mergedPairs, canRecord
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

	isPairListed := map[string]bool{}
	for _, text := range comparison.Texts {
		if !text.Differs() {
			continue
		}

		disputed := DisputedText{Field: finalThemeField(text.ID), Text: textsByID[text.ID]}
		chosen := strings.Join(form[disputed.Field], "")
		themeA, themeB := text.One, text.Other
		selectableThemes := []int{themeA, themeB}
		if themeA >= 0 && themeB >= 0 {
			selectableThemes = append(selectableThemes, noTheme)
			pair := doc.Itoa(min(themeA, themeB)) + "-" + doc.Itoa(max(themeA, themeB))
			if !isPairListed[pair] {
				isPairListed[pair] = true
				label := themeName(themeA) + " = " + themeName(themeB)
				page.SynonymPairs = append(page.SynonymPairs, forms.Option{Value: pair, Text: label})
			}
		}

		for _, theme := range selectableThemes {
			value := doc.Itoa(theme)
			option := forms.Option{Value: value, Text: themeName(theme), Chosen: chosen == value}
			disputed.Options = append(disputed.Options, option)
		}

		page.DisputedTexts = append(page.DisputedTexts, disputed)
	}

	finalThemesByTextID := map[string]int{} // empty, so that Count ignores the disputed texts
	for _, count := range comparison.Count(finalThemesByTextID) {
		page.Agreed = append(page.Agreed, count.Theme+": "+loc.Say("page/themes-texts", "n", count.Texts))
	}

	return page
}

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

func agreementMessage(measured evidence.Agreement) *eventv1.CoderAgreement {
	agreement := &eventv1.CoderAgreement{Texts: uint32(measured.Cases), Same: uint32(measured.Same)}
	if measured.Defined {
		twoDecimals := func(v float64) string { return strconv.FormatFloat(v, 'f', 2, 64) }
		agreement.Kappa = twoDecimals(measured.Kappa)
		agreement.Low, agreement.High = twoDecimals(measured.Low), twoDecimals(measured.High)
	}
	return agreement
}

// numberedTexts formats texts as a plain text file for coding software such as QualCoder. Each text is one paragraph
// that starts with its number.
func numberedTexts(texts []SourceText) []byte {
	var b strings.Builder
	for i, t := range texts {
		indented := strings.ReplaceAll(strings.TrimSpace(t.Text), "\n", "\n    ")
		b.WriteString("[" + doc.Itoa(i+1) + "] " + indented + "\n\n")
	}
	return []byte(b.String())
}
