package decision

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// CountsSides reports whether it matters under a rule for which side a voter sits.
func CountsSides(rule *eventv1.Rule) bool {
	return len(rule.GetConstituencies()) > 0 || len(rule.GetRequires()) > 0 ||
		len(rule.GetQuorum().GetConstituencies()) > 0
}

// HasFiguresBySide reports whether members and the public get numbers by side once a decision under a rule has closed.
// Beside the list of who came, any such number reveals sides, so they get it only where the outcome depends on it.
func HasFiguresBySide(rule *eventv1.Rule) bool { return CountsSides(rule) && !WithoutVote(rule) }

// ReleasesFiguresBySide is HasFiguresBySide for a decision in any phase. A figure that changes while people act would
// reveal their sides.
func (s *State) ReleasesFiguresBySide() bool {
	return s.Phase == Closed && HasFiguresBySide(s.Charter.GetRule())
}

// OnlySomeSidesVote reports whether a person's side decides whether they have a vote.
func OnlySomeSidesVote(charter *eventv1.Charter) bool {
	return len(charter.GetElectorate().GetConstituencies()) > 0
}

// WithoutSides returns a read-only copy in which only the people whom isShown accepts have a side. Its counts under a
// rule that counts sides are meaningless.
func (s *State) WithoutSides(isShown func(participant string) bool) *State {
	hidden := *s
	hidden.Electors = electorsWithoutSides(s.Electors, isShown)
	hidden.AtOpening = hidden.Electors
	if !slices.Equal(s.AtOpening, s.Electors) {
		hidden.AtOpening = electorsWithoutSides(s.AtOpening, isShown)
	}
	hidden.AddedSides = maps.Clone(s.AddedSides)
	maps.DeleteFunc(hidden.AddedSides, func(participant string, _ Capacity) bool { return !isShown(participant) })
	hidden.Planned = electorsWithoutSides(s.Planned, isShown)
	if OnlySomeSidesVote(s.Charter) {
		hidden.Planned = slices.DeleteFunc(hidden.Planned, func(e *eventv1.Elector) bool { return !isShown(e.Participant) })
	}

	hidden.Rewrites, hidden.Corrected = rewritesWithoutSides(s.Rewrites, isShown), rewritesWithoutSides(s.Corrected, isShown)
	if !s.ReleasesFiguresBySide() {
		hidden.unnamedElectors = Unnamed(UnnamedWithoutSides(s.Unnamed()))
		if s.ReportedTotals() != nil {
			hidden.Secret = proto.CloneOf(s.Secret)
			hidden.Secret.ByConstituency = nil
		}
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

	return &hidden
}

// electorsWithoutSides copies the fields that say nothing about a side, so that a new field stays hidden.
func electorsWithoutSides(electors []*eventv1.Elector, isShown func(string) bool) []*eventv1.Elector {
	hidden, copies := slices.Clone(electors), make([]eventv1.Elector, len(electors))
	for i, e := range electors {
		c := &copies[i]
		c.Participant, c.Standing, c.Weight, c.Mandate = e.Participant, e.Standing, e.Weight, e.Mandate
		c.Present, c.Recused, c.SideHidden = e.Present, e.Recused, e.SideHidden
		if isShown(e.Participant) {
			c.Constituency, c.EmployedByDepartment, c.SpeaksFor = e.Constituency, e.EmployedByDepartment, e.SpeaksFor
		}

		if proxy := e.Proxy; proxy != nil {
			c.Proxy = &eventv1.Proxy{
				To: proxy.To, Instructed: proxy.Instructed, EnteredBy: proxy.EnteredBy, EnteredAt: proxy.EnteredAt,
			}
			if isShown(proxy.To) {
				c.Proxy.Constituency = proxy.Constituency
			}
		}
		hidden[i] = c
	}

	return hidden
}

func rewritesWithoutSides(rewrites []Rewrite, isShown func(string) bool) []Rewrite {
	rewrites = slices.Clone(rewrites)
	for i := range rewrites {
		// Each earlier state has the rewrites before it, which would make the work grow exponentially.
		was := *rewrites[i].Was
		was.Rewrites, was.Corrected = nil, nil
		rewrites[i].Was = was.WithoutSides(isShown)
	}

	return rewrites
}

// TotalWithoutSides adds up head counts into one that names no constituency.
func TotalWithoutSides(counts []*eventv1.ConstituencyCount) []*eventv1.ConstituencyCount {
	if len(counts) == 0 {
		return nil
	}

	total := &eventv1.ConstituencyCount{}
	for _, count := range counts {
		total.People += count.People
	}

	return []*eventv1.ConstituencyCount{total}
}

// UnnamedWithoutSides is TotalWithoutSides for the people whom imported minutes count but do not name.
func UnnamedWithoutSides(peopleBySide map[string]uint32) map[string]uint32 {
	if len(peopleBySide) == 0 {
		return nil
	}

	total := map[string]uint32{}
	for _, people := range peopleBySide {
		total[""] += people
	}

	return total
}
