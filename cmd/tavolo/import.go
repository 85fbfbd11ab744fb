package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// importCmd implements `tavolo import`, which appends the meetings in minutes files to the event log.
type importCmd struct {
	Files []string `arg:"" name:"file" help:"help/shared/minutes-files"`
	// SamePerson lists the short ids of participants whose name is spelled differently in the files. It confirms that
	// they are the people who are already recorded under these ids.
	SamePerson []string `placeholder:"ID"`
	// Replace lets the files replace recorded meetings that have the same ids but another date or title.
	Replace bool
	// Because is the value of --because: the user's reason for correcting decisions that are already recorded.
	Because string `placeholder:"REASON"`
	sourceFlags
}

// Run imports the minutes files, and prints how many meetings were recorded, corrected or unchanged.
func (c *importCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	files, err := importer.ReadFiles(c.Files, t.Err)
	if err != nil {
		return err
	}

	if contradictions := importer.Contradictions(files); len(contradictions) > 0 {
		return terminal.Refusal(contradictions.Text(terminal.Language()))
	}
	// Two files with the same meeting id would overwrite each other, which only --replace allows.
	if err := importer.CheckSessionIDs(files); err != nil && !c.Replace {
		return err
	}
	for i := range files {
		files[i].Answers = minutesfile.Answers{SamePerson: c.SamePerson, Replace: c.Replace}
		files[i].Reason = c.Because
	}

	var summary importer.Summary
	err = c.withClientCreatingFolder(ctx, t, func(client apiclient.Client) (err error) {
		if err := confirmPublication(ctx, t, publicGroups(ctx, client, files)); err != nil {
			return err
		}

		summary, err = importer.ImportAll(ctx, t, files, importer.File.InitiativeKey, client.Import)
		return err
	})
	outdated := strings.Join(slices.Sorted(slices.Values(summary.Outdated)), "\n")
	if err != nil {
		if outdated != "" {
			_, _ = fmt.Fprintln(t.Err, outdated)
		}
		return err
	}

	hasCorrectionReason := c.Because != "" || slices.ContainsFunc(files, importer.File.ExplainsCorrection)
	if summary.Corrected > 0 && !hasCorrectionReason {
		t.Warn("cli/import-no-reason")
	}

	err = t.Say("cli/import-done", "sessions", terminal.Count("cli/n-sessions", summary.Recorded),
		"corrected", summary.Corrected, "unchanged", summary.Unchanged)
	if err != nil {
		return err
	}

	// An import does not overwrite contributions that were corrected, withdrawn or hidden in Tavolo.
	if notOverwritten := summary.SkippedTexts; notOverwritten > 0 {
		_, err = fmt.Fprintln(t.Out, terminal.Sentence("minutes/words-kept", "n", notOverwritten))
	}
	if outdated != "" {
		return terminal.Refusal(outdated)
	}
	return err
}

// confirmPublication asks only at a terminal. A script is told, and goes on.
func confirmPublication(ctx context.Context, t *terminal.Terminal, groups []string) error {
	for _, group := range groups {
		t.Warn("cli/import-public", "group", group)
	}
	if len(groups) == 0 || !t.CanAsk() {
		return nil
	}

	agrees, err := t.Confirm(ctx, "cli/import-ask-publish")
	if err == nil && !agrees {
		return terminal.Refuse("cli/import-declined")
	}
	return err
}

// publicGroups returns none if the caller may not list the groups, because a token may serve only for imports.
func publicGroups(ctx context.Context, client apiclient.Client, files []importer.File) (ids []string) {
	list, _ := client.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{})
	for _, department := range list.GetWorkspaces() {
		for _, group := range department.Initiatives {
			isOfGroup := func(file importer.File) bool {
				return file.Minutes.Department.ID == department.Id && file.Minutes.Initiative.ID == group.Id
			}
			if group.Public && slices.ContainsFunc(files, isOfGroup) {
				ids = append(ids, group.Id)
			}
		}
	}
	return ids
}

// generateCmd implements `tavolo generate`, which creates sample data: one year for many departments, or several years
// for one department.
type generateCmd struct {
	Departments int    `default:"61"`
	Decisions   int    `default:"20000"`
	Seed        uint64 `default:"1"`
	Year        int    `default:"2025"`
	Roles       []int  `placeholder:"NONE,CONSULTATIVE,DECISIVE,OTHER"`
	// Practice selects how the generated departments involve service users: as in the national survey ("survey"), in
	// good faith ("honest"), or only for show ("tokenistic"). "both" alternates between honest and tokenistic
	// departments.
	Practice string `enum:"survey,honest,agreeing,tokenistic,both" default:"survey"`
	Years    *int   `placeholder:"N"`
	Groups   int    `default:"10"`
	Data     string `default:"./tavolo-sample" type:"path"`
}

// Run generates sample data in a new data folder: one year for many departments, or with --years a longer history.
func (c *generateCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if c.Years != nil {
		return c.generateHistory(ctx, t)
	}

	roleProportions, err := c.roleProportions()
	if err != nil {
		return err
	}

	minDecisions := c.Departments * sampledata.LeastPerDepartment
	if c.Departments < 1 || c.Decisions < minDecisions {
		return terminal.Refuse("cli/generate-too-few",
			"each", sampledata.LeastPerDepartment, "departments", c.Departments, "minimum", minDecisions)
	}
	if localfile.Exists(c.Data) {
		return terminal.Refuse("cli/generate-folder-exists", "folder", c.Data)
	}

	year := sampledata.Year{
		Departments: c.Departments, Decisions: c.Decisions, Seed: c.Seed, Calendar: c.Year, Roles: roleProportions,
	}
	if c.Practice != "survey" { // "survey" corresponds to the zero value of year.Practice
		year.Practice = sampledata.Practice(c.Practice)
	}

	var meetingCount int
	err = node.With(ctx, localOptions(c.Data, t, node.QueryServices...), func(nc *nats.Conn) (err error) {
		meetingCount, err = importer.Importer{Conn: nc}.ImportYear(ctx, t, year)
		return err
	})
	if err != nil {
		return err
	}

	return t.Say("cli/generate-done", "folder", c.Data, "decisions", year.CountDecisions(),
		"sessions", terminal.Count("cli/n-sessions", meetingCount),
		"departments", terminal.Count("cli/n-departments", c.Departments))
}

func (c *generateCmd) roleProportions() (sampledata.Roles, error) {
	switch {
	case len(c.Roles) == 0:
		return sampledata.Survey, nil
	case len(c.Roles) != 4:
		return sampledata.Roles{}, terminal.Refuse("cli/generate-roles-count")
	case slices.Min(c.Roles) < 0 || slices.Max(c.Roles) == 0:
		return sampledata.Roles{}, terminal.Refuse("cli/generate-roles-invalid")
	}
	return sampledata.Roles{None: c.Roles[0], Consultative: c.Roles[1], Decisive: c.Roles[2], Other: c.Roles[3]}, nil
}
