package printer

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/cautiontext"
	"tavolo/pkg/wording/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Report holds the query results of a report for programs.
type Report struct {
	*export.Evaluation
}

// WriteDocument writes all parts of the report as a single JSON object.
func (r Report) WriteDocument(w io.Writer) error {
	// The keys become the fields of the JSON object. "table3" is the comparison with Table 3 of a national survey.
	responsesByKey := map[string]proto.Message{"departments": r.Departments, "table3": r.Table3, "findings": r.Findings}
	responsesByKey["headlines"] = r.departmentSummaries()

	document := map[string]json.RawMessage{}
	for name, message := range responsesByKey {
		var encoded bytes.Buffer
		if err := WriteMessage(&encoded, message); err != nil {
			return err
		}
		document[name] = encoded.Bytes()
	}

	return terminal.WriteJSON(w, document)
}

// WriteMessages writes each part of the report as a separate JSON object, one after the other.
func (r Report) WriteMessages(w io.Writer) error {
	return errors.Join(
		WriteMessage(w, r.Departments), WriteMessage(w, r.Table3), WriteMessage(w, r.Findings),
		WriteMessage(w, r.departmentSummaries()),
	)
}

func (r Report) departmentSummaries() *apiv1.ListHeadlinesResponse {
	list := &apiv1.ListHeadlinesResponse{
		Rules: r.Departments.Rules, AsOf: r.Departments.AsOf, KnownAt: r.Departments.KnownAt, Who: r.Departments.Who,
	}
	for _, headline := range r.DepartmentSummaries {
		headline = proto.CloneOf(headline)
		headline.Votes, headline.Proposals = nil, nil
		list.Headlines = append(list.Headlines, headline)
	}

	return list
}

// PrintDepartmentSummaries prints what each department's counts rest on, and the cautions that its pages show.
func PrintDepartmentSummaries(w io.Writer, who string, headlines []*apiv1.Headline) {
	printHeading(w, "report/cautions")
	if who == evidence.Broad { // the sentences below say "service users" in both views
		printRow(w, "  "+catalogue.Pages.Say(terminal.Language(), "page/report-how-broad"))
	}

	sentences := headlinetext.Writer{Language: terminal.Language()}
	for _, headline := range headlines {
		printRow(w, "  "+headline.Workspace+": "+sentences.DescribeSample(headline.Basis))
		for _, caution := range cautiontext.Shown(headline) {
			printRow(w, "    ! "+sentences.DescribeWarning(caution))
		}
	}
}
