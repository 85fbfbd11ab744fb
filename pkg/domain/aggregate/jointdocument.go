package aggregate

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// loadDocumentGroup collects the data from other aggregates that a command for a jointly written document needs. Every
// command needs the group's membership. PublishVersion also needs the related agenda items and decisions.
func loadDocumentGroup(
	a *Aggregate, cmd *commandv1.Command, members *initiative.State, load Load,
) (jointdocument.Group, error) {
	isItemWithdrawn := map[string]bool{}
	group := jointdocument.Group{
		Takes:        activeMemberCheck(members), // whose commands are accepted
		Organisation: members.IsOrganisation,
		Represents:   members.Represents,
		Withdrawn:    func(item string) bool { return isItemWithdrawn[item] },
		Decisions:    map[string]*decision.State{},
	}

	publish := cmd.GetPublishVersion()
	if publish == nil {
		return group, nil
	}

	for _, passage := range a.JointDocument.Passages {
		for _, discussion := range passage.Tabled { // the agenda items that discuss the passage
			agendaItem, err := load(Key{Item, discussion.Item})
			if err != nil {
				return group, err
			}
			isItemWithdrawn[discussion.Item] = agendaItem.Item.Phase == item.Withdrawn
		}
	}

	for _, id := range publish.Decisions {
		vote, err := loadWithin(a.Key, Key{Decision, id}, load)
		if err != nil {
			return group, err
		}
		group.Decisions[id] = vote.Decision
	}

	return group, nil
}
