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

	hasGroup := func(participant string) bool { return s.Groups[participant] != "" }
	people := slices.DeleteFunc(slices.Clone(c.People), hasGroup)
	if len(people) == 0 {
		return nil, nil
	}

	return &eventv1.WorkingGroupsAssigned{Groups: distributeEvenly(people, c.Groups, s.Groups)}, nil
}

// distributeEvenly puts each person into the smallest group, or the first of several equally small ones. groupByMember
// has the earlier members, who count towards the sizes.
func distributeEvenly(people, groups []string, groupByMember map[string]string) (assignments []*eventv1.WorkingGroup) {
	sizes := map[string]int{}
	for _, group := range groupByMember {
		sizes[group]++
	}

	for _, group := range groups {
		assignments = append(assignments, &eventv1.WorkingGroup{Session: group})
	}

	bySize := func(a, b *eventv1.WorkingGroup) int { return sizes[a.Session] - sizes[b.Session] }
	for _, participant := range people {
		smallest := slices.MinFunc(assignments, bySize)
		smallest.Participants = append(smallest.Participants, participant)
		sizes[smallest.Session]++
	}

	return slices.DeleteFunc(assignments, func(g *eventv1.WorkingGroup) bool { return len(g.Participants) == 0 })
}

func (s *State) evolveGroups(e *eventv1.WorkingGroupsAssigned) {
	s.Groups = maps.Clone(s.Groups) // a trial fold shares it
	if s.Groups == nil {
		s.Groups = map[string]string{}
	}

	for _, group := range e.Groups {
		for _, participant := range group.Participants {
			s.Groups[participant] = group.Session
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
