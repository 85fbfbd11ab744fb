package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Absent members give a proxy from their own device, or tell the facilitator, who enters it. The member can read it, end
// it, or vote. A facilitator neither changes nor ends a proxy that the member gave.

// givenBySelf reports whether the member gave the proxy of this elector.
func givenBySelf(e *eventv1.Elector) bool {
	return e.Proxy != nil && e.Proxy.EnteredBy == e.Participant
}

// enterProxies sets the recorder of each new proxy and keeps that of an existing one. It changes the given electors.
//
// Refusals: decision/proxy-to-recorder, decision/proxy-ended.
func (s *State) enterProxies(lines []*eventv1.Elector, actor *eventv1.Actor, at time.Time) error {
	if !isLive(actor) { // imported minutes describe the past
		return nil
	}

	before := map[string]*eventv1.Proxy{}
	for _, e := range s.Planned {
		before[e.Participant] = e.Proxy
	}

	for _, e := range lines {
		if e.Proxy == nil {
			continue
		}
		if s.proxiesEnded[e.Participant] {
			return decider.Refuse("decision/proxy-ended", "participant", e.Participant)
		}

		e.Proxy.EnteredBy, e.Proxy.EnteredAt = actor.GetParticipant(), timestamppb.New(at)
		if was := before[e.Participant]; was.GetTo() == e.Proxy.To {
			e.Proxy.EnteredBy, e.Proxy.EnteredAt = was.EnteredBy, was.EnteredAt // unset in older records
		}
		if cmp.Or(e.Proxy.EnteredBy, actor.GetParticipant()) == e.Proxy.To {
			return decider.Refuse("decision/proxy-to-recorder", "participant", e.Participant)
		}
	}

	return nil
}

// keepOwnProxies puts back the proxies that members gave and that a leader's lines leave out or change.
func (s *State) keepOwnProxies(c *eventv1.Charter, lines []*eventv1.Elector, actor *eventv1.Actor) []*eventv1.Elector {
	if !isLive(actor) {
		return lines
	}

	for _, was := range s.Planned {
		if !givenBySelf(was) {
			continue
		}

		line := proto.CloneOf(was)
		if i := lineOf(lines, was.Participant); i >= 0 {
			line = proto.CloneOf(lines[i])
			line.Proxy = proto.CloneOf(was.Proxy)
		} else if line.Standing = defaultStanding(c, was.Constituency); !admitsArrivals(c) {
			continue
		}

		if !line.Present && Binding(line.Standing) {
			lines = withLine(lines, line)
		}
	}

	return lines
}

// withoutAbsentHolders ends the proxies that members gave to a person who is absent or gave a proxy too. Otherwise
// the facilitator could not open the vote.
func withoutAbsentHolders(lines []*eventv1.Elector, in *Room) []*eventv1.Elector {
	for _, e := range lines {
		if !givenBySelf(e) {
			continue
		}
		gone := in.AsOf != 0 && !in.here(e.Proxy.To)
		if i := lineOf(lines, e.Proxy.To); i >= 0 {
			gone = !lines[i].Present || lines[i].Proxy != nil
		}
		if gone {
			lines = withoutProxy(lines, e.Participant)
		}
	}

	return lines
}

// giveProxy lets another person vote for a member who is away, before the vote or while it is open.
//
// Refusals: decision/not-open, decision/too-late, decision/not-your-ballot, decision/not-in-electorate,
// decision/no-vote, decision/recused, decision/proxy-while-here, decision/own-ballot, decision/proxy-ended,
// decision/proxy-to-oneself, decision/not-enrolled, decision/proxy-to-absent, decision/proxy-chain,
// decision/paper-taken.
func giveProxy(
	s *State, c *commandv1.GiveProxy, actor *eventv1.Actor, in Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	lines, err := s.linesForProxy(c.Participant, actor, at)
	if err != nil {
		return nil, err
	}

	if s.Phase == Posed {
		lines = s.expectedElectorate(lines, in)
	}

	var line *eventv1.Elector
	if i := lineOf(lines, c.Participant); i >= 0 {
		line = proto.CloneOf(lines[i])
	} else if s.Phase == Posed && admitsArrivals(s.Charter) {
		line = s.electorFor(c.Participant, in.here(c.Participant), in.Roll)
	}

	var holder *eventv1.Elector
	if i := lineOf(lines, c.To); i >= 0 {
		holder = lines[i]
	}

	holderHere := in.here(c.To)
	if in.AsOf == 0 {
		holderHere = holder == nil || holder.Present
	}

	capacity, enrolled := in.Roll(c.To)
	switch {
	case line == nil:
		return nil, decider.Refuse("decision/not-in-electorate", "participant", c.Participant)
	case !Binding(line.Standing):
		return nil, decider.Refuse("decision/no-vote", "participant", c.Participant)
	case line.Recused:
		return nil, decider.Refuse("decision/recused", "participant", c.Participant)
	case line.Present || in.canTakePart(c.Participant):
		return nil, decider.Refuse("decision/proxy-while-here")
	case s.Ballots[c.Participant].Signed && s.Ballots[c.Participant].Origin != byProxy:
		return nil, decider.Refuse("decision/own-ballot", "participant", c.Participant)
	case s.HasPaper(c.Participant):
		return nil, decider.Refuse("decision/paper-taken")
	case s.Box != nil && (line.Proxy != nil || s.proxiesEnded[c.Participant]): // the first holder's ballot is in the box
		return nil, decider.Refuse("decision/proxy-ended", "participant", c.Participant)
	case c.To == c.Participant:
		return nil, decider.Refuse("decision/proxy-to-oneself", "participant", c.Participant)
	case !enrolled:
		return nil, decider.Refuse("decision/not-enrolled", "participant", c.To)
	case !holderHere:
		return nil, decider.Refuse("decision/proxy-to-absent", "participant", c.Participant)
	case holder.GetProxy() != nil:
		return nil, decider.Refuse("decision/proxy-chain", "participant", c.Participant)
	}

	if givenBySelf(line) && line.Proxy.To == c.To && line.Proxy.Instructed == c.Instructed {
		return nil, nil
	}

	line.Proxy = &eventv1.Proxy{
		To: c.To, Instructed: c.Instructed, Constituency: capacity.Constituency, EnteredBy: c.Participant, EnteredAt: at,
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.ProxyGiven{Elector: line})}, nil
}

// proxyGiven folds the proxy of a member. It removes a ballot that another holder cast for them.
func (s *State) proxyGiven(e *eventv1.Elector) {
	if s.Phase == Posed {
		s.Planned = withLine(s.Planned, e)
	} else {
		if s.Ballots[e.Participant].Origin == byProxy && s.Standing(e.Participant).GetProxy().GetTo() != e.Proxy.GetTo() {
			delete(s.Ballots, e.Participant)
		}
		s.Electors = withLine(s.Electors, e)
	}

	if s.proxiesEnded[e.Participant] {
		s.proxiesEnded = maps.Clone(s.proxiesEnded)
		delete(s.proxiesEnded, e.Participant)
	}
}

// linesForProxy returns the lines in which a member can give or end their proxy now.
func (s *State) linesForProxy(
	participant string, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Elector, error) {
	lines := s.Electors
	switch {
	case s.Phase == Posed:
		lines = s.Planned
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case !s.ClosesAt.IsZero() && at.AsTime().After(s.ClosesAt):
		return nil, decider.Refuse("decision/too-late")
	}

	if actor.GetParticipant() != participant {
		return nil, decider.Refuse("decision/not-your-ballot")
	}

	return lines, nil
}

// takeBackProxy ends the proxy of a member, before the vote or while it is open. Without a proxy there is nothing to end.
func takeBackProxy(
	s *State, c *commandv1.TakeBackProxy, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	lines, err := s.linesForProxy(c.Participant, actor, at)
	if err != nil {
		return nil, err
	}

	if !slices.ContainsFunc(lines, func(e *eventv1.Elector) bool {
		return e.Participant == c.Participant && e.Proxy != nil
	}) {
		return nil, nil
	}

	if s.HasPaper(c.Participant) { // no one can tell which ballot the holder cast with it
		return nil, decider.Refuse("decision/paper-taken")
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.ProxyTakenBack{
		Participant: c.Participant, WithoutVote: true,
	})}, nil
}

// foldProxyEnd folds ProxyTakenBack. A member who votes in person counts as present.
func (s *State) foldProxyEnd(e *eventv1.ProxyTakenBack, f decider.Fact) {
	if s.Phase == Posed {
		s.Planned = withoutProxy(s.Planned, e.Participant)
	} else {
		s.Electors = withoutProxy(s.Electors, e.Participant)
	}

	if !e.WithoutVote {
		s.foldPresence(e.Participant, true, 0, f)
		return
	}

	s.proxiesEnded = maps.Clone(s.proxiesEnded)
	if s.proxiesEnded == nil {
		s.proxiesEnded = map[string]bool{}
	}

	s.proxiesEnded[e.Participant] = true
	delete(s.Ballots, e.Participant)
}

func lineOf(lines []*eventv1.Elector, participant string) int {
	return slices.IndexFunc(lines, func(e *eventv1.Elector) bool { return e.Participant == participant })
}

// withLine returns the lines with one replaced or added. The lines that it is given can belong to an event of the log.
func withLine(lines []*eventv1.Elector, line *eventv1.Elector) []*eventv1.Elector {
	lines = slices.Clone(lines)
	if i := lineOf(lines, line.Participant); i >= 0 {
		lines[i] = line
		return lines
	}
	return append(lines, line)
}

// withoutProxy returns the electors without the participant's proxy. It copies what it changes, because lines
// belongs to a logged event.
func withoutProxy(lines []*eventv1.Elector, participant string) []*eventv1.Elector {
	i := lineOf(lines, participant)
	if i < 0 || lines[i].Proxy == nil {
		return lines
	}

	lines = slices.Clone(lines)
	lines[i] = proto.CloneOf(lines[i])
	lines[i].Proxy = nil

	return lines
}
