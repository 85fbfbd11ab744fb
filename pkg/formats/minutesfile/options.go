package minutesfile

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
)

// This file handles decisions among several options. The form of a ballot depends on the voting method:
//
//	one, approval   choices: sab, or choices: [sab, dom]
//	dots            choices: {sab: 3, dom: 2}
//	ranked          ranking: [sab, [dom, lun]]; an inner list is a tie, omitted options come last
//
// [none] means "none of these options". For a person who is only consulted, the same keys contain advice.

// NoneOfThese is the id of the implicit option "none of these", which files do not list.
const NoneOfThese = "none"

// minOptions and maxOptions limit the number of options in a decision.
const minOptions, maxOptions = 2, 20

// Option is one alternative that people could choose.
type Option struct {
	ID    string `json:"id"`
	Title string `json:"title,omitempty"`
	// Votes is the number of votes for the option. It is given only for a secret vote, whose ballots are unknown.
	Votes int64 `json:"votes,omitempty"`
	// Place is the 1-based rank of the option among the winners of a secret vote, or 0 if it did not win.
	Place int64 `json:"place,omitempty"`
}

// Lot describes how a tie was broken by drawing lots. Only one of its fields is set.
type Lot struct {
	// Seed is the random seed if Tavolo drew the lots. The draw can be reproduced from it with multichoice.LotOrder.
	Seed string `json:"seed,omitempty"`
	// Drawn lists the ids of the winning options if people drew the lots by hand.
	Drawn []string `json:"drawn,omitempty"`
}

var lotCodec = objectCodec[Lot]{
	name: "lot", inline: true,
	fields: []fieldCodec[Lot]{
		textField("seed", func(l *Lot) *string { return &l.Seed }),
		textsField("drawn", func(l *Lot) *[]string { return &l.Drawn }),
	},
}

// Choices maps the id of each chosen option to its number of dots (points) with MethodDots, and to 1 with other
// methods.
type Choices map[string]int64

// Ranking lists option ids from the most to the least preferred. Options of equal rank share an inner list.
type Ranking [][]string

var optionCodec = objectCodec[Option]{
	name: "option", inline: true,
	fields: []fieldCodec[Option]{
		idField("id", func(o *Option) *string { return &o.ID }).asRequired(),
		textField("title", func(o *Option) *string { return &o.Title }),
		numberField("votes", 0, 0, func(o *Option) *int64 { return &o.Votes }),
		numberField("place", 1, 0, func(o *Option) *int64 { return &o.Place }),
	},
}

// readChoices reads a ballot on several options. It is written as one option id, a list of ids, or an object with the
// number of dots (points) for each id. In the first two forms, each chosen option gets one dot.
func readChoices(r *reader, n *node) Choices {
	chosen := Choices{}
	switch n.kind {
	case objectNode:
		for _, child := range n.children {
			chosen[child.key] = r.readWholeNumber(child, 1)
		}
	case listNode:
		for _, id := range readList(r, n, distinctIDReader()) {
			chosen[id] = 1
		}
	default:
		chosen[readID(r, n)] = 1
	}

	return chosen
}

// choicesNode encodes a ballot as a list of option ids. If any option has more than one dot (point), it encodes an
// object with the dots for each id instead.
func choicesNode(chosen *Choices) *node {
	for _, dots := range *chosen {
		if dots > 1 {
			return newMapNode(*chosen, newNumberNode)
		}
	}
	return newListNode(slices.Sorted(maps.Keys(*chosen)), oneLine, newCodeNode)
}

// readRanking reads a ranked ballot. Each entry is an option id, or a list of ids of equal rank.
func readRanking(r *reader, n *node) Ranking {
	readOption := distinctIDReader()
	return readList(r, n, func(r *reader, rank *node) []string {
		if rank.kind == listNode {
			return readList(r, rank, readOption)
		}
		return []string{readOption(r, rank)}
	})
}

func rankingNode(ranking *Ranking) *node {
	return newListNode(*ranking, oneLine, func(idsOfEqualRank *[]string) *node {
		optionIDs := *idsOfEqualRank
		if len(optionIDs) == 1 {
			return newCodeNode(&optionIDs[0])
		}
		return newListNode(optionIDs, oneLine, newCodeNode)
	})
}

func distinctIDReader() func(*reader, *node) string {
	seen := map[string]bool{}
	return func(r *reader, n *node) string {
		id := readID(r, n)
		if id != "" && seen[id] {
			r.reportInvalid(n, "minutes/duplicate-entry", "id", shorten(id))
		}
		seen[id] = true
		return id
	}
}

// flattenMethod supports an alternative notation in which the settings of a voting method are nested under its name. It
// rewrites "dots: {dots: 5, most: 3}" in the rule node to "dots: 5, most: 3".
func flattenMethod(rule *node) {
	for i, child := range rule.children {
		isMethodName := child.key == string(MethodDots) || child.key == string(MethodRanked)
		if isMethodName && child.kind == objectNode {
			rule.children = slices.Replace(rule.children, i, i+1, child.children...)
			return
		}
	}
}

func (e *Elector) pickedOptions() bool { return e.Choices != nil || e.Ranking != nil }

// marksByOption returns the number that the elector's ballot gives to each option, by option id. The number is the
// 1-based rank on a ranked ballot, and otherwise the dots (points) for the option.
func (e *Elector) marksByOption() map[string]int64 {
	rankOrPointsByOption := map[string]int64{}
	if e.Choices != nil {
		maps.Copy(rankOrPointsByOption, *e.Choices)
	}

	if e.Ranking != nil {
		for rank, ids := range *e.Ranking {
			for _, id := range ids {
				rankOrPointsByOption[id] = int64(rank) + 1
			}
		}
	}

	return rankOrPointsByOption
}

func (c *checker) checkOptions(d *Decision, n *node) {
	rule := d.rule()
	if d.Lot != nil && (rule == nil || rule.Tie != TieLot) {
		c.report(n.get("lot"), "minutes/lot-without-rule")
	}
	if len(d.Options) == 0 {
		c.checkWithoutOptions(d, rule, n)
		return
	}

	problemsBefore := len(c.problems)
	optionIDs := c.checkOptionIDs(d.Options, n.get("options"))
	if rule != nil && !rule.Method.AmongOptions() {
		c.report(n.get("charter").get("rule").get("method"), "minutes/options-method", "method", string(rule.Method))
		return
	}

	c.checkOptionResults(d, n)
	if len(d.Options) < minOptions || len(d.Options) > maxOptions {
		c.report(n.get("options"), "minutes/options-count", "found", strconv.Itoa(len(d.Options)))
	}
	if len(c.problems) > problemsBefore {
		return // further checks need valid options
	}

	if d.Lot != nil {
		for _, id := range d.Lot.Drawn {
			if optionIDs[id] == nil {
				c.report(n.get("lot").get("drawn"), "minutes/unknown-option", "id", shorten(id))
			}
		}
	}

	for i := range d.Electorate {
		c.checkChoices(d, rule, &d.Electorate[i], n.get("electorate").entry(i), optionIDs)
	}
}

func (c *checker) checkWithoutOptions(d *Decision, rule *Rule, n *node) {
	if d.Lot != nil { // a random draw broke a tie; it can only have drawn "for" or "against"
		for _, id := range d.Lot.Drawn {
			if id != string(ChoiceFor) && id != string(ChoiceAgainst) {
				c.report(n.get("lot").get("drawn"), "minutes/lot-yes-or-no", "id", shorten(id))
			}
		}
	}

	if rule != nil && rule.Method.AmongOptions() {
		c.report(n.get("charter").get("rule").get("method"), "minutes/options-missing", "method", string(rule.Method))
		return
	}

	for i := range d.Electorate {
		c.reportKeys(n.get("electorate").entry(i), "minutes/choices-without-options", "choices", "ranking")
	}
}

func (c *checker) reportKeys(n *node, code string, forbiddenKeys ...string) {
	for _, key := range forbiddenKeys {
		if child := n.get(key); child != nil {
			c.report(child, code, "key", key)
		}
	}
}

func (c *checker) checkOptionIDs(options []Option, n *node) idSet {
	ids := idSet{}
	for i, option := range options {
		idNode := n.entry(i).get("id")
		if option.ID == NoneOfThese {
			c.report(idNode, "minutes/option-none")
		}
		ids.addUnique(c, option.ID, idNode, "minutes/duplicate-option")
	}

	return ids
}

// checkOptionResults checks how a decision among several options states its result. If the vote is not secret, the file
// lists the ballots and must not state totals. If the vote is secret, the file cannot list ballots, so it must state
// the outcome and the winning options instead.
func (c *checker) checkOptionResults(d *Decision, n *node) {
	const problemCode = "minutes/options-need-ballots"
	c.reportKeys(n, problemCode, "tally", "tally_by_constituency", "claimed_consensus", "present_count")

	if !d.isSecret() {
		for i := range d.Options {
			c.reportKeys(n.get("options").entry(i), problemCode, "votes", "place")
		}
		return
	}

	hasWinner := slices.ContainsFunc(d.Options, func(o Option) bool { return o.Place > 0 })
	isAdopted := d.StatedOutcome == OutcomeAdopted
	if d.StatedOutcome == "" || isAdopted != hasWinner { // the outcome is required, and must agree with the options
		c.report(n.get("charter").get("secret"), "minutes/options-in-secret") // says what a secret vote must state
	}
}

// The choice of a person who is only consulted is advice, so it may appear even in a secret vote.
func (c *checker) checkChoices(d *Decision, rule *Rule, elector *Elector, n *node, optionIDs idSet) {
	c.reportKeys(n, "minutes/ballot-among-options", "ballot", "advice")
	if !elector.pickedOptions() {
		return
	}

	isBindingVote := elector.Standing != StandingConsulted
	if isBindingVote && d.isSecret() {
		c.report(cmp.Or(n.get("choices"), n.get("ranking")), "minutes/ballot-secret", "id", shorten(elector.Participant))
		return
	}

	choiceNode, key := n.get("choices"), "choices"
	if elector.Ranking != nil {
		choiceNode, key = n.get("ranking"), "ranking"
	}
	if isBindingVote {
		c.checkVote(elector, choiceNode)
	}

	marksByOption := elector.marksByOption()
	for _, id := range slices.Sorted(maps.Keys(marksByOption)) {
		if optionIDs[id] == nil && id != NoneOfThese {
			c.report(choiceNode, "minutes/unknown-option", "id", shorten(id))
			return
		}
	}

	combinesNoneWithOption := marksByOption[NoneOfThese] > 0 && len(marksByOption) > 1
	isRankedVote := rule != nil && rule.Method == MethodRanked
	hasRanking := elector.Ranking != nil
	switch {
	case hasRanking != isRankedVote, hasRanking && elector.Choices != nil:
		c.report(choiceNode, "minutes/choices-or-ranking", "key", key)
	// A ballot must not be empty. Only a ranking may list "none of these" beside other options.
	case len(marksByOption) == 0, !isRankedVote && combinesNoneWithOption:
		c.report(choiceNode, "minutes/choices-none", "key", key)
	case rule != nil && hasTooManyDots(marksByOption, rule):
		c.report(choiceNode, "minutes/choices-too-many", "method", string(rule.Method))
	}
}

// hasTooManyDots reports whether a ballot gives the options more dots (points) than the voting method allows.
func hasTooManyDots(dotsByOption map[string]int64, rule *Rule) bool {
	var total, mostOnOneOption int64
	for _, dots := range dotsByOption {
		total += dots
		mostOnOneOption = max(mostOnOneOption, dots)
	}

	switch {
	case rule.Method == MethodOne: // one dot in all
		return total > 1
	case rule.Method == MethodApproval: // one dot for each chosen option
		return total > int64(len(dotsByOption))
	case rule.Method == MethodDots && rule.Dots != 0: // the rule sets both limits
		return total > rule.Dots || mostOnOneOption > rule.Most
	}
	return false
}
