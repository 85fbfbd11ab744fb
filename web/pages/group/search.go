package group

import (
	"io"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

const (
	resultsPerPage, maxResultPages = 20, 10
	// maxSearchedGroups is the maximum number of groups that one search covers. An evaluator may have access to a
	// thousand groups, so the page lists the remaining groups with links to search each of them.
	maxSearchedGroups = 20
)

// searchPage is the template data of the search form and its results.
type searchPage struct {
	Words, Hint string
	Sections    []section
}

var searchTemplate = doc.NewTemplate(templates, "section.html", "search.html")

func (p searchPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, searchTemplate, doc.Head{Title: frame.Lang.Say("page/frame-search")}, p)
}

// searchedGroup is a group that a search covers.
type searchedGroup struct {
	pageState
	title      string // labels the group's results; "" if this is the only group searched
	department string
}

// searchResult is a search hit together with the group in which it was found.
type searchResult struct {
	*apiv1.SearchResult
	group searchedGroup
}

func showSearch(r *site.Request) error {
	groups, err := groupsToSearch(r)
	if err != nil {
		return err
	}

	page := searchPage{Words: decryptSearchWords(r), Hint: r.Say("page/search-what")}
	if page.Words == "" {
		return r.Show(http.StatusOK, page)
	}

	searched := groups[:min(len(groups), maxSearchedGroups)]
	results, err := search(r, searched, page.Words)
	if err != nil {
		return err
	}

	encryptedQuery := encryptedSearchQuery(r)
	if isSingleGroup := r.PathValue("initiative") != ""; isSingleGroup {
		results.Links = append(results.Links, link{Text: r.Say("page/search-everywhere"), Href: "/search" + encryptedQuery})
	}
	page.Hint, page.Sections = "", []section{results}

	// Each group beyond the limit gets a link that repeats the search in that group.
	if remaining := groups[len(searched):]; len(remaining) > 0 {
		page.Sections = append(page.Sections, section{
			Title: r.Say("page/search-others"),
			Rows: mapRows(remaining, func(group searchedGroup) doc.Row {
				return doc.Row{Title: group.title, Note: group.department, Href: group.address("/search") + encryptedQuery}
			}),
		})
	}

	return r.Show(http.StatusOK, page)
}

func groupsToSearch(r *site.Request) ([]searchedGroup, error) {
	newPageState := func(workspace, initiative string) pageState {
		return pageState{Locale: r.Locale(), Workspace: workspace, groupID: initiative}
	}
	if groupID := r.PathValue("initiative"); groupID != "" {
		permissionErr := r.API.Permit(r.Context(), &apiv1.SearchGroupRequest{Workspace: r.Workspace(), Initiative: groupID})
		return []searchedGroup{{pageState: newPageState(r.Workspace(), groupID)}}, permissionErr
	}

	list, err := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if r.Caller().Account != "" && isForbidden(r, err) { // the user belongs to no group, so there is nothing to search
		return nil, nil
	}

	var memberGroups, otherGroups []searchedGroup
	for _, department := range list.GetWorkspaces() {
		for _, initiative := range department.Initiatives {
			group := searchedGroup{pageState: newPageState(department.Id, initiative.Id)}
			group.title = group.displayTitle(initiative.Title)
			group.department = usertext.Isolate(export.DepartmentName(department))
			if r.Caller().MembershipIn(access.InitiativeRef{Workspace: department.Id, Initiative: initiative.Id}) != nil {
				memberGroups = append(memberGroups, group)
			} else {
				otherGroups = append(otherGroups, group)
			}
		}
	}

	groups := append(memberGroups, otherGroups...)
	if len(groups) == 1 {
		groups[0].title = ""
	}

	return groups, err
}

func search(r *site.Request, groups []searchedGroup, words string) (section, error) {
	pageNumber := min(max(1, parseNumber(r.URL.Query().Get("page"))), maxResultPages)
	pageEnd := int(pageNumber) * resultsPerPage
	pageStart := pageEnd - resultsPerPage

	// All hits up to this page could come from one group, so each group is asked for up to pageEnd hits.
	var results []searchResult
	hasMore := false
	for _, group := range groups {
		response, err := rpc.SearchGroup.Call(r.Context(), r.API, &apiv1.SearchGroupRequest{
			Workspace: group.Workspace, Initiative: group.groupID, Words: words, Most: uint32(pageEnd),
		})
		if err != nil {
			return section{}, err
		}

		hasMore = hasMore || response.More
		for _, hit := range response.Results {
			results = append(results, searchResult{SearchResult: hit, group: group})
		}
	}
	slices.SortStableFunc(results, func(a, b searchResult) int { return b.At.AsTime().Compare(a.At.AsTime()) })

	hasMore = hasMore || len(results) > pageEnd
	onPage := results[min(pageStart, len(results)):min(pageEnd, len(results))]
	resultsSection := section{
		Title: r.Say("page/search-results", "words", words), Empty: r.Say("page/search-nothing"),
		Rows: mapRows(onPage, searchResult.row),
	}
	if hasMore && pageNumber == maxResultPages {
		resultsSection.Rows = append(resultsSection.Rows, doc.Row{Title: r.Say("page/search-too-many")})
	} else if hasMore {
		resultsSection.Links = append(resultsSection.Links,
			link{Text: r.Say("page/search-older"), Href: doc.PageAddress(r.URL, pageNumber+1)})
	}

	return resultsSection, nil
}

// resultKindKeys maps the kind of a search hit to the catalogue key of its label.
var resultKindKeys = map[string]string{
	"decision": "page/decision", "item": "page/search-item", "minutes": "page/minutes", "task": "page/search-task",
	"jointdocument": "page/search-text", "attachment": "page/search-attachment",
}

func (r searchResult) row() doc.Row {
	group, kindKey := r.group, resultKindKeys[r.Kind]
	if kind := decision.Kind(r.Summary.GetKind()); kind == decision.KindRequest || kind == decision.KindMemberRequest {
		kindKey = "page/search-request"
	}

	row := doc.Row{
		Title: group.displayTitle(r.Title), Href: r.address(), Status: group.Outcome(r.Summary),
		Note: group.Say(kindKey) + " · " + group.ShortDate(r.At),
	}
	if r.Excerpt != "" {
		row.Lines = append(row.Lines, usertext.Isolate(r.Excerpt))
	}
	if r.Kind == "minutes" {
		row.Title = group.meetingTitle(r.Title)
	}
	if group.title != "" {
		row.Note += " · " + group.title
	}

	return row
}

func (r searchResult) address() string {
	switch r.Kind {
	case "decision":
		return doc.DecisionAddress(r.group.Workspace, r.Id)
	case "item":
		return r.group.address("/items") + "?" + url.Values{"item": {r.Id}}.Encode()
	case "minutes":
		return doc.SessionAddress(r.group.Workspace, r.Id) + "/minutes"
	case "attachment":
		return doc.SessionAddress(r.group.Workspace, r.Id) + "/minutes/annex"
	case "task":
		return r.group.address("/tasks/" + r.Id)
	default:
		return "/w/" + r.group.Workspace + "/t/" + r.Id
	}
}
