package printer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/locale/italy"
	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/terminal"
)

// examplesShown is the number of findings of each kind that the report lists without --all.
const examplesShown = 3

// Report holds the query results for the full participation report.
type Report struct {
	*export.Evaluation
	Figures *apiv1.GetFiguresResponse // participation indicators; nil unless the report is about one department
}

// WriteDocument writes all parts of the report as a single JSON object.
func (r Report) WriteDocument(w io.Writer) error {
	// The keys become the fields of the JSON object. "table3" is the comparison with Table 3 of a national survey.
	responsesByKey := map[string]proto.Message{"departments": r.Departments, "table3": r.Table3, "findings": r.Findings}
	responsesByKey["headlines"] = r.departmentSummaries()
	if r.Figures != nil {
		responsesByKey["figures"] = r.Figures
	}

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
	err := errors.Join(WriteMessage(w, r.Departments), WriteMessage(w, r.Table3), WriteMessage(w, r.Findings))
	if r.Figures != nil {
		err = errors.Join(err, WriteMessage(w, r.Figures))
	}
	return errors.Join(err, WriteMessage(w, r.departmentSummaries()))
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

// Print prints the tables of the report, with every finding or with examples of each kind.
func (r Report) Print(w io.Writer, allFindings bool) error {
	departments := r.Departments
	userDefinition, rulesVersion := departments.Who, departments.Rules
	asOf := departments.AsOf.AsTime().Format(time.RFC3339)
	knownAt := terminal.Sentence("cli/known-at", "when", departments.KnownAt.AsTime().Format(time.RFC3339))
	_, _ = fmt.Fprintf(w, "%s, %s, %s, %s\n", userDefinition, rulesVersion, asOf, knownAt)

	if err := printDepartments(w, departments.Rows); err != nil {
		return err
	}
	PrintDepartmentSummaries(w, userDefinition, r.DepartmentSummaries)

	if err := printTable3(w, r.Table3); err != nil {
		return err
	}

	printFindings(w, r.Findings.Findings, allFindings)
	if n := r.Findings.WordingErasures; n > 0 {
		printRow(w, "  "+terminal.Sentence("report/erasures", "n", strconv.Itoa(int(n))))
	}
	if r.Figures == nil {
		return nil
	}

	return printFigures(w, r.Figures)
}

func printDepartments(w io.Writer, rows []*apiv1.LedgerRow) error {
	printHeading(w, "report/departments")

	table := terminal.NewTable(w)
	for _, row := range rows {
		printRow(table, "  "+row.Key, roleLabel(row.Role), fmt.Sprint("n=", row.Included),
			formatDistribution(row.Distribution, "decisive", "consultative", "none", "other"),
			terminal.Text("cli/roles-excluded", "n", sum(row.Excluded)), describeDepartment(row))
	}

	return table.Flush()
}

// PrintDepartmentSummaries prints, for each department, the evidence behind the overall role of its service users and
// any cautions about that result.
func PrintDepartmentSummaries(w io.Writer, who string, headlines []*apiv1.Headline) {
	printHeading(w, "report/cautions")
	if who == evidence.Broad { // the sentences below say "service users" in both views
		printRow(w, "  "+catalogue.Pages.Say(terminal.Language(), "page/report-how-broad"))
	}

	sentences := headlinetext.Writer{Language: terminal.Language()}
	for _, headline := range headlines {
		printRow(w, "  "+headline.Workspace+": "+sentences.DescribeSample(headline.Basis))
		for _, entry := range headlinetext.Shown(headline.Cautions) {
			printRow(w, "    ! "+sentences.DescribeEntry(entry))
		}
		for _, sentence := range sentences.DescribeBlindSpots(headline) {
			printRow(w, "    ? "+sentence)
		}
	}
}

func describeDepartment(row *apiv1.LedgerRow) string {
	if row.Included == 0 && len(row.Excluded) == 0 {
		return terminal.Sentence("report/nothing-recorded")
	}

	description := terminal.Sentence("report/too-few")
	if hasEnoughDecisions := !row.TooFew; hasEnoughDecisions {
		var roles []string
		for _, code := range row.Frequent {
			roles = append(roles, roleLabel(code))
		}
		description = terminal.Sentence("report/median-"+row.Role) + "; " +
			terminal.Sentence("report/frequent", "roles", strings.Join(roles, ", "))
	}

	if row.Missing > 0 {
		description += "; " + terminal.Sentence("report/missing", "n", row.Missing)
	}

	return description
}

func printTable3(w io.Writer, table3 *apiv1.GetTable3Response) error {
	printHeading(w, "report/table3")

	table := terminal.NewTable(w)
	lastQuestion := ""
	for _, row := range table3.Rows {
		measured, surveyed := row.Evidenced, row.Published
		if measured == nil {
			continue
		}

		question, answer := export.Table3Words(row.Item, row.Option, terminal.Language())
		if question != lastQuestion {
			lastQuestion = question
			printRow(table, "  "+question)
		}

		confidenceInterval := row.Sampled.Low + "–" + row.Sampled.High
		finiteInterval := "-"
		if row.Finite != nil {
			finiteInterval = row.Finite.Low + "–" + row.Finite.High
		}
		percent := sharePercent(measured)
		if measured.Of == 0 {
			percent, confidenceInterval, finiteInterval = "-", "-", "-"
		}
		printRow(table, "    "+answer, formatFraction(measured), percent,
			confidenceInterval, finiteInterval, sharePercent(surveyed), firstpagetext.ApartFromTable3(terminal.Language(), row))
	}
	if err := table.Flush(); err != nil {
		return err
	}

	if table3.Silent > 0 {
		printSentence(w, "report/silent", "n", table3.Silent)
	}
	for _, department := range table3.Received {
		day := italy.Day(department.AsOf.AsTime())
		printRow(w, "  "+terminal.Text("cli/report-received", "name", department.Name, "day", day))
	}
	printSentence(w, "report/columns")
	printRow(w, firstpagetext.NoTools(terminal.Language()))

	return nil
}

func formatFraction(share *apiv1.TableShare) string {
	return fmt.Sprint(share.GetN(), "/", share.GetOf())
}

func sharePercent(share *apiv1.TableShare) string { return cmp.Or(share.GetPercent(), "-") + "%" }

func printFindings(w io.Writer, findings []*apiv1.FindingView, showAll bool) {
	printHeading(w, "report/findings")
	if len(findings) == 0 {
		printRow(w, "  "+terminal.Sentence("report/no-findings"))
		return
	}

	byCode := map[string][]*apiv1.FindingView{}
	for _, finding := range findings {
		byCode[finding.Code] = append(byCode[finding.Code], finding)
	}
	codes := slices.SortedFunc(maps.Keys(byCode), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(byCode[b]), len(byCode[a])), strings.Compare(a, b))
	})

	shortened := false
	for _, code := range codes {
		examples := byCode[code]
		_, _ = fmt.Fprintf(w, "  %d × %s\n", len(examples), terminal.Sentence("finding/"+code))
		if !showAll && len(examples) > examplesShown {
			examples = examples[:examplesShown]
			shortened = true
		}

		for _, finding := range examples {
			day := italy.Day(finding.At.AsTime())
			_, _ = fmt.Fprintf(w, "    %s  %s %s\n", day, finding.Workspace, strings.Join(finding.Decisions, " "))
		}
	}

	if shortened {
		printSentence(w, "report/summary")
	}
}

func printFigures(w io.Writer, figures *apiv1.GetFiguresResponse) error {
	printHeading(w, "report/figures")

	table := terminal.NewTable(w)
	label := func(code string) string { return "  " + terminal.Sentence("figure/"+code) }
	printShare := func(code string, share *apiv1.TableShare) {
		switch {
		case share == nil: // hidden for privacy
			printRow(table, label(code), "", terminal.Sentence("figure/withheld"))
		case share.Of == 0:
			printRow(table, label(code), "", terminal.Sentence("figure/unknown"))
		default:
			printRow(table, label(code), formatFraction(share), sharePercent(share))
		}
	}

	// "Conditional success" is the share of votes that service users won when most professionals voted against them.
	switch {
	case figures.Enough: // at least five such votes took place
		printShare("conditional-success", figures.ConditionalSuccess)
	case figures.SuccessWithheld:
		printShare("conditional-success", nil)
	default:
		printRow(table, label("conditional-success"), "", terminal.Sentence("figure/not-enough"))
	}
	printShare("agenda", figures.Agenda)
	printShare("refused", figures.Refused)
	printShare("turns", figures.Turns)
	if figures.Voice != nil {
		printRow(table, label("voice"), fmt.Sprintf("%.2f", *figures.Voice), "")
	}
	printShare("answered", figures.Answered)
	printShare("changed", figures.Changed)
	printShare("implemented", figures.Implemented)

	return table.Flush()
}
