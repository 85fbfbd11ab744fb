package printer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// roleExplanationJSON is the published JSON format of `tavolo why`. It explains why a person or a group was decisive,
// was consulted or had no part in a decision.
type roleExplanationJSON struct {
	minutesfile.AnswerRole
	Sentence    string `json:"sentence"`
	Explanation string `json:"explanation"`
	// RuleSays is the text of the rule that determined the role.
	RuleSays  string                 `json:"rule_says"`
	Proof     []supportingCommitJSON `json:"proof"`
	Obstacles []obstacleJSON         `json:"obstacles"`
	// DecisiveWithout is true if the person or group would have been decisive without the listed Obstacles.
	DecisiveWithout bool            `json:"decisive_without"`
	Strength        *apiv1.Strength `json:"strength,omitempty"`
}

// supportingCommitJSON identifies a commit that is evidence for how a person or group took part in a decision.
type supportingCommitJSON struct {
	Sequence   uint64    `json:"sequence"`
	Events     []string  `json:"events"`
	OccurredAt time.Time `json:"occurred_at"`
	RecordedAt time.Time `json:"recorded_at"`
}

// obstacleJSON describes a rule that kept a person or group from being decisive in a decision, and its remedy.
type obstacleJSON struct {
	Rule   uint32 `json:"rule"`
	Reason string `json:"reason"`
	Remedy string `json:"remedy"`
}

// WhyJSON writes, as JSON, why a person or a group was decisive, was consulted or had no part in a decision.
func WhyJSON(w io.Writer, why *apiv1.WhyResponse) error {
	document := roleExplanationJSON{
		AnswerRole: minutesfile.RoleOf(why.Judgement), RuleSays: why.RuleSays, DecisiveWithout: why.DecisiveWithout,
		Sentence: reasonSentence(why), Strength: why.Strength, Proof: []supportingCommitJSON{}, Obstacles: []obstacleJSON{},
		Explanation: roletext.Explain(terminal.Language(), roletext.OfWhy(why)).String(),
	}
	for _, commit := range why.Proof {
		document.Proof = append(document.Proof,
			supportingCommitJSON{commit.Sequence, commit.Events, commit.OccurredAt.AsTime(), commit.RecordedAt.AsTime()})
	}
	for _, obstacle := range why.Obstacles {
		document.Obstacles = append(document.Obstacles, obstacleJSON{obstacle.Rule, obstacle.Reason, obstacle.Remedy})
	}

	encoder := json.NewEncoder(w)
	encoder.SetIndent("", " ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(document)
}

// Why prints an explanation of the role that a person or a group had in a decision. It shows the rule that applied, the
// vote calculations, any obstacles, and the supporting commits.
func Why(w io.Writer, decisionID string, why *apiv1.WhyResponse) error {
	judgement, c := why.Judgement, roletext.OfWhy(why)
	name, remarks := roleLabel(judgement.Role), role.Observations(judgement.Flags, judgement.CanStop) // as scripts read them
	if terminal.IsScreen(w) {
		name, remarks = roletext.Word(terminal.Language(), c), roletext.Remarks(c)
	} else if c.HasDismissal {
		remarks = slices.DeleteFunc(slices.Clone(remarks), func(remark string) bool { return remark == role.CanStop })
	}
	_, _ = fmt.Fprintf(w, "%s  %s: %s\n", decisionID, judgement.Who, name)
	_, _ = fmt.Fprintf(w, "R%d %s: %s\n", judgement.Rule, judgement.Reason, roletext.Explain(terminal.Language(), c))

	if why.Call == decision.SecondCall {
		_, _ = fmt.Fprintln(w, terminal.Sentence("outcome_reason/second_call")+".")
	}
	if why.Undecided != "" {
		_, _ = fmt.Fprintln(w, terminal.Sentence("outcome_reason/"+why.Undecided)+".")
	}
	if judgement.RoleAtDecision != judgement.Role {
		printSentence(w, "why/at-decision", "role", roleLabel(judgement.RoleAtDecision))
	}
	if judgement.Power != "" {
		printSentence(w, "why/power", "power", judgement.Power)
	}
	for _, remark := range remarks {
		_, _ = fmt.Fprintf(w, "%s: %s\n", remark, terminal.Sentence("flag/"+remark))
	}

	printCalculations(w, why)
	printObstacles(w, why)

	printHeading(w, "why/proof")
	table := terminal.NewTable(w)
	for _, commit := range why.Proof {
		occurredAt := commit.OccurredAt.AsTime().Format(time.RFC3339)
		printRow(table, fmt.Sprint("  ", commit.Sequence), occurredAt, strings.Join(commit.Events, ", "))
	}

	return table.Flush()
}

func reasonSentence(why *apiv1.WhyResponse) string {
	return roletext.Legend(why, func(key string) string { return terminal.Sentence(key) })
}

func printCalculations(w io.Writer, explanation *apiv1.WhyResponse) {
	groupLabel := func(code string) string { return terminal.Sentence("constituency/" + cmp.Or(code, "undeclared")) }

	for _, calculation := range explanation.Calculations {
		totalVotes := fmt.Sprint(calculation.All)
		if countedGroups := calculation.Of; len(countedGroups) > 0 {
			var labels []string
			for _, code := range countedGroups {
				labels = append(labels, groupLabel(code))
			}
			totalVotes += " (" + strings.Join(labels, ", ") + ")"
		}

		printSentence(w, "why/votes", "votes", calculation.Votes, "all", totalVotes, "needed", calculation.Needed)

		// Say if another group can reach the threshold alone, as in "professionals: any 3 have at least 6".
		if peopleNeeded, theirVotes := calculation.People, calculation.Have; peopleNeeded > 0 {
			printSentence(w, "why/votes-others",
				"n", peopleNeeded, "side", groupLabel(calculation.Constituency), "have", theirVotes)
		}
	}
}

func printObstacles(w io.Writer, why *apiv1.WhyResponse) {
	obstacles, wouldBeDecisive := roletext.Obstacles(terminal.Language(), roletext.OfWhy(why), why)
	if len(obstacles) == 0 {
		return
	}

	printHeading(w, "why/in-the-way")
	for _, obstacle := range obstacles {
		_, _ = fmt.Fprintf(w, "  R%d %s: %s\n", obstacle.Rule, obstacle.Reason, obstacle.Text)
	}
	if wouldBeDecisive {
		printSentence(w, "why/otherwise-decisive")
	}
}

func printHeading(w io.Writer, key string) { _, _ = fmt.Fprintf(w, "\n%s\n", terminal.Sentence(key)) }
