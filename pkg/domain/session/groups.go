package session

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file splits a plenary session into working groups (docs/rules/joint-documents.md). Each working group is a
// session of its own. Its participants elect their speaker in the same way as any session elects a leader; see lead.go.

func (s *State) chooseGroup(c *commandv1.ChooseWorkingGroup, roll decision.Roll) (proto.Message, error) {
	if err := cmp.Or(s.requireNotOver(), checkEnrolled(roll, c.Participant)); err != nil {
		return nil, err
	}
	if s.Groups[c.Participant] == c.Group {
		return nil, nil
	}

	group := &eventv1.WorkingGroup{Session: c.Group, Participants: []string{c.Participant}}
	return &eventv1.WorkingGroupsAssigned{Groups: []*eventv1.WorkingGroup{group}}, nil
}

// assignGroups leaves people in the group that they already have.
func (s *State) assignGroups(c *commandv1.AssignWorkingGroups) (proto.Message, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}
	if len(c.Groups) == 0 {
		return nil, decider.Refuse("session/no-working-groups")
	}

	hasGroup := func(participant string) bool { return s.Groups[participant] != "" }
	unassigned := slices.DeleteFunc(slices.Clone(c.People), hasGroup)
	if len(unassigned) == 0 {
		return nil, nil
	}

	return &eventv1.WorkingGroupsAssigned{Groups: distributeEvenly(unassigned, c.Groups, s.Groups)}, nil
}

// distributeEvenly assigns each person in turn to the smallest working group; in a tie, the first group wins.
// groupByMember holds the existing assignments, which count towards the sizes. It returns only the new assignments.
func distributeEvenly(people, groups []string, groupByMember map[string]string) (assignments []*eventv1.WorkingGroup) {
	sizeByGroup := map[string]int{}
	for _, group := range groupByMember {
		sizeByGroup[group]++
	}

	for _, group := range groups {
		assignments = append(assignments, &eventv1.WorkingGroup{Session: group})
	}

	bySize := func(a, b *eventv1.WorkingGroup) int { return sizeByGroup[a.Session] - sizeByGroup[b.Session] }
	for _, participant := range people {
		smallest := slices.MinFunc(assignments, bySize)
		smallest.Participants = append(smallest.Participants, participant)
		sizeByGroup[smallest.Session]++
	}

	return slices.DeleteFunc(assignments, func(g *eventv1.WorkingGroup) bool { return len(g.Participants) == 0 })
}

func (s *State) evolveGroups(e *eventv1.WorkingGroupsAssigned) {
	s.Groups = maps.Clone(s.Groups) // clones of the state share the map
	if s.Groups == nil {
		s.Groups = map[string]string{}
	}

	for _, group := range e.Groups {
		for _, participant := range group.Participants {
			s.Groups[participant] = group.Session
		}
	}
}

// Speaker returns the spokesperson who reports on this working group to the plenary: its current or last leader. It
// returns "" if there is none, or if the session is not a working group.
func (s *State) Speaker() string {
	isWorkingGroup := s.PartOf != ""
	if !isWorkingGroup || len(s.Leads) == 0 {
		return ""
	}
	return s.Leads[len(s.Leads)-1].Participant
}
