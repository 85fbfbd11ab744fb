package peopletext

import (
	"strings"

	"tavolo/internal/peopletable"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Sentence is what a headline says about one matter. Lead and Caveat may be empty.
type Sentence struct{ Lead, Claim, Caveat string }

func (s Sentence) String() string { return join(" ", s.Lead, s.Claim, s.Caveat) }

var onMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans", eventv1.Matter_MATTER_SERVICE: "page/first-on-service",
	eventv1.Matter_MATTER_GROUP: "page/first-on-group",
}

// Headline has a sentence for each known matter on which someone has a mark, plans first.
func (w Writer) Headline(table *apiv1.PeopleTable) (headline []Sentence) {
	for _, matter := range decision.Matters() {
		var cells []*apiv1.MarkCell
		for _, group := range table.Groups {
			cells = append(cells, cellsOn(matter, group.Table, group.Table.People...)...)
		}
		if len(cells) == 0 {
			continue
		}

		on := w.say(onMatterKeys[matter])
		headline = append(headline, Sentence{
			Lead: strings.ToUpper(on[:1]) + on[1:] + ",", Claim: w.claimAbout(cells) + ".",
			Caveat: w.caveat(rowOn(table.Rows, matter)),
		})
	}
	return headline
}

// PersonHeadline is Headline for one row. rows are those of the group's first page, or nil.
func (w Writer) PersonHeadline(table *apiv1.MarkTable, person *apiv1.MarkRow, rows []*apiv1.MatterRow) (headline []Sentence) {
	for _, matter := range decision.Matters() {
		for _, cell := range cellsOn(matter, table, person) {
			usual, decided := usualPart(cell)
			claim := w.about("usually-"+usual, "on", w.say(onMatterKeys[matter]))
			if usual != peopletable.Decisive && decided > 0 {
				claim += ", " + w.about("also-decided", "n", decided)
			}
			headline = append(headline, Sentence{Claim: claim + ".", Caveat: w.caveat(rowOn(rows, matter))})
		}
	}
	return headline
}

func cellsOn(matter eventv1.Matter, table *apiv1.MarkTable, people ...*apiv1.MarkRow) (cells []*apiv1.MarkCell) {
	for i, column := range table.GetColumns() {
		for _, person := range people {
			if column.Matter == matter && len(person.Cells[i].Counts) > 0 {
				cells = append(cells, person.Cells[i])
			}
		}
	}
	return cells
}

// usualPart returns the median of a person's roles where they were not absent, so that one showcase vote makes no
// headline. Absent also stands for a vote that was not used.
func usualPart(cell *apiv1.MarkCell) (kind string, decided uint32) {
	n := map[string]uint32{}
	for _, count := range cell.Counts {
		n[count.Kind] = count.Decisions
	}

	decided, heard := n[peopletable.Decisive], n[peopletable.Consultative]
	known, unknown := decided+heard+n[peopletable.LeftOut]+n[peopletable.DidNotVote], n[peopletable.Other]+n[peopletable.Questioned]
	switch {
	case known == 0 && n[peopletable.Absent] > unknown:
		return peopletable.Absent, decided
	case unknown >= known:
		return peopletable.Other, decided
	case 2*decided >= known:
		return peopletable.Decisive, decided
	case 2*(decided+heard) >= known:
		return peopletable.Consultative, decided
	case n[peopletable.LeftOut] >= n[peopletable.DidNotVote]:
		return peopletable.LeftOut, decided
	}
	return peopletable.Absent, decided
}

func (w Writer) claimAbout(cells []*apiv1.MarkCell) string {
	byPart, deciders, prevailing := map[string]int{}, 0, ""
	for _, cell := range cells {
		usual, decided := usualPart(cell)
		deciders += int(min(decided, 1))
		if byPart[usual]++; 2*byPart[usual] > len(cells) {
			prevailing = usual
		}
	}

	var claim string
	switch {
	case prevailing == peopletable.Other:
		return w.say("page/marks-unclear")
	case prevailing == "":
		claim = w.say("page/marks-mixed")
	case len(cells) == 1:
		return w.say("page/part-one-" + prevailing)
	case byPart[prevailing] == len(cells):
		claim = w.say("page/part-all-" + prevailing)
	default:
		claim = w.say("page/part-most-" + prevailing)
	}

	switch {
	case deciders > 0 && prevailing != peopletable.Decisive:
		return claim + ", " + w.say("page/marks-some-decided", "n", deciders)
	case deciders == 0 && byPart[peopletable.Other] == 0 && byPart[peopletable.Consultative] > 0:
		return claim + ", " + w.say("page/marks-none-decided")
	}
	return claim
}

func (w Writer) caveat(row *apiv1.MatterRow) string {
	if evidence.RowWord(row.GetWord()) == evidence.WordTooFew {
		return w.say("page/marks-only", "n", row.Decisions)
	}
	if doubt := w.doubt(row); doubt != "" {
		return doubt + "."
	}
	return ""
}
