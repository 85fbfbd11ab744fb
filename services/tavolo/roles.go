package main

import (
	"context"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/printer"
	"tavolo/services/tavolo/internal/terminal"
)

// rolesCmd lists who had which role in every recorded decision.
type rolesCmd struct {
	sourceFlags
	Workspace  string
	Initiative string `help:"help/shared/initiative"`
	Session    string
	Decision   string
	Who        string
	From       *moment
	To         *moment
	AsOf       *moment `help:"help/shared/as-of"`
	KnownAt    *moment `help:"help/shared/known-at"`
	Summary    bool
	Format     string `help:"help/shared/roles-format" enum:"table,json,csv" default:"table"`
}

// italy is the time zone of the departments, and of the days in --from and --to.
var italy = func() *time.Location {
	zone, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("tavolo: " + err.Error()) // the program contains the time zones
	}
	return zone
}()

func (c *rolesCmd) request() *apiv1.ListRolesRequest {
	return &apiv1.ListRolesRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Session: c.Session, Decision: c.Decision, Who: c.Who,
		From: c.From.start(italy), To: c.To.end(italy), AsOf: c.AsOf.timestamp(), KnownAt: c.KnownAt.timestamp(),
		CaughtUp:    true,
		ForResearch: c.Format == "csv", // a table for analysis in another program
	}
}

func (c *rolesCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	var summary *apiv1.SummariseRolesResponse
	var roles *apiv1.ListRolesResponse
	err := c.withRecord(ctx, t, func(record apiclient.Record) (err error) {
		if c.Summary {
			summary, err = record.SummariseRoles(ctx, &apiv1.SummariseRolesRequest{Decisions: c.request()})
		} else {
			roles, err = record.ListRoles(ctx, c.request())
		}
		return err
	})
	if err != nil {
		return err
	}

	if c.Summary {
		return printer.RoleSummary(t.Out, c.Format, summary)
	}
	if c.KnownAt == nil && c.Format != "table" {
		// The default is the current time, which would differ each time a program compares two outputs.
		roles.KnownAt = nil
	}

	return printer.Roles(t.Out, c.Format, roles)
}
