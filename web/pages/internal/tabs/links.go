package tabs

import (
	"cmp"
	"maps"
	"net/url"
	"strings"

	"tavolo/pkg/formats/doc"
)

// The tabs, as suffixes of the address of a department or a territory.
const (
	Overview  = ""
	People    = "/people"
	Decisions = "/decisions"
	Groups    = "/groups"
	Data      = "/data"
)

// Links builds the addresses of the pages about a department or a territory, which keep the filters.
type Links struct {
	// Workspace is empty for a territory. Place is then its code, or empty for the country.
	Workspace, Place string
	Query            url.Values
}

// With returns the links for other parameters, given as names and values. "" removes a parameter.
func (l Links) With(pairs ...string) Links {
	query := url.Values{}
	maps.Copy(query, l.Query)
	for i := 0; i < len(pairs); i += 2 {
		query.Del(pairs[i])
		if pairs[i+1] != "" {
			query.Set(pairs[i], pairs[i+1])
		}
	}
	return Links{l.Workspace, l.Place, query}
}

// Without returns the links without the named parameters.
func (l Links) Without(names ...string) Links {
	l = l.With()
	for _, name := range names {
		l.Query.Del(name)
	}
	return l
}

// InYear returns the links for a calendar year.
func (l Links) InYear(year int) Links {
	return l.With("from", doc.Itoa(year)+"-01-01", "to", doc.Itoa(year)+"-12-31", "period", "")
}

// InTerritory returns the links of a territory with the same filters.
func (l Links) InTerritory(place string) Links {
	return Links{Place: place, Query: l.Without("initiative", "ws").Query}
}

// InDepartment returns the links of a department with the same filters.
func (l Links) InDepartment(workspace string) Links {
	return Links{Workspace: workspace, Query: l.Without("ws").Query}
}

// At returns any path with the filters.
func (l Links) At(path string) string {
	return (&url.URL{Path: path, RawQuery: l.Query.Encode()}).String()
}

// Page returns the address of a tab, or of a page below one.
func (l Links) Page(tab string) string {
	if l.Workspace == "" {
		return l.At(strings.TrimSuffix("/territory/"+l.Place, "/") + tab)
	}
	return l.At("/w/" + l.Workspace + "/audit" + tab)
}

// ForFiles returns the links with the parameters that files and reports accept. They always have all matters.
func (l Links) ForFiles() Links {
	if l.Workspace == "" {
		l = l.With("place", cmp.Or(l.Place, "nation"), "departments", l.Query.Get("ws"))
	}
	return l.Without("matter", "period", "ws")
}

// Report returns the address of the printable report.
func (l Links) Report() string { return l.ForFiles().At(doc.WorkspaceAddress(l.Workspace, "/report")) }

// File returns the address of a download, such as "export/decisions.csv" or "report.docx".
func (l Links) File(name string, loc doc.Locale) string {
	if l.Workspace != "" {
		name = "workspaces/" + l.Workspace + "/" + name
	}
	return l.ForFiles().With("lang", string(loc)).At("/v1/" + name)
}
