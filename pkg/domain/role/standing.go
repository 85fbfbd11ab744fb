package role

import (
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Members and the public read the roles of people by what they could do in a decision, because the role of a side would
// tell who belongs to it (docs/rules/roles.md, "Roles by standing").

// The groups of a decision that lacks hidden sides. Each decision has one of the first three, whose role is the group's.
const (
	// Present are the people at an agreement on which the group had the last word.
	Present = "standing:present"
	// WholeGroup is everyone in a request, or in what others decided.
	WholeGroup = "standing:group"
	Voters     = "standing:voters"
	Advisers   = "standing:advisers"
	// ShownUsers are the service users who show their side to the group.
	ShownUsers = "users:shown"
)

// minShownUsers keeps the role of ShownUsers from describing one person.
const minShownUsers = 2

// IsByStanding reports whether who is one of the groups that members read.
func IsByStanding(who string) bool { return who == ShownUsers || strings.HasPrefix(who, "standing:") }

// IsOfGroup reports whether the role of who is that of the group.
func IsOfGroup(who string) bool { return who == Present || who == WholeGroup || who == Voters }

// OfGroup returns the group's role in a closed decision. It depends on no side and no consent, so it may be stored. The
// agenda item and the meeting may be nil.
func OfGroup(vote *decision.State, agendaItem *item.State, meeting *session.State, asOf time.Time) Judgement {
	var none decision.KnownSides
	if meeting != nil {
		meeting = meeting.WithoutSides(none)
	}

	c := NewCase(vote.WithoutSides(none), agendaItem, meeting, asOf)
	c.OnlyRoles = true
	return c.deriveRole(c.groupParty())
}

func (c *Case) lacksHiddenSides() bool {
	_, isPartial := c.Decision.KnownSides()
	return isPartial
}

func (c *Case) listPartiesByStanding() (parties []Party) {
	known, _ := c.Decision.KnownSides()
	for _, p := range c.Participants {
		if !p.Unnamed && (!c.Decision.HidesVoters() || known.Has(p.ID, p.Capacity())) {
			parties = append(parties, Party{Who: p.ID, Members: []string{p.ID}})
		}
	}

	group := c.groupParty()
	parties = append(parties, group)

	advisers := c.partyOf(Advisers, func(p Participant) bool { return isAdviser(c.findElector(p.ID)) && c.attended(p) })
	if group.Who == Voters && len(advisers.Members) > 0 && !c.Decision.HidesVoters() {
		parties = append(parties, advisers)
	}

	users := c.partyOf(ShownUsers, func(p Participant) bool {
		return known.IsShown(p.ID, p.Capacity()) && decision.StrictUsers.Includes(p.Capacity()) && c.attended(p)
	})
	if len(users.Members) >= minShownUsers {
		users.Sits = decision.StrictUsers.Sides()
		parties = append(parties, users)
	}
	return parties
}

func (c *Case) groupParty() Party {
	everyone := func(Participant) bool { return true }
	switch {
	case c.Decision.Kind() != decision.KindDecision:
		return c.partyOf(WholeGroup, everyone)
	case c.Decision.IsAgreement(), c.isUnverifiedConsensus():
		return c.partyOf(Present, everyone)
	}
	return c.partyOf(Voters, func(p Participant) bool { return c.poll().Index(p.ID) >= 0 })
}

// partyOf leaves out a person who decides alone: she is not the group, and the public may know who she is.
func (c *Case) partyOf(who string, belongs func(Participant) bool) Party {
	holder := c.Decision.CanonicalID(c.Decision.Charter.GetRule().GetHolder())
	party := Party{Who: who, Group: true, ByStanding: true}
	for _, p := range c.Participants {
		if p.ID != holder && belongs(p) {
			party.Members = append(party.Members, p.ID)
		}
	}
	return party
}

// attended also counts a person who sent a ballot, advice or a proxy.
func (c *Case) attended(p Participant) bool {
	_, hasVoted := c.Decision.Ballots[p.ID]
	_, hasAdvised := c.Decision.Advice[p.ID]
	if hasVoted || hasAdvised || c.tookPartInSecret(p.ID) {
		return true
	}
	if elector := c.findElector(p.ID); elector != nil {
		return elector.Present
	}
	return !p.Away
}

// surelyTookPart reports whether the party is whoever decided, in a record that may not show all of them.
func (f *roleFacts) surelyTookPart() bool {
	isDecidedByOthers := f.decision.IsOutside() || f.decision.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_SOLE
	if !IsOfGroup(f.personOrGroup.Who) || isDecidedByOthers {
		return false
	}
	return f.decision.VotersFollowFromSides() || f.decision.OnlyTotals() || len(f.eligibleVoters) == 0
}

// knowsPower is false where the power would follow from sides that the state lacks. The power of a standing is judged
// without any side, so that it is the same for all readers.
func (f *roleFacts) knowsPower() bool {
	if f.surelyTookPart() || f.decision.CountsHiddenSides() {
		return false
	}
	return !f.personOrGroup.ByStanding || !decision.CountsSides(f.decision.Charter.GetRule())
}

// knowsSidesOfProxy reports whether the reader may learn if a voter and her proxy have the same side.
func (f *roleFacts) knowsSidesOfProxy(voter string, proxy *eventv1.Proxy) bool {
	known, isPartial := f.decision.KnownSides()
	if !isPartial {
		return true
	}

	isAboutSides := !f.personOrGroup.Group || f.personOrGroup.Who == ShownUsers
	_, showsSide := known.Shown(voter)
	return isAboutSides && proxy.Constituency != "" && (showsSide || voter == known.Reader)
}

// answeredByStanding is answeredSurvey for a questionnaire whose respondents have no names and no sides.
func (f *roleFacts) answeredByStanding(survey *eventv1.ConsultedSource) answerStatus {
	switch {
	case survey.Answered == 0, len(survey.Respondents) > 0:
		return answeredNo
	case slices.Contains([]string{Present, WholeGroup}, f.personOrGroup.Who):
		return answeredYes
	}
	return mayHaveAnswered
}
