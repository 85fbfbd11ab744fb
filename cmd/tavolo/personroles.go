package main

import (
	"context"
	"slices"
	"strconv"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/printer"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// A short id can stand for another person in each group.
func (c *rolesCmd) summarisePerson(ctx context.Context, t *terminal.Terminal) error {
	if c.Session != "" || c.Decision != "" {
		return terminal.Refuse("cli/roles-person-by-period")
	}

	var found []*apiv1.ListPersonRolesResponse
	err := c.withClient(ctx, t, func(client apiclient.Client) error {
		workspaces, err := c.workspaceIDs(ctx, client)
		if err != nil {
			return err
		}

		for _, workspace := range workspaces {
			list, err := client.ListPersonRoles(ctx, &apiv1.ListPersonRolesRequest{
				Workspace: workspace, Initiative: c.Initiative, Period: c.period(""),
			})
			if err != nil {
				return err
			}

			list.People = slices.DeleteFunc(list.People, func(p *apiv1.PersonRoles) bool {
				return p.Who != c.Who && p.Participant != c.Who && "persona "+strconv.Itoa(int(p.Number)) != c.Who
			})
			if len(list.People) > 0 {
				found = append(found, list)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	if len(found) == 0 {
		return terminal.Refuse("cli/roles-person-unknown", "who", strconv.Quote(c.Who))
	}
	return printer.PersonRoles(t.Out, c.Format, found)
}

func (c *rolesCmd) printPeople(ctx context.Context, t *terminal.Terminal) error {
	if c.Summary || c.Session != "" || c.Decision != "" || c.Who != "" && !evidence.IsUserGroup(c.Who) {
		return terminal.Refuse("cli/roles-people-by-period")
	}

	var tables []*apiv1.PeopleTable
	overviews := map[string]*apiv1.ListHeadlinesResponse{}
	err := c.withClient(ctx, t, func(client apiclient.Client) error {
		workspaces, err := c.workspaceIDs(ctx, client)
		if err != nil {
			return err
		}

		for _, workspace := range workspaces {
			table, err := client.GetPeopleTable(ctx, &apiv1.GetPeopleTableRequest{
				Workspace: workspace, Initiative: c.Initiative, Period: c.period(c.Who),
			})
			if err != nil {
				return err
			}
			tables = append(tables, table)
			if !c.isText() {
				continue
			}

			overviews[workspace], err = client.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
				Workspace: workspace, Initiative: c.Initiative, Period: c.period(c.Who), WithAttendance: true,
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return printer.People(t.Out, c.Format, tables, overviews)
}

func (c *rolesCmd) workspaceIDs(ctx context.Context, client apiclient.Client) (ids []string, err error) {
	if c.Workspace != "" {
		return []string{c.Workspace}, nil
	}

	list, err := client.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
		Period: &apiv1.EvidencePeriod{KnownAt: c.KnownAt.timestamp(), CaughtUp: true},
	})
	for _, department := range list.GetRows() {
		ids = append(ids, department.Key)
	}
	return ids, err
}

func (c *rolesCmd) period(users string) *apiv1.EvidencePeriod {
	filter := c.request()
	return &apiv1.EvidencePeriod{
		Who: users, From: filter.From, To: filter.To, AsOf: filter.AsOf, KnownAt: filter.KnownAt, CaughtUp: true,
	}
}
