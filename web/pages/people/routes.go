// Package people shows each service user's role: a department's tab People, and one person's year, which a member also
// reads about herself (docs/rules/roles.md, "The table of people").
package people

import (
	"net/http"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

// Routes lists the pages of this package. Package membership serves a member's own year.
var Routes = []site.Route{
	{Path: "/w/{workspace}/audit/people", Get: tabs.Handle(showTab)},
	{Path: "/w/{workspace}/audit/people/{initiative}/{number}", Get: tabs.Handle(showPerson)},
}

func loadTable(s *tabs.Selection, initiative string) (*apiv1.PeopleTable, error) {
	return rpc.GetPeopleTable.Call(s.Context(), s.API, &apiv1.GetPeopleTableRequest{
		Workspace: s.Workspace(), Period: s.Filter.Period, Initiative: initiative, Matter: s.Matter,
		Scope: s.Filter.Scope, Area: s.Filter.Area, Stage: s.Filter.Stage, Kind: s.Filter.Kind,
	})
}

func showTab(s *tabs.Selection) error {
	table, err := loadTable(s, s.Filter.Initiative)
	if err != nil {
		return err
	}

	return s.ShowTab(tabs.People, tabTemplate, newWriter(s.Locale()).tab(table, s.Matters(), s.Links))
}

// A number that is refused, unknown or no service user's gets the same page.
func showPerson(s *tabs.Selection) error {
	table, err := loadTable(s, s.PathValue("initiative"))
	if err != nil {
		return err
	}

	var contradictions tabs.Contradictions
	if len(table.Groups) > 0 {
		if contradictions, err = s.LoadContradictions(s.PathValue("initiative")); err != nil {
			return err
		}
	}

	writer := newWriter(s.Locale())
	writer.isDenied = contradictions.IsDenied
	status, page := http.StatusNotFound, Year{Title: s.Say("page/marks-no-one"), Lead: s.Say("page/marks-no-one-why")}
	for _, group := range table.Groups {
		for _, person := range group.Table.People {
			if doc.Itoa(person.Number) == s.PathValue("number") {
				status, page = http.StatusOK, writer.personYear(group.Table, person, s.Links)
			}
		}
	}

	page.Period, page.Notices, page.crumbs = new(s.PeriodForm()), s.Page(tabs.People, nil, nil).Notices, s.CrumbsTo(tabs.People)
	page.Notices = append(page.Notices, contradictions.Warnings...)
	return s.Show(status, page)
}
