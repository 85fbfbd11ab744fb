package decision

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file makes the copy of a decision that members and the public read (docs/rules/promises.md).

// SideConsents says who shows her side to the group today.
type SideConsents interface {
	ShownSide(participant string) (side Capacity, isShown bool)
	// MayReadOwnSide is false for a side that a merge has copied to her seat from another person's.
	MayReadOwnSide(participant string, side Capacity) bool
	// ShowsAllSides is true if no one who ever belonged to the group hides a side.
	ShowsAllSides() bool
}

// KnownSides says which sides a reader may know. The zero value knows none.
type KnownSides struct {
	Group SideConsents
	// Reader knows her own side. It may be empty.
	Reader string
}

// Shown returns today's side of a person who shows it.
func (k KnownSides) Shown(participant string) (side Capacity, isShown bool) {
	if k.Group == nil {
		return Capacity{}, false
	}
	return k.Group.ShownSide(participant)
}

// IsShown is false for a side that the person has changed since, because she has not agreed to show that one.
func (k KnownSides) IsShown(participant string, side Capacity) bool {
	shown, isShown := k.Shown(participant)
	return isShown && shown == side
}

// Has reports whether the reader may know that a participant had this side.
func (k KnownSides) Has(participant string, side Capacity) bool {
	isOwn := participant == k.Reader && participant != "" && (k.Group == nil || k.Group.MayReadOwnSide(participant, side))
	return isOwn || k.IsShown(participant, side)
}

// hiding is what a copy from WithoutSides remembers of its origin.
type hiding struct {
	KnownSides
	hidesCounts, hidesVoters bool
}

// KnownSides returns the sides that the state has kept. isPartial is false unless it comes from WithoutSides.
func (s *State) KnownSides() (known KnownSides, isPartial bool) {
	if s.hiding == nil {
		return KnownSides{}, false
	}
	return s.hiding.KnownSides, true
}

// CountsHiddenSides reports whether the vote counted people for sides that this copy lacks. Its Poll and Count are then
// meaningless.
func (s *State) CountsHiddenSides() bool { return s.hiding != nil && s.hiding.hidesCounts }

// HidesVoters reports whether such sides also decided who had a vote. The copy then has no totals, and only the electors
// whose side its reader knows.
func (s *State) HidesVoters() bool { return s.hiding != nil && s.hiding.hidesVoters }

// WithoutSides returns a read-only copy in which only the known people have a side.
func (s *State) WithoutSides(known KnownSides) *State {
	hidden := *s
	hidden.hiding = &hiding{KnownSides: known, hidesCounts: s.dependsOnHiddenSides(known)}
	hidden.Electors = electorsWithoutSides(s.Electors, known)
	hidden.AtOpening = hidden.Electors
	if !slices.Equal(s.AtOpening, s.Electors) {
		hidden.AtOpening = electorsWithoutSides(s.AtOpening, known)
	}
	hidden.Planned = electorsWithoutSides(s.Planned, known)
	hidden.SidesChanged, hidden.RaisedBySideSeqs = false, nil
	hidden.AddedSides = maps.Clone(s.AddedSides)
	maps.DeleteFunc(hidden.AddedSides, func(participant string, side Capacity) bool { return !known.Has(participant, side) })
	hidden.Rewrites, hidden.Corrected = rewritesWithoutSides(s.Rewrites, known), rewritesWithoutSides(s.Corrected, known)

	hidden.unnamedElectors = Unnamed(UnnamedWithoutSides(s.Unnamed()))
	if s.ReportedTotals() != nil {
		hidden.Secret = proto.CloneOf(s.Secret)
		hidden.Secret.ByConstituency = nil
	}
	if s.AnswersCounted != nil {
		hidden.AnswersCounted = &eventv1.AgreementAnswersCounted{Answers: s.AnswersCounted.Answers}
	}

	hidden.Sources = nil
	for _, source := range s.Sources {
		source = proto.CloneOf(source)
		source.Asked, source.AnsweredBy = TotalWithoutSides(source.Asked), nil
		hidden.Sources = append(hidden.Sources, source)
	}

	if hidden.CountsHiddenSides() {
		hidden.removeTracesOfCount()
	}
	// A phone learns from the list of voters that it may vote, so a vote keeps that list while it is open.
	if hidden.CountsHiddenSides() && s.VotersFollowFromSides() && s.Phase != Open {
		hidden.removeHiddenVoters(s, known)
	}
	return &hidden
}

// DependsOnSides reports whether sides matter to a vote's count or to who votes.
func (s *State) DependsOnSides() bool {
	return CountsSides(s.Charter.GetRule()) || s.VotersFollowFromSides()
}

// VotersFollowFromSides is also true of a list of voters that calls them a body of service users, as a minutes file does.
func (s *State) VotersFollowFromSides() bool {
	isBodyOfUsers := s.Charter.GetRule().GetHolder() == "" && slices.ContainsFunc(s.Electors, isDelegated)
	return s.HidesVoters() || OnlySomeSidesVote(s.Charter) || isBodyOfUsers
}

func isDelegated(e *eventv1.Elector) bool { return e.Standing == eventv1.Standing_STANDING_DELEGATED }

// dependsOnHiddenSides must not itself depend on a hidden side. In a vote that counted all sides, people can be missing from
// the electorate because of theirs, so everyone in the group is considered.
func (s *State) dependsOnHiddenSides(known KnownSides) bool {
	if !s.DependsOnSides() || s.isBeforeVoting() {
		return false
	}
	if !s.ByShownSides && (known.Group == nil || !known.Group.ShowsAllSides() || len(s.unnamedElectors) > 0) {
		return true
	}

	return slices.ContainsFunc(s.Electors, func(e *eventv1.Elector) bool {
		return (!e.SideHidden || isDelegated(e)) && !known.IsShown(e.Participant, StatedCapacity(e))
	})
}

// removeTracesOfCount leaves out what the outcome's reason and the rule say about the sides that were counted.
func (s *State) removeTracesOfCount() {
	isOfTie := s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO ||
		s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_CHAIR
	if isOfTie { // beside the ballots, a tie counts the voters of a side
		s.OutcomeReason = eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
	}

	if s.heldInTavolo && !s.ByShownSides {
		s.Charter, s.Stated = withOthersUnnamed(s.Charter), withOthersUnnamed(s.Stated)
	}
}

// withOthersUnnamed is for the double majority of version 1, whose second part listed the sides that the members had.
func withOthersUnnamed(charter *eventv1.Charter) *eventv1.Charter {
	if len(charter.GetRule().GetConstituencies()) != 2 || charter.StandingRule {
		return charter
	}

	charter = proto.CloneOf(charter)
	if others := partOfOthers(charter.Rule); others != nil {
		others.Of = []string{AllOthers}
	}
	return charter
}

// removeHiddenVoters leaves out who had a vote and how many they were, apart from the people whose side is known.
func (s *State) removeHiddenVoters(whole *State, known KnownSides) {
	isKnown := map[string]bool{}
	for _, e := range whole.Electors {
		isKnown[e.Participant] = known.Has(e.Participant, StatedCapacity(e))
	}
	isHidden := func(participant string) bool { return !isKnown[participant] }
	knownElectors := func(electors []*eventv1.Elector) []*eventv1.Elector {
		return slices.DeleteFunc(slices.Clone(electors), func(e *eventv1.Elector) bool { return isHidden(e.Participant) })
	}
	knownBallots := func(ballots map[string]Ballot) map[string]Ballot {
		ballots = maps.Clone(ballots)
		maps.DeleteFunc(ballots, func(participant string, _ Ballot) bool { return isHidden(participant) })
		return ballots
	}

	s.hiding.hidesVoters = true
	s.Electors, s.AtOpening, s.Planned = knownElectors(s.Electors), knownElectors(s.AtOpening), nil
	s.electorIndex, s.unnamedElectors, s.Joined = nil, nil, nil
	s.Ballots, s.Advice = knownBallots(s.Ballots), knownBallots(s.Advice)
	s.Acts = slices.DeleteFunc(slices.Clone(s.Acts), func(a Act) bool { return a.Objector != "" && isHidden(a.Objector) })
	s.Amendments = slices.Clone(s.Amendments)
	for i := range s.Amendments {
		s.Amendments[i].Objector = ""
	}

	s.Tally, s.CorrectedBallots, s.secretOptionResult, s.doubleBallots = nil, nil, nil, nil
	s.Box, s.Opened, s.Papers, s.PaperCodes = nil, nil, nil, nil
	if totals := s.ReportedTotals(); totals != nil {
		s.Secret = &eventv1.TallyReported{TookPart: slices.DeleteFunc(totals.TookPart, isHidden)}
	}
}

// electorsWithoutSides copies the fields that say nothing about a side, so that a new field stays hidden.
func electorsWithoutSides(electors []*eventv1.Elector, known KnownSides) []*eventv1.Elector {
	hidden, copies := slices.Clone(electors), make([]eventv1.Elector, len(electors))
	for i, e := range electors {
		c := &copies[i]
		c.Participant, c.Standing, c.Weight, c.Mandate = e.Participant, e.Standing, e.Weight, e.Mandate
		c.Present, c.Recused, c.SideHidden = e.Present, e.Recused, e.SideHidden
		if known.Has(e.Participant, StatedCapacity(e)) {
			c.Constituency, c.EmployedByDepartment, c.SpeaksFor = e.Constituency, e.EmployedByDepartment, e.SpeaksFor
		}

		if proxy := e.Proxy; proxy != nil {
			c.Proxy = &eventv1.Proxy{
				To: proxy.To, Instructed: proxy.Instructed, EnteredBy: proxy.EnteredBy, EnteredAt: proxy.EnteredAt,
			}
			if side, _ := known.Shown(proxy.To); side.Constituency == proxy.Constituency {
				c.Proxy.Constituency = proxy.Constituency
			}
		}
		hidden[i] = c
	}

	return hidden
}

func rewritesWithoutSides(rewrites []Rewrite, known KnownSides) []Rewrite {
	rewrites = slices.Clone(rewrites)
	for i := range rewrites {
		// Each earlier state has the rewrites before it, which would make the work grow exponentially.
		was := *rewrites[i].Was
		was.Rewrites, was.Corrected = nil, nil
		rewrites[i].Was = was.WithoutSides(known)
	}

	return rewrites
}
