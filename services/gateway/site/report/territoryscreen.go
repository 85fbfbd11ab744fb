package report

import (
	"cmp"
	"net/http"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// showTerritory shows a territory's first page. The client has the pages behind it.
func showTerritory(r *site.Request) error {
	request := files.WithOnlyFilters(r.Request)
	links := addresses{place: strings.Trim(r.PathValue("list")+"/"+r.PathValue("code"), "/"), query: request.URL.Query()}
	request.URL.RawQuery = links.with("place", links.place).query.Encode()

	filter, place, err := r.Files.ParseTerritoryRequest(request)
	if code := decider.CodeOf(err); code == "gateway/not-found" || code == "gateway/not-permitted" {
		return r.Show(http.StatusOK, withoutDepartments(r, links.place))
	}
	if err != nil {
		return err
	}

	input := newTerritoryInput(r.Locale(), links.query, filter, place)
	if input.MainResults, err = loadHeadlines(r, filter); err != nil {
		return err
	}
	input.AsOf, input.KnownAt = input.MainResults.AsOf, input.MainResults.KnownAt
	years, err := loadYears(r, filter)
	if err != nil {
		return err
	}

	page := newTerritoryReport(r.Locale(), input).screen(links, years)
	page.crumbs = append(page.crumbs, areaCrumb(r.Locale(), links, place)...)
	page.More = append(page.More, receivedLink(r)...)
	return r.Show(http.StatusOK, page)
}

func withoutDepartments(r *site.Request, code string) doc.Document {
	loc := r.Locale()
	page := doc.Document{Title: loc.Plain("page/region-title"), Blocks: []doc.Block{loc.Empty("page/region-nowhere")}}
	if place, isKnown := files.TerritoryByCode(code); isKnown {
		page.Title = doc.Plain(loc.InLanguage(place.It, place.En))
	}
	for _, link := range receivedLink(r) {
		page.Add(doc.Block{Link: &doc.Piece{Text: link.Text, Href: link.Href}})
	}
	return page
}

func receivedLink(r *site.Request) []doc.Link {
	if !r.Caller().ManagesReceivedFiles() {
		return nil
	}
	return []doc.Link{{Text: r.Say("page/received"), Href: "/received"}}
}

func areaCrumb(loc doc.Locale, links addresses, place *files.Territory) []doc.Link {
	if place.Area == nil {
		return nil
	}
	return []doc.Link{{Text: loc.InLanguage(place.Area.It, place.Area.En), Href: links.in(place.Area.Code).Page("")}}
}

func (r territoryReport) screen(links addresses, years []int) screen {
	page := r.screenAround(links, years)
	page.Title, page.PagesLabel = r.input.Name, r.Say("page/region-pages")
	page.Download = links.with("place", cmp.Or(links.place, "nation"), "lang", string(r.Locale)).withQuery("/v1/report.docx")
	if links.place != "" {
		page.crumbs = []doc.Link{{Text: r.Say("page/first-nation"), Href: links.in("").Page("")}}
	}

	page.Blocks = []doc.Block{r.Empty("page/region-no-departments")}
	if len(r.firstPageDepartments()) > 0 {
		departmentAddress := func(id string) string {
			if r.view(id).GetSignedAt() != nil {
				return r.departmentAddress(id)
			}
			return addresses{workspace: id, query: links.query}.Page("")
		}
		regionAddress := func(code string) string { return links.in("region/" + code).Page("") }
		page.Blocks = []doc.Block{{Territory: r.territoryPage(departmentAddress, regionAddress)}}
	}

	table3 := links.with("place", links.place, "scope", "", "area", "", "stage", "", "kind", "", "origin", "")
	page.More = []doc.Link{
		{Text: r.Say("page/first-details"), Href: links.Page("/details")},
		{Text: r.Say("page/territory-shares"), Href: links.Page("/shares")},
		{Text: r.Say("page/report-strength"), Href: links.Page("/strength")},
		{Text: r.Say("page/report-findings"), Href: links.Page("/findings")},
		{Text: r.Say("page/region-whole-survey"), Href: table3.withQuery("/table3")},
		{Text: r.Say("page/first-print"), Href: "/report" + r.input.Query},
	}
	return page
}
