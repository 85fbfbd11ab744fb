package aggregate

import (
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// writingGroup returns what a joint document needs to know about its initiative, the items where the group discusses its
// passages, and the decisions that a command names.
func writingGroup(
	a *Aggregate, cmd *commandv1.Command, home *initiative.State, load Load,
) (jointdocument.Group, error) {
	withdrawn := map[string]bool{}
	group := jointdocument.Group{
		Takes: func(participant string) bool {
			_, enrolled := home.Roll(participant)
			return enrolled && !home.Forgot(participant)
		},
		Organisation: home.Organisation, Represents: home.Represents,
		Withdrawn: func(item string) bool { return withdrawn[item] },
		Decisions: map[string]*decision.State{},
	}

	c := cmd.GetPublishVersion()
	if c == nil {
		return group, nil
	}

	for _, p := range a.JointDocument.Passages {
		for _, t := range p.Tabled {
			x, err := load(Key{Item, t.Item})
			if err != nil {
				return group, err
			}
			withdrawn[t.Item] = x.Item.Phase == item.Withdrawn
		}
	}

	own, _ := a.InitiativeKey()
	for _, id := range c.Decisions {
		key := Key{Decision, id}
		if err := key.check(); err != nil {
			return group, err
		}
		if of, _ := key.InitiativeKey(); of != own {
			return group, decider.Refuse("id/of-another-initiative", "kind", string(Decision))
		}

		d, err := load(key)
		if err != nil {
			return group, err
		}

		group.Decisions[id] = d.Decision
	}

	return group, nil
}
