package session

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Working groups of a plenary (docs/rules/joint-documents.md). Each group is a session of its own. Its participants
// choose their speaker as every session chooses who leads it, see lead.go.

func (s *State) chooseGroup(c *commandv1.ChooseWorkingGroup, roll decision.Roll) (proto.Message, error) {
	err := cmp.Or(s.requireNotOver(), checkEnrolled(roll, c.Participant))
	if err != nil || s.Groups[c.Participant] == c.Group {
		return nil, err
	}

	group := &eventv1.WorkingGroup{Session: c.Group, Participants: []string{c.Participant}}
	return &eventv1.WorkingGroupsAssigned{Groups: []*eventv1.WorkingGroup{group}}, nil
}

// assignGroups distributes the people who have no group yet.
func (s *State) assignGroups(c *commandv1.AssignWorkingGroups) (proto.Message, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}
	if len(c.Groups) == 0 {
		return nil, decider.Refuse("session/no-working-groups")
	}

	people := slices.DeleteFunc(slices.Clone(c.People), func(who string) bool { return s.Groups[who] != "" })
	if len(people) == 0 {
		return nil, nil
	}

	return &eventv1.WorkingGroupsAssigned{Groups: dealOut(people, c.Groups, s.Groups)}, nil
}

// dealOut puts each person into the smallest group, the first of several. Without earlier members this deals people
// out in turn. chosen maps the earlier members to their groups.
func dealOut(people, groups []string, chosen map[string]string) (dealt []*eventv1.WorkingGroup) {
	sizes := map[string]int{}
	for _, group := range chosen {
		sizes[group]++
	}

	for _, group := range groups {
		dealt = append(dealt, &eventv1.WorkingGroup{Session: group})
	}

	for _, who := range people {
		smallest := slices.MinFunc(dealt, func(a, b *eventv1.WorkingGroup) int { return sizes[a.Session] - sizes[b.Session] })
		smallest.Participants = append(smallest.Participants, who)
		sizes[smallest.Session]++
	}

	return slices.DeleteFunc(dealt, func(g *eventv1.WorkingGroup) bool { return len(g.Participants) == 0 })
}

func (s *State) evolveGroups(e *eventv1.WorkingGroupsAssigned) {
	s.Groups = maps.Clone(s.Groups) // a trial fold shares it
	if s.Groups == nil {
		s.Groups = map[string]string{}
	}

	for _, group := range e.Groups {
		for _, who := range group.Participants {
			s.Groups[who] = group.Session
		}
	}
}

// Speaker returns the participant whom a working group chose to lead it, also after its end, or "".
func (s *State) Speaker() string {
	if s.PartOf == "" || len(s.Leads) == 0 {
		return ""
	}
	return s.Leads[len(s.Leads)-1].Participant
}
