// Package tabs is the frame of the pages that evaluate a department or a territory: the title, one set of filters, the
// tabs, and the mark of a role.
package tabs

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// WholeRecord is the value of the parameter "period" with which a reader asks for all years. Its other values are years.
const WholeRecord = "all"

// Selection is a request for a tab, with what its address selects.
type Selection struct {
	*site.Request
	Links Links
	// Filter has the period, the view of service users and all filters but the matter.
	Filter *apiv1.ListRoleLedgerRequest
	// Matter is unspecified for all matters.
	Matter eventv1.Matter
	// Either Department or Territory is set.
	Department *apiv1.WorkspaceView
	Territory  *files.Territory
	// Years has the years with decisions, whatever the period, the latest first.
	Years []int
}

// Handle returns the handler of a tab. The route has the wildcard {workspace} for a department, {list} and {code} for
// a part of the country, and none for the country. A reader who must sign in first returns to the same figures.
func Handle(show func(*Selection) error) site.Handler {
	return func(r *site.Request) error {
		if !r.Caller().Authenticated() {
			return r.Redirect("/enter?" + url.Values{"back": {r.URL.RequestURI()}}.Encode())
		}

		s, err := Load(r)
		if code := decider.CodeOf(err); r.Workspace() == "" && (code == "gateway/not-found" || code == "gateway/not-permitted") {
			return r.Show(http.StatusOK, s.withoutDepartments())
		}
		if err != nil {
			return err
		}
		return show(s)
	}
}

// Load reads what the address of a request selects. It refuses a caller who may not read that.
func Load(r *site.Request) (*Selection, error) {
	s := &Selection{Request: r}
	return s, s.load()
}

func (s *Selection) load() (err error) {
	if s.Links, err = readLinks(s.Request); err != nil {
		return err
	}
	if code := s.Links.Query.Get("matter"); code != "" {
		if s.Matter = MatterByCode(code); s.Matter == eventv1.Matter_MATTER_UNSPECIFIED {
			return decider.Refuse("gateway/bad-parameter", "parameter", "matter")
		}
	}
	if err := s.parseFilter(); err != nil {
		return err
	}

	// The years come first, because only their query waits for the views.
	if err := s.loadYears(); err != nil || s.Territory != nil {
		return err
	}
	s.Department, err = site.LoadDepartment(s.Request)
	return err
}

// readLinks ignores the parameters that are no filters.
func readLinks(r *site.Request) (Links, error) {
	given := r.URL.Query()
	if given.Has("as_of") || given.Has("known_at") { // to ignore them would show today's figures as those of another day
		return Links{}, decider.Refuse("gateway/unknown-parameter", "known", "asOf, knownAt")
	}

	links := Links{Workspace: r.Workspace(), Query: files.WithOnlyFilters(r.Request).URL.Query()}
	links = links.With("matter", given.Get("matter"))
	if links.Workspace == "" {
		links = links.With("ws", strings.Join(given["ws"], ","), "initiative", "")
		links.Place = strings.Trim(r.PathValue("list")+"/"+r.PathValue("code"), "/")
	}

	switch period := given.Get("period"); period {
	case "":
		return links, nil
	case WholeRecord:
		return links.With("period", period, "from", "", "to", ""), nil
	default:
		year, err := time.Parse("2006", period)
		if err != nil {
			return links, decider.Refuse("gateway/bad-parameter", "parameter", "period")
		}
		return links.InYear(year.Year()), nil
	}
}

func (s *Selection) parseFilter() (err error) {
	if s.Workspace() == "" {
		s.Filter, s.Territory, err = s.Files.ParseTerritoryRequest(s.FileRequest())
	} else {
		s.Filter, err = files.ParseExportRequest(s.FileRequest())
	}
	return err
}

// FileRequest returns the request as a download with the same filters would get it.
func (s *Selection) FileRequest() *http.Request {
	request := s.Clone(s.Context())
	request.URL.RawQuery = s.Links.ForFiles().Query.Encode()
	return request
}

func (s *Selection) loadYears() error {
	list, err := rpc.ListYears.Call(s.Context(), s.API, &apiv1.ListYearsRequest{
		Workspace: s.Workspace(), Initiative: s.Filter.Initiative, Period: proto.CloneOf(s.Filter.Period),
	})
	for _, year := range list.GetYears() {
		s.Years = append(s.Years, int(year))
	}
	return err
}

// Matters returns the selected matter, or all three.
func (s *Selection) Matters() []eventv1.Matter {
	if s.Matter == eventv1.Matter_MATTER_UNSPECIFIED {
		return decision.Matters()
	}
	return []eventv1.Matter{s.Matter}
}

// Name returns the name of the department or the territory.
func (s *Selection) Name() string {
	if s.Territory != nil {
		name := s.Territory.DisplayName()
		return s.Locale().InLanguage(name.It, name.En)
	}
	return export.DepartmentName(s.Department)
}

func (s *Selection) withoutDepartments() doc.Document {
	loc := s.Locale()
	page := doc.Document{Title: loc.Plain("page/region-title"), Blocks: []doc.Block{loc.Empty("page/region-nowhere")}}
	if place, isKnown := files.TerritoryByCode(s.Links.Place); isKnown {
		page.Title = doc.Plain(loc.InLanguage(place.It, place.En))
	}
	if s.Caller().ManagesReceivedFiles() {
		page.Add(doc.Block{Link: new(loc.Link("page/received", "/received"))})
	}
	return page
}

// MatterCode returns a matter as addresses spell it, or "" if it is unspecified.
func MatterCode(matter eventv1.Matter) string {
	_, code := catalogue.EnumCode(matter)
	return code
}

// MatterByCode is the reverse of MatterCode.
func MatterByCode(code string) eventv1.Matter {
	for _, matter := range decision.Matters() {
		if MatterCode(matter) == code {
			return matter
		}
	}
	return eventv1.Matter_MATTER_UNSPECIFIED
}
