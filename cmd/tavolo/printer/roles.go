package printer

import (
	"cmp"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/terminal"
	rules "tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/web/pages/report"
)

// maxFractionLength is the longest voting power, in characters, that a table shows as an exact fraction. Longer ones
// are shown as percentages, because in a large group a fraction can have hundreds of digits.
const maxFractionLength = 24

// Roles writes the role (decisive, consultative or none) that each person and group had in each decision. format is
// "table", "json" or "csv".
func Roles(w io.Writer, format string, list *apiv1.ListRolesResponse) error {
	output := minutesfile.AnswerOf(list)
	switch format {
	case "json":
		return output.WriteJSON(w)
	case "csv":
		return output.WriteCSV(w)
	}

	var usedReasons, usedFlags []string
	for i, decision := range output.Decisions {
		if i > 0 {
			_, _ = fmt.Fprintln(w)
		}

		printRow(w, strings.Join(decisionHeading(list.Decisions[i], format), "\n"))

		table := terminal.NewTable(w)
		for _, row := range decision.Roles {
			rule := fmt.Sprintf("R%d %s", row.Rule, row.Reason)
			printRow(table, "  "+row.Who, roleLabel(row.Role), rule, shortenPower(row.Power), strings.Join(row.Flags, " "))
			usedReasons, usedFlags = appendNew(usedReasons, row.Reason), appendNew(usedFlags, row.Flags...)
		}
		if err := table.Flush(); err != nil {
			return err
		}
	}

	if err := printLegend(w, usedReasons, usedFlags); err != nil {
		return err
	}
	if len(output.Decisions) == 0 {
		printSentence(w, "cli/no-decisions")
	}

	footer := output.Rules + ", " + output.AsOf.Format(time.RFC3339)
	if output.KnownAt != nil {
		footer += ", " + terminal.Sentence("cli/known-at", "when", output.KnownAt.Format(time.RFC3339))
	}

	_, err := fmt.Fprintf(w, "\n%s\n", footer)
	return err
}

func appendNew(list []string, codes ...string) []string {
	for _, code := range codes {
		if !slices.Contains(list, code) {
			list = append(list, code)
		}
	}
	return list
}

func decisionHeading(decision *apiv1.DecisionRoles, format string) []string {
	summary := decision.Summary
	words := outcometext.AsPublished(terminal.Language(), summary, outcometext.Names{})
	result := words.Label
	if choice := choiceText(decision); choice != "" && words.Whose == "" {
		result = choice
	} else if choice != "" {
		result = choice + " – " + words.Label
	}

	lines := []string{
		DecisionID(decision) + "  " + usertext.Isolate(feedv1.Wording(decision)),
		result + dayAfterLabel(summary, italy.Day(decision.ClosedAt.AsTime()), format),
	}
	if format == "words" && summary.Kind == "decision" { // the line below the table says who settled it
		words.Whose = ""
	}
	if sentences := words.Sentences(); sentences != "" {
		lines = append(lines, usertext.Isolate(sentences))
	}
	if stated := decision.StatedOutcome; stated != eventv1.Outcome_OUTCOME_UNSPECIFIED && stated != decision.Outcome {
		_, code := catalogue.EnumCode(stated)
		lines = append(lines, terminal.Sentence("cli/stated-otherwise", "outcome", terminal.Sentence("outcome/"+code)))
	}
	return lines
}

// dayAfterLabel says what the day is of if the label tells a later step. Scripts read the table, which keeps its form.
func dayAfterLabel(summary *feedv1.Summary, day, format string) string {
	if label := outcometext.LabelOf(summary); format != "words" || !label.IsAdopted() || label == rules.LabelDecided {
		return ", " + day
	}

	key := "cli/day-of-decision"
	switch rules.Kind(summary.Kind) {
	case rules.KindRequest, rules.KindMemberRequest:
		key = "cli/day-of-request"
	case rules.KindOutside:
		key = "cli/day-of-report"
	}
	return " (" + terminal.Text(key, "day", day) + ")"
}

// DecisionID returns the full id of a decision.
func DecisionID(decision *apiv1.DecisionRoles) string {
	return decision.Initiative + ":" + decision.Session + ":" + decision.Id
}

// choiceText returns "" for a yes-or-no question.
func choiceText(decision *apiv1.DecisionRoles) string {
	joinTitles := func(ids, titles []string) string {
		names := apiv1.Titles(ids, titles)
		for i, name := range names {
			names[i] = usertext.Isolate(name)
		}
		return strings.Join(names, ", ")
	}

	switch {
	case len(decision.Winners) > 0:
		return terminal.Sentence("cli/chosen", "what", joinTitles(decision.Winners, decision.WinnerTitles))
	case len(decision.Tied) > 0:
		return terminal.Sentence("cli/chosen-level", "what", joinTitles(decision.Tied, decision.TiedTitles))
	case decision.Options > 0 && decision.Outcome == eventv1.Outcome_OUTCOME_REJECTED:
		return terminal.Sentence("cli/chosen-nothing")
	}

	return ""
}

func shortenPower(fraction string) string {
	if power, ok := new(big.Rat).SetString(fraction); ok && len(fraction) > maxFractionLength {
		return percent(power)
	}
	return cmp.Or(fraction, "-")
}

func printLegend(w io.Writer, reasons, flags []string) error {
	if len(reasons) == 0 {
		return nil
	}

	_, _ = fmt.Fprintln(w)
	table := terminal.NewTable(w)
	for _, reason := range reasons {
		printRow(table, reason, terminal.Sentence("reason/"+reason))
	}

	printRow(table, "\n"+terminal.Text("cli/roles-legend"))
	for _, flag := range flags {
		printRow(table, flag, terminal.Sentence("flag/"+flag))
	}

	return table.Flush()
}

// RoleSummary writes how often service users had each role. format is "words", "table" or "json".
func RoleSummary(w io.Writer, format string, response *apiv1.SummariseRolesResponse) error {
	switch format {
	case "json":
		return WriteMessage(w, response)
	case "words":
		return summaryInWords(w, response.Summaries)
	case "csv":
		return terminal.Refuse("cli/roles-summary-not-csv")
	}

	table := terminal.NewTable(w)
	for _, row := range response.Summaries {
		decisionsPerRole := formatDistribution(roleLabel, row.Distribution)
		excluded := terminal.Text("cli/roles-excluded", "n", sum(row.Excluded))
		printRow(table, row.Who, fmt.Sprint("n=", row.Included), decisionsPerRole, excluded)
	}

	return table.Flush()
}

// MatterRows writes the facts and the counts of each department's overview. who is the view of service users.
func MatterRows(w io.Writer, format, who string, list *apiv1.ListHeadlinesResponse) error {
	if format == "words" {
		who = sideLabel(who)
	}

	locale, table := doc.Locale(terminal.Language()), terminal.NewTable(w)
	for _, department := range list.GetHeadlines() {
		printRow(table, "\n"+terminal.Text("cli/roles-by-matter", "workspace", department.Workspace, "who", who))
		matters, closing := report.RolesInText(locale, list, department)
		for _, matter := range matters {
			printRow(table, "  "+matter[0], matter[1], matter[2], matter[3])
		}
		for _, line := range append(report.FactsInText(locale, list, department, nil), closing) {
			printRow(table, "  "+line)
		}
	}
	return table.Flush()
}

// Rules prints the rules that determine a role, in the order in which they are tried. The first matching rule wins.
func Rules(w io.Writer, lang string) error {
	sentence := func(key string, args ...any) string { return catalogue.CommandLine.Say(lang, key, args...) }
	_, _ = fmt.Fprintln(w, sentence("rules/intro", "version", role.Version))

	table := terminal.NewTable(w)
	for _, rule := range role.Rules {
		id := fmt.Sprintf("R%d", rule.ID)
		for _, result := range rule.Gives {
			reason := string(result.Reason)
			printRow(table, id, sentence("role/"+string(result.Role)), reason, sentence("reason/"+reason))
			id = ""
		}
	}

	return table.Flush()
}
