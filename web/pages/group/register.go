package group

import (
	"cmp"
	"io"
	"net/url"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// decisionsTab is the template data of the decisions tab, a searchable list of all decisions of a group.
type decisionsTab struct {
	// FormAction is the URL that the search form posts to. CountText says how many decisions match.
	FormAction, SearchWords, CountText string
	Years, Labels                      []forms.Option
	// ClearFilters is the link to the unfiltered list. Its Href is "" if no filter is set.
	ClearFilters link
	Rows         []decisionsTabRow
	Pager        *doc.Pager
	Links        []link
	Answers      link
	// RoleHeading says whose role the rows have.
	RoleHeading string
}

// decisionsTabRow is a decision in the list, with the role of service users or, for a member, of the group.
type decisionsTabRow struct {
	doc.Row
	Role doc.Line // nil if no role was determined
}

var decisionsTabTemplate = doc.NewTemplate(templates, "section.html", "register.html")

func (p decisionsTab) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, decisionsTabTemplate, doc.Head{Title: frame.Lang.Say("page/register-title")}, p)
}

func (req groupRequest) loadDecisions(request *apiv1.ListGroupDecisionsRequest) (*apiv1.ListGroupDecisionsResponse, error) {
	request.Workspace, request.Initiative = req.Workspace, req.groupID
	return rpc.ListGroupDecisions.Call(req.http.Context(), req.http.API, request)
}

func buildDecisionsTab(req groupRequest) (doc.Page, error) {
	request := &apiv1.ListGroupDecisionsRequest{
		Page: req.requestedPage(), Words: decryptSearchWords(req.http),
		Label: req.http.URL.Query().Get("label"),
	}
	list, err := req.loadDecisions(request)
	if err != nil {
		return nil, err
	}

	page := req.newDecisionsTab(req.http.URL, request, list)
	if request.Words != "" {
		searchURL := req.address("/search") + encryptedSearchQuery(req.http)
		widerSearchLink := link{Text: req.Say("page/register-elsewhere"), Href: searchURL, Icon: "search"}
		page.Links = append([]link{widerSearchLink}, page.Links...)
	}

	return page, nil
}

func (s pageState) newDecisionsTab(
	pageURL *url.URL, request *apiv1.ListGroupDecisionsRequest, list *apiv1.ListGroupDecisionsResponse,
) decisionsTab {
	total := list.Extent.GetTotal()
	page := decisionsTab{
		FormAction: s.address("/decisions"), SearchWords: request.Words, CountText: s.Say("page/register-n", "n", total),
		Years: yearOptions(pageURL, list.Extent), Pager: doc.NewPager(pageURL, list.Extent),
		Links:   []link{s.pageLink("page/unlogged", "/unlogged"), s.pageLink("page/role-of-group", "/roles")},
		Answers: s.pageLink("page/board-link", "/answers"), RoleHeading: s.Say("page/role-of-group"),
	}
	if s.Facilitates || s.isEvaluator {
		page.RoleHeading = s.Say("page/role-of-users")
	}
	if s.isEvaluator {
		page.Links = append(page.Links, s.pageLink("page/visit-title", "/visit"))
	} else {
		page.Links = append(page.Links, s.pageLink("page/group-open-tasks", "/tasks"))
	}
	if year := request.Page.GetYear(); year != 0 {
		page.Answers.Href += "?year=" + doc.Itoa(year)
	}
	if page.Years == nil && total > 0 { // all decisions are from one year, but this tab always shows the year filter
		onlyYear := doc.Itoa(list.Extent.GetLastYear())
		page.Years = []forms.Option{{Value: onlyYear, Text: onlyYear}}
	}

	if request.Words != "" {
		page.CountText = s.Say("page/register-n-with", "n", total, "words", request.Words)
	}
	if request.Words != "" || request.Label != "" || request.Page.GetYear() != 0 {
		page.ClearFilters = s.pageLink("page/group-all-decisions", "/decisions")
	}

	for _, label := range outcometext.FilterLabels(list.Labels, request.Label) {
		page.Labels = append(page.Labels, forms.Option{
			Value: string(label), Text: outcometext.LabelOnPage(string(s.Locale), label), Chosen: string(label) == request.Label,
		})
	}

	for _, entry := range list.Decisions {
		row := decisionsTabRow{Row: s.decisionRow(entry)}
		if cmp.Or(entry.UsersRole, entry.GroupRole) != "" {
			row.Role = s.RoleOnPage(doc.ListedMark(entry))
		} else if summary := entry.Decision.Summary; decision.Kind(summary.GetKind()) == decision.KindMemberRequest ||
			decision.Label(summary.GetLabel()) == decision.LabelReplaced {
			row.Role = doc.Plain("–") // neither will get one
		}
		page.Rows = append(page.Rows, row)
	}

	return page
}

func (s pageState) decisionRow(entry *apiv1.GroupDecision) doc.Row {
	summary := entry.Decision
	row := doc.Row{
		Title: s.displayTitle(feedv1.Wording(summary)), Href: doc.DecisionAddress(s.Workspace, summary.Id),
		Status: s.StatusOf(summary), Note: s.ShortDate(entry.At),
	}

	if summary.Contested {
		row.Warning = &doc.Status{Text: s.Say("page/register-contested"), Tone: "stop", Icon: "warn"}
	}

	if len(summary.Winners) > 0 {
		row.Lines = []string{s.Say("page/chosen") + " " + s.List(apiv1.Titles(summary.Winners, summary.WinnerTitles))}
	} else if len(summary.Tied) > 0 {
		row.Lines = []string{s.Say("page/level") + " " + s.List(apiv1.Titles(summary.Tied, summary.TiedTitles))}
	}
	if kind := decision.Kind(summary.Summary.GetKind()); kind != decision.KindDecision {
		if words := outcometext.InList(string(s.Locale), summary.Summary); words.Whose+words.Course != "" {
			row.Lines = append(row.Lines, strings.TrimSpace(words.Whose+" "+words.Course))
		}
	}

	return row
}
