package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"

	"tavolo/pkg/domain/options"
)

// choiceMethods maps the names in --method to the methods.
var choiceMethods = map[string]options.Method{"one": options.One, "approval": options.Approval, "dots": options.Dots, "ranked": options.Ranked}

// estimateSeed seeds the random numbers of an estimate, so that the same question has the same answer.
const estimateSeed = 20260101

// printOptions shows what a side can achieve where people choose among several options.
func (c *powerCmd) printOptions(w io.Writer) error {
	lang := language()
	rule := options.Rule{Method: choiceMethods[c.Method], Options: c.Options}
	if rule.Method == options.Dots {
		rule.Dots, rule.DotsOnOne = c.Options, max(1, c.Options/2)
	}
	if err := rule.Validate(); err != nil {
		return err
	}
	if c.Side < 1 || c.Voters < c.Side {
		return refused{sentence("power/side", lang, nil)}
	}

	p := options.PowerOf(rule, c.Voters, c.Side, rand.New(rand.NewPCG(estimateSeed, 0)).Uint64)
	if c.Format == "json" {
		out := struct {
			Method  string  `json:"method"`
			Options int     `json:"options"`
			Voters  int     `json:"voters"`
			Side    int     `json:"side"`
			Power   string  `json:"power,omitempty"` // a fraction, where it is exact
			Share   float64 `json:"share"`
			Error   float64 `json:"standard_error,omitempty"`
		}{Method: c.Method, Options: c.Options, Voters: c.Voters, Side: c.Side, Share: p.Share, Error: p.Error}

		if p.Exact != nil {
			out.Power = p.Exact.RatString()
		}

		e := json.NewEncoder(w)
		e.SetIndent("", " ")
		return e.Encode(out)
	}

	args := map[string]string{"side": strconv.Itoa(c.Side), "voters": strconv.Itoa(c.Voters), "options": strconv.Itoa(c.Options), "hundred": strconv.Itoa(int(p.Share*100 + 0.5))}
	code := "power/options"
	if p.Exact == nil {
		code = "power/options-estimated"
	}

	_, err := fmt.Fprintln(w, sentence(code, lang, args))
	return err
}
