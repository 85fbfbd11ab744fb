package report

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

const proposalsPage, proposalsPerPage = "/proposals", 50

var resultKeys = map[string]string{"passed": "page/first-result-passed", "failed": "page/first-result-failed"}

// showProposals lists the items that service users proposed.
func showProposals(s *tabs.Selection) error {
	r, err := loadReport(s, &apiv1.GetFactsRequest{WithSides: true})
	if err != nil {
		return err
	}

	own := slices.DeleteFunc(slices.Clone(r.headline().GetProposals()), func(p *apiv1.ProposalRow) bool { return !p.ByUser })
	own, pager := doc.OnPage(s.URL, own, proposalsPerPage)
	var items []string
	for _, proposal := range own {
		items = append(items, proposal.Item)
	}
	titles, err := loadItemTitles(s.Request, items)
	if err != nil {
		return err
	}

	table := r.Table("page/first-proposals-caption", "page/first-proposal", "page/first-group", "page/marks-outcome")
	for _, proposal := range own {
		group, _, _ := strings.Cut(proposal.Item, ":")
		title := cmp.Or(titles[proposal.Item], r.Say("page/group-text-gone"))
		table.AddRow(doc.Line{{Text: title, Href: addresses{s.Links}.items(proposal.Item)}}, doc.UserText(r.groupTitle(group)),
			r.Plain(cmp.Or(resultKeys[proposal.Result], "page/first-result-open")))
	}

	content := newSheet(r.Section("proposals", "page/first-proposals", append(allMattersNote(s), r.tableOrEmpty(table))...))
	content.Pager = pager
	page := s.Page(tabs.Overview, sheetTemplate, content)
	page.Name = r.Say("page/first-proposals")
	return s.ShowPage(http.StatusOK, page)
}

func loadItemTitles(r *site.Request, items []string) (map[string]string, error) {
	groupIDs := map[string]bool{}
	for _, id := range items {
		groupID, _, _ := strings.Cut(id, ":") // an item's id starts with its group's id
		groupIDs[groupID] = true
	}

	titlesByItemID := map[string]string{}
	for groupID := range groupIDs {
		group, err := rpc.GetInitiative.Call(r.Context(), r.API, site.InitiativeRequest(r.Workspace(), groupID))
		if err != nil {
			return nil, err
		}
		for _, item := range group.Items {
			titlesByItemID[item.Id] = item.Title
		}
	}

	return titlesByItemID, nil
}
