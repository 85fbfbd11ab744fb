package printer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"math/rand/v2"
	"slices"
	"text/tabwriter"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views"
)

// WeightedPower writes the voting power indices of each voter in a weighted vote: Banzhaf's, Shapley's, and Coleman's
// powers to prevent and to initiate action. threshold is the total weight needed to pass; 0 means more than half.
func WeightedPower(w io.Writer, weights []int64, threshold int64, asJSON bool) error {
	var game power.Game
	var total int64
	for _, weight := range weights {
		game.Players = append(game.Players, power.Player{Weights: []int64{weight}})
		total += weight
	}
	threshold = cmp.Or(threshold, total/2+1)
	game.Quotas = []int64{threshold}

	powerIndices, err := power.All(game)
	if invalid, ok := errors.AsType[*power.Error](err); ok {
		return terminal.Refusal("tavolo: " + invalid.Text + ".")
	}
	if err != nil {
		return err
	}
	powerShares := power.Normalised(powerIndices)

	if asJSON {
		document := weightedPowerJSON{Threshold: threshold}
		for i, index := range powerIndices {
			document.Seats = append(document.Seats, voterPowerJSON{
				Weight: weights[i], Power: index.Banzhaf.RatString(), Normalised: powerShares[i].RatString(),
				Shapley: index.Shapley.RatString(), Prevent: index.Prevent().RatString(), Initiate: index.Initiate().RatString(),
			})
		}
		return terminal.WriteJSON(w, document)
	}

	printSentence(w, "power/explained", "threshold", threshold, "total", total)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	printRow(table, terminal.Text("cli/power-columns"))
	for i, index := range powerIndices {
		printRow(table, fmt.Sprint(weights[i]), index.Banzhaf.RatString(), percent(index.Banzhaf),
			percent(powerShares[i]), percent(index.Shapley), percent(index.Prevent()), percent(index.Initiate()), "")
	}

	return table.Flush()
}

// weightedPowerJSON is the JSON output for a weighted vote. Seats has one entry per voter.
type weightedPowerJSON struct {
	Threshold int64            `json:"threshold"`
	Seats     []voterPowerJSON `json:"seats"`
}

// voterPowerJSON holds the power indices of one voter, as exact fractions.
type voterPowerJSON struct {
	Weight     int64  `json:"weight"`
	Power      string `json:"power"`      // the Banzhaf index
	Normalised string `json:"normalised"` // the Banzhaf index, scaled so that all voters sum to 1
	Shapley    string `json:"shapley"`    // the Shapley-Shubik index
	Prevent    string `json:"prevent"`    // Coleman's power to block a proposal
	Initiate   string `json:"initiate"`   // Coleman's "power to initiate action": to make a proposal pass
}

// CharterPower writes each voter's voting power in each decision of a minutes file. The power follows from the
// decision's charter, which is its voting rule and electorate.
func CharterPower(w io.Writer, fileName string, file *minutesfile.File, asJSON bool) error {
	type decisionJSON struct {
		Decision string          `json:"decision"`
		Power    json.RawMessage `json:"power"`
	}
	var decisions []decisionJSON
	hasCharter := false

	for _, charter := range minutesfile.Charters(file) {
		if charter.Rule == nil || charter.Rule.GetMethod() == eventv1.Method_METHOD_ELSEWHERE {
			continue
		}
		hasCharter = true

		votingPower, err := role.PreviewPower(charter.Rule, charter.Electors)
		if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
			line, column := file.Place(charter.Path)
			message := fmt.Sprintf("%s:%d:%d %s: %s", fileName, line, column, charter.Path, terminal.Explain(refusal))
			return terminal.Refusal(message)
		}
		if err != nil {
			return err
		}

		powerMessage := views.PowerMessage(votingPower)
		if asJSON {
			var data []byte
			data, err = protojson.MarshalOptions{UseProtoNames: true}.Marshal(powerMessage)
			decisions = append(decisions, decisionJSON{charter.Decision, data})
		} else {
			err = printPower(w, charter.Decision, powerMessage)
		}
		if err != nil {
			return err
		}
	}

	if asJSON {
		return terminal.WriteJSON(w, decisions)
	}
	if !hasCharter {
		printSentence(w, "power/no-charter")
	}

	return nil
}

func printPower(w io.Writer, decisionID string, response *apiv1.PowerResponse) error {
	_, _ = fmt.Fprintln(w, decisionID)

	table := terminal.NewTable(w)
	anyEstimated := false
	for _, voterOrGroup := range slices.Concat(response.Seats, response.Groups) {
		share := fractionInPercent(voterOrGroup.Power)
		if voterOrGroup.Estimated {
			anyEstimated = true
			share = "~ " + share
		}

		blocText := ""
		if voterOrGroup.PowerAmongBlocs != "" {
			blocText = terminal.Sentence("power/among-blocs", "power", fractionInPercent(voterOrGroup.PowerAmongBlocs))
		}
		printRow(table, "  "+voterOrGroup.Who, voterOrGroup.Power, share, blocText)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if anyEstimated {
		printSentence(w, "power/estimated")
	}

	for _, group := range response.Groups {
		if role.IsStrictUsers(group.Who) {
			printSentence(w, "power/users", "voters", group.Voters,
				"hundred", outOfHundred(group.Power), "hundred_blocs", outOfHundred(group.PowerAmongBlocs))
		}
	}

	if len(response.Proposals) > 0 {
		printSentence(w, "power/proposals")
	}
	for _, ruleChange := range response.Proposals {
		effect := terminal.Sentence("power/proposal-"+ruleChange.Kind,
			"hundred", outOfHundred(ruleChange.Power), "hundred_blocs", outOfHundred(ruleChange.PowerAmongBlocs))
		_, _ = fmt.Fprintf(w, "  %s: %s\n", ruleChange.Kind, effect)
	}

	_, err := fmt.Fprintln(w)
	return err
}

func fractionInPercent(fraction string) string {
	share, ok := new(big.Rat).SetString(fraction)
	if !ok {
		return ""
	}
	return percent(share)
}

// outOfHundred converts a fraction such as "3/8" to a whole number out of 100, rounded half up.
func outOfHundred(fraction string) int {
	share, ok := new(big.Rat).SetString(fraction)
	if !ok {
		return 0
	}
	probability, _ := share.Float64()
	return int(probability*100 + 0.5)
}

// choiceMethods maps the names in --method to the methods.
var choiceMethods = map[string]multichoice.Method{
	"one": multichoice.One, "approval": multichoice.Approval, "dots": multichoice.Dots, "ranked": multichoice.Ranked,
}

// estimateSeed is the fixed seed for Monte Carlo estimates, so that the same input always gives the same result.
const estimateSeed = 20260101

// MultiOptionVote describes a vote in which the voters choose among several options, and a bloc of those voters.
type MultiOptionVote struct {
	Method      string `json:"method"`
	OptionCount int    `json:"options"`
	Voters      int    `json:"voters"`
	BlocSize    int    `json:"side"` // how many of the voters vote alike; their joint power is computed
}

// MultiOptionPower writes the voting power of a bloc of voters in a vote among several options. If the exact power is
// unavailable, it writes a Monte Carlo estimate.
func MultiOptionPower(w io.Writer, vote MultiOptionVote, asJSON bool) error {
	rule := multichoice.Rule{Method: choiceMethods[vote.Method], Options: vote.OptionCount}
	if rule.Method == multichoice.Dots {
		rule.Dots, rule.DotsOnOne = vote.OptionCount, max(1, vote.OptionCount/2)
	}
	if err := rule.Validate(); err != nil {
		return err
	}
	blocSize := vote.BlocSize
	if blocSize < 1 || blocSize > vote.Voters {
		return terminal.Refusal(terminal.Sentence("power/side"))
	}

	random := rand.New(rand.NewPCG(estimateSeed, 0))
	result := multichoice.PowerOf(rule, vote.Voters, blocSize, random.Uint64)
	messageKey, exactPower := "power/options-estimated", ""
	if result.Exact != nil {
		messageKey, exactPower = "power/options", result.Exact.RatString()
	}

	if asJSON {
		return terminal.WriteJSON(w, struct {
			MultiOptionVote
			Power string  `json:"power,omitempty"`
			Share float64 `json:"share"`
			Error float64 `json:"standard_error,omitempty"`
		}{vote, exactPower, result.Share, result.Error})
	}

	roundedPercent := int(result.Share*100 + 0.5)
	_, err := fmt.Fprintln(w, terminal.Sentence(messageKey,
		"side", blocSize, "voters", vote.Voters, "options", vote.OptionCount, "hundred", roundedPercent))
	return err
}
