package printer

import (
	"cmp"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/minutes"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/tavolo/internal/terminal"
)

// maxFractionLength is the length of the longest power that a table shows as a fraction. In a choice by a large group
// the fraction has hundreds of digits.
const maxFractionLength = 24

// Roles writes the roles in each decision, as table, json or csv.
func Roles(w io.Writer, format string, list *apiv1.ListRolesResponse) error {
	answer := minutes.AnswerOf(list)
	switch format {
	case "json":
		return answer.WriteJSON(w)
	case "csv":
		return answer.WriteCSV(w)
	}

	var reasons []string
	for i, decision := range answer.Decisions {
		if i > 0 {
			_, _ = fmt.Fprintln(w)
		}

		details := list.Decisions[i]
		_, _ = fmt.Fprintf(w, "%s  %s\n", DecisionID(details), typed.Own(feedv1.Wording(details)))
		_, _ = fmt.Fprintf(w, "%s, %s\n",
			outcomeText(details, string(decision.Outcome)), decision.ClosedAt.Format(time.DateOnly))
		if state := details.Summary.GetState(); state != "" && state != string(decision.Outcome) {
			printSentence(w, "outcome/"+state)
		}
		if stated := decision.StatedOutcome; stated != "" && stated != decision.Outcome {
			printSentence(w, "cli/stated-otherwise", "outcome", terminal.Sentence("outcome/"+string(stated)))
		}

		table := terminal.NewTable(w)
		for _, row := range decision.Roles {
			rule := fmt.Sprintf("R%d %s", row.Rule, row.Reason)
			printRow(table, "  "+row.Who, roleLabel(row.Role), rule, shortenPower(row.Power), strings.Join(row.Flags, " "))
			if !slices.Contains(reasons, row.Reason) {
				reasons = append(reasons, row.Reason)
			}
		}
		if err := table.Flush(); err != nil {
			return err
		}
	}

	if err := printReasons(w, reasons); err != nil {
		return err
	}
	if len(answer.Decisions) == 0 {
		printSentence(w, "cli/no-decisions")
	}

	footer := answer.Rules + ", " + answer.AsOf.Format(time.RFC3339)
	if answer.KnownAt != nil {
		footer += ", " + terminal.Sentence("cli/known-at", "when", answer.KnownAt.Format(time.RFC3339))
	}

	_, err := fmt.Fprintf(w, "\n%s\n", footer)
	return err
}

// DecisionID returns the full id of a decision.
func DecisionID(decision *apiv1.DecisionRoles) string {
	return decision.Initiative + ":" + decision.Session + ":" + decision.Id
}

// outcomeText returns the chosen options if people chose among several, or else the outcome of the proposal.
func outcomeText(decision *apiv1.DecisionRoles, outcome string) string {
	joinTitles := func(ids, titles []string) string {
		names := apiv1.Titles(ids, titles)
		for i, name := range names {
			names[i] = typed.Own(name)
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

	return terminal.Sentence("outcome/" + outcome)
}

func shortenPower(fraction string) string {
	if power, ok := new(big.Rat).SetString(fraction); ok && len(fraction) > maxFractionLength {
		return percent(power)
	}
	return cmp.Or(fraction, "-")
}

// printReasons explains each reason in one sentence.
func printReasons(w io.Writer, reasons []string) error {
	if len(reasons) == 0 {
		return nil
	}

	_, _ = fmt.Fprintln(w)
	table := terminal.NewTable(w)
	for _, reason := range reasons {
		printRow(table, reason, terminal.Sentence("reason/"+reason))
	}

	return table.Flush()
}

// RoleSummary writes the median roles, as table or json.
func RoleSummary(w io.Writer, format string, response *apiv1.SummariseRolesResponse) error {
	switch format {
	case "json":
		return WriteMessage(w, response)
	case "csv":
		return terminal.Refuse("cli/roles-summary-not-csv")
	}

	labelOrDash := func(code string) string {
		if code == "" {
			return "-"
		}
		return roleLabel(code)
	}

	table := terminal.NewTable(w)
	for _, row := range response.Summaries {
		printRow(table, row.Who, roleLabel(row.Role), fmt.Sprint("n=", row.Included),
			distribution(row.Distribution, "decisive", "consultative", "none"),
			terminal.Text("cli/roles-excluded", "n", sum(row.Excluded)),
			terminal.Text("cli/roles-range", "best", labelOrDash(row.Best), "worst", labelOrDash(row.Worst)))
	}

	return table.Flush()
}

// Rules prints the role rules in their order: the first match wins.
func Rules(w io.Writer, lang string) error {
	sentence := func(key string, args ...string) string { return catalogue.CommandLine.Say(lang, key, args...) }
	_, _ = fmt.Fprintln(w, sentence("rules/intro", "version", role.Version))

	table := terminal.NewTable(w)
	for _, rule := range role.Rules {
		id := fmt.Sprintf("R%d", rule.ID)
		for _, result := range rule.Gives {
			reason := string(result.Reason)
			printRow(table, id, sentence("role/"+string(result.Role)), reason, sentence("reason/"+reason))
			id = "" // only the first row of a rule has it
		}
	}

	return table.Flush()
}
