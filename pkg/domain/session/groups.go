package session

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Working groups of a plenary (docs/rules/joint-documents.md). Each group is a session of its own. Its participants choose
// their speaker as every session chooses who leads it, see lead.go.

func (s *State) assignGroups(cmd *commandv1.Command, roll decision.Roll) (proto.Message, error) {
	if c := cmd.GetChooseWorkingGroup(); c != nil {
		if _, known := roll(c.Participant); !known {
			return nil, decider.Refuse("session/not-enrolled", "participant", c.Participant)
		}
		if s.Groups[c.Participant] == c.Group {
			return nil, nil
		}
		group := &eventv1.WorkingGroup{Session: c.Group, Participants: []string{c.Participant}}
		return &eventv1.WorkingGroupsAssigned{Groups: []*eventv1.WorkingGroup{group}}, nil
	}

	c := cmd.GetAssignWorkingGroups()
	if len(c.Groups) == 0 {
		return nil, decider.Refuse("session/no-working-groups")
	}

	people := slices.DeleteFunc(slices.Clone(c.People), func(who string) bool { return s.Groups[who] != "" })
	if len(people) == 0 {
		return nil, nil
	}

	return &eventv1.WorkingGroupsAssigned{Groups: dealOut(people, c.Groups, s.Groups)}, nil
}

// dealOut puts each person into the smallest group, the first of several. Without earlier members this deals people out in
// turn. chosen are the groups of those who have one.
func dealOut(people, groups []string, chosen map[string]string) (all []*eventv1.WorkingGroup) {
	sizes := map[string]int{}
	for _, group := range chosen {
		sizes[group]++
	}

	for _, group := range groups {
		all = append(all, &eventv1.WorkingGroup{Session: group})
	}

	for _, who := range people {
		least := slices.MinFunc(all, func(a, b *eventv1.WorkingGroup) int { return sizes[a.Session] - sizes[b.Session] })
		least.Participants = append(least.Participants, who)
		sizes[least.Session]++
	}

	return slices.DeleteFunc(all, func(g *eventv1.WorkingGroup) bool { return len(g.Participants) == 0 })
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
