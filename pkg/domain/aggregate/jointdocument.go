package aggregate

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// loadDocumentGroup loads the context of a joint document: the initiative's members, the items where the group
// discusses its passages, and the decisions that a command names.
func loadDocumentGroup(
	a *Aggregate, cmd *commandv1.Command, members *initiative.State, load Load,
) (jointdocument.Group, error) {
	withdrawn := map[string]bool{}
	group := jointdocument.Group{
		Takes: takesPart(members), Organisation: members.Organisation, Represents: members.Represents,
		Withdrawn: func(item string) bool { return withdrawn[item] },
		Decisions: map[string]*decision.State{},
	}

	c := cmd.GetPublishVersion()
	if c == nil {
		return group, nil
	}

	for _, passage := range a.JointDocument.Passages {
		for _, tabled := range passage.Tabled {
			agendaItem, err := load(Key{Item, tabled.Item})
			if err != nil {
				return group, err
			}
			withdrawn[tabled.Item] = agendaItem.Item.Phase == item.Withdrawn
		}
	}

	for _, id := range c.Decisions {
		vote, err := loadWithin(a.Key, Key{Decision, id}, load)
		if err != nil {
			return group, err
		}
		group.Decisions[id] = vote.Decision
	}

	return group, nil
}
