package doc

import "strings"

// Paper frames a document that is filed, such as minutes. Its files have page numbers, and are set more tightly.
type Paper struct {
	// Heading has the lines above the title, and replaces Document.Kind.
	Heading []Line
	// Footer stands on every page, beside its number.
	Footer string
	// IsReport selects the layout of a report, which has Document.Kind above its title and no Heading.
	IsReport bool
}

// PageNumber returns "Page {page} of {pages}" in the locale's language.
func (l Locale) PageNumber() string { return l.Say("page/pager-of", "n", "{page}", "all", "{pages}") }

func (d officeDocument) pageNumberXML(pageField, pagesField string) string {
	return strings.NewReplacer("{page}", pageField, "{pages}", pagesField).Replace(escapeXML(d.locale.PageNumber()))
}

// Signatures stand two in a row. The widths are in twentieths of a point.
const (
	signaturesPerRow = 2
	signatureGap     = 720
	signatureWidth   = (textWidth - signatureGap) / signaturesPerRow
)
