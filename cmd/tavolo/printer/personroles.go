package printer

import (
	"fmt"
	"io"

	"tavolo/cmd/tavolo/terminal"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// PersonRoles writes people's counts by role, one row for each group and year. As JSON, it has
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

	headings, name := []string{"", "", ""}, roleLabel
	if format == "words" {
		name = roleWord
		headings = []string{terminal.Text("cli/roles-group"), terminal.Text("cli/roles-who"), terminal.Text("cli/roles-year")}
	}

	table := terminal.NewTable(w)
	printRow(table, append(headings, name("decisive"), name("consultative"), name("none"),
		name("other"), terminal.Text("cli/roles-missed"))...)
	for _, department := range departments {
		for _, p := range department.People {
			printRow(table, department.Workspace+"/"+p.Initiative, p.Who, fmt.Sprint(p.Year), fmt.Sprint(p.Decisive),
				fmt.Sprint(p.Consultative), fmt.Sprint(p.None), fmt.Sprint(p.Other), fmt.Sprint(p.Missed))
		}
	}

	return table.Flush()
}
