package printer

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math/big"
	"slices"
	"strings"
	"sync"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	sidePrefix = "constituency:"
	allUsers   = sidePrefix + "user"
	// unknownSide heads the people whose side the caller cannot read.
	unknownSide = sidePrefix
)

// firstSides come before all others, in this order.
var firstSides = []string{evidence.Strict, allUsers, sidePrefix + "family", sidePrefix + "psw", evidence.Broad}

// RolesInWords writes a table for each decision: every side with its people, service users first, and the reason for
// each role as a sentence. sides has the code of each person's side by pseudonym. hint is the last paragraph.
func RolesInWords(w io.Writer, decisions []*apiv1.DecisionRoles, sides map[string]string, hint string) error {
	if len(decisions) == 0 {
		hint = terminal.Sentence("cli/no-decisions")
	}

	for _, decision := range decisions {
		for _, paragraph := range decisionHeading(decision, "words") {
			printRow(w, strings.Join(wrap(paragraph, terminal.Width(w)), "\n"))
		}
		printRow(w)
		printRow(w, wrappedTable(wordRows(decision, sides), terminal.Width(w)))
		for _, text := range []string{roletext.Settlement(terminal.Language(), decision.Roles, decision.Summary), remarks(decision)} {
			if text != "" {
				printRow(w, strings.Join(wrap(text, terminal.Width(w)), "\n")+"\n")
			}
		}
	}

	_, err := fmt.Fprintln(w, hint)
	return err
}

// sideBlock is a side's own role, which may be nil, and the roles of its people.
type sideBlock struct {
	own    *apiv1.Judgement
	people []*apiv1.Judgement
}

func blocksBySide(d *apiv1.DecisionRoles, sides map[string]string) map[string]sideBlock {
	blocks := map[string]sideBlock{}
	for _, judgement := range d.Roles {
		if role.IsGroup(judgement.Who) {
			blocks[judgement.Who] = sideBlock{judgement, blocks[judgement.Who].people}
		} else {
			side := sidePrefix + sides[judgement.Participant]
			blocks[side] = sideBlock{blocks[side].own, append(blocks[side].people, judgement)}
		}
	}

	// Service users get a second row only if those whom the department employs change their role.
	if users, exists := blocks[allUsers]; exists && (users.own == nil || sameRole(d, users.own, blocks[evidence.Strict].own)) {
		blocks[evidence.Strict] = sideBlock{blocks[evidence.Strict].own, users.people}
		delete(blocks, allUsers)
	}
	return blocks
}

func roleRow(d *apiv1.DecisionRoles, who string, judgement *apiv1.Judgement) wordRow {
	c, lang := roletext.Case{Judgement: judgement, Summary: d.Summary}, terminal.Language()
	return wordRow{who, roletext.Word(lang, c), roletext.Explain(lang, c).Part}
}

func sameRole(d *apiv1.DecisionRoles, a, b *apiv1.Judgement) bool {
	return a != nil && b != nil && roleRow(d, "", a) == roleRow(d, "", b)
}

func wordRows(d *apiv1.DecisionRoles, sides map[string]string) []wordRow {
	rows := []wordRow{{terminal.Text("cli/roles-who"), terminal.Text("cli/roles-role"), terminal.Text("cli/roles-why")}}
	var previous *apiv1.Judgement
	add := func(who string, judgement *apiv1.Judgement) {
		row := roleRow(d, who, judgement)
		if sameRole(d, judgement, previous) {
			row.detail = terminal.Text("cli/roles-same-reason")
		}
		rows, previous = append(rows, row), judgement
	}

	blocks := blocksBySide(d, sides)
	for _, side := range slices.SortedFunc(maps.Keys(blocks), compareSides) {
		block := blocks[side]
		if block.own != nil {
			add(sideLabel(side), block.own)
		} else {
			rows = append(rows, wordRow{who: sideLabel(side)})
		}

		for people := block.people; len(people) > 0; {
			first := people[0]
			var ids []string
			people = slices.DeleteFunc(people, func(person *apiv1.Judgement) bool {
				if sameRole(d, person, first) {
					ids = append(ids, person.Who)
				}
				return sameRole(d, person, first)
			})
			add("  "+strings.Join(ids, ", "), first)
		}
	}

	return rows
}

// remarks are about service users, or about the one person or side that was asked for.
func remarks(d *apiv1.DecisionRoles) string {
	roles := d.Roles
	i := slices.IndexFunc(roles, func(j *apiv1.Judgement) bool { return j.Who == evidence.Strict || len(roles) == 1 })
	if i < 0 {
		return ""
	}

	var sentences []string
	if power, ok := new(big.Rat).SetString(roles[i].Power); ok {
		sentences = append(sentences, terminal.Text("cli/roles-power", "share", percent(power)))
	}
	c := roletext.Case{Judgement: roles[i], Summary: d.Summary}
	c.HasDismissal = d.HasDismissal || slices.ContainsFunc(roles, roletext.IsDismissed)
	for _, flag := range roletext.Remarks(c) {
		sentences = append(sentences, terminal.Sentence("flag/"+flag))
	}

	if len(sentences) == 0 {
		return ""
	}
	return sideLabel(roles[i].Who) + ": " + strings.Join(sentences, " ")
}

func compareSides(a, b string) int {
	rank := func(side string) int {
		if i := slices.Index(firstSides, side); i >= 0 {
			return i
		}
		return len(firstSides)
	}
	return cmp.Or(rank(a)-rank(b), strings.Compare(a, b))
}

var catalogued = sync.OnceValue(func() []string { return catalogue.Codes(catalogue.English) })

// A person's id, and the code of a side that a group has made up, stay as they are.
func sideLabel(who string) string {
	switch who {
	case evidence.Strict:
		return terminal.Sentence("constituency/user")
	case allUsers:
		return terminal.Text("cli/roles-users-employed")
	case evidence.Broad:
		return terminal.Text("cli/roles-users-broad")
	case unknownSide:
		return terminal.Text("cli/roles-people")
	}

	code, isSide := strings.CutPrefix(who, sidePrefix)
	if !isSide {
		return who
	}
	if key := "constituency/" + code; slices.Contains(catalogued(), key) {
		return terminal.Sentence(key)
	}
	return code
}

func summaryInWords(w io.Writer, summaries []*apiv1.RoleSummary) error {
	rows := []wordRow{{terminal.Text("cli/roles-who"), terminal.Text("cli/roles-decisions"), terminal.Text("cli/roles-by-role")}}
	for _, summary := range summaries {
		counts := formatDistribution(roleWord, summary.Distribution) + ", " +
			terminal.Text("cli/roles-excluded", "n", sum(summary.Excluded))
		rows = append(rows, wordRow{sideLabel(summary.Who), fmt.Sprint(summary.Included), counts})
	}

	_, err := io.WriteString(w, wrappedTable(rows, terminal.Width(w)))
	return err
}
