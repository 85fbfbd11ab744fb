package doc

import (
	"net/url"
	"strconv"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file defines the components that appear only on web pages, not in downloaded documents. Each has a template in
// components.html and styles in web/client/src/frame.css.

// Status is a coloured badge that shows a state. The template "status" renders it.
type Status struct {
	Text string
	// Tone selects the colour: "go", "wait", "stop", or "" for grey. Icon is the name of an icon in frame.css.
	Tone, Icon string
}

// Row is one entry of a list, which usually links to a page. The template "rows" renders a slice of them.
type Row struct {
	// Title is the row's text and Href its link, or "" if the row is not a link.
	Title, Href string
	// Day, Icon or Initial is shown before the title. At most one of them should be set.
	Day           *CalendarIcon
	Icon, Initial string
	// Status is the row's badge. Warning is an optional second badge that qualifies the first.
	Status, Warning *Status
	// Note is shown next to the status badge, and Aside at the end of the row. Lines are shown below the badge.
	Note, Aside string
	Lines       []string
	// Readers says who reads what a member enters where the row leads.
	Readers *Readers
}

// CalendarIcon is a date shown as a small calendar icon: the day of the month and the abbreviated month.
type CalendarIcon struct{ Day, Month string }

// CalendarIcon returns the calendar icon for an instant's date in the Italian time zone, or nil if instant is nil.
func (l Locale) CalendarIcon(instant *timestamppb.Timestamp) *CalendarIcon {
	if instant == nil {
		return nil
	}
	localTime := instant.AsTime().In(Rome)
	return &CalendarIcon{Day: strconv.Itoa(localTime.Day()), Month: l.monthName(localTime.Month())[:3]}
}

// ShortDate formats an instant's date in the Italian time zone, as in "5 mar 2026". It returns "" for nil.
func (l Locale) ShortDate(instant *timestamppb.Timestamp) string {
	if instant == nil {
		return ""
	}
	year, month, day := instant.AsTime().In(Rome).Date()
	return locale.DayNumber(string(l), day) + " " + l.monthName(month)[:3] + " " + strconv.Itoa(year)
}

// Pager contains the pagination links of a list. The template "pager" renders it.
type Pager struct {
	Number, Pages uint32
	// Links has the first page, the last page and the pages near the current one. An entry without Href is a gap.
	Links          []TabLink
	Previous, Next string
}

// PageAddress returns the URL of another page of the paginated list at listURL. It keeps the list's filters.
func PageAddress(listURL *url.URL, pageNumber uint32) string {
	query := listURL.Query()
	query.Del("at") // only the current request had to wait for this event log sequence
	query.Del("lang")
	query.Set("page", Itoa(pageNumber))

	return listURL.EscapedPath() + "?" + query.Encode()
}

// OnPage returns the entries of the page that the address asks for.
func OnPage[T any](address *url.URL, entries []T, perPage int) ([]T, *Pager) {
	pages := max(1, (len(entries)+perPage-1)/perPage)
	number, _ := strconv.Atoi(address.Query().Get("page"))
	number = min(max(number, 1), pages)
	return entries[(number-1)*perPage : min(number*perPage, len(entries))],
		NewPager(address, &apiv1.ListExtent{Number: uint32(number), Pages: uint32(pages)})
}

// NewPager returns the pagination links for the list at listURL, or nil if the list has only one page. It links to the
// first page, the last page and the pages near the current page.
func NewPager(listURL *url.URL, extent *apiv1.ListExtent) *Pager {
	if extent.GetPages() < 2 {
		return nil
	}

	const linksOnEachSide = 2
	currentPage, lastPage := extent.Number, extent.Pages
	pager := &Pager{Number: currentPage, Pages: lastPage}
	for page := uint32(1); page <= lastPage; page++ {
		distance := max(page, currentPage) - min(page, currentPage)
		switch {
		case page == 1 || page == lastPage || distance <= linksOnEachSide:
			link := Link{Text: Itoa(page), Href: PageAddress(listURL, page)}
			pager.Links = append(pager.Links, TabLink{Link: link, Current: page == currentPage})
		case distance == linksOnEachSide+1:
			pager.Links = append(pager.Links, TabLink{})
		}
	}

	if currentPage > 1 {
		pager.Previous = PageAddress(listURL, currentPage-1)
	}
	if currentPage < lastPage {
		pager.Next = PageAddress(listURL, currentPage+1)
	}

	return pager
}
