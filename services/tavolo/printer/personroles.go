package printer

import (
	"fmt"
	"io"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/terminal"
)

// PersonRoles writes people's counts by role, one row for each group and year. format is "table" or "json"; JSON has
// one document for each department.
func PersonRoles(w io.Writer, format string, departments []*apiv1.ListPersonRolesResponse) error {
	switch format {
	case "csv":
		return terminal.Refuse("cli/roles-summary-not-csv")
	case "json":
		for _, department := range departments {
			if err := WriteMessage(w, department); err != nil {
				return err
			}
		}
		return nil
	}

	table := terminal.NewTable(w)
	printRow(table, "", "", "", roleLabel("decisive"), roleLabel("consultative"), roleLabel("none"), roleLabel("other"),
		terminal.Text("cli/roles-missed"))
	for _, department := range departments {
		for _, p := range department.People {
			printRow(table, department.Workspace+"/"+p.Initiative, p.Who, fmt.Sprint(p.Year), fmt.Sprint(p.Decisive),
				fmt.Sprint(p.Consultative), fmt.Sprint(p.None), fmt.Sprint(p.Other), fmt.Sprint(p.Missed))
		}
	}

	return table.Flush()
}
