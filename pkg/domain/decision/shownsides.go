package decision

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A decision that is taken in Tavolo counts a person for a side only if she shows it to the group, because its outcome,
// its quorums and its list of voters would tell the side (docs/rules/decision-rules.md, "Sides that count").

// CountedSide returns the side for which a rule counts an elector, or "" if it counts her for none.
func CountedSide(e *eventv1.Elector) string {
	if e.GetSideHidden() {
		return ""
	}
	return e.GetConstituency()
}

func (c Capacity) countedSide() string {
	if c.Hidden {
		return ""
	}
	return c.Constituency
}

// AllOthers stands in a part of a rule for every voter whom no other part counts. A rule is public, so it must not list
// the sides that the members have.
const AllOthers = "all_others"

// partCounts reports whether a part of a rule counts a voter. A part without sides counts all.
func partCounts(rule *eventv1.Rule, part *eventv1.ConstituencyRule, voter Voter) bool {
	namesHer := func(part *eventv1.ConstituencyRule) bool { return slices.Contains(part.Of, voter.CountsFor) }
	switch {
	case len(part.Of) == 0, namesHer(part):
		return true
	case slices.Contains(part.Of, AllOthers):
		return !slices.ContainsFunc(rule.Constituencies, namesHer)
	}
	return voter.SideHidden && part == partOfOthers(rule)
}

// partOfOthers returns the part in which people vote who show no side: that of AllOthers or, beside a part for service
// users, the last one without them. It returns nil for other rules, under which these people count only among all voters.
func partOfOthers(rule *eventv1.Rule) (others *eventv1.ConstituencyRule) {
	hasUsers := false
	for _, part := range rule.Constituencies {
		switch {
		case slices.Contains(part.Of, AllOthers):
			return part
		case slices.Contains(part.Of, "user"):
			hasUsers = true
		default:
			others = part
		}
	}

	if !hasUsers {
		return nil
	}
	return others
}

// byShownSides returns the room with a roll that marks the people who show no side. It changes nothing in a meeting that
// is written up later.
func (r Room) byShownSides() Room {
	if r.ShowsSide == nil || r.marksHidden {
		return r
	}

	roll, showsSide := r.Roll, r.ShowsSide
	r.marksHidden = true
	r.Roll = func(participant string) (Capacity, bool) {
		capacity, isEnrolled := roll(participant)
		capacity.Hidden = capacity.Constituency == "" || !showsSide(participant)
		return capacity, isEnrolled
	}
	return r
}

// asCounted returns the room as the vote counts it. One that has opened keeps its way of counting to the end.
func (s *State) asCounted(room Room) Room {
	if s.ByShownSides || s.isBeforeVoting() {
		return room.byShownSides()
	}
	return room
}

// withSidesShownNow brings a planned electorate up to date, because people can show or hide a side until voting opens.
// Where only some sides vote, this gives or takes their vote.
func (s *State) withSidesShownNow(planned []*eventv1.Elector, room Room) []*eventv1.Elector {
	if !room.marksHidden {
		return planned
	}

	planned = slices.Clone(planned)
	for i, was := range planned {
		capacity, isEnrolled := room.Roll(was.Participant)
		if !isEnrolled {
			continue
		}

		elector := proto.CloneOf(was)
		capacity.copyTo(elector)
		planned[i] = elector

		withoutSide := defaultVotingRight(s.Charter, "")
		switch {
		case !OnlySomeSidesVote(s.Charter):
		case elector.SideHidden && hasVotingRight(elector):
			elector.Standing, elector.Weight, elector.Proxy, elector.Mandate = withoutSide, 1, nil, ""
		case was.SideHidden && was.Standing == withoutSide:
			elector.Standing = defaultVotingRight(s.Charter, CountedSide(elector))
		}
	}
	return planned
}

// roomOfCorrection returns the room in which a decision is recorded again. Its electors keep what they showed then.
func (s *State) roomOfCorrection(then, now Room) Room {
	if !s.ByShownSides && s.Phase != Asked {
		return then
	}

	then.ShowsSide = func(participant string) bool {
		if elector := s.electorByID(participant); elector != nil {
			return !elector.SideHidden
		}
		return now.ShowsSide != nil && now.ShowsSide(participant)
	}
	if s.Phase == Asked { // it counted no one
		then.ShowsSide = now.ShowsSide
	}
	return then.byShownSides()
}

// withStatedHiding returns the roll. That of an import takes from the minutes file whom its vote counted for no side.
func (r *Room) withStatedHiding(actor *eventv1.Actor, stated ...*eventv1.Elector) Roll {
	roll := r.Roll
	if isLive(actor) || r.marksHidden {
		return roll
	}

	isHidden := map[string]bool{}
	for _, elector := range stated {
		if elector.SideHidden {
			isHidden[elector.Participant] = true
		}
	}

	return func(participant string) (Capacity, bool) {
		capacity, isEnrolled := roll(participant)
		capacity.Hidden = isHidden[participant]
		return capacity, isEnrolled
	}
}

// countsAllSides reports whether the outcome of a decision can depend on a side that its person hides.
func (s *State) countsAllSides() bool { return !s.ByShownSides && CountsSides(s.Charter.GetRule()) }

// checkStandInCorrects keeps a stand-in from recounting an outcome that counts hidden sides, or would as another kind.
// Trying one person after another would tell her each side, and leave no trace.
func (s *State) checkStandInCorrects(actor *eventv1.Actor, room Room) error {
	if !room.isLedBy(actor) || s.ByShownSides || s.Phase == Asked {
		return nil
	}

	usual := cmp.Or(room.defaultRuleAt(s.ClosedAt), &StandingRule{})
	if s.countsAllSides() || CountsSides(usual.Rule) {
		return decider.Refuse("decision/hands-count-sides")
	}
	return nil
}

// LacksShownSides reports whether too few members show the sides that a rule counts, even if all of them come, while
// some show none. It does not look at which sides those hide.
func LacksShownSides(rule *eventv1.Rule, room Room) bool {
	room = room.byShownSides()
	var electors []*eventv1.Elector
	for _, member := range room.Members {
		capacity, _ := room.Roll(member)
		elector := &eventv1.Elector{Participant: member, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true}
		capacity.copyTo(elector)
		electors = append(electors, elector)
	}

	bySides := &eventv1.Rule{
		Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: rule.GetConstituencies(),
		Quorum: &eventv1.Quorum{Constituencies: rule.GetQuorum().GetConstituencies()},
	}
	return slices.ContainsFunc(electors, (*eventv1.Elector).GetSideHidden) && checkRuleAchievable(bySides, electors) != nil
}
