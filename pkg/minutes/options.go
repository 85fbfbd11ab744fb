package minutes

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
)

// Decisions among several options: the options, and how people chose.
//
//	one, approval   choices: sab, or choices: [sab, dom]
//	dots            choices: {sab: 3, dom: 2}
//	ranked          ranking: [sab, [dom, lun]]; an inner list is a tie, omitted options come last
//
// [none] means none of these options. For consulted people these keys contain their advice.

// NoneOfThese is the id of the implicit option "none of these", which files do not list.
const NoneOfThese = "none"

// Option is one alternative that people could choose.
type Option struct {
	ID    string `json:"id"`
	Title string `json:"title,omitempty"`
	// Votes and Place are the result of a secret vote without known choices. Place is the place that the option won,
	// from 1.
	Votes int64 `json:"votes,omitempty"`
	Place int64 `json:"place,omitempty"`
}

// Lot is how a lot decided between tied options.
type Lot struct {
	// Seed reproduces the draw; see options.Drawn. Drawn are the options drawn by hand. Only one of them is set.
	Seed  string   `json:"seed,omitempty"`
	Drawn []string `json:"drawn,omitempty"`
}

var lotObject = object[Lot]{
	name: "lot", inline: true,
	fields: []field[Lot]{
		textField("seed", func(l *Lot) *string { return &l.Seed }),
		textsField("drawn", func(l *Lot) *[]string { return &l.Drawn }),
	},
}

// Choices are the chosen options, with the number of dots on each for MethodDots.
type Choices map[string]int64

// Ranking is an order of options. Options that share a place are in the same list.
type Ranking [][]string

var optionObject = object[Option]{
	name: "option", inline: true,
	fields: []field[Option]{
		idField("id", func(o *Option) *string { return &o.ID }).asRequired(),
		textField("title", func(o *Option) *string { return &o.Title }),
		numberField("votes", 0, 0, func(o *Option) *int64 { return &o.Votes }),
		numberField("place", 1, 0, func(o *Option) *int64 { return &o.Place }),
	},
}

func choicesField(key string, at func(*Elector) **Choices) field[Elector] {
	return field[Elector]{
		key: key,
		read: func(r *reader, n *node, into *Elector) {
			chosen := Choices{}
			switch n.kind {
			case objectNode:
				for _, child := range n.children {
					chosen[child.key], _ = r.wholeNumber(child, 1)
				}
			case listNode:
				for _, child := range n.children {
					id, _ := r.id(child)
					if id != "" && chosen[id] > 0 {
						r.decodeProblem(child, "minutes/duplicate-entry", "id", shorten(id))
					}
					chosen[id] = 1
				}
			default:
				id, _ := r.id(n)
				chosen[id] = 1
			}

			*at(into) = &chosen
		},
		write: func(from *Elector) *node {
			chosen := *at(from)
			if chosen == nil {
				return nil
			}

			ids, dots := slices.Sorted(maps.Keys(*chosen)), false
			for _, n := range *chosen {
				dots = dots || n > 1
			}

			if !dots {
				return listNodeOf(ids, true, func(id *string) *node { return &node{kind: textNode, value: *id} })
			}

			n := &node{kind: objectNode, inline: true}
			for _, id := range ids {
				child := numberOf((*chosen)[id])
				child.key = id
				n.children = append(n.children, child)
			}

			return n
		},
	}
}

func rankingField(key string, at func(*Elector) **Ranking) field[Elector] {
	return field[Elector]{
		key: key,
		read: func(r *reader, n *node, into *Elector) {
			seen := map[string]bool{}
			id := func(r *reader, n *node) string {
				id, _ := r.id(n)
				if id != "" && seen[id] {
					r.decodeProblem(n, "minutes/duplicate-entry", "id", shorten(id))
				}
				seen[id] = true
				return id
			}

			order := Ranking(listOf(r, n, func(r *reader, place *node) []string {
				if place.kind == listNode {
					return listOf(r, place, id)
				}
				return []string{id(r, place)}
			}))

			*at(into) = &order
		},
		write: func(from *Elector) *node {
			order := *at(from)
			if order == nil {
				return nil
			}

			text := func(id *string) *node { return &node{kind: textNode, value: *id} }
			return listNodeOf(*order, true, func(place *[]string) *node {
				if len(*place) == 1 {
					return text(&(*place)[0])
				}
				return listNodeOf(*place, true, text)
			})
		},
	}
}

// flattenMethod moves the members of an object under the method's name into the rule: "dots: {dots: 5, most: 3}"
// becomes "dots: 5, most: 3".
func flattenMethod(rule *node) {
	for i, child := range rule.children {
		if child.kind == objectNode && (child.key == string(MethodDots) || child.key == string(MethodRanked)) {
			rule.children = slices.Replace(rule.children, i, i+1, child.children...)
			return
		}
	}
}

// hasChoice reports whether the file has the person's choice among options.
func (e *Elector) hasChoice() bool { return e.Choices != nil || e.Ranking != nil }

// marks returns the chosen options with their number of dots or their place in the ranking.
func (e *Elector) marks() map[string]int64 {
	marks := map[string]int64{}
	if e.Choices != nil {
		maps.Copy(marks, *e.Choices)
	}

	if e.Ranking != nil {
		for place, ids := range *e.Ranking {
			for _, id := range ids {
				marks[id] = int64(place) + 1
			}
		}
	}

	return marks
}

// checkOptions checks a decision among several options, and refuses their keys in other decisions.
func (c *checker) checkOptions(d *Decision, n *node) {
	var rule *Rule
	if d.Charter != nil {
		rule = d.Charter.Rule
	}

	method := n.get("charter").get("rule").get("method")
	if len(d.Options) == 0 {
		c.checkLot(d, rule, n)
		if d.Lot != nil {
			for _, id := range d.Lot.Drawn {
				if id != string(ChoiceFor) && id != string(ChoiceAgainst) {
					c.refuse(n.get("lot").get("drawn"), "minutes/lot-yes-or-no", "id", shorten(id))
				}
			}
		}

		if rule != nil && rule.Method.AmongOptions() {
			c.refuse(method, "minutes/options-missing", "method", string(rule.Method))
			return
		}

		for i := range d.Electorate {
			for _, key := range []string{"choices", "ranking"} {
				if at := n.get("electorate").at(i).get(key); at != nil {
					c.refuse(at, "minutes/choices-without-options", "key", key)
				}
			}
		}

		return
	}

	at := n.get("options")
	c.checkLot(d, rule, n)
	seen, before := idSet{}, len(c.problems)
	for i, o := range d.Options {
		id := at.at(i).get("id")
		if o.ID == NoneOfThese {
			c.refuse(id, "minutes/option-none")
		}
		seen.check(c, o.ID, id, "minutes/duplicate-option")
	}

	if rule != nil && !rule.Method.AmongOptions() {
		c.refuse(method, "minutes/options-method", "method", string(rule.Method))
		return
	}

	for _, key := range []string{"tally", "tally_by_constituency", "claimed_consensus", "present_count"} {
		if x := n.get(key); x != nil {
			c.refuse(x, "minutes/options-need-ballots", "key", key)
		}
	}

	secret, won := d.Charter != nil && d.Charter.Secret, 0
	for i, o := range d.Options {
		for _, key := range []string{"votes", "place"} {
			if x := at.at(i).get(key); x != nil && !secret {
				c.refuse(x, "minutes/options-need-ballots", "key", key)
			}
		}
		if o.Place > 0 {
			won++
		}
	}

	if secret && (d.StatedOutcome == "" || (d.StatedOutcome == OutcomeAdopted) != (won > 0)) {
		c.refuse(n.get("charter").get("secret"), "minutes/options-in-secret")
	}
	if len(d.Options) < 2 || len(d.Options) > 20 {
		c.refuse(at, "minutes/options-count", "found", strconv.Itoa(len(d.Options)))
	}
	if len(c.problems) > before {
		return // further checks need valid options
	}

	if d.Lot != nil {
		for _, id := range d.Lot.Drawn {
			if seen[id] == nil {
				c.refuse(n.get("lot").get("drawn"), "minutes/unknown-option", "id", shorten(id))
			}
		}
	}

	for i := range d.Electorate {
		c.checkChoices(d, rule, &d.Electorate[i], n.get("electorate").at(i), seen)
	}
}

// checkLot refuses a lot that the rule does not provide for.
func (c *checker) checkLot(d *Decision, rule *Rule, n *node) {
	if d.Lot != nil && (rule == nil || rule.Tie != TieLot) {
		c.refuse(n.get("lot"), "minutes/lot-without-rule")
	}
}

// checkChoices checks one person's choice.
func (c *checker) checkChoices(d *Decision, rule *Rule, e *Elector, n *node, known idSet) {
	for _, key := range []string{"ballot", "advice"} {
		if at := n.get(key); at != nil {
			c.refuse(at, "minutes/ballot-among-options", "key", key)
		}
	}

	if !e.hasChoice() {
		return
	}

	if d.Charter != nil && d.Charter.Secret && e.Standing != StandingConsulted {
		c.refuse(cmp.Or(n.get("choices"), n.get("ranking")), "minutes/ballot-secret", "id", shorten(e.Participant))
		return
	}

	at, key := n.get("choices"), "choices"
	if e.Ranking != nil {
		at, key = n.get("ranking"), "ranking"
	}
	if e.Standing != StandingConsulted {
		c.checkVote(e, at)
	}

	marks, sum, most := e.marks(), int64(0), int64(0)
	for _, id := range slices.Sorted(maps.Keys(marks)) {
		sum, most = sum+marks[id], max(most, marks[id])
		if known[id] == nil && id != NoneOfThese {
			c.refuse(at, "minutes/unknown-option", "id", shorten(id))
			return
		}
	}

	none := marks[NoneOfThese] > 0
	ranked := rule != nil && rule.Method == MethodRanked
	switch {
	case (e.Ranking != nil) != ranked || e.Ranking != nil && e.Choices != nil:
		c.refuse(at, "minutes/choices-or-ranking", "key", key)
	case len(marks) == 0, !ranked && none && len(marks) > 1:
		c.refuse(at, "minutes/choices-none", "key", key)
	case ranked || rule == nil || rule.Method == MethodDots && rule.Dots == 0:
	case rule.Method == MethodOne && sum > 1, rule.Method == MethodApproval && sum > int64(len(marks)), rule.Method == MethodDots && (sum > rule.Dots || most > rule.Most):
		c.refuse(at, "minutes/choices-too-many", "method", string(rule.Method))
	}
}
