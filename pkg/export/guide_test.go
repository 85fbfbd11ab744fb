package export_test

import (
	"strings"
	"testing"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/export"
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
		"Table 3 answers that", "* table3:", "* matters:", "earlier figures", "* trends: It adds all matters up",
		"## table3:", "## matters:", "## roles:", "## trends:", "It adds all matters up",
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
	if got := codebook(evaluation.Open()); strings.Contains(got, "earlier figures") {
		t.Errorf("the open data call their only table an earlier figure:\n%s", got)
	}
}
