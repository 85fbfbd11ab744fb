package export_test

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestCodebookLeadsToTable3(t *testing.T) {
	t.Parallel()

	codebook := func(document *export.Document) string {
		var text strings.Builder
		if err := export.WriteCodebook(&text, document, export.English); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}
	evaluation := &export.Evaluation{Roles: &apiv1.ListRolesResponse{}}
	document := evaluation.Document()

	whole := codebook(document)
	rest := whole
	for _, want := range []string{
		"Table 3 answers that", "* table3:", "* matters:", "* departments: How many decisions",
		"## table3:", "## matters:", "## roles:", "## departments:", "The counts add all matters up",
	} {
		var isFound bool
		if _, rest, isFound = strings.Cut(rest, want); !isFound {
			t.Fatalf("the codebook lacks %q, or has it too early:\n%s", want, whole)
		}
	}
	for _, table := range document.Tables {
		if !catalogue.Exports.Has("guide/"+table.Name) || !strings.Contains(whole, "## "+table.Name+":") {
			t.Errorf("the table %s lacks its advice or its section", table.Name)
		}
	}

	if got := document.Tables[0].Name; got != "roles" {
		t.Errorf("the first table = %s, want roles, because programs read sheets by position", got)
	}
	if got := codebook(evaluation.Open()); strings.Contains(got, "Table 3 answers that") {
		t.Errorf("the open data have the guide to tables that they lack:\n%s", got)
	}
}

// A role in a table with one row for each department would add all matters together.
func TestOnlyDecisionsAndMattersHaveARole(t *testing.T) {
	t.Parallel()

	isRole := func(value export.Value) bool { return value.Code == "decisive" }
	var got []string
	for _, table := range (&export.Evaluation{Roles: &apiv1.ListRolesResponse{}}).Document().Tables {
		if slices.ContainsFunc(table.Columns, func(c export.Column) bool { return slices.ContainsFunc(c.Values, isRole) }) {
			got = append(got, table.Name)
		}
	}

	if want := []string{"roles", "decisions", "votes", "matters"}; !slices.Equal(got, want) {
		t.Errorf("the tables %v have a role, want %v", got, want)
	}
}
