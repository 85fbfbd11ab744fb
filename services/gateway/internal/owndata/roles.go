package owndata

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/peopletext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

type markedDecision struct {
	*apiv1.MarkedDecision
	mark *apiv1.RoleMark
}

// describeRoles lists a person's roles with the words of her own year, the oldest first.
func describeRoles(loc doc.Locale, group GroupData) exportSection {
	var decisions []markedDecision
	for _, table := range group.Roles {
		decisions = append(decisions, markedIn(table)...)
	}
	slices.SortStableFunc(decisions, func(a, b markedDecision) int {
		return a.Summary.GetDecidedAt().AsTime().Compare(b.Summary.GetDecidedAt().AsTime())
	})

	words := peopletext.Writer{Language: string(loc), IsOwn: true}
	section := exportSection{Title: loc.Say("page/own-data-roles", "title", group.Events.Title)}
	for _, d := range decisions {
		section.Lines = append(section.Lines, exportEntry{
			Summary: loc.Day(d.Summary.GetDecidedAt().AsTime()) + ": " + roletext.MarkWord(string(loc), d.mark.Kind) + ". " +
				words.Explain(d.mark, d.Summary).String(),
			Texts: []string{cmp.Or(d.Summary.GetWording(), loc.Say("page/year-no-title"))},
		})
	}
	return section
}

// markedIn leaves out the decisions of a time in which the person was no member.
func markedIn(table *apiv1.MarkTable) (decisions []markedDecision) {
	for _, person := range table.GetPeople() {
		for i, column := range table.Columns {
			for j, mark := range person.Cells[i].Marks {
				if mark.Kind != "" {
					decisions = append(decisions, markedDecision{column.Decisions[j], mark})
				}
			}
		}
	}
	return decisions
}
