package printer

import (
	"fmt"
	"io"
	"math/rand/v2"

	"tavolo/pkg/domain/options"
	"tavolo/services/tavolo/internal/terminal"
)

// choiceMethods maps the names in --method to the methods.
var choiceMethods = map[string]options.Method{
	"one": options.One, "approval": options.Approval, "dots": options.Dots, "ranked": options.Ranked,
}

// estimateSeed seeds the random numbers of an estimate, so that the same question has the same answer.
const estimateSeed = 20260101

// Choice is a vote among several options.
type Choice struct {
	Method  string `json:"method"`
	Options int    `json:"options"`
	Voters  int    `json:"voters"`
	Side    int    `json:"side"` // how many of the voters vote alike
}

// ChoicePower writes what the side can achieve in a choice.
func ChoicePower(w io.Writer, choice Choice, asJSON bool) error {
	rule := options.Rule{Method: choiceMethods[choice.Method], Options: choice.Options}
	if rule.Method == options.Dots {
		rule.Dots, rule.DotsOnOne = choice.Options, max(1, choice.Options/2)
	}
	if err := rule.Validate(); err != nil {
		return err
	}
	if choice.Side < 1 || choice.Voters < choice.Side {
		return terminal.Refusal(terminal.Sentence("power/side"))
	}

	result := options.PowerOf(rule, choice.Voters, choice.Side, rand.New(rand.NewPCG(estimateSeed, 0)).Uint64)
	key, fraction := "power/options-estimated", ""
	if result.Exact != nil {
		key, fraction = "power/options", result.Exact.RatString()
	}

	if asJSON {
		return terminal.WriteJSON(w, struct {
			Choice
			Power string  `json:"power,omitempty"`
			Share float64 `json:"share"`
			Error float64 `json:"standard_error,omitempty"`
		}{choice, fraction, result.Share, result.Error})
	}

	_, err := fmt.Fprintln(w, terminal.Sentence(key,
		"side", choice.Side, "voters", choice.Voters, "options", choice.Options, "hundred", int(result.Share*100+0.5)))
	return err
}
