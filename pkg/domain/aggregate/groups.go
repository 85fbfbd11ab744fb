package aggregate

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// inDealingOrder adds the people in the room to a command that deals them out to working groups: sorted by constituency,
// then by organisation, so that each group gets some of each.
func inDealingOrder(s *session.State, cmd *commandv1.Command, home *initiative.State) *commandv1.Command {
	if cmd.GetAssignWorkingGroups() == nil {
		return cmd
	}

	type person struct{ constituency, organisation, who string }
	sentBy := map[string]string{}
	for organisation, delegation := range home.Delegations {
		for _, who := range delegation.Delegates {
			sentBy[who] = organisation
		}
	}

	var people []person
	for _, seat := range s.Seats {
		if !seat.Left && !seat.Absent && seat.MergedInto == "" {
			people = append(people, person{seat.Constituency, sentBy[seat.Participant], seat.Participant})
		}
	}

	slices.SortStableFunc(people, func(a, b person) int {
		return cmp.Or(cmp.Compare(a.constituency, b.constituency), cmp.Compare(a.organisation, b.organisation))
	})

	cmd = proto.CloneOf(cmd)
	cmd.GetAssignWorkingGroups().People = nil
	for _, p := range people {
		cmd.GetAssignWorkingGroups().People = append(cmd.GetAssignWorkingGroups().People, p.who)
	}

	return cmd
}

// checkGroup refuses a session that is not a working group of a plenary.
func checkGroup(plenary *Aggregate, id string, ours func(Key) error, load Load) error {
	if err := ours(Key{Session, id}); err != nil {
		return err
	}

	group, err := load(Key{Session, id})
	if err == nil && group.Session.PartOf != plenary.ID {
		err = decider.Refuse("session/not-working-group")
	}

	return err
}

// checkReports refuses a report on a working group that is not by its speaker.
func checkReports(c *commandv1.RecordContributions, ours func(Key) error, load Load) error {
	for _, x := range c.Contributions {
		if x.ReportsOn == "" {
			continue
		}
		if err := checkGroup(&Aggregate{Key: Key{Session, c.Session}}, x.ReportsOn, ours, load); err != nil {
			return err
		}

		group, err := load(Key{Session, x.ReportsOn})
		if err != nil {
			return err
		}

		if x.Kind != eventv1.ContributionKind_CONTRIBUTION_KIND_REPORT || x.By != group.Session.Speaker() {
			return decider.Refuse("session/not-speaker")
		}
	}

	return nil
}
