package privacy

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// expectDownloadsFitTheirReaders fetches every file of the routing table as people who may read all names on their
// screens. A page that answers with a file counts too. The table says in which place each is read, so a new download
// fails here if it has a name and states no readers.
func (r *namingRecord) expectDownloadsFitTheirReaders(parameters map[string][]string) {
	everyone := AnyWordOf(append(slices.Clone(typedNames), refusing, newName)...)
	hiddenIn := map[audience.Place]Pattern{
		audience.Outside: everyone, audience.ReportData: everyone,
		audience.Minutes:     AnyWordOf(refusing, former, erased, erasedTwin),
		audience.MinutesFile: AnyWordOf(erased, erasedTwin), audience.OwnData: AnyWordOf(erased, erasedTwin),
	}

	// A meeting's calendar shares its route with a query, and so is in no table.
	calendar := site.Route{Path: "/v1/workspaces/{workspace}/sessions/{session}.ics", Kind: site.FileRoute, Readers: audience.Minutes}
	routes := slices.Concat(pages.Routes(true), gateway.FileRoutes(new(files.Files)))
	routes = append(slices.DeleteFunc(routes, func(route site.Route) bool { return route.Get == nil }), calendar)

	for _, reader := range []string{"member", "facilitator", "administrator"} {
		byPlace := map[audience.Place]map[string]string{}
		for place := range hiddenIn {
			byPlace[place] = map[string]string{}
		}

		for _, route := range routes {
			place := cmp.Or(route.Readers, audience.Outside)
			if hiddenIn[place] == nil {
				r.T.Fatalf("%s is read in the place %q, want one that this test knows", route.Path, place)
			}
			for _, path := range PathsFor(route.Path, parameters) {
				response, data := MustSend(r.T, r.group.readers[reader], http.MethodGet, r.URL+path, "", "Accept-Language", "en")
				if route.Kind == site.FileRoute || strings.HasPrefix(response.Header.Get("Content-Disposition"), "attachment") {
					byPlace[place][path] = plainText.Replace(Unzip(r.T, data))
				}
			}
		}

		for place, downloads := range byPlace {
			ExpectHidden(r.T, "a file for the place "+string(place)+" of the "+reader, downloads, hiddenIn[place])
		}
		for _, extension := range []string{"docx", "odt"} {
			path := "/v1/workspaces/" + exchangeWorkspace + "/jointdocuments/" + jointDocument + "/text." + extension
			ExpectTexts(r.T, path, byPlace[audience.Outside][path], passageOutside)
		}
	}
}
