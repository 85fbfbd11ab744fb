package group

import (
	"cmp"
	"io"
	"net/url"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
)

// link is a hyperlink. Icon is the name of an icon in the client's icons.css, or "" for no icon.
type link struct{ Text, Href, Icon string }

// listPage is a page that consists of lists.
type listPage struct {
	Title, Introduction string
	// PrimaryButton appears below the title. If its Href is "", the page has no such button.
	PrimaryButton link
	Sections      []section
}

// section is a list with its heading, and the links that follow it.
type section struct {
	Title string
	// SeeAll is the link to the complete list. It is set only if the section shows just a part of that list.
	SeeAll link
	Rows   []doc.Row
	Empty  string
	Years  []forms.Option // the options of the year filter; nil hides the filter
	// HiddenParams has the query parameters that the year filter submits as hidden fields, so that they are preserved.
	HiddenParams []forms.Option
	Pager        *doc.Pager
	Links        []link
}

var listTemplate = doc.NewTemplate(templates, "section.html", "list.html")

func (p listPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, listTemplate, doc.Head{Title: p.Title}, p)
}

func (req groupRequest) pagedSection(rows []doc.Row, extent *apiv1.ListExtent, emptyKey string) section {
	return section{
		Rows: rows, Empty: req.Say(emptyKey),
		Pager: doc.NewPager(req.http.URL, extent), Years: yearOptions(req.http.URL, extent),
	}
}

// maxYearOptions is the maximum number of options in the year filter. Without a limit, one mistyped date in imported
// minutes could produce thousands of options.
const maxYearOptions = 50

func yearOptions(pageURL *url.URL, extent *apiv1.ListExtent) (options []forms.Option) {
	selectedYear := parseNumber(pageURL.Query().Get("year"))
	if extent.GetFirstYear() == extent.GetLastYear() && selectedYear == 0 {
		return nil
	}

	firstYear := max(1, extent.GetFirstYear()) // an empty list has the year 0
	for year := extent.GetLastYear(); year >= firstYear && len(options) < maxYearOptions; year-- {
		options = append(options, forms.Option{Value: doc.Itoa(year), Text: doc.Itoa(year), Chosen: year == selectedYear})
	}

	return options
}

func (s pageState) displayTitle(title string) string {
	return cmp.Or(usertext.Isolate(title), s.Say("page/group-text-gone"))
}

func mapRows[Entry any](entries []Entry, toRow func(Entry) doc.Row) []doc.Row {
	rows := make([]doc.Row, len(entries))
	for i, entry := range entries {
		rows[i] = toRow(entry)
	}
	return rows
}
