package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles proxies. An absent member either gives a proxy from their own device, or tells the facilitator, who
// enters it for them. The member can see the proxy, revoke it, or vote in person. A facilitator cannot change or revoke
// a proxy that the member gave from their own device.

func hasSelfEnteredProxy(e *eventv1.Elector) bool {
	return e.Proxy != nil && e.Proxy.EnteredBy == e.Participant
}

func (s *State) proxyHolderOf(voter string) string { return s.electorByID(voter).GetProxy().GetTo() }

// recordWhoEnteredProxies sets EnteredBy and EnteredAt on each elector's proxy. It returns an error if a member has
// revoked their proxy, or if the holder of a proxy entered it themselves.
func (s *State) recordWhoEnteredProxies(electors []*eventv1.Elector, actor *eventv1.Actor, at time.Time) error {
	if !isLive(actor) {
		return nil
	}

	plannedProxyByVoter := map[string]*eventv1.Proxy{}
	for _, elector := range s.Planned {
		plannedProxyByVoter[elector.Participant] = elector.Proxy
	}

	for _, elector := range electors {
		proxy := elector.Proxy
		if proxy == nil {
			continue
		}
		if s.hasRevokedProxy[elector.Participant] {
			return decider.Refuse("decision/proxy-ended", "participant", elector.Participant)
		}

		proxy.EnteredBy, proxy.EnteredAt = actor.GetParticipant(), timestamppb.New(at)
		if plannedProxy := plannedProxyByVoter[elector.Participant]; plannedProxy.GetTo() == proxy.To {
			// An unchanged proxy keeps its original author and time. Both are empty in events from earlier versions.
			proxy.EnteredBy, proxy.EnteredAt = plannedProxy.EnteredBy, plannedProxy.EnteredAt
		}
		if author := cmp.Or(proxy.EnteredBy, actor.GetParticipant()); author == proxy.To {
			return decider.Refuse("decision/proxy-to-recorder", "participant", elector.Participant)
		}
	}

	return nil
}

// keepSelfEnteredProxies keeps a facilitator from dropping or changing a proxy that a member appointed personally.
// electors is the list that the facilitator submitted. The result is that list, with such proxies restored from the
// previously planned electorate.
func (s *State) keepSelfEnteredProxies(
	charter *eventv1.Charter, electors []*eventv1.Elector, actor *eventv1.Actor,
) []*eventv1.Elector {
	if !isLive(actor) {
		return electors
	}

	for _, plannedEntry := range s.Planned {
		if !hasSelfEnteredProxy(plannedEntry) {
			continue
		}

		submittedEntry := findElector(electors, plannedEntry.Participant)
		if submittedEntry == nil && !admitsLatecomers(charter) {
			continue // only listed people may vote, and the member is no longer listed
		}

		elector := proto.CloneOf(cmp.Or(submittedEntry, plannedEntry))
		elector.Proxy = proto.CloneOf(plannedEntry.Proxy)
		if submittedEntry == nil { // unlisted people may join this vote, so add the member with default rights
			elector.Standing = defaultVotingRight(charter, CountedSide(plannedEntry))
		}
		if !elector.Present && hasVotingRight(elector) { // only an absent voter can have a proxy
			electors = withElector(electors, elector)
		}
	}

	return electors
}

// withoutUnusableProxies removes each proxy whose holder is absent or has given a proxy too. room is the meeting's
// attendance. Only proxies that members entered themselves are removed. A facilitator cannot fix such a proxy, so it
// would prevent the vote from opening.
func withoutUnusableProxies(electors []*eventv1.Elector, room *Room) []*eventv1.Elector {
	for _, elector := range electors {
		if !hasSelfEnteredProxy(elector) {
			continue
		}

		var proxyHolderCannotVote bool
		if holder := findElector(electors, elector.Proxy.To); holder != nil {
			proxyHolderCannotVote = !holder.Present || holder.Proxy != nil
		} else { // the holder is not an elector, so consult the meeting's attendance
			proxyHolderCannotVote = room.isAttendanceKnown() && !room.isPresent(elector.Proxy.To)
		}
		if proxyHolderCannotVote {
			electors = withoutProxy(electors, elector.Participant)
		}
	}

	return electors
}

func giveProxy(
	s *State, c *commandv1.GiveProxy, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp,
) (proto.Message, error) {
	electors, err := s.electorsForProxy(c.Participant, actor, at.AsTime())
	if err != nil {
		return nil, err
	}

	if s.isBeforeVoting() {
		electors = s.expectedElectorate(electors, room)
	}

	elector := proto.CloneOf(findElector(electors, c.Participant))
	if elector == nil && s.isBeforeVoting() && admitsLatecomers(s.Charter) {
		elector = s.newElector(c.Participant, room.isPresent(c.Participant), room.Roll)
	}

	proxyHolder := findElector(electors, c.To)
	isHolderPresent := room.isPresent(c.To)
	if !room.isAttendanceKnown() {
		isHolderPresent = proxyHolder == nil || proxyHolder.Present
	}

	ballot := s.Ballots[c.Participant]
	holderAffiliation, isHolderEnrolled := room.LookUpMember(c.To)
	hadProxy := elector.GetProxy() != nil || s.hasRevokedProxy[c.Participant]
	switch {
	case elector == nil:
		return nil, decider.Refuse("decision/not-in-electorate", "participant", c.Participant)
	case !hasVotingRight(elector):
		return nil, decider.Refuse("decision/no-vote", "participant", c.Participant)
	case elector.Recused:
		return nil, decider.Refuse("decision/recused", "participant", c.Participant)
	case elector.Present || room.isPresentOrMeetingOver(c.Participant):
		return nil, decider.Refuse("decision/proxy-while-here")
	case ballot.SignedIn() && ballot.Origin != originProxy:
		return nil, decider.Refuse("decision/own-ballot", "participant", c.Participant)
	case s.HasPaper(c.Participant):
		return nil, decider.Refuse("decision/paper-taken")
	case s.hasSecretBallotBox() && hadProxy: // the earlier proxy holder may already have cast a secret ballot
		return nil, decider.Refuse("decision/proxy-ended", "participant", c.Participant)
	case c.To == c.Participant:
		return nil, decider.Refuse("decision/proxy-to-oneself", "participant", c.Participant)
	case !isHolderEnrolled:
		return nil, decider.Refuse("decision/not-enrolled", "participant", c.To)
	case !isHolderPresent:
		return nil, decider.Refuse("decision/proxy-to-absent", "participant", c.Participant)
	case proxyHolder.GetProxy() != nil:
		return nil, decider.Refuse("decision/proxy-chain", "participant", c.Participant)
	}

	if hasSelfEnteredProxy(elector) && elector.Proxy.To == c.To && elector.Proxy.Instructed == c.Instructed {
		return nil, nil
	}

	elector.Proxy = &eventv1.Proxy{
		To: c.To, Instructed: c.Instructed, Constituency: holderAffiliation.Constituency,
		EnteredBy: c.Participant, EnteredAt: at,
	}

	return &eventv1.ProxyGiven{Elector: elector}, nil
}

// foldProxy removes a ballot that a different, earlier proxy holder had cast for the elector.
func (s *State) foldProxy(e *eventv1.Elector) {
	if s.isBeforeVoting() {
		s.Planned = withElector(s.Planned, e)
	} else {
		if s.Ballots[e.Participant].Origin == originProxy && s.proxyHolderOf(e.Participant) != e.Proxy.GetTo() {
			delete(s.Ballots, e.Participant)
		}
		s.Electors = withElector(s.Electors, e)
	}

	if s.hasRevokedProxy[e.Participant] {
		s.hasRevokedProxy = maps.Clone(s.hasRevokedProxy) // cloned states share the map
		delete(s.hasRevokedProxy, e.Participant)
	}
}

// electorsForProxy returns the electorate in which the participant can give or revoke a proxy: the planned electorate
// before the vote, and the current one during the vote. It returns an error if the vote is over, or if the actor is not
// the participant.
func (s *State) electorsForProxy(participant string, actor *eventv1.Actor, at time.Time) ([]*eventv1.Elector, error) {
	electors := s.Electors
	switch {
	case s.isBeforeVoting():
		electors = s.Planned
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.isPastDeadline(at):
		return nil, decider.Refuse("decision/too-late")
	}

	if actor.GetParticipant() != participant {
		return nil, decider.Refuse("decision/not-your-ballot")
	}

	return electors, nil
}

// takeBackProxy returns no event if the member has no proxy. WithoutVote distinguishes this from revoking a proxy by
// voting.
func takeBackProxy(s *State, c *commandv1.TakeBackProxy, actor *eventv1.Actor, at time.Time) (proto.Message, error) {
	electors, err := s.electorsForProxy(c.Participant, actor, at)
	if err != nil {
		return nil, err
	}

	hasProxy := func(e *eventv1.Elector) bool { return e.Participant == c.Participant && e.Proxy != nil }
	if !slices.ContainsFunc(electors, hasProxy) {
		return nil, nil
	}
	if s.HasPaper(c.Participant) { // the holder has an anonymous voting token ("paper"), which cannot be revoked
		return nil, decider.Refuse("decision/paper-taken")
	}

	return &eventv1.ProxyTakenBack{Participant: c.Participant, WithoutVote: true}, nil
}

// foldProxyRevocation marks the member as present if they revoked the proxy by voting in person. Otherwise the ballot
// cast for them is discarded, and no facilitator may enter a new proxy for them.
func (s *State) foldProxyRevocation(e *eventv1.ProxyTakenBack, f decider.Fact) {
	if s.isBeforeVoting() {
		s.Planned = withoutProxy(s.Planned, e.Participant)
	} else {
		s.Electors = withoutProxy(s.Electors, e.Participant)
	}

	if !e.WithoutVote { // the member voted in person, which revoked the proxy
		const present, noSessionSeq = true, 0 // 0: the change does not come from the meeting's attendance list
		s.foldPresence(e.Participant, present, noSessionSeq, f)
		return
	}

	s.hasRevokedProxy = maps.Clone(s.hasRevokedProxy) // cloned states share the map
	if s.hasRevokedProxy == nil {
		s.hasRevokedProxy = map[string]bool{}
	}

	s.hasRevokedProxy[e.Participant] = true
	delete(s.Ballots, e.Participant)
}

func electorPosition(electors []*eventv1.Elector, participant string) int {
	return slices.IndexFunc(electors, func(e *eventv1.Elector) bool { return e.Participant == participant })
}

func findElector(electors []*eventv1.Elector, participant string) *eventv1.Elector {
	if i := electorPosition(electors, participant); i >= 0 {
		return electors[i]
	}
	return nil
}

// withElector copies the slice, because it may belong to a stored event.
func withElector(electors []*eventv1.Elector, elector *eventv1.Elector) []*eventv1.Elector {
	electors = slices.Clone(electors)
	if i := electorPosition(electors, elector.Participant); i >= 0 {
		electors[i] = elector
		return electors
	}
	return append(electors, elector)
}

// withoutProxy does not modify its argument.
func withoutProxy(electors []*eventv1.Elector, participant string) []*eventv1.Elector {
	i := electorPosition(electors, participant)
	if i < 0 || electors[i].Proxy == nil {
		return electors
	}

	elector := proto.CloneOf(electors[i])
	elector.Proxy = nil
	return withElector(electors, elector)
}
