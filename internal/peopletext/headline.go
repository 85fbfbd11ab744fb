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

var lowerWordKeys = map[evidence.RowWord]string{
	evidence.WordNone: "page/marks-overall-none", evidence.WordConsultative: "page/marks-overall-consultative",
}

// Headline has a sentence for each known matter on which someone has a mark, plans first. Only the terminal prints it.
func (w Writer) Headline(table *apiv1.PeopleTable) (headline []Sentence) {
	for _, matter := range decision.Matters() {
		var cells []*apiv1.MarkCell
		for _, group := range table.Groups {
			cells = append(cells, cellsOn(matter, group.Table, group.Table.People...)...)
		}
		if len(cells) == 0 {
			continue
		}

		on, row := w.say(onMatterKeys[matter]), rowOn(table.Rows, matter)
		claim, prevailing := w.claimAbout(cells, row)
		sentence := Sentence{Lead: strings.ToUpper(on[:1]) + on[1:] + ",", Claim: claim + ".", Caveat: w.caveat(row)}
		if exceeds(prevailing, row) { // other groups decided without such people
			sentence.Caveat = w.say(lowerWordKeys[evidence.RowWord(row.Word)])
		}
		headline = append(headline, sentence)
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

// usualPart returns the median of a person's roles, so that one showcase vote makes no headline. Absences count only if
// the median would otherwise exceed the first page's row, as when most decisions were taken without any service user.
func usualPart(cell *apiv1.MarkCell, row *apiv1.MatterRow) (kind string, decided uint32) {
	n := map[string]uint32{}
	for _, count := range cell.Counts {
		n[count.Kind] = count.Decisions
	}

	if kind = median(n, n[peopletable.DidNotVote]); exceeds(kind, row) {
		kind = median(n, n[peopletable.DidNotVote]+n[peopletable.Absent])
	}
	return kind, n[peopletable.Decisive]
}

// median takes the number of marks by kind, and how many decisions count as missed. Absent stands for these.
func median(n map[string]uint32, missed uint32) string {
	decided, heard := n[peopletable.Decisive], n[peopletable.Consultative]
	known, unknown := decided+heard+n[peopletable.LeftOut]+missed, n[peopletable.Other]+n[peopletable.Questioned]
	switch {
	case known == 0 && n[peopletable.Absent] > unknown:
		return peopletable.Absent
	case unknown >= known:
		return peopletable.Other
	case 2*decided >= known:
		return peopletable.Decisive
	case 2*(decided+heard) >= known:
		return peopletable.Consultative
	case n[peopletable.LeftOut] >= missed:
		return peopletable.LeftOut
	}
	return peopletable.Absent
}

func exceeds(kind string, row *apiv1.MatterRow) bool {
	switch evidence.RowWord(row.GetWord()) {
	case evidence.WordNone:
		return kind == peopletable.Decisive || kind == peopletable.Consultative
	case evidence.WordConsultative:
		return kind == peopletable.Decisive
	}
	return false
}

func (w Writer) claimAbout(cells []*apiv1.MarkCell, row *apiv1.MatterRow) (claim, prevailing string) {
	byPart, deciders := map[string]int{}, 0
	for _, cell := range cells {
		usual, decided := usualPart(cell, row)
		deciders += int(min(decided, 1))
		if byPart[usual]++; 2*byPart[usual] > len(cells) {
			prevailing = usual
		}
	}

	switch {
	case prevailing == peopletable.Other:
		return w.say("page/marks-unclear"), prevailing
	case prevailing == "":
		claim = w.say("page/marks-mixed")
	case len(cells) == 1:
		return w.say("page/part-one-" + prevailing), prevailing
	case byPart[prevailing] == len(cells):
		claim = w.say("page/part-all-" + prevailing)
	default:
		claim = w.say("page/part-most-" + prevailing)
	}

	switch {
	case deciders > 0 && prevailing != peopletable.Decisive:
		claim += ", " + w.say("page/marks-some-decided", "n", deciders)
	case deciders == 0 && byPart[peopletable.Other] == 0 && byPart[peopletable.Consultative] > 0:
		claim += ", " + w.say("page/marks-none-decided")
	}
	return claim, prevailing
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
