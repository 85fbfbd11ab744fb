package report

import (
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

var decisionsTemplate = tabs.NewTemplate(templates, "decisions.html")

type decisionsTab struct {
	Headline doc.Line
	// Words are posted to Action, so that they are in no address.
	Action, Words string
	Person        string
	// File is the address of the list as CSV.
	File     string
	Notices  []doc.Line
	Cautions doc.Collapsible
	Rows     []decisionRow
	Pager    *doc.Pager
}

// roleFilterKeys has the values of the parameter "role".
var roleFilterKeys = map[string]string{
	"decisive": "role/decisive", "consultative": "role/consultative", "none": "page/no-say", "other": "role/other",
	"counted": "page/only-counted", "left_out": "page/not-counted",
}

func showDecisions(s *tabs.Selection) error {
	request, err := readDecisionsRequest(s)
	if err != nil {
		return err
	}

	r, extent := newReport(s), s.URL.Query().Get(cautionsParameter)
	r.input.hasWholeLists = extent == allCases
	wanted, narrowsCautions := &apiv1.GetFactsRequest{}, s.Territory == nil && s.Matter != 0
	switch {
	case narrowsCautions:
		wanted.NamedCases, wanted.WithSides = math.MaxInt32, true
	case s.Territory == nil:
		wanted.NamedCases = uint32(r.input.maxCases())
	}
	if err := r.input.load(s.Context(), rpc.Queries{API: s.API}, wanted); err != nil {
		return err
	}
	if narrowsCautions && r.headline() != nil {
		r.keepCautionsOn(s.Matter)
	}
	if r.input.decisions, err = rpc.ListEvaluatedDecisions.Call(s.Context(), s.API, request); err != nil {
		return err
	}

	own := []string{"role", request.Role, "session", request.Session, "of", s.URL.Query().Get("of")}
	content := r.decisionsTab(request, s.Links.With(own...))
	content.Person = s.Caller().Account
	if s.Territory == nil {
		content.Cautions = r.cautionsFold(r.listCautions(cautionLinks{
			allCases: cautionsAddress(s.Links, allCases), mayAnswer: s.Administers(),
		}))
	} else {
		content.Cautions = r.territoryCautions()
		for i, evaluated := range r.input.decisions.Decisions {
			content.Rows[i].Where = r.departmentName(evaluated.Decision.Workspace)
		}
	}
	content.Cautions.Open = extent != ""
	if s.Matter != 0 {
		content.Cautions.Blocks = append(content.Cautions.Blocks, r.cautionsMatterNote())
	}

	return s.ShowPage(http.StatusOK, s.Page(tabs.Decisions, decisionsTemplate, content, own...))
}

func readDecisionsRequest(s *tabs.Selection) (*apiv1.ListEvaluatedDecisionsRequest, error) {
	request, query := decisionsRequest(s.Filter), s.URL.Query()
	page, _ := strconv.ParseUint(query.Get("page"), 10, 32)
	request.Matter, request.Page, request.OnlyRequests = s.Matter, uint32(page), query.Get("of") == "requests"
	if roleFilterKeys[query.Get("role")] != "" {
		request.Role = query.Get("role")
	}
	if s.Territory == nil {
		request.Session = query.Get("session")
	}
	if s.Method != http.MethodPost {
		return request, nil
	}

	form, err := s.ReadForm(site.SmallForm)
	request.Words = usertext.Line(form.Get("words"))
	return request, err
}

// decisionsTab leaves the cautions to its caller. here has the parameters of the list.
func (r report) decisionsTab(request *apiv1.ListEvaluatedDecisionsRequest, here tabs.Links) decisionsTab {
	list := r.input.decisions
	content := decisionsTab{Headline: r.decisionsHeadline(), Action: here.Page(tabs.Decisions), Words: request.Words}
	if list.Total > 0 && request.Words == "" {
		content.File = here.With("lang", string(r.Locale)).Page(decisionsFile)
	}
	if address, err := url.Parse(content.Action); err == nil {
		content.Pager = doc.NewPager(address, &apiv1.ListExtent{Number: list.Page, Pages: list.Pages})
	}

	if only := r.listFilters(request); len(only) > 0 {
		notice := r.Plain("page/first-only", "what", strings.Join(only, ", "))
		content.Notices = append(content.Notices, notice.Add(" ", r.Link("page/territory-all", r.input.links.Page(tabs.Decisions))))
	}
	if list.ReceivedLeftOut > 0 {
		content.Notices = append(content.Notices, r.Plain("page/received-decisions", "n", list.ReceivedLeftOut))
	}

	for _, evaluated := range list.Decisions {
		row := r.decisionRow(evaluated)
		if request.OnlyRequests {
			row.Progress = r.progress(evaluated)
		}
		content.Rows = append(content.Rows, row)
	}
	return content
}

func (r report) decisionsHeadline() doc.Line {
	list := r.input.decisions
	if list.Total == 0 {
		return r.Plain("page/list-none")
	}

	done := r.Say("page/list-none-done")
	if list.Done > 0 {
		done = r.Say("page/list-done", "n", list.Done)
	}
	if list.Waiting > 0 {
		done += ", " + r.Say("page/list-waiting", "n", list.Waiting)
	}
	return doc.Strong(r.Say("page/basis-decisions", "n", list.Total)).Add(": " + done + ".")
}

func (r report) listFilters(request *apiv1.ListEvaluatedDecisionsRequest) (only []string) {
	if request.OnlyRequests {
		only = append(only, r.Say("page/first-requests-caption"))
	}
	if request.Role != "" {
		only = append(only, r.Say(roleFilterKeys[request.Role]))
	}
	if request.Session != "" {
		only = append(only, r.Say("page/only-one-meeting"))
	}
	if request.Words != "" {
		only = append(only, r.quote(request.Words))
	}
	return only
}
