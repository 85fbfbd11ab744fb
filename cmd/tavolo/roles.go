package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/printer"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// rolesCmd implements `tavolo roles`, which lists who had which role (none, consultative or decisive) in each recorded
// decision.
type rolesCmd struct {
	sourceFlags
	Workspace  string
	Initiative string `help:"help/shared/initiative"`
	Session    string
	Decision   string
	// Who limits the output to one participant, given by short id, or to a stakeholder group such as users:strict.
	Who     string
	From    *dateOrTime
	To      *dateOrTime
	AsOf    *dateOrTime `help:"help/shared/as-of"`
	KnownAt *dateOrTime `help:"help/shared/known-at"`
	Summary bool
	People  bool
	rolesFormatFlag
}

func (c *rolesCmd) request() *apiv1.ListRolesRequest {
	return &apiv1.ListRolesRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Session: c.Session, Decision: c.Decision, Who: c.Who,
		From: c.From.start(), To: c.To.end(),
		AsOf: c.AsOf.timestamp(), KnownAt: c.KnownAt.timestamp(),
		CaughtUp:    true,
		ForResearch: c.Format == "csv", // omits participants who did not consent to research
	}
}

func (c *rolesCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	c.chooseFormat(t)
	if c.People {
		return c.printPeople(ctx, t)
	}
	if c.Summary && c.Who != "" && !role.IsGroup(c.Who) {
		return c.summarisePerson(ctx, t)
	}
	if c.Summary {
		return c.summarise(ctx, t)
	}

	var output rolesOutput
	err := c.withClient(ctx, t, func(client apiclient.Client) error {
		roles, err := client.ListRoles(ctx, c.request())
		if err != nil {
			return err
		}

		if c.KnownAt == nil && !c.isText() {
			// Without --known-at, the response has the current time in KnownAt. Omit it, so that two runs produce
			// identical JSON or CSV.
			roles.KnownAt = nil
		}
		output, err = c.newOutput(ctx, client, roles)
		return err
	})
	if err != nil {
		return err
	}

	return c.print(t, output, terminal.Text("cli/roles-hint"))
}

// summarise prints how often service users had each role in the selected decisions. As text it also prints each
// department's three rows by matter, with its cautions, unless a single session or decision is selected.
func (c *rolesCmd) summarise(ctx context.Context, t *terminal.Terminal) error {
	request := c.request()
	userGroup := cmp.Or(c.Who, evidence.Strict)
	if !evidence.IsUserGroup(userGroup) {
		return terminal.Refuse("cli/roles-summary-not-users", "who", strconv.Quote(userGroup))
	}
	showsDepartments := c.isText() && c.Session == "" && c.Decision == ""

	var summary *apiv1.SummariseRolesResponse
	var departmentResults *apiv1.ListHeadlinesResponse
	err := c.withClient(ctx, t, func(client apiclient.Client) (err error) {
		summary, err = client.SummariseRoles(ctx, &apiv1.SummariseRolesRequest{Decisions: request})
		if err != nil || !showsDepartments {
			return err
		}

		departmentResults, err = client.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
			Workspace: c.Workspace, Initiative: c.Initiative,
			Period: &apiv1.EvidencePeriod{
				Who: userGroup, From: request.From, To: request.To, AsOf: request.AsOf, KnownAt: request.KnownAt,
			},
		})
		return err
	})
	if err != nil {
		return err
	}

	if c.Who != "" && c.isText() { // keep only the requested group; the other group would show as zero
		isOtherGroup := func(row *apiv1.RoleSummary) bool { return row.Who != userGroup }
		summary.Summaries = slices.DeleteFunc(summary.Summaries, isOtherGroup)
	}
	if err := printer.RoleSummary(t.Out, c.Format, summary); err != nil {
		return err
	}
	if err := printer.MatterRows(t.Out, c.Format, userGroup, departmentResults); err != nil {
		return err
	}
	if len(departmentResults.GetHeadlines()) > 0 {
		printer.PrintDepartmentSummaries(t.Out, userGroup, departmentResults.Headlines)
	}

	return nil
}

// whyCmd implements `tavolo why`, which explains why a person or a group had a role in a decision.
type whyCmd struct {
	Decision string `arg:""`
	Who      string `arg:""` // a person's short id, or a stakeholder group such as users:strict
	sourceFlags
	Workspace string
	AsOf      *dateOrTime `help:"help/shared/as-of"`
	KnownAt   *dateOrTime `help:"help/shared/known-at"`
	Format    string      `help:"help/shared/format" enum:"table,json" default:"table"`
}

func (c *whyCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	var decision *apiv1.DecisionRoles
	var explanation *apiv1.WhyResponse
	err := c.withClient(ctx, t, func(client apiclient.Client) (err error) {
		if decision, err = c.findDecision(ctx, client); err != nil {
			return err
		}

		explanation, err = client.Why(ctx, &apiv1.WhyRequest{
			Workspace: decision.Workspace, Decision: printer.DecisionID(decision), Who: c.Who,
			AsOf: c.AsOf.timestamp(), KnownAt: c.KnownAt.timestamp(),
		})
		return err
	})
	if err != nil {
		return err
	}

	if c.Format == "json" {
		return printer.WhyJSON(t.Out, explanation)
	}
	return printer.Why(t.Out, printer.DecisionID(decision), explanation)
}

func (c *whyCmd) findDecision(ctx context.Context, client apiclient.Client) (*apiv1.DecisionRoles, error) {
	// Ask for the roles of only one group, because just the ids are needed. CaughtUp waits for up-to-date read models.
	request := &apiv1.ListRolesRequest{Workspace: c.Workspace, Who: evidence.Strict, CaughtUp: true}
	isFullID := strings.Count(c.Decision, ":") == 2
	if isFullID {
		request.Decision = c.Decision
	}

	list, err := client.ListRoles(ctx, request)
	if err != nil {
		return nil, err
	}

	matches := list.Decisions
	if !isFullID {
		matches = slices.DeleteFunc(matches, func(decision *apiv1.DecisionRoles) bool { return decision.Id != c.Decision })
	}
	switch len(matches) {
	case 0:
		return nil, terminal.Refuse("cli/why-decision-unknown", "id", strconv.Quote(c.Decision))
	case 1:
		return matches[0], nil
	}

	var fullIDs []string
	for _, decision := range matches {
		fullIDs = append(fullIDs, printer.DecisionID(decision))
	}
	slices.Sort(fullIDs)

	return nil, terminal.Refuse("cli/why-decision-ambiguous",
		"id", strconv.Quote(c.Decision), "ids", strings.Join(slices.Compact(fullIDs), ", "))
}

// auditTimeout is how long `tavolo audit` waits for roles and voting power to be computed. It is generous because the
// temporary event log is deleted afterwards, so the user cannot query it again.
const auditTimeout = 2 * time.Minute

// auditCmd implements `tavolo audit`. It reads minutes files and reports whether each participant was decisive, was
// consulted or had no part in each decision. It needs no installation, because it uses a temporary event log.
type auditCmd struct {
	Files []string    `arg:"" name:"file" help:"help/shared/minutes-files"`
	AsOf  *dateOrTime `help:"help/shared/as-of"`
	rolesFormatFlag
}

// Run imports the minutes files into a temporary event log, and prints who had which role in each decision.
func (c *auditCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	c.chooseFormat(t)
	files, err := importer.ReadFiles(c.Files, t.Err)
	if err != nil {
		return err
	}

	if contradictions := importer.Contradictions(files); len(contradictions) > 0 {
		_, _ = fmt.Fprintln(t.Err, contradictions.Text(terminal.Language()))
	}

	scratch, err := localfile.NewScratch(ramDiskDir(), "tavolo-audit-")
	if err != nil {
		return err
	}
	defer scratch.Remove()

	options := localOptions(scratch.Dir, t, node.QueryServices...)
	options.Temporary = true

	var output rolesOutput
	err = node.With(ctx, options, func(nc *nats.Conn) error {
		client := apiclient.OverNATS(nc)
		auditor := importer.Importer{Conn: nc, OnlyAudits: true}
		// The evidence is numbered by the department's log, so its order must be the same in every audit.
		if _, err := importer.ImportAll(ctx, t, files, importer.File.WorkspaceKey, auditor.ImportFile); err != nil {
			return err
		}

		ctx, cancel := context.WithTimeout(ctx, auditTimeout)
		defer cancel()
		request := &apiv1.ListRolesRequest{AsOf: c.AsOf.timestamp(), CaughtUp: true}
		listRoles := func() (*apiv1.ListRolesResponse, error) { return client.ListRoles(ctx, request) }
		roles, err := apiclient.AwaitRoles(ctx, listRoles)
		if err != nil {
			return err
		}

		if err := addPivotalSides(ctx, client, files, roles.Decisions); err != nil {
			return err
		}

		roles.KnownAt = nil // omit the time of the query, which is meaningless for a temporary event log
		output, err = c.newOutput(ctx, client, roles)
		return err
	})
	if err != nil {
		return err
	}

	return c.print(t, output, terminal.Text("cli/audit-hint"))
}

// addPivotalSides adds to the roles in secret votes what only the files' totals by side can tell.
func addPivotalSides(ctx context.Context, client apiclient.Client, files []importer.File, decisions []*apiv1.DecisionRoles) error {
	for _, audited := range decisions {
		var written *minutesfile.Decision
		for _, file := range files { // a later file corrects an earlier one
			written = cmp.Or(file.Minutes.EntryOf(audited), written)
		}
		if written == nil || !written.HasSecretSubtotals() {
			continue
		}

		recorded, err := client.GetDecision(ctx, &apiv1.GetDecisionRequest{
			Workspace: audited.Workspace, Decision: audited.Initiative + ":" + audited.Session + ":" + audited.Id,
		})
		if err != nil {
			return err
		}
		written.AddPivotalSides(audited.Roles, recorded)
	}
	return nil
}

// ramDiskDir returns the path of a RAM disk, or "" if the machine has none. `tavolo audit` uses it to avoid waiting for
// disk writes, because that command keeps no data.
func ramDiskDir() string {
	const shm = "/dev/shm"
	if info, err := os.Stat(shm); err == nil && info.IsDir() {
		return shm
	}
	return ""
}

// rulesCmd implements `tavolo rules`, which prints the rules that determine a role.
type rulesCmd struct {
	Lang string `enum:"it,en," default:""`
}

func (c *rulesCmd) Run(t *terminal.Terminal) error {
	return printer.Rules(t.Out, cmp.Or(c.Lang, terminal.Language()))
}
