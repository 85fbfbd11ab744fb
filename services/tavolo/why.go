package main

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/printer"
	"tavolo/services/tavolo/internal/terminal"
)

// whyCmd explains why a person or a group had a role in a decision.
type whyCmd struct {
	Decision string `arg:""`
	Who      string `arg:""`
	sourceFlags
	Workspace string
	AsOf      *moment `help:"help/shared/as-of"`
	KnownAt   *moment `help:"help/shared/known-at"`
	Format    string  `help:"help/shared/format" enum:"table,json" default:"table"`
}

func (c *whyCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	var decision *apiv1.DecisionRoles
	var why *apiv1.WhyResponse
	err := c.withRecord(ctx, t, func(record apiclient.Record) (err error) {
		if decision, err = c.findDecision(ctx, record); err != nil {
			return err
		}

		why, err = record.Why(ctx, &apiv1.WhyRequest{
			Workspace: decision.Workspace, Decision: printer.DecisionID(decision), Who: c.Who,
			AsOf: c.AsOf.timestamp(), KnownAt: c.KnownAt.timestamp(),
		})
		return err
	})
	if err != nil {
		return err
	}

	if c.Format == "json" {
		return printer.WhyJSON(t.Out, why)
	}
	return printer.Why(t.Out, printer.DecisionID(decision), why)
}

// findDecision finds the decision by its full id, or by the last part of it if that is unique.
func (c *whyCmd) findDecision(ctx context.Context, record apiclient.Record) (*apiv1.DecisionRoles, error) {
	request := &apiv1.ListRolesRequest{Workspace: c.Workspace, Who: evidence.Strict, CaughtUp: true}
	isFullID := strings.Count(c.Decision, ":") == 2
	if isFullID {
		request.Decision = c.Decision
	}

	list, err := record.ListRoles(ctx, request)
	if err != nil {
		return nil, err
	}

	matches := slices.DeleteFunc(list.Decisions, func(d *apiv1.DecisionRoles) bool { return !isFullID && d.Id != c.Decision })
	switch len(matches) {
	case 0:
		return nil, terminal.Refuse("cli/why-decision-unknown", "id", strconv.Quote(c.Decision))
	case 1:
		return matches[0], nil
	}

	var ids []string
	for _, decision := range matches {
		ids = append(ids, printer.DecisionID(decision))
	}
	slices.Sort(ids)

	return nil, terminal.Refuse("cli/why-decision-ambiguous",
		"id", strconv.Quote(c.Decision), "ids", strings.Join(slices.Compact(ids), ", "))
}
